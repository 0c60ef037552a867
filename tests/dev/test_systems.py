"""What ./waggle installs on each Debian release, and what it says elsewhere."""

import os
import pathlib
import shutil
import subprocess

import pytest

REPOSITORY = pathlib.Path(__file__).resolve().parents[2]


def with_programs(directory, **scripts):
    for name, script in scripts.items():
        program = directory / name.replace("_", "-")
        program.write_text(f"#!/bin/sh\n{script}\n")
        program.chmod(0o755)
    return {"PATH": f"{directory}:{os.environ['PATH']}"}


@pytest.mark.parametrize(
    ("offered", "installed", "chosen"),
    [
        ("1.74 1.81", "", "1.81"),
        ("1.88 1.83", "", "1.83"),
        ("1.83 1.88", "1.88", "1.88"),
        ("1.74 1.81", "1.74", "1.81"),
    ],
)
def test_boost_has_the_name_of_this_release(tmp_path, offered, installed, chosen):
    environment = with_programs(
        tmp_path,
        apt_cache=f"printf 'libboost%s-dev\\n' {offered}; echo libboost1.81-doc",
        dpkg_query=f"for version in {installed}; do echo installed libboost$version-dev; done",
    )
    lists = REPOSITORY / "tools/dev/packages"
    names = subprocess.check_output([lists / "resolve.sh", lists / "build.txt"], env=environment, text=True).split()
    assert {name for name in names if "boost" in name} == {
        f"libboost{part}{chosen}-dev" for part in ("", "-json", "-context", "-system", "-url")
    }


@pytest.mark.parametrize(
    ("release", "architecture"), [("trixie/sid", "amd64"), ("11.11", "amd64"), ("13.1", "riscv64")]
)
def test_another_system_is_told_at_once_what_works(tmp_path, release, architecture):
    environment = with_programs(
        tmp_path,
        cat=f'[ "$1" = /etc/debian_version ] && echo {release} || exec {shutil.which("cat")} "$@"',
        dpkg=f"echo {architecture}",
        dpkg_query="exit 1",
        apt_cache="true",
        apt_get=f"touch {tmp_path}/apt-was-run; exit 1",
        sudo=f"touch {tmp_path}/apt-was-run; exit 1",
    )
    done = subprocess.run([REPOSITORY / "waggle", "up"], env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert "Debian 12 and 13" in done.stderr and "release archive" in done.stderr
    assert not (tmp_path / "apt-was-run").exists()


def test_lint_installs_the_libraries_that_it_reads(tmp_path):
    environment = with_programs(
        tmp_path,
        cat=f'[ "$1" = /etc/debian_version ] && echo 12.11 || exec {shutil.which("cat")} "$@"',
        dpkg="echo amd64",
        dpkg_query="exit 1",
        apt_cache="echo libboost1.81-dev",
        apt_get='[ "$1" = update ]',
        sudo='exec "$@"',
    )
    script = shutil.copy(REPOSITORY / "waggle", tmp_path)  # a copy keeps its log out of the checkout
    (tmp_path / "tools").symlink_to(REPOSITORY / "tools")
    done = subprocess.run([script, "lint"], env=environment, capture_output=True, text=True, check=False)
    assert {"clang-tidy-22", "gcovr", "doctest-dev"} <= set(done.stdout.split())
