"""`wagglectl import` of folders: sync, ids, formats, and models that are slow or refuse a text."""

import json
import os
import shutil
import signal
import subprocess

import pytest

from document_library import Library, paragraphs, prose
from importing import Importer, jsonl
from scripted_http import eventually


class Folders(Importer):
    def __init__(self, node, folder):
        super().__init__(node, folder)
        self.collection = "docs"
        self.docs = Library(self.client)

    def command(self, *words):
        return [*super().command(*words), "--embedding-provider", "small"]

    def fill(self, folder, count):
        for n in range(count):
            self.write(f"{folder}/{n}.md", prose(8, n, folder.partition("/")[0] + " "))

    def sync(self, *words, code=0):
        said = self.run(*words, "--sync", "--output", "json", code=code)
        counts = json.loads(said.splitlines()[-1])["documents"]
        return [counts[name] for name in ("added", "changed", "unchanged", "removed")]

    def on_disk(self, *folders):
        files = (file for folder in folders for file in (self.folder / folder).rglob("*.md"))
        return {str(file.relative_to(self.folder)): file.read_text() for file in files if file.read_text()}


@pytest.fixture
def files(node, tmp_path):
    (tmp_path / "files").mkdir()
    return Folders(node, tmp_path / "files")


def test_a_folder_is_kept_in_sync(files, model):
    files.fill("notes", 15)
    files.fill("notes-2", 2)
    assert (files.sync("notes"), files.sync("notes-2")) == ([15, 0, 0, 0], [2, 0, 0, 0])
    files.docs.put("notes/by hand.md", "Mine.")
    files.docs.wait()
    model.take()
    assert (files.sync("notes"), model.take()) == ([0, 0, 15, 0], [])
    assert "15 unchanged" in files.run("notes") and model.take() == []

    notes = files.folder / "notes"
    (notes / "1.md").unlink()
    (notes / "moved").mkdir()
    (notes / "2.md").rename(notes / "moved/2.md")
    (notes / "3.md").write_text("")
    (notes / "4.md").write_text((notes / "4.md").read_text().replace(paragraphs(8, 4, "notes ")[3], "An edit."))
    before = files.docs.texts()
    assert (files.sync("notes", "--dry-run"), files.docs.texts()) == ([1, 1, 11, 3], before)
    assert files.sync("notes") == [1, 1, 11, 3]
    assert 1 <= len(model.take()) <= 3
    assert files.docs.texts() == files.on_disk("notes", "notes-2") | {"notes/by hand.md": "Mine."}
    files.docs.check_vectors()


def test_a_renamed_file_keeps_its_metadata(files):
    notes, texts = files.folder / "notes", {"a": "Bees dance.", "b": "Ants march.", "c": "Ants march."}
    for name, text in texts.items():
        files.write(f"notes/{name}.md", f"---\nkind: note\n---\n{text}")
    files.sync("notes")
    for name in texts:
        files.client.ok("PATCH", files.docs.url(f"notes/{name}.md"), {"metadata": {"acl": [name], "kind": None}})
    (notes / "old").mkdir()
    renamings = {"a.md": "dance.md", "b.md": "old/b.md", "c.md": "march.md"}
    for old, new in renamings.items():
        (notes / old).rename(notes / new)
    assert "notes/march.md: several files that are gone had its content" in files.run("notes", "--sync")
    assert [files.docs.get(f"notes/{name}")["metadata"] for name in renamings.values()] == [
        {"file_path": "notes/dance.md", "acl": ["a"]},
        {"file_path": "notes/old/b.md", "acl": ["b"]},
        {"file_path": "notes/march.md", "kind": "note"},
    ]


def test_sync_renews_the_ttl_of_unchanged_files(files, model):
    def expiries():
        return [point["expires_at"] for point in files.points().values()]

    files.docs.create()
    files.client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 1000})
    files.fill("notes", 2)
    files.sync("notes")
    before = expiries()
    model.take()
    files.client.ok("POST", "/collections/docs/ttl", {"ttl_secs": 2000})
    assert (files.sync("notes"), model.take()) == ([0, 0, 2, 0], [])
    assert min(expiries()) >= max(before) + 1_000_000


def test_a_changed_file_keeps_the_metadata_that_it_did_not_bring(files):
    files.write("notes/a.md", "---\ndraft: true\nkind: a\n---\nBees dance.")
    files.sync("notes")
    files.docs.client.ok("PATCH", files.docs.url("notes/a.md"), {"metadata": {"acl": ["ann"]}})
    files.write("notes/a.md", "---\nkind: b\n---\nAnts march.")
    assert files.sync("notes") == [0, 1, 0, 0]
    assert "1 unchanged" in files.run("notes")
    assert files.docs.get("notes/a.md")["metadata"] == {"file_path": "notes/a.md", "kind": "b", "acl": ["ann"]}


