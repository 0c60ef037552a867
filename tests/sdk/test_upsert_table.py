"""`upsert_table` of the Python SDK on a node. What was stored is read with plain HTTP."""

import json
import re
import urllib.error
import urllib.request
import uuid

import pytest

from node import Node
from sdk_packages import SOURCES
from table_session import Raised, TableSession

VECTORS = [[0.9, 0.1, 0.25], [0.1, 0.9, -0.5]]
TEXTS = ["red apple pie", "grüne Bohnen"]
YEAR_2100_MS = 4102444800000


class Collection:
    """A name that no other test uses."""

    def __init__(self, tables, node):
        self.tables, self.url, self.name = tables, f"http://127.0.0.1:{node.port}", uuid.uuid4().hex

    def run(self, code, **variables):
        return self.tables.run(code, url=self.url, name=self.name, V=VECTORS, T=TEXTS, **variables)

    def upsert(self, table, **arguments):
        """`table` is an expression, or the columns of a DataFrame."""
        source = table if isinstance(table, str) else "pd.DataFrame(columns)"
        return self.run(f"Client(url).upsert_table(name, {source}, **arguments)", columns=table, arguments=arguments)

    def raised(self, kind, table, **arguments):
        with pytest.raises(Raised) as caught:
            self.upsert(table, **arguments)
        assert caught.value.kind == kind, caught.value
        return caught.value

    def failures(self, table, **arguments):
        return {row["index"]: row["message"] for row in self.raised("BatchError", table, **arguments).failures}

    def points(self):
        """By id, or None if there is no such collection."""
        target = f"{self.url}/collections/{self.name}/vectors?include_vectors=true&limit=1000"
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(target, timeout=60) as response:
                return {point["id"]: point for point in json.load(response)["vectors"]}
        except urllib.error.HTTPError as error:
            assert error.code == 404
            return None

    def stored(self, member):
        return {id: point.get(member) for id, point in self.points().items()}


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as node:
        yield node.start()


@pytest.fixture
def collection(tables, shared_node):
    return Collection(tables, shared_node)


FRAME = "pd.DataFrame({'ID': ['a', 'b'], 'Text': T, 'embedding': list(np.array(V, np.float32)), 'year': [2020, None]})"


def check_frame(collection, result):
    layout = {"id_column": "ID", "vector_columns": ["embedding"], "dimension": 3, "text_column": "Text"}
    layout |= {"expiry_column": None, "payload_columns": ["year"], "merged_column": None}
    assert result.pop("created_collection")["dimension"] == 3
    assert result == {"layout": layout, "ids": ["a", "b"], "notes": [], "failures": [], "missing": []}
    assert collection.stored("vector") == dict(zip("ab", VECTORS, strict=True))
    payloads = collection.stored("payload")
    assert payloads == {"a": {"content": TEXTS[0], "year": 2020}, "b": {"content": TEXTS[1], "year": None}}
    assert isinstance(payloads["a"]["year"], int)  # A filter on 2020 does not match 2020.0.


@pytest.mark.parametrize(
    "call",
    [
        "Client(url).upsert_table(name, frame)",
        "Client(url).upsert_table(name, frame.set_index('ID'), batch_size=1)",
        "Client(url).upsert_table(name, pa.Table.from_pandas(frame))",
        "Client(url).upsert_table(name, pa.Table.from_pandas(frame).to_reader(1))",
        "Client(url).upsert_table(name, path)",
        "asyncio.run(AsyncClient(url).upsert_table(name, Path(path), batch_size=1))",
    ],
)
def test_each_source_gives_the_same_points(collection, tmp_path, call):
    result = collection.run(f"frame = {FRAME}; frame.to_parquet(path); {call}", path=tmp_path / "f.parquet")
    check_frame(collection, result)


@pytest.mark.full
def test_polars(python_sdk, shared_node):
    code = """
        import polars as pl
        vectors = pl.Series(V, dtype=pl.Array(pl.Float32, 3))
        ids = pl.Series(["a", "b"], dtype=pl.Categorical)
        Client(url).upsert_table(name, pl.DataFrame({"ID": ids, "Text": T, "embedding": vectors, "year": [2020, None]}))
    """
    with TableSession(python_sdk, "polars") as tables:
        collection = Collection(tables, shared_node)
        check_frame(collection, collection.run(code))


def test_readme_example_of_tables(collection):
    section = (SOURCES / "python" / "README.md").read_text().partition("## DataFrames")[2]
    example, output = (re.search(rf"^```{kind}\n(.*?)^```$", section, re.M | re.S)[1] for kind in ("python", "text"))
    code = """
        import contextlib, io
        with contextlib.redirect_stdout(io.StringIO()) as output:
            exec(example, {"client": Client(url)})
        output.getvalue()
    """
    assert collection.run(code, example=example) == output


