"""The embedding model and the reranker. Both are immutable once loaded, and any thread may call them."""

import bisect
from abc import ABC, abstractmethod
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import numpy as np
import onnxruntime
import tokenizers
from numpy.typing import NDArray

from .bert_onnx import Feed, export_bert, export_int8_bert
from .errors import ModelError
from .model_files import ModelFiles
from .model_settings import architecture_tokens_max, embedding_settings
from .quantization import Precision, processor_gains_from_int8

Floats = NDArray[np.float32]
Integers = NDArray[np.int64]
# A text, or a query and a document.
Input = str | tuple[str, str]

ONNX_FILES = ("onnx/model.onnx", "model.onnx")
WEIGHTS_FILE = "model.safetensors"
TOKEN_OUTPUTS = ("last_hidden_state", "token_embeddings")
# An export of a whole sentence-transformers model has the result of all its modules in this output.
POOLED_OUTPUT = "sentence_embedding"
SAMPLE_TEXT = "A colony of bees makes about 30 kg of honey a year. Why? In winter, it has no other food (see page 12)."


def default_precision(files: ModelFiles) -> Precision:
    """What rounding costs depends on the weights, so only those that were measured get it unasked."""
    return "int8" if files.is_pinned and processor_gains_from_int8() else "float32"


def published_graph(files: ModelFiles) -> Path | None:
    for name in ONNX_FILES:
        if path := files.find(name):
            files.find(f"{name}_data")  # Large models keep their weights beside the graph.
            return path
    return None


def exported_graph(files: ModelFiles, output: str, precision: Precision, sample: Feed) -> bytes:
    weights = files.find(WEIGHTS_FILE) or (files.original() or files).find(WEIGHTS_FILE)
    if weights is None and precision == "int8":
        raise ModelError(f"it has no {WEIGHTS_FILE}, which int8 needs; leave out --precision")
    if weights is None:
        raise ModelError(f"it has none of {', '.join(ONNX_FILES)} and {WEIGHTS_FILE}")
    config = files.json("config.json") or {}
    if precision == "int8":
        return export_int8_bert(weights, config, output, sample)
    return export_bert(weights, config, output)


def open_session(files: ModelFiles, output: str, precision: Precision, sample: Feed) -> onnxruntime.InferenceSession:
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    options.enable_mem_pattern = False  # It would keep a plan for every shape of batch.
    # A pinned model needs the same files at both precisions, so an image runs offline on another processor.
    graph: Path | bytes | None = published_graph(files) if precision == "float32" and not files.is_pinned else None
    if graph is None:
        graph = exported_graph(files, output, precision, sample)
        # The export has chosen its operators, and the optimizer would fuse some into slower ones.
        options.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_DISABLE_ALL
    return onnxruntime.InferenceSession(graph, options, providers=["CPUExecutionProvider"])


class Model(ABC):
    """A tokenizer and a transformer. One call uses one core; the worker pool provides the parallelism."""

    # What int8 is calibrated on. Changing it changes every vector slightly.
    sample: Input

    def __init__(
        self,
        files: ModelFiles,
        precision: Precision | None,
        tokens_max: int,
        outputs: Sequence[str],
        preferred: str | None = None,
    ) -> None:
        """It reads the output `preferred` if the graph has it, and otherwise the first of `outputs` that it has."""
        self.name = files.name
        self.precision = precision or default_precision(files)
        self.tokens_max = tokens_max
        tokenizers.set_max_threads(1)
        tokenizer = tokenizers.Tokenizer.from_file(files.require("tokenizer.json"))
        tokenizer.padding = None
        tokenizer.truncation = tokenizers.Truncation(tokens_max)
        self._tokenizer = tokenizer.compile()
        self._pad_id = (files.json("config.json") or {}).get("pad_token_id") or 0

        self._session = open_session(files, outputs[0], self.precision, self._feed(self.tokenize([self.sample])))
        self._inputs = [each.name for each in self._session.get_inputs()]
        self.accepts_padding = "attention_mask" in self._inputs
        if unknown := set(self._inputs) - {"input_ids", "token_type_ids", "attention_mask"}:
            raise ModelError(f"its ONNX graph needs inputs that are not supported: {', '.join(sorted(unknown))}")
        offered = [each.name for each in self._session.get_outputs()]
        self._output = [name for name in (preferred, *outputs) if name in offered][:1]
        if not self._output:
            raise ModelError(f"its ONNX graph has no output {outputs[0]}, only {', '.join(offered)}")

    def tokenize(self, inputs: Sequence[Input]) -> list[tokenizers.Encoding]:
        return [self._tokenizer.encode(each) for each in inputs]

    def fits(self, inputs: Sequence[Input]) -> list[bool]:
        """Whether each input is read whole."""
        one_more = tokenizers.Truncation(self.tokens_max + 1)
        return [len(self._tokenizer.encode(each, truncation=one_more)) <= self.tokens_max for each in inputs]

    def run(self, batch: Sequence[tokenizers.Encoding], unpooled_tokens: int = 0) -> Floats:
        """One row for each encoding. The model reads the first `unpooled_tokens`, but pooling leaves them out.

        The encodings must have the same length, unless the model `accepts_padding`.
        """
        feed = self._feed(batch)
        (output,) = self._session.run(self._output, {name: feed[name] for name in self._inputs})
        mask = feed["attention_mask"]
        mask[:, :unpooled_tokens] = 0
        rows = self._reduce(output.astype(np.float32, copy=False), mask)
        if not np.isfinite(rows).all():
            raise ModelError("its output is not finite")
        return rows

    def _feed(self, batch: Sequence[tokenizers.Encoding]) -> Feed:
        ids = np.full((len(batch), max(1, *map(len, batch))), self._pad_id, np.int64)
        types, mask = np.zeros_like(ids), np.zeros_like(ids)
        for row, encoding in enumerate(batch):
            ids[row, : len(encoding)] = encoding.ids
            types[row, : len(encoding)] = encoding.type_ids
            mask[row, : len(encoding)] = 1
        return {"input_ids": ids, "token_type_ids": types, "attention_mask": mask}

    @abstractmethod
    def _reduce(self, output: Floats, mask: Integers) -> Floats: ...

    def describe(self) -> dict[str, Any]:
        return {"model": self.name, "precision": self.precision, "max_tokens": self.tokens_max}


