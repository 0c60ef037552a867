"""`wagglectl import` with compressed files, folders, globs and Parquet; its memory and its progress bar."""

import gzip
import io
import json
import os
import pty
import re
import subprocess
import sys
import zipfile

import h5py
import numpy
import pytest

from importing import TEXTS, VECTORS, jsonl
from scripted_http import eventually

LINES = [jsonl({"id": id_, "text": TEXTS[id_], "vector": vector}).encode() for id_, vector in VECTORS.items()]


def zstd(data):
    return subprocess.run(["zstd", "-1", "-c"], input=data, capture_output=True, check=True).stdout


@pytest.mark.parametrize("pack, name", [(gzip.compress, "r.jsonl.gz"), (zstd, "r.zst")])
def test_compressed_streams(importer, pack, name):
    packed = b"".join(map(pack, LINES))
    assert "cut off" in importer.refusal(name, packed[:-3])
    importer.load(name, packed, "--limit", "1")
    assert "1 records into" in importer.run(name, "--resume")
    importer.holds_the_insects()
    assert "2 records into" in importer.run("-", stdin=packed)


def test_a_named_pipe_loses_nothing(importer):
    os.mkfifo(importer.folder / "pipe")
    with subprocess.Popen(importer.command("pipe"), cwd=importer.folder) as process:
        (importer.folder / "pipe").write_bytes(b"".join(LINES))
    assert process.returncode == 0
    importer.holds_the_insects()


def test_other_formats_are_named(importer):
    assert "compressed with xz" in importer.refusal("r.jsonl.xz", b"\xfd7zXZ\0\0", code=2)
    sheet = io.BytesIO()
    with zipfile.ZipFile(sheet, "w") as archive:
        archive.writestr("content.xml", "<document-content/>")
    assert "save a spreadsheet as CSV" in importer.refusal("r.numbers", sheet.getvalue())
    assert "for delimited text" in importer.refusal("r.jsonl", LINES[0], "--delimiter", ";", code=2)


DOCUMENTS = {
    "hive/ants.txt": "Ants dig, carry, and build.\n",
    "hive/deep/bees.MD": "# Bees\n\nSüßer Honig.\n",
    "hive/deep/wasps.md": "{Wasps} sting.",
}


@pytest.fixture
def hive(importer):
    for (name, text), encoding in zip(DOCUMENTS.items(), ["utf-8-sig", "cp1252", "utf-16"], strict=True):
        importer.write(name, text.encode(encoding))
    for name, content in {"logo.png": b"\x89PNG", ".git/notes.txt": "hidden", "empty.md": "\n"}.items():
        importer.write(f"hive/{name}", content)
    return importer


@pytest.mark.parametrize("sources", [["hive"], ["./hive/"], ["{}/hive"], ["hive/**/*"], ["hive/*.*", "hive/deep"]])
def test_a_folder_of_documents(hive, sources):
    said = hive.run(*(source.format(hive.folder) for source in sources))
    stored = {name: (payload["content"], payload["file_path"]) for name, payload in hive.payloads().items()}
    assert stored == {name: (text, name) for name, text in DOCUMENTS.items()}
    assert "left out: 1 file of other formats ('hive/logo.png')" in said
    assert "hive/empty.md: the document is empty" in said


def test_a_folder_is_resumed_and_names_its_rejects(hive):
    hive.write("hive/deep/binary.txt", b"abc\0\0def")
    hive.run("hive", "--limit", "2")
    said = hive.run("hive", "--resume", "--rejects", "rejects", code=1)
    assert "1 records into" in said
    assert "rejected hive/deep/binary.txt:1: it is not text" in said
    assert json.loads((hive.folder / "rejects").read_text())["file"] == "hive/deep/binary.txt"
    assert sorted(hive.points()) == list(DOCUMENTS)


def test_a_long_document_is_chunked(importer):
    text = " ".join(f"Sentence {n} is about ants, bees, and wasps." for n in range(200))
    importer.load("long.txt", text)
    assert {"long.txt#0", "long.txt#3"} <= set(importer.points())
    assert importer.point("long.txt")["payload"]["content"] == text
    assert "warning" not in importer.run("long.txt")


def test_shards_without_ids_do_not_collide(importer):
    importer.write("set/README.md", "About this data set")
    importer.write("set/a.jsonl", jsonl({"vector": [1, 2]}))
    importer.write("set/b.jsonl.gz", gzip.compress(jsonl({"vector": [3, 4]}).encode()))
    importer.run("set")
    assert importer.vectors() == {"set/a.jsonl:1": [1, 2], "set/b.jsonl.gz:1": [3, 4]}
    importer.write("set/c.csv", "v0,v1\n5,6\n")
    assert "choose with --format jsonl|csv" in importer.run("set", code=2)
    assert "No file matches" in importer.run("set/*.npy", code=2)


# It stands in for Python with the SDK. The "Parquet" files of these tests have their JSON Lines behind the magic bytes.
STAND_IN = f"""#!{sys.executable} -S
import os, sys
assert sys.argv[1:3] == ["-m", "waggle_client.parquet"] and os.environ["PYTHONSAFEPATH"] == "1"
rows = open(sys.argv[-1], "rb").read()[5:]
if "--count" in sys.argv:
    print(rows.count(b"\\n"))
else:
    print("note: column 'image' is left out", file=sys.stderr, flush=True)
    sys.stdout.buffer.write(rows)
    sys.stdout.flush()
    sys.exit(os.environ.get("LAST_WORDS"))
"""


