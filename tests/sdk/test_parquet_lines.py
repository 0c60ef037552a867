"""`python3 -m waggle_client.parquet`: the JSON of each Arrow type, its errors and its memory."""

import json
import os
import signal
import struct
import subprocess

import pytest

from table_session import Raised

MODULE = ["-m", "waggle_client.parquet"]

# A column's values before a null, and their exact JSON.
TYPES = {
    "bool": ("pa.array([True, False])", "true", "false"),
    "int64": ("pa.array([-2**63, 2**53 + 1])", "-9223372036854775808", "9007199254740993"),
    "uint64": ("pa.array([0, 2**64 - 1], pa.uint64())", "0", "18446744073709551615"),
    "null": ("pa.nulls(2)", "null", "null"),
    "float16": ("pa.array(np.array([0.1, 65504], np.float16))", "0.099975586", "65504"),
    "float32": ("pa.array([0.1, 1 / 3], pa.float32())", "0.1", "0.33333334"),
    "float64": ("pa.array([0.1 + 0.2, 5e-324])", "0.30000000000000004", "5e-324"),
    "whole": ("pa.array([2020.0, 1.7e12])", "2020", "1700000000000"),
    "extremes": ("pa.array([-0.0, 1e300])", "-0.0", "1e+300"),
    "not_finite": ("pa.array([nan, -inf])", "null", "null"),
    "string": (r"""pa.array(['grüne "Bohnen"\n\0', '1.10'])""", r'"grüne \"Bohnen\"\n\u0000"', '"1.10"'),
    "large_string": ("pa.array(['🐝', ''], pa.large_string())", '"🐝"', '""'),
    "binary": (r"pa.array([b'\xff\0', b''])", '"/wA="', '""'),
    "fixed_binary": ("pa.array([b'ab', b'cd'], pa.binary(2))", '"YWI="', '"Y2Q="'),
    "decimal": ("pa.array([Decimal('19.90'), 2**63], pa.decimal128(38, 2))", "19.9", "9223372036854775808"),
    "long_decimal": (
        "pa.array([Decimal('0.12345678901234567891'), 10**30 + 1], pa.decimal256(60, 20))",
        '"0.12345678901234567891"',
        '"1000000000000000000000000000001.00000000000000000000"',
    ),
    "list": ("pa.array([[1, None], []])", "[1,null]", "[]"),
    "large_list": ("pa.array([[[0.1], None], [[]]], pa.large_list(pa.list_(pa.float32())))", "[[0.1],null]", "[[]]"),
    "fixed_list": ("pa.array([[0.1, 2], [3, nan]], pa.list_(pa.float32(), 2))", "[0.1,2]", "[3,null]"),
    "tensor": ("tensors(np.arange(12).reshape(2, 2, 3))", "[[0,1,2],[3,4,5]]", "[[6,7,8],[9,10,11]]"),
    "permuted": (
        "tensors(np.arange(12).reshape(2, 2, 3).swapaxes(1, 2))",
        "[[0,3],[1,4],[2,5]]",
        "[[6,9],[7,10],[8,11]]",
    ),
    "flat_tensor": ("tensors(np.array([[0.1, 2], [3, 4]], np.float32))", "[0.1,2]", "[3,4]"),
    "struct": ("pa.array([{'a': 1, 'b': {'c': 'x'}}, {'a': None}])", '{"a":1,"b":{"c":"x"}}', '{"a":null,"b":null}'),
    "map": ("pa.array([[('a', 1), ('b', None)], []], pa.map_(pa.string(), pa.int8()))", '{"a":1,"b":null}', "{}"),
    "odd_map": (
        "pa.array([[(7, 'x')], [(1, 'x'), (1, 'y')]], pa.map_(pa.int8(), pa.string()))",
        '{"7":"x"}',
        '[{"key":1,"value":"x"},{"key":1,"value":"y"}]',
    ),
    "dictionary": ("pa.array(['red', 'blue']).dictionary_encode()", '"red"', '"blue"'),
    "date": ("pa.array([date(2024, 2, 29), date(1, 1, 1)])", '"2024-02-29"', '"0001-01-01"'),
    "time": ("pa.array([1, 86399 * 10**9], pa.time64('ns'))", '"00:00:00.000000001"', '"23:59:59"'),
    "naive": ("pa.array([-1, 0], pa.timestamp('ns'))", '"1969-12-31T23:59:59.999999999"', '"1970-01-01T00:00:00"'),
    "utc": (
        "pa.array([1500, 253402300800000], pa.timestamp('ms', 'UTC'))",
        '"1970-01-01T00:00:01.5Z"',
        '"10000-01-01T00:00:00Z"',
    ),
    "zoned": (
        "pa.array([datetime(2024, m, 1, tzinfo=UTC) for m in (1, 7)], pa.timestamp('us', 'America/St_Johns'))",
        '"2023-12-31T20:30:00-03:30"',
        '"2024-06-30T21:30:00-02:30"',
    ),
    "offset": (
        "pa.array([0, 1], pa.timestamp('ms', '+05:45'))",
        '"1970-01-01T05:45:00+05:45"',
        '"1970-01-01T05:45:00.001+05:45"',
    ),
    "local_mean_time": (
        "pa.array([datetime(y, 1, 1, tzinfo=UTC) for y in (1800, 2000)], pa.timestamp('us', 'Europe/Berlin'))",
        '"1800-01-01T00:00:00Z"',
        '"2000-01-01T01:00:00+01:00"',
    ),
    "duration": ("pa.array([-1500, 90000000], pa.duration('ms'))", '"-PT1.5S"', '"PT90000S"'),
    "uuid": (
        "pa.array([bytes(range(16)), bytes(16)], pa.uuid())",
        '"00010203-0405-0607-0809-0a0b0c0d0e0f"',
        '"00000000-0000-0000-0000-000000000000"',
    ),
    "json": (r"""pa.array(['{"a":\n1}', '{oops'], pa.json_())""", '{"a": 1}', '"{oops"'),
    "bool8": ("pa.array([2, 0], pa.int8()).cast(pa.bool8())", "true", "false"),
    "period": ("pa.array(pd.period_range('1970-02', periods=2, freq='M'))", "1", "2"),
}
NOTED = {"not_finite", "binary", "fixed_binary", "long_decimal", "fixed_list", "odd_map", "json", "period"}
# Parquet has none of these, or gives them back as another type.
STREAM_TYPES = {
    "string_view": (
        "pa.array(['a', 'longer than twelve bytes'], pa.string_view())",
        '"a"',
        '"longer than twelve bytes"',
    ),
    "list_view": ("pa.ListViewArray.from_arrays([1, 0], [2, 2], [5, 6, 7])", "[6,7]", "[5,6]"),
    "date64": ("pa.array([-86400000, 0], pa.date64())", '"1969-12-31"', '"1970-01-01"'),
    "decimal32": ("pa.array([Decimal('0.10'), 3], pa.decimal32(5, 2))", "0.1", "3"),
    "interval": (
        "pa.array([(1, 2, 3), (0, 0, -10**9)], pa.month_day_nano_interval())",
        '"P1M2DT0.000000003S"',
        '"P0M0DT-1S"',
    ),
    "run_end": ("pa.RunEndEncodedArray.from_arrays([2], ['x'])", '"x"', '"x"'),
    "union": (
        "pa.UnionArray.from_sparse(pa.array([0, 1], pa.int8()), [pa.array([1, 2]), pa.array(['a', 'b'])])",
        "1",
        '"b"',
    ),
}


