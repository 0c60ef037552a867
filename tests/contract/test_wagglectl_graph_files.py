"""`wagglectl graph import` reads CSV and JSON as users have them, and names what it cannot take."""

import csv
import gzip
import io
import json
import random

import pytest

from graph_commands import exact
from importing import jsonl

PEOPLE = "id,labels,name,zip,age,score\na,Person;Admin,Zoë,007,36,1.5\nb,Person,Bo,12,,2\n"
PEOPLE_NODES = {
    "a": (["Admin", "Person"], {"id": "a", "name": "Zoë", "zip": "007", "age": 36, "score": 1.5}),
    "b": (["Person"], {"id": "b", "name": "Bo", "zip": "12", "score": 2.0}),
}


def table(rows, **dialect):
    text = io.StringIO()
    csv.writer(text, **dialect).writerows(rows)
    return text.getvalue()


HEADER, *ROWS = csv.reader(io.StringIO(PEOPLE))
SAME_PEOPLE = {
    "plain.csv": PEOPLE,
    "tabs.txt": table([HEADER, *ROWS], delimiter="\t").encode("utf-16"),
    "german.csv": table([HEADER, *ROWS], delimiter=";").replace(".", ",").encode("cp1252"),
    "titled.csv.gz": gzip.compress(f"\ufeffOur people,,,,,\n\n{PEOPLE}\n,,,,,\n".encode()),
    "pandas.csv": table([["", *HEADER], [0, *ROWS[0]], [1, *ROWS[1]]]).replace(
        "Person;Admin", "\"['Person', 'Admin']\""
    ),
    "flat.jsonl": jsonl(*({"labels": labels, "age": None} | fields for labels, fields in PEOPLE_NODES.values())),
    "array.json": json.dumps([{"labels": labels} | fields for labels, fields in PEOPLE_NODES.values()], indent=1),
}


@pytest.mark.parametrize("name", SAME_PEOPLE)
def test_the_same_nodes_in_another_form(graph, name):
    words = ["--encoding", "cp1252"] if name == "german.csv" else []  # One accent does not tell the encoding.
    said = graph.load("--nodes", graph.write(name, SAME_PEOPLE[name]), *words)
    assert "2 nodes and 0 relationships imported" in said
    assert exact(graph.nodes()) == exact(PEOPLE_NODES)
    assert [path.name for path in graph.folder.iterdir()] == [name]


@pytest.mark.parametrize("form", ["csv", "jsonl"])
@pytest.mark.parametrize("route", ["ingest", "cypher"])
def test_random_values_arrive_unchanged(graph, form, route):
    draw = random.Random(7)

    def fields():
        text = "".join(draw.choices("ab ,;\"'`\\\n\t$é蜂🐝{}0", k=draw.randint(1, 12)))
        real = draw.choice([float(draw.randint(-9, 9)), draw.uniform(-1, 1) * 10.0 ** draw.randint(-300, 300)])
        whole = draw.randint(-(2**63), 2**63 - 1)
        return {"te`xt": text, "whole": whole, "real": real, "flag": draw.random() < 0.5, "d`}) //": "2024-02-29"}

    nodes = [{"id": f"n'{n}", **fields()} for n in range(150)]
    links = [
        {"src": draw.choice(nodes)["id"], "dst": draw.choice(nodes)["id"], "type": "A `B", **fields()} for _ in nodes
    ]
    for name, records in (("nodes", nodes), ("links", links)):
        graph.write(name, jsonl(*records) if form == "jsonl" else table([records[0], *(r.values() for r in records)]))
    dates = ["--column-type", "d`}) //=date"] if route == "cypher" else []
    graph.load("--relationships", "links", "--nodes", "nodes", "--batch", "64", *dates)
    assert exact(graph.nodes()) == exact({node["id"]: ([], node) for node in nodes})
    expected = [[link.pop("src"), link.pop("type"), link.pop("dst"), link] for link in links]
    assert exact(graph.relationships()) == exact(sorted(expected, key=exact))
    assert graph.rows("MATCH (n) RETURN DISTINCT n.`d``}) //` = date('2024-02-29')") == [[route == "cypher"]]


