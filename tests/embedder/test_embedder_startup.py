"""How the embedder finds a model and reads its settings, and what it refuses at startup."""

import hashlib
import json
import re
import socket
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import numpy as np
import pytest

from embedder_service import FOLDER, LAUNCHER, EmbedderService, embedder_environment, embedder_python
from node import REPOSITORY
from tiny_bert import (
    CONFIG,
    WEIGHTS,
    content,
    embedding,
    plain_files,
    safetensors,
    sentence_files,
    token_states,
    write_model,
)
from tools.lint.python_tools import python_tool

TEXTS = ["a B", "c d e f g h", "z " * 100]


def pooled(pool, words=18, prepare=str):
    return [pool(token_states(prepare(text).split()[:words])) for text in TEXTS]


def mean(states):
    return states.mean(0)


def prompted(prompts, pooling="mean_tokens", include_prompt=True, default=None):
    files = sentence_files(pooling, ())
    files["1_Pooling/config.json"]["include_prompt"] = include_prompt
    return files | {"config_sentence_transformers.json": {"prompts": prompts, "default_prompt_name": default}}


def after(prompt, pool=mean):
    return pooled(pool, prepare=lambda text: prompt + text)


# The files that differ from plain_files(), and the vectors of TEXTS or a part of the error.
# A name ends with the input type, if there is one. The models named "pooled-" get an ONNX file that pools by CLS.
MODELS = {
    "own-prompt.query": (prompted({"query": "q ", "document": "d "}), after("q ")),
    "own-prompt.document": (prompted({"query": "q ", "document": "d ", "passage": "p "}), after("d ")),
    "passage.document": (prompted({"corpus": "c ", "passage": "p "}), after("p ")),
    "no-input-type": (prompted({"query": "q ", "document": "d "}), pooled(mean)),
    "not-the-default.document": (prompted({"query": "q "}, default="query"), pooled(mean)),
    "left-out.query": (prompted({"query": "q u "}, include_prompt=False), after("q u ", lambda s: s[3:].mean(0))),
    "left-out.document": (prompted({"query": "q u "}, include_prompt=False), pooled(mean)),
    "left-out-max.query": (prompted({"query": "q "}, "max_tokens", False), after("q ", lambda s: s[2:].max(0))),
    "left-out-cls.query": (prompted({"query": "q "}, "cls_token", False), after("q ", lambda s: s[0])),
    "left-out-last.query": (prompted({"query": "q "}, "lasttoken", False), after("q ", lambda s: s[-1])),
    "left-out-default": (
        prompted({"p": "q "}, include_prompt=False, default="p"),
        after("q ", lambda s: s[2:].mean(0)),
    ),
    "pooled-export": ({}, pooled(lambda states: states[0], words=46)),
    "pooled-dense": (sentence_files(last=("Dense",)), pooled(lambda states: states[0])),
    "pooled-left-out.query": (prompted({"query": "q "}, include_prompt=False), after("q ", lambda s: s[2:].mean(0))),
    "plain": ({}, pooled(mean, words=46)),
    "tokenizer-limit": ({"tokenizer_config.json": {"model_max_length": 6}}, pooled(mean, words=4)),
    "limit-beyond-positions": (sentence_files(last=(), tokens_max=999), pooled(mean, words=46)),
    "cls": (sentence_files("cls_token", ()), pooled(lambda states: states[0])),
    "max": (sentence_files("max_tokens", ()), pooled(lambda states: states.max(0))),
    "last": (sentence_files("lasttoken", ()), pooled(lambda states: states[-1])),
    "lowercase-and-prompt": (
        sentence_files(last=())
        | {
            "sentence_bert_config.json": {"max_seq_length": 20, "do_lower_case": True},
            "config_sentence_transformers.json": {"prompts": {"p": "q "}, "default_prompt_name": "p"},
        },
        pooled(mean, prepare=lambda text: f"q {text}".lower()),
    ),
    "dense": (sentence_files(last=("Dense",)), "Transformer, Pooling, Dense"),
    "weighted": (sentence_files("weightedmean_tokens"), "weightedmean"),
    "no-pooling": (sentence_files() | {"1_Pooling/config.json": None}, "no 1_Pooling/config.json"),
    "no-tokenizer": ({"tokenizer.json": None}, "no tokenizer.json"),
    "no-weights": ({"model.safetensors": None}, "none of onnx/model.onnx"),
    "no-limit": ({"config.json": None}, "longest input"),
    "broken-config": ({"config.json": b"{"}, "config.json is not JSON"),
    "other-architecture": ({"config.json": CONFIG | {"model_type": "mpnet"}}, "optimum-cli"),
    "missing-layer": ({"config.json": CONFIG | {"num_hidden_layers": 3}}, "no tensor encoder.layer.2"),
    "overflow": (
        {"model.safetensors": safetensors({name: value * np.nan for name, value in WEIGHTS.items()})},
        "finite",
    ),
}


