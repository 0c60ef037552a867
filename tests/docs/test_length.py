"""The manual stays short enough for a reader in a hurry. What does not fit belongs in docs/reference."""

from node import REPOSITORY

MANUAL_WORDS_MAX = 39_000
README_LINES_MAX = 100
README_LINE_CHARACTERS_MAX = 170


def words_by_page():
    pages = [*REPOSITORY.glob("docs/guides/*.md"), *REPOSITORY.glob("docs/operations/*.md")]
    assert pages
    return {page: len(page.read_text(encoding="utf-8").split()) for page in pages}


def test_guides_and_operations_together():
    assert sum(words_by_page().values()) <= MANUAL_WORDS_MAX


def test_the_readme_fits_two_screens_before_its_table_of_pages():
    opening, _ = (REPOSITORY / "README.md").read_text(encoding="utf-8").split("\n## Documentation\n")
    lines = opening.splitlines()
    assert len(lines) <= README_LINES_MAX
    assert not [line for line in lines if len(line) > README_LINE_CHARACTERS_MAX]
