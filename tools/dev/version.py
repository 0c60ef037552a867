"""Copies the version from meson.build into the files that cannot read it: python3 -m tools.dev.version"""

import re
from pathlib import Path

from tools.dev.process import ROOT, CommandError

NUMBER = r"\d+\.\d+\.\d+"
# Each file, and a pattern for the text before the version in it.
COPIES = {
    "deploy/helm/waggle/Chart.yaml": r"\n(?:version|appVersion): ",
    "tools/sdk/csharp/README.md": r"--version ",
    "tools/sdk/csharp/src/Waggle.Client.csproj": r"<Version>",
    "tools/sdk/go/README.md": r"/waggle@v",
    "tools/sdk/python/pyproject.toml": r'"waggle-client"\nversion = "',
    "tools/sdk/rust/Cargo.lock": r'"waggle-client"\nversion = "',
    "tools/sdk/rust/Cargo.toml": r'"waggle-client"\nversion = "',
    "tools/sdk/typescript/README.md": r"waggle-client-",
    "tools/sdk/typescript/package-lock.json": r'"waggle-client",\s+"version": "',
    "tools/sdk/typescript/package.json": r'"waggle-client",\s+"version": "',
}


def project_version() -> str:
    found = re.search(rf"\bversion: '({NUMBER})'", (ROOT / "meson.build").read_text(encoding="utf-8"))
    if found is None:
        raise CommandError("meson.build has no version of the form MAJOR.MINOR.PATCH")
    return found[1]


def outdated_copies(version: str) -> dict[Path, str]:
    """The files that name another version, each with its corrected text."""
    outdated = {}
    for name, before in COPIES.items():
        text = (ROOT / name).read_text(encoding="utf-8")
        corrected, count = re.subn(f"({before}){NUMBER}", rf"\g<1>{version}", text)
        if count == 0:
            raise CommandError(f"{name} names no version; update COPIES in tools/dev/version.py")
        if corrected != text:
            outdated[ROOT / name] = corrected
    return outdated


def main() -> None:
    for file, text in outdated_copies(project_version()).items():
        file.write_text(text, encoding="utf-8")
        print(f"updated {file.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
