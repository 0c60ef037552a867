"""Finds Go, Rust and .NET for the linters and the tests of the SDKs. Installs .NET, which Debian does not have."""

import fcntl
import functools
import os
import re
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from .process import LintError, failure_of, run

DOTNET_PACKAGE = "dotnet-sdk=10.0.401"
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
    """Its programs are first on the PATH of `environment`."""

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


def _probe(
    program: str | Path, query: str, pattern: str, oldest: int, environment: Mapping[str, str]
) -> Toolchain | None:
    """The toolchain around `program`, if the number that `pattern` finds in the output of `query` is high enough."""
    found = shutil.which(program)
    if found is None:
        return None
    environment = {**environment, "PATH": f"{os.path.dirname(found)}:{os.environ['PATH']}"}
    done = run("sh", "-c", query, env=environment)
    number = re.search(pattern, done.stdout)
    usable = done.returncode == 0 and number is not None and int(number[1]) >= oldest
    return Toolchain(done.stdout, environment) if usable else None


@functools.cache
def go() -> Toolchain:
    environment = {"GOTOOLCHAIN": "local", "GOWORK": "off"}
    for program in ("go", "/usr/bin/go"):
        if toolchain := _probe(program, "go version", r"go1\.(\d+)", 19, environment):
            return toolchain
    raise LintError("Go 1.19 or later is not installed; install Debian's golang-go")


@functools.cache
def rust() -> Toolchain:
    environment = {"CARGO_NET_RETRY": "10", "CARGO_INCREMENTAL": "0", "CARGO_PROFILE_DEV_DEBUG": "false"}
    for program in ("cargo", "/usr/bin/cargo"):
        query = "cargo clippy --version && cargo fmt --version"
        if toolchain := _probe(program, query, r"clippy 0\.1\.(\d+)", 88, environment):
            return toolchain
    raise LintError("Rust 1.88 or later is not installed; install Debian's cargo-web, rust-web-clippy and rustfmt-web")


@functools.cache
def dotnet() -> Toolchain:
    def probe(program: str | Path) -> Toolchain | None:
        # A later SDK would have to download the reference assemblies of .NET 10.
        return _probe(program, "dotnet --version", r"^(10)\.", 10, DOTNET_ENVIRONMENT)

    if toolchain := probe("dotnet"):
        return toolchain
    with locked(DOTNET_PACKAGE.replace("=", "-")) as prefix:
        if not (prefix / "whole").exists():
            _install_from_conda_forge(DOTNET_PACKAGE, prefix)
    if toolchain := probe(prefix / "lib" / "dotnet" / "dotnet"):
        return toolchain
    raise LintError(f"the .NET SDK in {prefix} does not run; delete that folder")


def _install_from_conda_forge(package: str, prefix: Path) -> None:
    if os.environ.get("NO_SETUP") == "1" or not shutil.which("micromamba"):
        raise NoInstallerError("the .NET 10 SDK is not on PATH; install it, or install micromamba and unset NO_SETUP")
    print(f"installing {package} into {prefix}", flush=True)
    create = ["micromamba", "create", "--yes", "--quiet", "--override-channels", "--channel=conda-forge"]
    for _ in range(DOWNLOAD_ATTEMPTS):
        shutil.rmtree(prefix, ignore_errors=True)
        failure = failure_of(run("timeout", "900", *create, f"--prefix={prefix}", package))
        if not failure:
            (prefix / "whole").touch()
            return
    raise LintError(f"{package} could not be installed: {failure}")
