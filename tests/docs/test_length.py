"""The manual stays short enough for a reader in a hurry. What does not fit belongs in docs/reference."""

from node import REPOSITORY

GUIDES = ("docs/guides/*.md", "docs/operations/*.md")
GUIDE_WORDS_MAX = 39_000
MANUAL_WORDS_MAX = 94_000
README_LINES_MAX = 100
README_LINE_CHARACTERS_MAX = 170


def words_in(*patterns):
    pages = [page for pattern in patterns for page in REPOSITORY.glob(pattern)]
    assert pages
    return sum(len(page.read_text(encoding="utf-8").split()) for page in pages)


def test_guides_and_operations_together():
    assert words_in(*GUIDES) <= GUIDE_WORDS_MAX


def test_the_whole_manual():
    assert words_in(*GUIDES, "README.md", "docs/*.md", "docs/reference/*.md") <= MANUAL_WORDS_MAX


def test_the_readme_fits_two_screens_before_its_table_of_pages():
    opening, _ = (REPOSITORY / "README.md").read_text(encoding="utf-8").split("\n## Documentation\n")
    lines = opening.splitlines()
    assert len(lines) <= README_LINES_MAX
    assert not [line for line in lines if len(line) > README_LINE_CHARACTERS_MAX]