def test_a_column_has_one_type(graph):
    columns = {
        "late": (["1"] * 2999 + ["x"], "1"),
        "weight": (["1"] * 2999 + ["2.0"], 1.0),
        "huge": (["1"] * 2999 + [str(2**63)], "1"),
        "inexact": (["0.5"] * 2999 + [str(2**53 + 1)], "0.5"),
        "gap": (["1"] * 2999 + ["n/a"], 1),
        "phone": (["+4930"] * 3000, "+4930"),
    }
    rows = zip(range(3000), *(cells for cells, _ in columns.values()), strict=True)
    said = graph.load("--nodes", graph.write("n.csv", table([["id", *columns], *rows])))
    ((first,),) = graph.rows("MATCH (n {_id: '0'}) RETURN properties(n)")
    assert exact(first) == exact({"_id": "0", "id": 0} | {name: value for name, (_, value) in columns.items()})
    assert "n.csv:3001: 'n/a' in 'gap' counts as an empty cell" in said


def test_headers_of_neo4j_admin(graph):
    graph.write("head.csv", "key:ID(People),id,age:int,tags:string[],xs:float[],ok:boolean,:IGNORE,:IGNORE,:LABEL\n")
    graph.write("one.csv", "1,5,036,a;b c,1;2.5,true,x,y,Actor;Director\n")
    graph.write("two.csv", '2,"",,,,,,,\n')
    graph.write("films.csv", ":ID(Films){label:Film},title\n1,1984\n")
    graph.write("roles.csv", ":START_ID(People),type,:END_ID(Films),:TYPE\n1,lead,1,ACTED_IN\n2,,1,\n")
    graph.load("--nodes=Person:Human=head.csv,one.csv,two.csv", "--nodes=films.csv", "--relationships=SAW=roles.csv")
    first = {"key": "1", "id": "5", "age": 36, "tags": ["a", "b c"], "xs": [1.0, 2.5], "ok": True}
    assert exact(graph.nodes()) == exact(
        {
            "People:1": (["Actor", "Director", "Human", "Person"], first),
            "People:2": (["Human", "Person"], {"key": "2", "id": ""}),
            "Films:1": (["Film"], {"title": "1984"}),
        }
    )
    assert graph.relationships() == [
        ["People:1", "ACTED_IN", "Films:1", {"type": "lead"}],
        ["People:2", "SAW", "Films:1", {}],
    ]


def test_the_parts_of_a_table_have_one_header(graph):
    graph.write("a.csv", "id,name\na,Ann\n")
    graph.write("b.csv", "name,id\nBo,b\n")
    assert "b.csv:1: it is another header" in graph.load("--nodes", "a.csv,b.csv", code=1)
    graph.write("b.csv", "id,name\nb,Bo\n")
    graph.load("--nodes", "a.csv,b.csv")
    assert sorted(graph.nodes()) == ["a", "b"]


def test_a_flat_record_may_have_the_type_node(graph):
    graph.load(graph.write("g.jsonl", jsonl({"id": "a", "type": "node"}, {"type": "node", "start": "a", "end": "a"})))
    assert graph.nodes() == {"a": ([], {"id": "a", "type": "node"})}
    assert graph.relationships() == [["a", "node", "a", {}]]


def test_doubtful_ids_and_an_empty_file_get_warnings(graph):
    graph.write("n.csv", "id,name,x:float\nNA,Namibia,\u22121.5\n1.0,One,\nTotal,An oil company,2\n")
    said = graph.load("n.csv", graph.write("none.jsonl", ""))
    for warning in ("n.csv:2: 'NA' in 'id' is taken as an id", "n.csv:3: an id in 'id' ends with", "none.jsonl has no"):
        assert f"warning: {warning}" in said
    assert {id_: fields.get("x") for id_, (_, fields) in graph.nodes().items()} == {"NA": -1.5, "1.0": None, "Total": 2}


def test_lists_of_numbers_are_detected(graph):
    rows = [["a", [0.5, 1e-07], [1, 2], ["x"]], ["b", [1, 0], [], ["y", "z"]], ["c", "", "", ""]]
    said = graph.load(graph.write("n.csv", table([["id", "embedding", "years", "tags"], *rows])))
    assert "'tags' is text; if it holds lists" in said
    found = graph.rows("MATCH (n) RETURN n.embedding, n.years, n.tags ORDER BY n.id")
    assert exact(found) == exact([[[0.5, 1e-07], [1, 2], "['x']"], [[1.0, 0.0], [], "['y', 'z']"], [None] * 3])