def components(names):
    return {name: [vector[n] for vector in VECTORS] for n, name in enumerate(names)}


@pytest.mark.parametrize(
    "columns",
    [
        *({name: VECTORS} for name in ("vector", "Embedding", "emb", "VEC")),
        {"vector": VECTORS, "data": [[1, 2], [3, 4]], "title_emb": [[0.5, 1.5]] * 2, "embedding_model": ["m", "m"]},
    ],
    ids=lambda columns: ",".join(columns),
)
def test_the_vector_has_a_default_name(collection, columns):
    collection.upsert({"id": ["a", "b"], "text": TEXTS} | columns)
    assert list(collection.stored("vector").values()) == VECTORS


@pytest.mark.parametrize(
    ("columns", "cause", "arguments"),
    [
        ({"text": TEXTS, "ada": VECTORS}, "Name one of 'text', 'ada'", {"vector_column": "ada"}),
        (components(["v0", "v1", "v2"]), "has no column 'vector'", {"vector_column": ["v0", "v1", "v2"]}),
        ({"emb": [[1, 2]] * 2, "vec": VECTORS}, "'emb', 'vec'. Choose", {"vector_column": "vec"}),
        ({"emb": VECTORS, "id": [1, 2], "_id": [3, 4]}, "'id', '_id'. Choose", {"id_column": "_id"}),
        ({"emb": VECTORS, "text": TEXTS, "content": TEXTS}, "'text', 'content'. Choose", {"text_column": "content"}),
    ],
)
def test_ambiguity_is_refused_with_the_argument_that_settles_it(collection, columns, cause, arguments):
    message = collection.raised("TableError", columns).message
    assert cause in message and all(argument in message for argument in arguments)
    assert collection.points() is None
    ids = collection.upsert(columns, **arguments)["ids"]
    assert collection.stored("vector") == dict(zip(ids, VECTORS, strict=True))


@pytest.mark.parametrize("argument", ["id_column", "vector_column", "text_column", "expiry_column"])
def test_a_mistyped_column_is_refused(collection, argument):
    error = collection.raised("TableError", {"key": ["a", "b"], "emb": VECTORS}, **{argument: "Key"})
    assert error.message == f"{argument}: the table has no column 'Key'; it has 'key', 'emb'"
    assert collection.points() is None


def test_other_refusals_and_a_dry_run_write_nothing(collection):
    assert "'id_field'" in collection.raised("TypeError", FRAME, id_field="ID").message
    assert "'title'" in collection.raised("TableError", {"title": TEXTS}, vector_column=False).message
    assert "is no table" in collection.raised("TableError", "np.array(V)").message
    assert "No such file" in collection.raised("TableError", "'missing.parquet'").message
    assert "'o' has a object" in collection.raised("TableError", f"{FRAME}.assign(o=object())").message
    result = collection.upsert(FRAME, dry_run=True)
    assert (result["ids"], result["layout"]["dimension"]) == ([], 3)
    assert collection.points() is None


def test_a_row_without_a_sound_vector_fails_alone(collection):
    vectors = "[[1.5, 2], None, V[0], [1, nan, 3], V[1], np.array([1, 2, inf]), str(V[0])]"
    failures = collection.failures(f"pd.DataFrame({{'id': range(7), 'text': 'words', 'emb': {vectors}}})")
    assert failures == {
        0: "The vector has 2 dimensions; the table's have 3",
        1: "The vector in 'emb' is not a list: null",
        3: "The vector in 'emb' has null, NaN or infinity at index 1",
        5: "The vector in 'emb' has null, NaN or infinity at index 2",
        6: "The vector in 'emb' is not a list: \"[0.9, 0.1, 0.25]\"",
    }
    assert collection.stored("vector") == {"2": VECTORS[0], "4": VECTORS[1]}


def test_texts_are_embedded_and_chunked(collection):
    columns = {"id": ["a", "b"], "text": [TEXTS[0], "long text. " * 300], "tags": [[1, 2], []]}
    assert "vector_column=False" in collection.raised("TableError", columns).message
    result = collection.upsert(columns, vector_column=False)
    assert (result["ids"], result["layout"]["vector_columns"]) == (["a", "b"], [])
    failures = collection.failures({"id": ["c", "d"], "text": [TEXTS[1], None]}, vector_column=False)
    assert failures == {1: "The row has no text in 'text'"}
    payloads = collection.stored("payload")
    assert list(payloads) == ["a", "b#0", "b#1", "c"] and payloads["a"] == {"content": TEXTS[0], "tags": [1, 2]}


