"""Unpacks this Debian release's libraries for another architecture into a folder. Needs no root."""

import os
import shutil
import subprocess
from pathlib import Path

from tools.dev.process import ROOT, CommandError, run_logged

LISTS = ROOT / "tools/dev/packages"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"


def ensure(root: Path, architecture: str, triplet: str) -> None:
    listed = subprocess.check_output([LISTS / "resolve.sh", LISTS / "build.txt", LISTS / "run.txt"], text=True).split()
    packages = ["libc6-dev", "libgomp1", *(name for name in listed if name.endswith("-dev"))]
    stamp = root / "packages"
    if stamp.exists() and stamp.read_text().split() == packages:
        return
    shutil.rmtree(root, ignore_errors=True)
    (root / "usr/lib").mkdir(parents=True)
    (root / "lib").symlink_to("usr/lib")
    for package in _download(root / "apt", architecture, packages):
        files = subprocess.check_output(["dpkg-deb", "--fsys-tarfile", package])
        subprocess.run(
            ["tar", "-x", "--keep-directory-symlink", "--no-same-owner", "-C", root], input=files, check=True
        )
    shutil.rmtree(root / "apt")
    _repair_links(root, root / "usr/lib" / triplet)
    stamp.write_text("\n".join(packages))


def _download(state: Path, architecture: str, packages: list[str]) -> list[Path]:
    for folder in ("lists/partial", "archives/partial", "none"):
        (state / folder).mkdir(parents=True)
    line = f"deb [signed-by={KEYRING}] $(REPO_URI) $(RELEASE) $(COMPONENT)"
    query = ["apt-get", "indextargets", "--format", line, "Created-By: Packages", "Origin: Debian"]
    (state / "sources.list").write_text("\n".join(set(subprocess.check_output(query, text=True).splitlines())) + "\n")
    settings = {
        "APT::Architecture": architecture,
        "APT::Architectures": architecture,
        "Dir::Etc::SourceList": state / "sources.list",
        "Dir::Etc::SourceParts": state / "none",
        "Dir::State::Lists": state / "lists",
        "Dir::State::Status": "/dev/null",
        "Dir::Cache": state,
        "Debug::NoLocking": "true",
    }
    apt = ["apt-get", "--yes", *(f"--option={key}={value}" for key, value in settings.items())]
    log = state.parent.with_suffix(".log")
    for command in (["update"], ["install", "--download-only", "--no-install-recommends", *packages]):
        if run_logged([*apt, *command], log, 1800) != 0:
            raise CommandError(f"cannot download the packages for {architecture}:\n{log.read_text()[-3000:]}")
    return sorted(state.glob("archives/*.deb"))


def _repair_links(root: Path, libraries: Path) -> None:
    """Absolute links would lead out of the folder, and no maintainer script has chosen among Debian's alternatives."""
    for link in list(libraries.rglob("*")):
        if link.is_symlink() and (target := link.readlink()).is_absolute():
            link.unlink()
            link.symlink_to(os.path.relpath(root / target.relative_to("/"), link.parent))
    openblas = libraries / "openblas-pthread"
    for file in [*openblas.glob("*.so*"), *openblas.glob("pkgconfig/*")]:
        link = libraries / file.relative_to(openblas)
        if not link.is_symlink() and not link.exists():
            link.symlink_to(os.path.relpath(file, link.parent))
