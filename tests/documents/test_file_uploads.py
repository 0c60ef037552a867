"""Files become documents over REST, with the real extractor."""

import hashlib
import json
import subprocess
import urllib.parse

import pytest

from document_library import Library, prose
from extractor import extractor_python
from extractor_service import ExtractorService
from model_server import providers_setting
from node import built
from tiny_pdf import IMAGE, lines, pdf
from upload_form import UPLOAD_FORM, upload_form

MANUAL = pdf(lines(700, "Workers fan the hive."), lines(700, "Scouts dance for a site."), title="Hive manual")
WRITE_OFFICE_FILES = """
import docx, openpyxl, pptx
text = docx.Document(); text.add_paragraph("Drones leave in autumn."); text.save("a.docx")
deck = pptx.Presentation()
deck.slides.add_slide(deck.slide_layouts[0]).shapes.title.text = "Drones"; deck.save("a.pptx")
book = openpyxl.Workbook(); book.active.append(["Drones", 200]); book.save("a.xlsx")
"""


@pytest.fixture(scope="module")
def extractor(tmp_path_factory):
    with ExtractorService(tmp_path_factory.mktemp("extractor")) as service:
        yield service


@pytest.fixture
def providers(model, extractor, tmp_path):
    return lambda **fields: providers_setting(tmp_path, model.embedder(chunk_size=400), extractor.provider(**fields))


def put(docs, name, content, **query):
    target = f"{docs.path}/files/{urllib.parse.quote(name, safe='')}?{urllib.parse.urlencode(query)}"
    return docs.client.put(target, content)


def upload(docs, name, content, prefix="", **fields):
    body = upload_form(name, content, **{"collection_name": docs.name, **fields})
    return docs.client.post(f"{prefix}/files/upload", body, headers=UPLOAD_FORM)


@pytest.mark.parametrize("end", ["\n", "\r\n", "\r"])
def test_headings_are_found_with_any_line_end(docs, end):
    assert put(docs, "a.md", end.join(["# Hive", "", "Bees.", "", "## Wax", "", "It melts."])).status == 200
    docs.wait()
    assert [hit["payload"]["heading"] for hit in docs.points()] == ["Hive", "Hive > Wax"]


def test_a_put_can_refuse_to_replace_other_content(docs):
    def statuses(text, replace):
        document = docs.client.put(f"{docs.url('a')}?replace={replace}", {"text": text})
        return document.status, put(docs, "a.md", text, replace=replace).status

    assert statuses("Bees.", "false") == statuses("Bees.", "false") == (200, 200)
    assert statuses("Ants.", "false") == (409, 409)
    docs.wait()
    assert docs.texts() == {"a": "Bees.", "a.md": "Bees."}
    assert statuses("Ants.", "true") == (200, 200)
    docs.wait()
    assert docs.texts() == {"a": "Ants.", "a.md": "Ants."}


def test_a_pdf_becomes_a_document_with_pages(docs, model):
    answer = put(docs, "guides/hive.PDF", MANUAL, source="console", metadata='{"team": "field"}').json()
    assert answer == {"id": "guides/hive.PDF", "status": "pending", "changed": True, "chunks": 2, "chunks_to_embed": 2}
    docs.wait()
    stored = docs.get("guides/hive.PDF")
    assert (stored["hash"], stored["source"]) == (hashlib.sha256(MANUAL).hexdigest(), "console")
    assert stored["metadata"] == {"file_path": "guides/hive.PDF", "title": "Hive manual", "team": "field"}
    payloads = [hit["payload"] for hit in docs.points()]
    assert [(one["page"], one["title"]) for one in payloads] == [(1, "Hive manual"), (2, "Hive manual")]
    assert "Scouts dance" in payloads[1]["content"]
    model.take()
    again = put(docs, "guides/hive.PDF", MANUAL, source="console", metadata='{"team": "field"}').json()
    assert (again["status"], again["changed"], model.take()) == ("ready", False, [])


def test_a_second_upload_with_other_content_keeps_the_first(docs):
    second = f"README.{hashlib.sha256(b'Ants.').hexdigest()[:8]}.md"
    names = [upload(docs, "README.md", content).json()["filename"] for content in (b"Bees.", b"Ants.") * 2]
    assert names == ["README.md", second] * 2
    assert docs.texts() == {"README.md": "Bees.", second: "Ants."}
    assert docs.get(second)["metadata"] == {"file_path": second}


def test_an_upload_without_metadata_keeps_what_the_file_did_not_bring(docs):
    put(docs, "a.md", "# Bees\n\nThey dance.", metadata='{"acl": ["ann"]}')
    put(docs, "a.md", "Ants march.")
    assert docs.get("a.md")["metadata"] == {"file_path": "a.md", "acl": ["ann"]}
    put(docs, "a.md", "Ants march.", metadata="{}")
    assert docs.get("a.md")["metadata"] == {"file_path": "a.md"}