def run_python(program, *arguments):
    command = [embedder_python(), "-c", program, *arguments]
    return subprocess.check_output(command, cwd=FOLDER, env=embedder_environment(), timeout=300)


def launch(*arguments, **variables):
    command, environment = [LAUNCHER, *arguments], embedder_environment(**variables)
    return subprocess.run(command, env=environment, capture_output=True, text=True, timeout=550, check=False)


@pytest.fixture(scope="module")
def outcomes(tmp_path_factory):
    """One process loads them all, because its imports cost far more than these models."""
    root = tmp_path_factory.mktemp("models")
    program = """if True:
        import json, sys
        from pathlib import Path
        import onnx
        from waggle_embedder import bert_onnx, errors, model_files, models

        def export_with_pooling(folder):
            config = json.loads((folder / "config.json").read_text())
            states, pooled = "last_hidden_state", "sentence_embedding"
            model = onnx.load_from_string(bert_onnx.export_bert(folder / "model.safetensors", config, states))
            model.graph.initializer.append(onnx.helper.make_tensor("cls", onnx.TensorProto.INT64, [], [0]))
            model.graph.node.append(onnx.helper.make_node("Gather", [states, "cls"], [pooled], axis=1))
            model.graph.output.append(onnx.helper.make_tensor_value_info(pooled, onnx.TensorProto.FLOAT, None))
            onnx.save(model, folder / "model.onnx")

        for folder in map(Path, sys.argv[2:]):
            if folder.name.startswith("pooled-"):
                export_with_pooling(folder)
            input_type = folder.suffix[1:] or None
            try:
                model = models.Embedder(model_files.locate(str(folder)))
                batch = model.tokenize([model.prepare(text, input_type) for text in json.loads(sys.argv[1])])
                print(model.run(batch, model.unpooled_tokens(input_type)).tolist())
            except errors.ModelError as error:
                print(json.dumps(str(error)))
    """
    folders = [write_model(root / name, plain_files() | files) for name, (files, _) in MODELS.items()]
    return dict(
        zip(MODELS, map(json.loads, run_python(program, json.dumps(TEXTS), *folders).splitlines()), strict=True)
    )


@pytest.mark.parametrize("name", MODELS)
def test_a_model_runs_by_its_settings_or_is_refused(outcomes, name):
    expected = MODELS[name][1]
    if isinstance(expected, str):
        assert expected in outcomes[name]
    else:
        np.testing.assert_allclose(outcomes[name], expected, atol=1e-4)


class MockHub(BaseHTTPRequestHandler):
    """The Hugging Face Hub's routes for a model's description and its files."""

    COMMIT = "c0ffee" * 6 + "0123"

    def do_GET(self):
        self.wfile.write(self.do_HEAD())

    def do_HEAD(self):
        self.server.paths.append(self.path)
        answers, commits = {}, self.server.commits
        for name, (card, files) in self.server.repositories.items():
            siblings = [{"rfilename": file} for file in files]
            for revision, commit in [("main", self.COMMIT), *([(commits[name],) * 2] if name in commits else [])]:
                about = {"id": name, "sha": commit, "cardData": card, "siblings": siblings}
                answers[f"/api/models/{name}/revision/{revision}"] = about
                answers |= {f"/{name}/resolve/{commit}/{file}": value for file, value in files.items()}
        body = content(answers.get(self.path, {}))
        self.send_response(self.server.failure or (200 if self.path in answers else 404))
        self.send_header("X-Repo-Commit", next((each for each in commits.values() if each in self.path), self.COMMIT))
        self.send_header("ETag", f'"{hashlib.sha256(body).hexdigest()}"')
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        return body


