"""The virtual environment of the tests, the linters and the benchmarks: .python-version with requirements.txt."""

import fcntl
import os
import sys
from contextlib import redirect_stdout
from pathlib import Path

from tools.dev.process import ROOT, CommandError
from tools.lint.process import LintError, output_of, run
from tools.lint.toolchains import conda_prefix

VENV = ROOT / "build/venv"
REQUIREMENTS = Path(__file__).with_name("requirements.txt")
VERSION = (ROOT / ".python-version").read_text().strip()
# Debian's interpreters lack ensurepip until python3-venv is installed.
_DESCRIBE = "import ensurepip, sys; print('%d.%d' % sys.version_info[:2], sys._base_executable)"


def interpreter(version: str) -> Path:
    """From PATH, or else from conda-forge. A later version will not do: a pinned package may lack a build for it."""
    for folder in os.get_exec_path():
        for program in (Path(folder, f"python{version}"), Path(folder, "python3")):
            # A version manager's shim may fail, or start any version.
            if program.is_file() and os.access(program, os.X_OK):
                found, _, path = run(program, "-I", "-c", _DESCRIBE).stdout.strip().partition(" ")
                if found == version:
                    return Path(path).resolve()
    try:
        return conda_prefix(f"python={version}") / "bin/python3"
    except LintError as error:
        raise CommandError(f"the tests, linters and benchmarks need Python {version} with venv: {error}") from error


def ensure(venv: Path = VENV, requirements: Path = REQUIREMENTS, version: str = VERSION) -> Path:
    """The environment's interpreter. Creates the environment if it is missing or out of date."""
    python, stamp = venv / "bin/python", venv / "installed"
    # A virtual environment holds absolute paths, so it is also out of date when the checkout has moved.
    wanted = f"{venv}\n{version}\n{requirements.read_text()}"
    venv.parent.mkdir(parents=True, exist_ok=True)
    with venv.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (python.exists() and stamp.exists() and stamp.read_text() == wanted):
            base = interpreter(version)
            print(f"installing the packages of {os.path.relpath(requirements)} into {venv}", flush=True)
            output_of(base, "-m", "venv", "--clear", str(venv))
            output_of(python, "-m", "pip", "install", "-q", "--no-deps", "--only-binary=:all:", "-r", str(requirements))
            stamp.write_text(wanted)
    return python


def main() -> None:
    """Prints the interpreter's path, and nothing else, on the standard output."""
    try:
        with redirect_stdout(sys.stderr):
            python = ensure()
    except (CommandError, LintError) as error:
        sys.exit(f"waggle: {error}")
    print(python)


if __name__ == "__main__":
    main()