def convert(tables, *arguments, stdout=subprocess.PIPE, **environment):
    command = [tables.python, *MODULE, *arguments]
    options = {"stdout": stdout, "stderr": subprocess.PIPE, "encoding": "utf-8", "timeout": 300}
    return subprocess.run(command, env=tables.environment | environment, check=False, **options)


def rows_of(tables, path):
    """The rows and the notes, without the cost of a new process."""
    code = """
        from waggle_client.tables import ParquetFile
        notes = []
        [row for rows in ParquetFile(path).table(notes.append).batches for row in rows], notes
    """
    rows, notes = tables.run(code, path=path)
    return [json.loads(row) for row in rows], notes


def test_every_type_in_an_ascii_locale(tables, tmp_path):
    path = tmp_path / "grün:%20.parquet"
    code = """
        tensors = pa.FixedShapeTensorArray.from_numpy_ndarray
        arrays = {name: eval(array, globals()) for name, array in arrays.items()}
        table = pa.table({name: pa.concat_arrays([a, pa.nulls(1, a.type), a]) for name, a in arrays.items()})
        pq.write_table(table, path, row_group_size=4)
    """
    tables.run(code, path=path, arrays={name: row[0] for name, row in TYPES.items()})
    done = convert(tables, path, LC_ALL="C", PYTHONUTF8="0", PYTHONIOENCODING="ascii")
    assert done.returncode == 0, done.stderr
    first, second = ("{" + ",".join(f'"{name}":{row[n]}' for name, row in TYPES.items()) + "}" for n in (1, 2))
    nulls = "{" + ",".join(f'"{name}":null' for name in TYPES) + "}"
    assert done.stdout.split("\n") == [first, second, nulls, first, second, ""]
    assert all(len(json.loads(line)) == len(TYPES) for line in (first, second))
    notes = done.stderr.splitlines()
    assert sorted(note.split("'")[1] for note in notes) == sorted(NOTED)
    assert "note: column 'binary' has binary values, which became base64" in notes
    assert "note: column 'fixed_list' has NaN or infinity, which became null" in notes


