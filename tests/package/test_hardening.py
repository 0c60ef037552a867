"""The programs have the hardening of Debian's default build flags."""

import re

import pytest

from debian_package import built_package
from debian_root import run
from node import built

PROGRAMS = ["waggled", "wagglectl"]


def missing_protections(program):
    elf = run("readelf", "--wide", "--program-headers", "--dynamic", "--dyn-syms", program)
    signs = {
        "PIE": r"FLAGS_1.* PIE",
        "immediate binding": r"FLAGS_1.* NOW",
        "read-only relocations": r"GNU_RELRO",
        "no executable stack": r"GNU_STACK.* RW ",
        "stack protector": r"__stack_chk_fail",
        "fortified functions": r" __\w+_chk@",
    }
    return [name for name, sign in signs.items() if not re.search(sign, elf)]


@pytest.mark.parametrize("name", PROGRAMS)
def test_the_programs_are_hardened(name):
    assert missing_protections(built(f"tools/{name}/{name}")) == []


def test_the_projects_own_code_is_hardened():
    """A static library from Debian would bring these symbols into a program by itself."""
    server = run("objdump", "--disassemble=main", built("tools/waggled/waggled"))
    assert "__stack_chk_fail" in server
    assert re.search(r" __\w+_chk$", run("nm", "--undefined-only", *built("net/http").glob("*.a")), re.M)


@pytest.mark.full
@pytest.mark.timeout(3600)
def test_the_packaged_programs_are_hardened(tmp_path):
    run("dpkg-deb", "--extract", built_package(), tmp_path)
    assert [missing_protections(tmp_path / "usr/bin" / name) for name in PROGRAMS] == [[], []]