def test_a_patch_outlives_the_front_matter_until_the_file_changes_that_member(files):
    def metadata_after(front, text, *options):
        files.write("notes/a.md", f"---\n{front}\n---\n{text}")
        files.run("notes", *options)
        return {name: one for name, one in files.docs.get("notes/a.md")["metadata"].items() if name != "file_path"}

    front, patched = "acl: [ann, bob]\npublic: true", {"acl": ["ann"]}
    metadata_after(front, "Bees dance.")
    files.docs.client.ok("PATCH", files.docs.url("notes/a.md"), {"metadata": patched | {"public": None}})
    assert metadata_after(front, "Bees dance.") == patched
    assert metadata_after(front, "Ants march.", "--sync") == patched
    assert metadata_after("acl: [ann, bob]", "Ants march.") == patched
    assert metadata_after("acl: [ann, bob]", "Ants march.", "--encoding", "utf-8") == patched
    assert metadata_after("acl: [eve]", "Ants march.") == {"acl": ["eve"]}


def test_a_sync_repairs_a_document_without_its_first_chunk(files):
    files.fill("notes", 1)
    files.sync("notes")
    files.docs.client.ok("PATCH", files.docs.url("notes/0.md"), {"metadata": {"acl": ["ann"]}})
    files.docs.client.ok("DELETE", f"{files.docs.path}/vectors/notes%2F0.md%230")
    assert files.sync("notes") == [0, 1, 0, 0]
    assert files.docs.texts() == files.on_disk("notes")
    assert all(chunk["payload"]["acl"] == ["ann"] for chunk in files.docs.points())


def test_wider_options_bring_the_members_that_a_document_lacks(files):
    files.write("notes/a.md", "---\nkind: a\nteam: b\n---\nBees dance.")
    files.run("notes", "--payload-fields", "kind")
    files.run("notes")
    assert files.docs.get("notes/a.md")["metadata"] == {"file_path": "notes/a.md", "kind": "a", "team": "b"}


def test_the_limit_of_a_sync_counts_unchanged_files(files):
    files.fill("notes", 5)
    files.sync("notes")
    assert files.sync("notes", "--limit", "2") == [0, 0, 2, 0]


@pytest.mark.parametrize("gone", ["missing", "empty"])
def test_a_folder_without_files_needs_a_confirmation(files, gone):
    files.fill("notes", 3)
    files.sync("notes")
    shutil.rmtree(files.folder / "notes")
    if gone == "empty":
        (files.folder / "notes").mkdir()
    assert "--yes" in files.run("notes", "--sync", code=2) and len(files.docs.list()) == 3
    assert (files.sync("notes", "--yes"), files.docs.list()) == ([0, 0, 0, 3], [])


def test_sync_keeps_the_files_that_it_does_not_read(files):
    files.fill("notes", 1)
    files.write("notes/script.py", "print(1)\n")
    files.run("notes/*.py", "--format", "documents")
    assert files.sync("notes") == [1, 0, 0, 0] and len(files.docs.list()) == 2


def test_a_file_has_one_id_and_never_takes_anothers(files):
    files.write("alpha/docs/index.md", "Alpha.")
    files.write("beta/docs/index.md", "Beta.")
    long = "alpha/docs/" + "я" * 100 + "/" + "ж" * 100 + "#1.md"
    files.write(long, "Long.")
    for spelling in (str(files.folder / "alpha/docs"), "alpha/docs", "alpha/../alpha"):
        files.run(spelling)
    assert sorted(files.docs.texts().values()) == ["Alpha.", "Long."]
    said = files.run(str(files.folder / "beta/docs"), code=1)
    assert "alpha/docs/index.md" in said and "--id-prefix" in said
    assert files.docs.texts()["docs/index.md"] == "Alpha."
    files.run(str(files.folder / "beta/docs"), "--overwrite")
    assert files.docs.texts()["docs/index.md"] == "Beta."


def test_a_named_source_may_move(files):
    files.fill("here/docs", 3)
    files.sync(str(files.folder / "here/docs"), "--source", "handbook")
    (files.folder / "here").rename(files.folder / "there")
    (files.folder / "there/docs/0.md").unlink()
    assert files.sync(str(files.folder / "there/docs"), "--source", "handbook") == [0, 0, 2, 1]
    assert [one["source"] for one in files.docs.list()] == ["handbook/1.md", "handbook/2.md"]


def test_front_matter_becomes_metadata(files, model):
    matter = "title: Bees\ntags: [a, 2]\ndraft: false\nversion: 1.10\npage: 3\nnested: {a: 1}\n"
    files.load("a.md", f"---\n{matter}---\nThey dance.\n")
    fields = {"title": "Bees", "tags": ["a", 2], "draft": False, "version": "1.10", "source_page": 3}
    assert files.docs.get("a.md")["metadata"] == {"file_path": "a.md", **fields}
    assert model.take() == ["a.md > Bees\n\nThey dance."]


def test_a_refused_file_is_named_and_the_others_load(files, model):
    model.refuses = lambda text: "poison" in text
    files.fill("notes", 3)
    files.write("notes/bad.md", "Some poison.")
    assert "rejected notes/bad.md" in files.run("notes", code=1)
    assert len(files.docs.texts()) == 3
    model.refuses = lambda _: False
    assert files.sync("notes") == [0, 1, 3, 0] and len(files.docs.texts()) == 4