def test_every_type_as_a_slice_of_a_stream(tables):
    code = """
        from waggle_client.tables import arrow_table
        tensors = pa.FixedShapeTensorArray.from_numpy_ndarray
        def texts(array):
            batches = [pa.record_batch({"c": part}) for part in (array, array[1:], array[:0])]
            return [row for rows in arrow_table(pa.Table.from_batches(batches), len).batches for row in rows]
        {name: texts(eval(array, globals())) for name, array in arrays.items()}
    """
    types = TYPES | STREAM_TYPES
    found = tables.run(code, arrays={name: row[0] for name, row in types.items()})
    assert found == {name: [f'{{"c":{text}}}' for text in (a, b, b)] for name, (_, a, b) in types.items()}


def test_floats_come_back_exactly_through_a_double(tables, tmp_path):
    """All float16, and random float32 with the one whose shortest form is rounded wrongly twice."""
    code = """
        half = np.arange(2**16, dtype=np.uint16).view(np.float16)
        single = np.append(np.random.default_rng(1).integers(2**32, size=20000), 0x15AE43FD).astype(np.uint32)
        half, single = (values[np.isfinite(values)] for values in (half, single.view(np.float32)))
        pq.write_table(pa.table({"half": [half], "single": [single]}), path)
        half.astype(np.float32).tobytes().hex(), single.tobytes().hex()
    """
    expected = tables.run(code, path=tmp_path / "f.parquet")
    (row,), _ = rows_of(tables, tmp_path / "f.parquet")
    assert [struct.pack(f"{len(values)}f", *values).hex() for values in row.values()] == expected


@pytest.mark.parametrize(
    ("frame", "index"),
    [
        ("frame", [{}, {}, {}]),
        ("frame.set_axis(pd.RangeIndex(5, 11, 2, name='id'))", [{"id": 5}, {"id": 7}, {"id": 9}]),
        ("frame.set_axis(pd.Index(list('xyz'), name='id'))", [{"id": id} for id in "xyz"]),
        ("frame.set_axis(pd.RangeIndex(4, 7))", [{"__index_level_0__": n} for n in (4, 5, 6)]),
        ("frame.set_axis([9, 2, 4])", [{"__index_level_0__": n} for n in (9, 2, 4)]),
    ],
)
def test_pandas_index_is_kept_unless_it_is_the_default(tables, tmp_path, frame, index):
    path = tmp_path / "f.parquet"
    tables.run(f"frame = pd.DataFrame({{'a': [0, 1, 2]}}); {frame}.to_parquet(path, row_group_size=2)", path=path)
    assert rows_of(tables, path) == ([{"a": n} | members for n, members in enumerate(index)], [])


def test_an_index_of_other_rows_is_not_applied(tables, tmp_path):
    path = tmp_path / "f.parquet"
    frame = "pd.DataFrame({'a': [1, 2]}, pd.RangeIndex(2, name='id'))"
    tables.run(f"pq.write_table(pa.Table.from_pandas({frame})[1:], path)", path=path)
    rows, (note,) = rows_of(tables, path)
    assert rows == [{"a": 2}] and "index 'id' is left out" in note


def test_repeated_names_are_numbered(tables, tmp_path):
    path = tmp_path / "f.parquet"
    pair = "pa.StructArray.from_arrays([[4], [5]], ['x', 'x'])"
    tables.run(f"pq.write_table(pa.table([[1], [2], [3], {pair}], ['a', 'a', 'a_2', 's']), path)", path=path)
    rows, notes = rows_of(tables, path)
    assert rows == [{"a": 1, "a_3": 2, "a_2": 3, "s": {"x": 4, "x_2": 5}}]
    assert "'a_3'" in notes[0] and "'x_2'" in notes[1]


