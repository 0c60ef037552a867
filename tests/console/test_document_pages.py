"""From files to passages in Chromium. The steps are in browser/documents.mjs."""

import pytest

from console_world import SCREENSHOTS, browse
from document_library import Library, SwitchedModel
from extractor_service import ExtractorService
from model_server import providers_setting
from tiny_pdf import lines, pdf

pytestmark = pytest.mark.full

MARKUP = '<img src="/ui/logo.svg?injected" onerror="document.title=1"><script>document.title=2</script>'
CLIMATE = """---
title: "Climate: a guide"
---

# The hive

A colony keeps its brood at about 35 °C all year, whatever the weather outside.

## Summer

Workers fan the hive with their wings, cooling the brood. On the hottest days the foragers stop collecting nectar and \
bring water instead, which others spread in a thin film over the comb. As it evaporates it carries the heat away, and \
a part of the colony waits outside the entrance until the evening.
"""


class ModelWithSwitchFile(SwitchedModel):
    """Is down until a scenario creates the file `switch`."""

    def __init__(self, switch):
        super().__init__()
        self.switch = switch

    def answer(self, path, body):
        return super().answer(path, body) if self.switch.exists() else (503, {})


@pytest.fixture
def model(tmp_path):
    with ModelWithSwitchFile(tmp_path / "model-is-up") as server:
        yield server


def write_folder(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content if isinstance(content, bytes) else content.encode())
    return str(folder)


def test_from_a_dropped_folder_to_passages(make_node, model, tmp_path):
    node = make_node(providers_setting(tmp_path, model.embedder())).start()
    model.refuses = lambda text: "unspeakable" in text
    files = {
        "hive/climate.md": CLIMATE,
        "<img src=x> #1 ?%.txt": f"Workers {MARKUP}",
        "pages.txt": "Swarms leave in May.\n\fScouts dance for the site of the new hive.",
        "latin.txt": "Café crème".encode("cp1252"),
        "refused.txt": "unspeakable",
        "empty.md": "\n",
        "logo.png": b"\x89PNG\0",
        ".git/notes.md": "hidden",
    }
    given = {"handbook": write_folder(tmp_path / "handbook", files), "modelSwitch": str(model.switch)}
    languages = browse("documents.fromFolderToPassages", node, markup=MARKUP, folder=str(SCREENSHOTS), **given)

    library = Library(node.client())
    names = ["<img src=x> %231 ?%.txt", "hive/climate.md", "latin.txt", "pages.txt"]
    assert [one["id"] for one in library.list()] == [f"handbook/{name}" for name in names]
    assert library.get("handbook/hive/climate.md")["text"] == CLIMATE
    assert library.get(f"handbook/{names[0]}")["metadata"] == {"file_path": "handbook/<img src=x> #1 ?%.txt"}
    for language in languages:
        library.client.ok("POST", "/collections", {"name": language, "text_analysis": {"language": language}})


def test_an_upload_waits_for_a_full_queue_also_on_another_page(make_node, model, tmp_path):
    node = make_node({**providers_setting(tmp_path, model.embedder()), "limits.max_backlog_chunks": 4}).start()
    library = Library(node.client()).create()
    texts = {f"{number:02}.txt": f"Note {number}" for number in range(30)}
    many = write_folder(tmp_path / "many", {**texts, ".cache/note.txt": "hidden"})
    browse("documents.fullQueue", node, many=many, modelSwitch=str(model.switch))
    assert library.texts() == {f"many/{name}": text for name, text in texts.items()}


def test_an_upload_ends_with_its_collection(make_node, model, tmp_path):
    node = make_node({**providers_setting(tmp_path, model.embedder()), "limits.max_backlog_chunks": 4}).start()
    Library(node.client()).create()
    many = write_folder(tmp_path / "many", {f"{number:02}.txt": f"Note {number}" for number in range(30)})
    browse("documents.uploadIntoDeletedCollection", node, many=many)


def test_a_filter_finds_a_part_of_a_file_name(node):
    library = Library(node.client()).create(embedding_provider="none")
    for name in ("leave", "travel"):
        library.put(name, "Thirty days.\f", metadata={"file_path": f"hr/{name}.docx"}, page_labels=["xii"])
    browse("documents.filterByFileName", node)


def test_files_are_found_by_their_words_without_a_model(node):
    browse("documents.withoutModel", node)
    assert node.client().ok("GET", "/collections/zeitung")["text_analysis"]["language"] == "german"
    assert "heading" not in node.client().ok("GET", "/collections/zeitung/vectors/run.py")["payload"]


def test_a_collection_for_words_alone(node):
    browse("documents.wordsAlone", node)
    assert node.client().ok("GET", "/collections/words")["dimension"] == 0


def test_the_node_extracts_pdf_and_html(make_node, tmp_path):
    files = {
        "hive.PDF": pdf(lines(700, "Workers fan the hive."), lines(700, "Scouts dance."), title="Hive manual"),
        "wax.html": "<title>Wax</title><p>Young workers build the <b>comb</b>.</p>",
        "broken.docx": b"PK\3\4\xff",
    }
    with ExtractorService(tmp_path) as extractor:
        node = make_node(providers_setting(tmp_path, extractor.provider())).start()
        library = Library(node.client()).create(embedding_provider="bm25")
        browse("documents.extractedFiles", node, manuals=write_folder(tmp_path / "manuals", files))
    page = library.get("manuals/wax.html")
    assert page["metadata"]["title"] == "Wax"
    assert "Young workers" in page["text"] and "<p>" not in page["text"]


def test_marked_words(node):
    cases = [
        ("english", "the dancing bees", "The bee danced; a beet, been there", ["bee", "danced"]),
        ("english", "query run box", "Queries running in boxes, a rung", ["Queries", "running", "boxes"]),
        ("english", "connect string", "Connections of strings, str", ["Connections", "strings"]),
        ("english", "the", "The theme", ["The"]),
        ("english", '"the graph index" graph', "the index, the Graph  index", ["the Graph  index"]),
        ("english", "universi*", "university universe", ["university"]),
        ("english", "cafe", "🐝 Café cafe\u0301", ["Café", "cafe\u0301"]),
        ("english", "user header", "getUserName parse_header", ["User", "header"]),
        ("english", '( [a-z]+ \\ "" .*', "any (text)", []),
        ("english", "", "any text", []),
        ("english", "東京", "私は東京に行く", ["東京"]),
        ("german", "Haus 20251", "Häuser, Haushalt, Haut, 20252", ["Häuser"]),
        ("none", "bee", "bees bee", ["bee"]),
    ]
    assert browse("documents.markedWords", node, cases=[case[:3] for case in cases]) == [case[3] for case in cases]
