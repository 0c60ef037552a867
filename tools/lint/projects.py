"""The linters of Go, Rust and C#. They check a whole project, and a pass is cached by the project's content."""

import hashlib
import os
import tempfile
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from . import toolchains
from .process import Result, failure_of, output_of
from .sources import Language
from .toolchains import NoInstallerError, Toolchain, cache_directory, locked


@dataclass(frozen=True)
class ProjectLinter:
    """`manifest` matches a file at the root of a project. `check` and `fix` are shell commands to run there."""

    name: str
    language: Language
    manifest: str
    toolchain: Callable[[], Toolchain]
    check: str
    fix: str = ""


GO = (Language.GO, "go.mod", toolchains.go)
RUST = (Language.RUST, "Cargo.toml", toolchains.rust)
CSHARP = (Language.CSHARP, "*.slnx", toolchains.dotnet)
PROJECT_LINTERS = (
    ProjectLinter("gofmt", *GO, "gofmt -d .", "gofmt -w ."),
    ProjectLinter("go-vet", *GO, "go vet ./..."),
    ProjectLinter("rustfmt", *RUST, "cargo fmt --check", "cargo fmt"),
    ProjectLinter("clippy", *RUST, 'cargo clippy -q --locked --all-targets --target-dir "$WORK" -- -D warnings'),
    ProjectLinter("dotnet-format", *CSHARP, "dotnet format *.slnx --verify-no-changes", "dotnet format *.slnx"),
    ProjectLinter("dotnet-build", *CSHARP, "dotnet build *.slnx -warnaserror -maxcpucount:1 -verbosity:quiet"),
)


def lint_projects(linter: ProjectLinter, paths: Sequence[str], fix: bool) -> Iterator[Result]:
    """One result for each project that has one of these sources."""
    roots = {path: _root_of(Path(path), linter.manifest) for path in paths}
    yield from (Result(path, f"no folder above it has {linter.manifest}") for path in paths if not roots[path])
    for root in sorted(set(filter(None, roots.values()))):
        try:
            toolchain = linter.toolchain()
        except NoInstallerError as error:
            if os.environ.get("CI") or linter.language is not Language.CSHARP:
                raise
            print(f"SKIPPED {linter.name} {root}: {error}")
            continue
        if fix and linter.fix:
            toolchain.run(root, "sh", "-c", linter.fix)  # The check reports what this could not fix.
        yield _check(linter, toolchain, root)


def _root_of(source: Path, manifest: str) -> Path | None:
    return next((folder for folder in source.parents if any(folder.glob(manifest))), None)


def _files_of(root: Path) -> dict[str, bytes]:
    names = output_of("git", "-C", str(root), "ls-files", "-z", "--cached", "--others", "--exclude-standard")
    return {name: (root / name).read_bytes() for name in sorted(names.split("\0")) if (root / name).is_file()}


def _check(linter: ProjectLinter, toolchain: Toolchain, root: Path) -> Result:
    files = _files_of(root)
    # The text of a README cannot change a verdict.
    inputs = {name: b"" if name.endswith(".md") else content for name, content in files.items()}
    key = hashlib.sha256(repr((linter.check, toolchain.version, inputs)).encode()).hexdigest()
    passed = cache_directory("passed") / key
    if passed.exists():
        return Result(str(root), "", cached=True)
    findings = _check_a_copy(linter, toolchain, files)
    # A failure is not cached, because its cause may be a download.
    if not findings:
        passed.parent.mkdir(parents=True, exist_ok=True)
        passed.touch()
    return Result(str(root), findings)


def _check_a_copy(linter: ProjectLinter, toolchain: Toolchain, files: Mapping[str, bytes]) -> str:
    """The copy has exactly what was hashed. It is newer than all in $WORK, so Cargo reuses only the dependencies."""
    with locked(linter.name) as work, tempfile.TemporaryDirectory() as copy:
        for name, content in files.items():
            Path(copy, name).parent.mkdir(parents=True, exist_ok=True)
            Path(copy, name).write_bytes(content)
        return failure_of(toolchain.run(Path(copy), f"WORK={work}", "sh", "-c", linter.check)).replace(f"{copy}/", "")
