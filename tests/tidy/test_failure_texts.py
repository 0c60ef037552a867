"""A failure's message is for people, so code never branches on it."""

import re

import pytest

from test_tidy import complain, product_sources, text_of

TEXT = r"(?:\.|->)(?:message|details|extra_members)"
BRANCH = re.compile(
    rf"{TEXT} *[!=]=|[!=]= *[\w.()>*-]*{TEXT}\b|{TEXT}\.(?:r?find|starts_with|ends_with|contains|compare)\("
    rf"|string_view(?: \w+ =|\() *[\w.()>*-]*{TEXT}(?:;|\)\.)"
)


@pytest.mark.parametrize(
    "line",
    [
        "if (done->message == busy) continue;",
        "return busy != done.error().message;",
        'if (why.message.ends_with("retry")) return;',
        "return why.details.find(member) != npos;",
        "const std::string_view text = why.message;",
    ],
)
def test_a_branch_is_recognized(line):
    assert BRANCH.search(line)


def test_nothing_branches_on_a_message():
    complain(
        [
            f"{path}:{number}: compare the failure's `reason`, or read a member with `detail_of`"
            for path in product_sources()
            for number, line in enumerate(text_of(path).split("\n"), 1)
            if BRANCH.search(line)
        ]
    )
