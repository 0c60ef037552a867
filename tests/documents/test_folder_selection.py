"""Which files of a folder an import reads, what it says of the others, and when a sync asks before it removes."""

import shutil
import subprocess

import pytest

from document_library import Library
from importing import Importer


class Folder(Importer):
    def ids(self):
        return sorted(one["id"] for one in Library(self.client, self.collection).list())

    def fill(self, *names):
        for name in names:
            self.write(name, f"About {name}.\n")


@pytest.fixture
def files(make_node, tmp_path):
    return Folder(make_node().start(), tmp_path / "files")


NAMES = [
    f"{folder}{name}"
    for folder in ("", "a/", "a/b/", "a/b/c/", "build/", "x/build/", "logs/old/")
    for name in ("keep.md", "todo.txt", "n1.md", "#hash.md", "a b.md")
]
RULES = [
    ("build/\n*.txt\n", ""),
    ("/build\n/todo.txt\n", "!todo.txt\n"),
    ("*.md\n!keep.md\n", "n[0-9].md\n!/n1.md\n"),
    ("a/**/n?.md\nlogs/**\n**/c\n", ""),
    ("a/*\n!a/b\n# keep.md\n\\#hash.md\n", "b/keep.md\n"),
    ("\ufeffkeep.md  \r\nx\r\n!x/build/n1.md\r\na b.md/\r\n", "*/\n"),
]


@pytest.mark.parametrize(("top", "inner"), RULES)
@pytest.mark.parametrize("start", ["", "a"])
def test_it_ignores_what_git_ignores(files, top, inner, start):
    files.fill(*(f"repo/{name}" for name in [*NAMES, "a/b/always.rst", "a/always.rst"]))
    files.write("repo/.gitignore", top + "!always.rst\n")
    files.write("repo/a/.gitignore", inner)
    git = ["git", "-C", files.folder / "repo"]
    subprocess.run([*git, "init", "-q"], check=True)
    listed = subprocess.check_output([*git, "ls-files", "-zo", "--exclude-per-directory=.gitignore", start or "."])
    wanted = [f"repo/{name}" for name in listed.decode().split("\0") if name and ".gitignore" not in name]
    files.run(f"repo/{start}", "--sync")
    assert files.ids() == sorted(name.replace("#", "%23") for name in wanted)


def test_a_sync_removes_what_is_now_excluded_and_says_so(files):
    files.fill("r/a.md", "r/requirements.txt", "r/node_modules/x/readme.md")
    files.run("r", "--sync")
    files.write("r/.gitignore", "node_modules\n")
    said = files.run("--exclude", "requirements.*", "r", "--sync")
    assert files.ids() == ["r/a.md"] and "'r/node_modules', 'r/requirements.txt'" in said
    files.run("r", "--sync", "--no-ignore")
    assert len(files.ids()) == 3
    assert "--exclude" in files.run("r", "--sync", "--exclude", "*", code=2) and len(files.ids()) == 3


def test_a_glob_takes_exclusions_too(files):
    files.fill("src/a.md", "src/vendor/b.md", "src/vendor/deep/c.md")
    files.run("src/**/*.md", "--exclude", "vendor/")
    assert files.ids() == ["src/a.md"]


@pytest.mark.parametrize("source", ["docs", "./docs/", "docs/**/*.md"])
def test_an_exclusion_may_start_at_the_working_directory_and_is_named_if_idle(files, source):
    files.fill("docs/a.md", "docs/drafts/b.md")
    said = files.run(source, "--exclude", "docs/drafts/", "--exclude", "drafts,b")
    assert files.ids() == ["docs/a.md"] and "no file matches --exclude 'drafts,b'\n" in said


def test_ignored_records_are_imported(files):
    files.write("data/.gitignore", "*.csv\n")
    files.write("data/README.md", "Bees.")
    files.write("data/a.csv", "id,text\n1,bee\n")
    files.run("data")
    assert list(files.points()) == ["1"]


def test_what_is_left_out_is_counted_by_ending(files):
    others = [f"f/{n}.png" for n in range(30)] + ["f/a.DOC", "f/b.doc", "f/Makefile"]
    files.fill("f/a.md", *others)
    assert "33 files of other formats (30 .png, 2 .doc, 1 without an ending;" in files.run("f")
    said = files.run("f", "--list-skipped")
    assert all(f"left out: {name}\n" in said for name in others)


def test_each_empty_file_is_named(files):
    files.fill("f/a.md")
    for n in range(5):
        files.write(f"f/{n}.md", "")
    assert "f/0.md, f/1.md, f/2.md, f/3.md, f/4.md: the document is empty" in files.run("f")


def test_a_sync_asks_before_it_removes_a_large_share(files):
    files.fill("f/a.md", *(f"f/share/{n}.md" for n in range(40)))
    files.run("f", "--sync")
    (files.folder / "f/share").rename(files.folder / "f/moved")
    files.run("f", "--sync")
    before = files.ids()
    assert len(before) == 41 and "f/moved/0.md" in before

    shutil.rmtree(files.folder / "f/moved")
    assert "40 of 41" in files.run("f", "--sync", code=2) and files.ids() == before
    files.run("f", "--sync", "--yes")
    assert files.ids() == ["f/a.md"]


