"""Builds each SDK's package, and installs it into a project outside the checkout."""

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
import zipfile
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

import npm_packages
import python_clients
from node import REPOSITORY
from tools.dev.version import project_version
from tools.lint import toolchains

SOURCES = REPOSITORY / "tools" / "sdk"


@dataclass
class Project:
    """`scenario` and `example` are commands to run in `directory`. The example prints `example_output`."""

    language: str
    directory: Path
    scenario: list
    example: list
    example_output: str
    environment: dict = field(default_factory=dict)
    # In a compiled language, compile(name, source) builds another program and gives its command.
    compile: Callable | None = None

    def run(self, *command, **environment):
        return run(self.directory, *command, **self.environment, **environment)


def run(directory, *command, **environment):
    done = subprocess.run(
        command, cwd=directory, env=os.environ | environment, capture_output=True, text=True, timeout=500, check=False
    )
    assert done.returncode == 0, f"{command}:\n{done.stdout}{done.stderr}"
    return done.stdout


def readme_block(sdk, language):
    return re.search(rf"^```{language}\n(.*?)^```$", (SOURCES / sdk / "README.md").read_text(), re.M | re.S)[1]


def built(sdk, build):
    """A copy of the SDK's sources in which `build(directory)` has run. It is reused until they or this file change."""
    names = sorted(run(SOURCES / sdk, "git", "ls-files", "-co", "--exclude-standard").splitlines())
    files = {name: (SOURCES / sdk / name).read_bytes() for name in names if (SOURCES / sdk / name).exists()}
    digest = hashlib.sha256(repr(files).encode() + Path(__file__).read_bytes()).hexdigest()[:12]
    directory = REPOSITORY / "build" / "sdk" / f"{sdk}-{digest}"
    directory.parent.mkdir(parents=True, exist_ok=True)
    with directory.with_suffix(".lock").open("w") as guard:
        fcntl.flock(guard, fcntl.LOCK_EX)  # Tests run side by side.
        if not (directory / "whole").exists():
            shutil.rmtree(directory, ignore_errors=True)
            for name, content in files.items():
                (directory / name).parent.mkdir(parents=True, exist_ok=True)
                (directory / name).write_bytes(content)
            build(directory)
            (directory / "whole").touch()
    return directory


def install_python(directory):
    environment = {"PYTHONPATH": str(python_clients.installed("sdk"))}
    wheel = ["-m", "pip", "wheel", "--no-index", "--no-deps", "--no-build-isolation", "."]
    package = built("python", lambda sources: run(sources, sys.executable, *wheel, **environment))
    run(directory, sys.executable, "-m", "venv", "--without-pip", "venv")
    python = directory / "venv" / "bin" / "python"
    # Without an index, pip fails unless the pinned packages satisfy the wheel's requirements.
    run(directory, python, "-m", "pip", "install", "--no-index", *package.glob("*.whl"), **environment)
    shutil.copy(package / "scenario.py", directory)
    (directory / "example.py").write_text(readme_block("python", "python"))
    output = readme_block("python", "text")
    return Project("python", directory, [python, "scenario.py"], [python, "example.py"], output, environment)


def built_typescript():
    def build(sources):
        (sources / "node_modules").symlink_to(npm_packages.installed(SOURCES / "typescript") / "node_modules")
        run(sources, "npm", "pack", **toolchains.node_js().environment)
        # The README's example is compiled too, against the declarations that the package exports.
        (sources / "scenario" / "example.ts").write_text(readme_block("typescript", "js"))
        run(sources, npm_packages.node_js(), "node_modules/typescript/bin/tsc", "-p", "scenario")

    return built("typescript", build)


def install_typescript(directory):
    package, environment = built_typescript(), toolchains.node_js().environment
    (directory / "package.json").write_text('{"type": "module"}')
    run(directory, "npm", "install", "--offline", "--no-audit", "--no-fund", *package.glob("*.tgz"), **environment)
    shutil.copy(package / "dist-scenario" / "scenario.js", directory)
    (directory / "example.js").write_text(readme_block("typescript", "js"))
    output = readme_block("typescript", "text")
    return Project("typescript", directory, ["node", "scenario.js"], ["node", "example.js"], output, environment)