def test_office_and_html_files(docs, tmp_path):
    subprocess.run([extractor_python(), "-c", WRITE_OFFICE_FILES], cwd=tmp_path, check=True)
    (tmp_path / "a.html").write_bytes(b"Drones in a caf&eacute;<script>hidden()</script>")
    for name in ("a.docx", "a.pptx", "a.xlsx", "a.html"):
        assert put(docs, name, (tmp_path / name).read_bytes()).status == 200, name
        assert "Drones" in docs.get(name)["text"]
    assert docs.get("a.html")["text"].strip() == "Drones in a café"


def test_scanned_pages_are_a_warning(docs):
    (warning,) = put(docs, "mixed.pdf", pdf(lines(700, "Workers fan the hive."), IMAGE)).json()["warnings"]
    assert "2" in warning


def test_text_and_markdown_need_no_extractor(make_node):
    docs = Library(make_node().start().client()).create(embedding_provider="bm25")
    files = {
        "a.md": ("\ufeff# Swarms\r\n\r\nScouts dance.", "Swarms"),
        "b.md": ('---\ntitle: "Wax: a history"\n---\n# Wax\n\nIt melts.', "Wax: a history"),
        "c.txt": ("# no heading\n\nHoney keeps.", None),
    }
    for name, (text, title) in files.items():
        assert put(docs, name, text).json()["status"] == "ready"
        stored = docs.get(name)
        assert (stored["text"], stored["metadata"].get("title")) == (text.removeprefix("\ufeff"), title)
    put(docs, "a.md", "# Swarms\n\nScouts dance.", metadata='{"title": "Mine"}')
    assert docs.get("a.md")["metadata"] == {"file_path": "a.md", "title": "Mine"}
    refused = put(docs, "a.pdf", MANUAL)
    assert (refused.status, refused.code) == (400, "UNSUPPORTED_PROVIDER")
    assert "waggle-extract --listen" in refused.text and "embedding.providers_file" in refused.text
    assert "pdf" not in docs.client.ok("GET", "/files/config")["allowed_extensions"]


def test_a_file_without_text_is_named_and_keeps_its_earlier_version(docs):
    put(docs, "a.pdf", MANUAL)
    for name, content, reason in (
        ("a.pdf", pdf(IMAGE), "scanned"),
        ("a.pdf", pdf(lines(700, "Secret"), encrypted=True), "encrypted"),
        ("a.pdf", b"%PDF-1.4 and no more", "broken"),
        ("a.docx", b"", "broken"),
        ("a.txt", b"caf\xe9", "binary_file_rejected"),
        ("a.txt", "text".encode("utf-16-le"), "binary_file_rejected"),
        ("a.md", b" \n", "empty"),
        ("a.png", b"text", "extension_not_allowed"),
        ("md", b"text", "extension_not_allowed"),
    ):
        refused = put(docs, name, content)
        assert (refused.status, refused.json()["details"]) == (400, {"file": name, "reason": reason}), refused
        assert refused.json()["message"].startswith(f"'{name}': ")
    assert [(one["id"], one["hash"]) for one in docs.list()] == [("a.pdf", hashlib.sha256(MANUAL).hexdigest())]
    assert put(docs, "large.txt", b"bee " * (4 << 20) + b"!").status == 413


def test_wrong_options_are_refused(docs):
    for query, field in (
        ({"metadata": "[1]"}, "metadata"),
        ({"metadata": "{"}, "metadata"),
        ({"metadata": '{"file_path": "other"}'}, "metadata.file_path"),
        ({"metadata": '{"content": 1}'}, "metadata.content"),
        ({"source": "s" * 4097}, "source"),
        ({"chunk_size": "100"}, "chunk_size"),
    ):
        refused = put(docs, "a.md", "Bees dance.", **query)
        assert (refused.status, refused.json()["details"]["field"]) == (400, field), refused
    assert put(docs, "a#1.md", "Bees dance.").json()["details"]["field"] == "id"
    assert docs.list() == []


def test_the_extractor_is_asked_last_and_its_failure_is_not_the_files(make_node, model, tmp_path):
    with ExtractorService(tmp_path) as stopped:
        setting = providers_setting(tmp_path, model.embedder(), stopped.provider())
        docs = Library(make_node(setting).start().client()).create()
    assert put(Library(docs.client, "absent"), "a.pdf", MANUAL).code == "COLLECTION_NOT_FOUND"
    assert upload(Library(docs.client, "absent"), "a.pdf", MANUAL).code == "COLLECTION_NOT_FOUND"
    assert put(docs, "a.pdf", MANUAL, metadata="[]").status == 400
    failed = put(docs, "a.pdf", MANUAL)
    assert failed.status == 503 and "Extractor 'files' failed" in failed.text


def test_a_slow_file_ends_with_the_requests_deadline(make_node, providers):
    docs = Library(make_node({**providers(), "server.request_timeout_ms": "1500"}).start().client()).create()
    late = put(docs, "slow.html", b"<p>bee <b>wax</b>" * 900_000)
    assert (late.code, late.json()["details"]) == ("DEADLINE_EXCEEDED", {"file": "slow.html", "reason": "timeout"})