def test_tables_without_ids_do_not_overwrite_each_other(collection):
    first = {"emb": [VECTORS[0]] * 2, "part": [1, 1]}
    ids = collection.upsert(first)["ids"]
    other = collection.upsert({"emb": [VECTORS[0]], "part": [2]})["ids"]
    assert collection.upsert(first)["ids"] == ids
    assert collection.stored("payload") == {ids[0]: {"part": 1}, ids[1]: {"part": 1}, other[0]: {"part": 2}}


def test_ids_are_exact_and_are_not_repeated_or_made_up(collection):
    failures = collection.failures({"id": [2**64 - 1, -1, 7.0, "7", None, 0.5], "emb": VECTORS * 3}, batch_size=1)
    assert list(failures) == [3, 4, 5] and "Row 2 has the id '7' too" in failures[3]
    assert collection.stored("vector") == {str(2**64 - 1): VECTORS[0], "-1": VECTORS[1], "7": VECTORS[0]}


def test_no_field_is_dropped(collection):
    metadata = [{"lang": "en", "title": "inner", "content": "third"}, {"page": 2}]
    columns = {"_id": ["a", "b"], "title": ["A", "B"], "text": TEXTS, "content": ["x", "y"], "metadata": metadata}
    result = collection.upsert(columns, text_column="text", vector_column=False)
    inner = {"title": "inner", "content": "third"}
    assert collection.stored("payload") == {
        "a": {"content": TEXTS[0], "source_content": "x", "title": "A", "lang": "en", "metadata": inner},
        "b": {"content": TEXTS[1], "source_content": "y", "title": "B", "page": 2},
    }
    assert len(result["notes"]) == 3 and "'source_content'" in result["notes"][0]


def test_python_objects_in_a_dataframe(collection):
    code = """
        cells = [
            "1.10", 2**70 + 1, Decimal("1.5"), {1: (np.float32(0.1), nan)}, np.eye(2), {"b", "a"}, b"ab", pd.NA,
            date(2024, 2, 29), pd.Timestamp("2024-07-01 00:00:00.000000001", tz="Europe/Berlin"), uuid.UUID(int=1),
        ]
        frame = pd.DataFrame({"id": range(len(cells)), "emb": [V[0]] * len(cells), "cell": cells})
        frame["month"] = pd.Period("2024-02")
        frame["kind"] = pd.Categorical(["x"] * len(cells))
        frame["sparse"] = pd.arrays.SparseArray([0] * len(cells))
        Client(url).upsert_table(name, frame.set_axis(frame.index + 100)).notes
    """
    assert len(collection.run(code)) == 3
    payloads = [payload for _, payload in sorted(collection.stored("payload").items(), key=lambda item: int(item[0]))]
    assert [payload.pop("cell") for payload in payloads] == [
        *("1.10", str(2**70 + 1), 1.5, {"1": [0.1, None]}, [[1, 0], [0, 1]], ["a", "b"], "YWI=", None, "2024-02-29"),
        *("2024-07-01T00:00:00.000000001+02:00", str(uuid.UUID(int=1))),
    ]
    assert payloads[1] == {"month": "2024-02", "kind": "x", "sparse": 0, "__index_level_0__": 101}


def test_expiry(collection):
    times = [YEAR_2100_MS, "2100-01-01T01:00:00+01:00", None, YEAR_2100_MS // 1000, "2100-01-01T00:00:00"]
    columns = {"id": list("abcde"), "emb": VECTORS[:1] * 5, "expires_at": times}
    failures = collection.failures(columns)
    assert list(failures) == [3, 4] and "in the past, as Unix milliseconds" in failures[3] and "zone" in failures[4]
    assert collection.stored("payload") == {id: {} for id in "abc"}
    assert collection.stored("expires_at") == {"a": YEAR_2100_MS, "b": YEAR_2100_MS, "c": None}
    collection.upsert(columns, expiry_column=False)
    assert [payload["expires_at"] for payload in collection.stored("payload").values()] == times


def test_damage_in_a_file_reports_the_rows_written(collection, tmp_path):
    path = tmp_path / "f.parquet"
    table = "pa.table({'id': [f'row {n}.' for n in range(1600)], 'emb': V * 800})"
    options = "row_group_size=1200, compression=None, write_page_checksum=True, write_statistics=False"
    collection.run(f"pq.write_table({table}, path, {options})", path=path)
    path.write_bytes(path.read_bytes().replace(b"row 1300.", b"row 9999."))
    error = collection.raised("TableError", repr(str(path)))
    assert "row group 2" in error.message
    assert error.partial["ids"] == [f"row {n}." for n in range(1000)] + [None] * 200
    assert set(collection.points()) == set(error.partial["ids"][:1000])