@pytest.mark.parametrize(
    ("times", "expected", "notes"),
    [
        ("pa.array([1], pa.timestamp('ns'))", "1970-01-01T00:00:00.000000001", 0),
        ("[datetime(9999, 12, 31)]", "9999-12-31T00:00:00", 1),
        ("[{'n': 1, 'at': [datetime(1500, 1, 1)]}]", {"n": 1, "at": ["1500-01-01T00:00:00"]}, 1),
    ],
)
def test_spark_timestamps_do_not_wrap_around(tables, tmp_path, times, expected, notes):
    path = tmp_path / "f.parquet"
    tables.run(
        f"pq.write_table(pa.table({{'a': [1], 't': {times}}}), path, flavor='spark', store_schema=False)", path=path
    )
    rows, noted = rows_of(tables, path)
    assert (rows, len(noted)) == ([{"a": 1, "t": expected}], notes)


@pytest.fixture
def sound(tables, tmp_path):
    """Its JSON is larger than a pipe's buffer. Each row's text is in the file as it is."""
    path = tmp_path / "sound.parquet"
    table = "pa.table({'text': [f'row {n} ' * 20 for n in range(3000)]})"
    options = "row_group_size=1000, compression=None, use_dictionary=False, write_statistics=False"
    tables.run(f"pq.write_table({table}, path, write_page_checksum=True, {options})", path=path)
    return path


def test_count_and_a_table_without_rows(tables, sound, tmp_path):
    done = convert(tables, "--count", sound)
    assert (done.returncode, done.stdout, done.stderr) == (0, "3000\n", "")
    tables.run("pq.write_table(pq.read_table(sound)[:0], path)", sound=sound, path=tmp_path / "none.parquet")
    assert rows_of(tables, tmp_path / "none.parquet") == ([], [])


def test_a_footer_that_counts_no_rows(tables, tmp_path):
    path = tmp_path / "f.parquet"
    tables.run("pq.write_table(pa.table({'n': range(6)}), path, row_group_size=3)", path=path)
    # In Thrift, the total of 6 stands before the list of the two groups.
    before, after = path.read_bytes().split(b"\x16\x0c\x19\x2c")
    path.write_bytes(before + b"\x16\x00\x19\x2c" + after)
    assert rows_of(tables, path) == ([{"n": n} for n in range(6)], [])
    assert convert(tables, "--count", path).stdout == "6\n"


@pytest.mark.parametrize(
    ("damage", "reason"),
    [
        (lambda data: b"", "it is empty"),
        (lambda data: b"id,text\n1,a\n", "not a Parquet file"),
        (lambda data: b"version https://git-lfs.github.com/spec/v1\n", "git lfs pull"),
        (lambda data: data[:-100], "its end is missing"),
        (lambda data: data[:-208] + b"\xff" * 200 + data[-8:], "Cannot read"),
    ],
)
def test_a_file_that_cannot_be_opened(tables, sound, damage, reason):
    sound.write_bytes(damage(sound.read_bytes()))
    with pytest.raises(Raised, match=f"^TableError: (?=.*{reason}).*sound.parquet"):
        rows_of(tables, sound)


def test_any_damaged_byte_gives_rows_or_an_error(tables, tmp_path):
    """Some of pyarrow's accessors abort the process on damaged metadata."""
    code = """
        from contextlib import closing
        from waggle_client import TableError
        from waggle_client.tables import ParquetFile
        pq.write_table(pa.table({"l": [[1.5], None], "s": ["a", "b"]}), path, store_schema=False, compression=None)
        data, refused = Path(path).read_bytes(), 0
        for at in range(len(data)):
            Path(path).write_bytes(data[:at] + bytes([data[at] ^ 0x16]) + data[at + 1 :])
            try:
                with closing(ParquetFile(path)) as file:
                    list(file.table(len).batches)
            except TableError:
                refused += 1
        refused
    """
    assert tables.run(code, path=tmp_path / "f.parquet") > 100


def test_long_rows_that_compress_well_come_in_small_batches(tables, tmp_path):
    code = """
        from waggle_client.tables import ParquetFile
        pq.write_table(pa.table({"s": ["x" * 500_000] * 20}), path)
        [len(rows) for rows in ParquetFile(path).table(len).batches]
    """
    assert tables.run(code, path=tmp_path / "f.parquet") == [2] * 10


