"""The task and measures of the quality benchmark, and a run on few definitions."""

import json
import os
import subprocess
import sys

import pytest

from node import REPOSITORY, build_dir

sys.path.insert(0, str(REPOSITORY / "tools/bench"))
from support import lookalike_tasks, manuals, relevance


def test_measures():
    rankings = [[7, 1], [1, 2, 7], [*range(10, 20), 7], []]
    assert relevance.measures(rankings, [7] * 4) == pytest.approx(((1 + 1 / 2) / 4, (1 + 1 / 3) / 4))


def test_fusion_prefers_what_both_sides_found():
    assert relevance.fused([5, 1, 3], [2, 4, 3]) == [3, 5, 2, 1, 4]


def test_a_definition_does_not_hold_its_examples():
    line = '00000001 00 a 02 wax_like(p) 0 waxy 1 000 | made of wax; soft; "a waxy leaf"; "it felt waxy"- A. Poet  \n'
    assert relevance.entry(line) == ("wax like, waxy: made of wax; soft", ["a waxy leaf", "it felt waxy"])
    assert relevance.entry(line.replace('leaf"', "leaf"))[1] == []


def test_an_index_of_sphinx():
    html = """<ul><li><a href="a.html#x">add() (in module audioop)</a>, <a href="b.html">[1]</a>
      <ul><li><a href="set.html#y">(set method)</a></li></ul></li>
      <li> bytes <ul><li><a href="c.html">literal</a></li></ul></li></ul><a href="footer.html">Footer</a>"""
    assert manuals.index_entries(html) == {
        "add() (in module audioop)": {"a.html", "b.html"},
        "add() (set method)": {"set.html"},
        "bytes literal": {"c.html"},
    }


def test_an_index_of_docbook_does_not_give_the_title_away():
    html = """<dl><dt>ACL, <a class="indexterm" href="priv.html">Privileges</a></dt>
      <dt>BLOB (see <a href="#lo">large object</a>)</dt>
      <dt>rule</dt><dd><dl><dt>for INSERT, <a class="indexterm" href="rules.html#I">Rules</a></dt></dl></dd></dl>"""
    assert manuals.index_entries(html) == {"ACL": {"priv.html"}, "rule for INSERT": {"rules.html"}}


def test_manuals_leave_out_the_index_and_entries_with_several_pages(tmp_path):
    folder = tmp_path / "python3.11-doc"
    folder.mkdir()
    (folder / "a.html").touch()
    (folder / "genindex-all.html").write_text(
        '<ul><li><a href="a.html">one</a></li><li><a href="a.html">two</a>, <a href="b.html">[1]</a></li></ul>'
    )
    (tmp_path / "postgresql-doc-15").mkdir()
    (tmp_path / "postgresql-doc-15/bookindex.html").touch()
    assert manuals.task(tmp_path, 0) == relevance.Task(["python3.11-doc/a.html"], ["one"], [0])


@pytest.mark.parametrize("task", [lookalike_tasks.leases(), lookalike_tasks.tables()], ids=["leases", "tables"])
def test_one_section_of_the_lookalikes_answers_each_question(task):
    sections = [
        {"file_path": f"folder/{name}", "heading": f"Top > {text.partition('\n')[0]}", "content": text}
        for name, content in task.files.items()
        for text in content.decode().split("\n## ")
    ]
    assert {sum(map(question.is_answered_by, sections)) for question in task.questions} == {1}


@pytest.mark.full
def test_quality(tmp_path):
    environment = {**os.environ, "BENCH_ROWS": "400", "BENCH_QUERIES": "70", "WAGGLE_BUILD": str(build_dir())}
    environment.update(BENCH_OUT=str(tmp_path), BENCH_DIR=str(tmp_path), BENCH_MODES="words,vectors,hybrid,reranked")
    environment.update(BENCH_TASKS="wordnet")
    subprocess.run([sys.executable, REPOSITORY / "tools/bench/quality.py"], env=environment, check=True, timeout=580)
    rows = json.loads((tmp_path / "quality.json").read_text("utf-8"))["rows"]
    assert [row["search"] for row in rows] == ["words", "vectors", "hybrid", "reranked"]
    # A random order would have about 0.01.
    assert all(row["within"] == "yes" and 0.4 < row["mrr_at_10"] < row["ndcg_at_10"] < 1 for row in rows), rows