class Embedder(Model):
    sample = SAMPLE_TEXT

    def __init__(self, files: ModelFiles, precision: Precision | None = None) -> None:
        self._settings = embedding_settings(files)
        # A graph's own pooling cannot be told where the prompt ends.
        leaves_out_prompts = not self._settings.pools_prompt and any(self._settings.prompts.values())
        preferred = None if leaves_out_prompts else POOLED_OUTPUT
        super().__init__(files, precision, self._settings.tokens_max, TOKEN_OUTPUTS, preferred)
        self._pooling = POOLED_OUTPUT if self._output == [POOLED_OUTPUT] else self._settings.pooling
        if self._settings.unsupported and self._pooling != POOLED_OUTPUT:
            remedy = "" if leaves_out_prompts else f", unless its ONNX graph has the output {POOLED_OUTPUT}"
            raise ModelError(self._settings.unsupported + remedy)
        self._unpooled_tokens = self._prompt_lengths(files) if leaves_out_prompts else {}
        (vector,) = self.run(self.tokenize(["a"]))
        self.dimension = len(vector)
        self._is_normalized = bool(abs(np.linalg.norm(vector) - 1) < 1e-3)

    def prepare(self, text: str, input_type: str | None = None) -> str:
        """What sentence-transformers does to a text before the tokenizer sees it."""
        text = (self._settings.prompts.get(input_type, "") + text).strip()
        return text.lower() if self._settings.lowercase else text

    def unpooled_tokens(self, input_type: str | None) -> int:
        return self._unpooled_tokens.get(input_type, 0)

    def _prompt_lengths(self, files: ModelFiles) -> dict[str | None, int]:
        """As sentence-transformers counts them: with the special tokens before a prompt, but not the one after it."""
        added = files.json("tokenizer.json").get("added_tokens") or []
        special = {token["id"] for token in added if token.get("special")} | set(self._tokenizer.encode("").ids)
        lengths = {}
        for input_type, prompt in self._settings.prompts.items():
            if prompt and (ids := list(self._tokenizer.encode(self.prepare("", input_type)).ids)):
                lengths[input_type] = len(ids) - (ids[-1] in special)
        return lengths

    def _reduce(self, output: Floats, mask: Integers) -> Floats:
        lengths = np.maximum(mask.sum(axis=1), 1)
        pooled: Floats
        match self._pooling:
            case "sentence_embedding":
                pooled = output
            case "cls":
                pooled = output[:, 0]
            case "lasttoken":
                pooled = output[np.arange(len(output)), mask.argmax(axis=1) + lengths - 1]
            case "max":
                pooled = np.where(mask[:, :, None] == 1, output, -1e9).max(axis=1)
            case _:
                pooled = np.einsum("btd,bt->bd", output, (mask / lengths[:, None]).astype(np.float32))
        if self._settings.normalize:
            pooled = pooled / np.maximum(np.linalg.norm(pooled, axis=1, keepdims=True), 1e-12)
        # A view would keep the states of all the batch's tokens alive.
        return pooled.copy()

    def describe(self) -> dict[str, Any]:
        details = {"pooling": self._pooling, "normalized": self._is_normalized}
        return {**super().describe(), "dimension": self.dimension, **details}


class Reranker(Model):
    """A cross-encoder. The row of a query and a document is one logit."""

    sample = ("how much honey does a colony make", SAMPLE_TEXT)

    def __init__(self, files: ModelFiles, precision: Precision | None = None) -> None:
        super().__init__(files, precision, architecture_tokens_max(files), ("logits",))
        shape = self.run(self.tokenize([("a", "b")])).shape
        if shape != (1, 1):
            raise ModelError(f"it gives {np.prod(shape)} scores for a pair of texts, and a reranker gives one")

    def shorten(self, texts: Sequence[str], tokens_max: int) -> list[str]:
        """Cuts each text after so many tokens. The tokenizer reports no offsets, hence the search."""
        one_more = tokenizers.Truncation(tokens_max + 1)

        def is_long(text: str) -> bool:
            return len(self._tokenizer.encode(text, add_special_tokens=False, truncation=one_more)) > tokens_max

        def start_of(text: str) -> str:
            return text[: bisect.bisect(range(len(text)), False, key=lambda last: is_long(text[: last + 1]))]

        return [start_of(text) if is_long(text) else text for text in texts]

    def _reduce(self, output: Floats, mask: Integers) -> Floats:
        return output
