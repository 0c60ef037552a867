"""GCC 12.2 compiles a coroutine that awaits in a condition, and has no local variable, into one that never runs.

That is GCC bug 106188. No warning shows it.
"""

import re

from test_tidy import complain, text_of, tracked

COROUTINE = re.compile(r"^(?=( *)(\S.*(?:wait|reply<|task |answer )[^{};]*\{|\w.*\{)\n((?:\1 .*\n|\n)*))", re.M)
AWAITS_IN_CONDITION = re.compile(r"\b(if|while|switch) \((?:[^()]|\([^()]*\))*co_await")
LOCAL = re.compile(
    r"\bauto\b|(^ *|\()(?!co_|return|else|do )(const |constexpr )?[\w:]+(<.*>)?[&*]? \w+( = |;|\{|\()", re.M
)


def miscompiled(source):
    return [
        head
        for _, head, body in COROUTINE.findall(source)
        if not re.match(r"(\} )?(if|else|for|while|do|try|switch)\b", head)
        and AWAITS_IN_CONDITION.search(body)
        and not LOCAL.search(body)
    ]


def test_the_pattern_is_recognized():
    assert miscompiled("task run() {\n  while (co_await sleep())\n    co_await step();\n}\n") == ["task run() {"]
    assert not miscompiled("task run() {\n  int n = 0;\n  while (co_await sleep()) ++n;\n}\n")


def test_a_coroutine_that_awaits_in_a_condition_has_a_local_variable():
    found = [(path, head) for path in tracked(".cpp", ".hpp") for head in miscompiled(text_of(path))]
    complain([f"{path}: {head}: put the awaited result into a variable" for path, head in found])