@pytest.fixture
def hub(tmp_path):
    with ThreadingHTTPServer(("127.0.0.1", 0), MockHub) as server:
        server.paths, server.repositories, server.failure = [], {}, None
        server.commits = {}  # An earlier commit of a repository, beside that of its main branch.
        server.variables = {
            "HF_ENDPOINT": f"http://127.0.0.1:{server.server_port}",
            "HF_HUB_CACHE": str(tmp_path / "hub"),
            "HF_ASSETS_CACHE": str(tmp_path / "assets"),
            "HF_HOME": str(tmp_path),
            "HF_HUB_OFFLINE": "0",
            # More than the Hub's client can wait for a connection.
            "HF_HUB_ETAG_TIMEOUT": "3000000",
            "HF_HUB_DOWNLOAD_TIMEOUT": "3000000",
        }
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_an_onnx_copy_gets_its_originals_settings_and_restarts_without_the_hub(hub, tmp_path):
    export = """if True:
        import json, sys
        from waggle_embedder.bert_onnx import export_bert
        sys.stdout.buffer.write(export_bert(sys.argv[1], json.loads(sys.argv[2]), "last_hidden_state"))
    """
    copy = plain_files()
    weights = write_model(tmp_path / "source", copy) / "model.safetensors"
    copy |= {"onnx/model.onnx": run_python(export, weights, json.dumps(CONFIG)), "model.safetensors": b"unused"}
    hub.repositories["copies/letters"] = ({"library_name": "transformers.js", "base_model": "makers/letters"}, copy)
    hub.repositories["makers/letters"] = ({}, plain_files() | sentence_files())
    home = tmp_path / "home"
    home.mkdir()
    for is_first in (True, False):
        hub.paths.clear()
        options = ["--model", "copies/letters", "--no-reranker"]
        with EmbedderService(tmp_path, *options, **hub.variables, HOME=str(home), XDG_CACHE_HOME=str(home)) as service:
            np.testing.assert_allclose(service.embed(TEXTS), [embedding(text) for text in TEXTS], atol=1e-4)
            client = service.client()
            names = ("copies/letters", "letters", "makers/letters")
            assert [client.post("/v1/embeddings", {"input": "a", "model": n}).status for n in names] == [200, 200, 404]
            assert "--no-reranker" in client.post("/rerank", {"query": "a", "texts": ["b"]}).text
        assert bool(hub.paths) == is_first
        assert not [path for path in hub.paths if "safetensors" in path]
    assert not list(home.iterdir()), "ONNX Runtime's telemetry keeps a device id there"


def test_the_default_models_stay_at_their_commits_and_run_offline_at_either_precision(hub):
    program = """if True:
        import json
        from waggle_embedder import model_files, quantization
        print(json.dumps([model_files.PINNED_COMMITS, quantization.processor_gains_from_int8()]))
    """
    hub.commits, gains = json.loads(run_python(program))
    copy, original, reranker = hub.commits
    card = {"library_name": "transformers.js", "base_model": original}
    hub.repositories[copy] = (card, plain_files() | {"onnx/model.onnx": b"unused"})
    del hub.repositories[copy][1]["model.safetensors"]
    hub.repositories[original] = ({}, plain_files() | sentence_files())
    hub.repositories[reranker] = ({}, plain_files())

    def precisions(*options, **variables):
        done = launch("--check", *options, **hub.variables | variables)
        assert done.returncode == 0, done.stderr
        return re.findall(r"precision (\w+)", done.stderr)

    default, other = ("int8", "float32") if gains else ("float32", "int8")
    assert precisions() == [default, default]
    assert all(any(commit in path for commit in hub.commits.values()) for path in hub.paths)
    assert precisions("--precision", other, HF_HUB_OFFLINE="1") == [other, other]
    assert precisions("--reranker", f"{reranker}@main") == [default, "float32"]


def test_an_unknown_model_ends_the_process(hub):
    done = launch("--check", "--model", "makers/none", **hub.variables)
    assert done.returncode == 78
    assert "cannot load model 'makers/none': it is not a folder" in done.stderr


def test_an_outage_of_the_hub_has_a_status_after_which_systemd_restarts(hub):
    hub.failure = 503
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        for endpoint in (f"http://127.0.0.1:{deaf.getsockname()[1]}", hub.variables["HF_ENDPOINT"]):
            done = launch("--check", "--model", "makers/letters", **hub.variables | {"HF_ENDPOINT": endpoint})
            assert done.returncode == 75, done.stderr
    assert "\nRestartPreventExitStatus=2 78\n" in (REPOSITORY / "deploy/systemd/waggle-embedder.service.in").read_text()


def test_other_addresses_need_a_key(tmp_path):
    done = launch("--check", "--model", tmp_path, "--host", "0.0.0.0")
    assert done.returncode == 2
    assert "needs --api-key-file" in done.stderr


def test_the_launcher_does_not_clear_a_directory_of_other_files(tmp_path):
    folder = write_model(tmp_path / "mine", {"notes": b"keep"})
    done = launch("--install", EMBEDDER_VENV=str(folder))
    assert done.returncode == 1
    assert "not a virtual environment" in done.stderr
    assert (folder / "notes").read_bytes() == b"keep"


@pytest.mark.full
def test_the_pins_are_complete_and_the_types_hold_against_them():
    subprocess.run([embedder_python(), "-m", "pip", "check"], check=True, timeout=300)
    options = ["--config-file=mypy.ini", f"--python-executable={embedder_python()}", "--explicit-package-bases"]
    command = [python_tool("mypy"), *options, "--cache-dir=build/embedder/mypy-cache", "tools/embedder/waggle_embedder"]
    subprocess.run(command, cwd=REPOSITORY, check=True, timeout=550)
