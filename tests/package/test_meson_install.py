"""What `meson install` of the build under test puts into a staging directory. Compiles nothing and needs no root."""

import os
import re

import pytest

from debian_root import run
from node import REPOSITORY, build_dir

COMPLETIONS = [("waggled", "--check", "--check-config"), ("wagglectl", "--endp", "--endpoint")]


def install(destination):
    # `ninja uninstall` removes what this log lists, so the log of a real installation must survive the test.
    log = build_dir() / "meson-logs/install-log.txt"
    before = log.read_bytes() if log.exists() else b""
    try:
        run("meson", "install", "-C", build_dir(), "--no-rebuild", "--destdir", destination)
    finally:
        log.write_bytes(before)


@pytest.fixture(scope="module")
def staged(tmp_path_factory):
    destination = tmp_path_factory.mktemp("staged")
    install(destination)
    return destination


@pytest.fixture
def prefix(staged):
    return staged / "usr/local"


def test_only_the_programs_are_installed(prefix):
    assert sorted(path.name for path in (prefix / "bin").iterdir()) == ["waggle-extract", "wagglectl", "waggled"]


def test_the_extractor_is_linked_to_its_launcher(prefix):
    assert (prefix / "bin/waggle-extract").samefile(prefix / "share/waggle/embedder/waggle-extract")
    assert os.access(prefix / "bin/waggle-extract", os.X_OK)


def test_the_unit_names_the_installed_files(staged, prefix):
    unit = (prefix / "lib/systemd/system/waggled.service").read_text()
    program, config = re.search(r"^ExecStart=/(\S+) --config /(\S+)$", unit, re.M).groups()
    assert (staged / program).is_file()
    assert (staged / config).is_file()


def test_the_embedder_is_installed_where_its_unit_looks(staged, prefix, tmp_path):
    unit = (prefix / "lib/systemd/system/waggle-embedder.service").read_text()
    launcher = staged / re.search(r"^ExecStart=/(\S+)", unit, re.M)[1]
    assert os.access(launcher, os.X_OK)
    left_out = [f"--exclude={name}" for name in ("README.md", "up.sh", "__pycache__")]
    run("diff", "--recursive", *left_out, REPOSITORY / "tools/embedder", launcher.parent)
    user = re.search(r"^User=(\S+)", unit, re.M)[1]
    assert f"\nu {user} " in (prefix / "lib/sysusers.d/waggle.conf").read_text()
    providers = f"embedding.providers_file={launcher.parent}/providers.json"
    run(prefix / "bin/waggled", "--set", providers, "--data-dir", tmp_path, "--check-config")


@pytest.mark.parametrize("unit", ["waggled.service", "waggle-embedder.service", "waggle-extract.service"])
def test_systemd_rates_the_unit_as_hardened(prefix, unit):
    # The threshold is an exposure of 1.6 out of 10.
    run("systemd-analyze", "security", "--offline=yes", "--threshold=16", prefix / "lib/systemd/system" / unit)


@pytest.mark.parametrize("name", ["waggled.yml", "standalone.yml", "local-auth.yml"])
def test_shipped_configurations_are_valid(prefix, tmp_path, name):
    config = prefix / "share/doc/waggle/examples" / name
    run(prefix / "bin/waggled", "--config", config, "--data-dir", tmp_path, "--check-config")


def test_the_monitoring_files_are_installed(prefix):
    run("diff", "--recursive", REPOSITORY / "deploy/monitoring", prefix / "share/waggle/monitoring")


def test_a_second_install_keeps_an_edited_configuration(staged):
    config = staged / "etc/waggle/waggled.yml"
    edited = config.read_text() + "# edited\n"
    config.write_text(edited)
    install(staged)
    assert config.read_text() == edited


@pytest.mark.parametrize(
    "command", ["waggled", "wagglectl", "wagglectl import", "wagglectl audit tail", "wagglectl hub keys create"]
)
def test_the_man_page_has_every_option_of_help(prefix, command):
    program, *subcommand = command.split()
    environment = os.environ | {"MANWIDTH": "1000", "LC_ALL": "C.UTF-8"}
    page = " ".join(run("man", "--local-file", prefix / f"share/man/man1/{program}.1", env=environment).split())
    text = run(prefix / "bin" / program, *subcommand, "--help").replace("…", "...")
    # The first option is --help, which the page does not repeat for every subcommand.
    options = re.search(r"^Options:\n.*\n((?: .*\n)+)", text, re.M)[1]
    assert f"{command} [OPTIONS]" in page
    assert " ".join(options.split()) in page
    assert re.search("SYNOPSIS .* DESCRIPTION .* OPTIONS .* EXAMPLES ", page)
    assert not re.search(r"(INT|FLOAT|TEXT):\S", page)


@pytest.mark.parametrize(("program", "typed", "expected"), COMPLETIONS)
def test_bash_completes(prefix, program, typed, expected):
    script = f'source ./{program}; COMP_WORDS=({program} {typed}); COMP_CWORD=1; _{program}; echo "${{COMPREPLY[@]}}"'
    assert run("bash", "-c", script, cwd=prefix / "share/bash-completion/completions").split() == [expected]


@pytest.mark.parametrize(("program", "typed", "expected"), COMPLETIONS)
def test_fish_completes(prefix, tmp_path, program, typed, expected):
    script = f"source {program}.fish; complete --do-complete '{program} {typed}'"
    folder = prefix / "share/fish/vendor_completions.d"
    offered = run("fish", "--no-config", "-c", script, cwd=folder, env=os.environ | {"HOME": str(tmp_path)})
    assert offered.split("\t")[0] == expected


@pytest.mark.parametrize(("program", "expected"), [(program, expected) for program, _, expected in COMPLETIONS])
def test_zsh_completes_on_the_first_call(prefix, program, expected):
    # The real _arguments works only inside the line editor.
    script = f'fpath=($PWD); compdef() {{ }}; _arguments() {{ print -l -- "$@" }}; autoload _{program}; _{program}'
    assert f"\n{expected}[" in run("zsh", "-f", "-c", script, cwd=prefix / "share/zsh/site-functions")