def use_python(importer, script):
    path = importer.folder.parent / "python"
    path.write_text(script)
    path.chmod(0o700)
    importer.environment["WAGGLE_PYTHON"] = str(path)


def test_parquet_is_handed_over(importer):
    use_python(importer, STAND_IN)
    importer.write("set/README.md", "About this data set")
    for n, line in enumerate(LINES):
        importer.write(f"set/data/train-{n} $(x).parquet", b"PAR1\x15" + line)
    assert "column 'image' is left out" in importer.run("set")
    importer.holds_the_insects()
    assert "format      parquet" in importer.run("-", stdin=b"PAR1\x15" + LINES[0])


@pytest.mark.parametrize("padding", [0, 5 << 20])
def test_a_parquet_reader_that_fails_midway_fails_the_import(importer, padding):
    use_python(importer, STAND_IN)
    importer.environment["LAST_WORDS"] = "row group 2 is damaged"
    rows = LINES[0] + (b" " * 1023 + b"\n") * (padding // 1024)
    assert "row group 2 is damaged" in importer.load("rows", b"PAR1\x15" + rows, code=1)


@pytest.mark.parametrize("script", ["exit 3", "echo No module named waggle_client >&2; exit 1", None])
def test_without_the_sdk_the_command_that_installs_it_is_named(importer, script):
    use_python(importer, f"#!/bin/sh\n{script}\n")
    if script is None:
        importer.environment["WAGGLE_PYTHON"] += "-missing"
    assert "-m pip install './tools/sdk/python[parquet]'" in importer.refusal("r.parquet", b"PAR1\x15")


def test_a_module_in_the_current_directory_is_not_run(importer):
    importer.environment["WAGGLE_PYTHON"] = sys.executable
    importer.write("waggle_client/__init__.py", "open('was run', 'w')")
    importer.load("r.parquet", b"PAR1\x15", code=1)
    assert not (importer.folder / "was run").exists()


def test_a_terminal_gets_a_progress_bar(importer):
    importer.write("r.jsonl.gz", gzip.compress(jsonl(*({"vector": [n, 1]} for n in range(1000, 1100))).encode()))
    for words, bar in (("--limit 50", r"\[#{11,12}\.{12,13}\] (49|50)%  50 "), ("--resume", r"\[#{24}\] 100%  50 ")):
        ours, theirs = pty.openpty()
        command = importer.command("r.jsonl.gz", *words.split())
        subprocess.run(command, cwd=importer.folder, stderr=theirs, stdout=subprocess.DEVNULL, check=True)
        os.close(theirs)
        shown = b""
        while b"records, " not in shown or not shown.endswith(b"\n"):
            shown += os.read(ours, 65536)
        os.close(ours)
        assert re.search(bar, shown.decode())


def write_large(path, megabytes):
    rows, text = megabytes * 128, "bee " * 2048
    if path.suffix == ".json":
        path.write_text(json.dumps([{"text": text}] * rows))
    elif path.suffix == ".gz":
        path.write_bytes(gzip.compress(("text,n\n" + f"{text},1\n" * rows).encode("utf-16"), 1))
    elif path.suffix == ".npz":
        numpy.savez(path, numpy.ones((rows, 1024), order="F"))
    else:
        with h5py.File(path, "w") as file:
            file["train"] = numpy.ones((rows, 2048), dtype="f4")
    return rows


@pytest.mark.full
@pytest.mark.parametrize("name", ["large.json", "large.csv.gz", "large.npz", "large.hdf5"])
def test_memory_does_not_grow_with_the_file(importer, name):
    def peak_kib(megabytes):
        rows = write_large(importer.folder / name, megabytes)
        # A child's peak starts at its parent's size, so a small process starts it.
        probe = "import os, sys; print(os.wait4(os.spawnv(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0)[2].ru_maxrss)"
        command = [sys.executable, "-S", "-c", probe, *importer.command(name, "--dry-run")]
        said = subprocess.run(command, cwd=importer.folder, capture_output=True, text=True, check=True).stdout
        (importer.folder / name).unlink()
        assert said.startswith(f"{rows} records could be imported")
        return int(said.split()[-1])

    assert peak_kib(80) < peak_kib(16) + 16 * 1024


@pytest.mark.parametrize("member", [{"text": "honey"}, {"vector": [1, 2]}])
def test_a_collection_that_is_deleted_meanwhile_stays_deleted(importer, member):
    records = [jsonl({"id": f"r{n}", "filler": "x" * 1000} | member).encode() for n in range(6000)]
    command = importer.command("-", "--format", "jsonl", "--batch", "100", "--connections", "1")
    with subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.PIPE) as running:
        running.stdin.write(b"".join(records[:5000]))
        running.stdin.flush()
        eventually(lambda: (importer.facts() or {}).get("vector_count"))
        importer.client.ok("DELETE", f"/collections/{importer.collection}")
        said = running.communicate(b"".join(records[5000:]))[1].decode()
    assert running.returncode != 0 and "not found" in said, said
    assert importer.facts() is None
