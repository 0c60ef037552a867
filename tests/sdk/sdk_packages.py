"""Builds each SDK's package, and installs it into a project outside the checkout."""

import fcntl
import hashlib
import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

import npm_packages
import python_clients
from node import REPOSITORY

SOURCES = REPOSITORY / "tools" / "sdk"


@dataclass
class Project:
    """`scenario` and `example` are commands to run in `directory`. The example prints `example_output`."""

    directory: Path
    scenario: list
    example: list
    example_output: str
    environment: dict = field(default_factory=dict)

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
    run(directory, sys.executable, "-m", "venv", "--without-pip", "--system-site-packages", "venv")
    python = directory / "venv" / "bin" / "python"
    # Without an index, pip fails unless the pinned packages and Debian's NumPy satisfy the wheel's requirements.
    run(directory, python, "-m", "pip", "install", "--no-index", *package.glob("*.whl"), **environment)
    shutil.copy(package / "scenario.py", directory)
    (directory / "example.py").write_text(readme_block("python", "python"))
    output = readme_block("python", "text")
    return Project(directory, [python, "scenario.py"], [python, "example.py"], output, environment)


def built_typescript():
    def build(sources):
        (sources / "node_modules").symlink_to(npm_packages.installed(SOURCES / "typescript") / "node_modules")
        run(sources, "npm", "pack")
        # The README's example is compiled too, against the declarations that the package exports.
        (sources / "scenario" / "example.ts").write_text(readme_block("typescript", "js"))
        run(sources, "node", "node_modules/typescript/bin/tsc", "-p", "scenario")

    return built("typescript", build)


def install_typescript(directory):
    package = built_typescript()
    (directory / "package.json").write_text('{"type": "module"}')
    run(directory, "npm", "install", "--offline", "--no-audit", "--no-fund", *package.glob("*.tgz"))
    shutil.copy(package / "dist-scenario" / "scenario.js", directory)
    (directory / "example.js").write_text(readme_block("typescript", "js"))
    return Project(directory, ["node", "scenario.js"], ["node", "example.js"], readme_block("typescript", "text"))
