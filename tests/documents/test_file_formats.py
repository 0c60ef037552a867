"""`wagglectl import` of PDF, Office and HTML files, through the extractor."""

import shutil
import subprocess

import pytest

from document_library import Library
from extractor import extractor_python, extractor_variables
from importing import Importer
from node import REPOSITORY
from tiny_pdf import IMAGE, lines, pdf

PAGE = "<title>Café</title><nav>Home</nav><h1>Hours</h1><p>It opens at nine.<script>track()</script>"


@pytest.fixture(scope="module")
def samples(tmp_path_factory):
    made = tmp_path_factory.mktemp("samples")
    subprocess.run([extractor_python(), REPOSITORY / "tests/embedder/office_samples.py"], cwd=made, check=True)
    return made


@pytest.fixture
def files(node, tmp_path, samples):
    importer = Importer(node, tmp_path / "files")
    importer.environment = extractor_variables()
    shutil.copytree(samples, importer.folder / "samples")
    return importer


def test_each_format_is_cited_and_a_bad_file_is_named(files):
    pages = (lines(700, "Trains", size=14) + lines(670, "Book early."), "", lines(700, "Keep the receipts."))
    files.write("all/travel.pdf", pdf(*pages, outline=[("Trains", 0, 715)], title="Travel", labels="0<</S/D/St 417>>"))
    files.write("all/scan.pdf", pdf(IMAGE))
    files.write("all/locked.pdf", pdf(lines(700, "a"), encrypted=True))
    files.write("all/hours.html", PAGE)
    files.write("all/~$handbook.docx", "a lock")
    for name in ("handbook.docx", "cut.docx", "plan.pptx", "items.xlsx"):
        shutil.copy(files.folder / "samples" / name, files.folder / "all")

    said = files.run("all", code=1)
    assert "3 rejected" in said
    for name, reason in [("scan.pdf", "OCR"), ("locked.pdf", "password"), ("cut.docx", "damaged")]:
        assert reason in next(line for line in said.splitlines() if line.startswith(f"rejected all/{name}"))

    def cited(question):
        found = files.client.ok("POST", f"/collections/{files.collection}/query", {"text": question, "limit": 1})
        return tuple(found["results"][0]["payload"].get(name) for name in ("file_path", "title", "page", "heading"))

    assert cited("receipts") == ("all/travel.pdf", "Travel", 3, "Trains")
    assert [point["payload"].get("page_label") for point in files.points().values()].count("419") == 1
    assert cited("opens at nine") == ("all/hours.html", "Café", None, "Hours")
    assert cited("sunny") == ("all/handbook.docx", "Handbook", None, "Leave > Steps")
    assert cited("grow slowly")[::2] == ("all/plan.pptx", 1)
    assert cited("loose tea")[::3] == ("all/items.xlsx", "Items")
    assert Library(files.client, files.collection).get("all/hours.html")["text"] == "# Hours\n\nIt opens at nine."


def test_a_sheet_that_is_named_alone_is_a_table(files):
    files.run("samples/items.xlsx", "--text-field", "name", "--allow-rejects")
    assert 'Tea, "grün"\nloose' in [point["payload"]["content"] for point in files.points().values()]
    said = files.run("samples/two.xlsx", code=2)
    assert "--sheet" in said and "Prices" in said
    files.run("samples/two.xlsx", "--sheet", "Items", "--text-field", "name", "--allow-rejects")
    assert "--sheet is for" in files.load("a.csv", "text\nbee\n", "--sheet", "Items", code=2)


def test_a_folder_of_records_and_documents_needs_a_choice(files):
    files.write("set/a.csv", "text\nbee\n")
    files.write("set/about.html", PAGE)
    assert "--format csv|documents" in files.run("set", code=2) and files.facts() is None
    assert "about.html" in files.run("set", "--format", "csv") and len(files.points()) == 1
