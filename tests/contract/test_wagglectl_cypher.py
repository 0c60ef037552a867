"""`wagglectl cypher` with an argument, a script and a terminal."""

import csv
import gzip
import io
import json
import os
import pathlib
import pty
import re
import select
import subprocess
import termios
import time
import unicodedata

import pytest

from graph_commands import exact
from scripted_http import ScriptedServer, response

HOSTILE = "a\x1b[2J\x07\x7f\x9b\u202e\r\n\tb"


def results(graph, *words, **more):
    lines = graph.run("cypher", "--output", "json", *words, **more).stdout.splitlines()
    return [json.loads(line)["rows"] for line in lines]


def cells(text):
    return sum(0 if unicodedata.combining(c) else 2 if unicodedata.east_asian_width(c) == "W" else 1 for c in text)


def test_entities_are_shown_as_patterns(graph):
    done = graph.run(
        "cypher", "CREATE (:Bee:`Queen bee` {name: 'Ada'})-[:FEEDS {times: 2}]->()<-[:SEES]-({`a b`: [1.0]})"
    )
    assert done.stdout == ""
    assert done.stderr.startswith("3 nodes created, 2 relationships created, 3 properties set, 2 labels added, ")
    done = graph.run("cypher", "MATCH p = (:Bee)-[r]->(b)<--() RETURN p, r, b, {id: 1, none: null} AS m")
    assert [re.split(r"  +", line) for line in done.stdout.splitlines()] == [
        ["p", "r", "b", "m"],
        [
            '(:Bee:`Queen bee` {name: "Ada"})-[:FEEDS {times: 2}]->()<-[:SEES]-({`a b`: [1.0]})',
            "[:FEEDS {times: 2}]",
            "()",
            "{id: 1, none: null}",
        ],
    ]
    assert done.stderr.startswith("1 row, ")
    assert graph.run("cypher", "MERGE (:Bee)").stderr.startswith("no changes, ")


def test_a_profile_follows_the_rows(graph):
    lines = graph.run("cypher", "PROFILE UNWIND [1, 2, 3] AS n RETURN sum(n) AS total").stdout.splitlines()
    assert [line.split() for line in lines[:4]] == [["total"], ["6"], [], ["operator", "details", "rows", "accesses"]]
    assert (lines[4].split()[0], lines[4].split()[-2:]) == ("Unwind", ["3", "0"])


def test_columns_align_whatever_the_characters(graph):
    words = json.dumps(["蜜蜂", "be\u0301e", "🐝", "plain text"])
    lines = graph.run("cypher", "UNWIND $w AS 名 RETURN 名, 1 AS n", "--param", f"w={words}").stdout.splitlines()
    assert [cells(line) for line in lines] == [len('"plain text"  1')] * 5


def test_control_characters_do_not_reach_the_output(graph):
    given = ("--param", f"t={HOSTILE}")
    table = graph.run("cypher", f"CREATE (n:$($t))-[r:$($t)]->() SET n[$t] = $t RETURN n, r AS `{HOSTILE}`", *given)
    failed = graph.run("cypher", f"RETURN '{HOSTILE[:-3]}', `{HOSTILE[:-3]}`", code=1)
    as_json = graph.run("cypher", "RETURN $t", "--output", "json", *given)
    for text in (table.stdout, failed.stderr, as_json.stdout, graph.run("graph", "stats").stdout):
        assert "\\u001b[2J" in text
        assert not [c for c in text if unicodedata.category(c) in ("Cc", "Cf") and c != "\n"]
    assert len(table.stdout.splitlines()) == 2
    assert json.loads(as_json.stdout)["rows"] == [[HOSTILE]]


def test_numbers_keep_their_value_and_type(graph):
    numbers = [2**63 - 1, -(2**63), 2**53 + 1, 2.0, -0.0, 0.1 + 0.2, 1e22, 5e-324, 1.7976931348623157e308]
    words = ("UNWIND $n AS n RETURN n", "--param", f"n={json.dumps(numbers)}")
    assert exact(results(graph, *words)) == exact([[[n] for n in numbers]])
    for form in ("table", "csv"):
        lines = graph.run("cypher", *words, "--output", form).stdout.splitlines()[1:]
        assert exact([json.loads(line) for line in lines]) == exact(numbers)


def test_csv(graph):
    texts = ['say "hi", twice', "two\r\nlines", " padded ", "", "12", HOSTILE]
    words = ("UNWIND $t AS t RETURN t, null AS `a,b`, [1, 'x'] AS list", "--params", json.dumps({"t": texts}))
    output = graph.run("cypher", *words, "--output", "csv").stdout
    assert list(csv.reader(io.StringIO(output, newline=""))) == [["t", "a,b", "list"]] + [
        [t, "", '[1,"x"]'] for t in texts
    ]
    assert '\n"",,' in output
    assert '\n"12",,' in output
    assert "cypher" in graph.run("status", "--output", "csv", code=2).stderr


