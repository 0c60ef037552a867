"""Each block of the operator's manual is used by a test of this folder, or is listed here with the reason why not."""

import ast
import pathlib

import pytest

from manual import PAGES, Block, block, blocks, blocks_of

# (page, a fragment of the block): the reason.
NOT_RUN = {
    ("install", "tar -xf"): "needs the archive; tests/package runs it in a bare root",
    ("install", "query facts"): "needs the archive; tests/package runs it in a bare root",
    ("install", "query meanings"): "needs the archive; tests/package runs it in a bare root",
    ("install", "./waggle package"): "needs root and compiles the product; tests/package installs the package",
    ("install", "meson install"): "needs root and compiles the product; tests/package installs from a clone",
    ("cluster", "./waggle cluster up"): "uses fixed ports and a directory in the checkout",
    ("embedder", "enable --now waggle-embedder"): "needs systemd and PyPI; tests/package checks the unit and its files",
    ("embedder", "docker build"): "needs a container engine",
    ("embedder", "replicas: 2"): "needs Helm; tests/kubernetes renders it",
    ("runbooks", "a background task failed"): "needs a bug in the node",
}
# These need an image or a control plane; tests/container and tests/kubernetes run their blocks.
PAGES_WITH_OWN_TESTS = {"containers", "kubernetes"}


def blocks_in_tests():
    for path in set(pathlib.Path(__file__).parent.glob("*.py")) - {pathlib.Path(__file__)}:
        for node in ast.walk(ast.parse(path.read_text())):
            if isinstance(node, ast.Call) and getattr(node.func, "id", "") == "block":
                yield tuple(ast.literal_eval(argument) for argument in node.args)


RUN = set(blocks_in_tests())


def found(references, page):
    return {block(*reference) for reference in references if reference[0] == page}


@pytest.mark.parametrize("page", sorted(PAGES.keys() - PAGES_WITH_OWN_TESTS))
def test_every_block_is_run_or_has_a_reason(page):
    run, excused = found(RUN, page), found(NOT_RUN, page)
    missing = [each.text for each in blocks(page) if each not in run | excused]
    assert not missing, f"run these blocks of {page}.md in tests/docs, or list them in NOT_RUN"
    assert not run & excused, "remove these from NOT_RUN"


def test_every_named_page_exists():
    assert {page for page, _ in RUN | NOT_RUN.keys()} <= PAGES.keys()


def test_blocks_are_found_in_lists_and_without_a_language():
    page = "1. Do:\n\n   ```sh\n   a\n   ```\n\n```text\nA\n```\n\n```\nb\n```\n\n## Next\n\n```text\nc\n```\n"
    assert blocks_of(page) == [Block("sh", "a\n", "A\n"), Block("", "b\n", None), Block("text", "c\n", None)]


@pytest.mark.parametrize("script", ["false; true", "false | true", "(false; true)", "for n in 1; do false; true; done"])
def test_the_shell_notices_a_failure_inside_a_command(shell, script):
    with pytest.raises(AssertionError):
        shell.run(script)
    shell.run("true")
