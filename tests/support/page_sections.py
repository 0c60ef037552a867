"""The code blocks of a page of the manual, by section."""

import re

from node import REPOSITORY


def blocks(page, heading, language="sh"):
    sections = (REPOSITORY / page).read_text(encoding="utf-8").split("\n## ")
    (section,) = (text for text in sections if text.startswith(heading + "\n"))
    found = re.findall(rf"^```{language}\n(.*?)^```$", section, re.M | re.S)
    assert found, f"{page} has no {language} block under {heading}"
    return found