def test_a_document_of_an_earlier_reader_is_put_again_and_keeps_its_readers(files):
    files.fill("f/a.md", "f/b.md")
    files.run("f", "--sync")
    docs = Library(files.client, files.collection)
    for one in docs.list():
        earlier = {"hash": one["hash"].partition("-")[0], "source": one["source"]}
        docs.put(one["id"], "Misread.", metadata={"acl": ["bob"]}, **earlier)
    (files.folder / "f/b.md").rename(files.folder / "f/c.md")
    files.run("f", "--sync")
    read = [docs.get(id_) for id_ in files.ids()]
    assert [(one["id"], one["text"], one["metadata"]["acl"]) for one in read] == [
        ("f/a.md", "About f/a.md.\n", ["bob"]),
        ("f/c.md", "About f/b.md.\n", ["bob"]),
    ]


@pytest.mark.parametrize("renamings", ["3>4 2>3 1>2", "2>1", "1>t 2>1 t>2"])
@pytest.mark.parametrize("first_run", [["--sync"], [], ["--limit", "2", "--resume"]], ids=["sync", "plain", "cut"])
def test_readers_follow_the_content_onto_names_that_are_taken(files, renamings, first_run):
    docs = Library(files.client, files.collection)
    files.fill("f/1.md", "f/2.md", "f/3.md")
    files.run("f")
    for id_ in files.ids():
        files.client.ok("PATCH", docs.url(id_), {"metadata": {"readers": [id_]}})
    for old, new in (renaming.split(">") for renaming in renamings.split()):
        (files.folder / f"f/{old}.md").rename(files.folder / f"f/{new}.md")
    files.run("f", *first_run)
    files.run("f", "--sync")
    assert files.ids() == sorted(f"f/{file.name}" for file in (files.folder / "f").iterdir())
    for one in map(docs.get, files.ids()):
        assert one["text"] == (files.folder / one["id"]).read_text() == f"About {one['metadata']['readers'][0]}.\n"


def test_invalid_front_matter_is_rejected_and_the_earlier_version_stays(files):
    files.write("f/a.md", "---\nsecret: True\nopen: FALSE\nword: 'True'\n---\nOld.\n")
    files.run("f", "--sync")
    files.write("f/a.md", "---\nsecret: true\ntitle: Plan: phase 2\n---\nNew.\n")
    files.write("f/b.md", "+++\nsecret = true\ntitle = Plan\n+++\nNew.\n")
    said = files.run("f", "--sync", code=1)
    assert "not valid YAML at line 3" in said and "not valid TOML at line 3" in said
    assert files.ids() == ["f/a.md"]
    metadata = Library(files.client, files.collection).get("f/a.md")["metadata"]
    assert metadata == {"file_path": "f/a.md", "secret": True, "open": False, "word": "True"}


def test_a_form_brings_the_file_and_its_metadata(files):
    files.load("a.md", "Wax.")

    def put(parts, query=""):
        body = "".join(
            f'--b\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n{part}\r\n' for name, part in parts
        )
        form = {"Content-Type": "multipart/form-data; boundary=b"}
        return files.client.put(
            f"/collections/{files.collection}/files/b.md{query}", f"{body}--b--".encode(), headers=form
        )

    file, metadata = ("file", "Comb."), ("metadata", '{"team": "field"}')
    for refused, member in [
        (put([("upload", "Comb.")]), "upload"),
        (put([metadata]), "file"),
        (put([file, file]), "file"),
        (put([file, metadata], "?metadata=%7B%7D"), "metadata"),
    ]:
        assert (refused.status, refused.json()["details"]["field"]) == (400, member)
    assert put([file, metadata]).status == 200
    stored = Library(files.client, files.collection).get("b.md")
    assert (stored["text"], stored["metadata"]) == ("Comb.", {"file_path": "b.md", "team": "field"})


MARKDOWN = {
    "toml": ('+++\ntitle = "Queens"\n# not yet public\ndraft = true\n+++\n\nGraft.\n', "Queens", None),
    "blank": ("--- \ntitle: Traps\n---\n\nHang them.\n", "Traps", None),
    "comment": ("---\n# notes\ntitle: >\n  Two\n  lines\n...\n# Top\nText.\n", "Two lines\n", "Top"),
    "heading": ("# The *[hive](h.md)* `box` {#top}\n\nText.\n", "The hive box", "The hive box"),
    "rule": ("---\n\nText: one.\n\n---\n", None, None),
}


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_an_upload_and_an_import_read_markdown_alike(files, encoding):
    for name, (text, _, _) in MARKDOWN.items():
        files.write(f"f/{name}.md", text.encode(encoding))
    files.run("f")
    for name, (text, _, _) in MARKDOWN.items():
        files.client.ok("PUT", f"/collections/{files.collection}/files/{name}.md", text.encode(encoding))
    points = files.points()
    for name, expected in MARKDOWN.items():
        for payload in (points[f"f/{name}.md"]["payload"], points[f"{name}.md"]["payload"]):
            assert tuple(payload.get(member) for member in ("content", "title", "heading")) == expected
    assert points["f/toml.md"]["payload"]["draft"] is True
