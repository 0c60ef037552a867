"""A scratch git repository with the project's lint configuration and a baseline of files that would fail."""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
LIST = "tools/lint/exempt.txt"
INTEGER_DIVISION = "inline double half(int n) { return n / 2; }\n"
OLD_FILES = {
    "src/old.hpp": "#pragma once\nusing   number = double;\n" + INTEGER_DIVISION,
    "src/old.cpp": "double   third(int n) { return n / 3; }\n",
    "src/old.py": "import os\ncount: int='one'\ndef untyped(x): return x\n",
    "src/old-script": "#!/bin/sh\necho $1\n",
}


class Project:
    def __init__(self, root):
        self.root = root
        self.output = ""
        self.environment = {
            **{name: value for name, value in os.environ.items() if not name.startswith("GIT_")},
            "GIT_CONFIG_GLOBAL": os.devnull,
            "PYTHONPATH": str(REPOSITORY),
            "XDG_CACHE_HOME": str(root.parent / "cache"),
        }

    def create(self):
        for path, text in {**OLD_FILES, ".gitignore": "/build/\n"}.items():
            self.write(path, text)
        for name in (".clang-format", ".clang-tidy", "ruff.toml", "mypy.ini"):
            shutil.copy(REPOSITORY / name, self.root)
        self.git("init", "--initial-branch=main")
        self.commit()
        self.write(LIST, "# baseline " + self.git("rev-parse", "HEAD") + "\n".join([*sorted(OLD_FILES), ""]))
        self.configure()
        return self

    def configure(self, flags=""):
        """Imitates a unity build in which src/new.cpp has `flags`, and its neighbour does not."""
        self.configure_units({("old",): "", ("new",): flags})

    def configure_units(self, units):
        """`units` maps the stems of each unity file's sources to its flags."""
        entries = []
        for stems, own_flags in units.items():
            name = stems[0]
            unit = f"lib{name}.a.p/{name}-unity0.cpp"
            self.write(f"build/release/{unit}", "".join(f"#include<{self.root}/src/{stem}.cpp>\n" for stem in stems))
            command = f"ccache c++ -I../.. -std=c++20 -Werror {own_flags} -MD -MF unit.d -o unit.o -c {unit}"
            entries.append({"directory": str(self.root / "build/release"), "file": unit, "command": command})
        self.write("build/release/compile_commands.json", json.dumps(entries))

    def read(self, path):
        return (self.root / path).read_text()

    def write(self, path, text):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)

    def git(self, *arguments):
        command = ["git", "-c", "user.name=Test", "-c", "user.email=test@example.com", *arguments]
        return subprocess.check_output(command, cwd=self.root, env=self.environment, text=True)

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-m", "Change")

    def failures(self, *arguments):
        """Lints, and returns "LINTER PATH" of each failure. The last line and the exit status must agree with them."""
        command = [sys.executable, "-m", "tools.lint", *arguments]
        done = subprocess.run(command, cwd=self.root, env=self.environment, capture_output=True, text=True, check=False)
        self.output = done.stdout
        print(done.stdout, done.stderr)
        failed = re.findall(r"^FAILED (.*)", done.stdout, re.MULTILINE)
        assert re.search(rf"\n\d+ passed, {len(failed)} failed\n\Z", done.stdout)
        assert done.returncode == (1 if failed else 0)
        return failed