def install_go(directory):
    """The package is a module zip in a folder that serves as the module proxy."""
    module, version = "waggle.example/waggle", f"v{project_version()}"

    def build(sources):
        files = [*sources.glob("*.go"), sources / "go.mod", sources / "README.md", sources / "LICENSE"]
        versions = sources / "proxy" / module / "@v"
        versions.mkdir(parents=True)
        shutil.copy(sources / "go.mod", versions / f"{version}.mod")
        (versions / f"{version}.info").write_text(f'{{"Version": "{version}"}}')
        with zipfile.ZipFile(versions / f"{version}.zip", "w") as archive:
            for file in files:
                archive.write(file, f"{module}@{version}/{file.name}")

    package = built("go", build)
    environment = {**toolchains.go().environment, "GOPROXY": (package / "proxy").as_uri(), "GOSUMDB": "off"}
    # The version stays the same when the sources change, so the user's module cache must not keep it.
    environment |= {"GOMODCACHE": str(directory / ".modules"), "GOFLAGS": "-modcacherw"}
    run(directory, "go", "mod", "init", "user", **environment)
    run(directory, "go", "get", f"{module}@{version}", **environment)

    def compile(name, *sources):
        (directory / name).mkdir()
        for number, source in enumerate(sources):
            (directory / name / f"part{number}.go").write_text(source)
        run(directory, "go", "build", "-o", "bin/", f"./{name}", **environment)
        return [f"bin/{name}"]

    scenario = compile("scenario", *(file.read_text() for file in package.glob("scenario/*.go")))
    example = compile("example", readme_block("go", "go"))
    return Project("go", directory, scenario, example, readme_block("go", "text"), compile=compile)


def install_rust(directory):
    """The package is a .crate file. Its Cargo.lock pins the dependencies of the user's project too."""
    environment = toolchains.rust().environment
    pack = ["cargo", "package", "--locked", "--no-verify", "--allow-dirty", "--target-dir=."]
    package = built("rust", lambda sources: run(sources, *pack, **environment))
    user = directory / "user"
    run(directory, "cargo", "new", "--vcs=none", user, **environment)
    # Inside the project it has the same relative path in every run, so its builds do not pile up in the cache.
    run(user, "tar", "--extract", "--file", *package.glob("package/*.crate"))
    (crate,) = user.glob("waggle-client-*")
    shutil.copy(crate / "Cargo.lock", user)
    (user / "src" / "bin").mkdir()
    run(user, "cargo", "add", "--path", crate, **environment)

    def compile(name, source):
        with toolchains.locked("cargo-build") as target:  # It keeps the compiled dependencies.
            (user / "src" / "bin" / f"{name}.rs").write_text(source)
            # Cargo goes by file times, and another checkout may have built its SDK here since.
            (crate / "src" / "lib.rs").touch()
            run(user, "cargo", "build", "--bin", name, "--target-dir", target, **environment)
            return [shutil.copy(target / "debug" / name, user)]

    scenario = compile("scenario", (crate / "examples" / "scenario.rs").read_text())
    example = compile("example", readme_block("rust", "rust"))
    return Project("rust", user, scenario, example, readme_block("rust", "text"), compile=compile)


def install_csharp(directory):
    """The package is a .nupkg file in a folder, which is the only package source."""
    # The version stays the same when the sources change, so the user's package cache must not keep it.
    environment = {**toolchains.dotnet().environment, "NUGET_PACKAGES": str(directory / "packages")}
    package = built("csharp", lambda sources: run(sources, "dotnet", "pack", "src", "--output=feed", **environment))
    for settings in ("nuget.config", "Directory.Build.props"):
        shutil.copy(package / settings, directory)

    def compile(name, source):
        user = directory / name
        user.mkdir()
        (user / "Program.cs").write_text(source)
        program = "<PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>"
        (user / f"{name}.csproj").write_text(f'<Project Sdk="Microsoft.NET.Sdk">{program}</Project>')
        add = ["add", "package", "Waggle.Client", "--version", project_version(), "--source", package / "feed"]
        run(user, "dotnet", *add, **environment)
        run(user, "dotnet", "build", "--output=out", **environment)
        return ["dotnet", f"{name}/out/{name}.dll"]

    scenario = compile("scenario", (package / "scenario" / "Program.cs").read_text())
    example = compile("example", readme_block("csharp", "csharp"))
    return Project("csharp", directory, scenario, example, readme_block("csharp", "text"), environment, compile)
