"""Every integer option of `wagglectl` is decimal. The options come from the commands' own help."""

import re
import subprocess

from node import built


def run(*words):
    command = [built("tools/wagglectl/wagglectl"), *words]
    return subprocess.run(command, env={}, input="", capture_output=True, text=True, check=False)


def integer_options(*command):
    options, _, subcommands = run(*command, "--help").stdout.partition("\nSubcommands:\n")
    for option in re.findall(r"^  (?:-\w,)?(--[\w-]+) INT\b", options, re.MULTILINE):
        yield (*command, option)
    for name in re.findall(r"^  ([a-z][\w-]*) ", subcommands, re.MULTILINE):
        yield from integer_options(*command, name)


def test_no_option_takes_a_negative_hexadecimal_or_overflowing_number():
    options = list(integer_options())
    assert {("tenant", "quota", "--vector-count"), ("backup", "restore", "--lsn"), ("--timeout",)} <= set(options)
    for *command, option in options:
        for value in ("-5", " -5", "0x10", str(2**64)):
            # Values are converted before --help is answered, so no command runs.
            done = run(*command, f"{option}={value}", "--help")
            assert done.returncode == 2 and option in done.stderr, done


def test_a_leading_zero_is_not_octal():
    assert run("audit", "tail", "--limit", "0100001", "--help").returncode == 2
    assert run("audit", "tail", "--limit", "09", "--help").returncode == 0