def test_csv_holds_no_formulas(graph):
    formulas, others = ['=HYPERLINK("x")', "+1+1", "-1+1", "@SUM(1)", " =1", "\t=1"], ["-1", "a=1", -1]
    words = ("cypher", "UNWIND $t AS t RETURN t", "--params", json.dumps({"t": formulas + others}), "--output", "csv")
    for more, mark in (((), "'"), (("--raw-csv",), "")):
        written = [row[0] for row in csv.reader(io.StringIO(graph.run(*words, *more).stdout, newline=""))]
        assert written == ["t", *(mark + text for text in formulas), *map(str, others)]


def test_parameters(graph):
    given = ["a=007", "b=7", 'c="7"', "d=x=y, z", "e=", 'f={"k": [true]}', "g=' OR 1=1"]
    words = [word for one in given for word in ("--param", one)]
    graph.write("p.json", '{"a": "overridden", "h": 1.0}')
    found = results(graph, *words, "--params", "@p.json", "RETURN $a, $b, $c, $d, $e, $f, $g, $h")
    assert exact(found) == exact([[["007", 7, "7", "x=y, z", "", {"k": [True]}, "' OR 1=1", 1.0]]])
    for bad in ("a", "=1", "a=[1,", "a=99999999999999999999999"):
        assert "--param" in graph.run("cypher", "RETURN 1", "--param", bad, code=2).stderr
    graph.run("cypher", "--params", "[]", "RETURN 1", code=2)
    graph.run("cypher", "--params", "-", code=2, stdin="{}")


SCRIPT = """// don't; stop
RETURN 'a;b\\';' AS `x;``\\`; RETURN "c;//";; /* ; ' */
:param n => 40 + 2;
RETURN $n /* ;
:exit */, // ;
  'two
:lines;';
  RETURN 'é'
// The end needs no semicolon."""


def test_a_script_is_split_outside_strings_names_and_comments(graph):
    expected = [[["a;b';"]], [["c;//"]], [[42, "two\n:lines;"]], [["é"]]]
    assert results(graph, stdin=SCRIPT) == expected
    assert results(graph, SCRIPT) == expected
    windows = SCRIPT.replace("\n", "\r\n")
    for content in (SCRIPT, windows.encode("utf-8-sig"), windows.encode("utf-16"), gzip.compress(SCRIPT.encode())):
        assert results(graph, "--file", graph.write("script.cypher", content)) == expected
    assert "never closed" in graph.run("cypher", code=1, stdin="RETURN 1; /* RETURN 2;").stderr
    assert "missing.cypher" in graph.run("cypher", "--file", "missing.cypher", code=2).stderr


@pytest.mark.parametrize(
    ("script", "place"),
    [
        ("CREATE ();\n\nMATCH (n)\n\tRETURN '蜜蜂', wrong;\nCREATE ();", "line 4, column 15"),
        ("/* é */ CREATE (); RETURN wrong; CREATE ()", "line 1, column 27"),
        (f"CREATE ();\nRETURN '{'x' * 500}', wrong, '{'y' * 500}'", "line 2, column 512"),
    ],
    ids=["later line", "same line", "long line"],
)
def test_an_error_has_a_caret_and_stops_the_script(graph, script, place):
    done = graph.run("cypher", "--file", graph.write("s.cypher", script), code=1)
    *_, message, where, text, caret = done.stderr.splitlines()
    assert "wrong" in message
    assert where == f"at {place} of s.cypher"
    assert caret == " " * cells(text[: text.index("wrong")]) + "^"
    assert len(text) < 120
    assert graph.counts() == (1, 0)


def test_transactions_in_a_script(graph):
    script = ":begin\nCREATE (:A);\nMATCH (a:A) RETURN count(a);\n:rollback\n:begin\nCREATE (:B); CREATE (:B);\n:commit"
    assert results(graph, stdin=script) == [[], [[1]], [], []]
    for script, message in (
        (":begin\nCREATE (:C);", "ended within a transaction"),
        (":begin\nCREATE (:C);\nRETURN 1 / 0;\n:commit", "rolled back"),
        (":begin\nCREATE (:C);\n:begin", "open already"),
        (":commit", "No transaction"),
        (":use other\nCREATE (:C)", "Unknown command"),
        (":param day => date('2020-01-01')\nCREATE (:C {day: $day})", "date($day)"),
    ):
        assert message in graph.run("cypher", code=1, stdin=script).stderr
    assert graph.rows("MATCH (n) RETURN labels(n)") == [[["B"]], [["B"]]]