def test_temporal_types(graph):
    cells = {
        "date": "2024-02-29",
        "localtime": "12:30:01.000000001",
        "time": "12:30+01:00",
        "localdatetime": "2024-02-29 12:30:00",
        "datetime": "2024-02-29T12:30[Europe/Berlin]",
        "duration": "P1M2DT3S",
    }
    header = [":ID", *(f"{kind}:{kind}" for kind in cells), "days:date[]"]
    graph.write("n.csv", table([header, ["a", *cells.values(), "2020-01-01;2020-01-02"], ["b"] + [""] * 7]))
    graph.write("r.csv", "from,to,since:date\na,b,1999-12-31\n")
    graph.load("--nodes", "n.csv", "--relationships", "KNOWS=r.csv")
    tests = [f"n.{kind} = {kind}('{text.replace(' ', 'T')}')" for kind, text in cells.items()]
    found = graph.rows(f"MATCH (n)-[r:KNOWS]->(m) RETURN [{', '.join(tests)}], n.days[1].day, r.since.year, keys(m)")
    assert found == [[[True] * 6, 2, 1999, ["_id"]]]
    assert graph.client.post("/cypher", {"query": "CREATE ({_id: 'a'})"}).status == 409


@pytest.mark.parametrize("start, end", [("source", "target"), ("SRC", "DST"), ("from", "to"), ("start", "end")])
def test_plain_names_of_the_ends(graph, start, end):
    edges = graph.write("e.csv", f"{end},{start},type,weight\n2,1,LIKES,0.5\n")
    assert 'e.csv:2: its start "1" is not the id of a node' in graph.load(edges, code=1)
    graph.load(edges, "--create-nodes")
    assert graph.relationships() == [["1", "LIKES", "2", {"weight": 0.5}]]


def test_options_name_the_fields_and_the_id_spaces(graph):
    graph.write("p.csv", "person,kind,label\n1,Chef,Ann\n")
    graph.write("d.jsonl", jsonl({"dish": 1, "facts": {"hot": True}, "secret": 1}))
    graph.write("c.csv", "who,what,how,source\n1,1,COOKS,book\n")
    words = ["--id-field", "person,dish", "--label-field", "kind", "--column-type", "facts=json,secret=ignore"]
    assert 'd.jsonl:1: its id "1" is that of p.csv:2' in graph.load("--nodes", "p.csv", "d.jsonl", *words, code=1)
    words += ["--start-field", "who", "--end-field", "what", "--type-field", "how"]
    graph.load("--nodes", "(p)=p.csv", "Dish(d)=d.jsonl", "--relationships", "(p,d)=c.csv", *words)
    assert graph.nodes() == {
        "p:1": (["Chef"], {"person": 1, "label": "Ann"}),
        "d:1": (["Dish"], {"dish": 1, "facts": '{"hot":true}'}),
    }
    assert graph.relationships() == [["p:1", "COOKS", "d:1", {"source": "book"}]]


def test_an_integer_is_never_taken_for_an_internal_id(graph):
    ((internal,),) = graph.rows("CREATE (n) RETURN id(n)")
    graph.client.ok("POST", "/ingest", {"nodes": [{"id": 70}]})
    words = ("--id-type", "integer", "--relationships", "R=-", "--format", "csv")
    assert f"its end {internal} is not" in graph.load(*words, stdin=f"src,dst\n70,{internal}\n", code=1)
    graph.load(*words, stdin="src,dst\n70,70\n")
    assert graph.relationships() == [[70, "R", 70, {}]]


ANN = {"id": "0", "labels": ["User"], "properties": {"id": "x", "name": "Ann"}}
BO = {"id": "1", "labels": ["Admin", "User"]}
KNOWS = {"id": "0", "label": "KNOWS", "properties": {"since": 1993}, "start": ANN, "end": BO}
WHOLE_GRAPHS = {
    "apoc.json": jsonl({"type": "relationship"} | KNOWS, {"type": "node"} | ANN, {"type": "node"} | BO),
    "sorted keys.json": "\n".join(
        json.dumps(record, sort_keys=True)
        for record in ({"type": "node"} | ANN, {"type": "node"} | BO, {"type": "relationship"} | KNOWS)
    ),
    "apoc.csv": '"_id","_labels","id","name","_start","_end","_type","since"\n'
    '"0",":User","x","Ann",,,,\n"1",":Admin:User","","",,,,\n,,,,"0","1","KNOWS","1993"\n',
    "node-link.json": json.dumps(
        {
            "directed": True,
            "links": [{"source": 0, "target": 1, "type": "KNOWS", "since": 1993}],
            "nodes": [ANN, BO | {"properties": {}}],
        }
    ),
}


@pytest.mark.parametrize("name", WHOLE_GRAPHS)
def test_one_file_with_nodes_and_relationships(graph, name):
    graph.load(graph.write(name, WHOLE_GRAPHS[name]))
    assert graph.nodes() == {"0": (["User"], ANN["properties"]), "1": (["Admin", "User"], {})}
    assert graph.relationships() == [["0", "KNOWS", "1", {"since": 1993}]]


