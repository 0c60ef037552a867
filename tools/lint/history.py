"""Follows the files of a commit to their present paths with git's rename detection."""

import shutil
import tempfile
from pathlib import Path

from .process import LintError, output_of, run

# A file's new path by its old one, or None if it was deleted.
Moves = dict[str, str | None]

MOVES_ONLY = ("-z", "--name-status", "--find-renames", "-l0", "--diff-filter=DR")


def parse_moves(output: str) -> Moves:
    moves: Moves = {}
    fields = iter(output.strip("\0\n").split("\0"))
    for status in filter(None, fields):
        path = next(fields)
        moves[path] = next(fields) if status.startswith("R") else None
    return moves


def committed_moves(since: str) -> list[Moves]:
    """One entry per commit, oldest first."""
    log = output_of("git", "log", "--reverse", "--first-parent", "--format=%x01", *MOVES_ONLY, f"{since}..HEAD")
    return [parse_moves(commit) for commit in log.split("\x01")]


def work_tree_moves(since: str) -> Moves:
    # Git pairs a deleted file only with one in the index, so untracked files are added to a copy of it.
    with tempfile.TemporaryDirectory() as scratch:
        index = output_of("git", "rev-parse", "--git-path", "index").strip()
        env = {"GIT_INDEX_FILE": str(shutil.copy2(index, Path(scratch) / "index"))}
        output_of("git", "add", "--intent-to-add", ".", env=env)
        return parse_moves(output_of("git", "diff", *MOVES_ONLY, since, "--", env=env))


def present_paths(commit: str) -> set[str]:
    if run("git", "cat-file", "-e", f"{commit}^{{commit}}").returncode != 0:
        raise LintError(f"the baseline commit {commit} is not in this clone; run git fetch --unshallow")
    originals = output_of("git", "ls-tree", "-rz", "--name-only", commit).split("\0")[:-1]
    # Going commit by commit keeps track of a file that was moved first and rewritten later.
    followed = {path: path for path in originals}
    for moves in [*committed_moves(commit), work_tree_moves("HEAD")]:
        followed = {original: moved for original, path in followed.items() if (moved := moves.get(path, path))}
    # The direct comparison finds a file that one commit deleted and another one added.
    direct = work_tree_moves(commit)
    return {path for original in originals if (path := followed.get(original) or direct.get(original, original))}