def test_a_string_that_is_not_utf8(tables, tmp_path):
    path = tmp_path / "f.parquet"
    tables.run(r"pq.write_table(pa.table({'t': pa.array([b'gr\xfcn']).view(pa.string())}), path)", path=path)
    with pytest.raises(Raised, match="^TableError: Column 't' has a string that is not UTF-8"):
        rows_of(tables, path)


def test_damage_ends_the_output_after_the_sound_rows(tables, sound):
    sound.write_bytes(sound.read_bytes().replace(b"row 1500", b"row 9999"))
    done = convert(tables, sound)
    assert done.returncode == 1
    assert [json.loads(line)["text"].split()[1] for line in done.stdout.splitlines()] == list(map(str, range(1000)))
    (line,) = done.stderr.splitlines()
    assert line.startswith("Cannot read row group 2 of") and "checksum" in line


@pytest.mark.parametrize(("arguments", "code", "reason"), [(["no\nfile"], 1, "No such file"), ([], 2, "FILE")])
def test_errors_are_one_line(tables, arguments, code, reason):
    done = convert(tables, *arguments)
    (line,) = done.stderr.splitlines()
    assert (done.returncode, done.stdout) == (code, "") and reason in line


def test_without_pyarrow(tables, python_sdk, sound):
    (sound.parent / "pyarrow.py").write_text("raise ModuleNotFoundError('No module named pyarrow')")
    done = convert(tables, sound, PYTHONPATH=f"{sound.parent}:{python_sdk.environment['PYTHONPATH']}")
    (line,) = done.stderr.splitlines()
    assert (done.returncode, done.stdout) == (3, "") and f"{tables.python} -m pip install" in line


def test_a_closed_pipe_and_a_full_disk(tables, sound):
    reader, writer = os.pipe()
    os.close(reader)
    with open(writer, "wb") as pipe, open("/dev/full", "wb") as full:
        closed, failed = (convert(tables, sound, stdout=output) for output in (pipe, full))
    assert (closed.returncode, closed.stderr) == (-signal.SIGPIPE, "")
    assert (failed.returncode, failed.stderr) == (1, "Cannot write the rows: No space left on device\n")


@pytest.mark.full
@pytest.mark.parametrize("group_rows", [100_000, 500])
def test_memory_does_not_grow_with_the_file(tables, tmp_path, group_rows):
    write = """
        random = np.random.default_rng(1)
        vectors = pa.FixedSizeListArray.from_arrays(random.random(rows * 32, np.float32), 32)
        table = pa.table({"text": [random.bytes(1500).hex() for _ in range(rows)], "vector": vectors})
        pq.write_table(table, path, row_group_size=group_rows)
    """
    # The peak that wait4 reports would include this process's, from before the exec.
    program = (
        "from waggle_client.parquet import *; assert not main(); sys.stderr.write(open('/proc/self/status').read())"
    )
    peaks_mib = []
    for rows in (10_000, 100_000):
        path = tmp_path / "large.parquet"
        tables.run(write, rows=rows, path=path, group_rows=group_rows)
        command = [tables.python, "-c", program, path]
        with subprocess.Popen(command, env=tables.environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as child:
            assert sum(1 for _ in child.stdout) == rows
            peaks_mib.append(int(child.stderr.read().partition(b"VmHWM:")[2].split()[0]) / 1024)
    assert path.stat().st_size > 250 << 20
    path.unlink()
    assert peaks_mib[1] < peaks_mib[0] + 40, peaks_mib


def test_the_folders_of_a_partitioned_data_set_are_columns(tables, tmp_path):
    code = """
        table = pa.table({"n": [1, 2, 3], "lang": ["de/AT", None, "007"], "year": [2024, -1, 0]})
        pq.write_to_dataset(table, root, partition_cols=["lang", "year"])
    """
    tables.run(code, root=tmp_path / "not=this" / "set")
    rows = [row for path in tmp_path.rglob("*.parquet") for row in rows_of(tables, path)[0]]
    assert sorted(rows, key=lambda row: row["n"]) == [
        {"n": 1, "lang": "de/AT", "year": 2024},
        {"n": 2, "lang": None, "year": -1},
        {"n": 3, "lang": "007", "year": 0},
    ]