def test_bad_rows_are_named_and_nothing_is_written(graph):
    rows = 'a,1,,"two\nlines"\nb,1.5,,\nc,,2023-02-29,\nd,,45292,\na,,,\n,1,,\ne,1\nf,9223372036854775808,,\ng,,,\n'
    graph.write("n.csv", ":ID,age:int,born:date,note\n" + rows)
    good = {"from": "a", "to": "g", "type": "R"}
    bad = [{"to": "b"}, {"type": ""}, {"x": {"y": 1}}, {"x": [1, "a"]}, {"x": 2**63}, {"from": 1.5}]
    graph.write("r.jsonl", jsonl(good, *(good | change for change in bad)) + "\n{broken\n[]\n")
    words = ("--nodes", "n.csv", "--relationships", "r.jsonl", "--rejects", "rejects")
    places = [("n.csv", line) for line in range(4, 11)] + [("r.jsonl", line) for line in (2, 3, 4, 5, 6, 7, 9, 10)]
    for more in ([], ["--dry-run"]):
        said = graph.load(*words, *more, code=1)
        rejects = [json.loads(line) for line in (graph.folder / "rejects").read_text().splitlines()]
        assert [(reject["file"], reject["line"]) for reject in rejects] == places
        assert all(f"rejected {r['file']}:{r['line']}: {r['reason']}\n" in said for r in rejects)
    assert "rejected n.csv:4: '1.5' in 'age' is not a 64-bit integer" in said
    assert "2 nodes and 1 relationship could be imported, 15" in graph.load(*words, "--dry-run", "--allow-rejects")
    assert graph.counts() == (0, 0)
    report = json.loads(graph.run("graph", "import", *words, "--allow-rejects", "--output", "json").stdout)
    assert (report["nodes"], report["relationships"], report["rejected"]) == (2, 1, 15)
    assert graph.counts() == (2, 1)


@pytest.mark.parametrize(
    ("content", "words", "code", "message"),
    [
        (":ID,at:point\n", ["--nodes", "f.csv"], 1, "unsupported type 'point'"),
        (":ID,at:datetime{timezone:Asia/Tokyo}\n", ["--nodes", "f.csv"], 1, "unsupported option"),
        ("a:ID,b:ID\n", ["--nodes", "f.csv"], 1, "composite ids"),
        ("id,x,x:int\n", ["--nodes", "f.csv"], 1, "two fields have the name 'x'"),
        (":START_ID,:END_ID\n", ["--nodes", "f.csv"], 1, "give the file to --relationships"),
        ("a,b\n", ["--relationships", "R=f.csv"], 1, "--start-field"),
        ("src,dst\n", ["--relationships", "f.csv"], 1, "TYPE=FILE"),
        ("1,Ann\n2,Bo\n", ["--nodes", "f.csv"], 1, "--columns"),
        ("id;x\na;1,250\n", ["--nodes", "f.csv"], 1, "--decimal"),
        (':ID,x:float\na,"1,250"\n', ["f.csv"], 1, "--decimal"),
        ("id,name,x\na,Ann,1\nTotal,,1\n", ["f.csv"], 1, "f.csv:3: it is a row of totals"),
        pytest.param("id,label\na,A\nb,B\0\n", ["f.csv", "--batch", "1"], 1, "f.csv:3: the label", id="NUL"),
        ("id,start,end\n", ["f.csv"], 1, "if these are nodes, give --nodes"),
        ("src,dst,type\na,b,R\n", ["f.csv"], 1, "nor the property _id"),
        ("id,_id\na,b\n", ["--nodes", "f.csv", "--id-field", "id"], 1, "would replace its external id"),
        ("id\na\n", ["--nodes", "f.csv", "--id-field", "key"], 2, "No file has the field 'key'"),
        ("id\na\n", ["--nodes", "f.csv", "--column-type", "x=int"], 2, "No file has the field 'x'"),
        ("id\na\n", ["--nodes", "f.csv", "--column-type", "id=uuid"], 2, "NAME=TYPE"),
        ("id\na\n", ["--nodes", "f.csv", "--rejects", "f.csv"], 2, "would overwrite"),
        ("id\na\n", ["--nodes", "f.csv", "A=missing.csv"], 2, "missing.csv"),
        pytest.param(gzip.compress(b"id\n" + b"a\n" * 99)[:-9], ["--nodes", "f.csv"], 1, "f.csv: ", id="cut off"),
        ("", [], 2, "nothing to import"),
    ],
)
def test_refusals(graph, content, words, code, message):
    graph.write("f.csv", content)
    assert message in graph.load(*words, code=code)
    assert graph.counts() == (0, 0)
