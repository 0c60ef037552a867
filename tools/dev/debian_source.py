"""Fetches the upstream archive of a Debian source package, from the mirror that this machine's apt uses."""

import hashlib
import os
import subprocess
import tempfile
from pathlib import Path

from tools.dev.process import CommandError

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "waggle/sources"


def fetch(package: str, version: str, sha256: str, compression: str = "gz") -> Path:
    """The archive in the cache, with that checksum. A machine without a mirror can be given the file there."""
    archive = CACHE / f"{package}_{version}.orig.tar.{compression}"
    if archive.is_file() and hashlib.sha256(archive.read_bytes()).hexdigest() == sha256:
        return archive
    CACHE.mkdir(parents=True, exist_ok=True)
    in_pool = f"pool/main/{package[0]}/{package}/{archive.name}"
    errors = []
    for mirror in _mirrors():
        with tempfile.TemporaryDirectory(dir=CACHE) as folder:
            partial = Path(folder) / archive.name
            command = ["/usr/lib/apt/apt-helper", "download-file", mirror + in_pool, str(partial), f"SHA256:{sha256}"]
            done = subprocess.run(command, capture_output=True, text=True, check=False)
            if done.returncode == 0:
                return partial.replace(archive)
            errors.append(done.stderr.strip())
    cause = "\n".join(errors) or "apt has no package list of Debian; run apt-get update."
    raise CommandError(f"cannot download {in_pool} from a Debian mirror:\n{cause}\nOr put the file into {CACHE}.")


def unpack(archive: Path, folder: Path) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(["tar", "-xf", archive, "-C", folder, "--strip-components=1", "--no-same-owner"], check=True)


def write_if_changed(path: Path, text: str) -> None:
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


def _mirrors() -> list[str]:
    query = ["apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"]
    try:
        return sorted(set(subprocess.run(query, capture_output=True, text=True, check=False).stdout.split()))
    except FileNotFoundError:
        return []
