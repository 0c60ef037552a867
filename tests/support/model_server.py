"""A loopback mock of an embedding endpoint and of both reranking protocols, whose calls a test can hold back."""

import http.server
import json
import threading

from embedding_server import embedding


def relevance(query, text):
    """Unlike any first stage: how often the query's last letter occurs."""
    return float(text.count(query[-1]))


class ModelServer:
    """`script`: (status, body) for the next calls. While `held`, each call waits for a permit of `go`."""

    def __init__(self):
        self.calls, self.script, self.held = [], [], False
        self.go = threading.Semaphore(0)
        owner = self

        class Handler(http.server.BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"
            disable_nagle_algorithm = True

            def do_POST(self):
                status, answer = owner.answer(
                    self.path, json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                )
                body = answer if isinstance(answer, bytes) else json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)

            def log_message(self, *_):
                pass

        self._server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self._server.block_on_close = False
        self._server.socket.listen(128)  # a request opens many connections at once
        self.url = f"http://127.0.0.1:{self._server.server_address[1]}"
        threading.Thread(target=self._server.serve_forever, args=(0.01,), daemon=True).start()

    def answer(self, path, body):
        self.calls.append(body)
        if self.held:
            self.go.acquire(timeout=120)
        if self.script:
            return self.script.pop(0)
        if path == "/v1/embeddings":
            return 200, {"data": [{"index": n, "embedding": embedding(text)} for n, text in enumerate(body["input"])]}
        texts, name = (body["texts"], "score") if path == "/rerank" else (body["documents"], "relevance_score")
        results = [{"index": n, name: relevance(body["query"], text)} for n, text in enumerate(texts)]
        results.sort(key=lambda result: -result[name])
        return 200, results if path == "/rerank" else {"results": results}

    def embedder(self, **more):
        return {"name": "small", "url": f"{self.url}/v1/embeddings", "model": "text-small", "dimension": 64, **more}

    def reranker(self, protocol="cohere", **more):
        url = self.url + ("/rerank" if protocol == "tei" else "/v1/rerank")
        return {"name": protocol, "type": "rerank", "protocol": protocol, "url": url, "model": "cross", **more}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.held = False
        self.go.release(1000)
        self._server.shutdown()
        self._server.server_close()


def providers_setting(directory, *providers):
    file = directory / "providers.json"
    file.write_text(json.dumps(providers))
    return {"embedding.providers_file": str(file)}
