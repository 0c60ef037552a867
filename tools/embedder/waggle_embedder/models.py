"""The embedding model and the reranker. Both are immutable once loaded, and any thread may call them."""

from abc import ABC, abstractmethod
from collections.abc import Sequence
from typing import Any

import numpy as np
import onnxruntime
import tokenizers
from numpy.typing import NDArray

from .errors import ModelError
from .model_files import ModelFiles
from .model_settings import architecture_tokens_max, embedding_settings

Floats = NDArray[np.float32]
Integers = NDArray[np.int64]
# A text, or a query and a document.
Input = str | tuple[str, str]

ONNX_FILES = ("onnx/model.onnx", "model.onnx")


def onnx_graph(files: ModelFiles, output: str) -> str | bytes:
    """The path of the model's ONNX file, or else an export of its weights."""
    for name in ONNX_FILES:
        if path := files.find(name):
            files.find(f"{name}_data")  # Large models keep their weights beside the graph.
            return str(path)
    weights = files.find("model.safetensors")
    if weights is None:
        raise ModelError(f"it has none of {', '.join(ONNX_FILES)} and model.safetensors")
    from .bert_onnx import export_bert  # Its imports are slow, and most models do not need them.

    return export_bert(weights, files.json("config.json") or {}, output)


class Model(ABC):
    """A tokenizer and a transformer. One call uses one core; the worker pool provides the parallelism."""

    def __init__(self, files: ModelFiles, tokens_max: int, outputs: Sequence[str]) -> None:
        self.name = files.name
        self.tokens_max = tokens_max
        tokenizers.set_max_threads(1)
        tokenizer = tokenizers.Tokenizer.from_file(files.require("tokenizer.json"))
        tokenizer.padding = None
        tokenizer.truncation = tokenizers.Truncation(tokens_max)
        self._tokenizer = tokenizer.compile()
        self._pad_id = (files.json("config.json") or {}).get("pad_token_id") or 0

        options = onnxruntime.SessionOptions()
        options.intra_op_num_threads = 1
        options.enable_mem_pattern = False  # It would keep a plan for every shape of batch.
        graph = onnx_graph(files, outputs[0])
        self._session = onnxruntime.InferenceSession(graph, options, providers=["CPUExecutionProvider"])
        self._inputs = [each.name for each in self._session.get_inputs()]
        if unknown := set(self._inputs) - {"input_ids", "token_type_ids", "attention_mask"}:
            raise ModelError(f"its ONNX graph needs inputs that are not supported: {', '.join(sorted(unknown))}")
        offered = [each.name for each in self._session.get_outputs()]
        self._output = [name for name in outputs if name in offered][:1]
        if not self._output:
            raise ModelError(f"its ONNX graph has no output {outputs[0]}, only {', '.join(offered)}")

    def tokenize(self, inputs: Sequence[Input]) -> list[tokenizers.Encoding]:
        return [self._tokenizer.encode(each) for each in inputs]

    def fits(self, inputs: Sequence[Input]) -> list[bool]:
        """Whether each input is read whole."""
        one_more = tokenizers.Truncation(self.tokens_max + 1)
        return [len(self._tokenizer.encode(each, truncation=one_more)) <= self.tokens_max for each in inputs]

    def run(self, batch: Sequence[tokenizers.Encoding]) -> Floats:
        """One row for each encoding."""
        ids = np.full((len(batch), max(1, *map(len, batch))), self._pad_id, np.int64)
        types, mask = np.zeros_like(ids), np.zeros_like(ids)
        for row, encoding in enumerate(batch):
            ids[row, : len(encoding)] = encoding.ids
            types[row, : len(encoding)] = encoding.type_ids
            mask[row, : len(encoding)] = 1
        feed = {"input_ids": ids, "token_type_ids": types, "attention_mask": mask}
        (output,) = self._session.run(self._output, {name: feed[name] for name in self._inputs})
        rows = self._reduce(output.astype(np.float32, copy=False), mask)
        if not np.isfinite(rows).all():
            raise ModelError("its output is not finite")
        return rows

    @abstractmethod
    def _reduce(self, output: Floats, mask: Integers) -> Floats: ...

    def describe(self) -> dict[str, Any]:
        return {"model": self.name, "max_tokens": self.tokens_max}


class Embedder(Model):
    def __init__(self, files: ModelFiles) -> None:
        self._settings = embedding_settings(files)
        super().__init__(files, self._settings.tokens_max, ("last_hidden_state", "token_embeddings"))
        self.dimension: int = self.run(self.tokenize(["a"])).shape[1]

    def prepare(self, text: str) -> str:
        """What sentence-transformers does to a text before the tokenizer sees it."""
        text = (self._settings.prompt + text).strip()
        return text.lower() if self._settings.lowercase else text

    def _reduce(self, output: Floats, mask: Integers) -> Floats:
        lengths = np.maximum(mask.sum(axis=1), 1)
        pooled: Floats
        match self._settings.pooling:
            case "cls":
                pooled = output[:, 0]
            case "lasttoken":
                pooled = output[np.arange(len(output)), lengths - 1]
            case "max":
                pooled = np.where(mask[:, :, None] == 1, output, -1e9).max(axis=1)
            case _:
                pooled = np.einsum("btd,bt->bd", output, (mask / lengths[:, None]).astype(np.float32))
        if self._settings.normalize:
            pooled = pooled / np.maximum(np.linalg.norm(pooled, axis=1, keepdims=True), 1e-12)
        # A view would keep the states of all the batch's tokens alive.
        return pooled.copy()

    def describe(self) -> dict[str, Any]:
        details = {"pooling": self._settings.pooling, "normalized": self._settings.normalize}
        return {**super().describe(), "dimension": self.dimension, **details}


class Reranker(Model):
    """A cross-encoder. The row of a query and a document is one logit."""

    def __init__(self, files: ModelFiles) -> None:
        super().__init__(files, architecture_tokens_max(files), ("logits",))
        shape = self.run(self.tokenize([("a", "b")])).shape
        if shape != (1, 1):
            raise ModelError(f"it gives {np.prod(shape)} scores for a pair of texts, and a reranker gives one")

    def _reduce(self, output: Floats, mask: Integers) -> Floats:
        return output