@pytest.mark.parametrize(
    ("second", "message"),
    [({"name": "more"}, "two providers of type extract"), ({"model": "m"}, "model does not apply to an extractor")],
)
def test_a_wrong_provider_is_refused(extractor, tmp_path, second, message):
    ((key, file),) = providers_setting(tmp_path, extractor.provider(), extractor.provider(**second)).items()
    program = built("tools/waggled/waggled")
    command = [program, "--set", f"{key}={file}", "--data-dir", tmp_path / "unused", "--check-config"]
    checked = subprocess.run(command, capture_output=True, text=True, check=False)
    assert checked.returncode != 0 and message in checked.stdout + checked.stderr


def test_quotas_and_permissions_are_those_of_a_put(start_world):
    world = start_world()
    docs, acme = Library(world.client("acme")).create(), world.users["acme"]
    assert put(Library(world.client("birch")), "a.pdf", MANUAL).code == "COLLECTION_NOT_FOUND"
    assert put(Library(world.client(world.hub.key(acme, "READ_ONLY"))), "a.pdf", MANUAL).code == "FORBIDDEN"
    world.service().ok("PUT", f"/hub/tenant/{acme}/quota", {"limits": {"vector_count": 1}})
    assert put(docs, "a.pdf", MANUAL).code == upload(docs, "a.pdf", MANUAL).code == "QUOTA_EXCEEDED"
    assert docs.list() == []


def test_every_node_of_a_cluster_takes_files(start_world):
    world = start_world(3)
    Library(world.client("acme")).create()
    for number, node in enumerate(world.cluster.nodes):
        world.node = node
        docs = Library(world.client("acme"))
        assert put(docs, f"put{number}.pdf", MANUAL).json()["chunks"] == 2
        assert upload(docs, f"form{number}.pdf", MANUAL).json()["vectors_created"] == 2


def test_vectorizers_upload_answers_when_the_file_is_searchable(docs):
    text = prose(9)
    answer = upload(docs, "bees.py", text.encode(), metadata=json.dumps({"a": 1}), chunk_size=400, chunk_overlap=0)
    shown, chunks = answer.json(), len(docs.points())
    assert chunks > 1 and shown.pop("processing_time_ms") >= 0
    assert shown == {
        "success": True,
        "filename": "bees.py",
        "collection_name": "docs",
        "chunks_created": chunks,
        "vectors_created": chunks,
        "file_size": len(text),
        "language": "python",
    }
    assert docs.texts() == {"bees.py": text}
    assert docs.get("bees.py")["metadata"] == {"file_path": "bees.py", "a": 1}
    mixed = pdf(lines(700, "Workers fan the hive."), IMAGE)
    assert upload(docs, "a.pdf", mixed).json()["warnings"]
    assert set(upload(docs, "a.pdf", mixed, "/vectorizer").json()) == {*shown, "processing_time_ms"}
    config = docs.client.ok("GET", "/files/config")
    assert {"md", "pdf", "py"} <= set(config["allowed_extensions"])
    assert config["max_file_size"] == config["max_file_size_mb"] << 20


def test_vectorizers_upload_tells_what_the_model_did_not_embed(make_node, providers, model):
    docs = Library(make_node({**providers(), "server.request_timeout_ms": "3000"}).start().client()).create()
    model.refuses = lambda text: "Wasps" in text
    assert upload(docs, "wasps.md", b"Wasps").json()["details"] == {"file": "wasps.md", "reason": "not_embedded"}
    model.stop()
    pending = upload(docs, "bees.md", b"Bees dance.").json()
    assert (pending["chunks_created"], pending["vectors_created"], len(pending["warnings"])) == (1, 0, 1)


def test_vectorizers_upload_refuses_what_it_cannot_do(docs):
    for name, content, kind in (("a.exe", b"MZ", "extension_not_allowed"), ("a.txt", b"\0", "binary_file_rejected")):
        refused = upload(docs, name, content)
        assert (refused.status, refused.json()["error_type"]) == (400, kind)
    for field, value in (
        ("chunk_size", 399),
        ("chunk_size", "-1"),
        ("chunk_overlap", 50),
        ("public_key", "k"),
        ("metadata", "3"),
        ("collection_name", ""),
        ("file", "a second one"),
    ):
        refused = upload(docs, "a.md", b"Bees dance.", **{field: value})
        assert (refused.status, refused.json()["details"]["field"]) == (400, field), refused
    whole = upload_form("a.md", b"Bees dance.", collection_name="docs")
    for length in range(0, len(whole) - 2, 7):
        assert docs.client.post("/files/upload", whole[:length], headers=UPLOAD_FORM).status == 400
    assert docs.client.post("/files/upload", {"file": "a.md"}).status == 400
    assert docs.list() == []
