"""Every threat in SECURITY.md names tests, and they exist."""

import re

from node import REPOSITORY


def test_each_threat_has_its_tests():
    section = (REPOSITORY / "SECURITY.md").read_text(encoding="utf-8").split("\n## Threats\n")[1].split("\n## ")[0]
    rows = [line for line in section.splitlines() if line.startswith("| ")][1:]
    assert rows
    for row in rows:
        paths = re.findall(r"`([^`]+)`", row.split("|")[-2])
        assert paths and all((REPOSITORY / "tests" / path).exists() for path in paths), row
