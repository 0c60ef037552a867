"""Finds the toolchains of linters, tests and benchmarks: on PATH if they are new enough, else from conda-forge."""

import fcntl
import functools
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from .process import LintError, failure_of, run

DOWNLOAD_ATTEMPTS = 3
# No telemetry, no look for updates, no development certificate, and no build server that outlives its command.
DOTNET_ENVIRONMENT = {
    "DOTNET_CLI_TELEMETRY_OPTOUT": "1",
    "DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE": "true",
    "DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK": "true",
    "DOTNET_GENERATE_ASPNET_CERTIFICATE": "false",
    "DOTNET_NOLOGO": "1",
    "DOTNET_SYSTEM_GLOBALIZATION_INVARIANT": "1",
    "NUGET_CERT_REVOCATION_MODE": "offline",
    "MSBUILDDISABLENODEREUSE": "1",
    "UseSharedCompilation": "false",
}


class NoInstallerError(LintError):
    """This machine has neither the toolchain nor the program that installs it."""


@dataclass(frozen=True)
class Toolchain:
    """`program` is the path of its main program. The PATH of `environment` leads to all of them."""

    program: str
    version: str
    environment: Mapping[str, str]

    def run(self, directory: Path, *command: str) -> subprocess.CompletedProcess[str]:
        return run("env", f"--chdir={directory}", *command, env=self.environment)


def cache_directory(name: str) -> Path:
    return Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "waggle" / name


@contextmanager
def locked(name: str) -> Iterator[Path]:
    """A folder of the cache, which other processes leave alone meanwhile."""
    directory = cache_directory(name)
    directory.parent.mkdir(parents=True, exist_ok=True)
    with directory.with_name(f"{directory.name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield directory


def conda_prefix(package: str) -> Path:
    """The folder of the cache that has this package of conda-forge, such as "go=1.27". The first call installs it."""
    with locked(package.replace("=", "-")) as prefix:
        if not (prefix / "whole").exists():
            _install(package, prefix)
    return prefix


def _install(package: str, prefix: Path) -> None:
    missing = f"{package.replace('=', ' ')} is not on PATH"
    if os.environ.get("NO_SETUP") == "1" or not shutil.which("micromamba"):
        raise NoInstallerError(f"{missing}; install it, or install micromamba and unset NO_SETUP")
    print(f"installing {package} into {prefix}", file=sys.stderr, flush=True)
    create = ["micromamba", "create", "--yes", "--override-channels", "--channel=conda-forge"]
    for _ in range(DOWNLOAD_ATTEMPTS):
        shutil.rmtree(prefix, ignore_errors=True)
        failure = failure_of(run("timeout", "900", *create, f"--prefix={prefix}", package))
        if not failure:
            (prefix / "whole").touch()
            return
    raise LintError(f"{missing}, and could not be installed from conda-forge: {failure}")


def _find(
    package: str, program: str, query: str, is_usable: Callable[[str], bool], environment: Mapping[str, str]
) -> Toolchain:
    """The toolchain on PATH if the output of `query` shows it to be usable, else `package` of conda-forge.

    `program` is the path of its main program in that package.
    """

    def probe(path: str) -> Toolchain | None:
        found = shutil.which(Path(program).name, path=path)
        if found is None:
            return None
        with_path = {**environment, "PATH": path}
        done = run("sh", "-c", query, env=with_path)
        return Toolchain(found, done.stdout, with_path) if done.returncode == 0 and is_usable(done.stdout) else None

    path = environment.get("PATH", os.environ["PATH"])
    if toolchain := probe(path):
        return toolchain
    prefix = conda_prefix(package)
    if toolchain := probe(f"{(prefix / program).parent}{os.pathsep}{path}"):
        return toolchain
    raise LintError(f"{package} in {prefix} does not run; delete that folder")


def _at_least(*oldest: int) -> Callable[[str], bool]:
    """Judges the first version number in a text."""

    def is_usable(text: str) -> bool:
        number = re.search(r"\d+(\.\d+)*", text)
        return number is not None and tuple(map(int, number[0].split("."))) >= oldest

    return is_usable


@functools.cache
def go() -> Toolchain:
    # With cgo, conda-forge's Go would call a C compiler of its own.
    environment = {"GOTOOLCHAIN": "local", "GOWORK": "off", "CGO_ENABLED": "0"}
    return _find("go=1.27", "bin/go", "go version", _at_least(1, 27), environment)


@functools.cache
def rust() -> Toolchain:
    environment = {"CARGO_NET_RETRY": "10", "CARGO_INCREMENTAL": "0", "CARGO_PROFILE_DEV_DEBUG": "false"}
    query = "rustc --version && cargo clippy --version && cargo fmt --version"
    return _find("rust=1.100", "bin/cargo", query, _at_least(1, 100), environment)


@functools.cache
def node_js() -> Toolchain:
    return _find("nodejs=26", "bin/node", "node --version && npm --version", _at_least(26), {})


@functools.cache
def java() -> Toolchain:
    return _find("openjdk=25", "bin/java", "java --version", _at_least(25), {})


@functools.cache
def maven() -> Toolchain:
    # Without JAVA_HOME, Maven takes the Java on PATH.
    environment = {**java().environment, "JAVA_HOME": ""}
    return _find("maven=3.10", "bin/mvn", "mvn --batch-mode --version", _at_least(3, 10), environment)


@functools.cache
def dotnet() -> Toolchain:
    def is_usable(version: str) -> bool:
        # A later SDK would have to download the reference assemblies of .NET 10.
        return version.startswith("10.")

    return _find("dotnet-sdk=10.0.401", "lib/dotnet/dotnet", "dotnet --version", is_usable, DOTNET_ENVIRONMENT)