def test_a_refused_record_is_named_and_the_others_load(files, model):
    model.refuses = lambda text: "poison" in text
    records = [{"id": f"r{n}", "text": "poison" if n == 6 else f"bee {n}"} for n in range(9)]
    assert "rejected 7: " in files.load("a.jsonl", jsonl(*records), code=1)
    assert len(files.points()) == 8


def test_batches_of_texts_are_sized_for_a_model(files):
    records = [{"id": f"r{n}", "text": text} for n, text in enumerate(paragraphs(480))]
    said = files.load("a.jsonl", jsonl(*records), "--output", "json")
    assert json.loads(said)["batches"] > 1 and files.facts()["vector_count"] == 480


def test_an_import_outlasts_a_full_backlog_and_a_crash(make_node, providers, model, tmp_path):
    node = make_node({**providers(), "limits.max_backlog_chunks": 20}).start()
    files = Folders(node, tmp_path)
    files.fill("notes", 30)
    model.stop(after=40)
    command = files.command("notes", "--batch", "2", "--output", "json")
    with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as run:
        while "waiting for the model" not in (line := run.stderr.readline()):
            assert line
        node.listen_port = node.port
        node.kill9()
        model.resume()
        node.start()
        report = json.loads(run.communicate()[0])
    assert (run.returncode, report["accepted"], report["retries"] > 0) == (0, 30, True)
    assert Library(node.client()).texts() == files.on_disk("notes")


def test_the_node_goes_on_after_the_command(files, model):
    files.fill("notes", 4)
    model.stop()
    assert "waiting" not in files.run("notes", "--no-wait", "--limit", "2")
    with subprocess.Popen(files.command("notes", "--resume"), cwd=files.folder, stderr=subprocess.PIPE) as run:
        eventually(lambda: files.docs.backlog()["documents"] == 4)
        run.send_signal(signal.SIGTERM)
        assert b"goes on embedding" in run.communicate()[1] and run.returncode == 143
    model.resume()
    files.docs.wait()
    assert files.docs.texts() == files.on_disk("notes")


def test_a_collection_of_texts_keeps_its_chunking_until_a_sync(files):
    files.docs.create()
    files.client.ok("POST", "/collections/docs/points", {"points": [{"id": "notes/0.md", "text": prose(20)}]})
    files.fill("notes", 2)
    files.run("notes")
    assert files.docs.list() == []
    assert files.sync("notes") == [2, 0, 0, 0] and files.docs.texts() == files.on_disk("notes")


def test_without_the_extractor_the_message_names_its_installation(files, tmp_path):
    files.environment = {"EXTRACTOR_VENV": str(tmp_path / "none"), "PATH": os.environ["PATH"]}
    files.write("notes/a.pdf", "%PDF-1.7")
    assert "waggle-extract --install" in files.run("notes", code=2)
    files.fill("notes", 1)
    said = files.run("notes", code=1)
    assert "waggle-extract --install" in said and "rejected notes/a.pdf:1: it needs the extractor" in said
    files.run("notes", "--allow-rejects")
    assert list(files.docs.texts()) == ["notes/0.md"]


def test_an_encoding_leaves_the_files_in_utf8_alone(files):
    files.write("notes/old.md", "Пчёлы".encode("cp1251"))
    files.write("notes/new.md", "Größe")
    files.run("notes", "--encoding", "cp1251")
    assert files.docs.texts() == {"notes/old.md": "Пчёлы", "notes/new.md": "Größe"}


def test_a_source_name_is_no_path(files):
    files.fill("notes", 1)
    assert "without '/'" in files.run("notes", "--sync", "--source", "a/b", code=2)


def test_sync_keeps_the_document_of_a_renamed_file_that_is_rejected(files):
    files.fill("notes", 3)
    files.sync("notes")
    notes = files.folder / "notes"
    (notes / "0.md").rename(notes / "no\x01id.md")
    (notes / "1.md").unlink()
    assert files.sync("notes", code=1) == [0, 0, 1, 1]
    assert sorted(files.docs.texts()) == ["notes/0.md", "notes/2.md"]
    (notes / "no\x01id.md").rename(notes / "new.md")
    assert files.sync("notes") == [1, 0, 1, 1] and files.docs.texts() == files.on_disk("notes")


def test_sync_puts_a_document_again_that_has_lost_chunks(files):
    files.fill("notes", 3)
    files.sync("notes")
    files.client.ok("DELETE", "/collections/docs/vectors/notes%2F0.md%231")
    other = {"id": "notes/1.md#1", "vector": [1] * 64, "payload": {"content": "Mine."}}
    files.client.ok("POST", "/collections/docs/points", {"points": [other]})
    assert files.sync("notes") == [0, 2, 1, 0] and files.docs.texts() == files.on_disk("notes")
    assert files.sync("notes") == [0, 0, 3, 0]