def test_exit_codes(graph):
    graph.run("cypher", "CREATE CONSTRAINT FOR (n:A) REQUIRE n.k IS UNIQUE; CREATE (:A {k: 1})")
    graph.run("cypher", "CREATE (:A {k: 1})", code=6)
    assert "--read-only" in graph.run("cypher", "CREATE ()", "--read-only", code=4).stderr
    graph.run("cypher", "CREATE ()", "--dry-run", code=2)
    graph.run("cypher", "", code=2)
    assert graph.counts() == (1, 0)


def test_only_a_rate_limited_statement_is_sent_again(graph):
    answers = [
        response({"code": "RATE_LIMIT_EXCEEDED"}, 429, "Retry-After: 1\r\n"),
        response({"code": "NO_QUORUM"}, 503),
    ]
    with ScriptedServer(lambda _: answers.pop(0)) as server:
        graph.port = server.port
        assert "may have been committed" in graph.run("cypher", "CREATE ()", code=1).stderr
        assert len(server.requests) == 2


class Terminal:
    def __init__(self, graph, *words):
        self.master, slave = pty.openpty()
        termios.tcsetwinsize(slave, (24, 200))
        command = ["setsid", "--ctty", *graph.command("cypher", *words)]
        environment = os.environ | {"TERM": "xterm", "LC_ALL": "C"}
        self.process = subprocess.Popen(command, stdin=slave, stdout=slave, stderr=slave, env=environment)
        os.close(slave)
        self.unread = b""

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        os.close(self.master)

    def expect(self, text):
        """What was printed before the text."""
        while text.encode() not in self.unread:
            assert select.select([self.master], [], [], 60)[0], self.unread
            self.unread += os.read(self.master, 65536)
        before, _, self.unread = self.unread.partition(text.encode())
        return before.decode()

    def type(self, keys, then="cypher> "):
        # A prompt appears before the program sets the terminal's mode and waits for keys.
        deadline = time.monotonic() + 60
        status = pathlib.Path(f"/proc/{self.process.pid}/stat")
        while termios.tcgetattr(self.master)[3] & termios.ICANON or status.read_text().split()[2] != "S":
            assert time.monotonic() < deadline
            time.sleep(0.005)
        os.write(self.master, keys.encode())
        return self.expect(then)


def test_the_shell(graph):
    with Terminal(graph) as terminal:
        terminal.expect("cypher> ")
        assert ":rollback" in terminal.type(":help\r")
        terminal.type(":param name => 'Zoë'\r")
        assert 'name => "Zoë"' in terminal.type(":param\r")
        terminal.type("RETURN\ttoUpper($name),\r", then="...> ")
        assert re.search(r'"ZOË" +42\r', terminal.type("6 * 7;\r"))
        assert "^" in terminal.type("RETURN wrong;\r")
        assert "\n1000\r" in terminal.type("RETURN 10 * 100;\r")
        up, left = "\x1b[A", "\x1b[D"
        assert "\n10010\r" in terminal.type(f"{up}{left}1\r")
        terminal.type("CREATE (:Discarded)\r", then="...> ")
        terminal.type("\x03")
        terminal.type(";\r")
        terminal.type(":exit\r", then="\n")
        assert terminal.process.wait(60) == 0
    assert graph.counts() == (0, 0)


def test_transactions_in_the_shell(graph):
    with Terminal(graph, "--output", "csv") as terminal:
        terminal.expect("cypher> ")
        terminal.type(":begin\r", then="cypher# ")
        assert "\n\\u001b[2J\r" in terminal.type("CREATE (:Kept) RETURN '\\u001B[2J' AS t;\r", then="cypher# ")
        assert graph.counts() == (0, 0)
        terminal.type(":commit\r")
        terminal.type(":begin\r", then="cypher# ")
        terminal.type("CREATE (:Lost); RETURN 1 / 0;\r", then="cypher! ")
        assert "was not run" in terminal.type("CREATE (:Lost);\r", then="cypher! ")
        assert "nothing was committed" in terminal.type(":commit\r")
        terminal.type(":begin\r", then="cypher# ")
        terminal.type("CREATE (:Lost);\r", then="cypher# ")
        terminal.type("\x04", then="rolled back")
        assert terminal.process.wait(60) == 0
    assert graph.rows("MATCH (n) RETURN labels(n)") == [[["Kept"]]]


def test_stats(graph):
    graph.rows("CREATE (:Bee)-[:FEEDS]->(:Bee:Queen)")
    lines = [line.split() for line in graph.run("graph", "stats").stdout.splitlines()]
    for line in (["nodes", "2"], ["relationships", "1"], ["Bee", "2"], ["Queen", "1"], ["FEEDS", "1"]):
        assert line in lines
    stats = json.loads(graph.run("graph", "stats", "--output", "json").stdout)
    assert (stats["node_count"], stats["types"]) == (2, [{"name": "FEEDS", "count": 1}])
