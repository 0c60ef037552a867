"""Every SDK's `put_file`, bodies of `request` that are not JSON, and listings by metadata."""

import hashlib
import json
from urllib.parse import parse_qsl, urlsplit

import pytest

from extractor_service import ExtractorService
from model_server import providers_setting
from node import Node
from scripted_http import response
from tiny_pdf import IMAGE, lines, pdf

TEXT = '# Wax\n\nWorkers build the "comb" at 35 °C.\n'


@pytest.fixture(scope="module")
def running(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as node:
        yield node.start()


@pytest.fixture
def plain(running):
    """A plain HTTP client of a node with the empty collection `c`."""
    client = running.client()
    client.delete("/collections/c")
    client.ok("POST", "/collections", {"name": "c", "embedding_provider": "none"})
    return client


@pytest.fixture
def url(running, plain):
    return f"http://127.0.0.1:{running.port}"


@pytest.fixture
def file(tmp_path):
    def write(content):
        (tmp_path / "file").write_bytes(content)
        return str(tmp_path / "file")

    return write


def texts(plain):
    ids = [each["id"] for each in plain.ok("GET", "/collections/c/documents")["documents"]]
    return {id: plain.ok("GET", f"/collections/c/documents/{id}?with_text=true")["text"] for id in ids}


def test_a_file_becomes_a_document(sdk, url, file):
    sdk.connect(url)
    # UTF-16 is no valid UTF-8, so it does not survive an SDK that takes the bytes for text.
    content, id, metadata = TEXT.encode("utf-16"), "hive/50% é?.md", {"someKey": 2**63 - 1, "other_key": "a&b"}
    metadata["readers"] = [f"reader-{n}@hive.example" for n in range(2000)]  # More than a URL holds.
    call = {"collection": "c", "id": id, "file": file(content)}
    put = sdk.ok("put_file", **call, metadata=metadata, source="a b")
    assert put == {"id": id, "status": "ready", "changed": True, "chunks": 1, "chunks_to_embed": 0, "warnings": []}
    found = sdk.ok("get_document", collection="c", id=id)
    assert (found["text"], found["hash"], found["source"]) == (TEXT, hashlib.sha256(content).hexdigest(), "a b")
    assert found["metadata"] == {"file_path": id, "title": "Wax", **metadata}

    file(b"Other words")
    sdk.fails("Conflict", "put_file", **call, replace=False)
    assert sdk.ok("put_file", **call)["changed"]
    assert sdk.ok("get_document", collection="c", id=id)["metadata"] == {"file_path": id, **metadata}
    refusal = sdk.fails("InvalidRequest", "put_file", **call | {"id": "a.exe"})
    assert refusal["details"] == {"file": "a.exe", "reason": "extension_not_allowed"}
    sdk.fails("Argument", "put_file", **call | {"id": ""})


def test_a_file_is_sent_again_after_a_wait_and_brings_its_warnings(sdk, serve, file):
    full = response({"code": "QUEUE_FULL", "message": "Full"}, 429)
    room = response({"documents": 0, "chunks": 0, "failed": 0, "chunks_max": 100})
    put = {"id": "a.pdf", "status": "pending", "changed": True, "chunks": 2, "chunks_to_embed": 2, "warnings": ["Scan"]}
    server = serve(full, room, response(put))
    sdk.connect(server.url, retries=0)
    assert sdk.ok("put_file", collection="c", id="a.pdf", file=file(b"[1, 2]"), request_id="r") == put
    first, _, second = server.requests
    for request in (first, second):
        assert (request.method, urlsplit(request.path).path) == ("PUT", "/collections/c/files/a.pdf")
        assert (request.content, request.headers["X-Waggle-Request-Id"]) == (b"[1, 2]", "r")
        assert request.headers["Content-Type"] == "application/octet-stream"
        assert "metadata" not in dict(parse_qsl(urlsplit(request.path).query))


@pytest.fixture(scope="module")
def extractor(tmp_path_factory):
    with ExtractorService(tmp_path_factory.mktemp("extractor")) as service:
        yield service


@pytest.mark.full
def test_a_pdf_with_a_page_without_text_has_a_warning(sdk, make_node, extractor, tmp_path, file):
    node = make_node(providers_setting(tmp_path, extractor.provider())).start()
    sdk.connect(f"http://127.0.0.1:{node.port}")
    sdk.ok("create_collection", name="c", embedding_provider="none")
    content = pdf(lines(700, "Workers fan the hive."), IMAGE)
    warnings = sdk.ok("put_file", collection="c", id="a.pdf", file=file(content))["warnings"]
    assert warnings and warnings == node.client().put("/collections/c/files/b.pdf", content).json()["warnings"]
    assert "Workers fan the hive." in sdk.ok("get_document", collection="c", id="a.pdf")["text"]


def test_documents_are_listed_by_their_metadata(sdk, url):
    sdk.connect(url)
    documents = [{"id": f"d{n}", "text": "wax", "metadata": {"hiveName": f"h&{n % 2}", "n_th": n}} for n in range(6)]
    sdk.ok("put_documents", collection="c", documents=documents)
    odd = {"must": [{"key": "hiveName", "match": {"value": "h&1"}}]}
    found = sdk.ok("list_documents", collection="c", page_size=2, filter=odd, with_metadata=True)
    assert [(each["id"], each["metadata"]) for each in found] == [(d["id"], d["metadata"]) for d in documents[1::2]]
    page = sdk.ok("page_documents", collection="c", filter={"must_not": odd["must"]})["documents"]
    assert [(each["id"], each.get("metadata")) for each in page] == [("d0", None), ("d2", None), ("d4", None)]
    found = sdk.ok("list_documents", collection="c", page_size=2, order_by="hiveName", descending=True)
    assert [each["id"] for each in found] == ["d1", "d3", "d5", "d0", "d2", "d4"]


def test_a_string_is_sent_as_it_is(sdk, url, plain):
    sdk.connect(url)
    sdk.ok("request", method="PUT", path="/collections/c/files/a.md", body=TEXT)
    sdk.ok("request", method="PUT", path="/collections/c/documents/b", body=json.dumps({"text": TEXT}))
    assert texts(plain) == {"a.md": TEXT, "b": TEXT}


def test_python_sends_every_form_of_bytes_and_refuses_what_is_ambiguous(python_sdk, url, plain, file):
    program = f"""
import io, pathlib
from waggle_client import Client

client, path = Client({url!r}), pathlib.Path({file(TEXT.encode())!r})
data = path.read_bytes()
for n, content in enumerate([data, bytearray(data), memoryview(data), path, path.open("rb"), io.BytesIO(data)]):
    client.put_file("c", f"file{{n}}.md", content)
for n, body in enumerate([data, bytearray(data), memoryview(data)]):
    client.request("PUT", f"/collections/c/files/body{{n}}.md", body)
for call in [
    lambda: client.put_file("c", "no.md", str(path)),
    lambda: client.put_file("c", "no.md", path.open()),
    lambda: client.request("PUT", "/collections/c/files/no.md", path),
]:
    try:
        call()
    except ValueError:
        print("refused")
"""
    assert python_sdk.run(python_sdk.example[0], "-c", program).split() == ["refused"] * 3
    assert list(texts(plain).values()) == [TEXT] * 9


def test_typescript_sends_every_form_of_bytes_and_refuses_what_it_would_lose(typescript_sdk, url, plain, file):
    program = """
        import { createReadStream, readFileSync } from "node:fs";
        import { Client } from "waggle-client";

        const client = new Client(process.env.WAGGLE_URL);
        const data = readFileSync(process.env.FILE);
        const forms = () => [data, new Uint8Array(data).buffer, new DataView(data.buffer, data.byteOffset, data.length),
                             new Blob([data]), new Blob([data]).stream(), createReadStream(process.env.FILE)];
        const put = (name, body) => client.request("PUT", `/collections/c/files/${name}.md`, { body });
        for (const [n, content] of forms().entries()) await client.putFile("c", `file${n}.md`, content);
        for (const [n, body] of forms().entries()) await put(`body${n}`, body);
        const where = { hive: 1 };
        for (const call of [
          () => client.putFile("c", "no.md", process.env.FILE),
          () => client.putFile("c", "no.md", data, { meta: {} }),
          () => put("no", new FormData()),
          () => put("no", Promise.resolve(data)),
          () => client.putDocument("c", { id: "no", text: "wax", metadata: { readers: new Set(["ada"]) } }),
          () => client.page("c", { where }),
          () => client.scroll("c", { where }).next(),
          () => client.pageDocuments("c", { where }),
          () => client.listDocuments("c", { where }).next(),
        ]) console.log(await call().then(() => "sent", (error) => error.name));
    """
    output = typescript_sdk.run("node", "--input-type=module", "-e", program, WAGGLE_URL=url, FILE=file(TEXT.encode()))
    assert output.split() == ["TypeError"] * 9
    assert list(texts(plain).values()) == [TEXT] * 12


@pytest.mark.full
def test_go_sends_a_reader_and_reports_one_that_fails(go_sdk, url, plain):
    program = """
        package main

        import ("context"; "errors"; "fmt"; "io"; "os"; "strings"; "testing/iotest"; "waggle.example/waggle")

        func main() {
            ctx := context.Background()
            client, _ := waggle.New([]string{os.Getenv("WAGGLE_URL")})
            request := waggle.RequestOptions{Body: strings.NewReader("wax")}
            _, err := client.Request(ctx, "PUT", "/collections/c/files/a.md", request)
            cut := io.MultiReader(strings.NewReader("wax"), iotest.ErrReader(io.ErrClosedPipe))
            _, failure := client.PutFile(ctx, "c", "no.md", cut, waggle.FileOptions{})
            fmt.Print(err, errors.Is(failure, waggle.ErrArgument), errors.Is(failure, io.ErrClosedPipe))
        }
    """
    assert go_sdk.run(*go_sdk.compile("bodies", program), WAGGLE_URL=url) == "<nil> true true"
    assert texts(plain) == {"a.md": "wax"}


@pytest.mark.full
def test_rust_puts_a_slice_and_refuses_a_string_as_json(rust_sdk, url, plain):
    program = """
        use waggle_client::{Client, FileOptions, Options, Request};

        fn main() -> waggle_client::Result<()> {
            let client = Client::new(std::env::var("WAGGLE_URL"), Options::default())?;
            client.put_file("c", "a.md", "wax".as_bytes(), &FileOptions::default())?;
            print!("{:?}", Request::new("PUT", "/collections/c/files/no.md")?.json(&"wax").err().map(|e| e.kind()));
            Ok(())
        }
    """
    assert rust_sdk.run(*rust_sdk.compile("bodies", program), WAGGLE_URL=url) == "Some(Argument)"
    assert texts(plain) == {"a.md": "wax"}


@pytest.mark.full
def test_csharp_sends_every_form_of_bytes(csharp_sdk, url, plain):
    program = """
        using Waggle;

        using var client = new WaggleClient([Environment.GetEnvironmentVariable("WAGGLE_URL")!]);
        var data = "wax"u8.ToArray();
        object[] bodies = [data, data.AsMemory(), new ReadOnlyMemory<byte>(data), new ArraySegment<byte>(data),
                           new MemoryStream(data), new ByteArrayContent(data)];
        foreach (var (n, body) in bodies.Index())
        {
            try
            {
                await client.RequestAsync(HttpMethod.Put, $"/collections/c/files/{n}.md", new() { Body = body });
            }
            catch (ArgumentException)
            {
                Console.Write($"refused {n}");
            }
        }
    """
    assert csharp_sdk.run(*csharp_sdk.compile("bodies", program), WAGGLE_URL=url) == "refused 5"
    assert list(texts(plain).values()) == ["wax"] * 5
