"""Exports a BERT model from its safetensors weights to ONNX, in float32 or with 8-bit matrix products.

The usual exporters trace the model with PyTorch, a download of gigabytes. BERT is a handful of operators, so the graph
is written down directly. ONNX Runtime's own quantizer would give all texts of a batch one scale, so that a vector
would depend on its neighbours; here each token has its own.
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

import numpy as np
import onnxruntime
import safetensors.numpy
from numpy.typing import NDArray
from onnx import TensorProto, helper, numpy_helper

from .errors import ModelError
from .quantization import quantize_weights, smoothing_factors

RUNTIME_DOMAIN = "com.microsoft"
# GELU is never below -0.17, so its results leave nearly all of their eight bits to positive numbers.
GELU_DEPTH = 0.17
GELU_ZERO_POINT = 15

# A graph's inputs, by name.
Feed = dict[str, NDArray[np.int64]]


class _Graph:
    """BERT in float32. Each method adds nodes, and returns the name of their result."""

    inputs: tuple[str, ...] = ("input_ids", "token_type_ids", "attention_mask")
    gelu = "BiasGelu"

    def __init__(self, weights: Path, config: dict[str, Any]) -> None:
        tensors = safetensors.numpy.load_file(weights)
        self._weights = {name.removeprefix("bert."): value for name, value in tensors.items()}
        self._layers = config["num_hidden_layers"]
        self.operands: dict[str, str] = {}  # The states that each layer multiplies.
        self._heads = config["num_attention_heads"]
        self._epsilon = config.get("layer_norm_eps", 1e-12)
        self.model = helper.make_model(
            helper.make_graph([], "bert", [], []),
            opset_imports=[helper.make_opsetid("", 17), helper.make_opsetid(RUNTIME_DOMAIN, 1)],
            ir_version=8,
        )
        self._mask = [self.node("Cast", name, to=TensorProto.INT32) for name in self.inputs[2:]]

    def weight(self, name: str) -> NDArray[np.float32]:
        """Each is taken once, so that the model is not in memory twice."""
        if name not in self._weights:
            raise ModelError(f"its model.safetensors has no tensor {name}")
        return np.asarray(self._weights.pop(name), dtype=np.float32)

    def constant(self, value: Any, dtype: type[np.generic] | None = None) -> str:
        name = f"constant{len(self.model.graph.initializer)}"
        self.model.graph.initializer.append(numpy_helper.from_array(np.asarray(value, dtype), name))
        return name

    def node(self, operator: str, *inputs: str, **attributes: Any) -> str:
        name = f"value{len(self.model.graph.node)}"
        self.model.graph.node.append(helper.make_node(operator, inputs, [name], **attributes))
        return name

    def matrix(self, layer: str) -> NDArray[np.float32]:
        return self.weight(f"{layer}.weight").T

    def bias(self, *layers: str) -> str:
        return self.constant(np.concatenate([self.weight(f"{layer}.bias") for layer in layers]))

    def products(self, states: str, *layers: str, is_gelu: bool = False) -> list[str]:
        """The states times each layer's weights, without its bias. `is_gelu` says that they come from GELU."""
        self.operands[layers[0]] = states
        return [self.node("MatMul", states, self.constant(self.matrix(layer))) for layer in layers]

    def normalize(self, value: str, block: str) -> str:
        """ONNX Runtime's SkipLayerNormalization, which includes the additions, takes several times as long."""
        parameters = (self.constant(self.weight(f"{block}.LayerNorm.{part}")) for part in ("weight", "bias"))
        return self.node("LayerNormalization", value, *parameters, epsilon=self._epsilon)

    def embeddings(self) -> str:
        words, positions, types = (
            self.constant(self.weight(f"embeddings.{kind}_embeddings.weight"))
            for kind in ("word", "position", "token_type")
        )
        used = self.node("Slice", positions, self.constant([0], np.int64), self.node("Shape", "input_ids", start=1))
        tokens = self.node("Add", self.node("Gather", words, "input_ids"), self.node("Gather", types, "token_type_ids"))
        return self.normalize(self.node("Add", tokens, used), "embeddings")

    def residual(self, states: str, skipped: str, block: str, is_gelu: bool = False) -> str:
        (product,) = self.products(states, f"{block}.dense", is_gelu=is_gelu)
        dense = self.node("Add", product, self.bias(f"{block}.dense"))
        return self.normalize(self.node("Add", dense, skipped), block)

    def layer(self, hidden: str, prefix: str, first_token_only: bool) -> str:
        """With `first_token_only`, the other tokens only supply keys and values."""
        query, key, value = (f"{prefix}.attention.self.{part}" for part in ("query", "key", "value"))
        if first_token_only:
            keys_and_values = self.products(hidden, key, value)
            hidden = self.node("Gather", hidden, self.constant([0], np.int64), axis=1)
            projected = self.products(hidden, query) + keys_and_values
        else:
            projected = self.products(hidden, query, key, value)
        operands = [*projected, self.bias(query, key, value), *self._mask]
        context = self.node("MultiHeadAttention", *operands, domain=RUNTIME_DOMAIN, num_heads=self._heads)
        attended = self.residual(context, hidden, f"{prefix}.attention.output")
        dense = f"{prefix}.intermediate.dense"
        activated = self.node(self.gelu, *self.products(attended, dense), self.bias(dense), domain=RUNTIME_DOMAIN)
        return self.residual(activated, attended, f"{prefix}.output", is_gelu=True)

    def classifier(self, hidden: str) -> str:
        """In float32 at either precision: it reads one token, and its errors would go straight into the score."""

        def linear(value: str, layer: str) -> str:
            return self.node("Add", self.node("MatMul", value, self.constant(self.matrix(layer))), self.bias(layer))

        first_token = self.node("Gather", hidden, self.constant(0, np.int64), axis=1)
        return linear(self.node("Tanh", linear(first_token, "pooler.dense")), "classifier")

    def build(self, output: str) -> None:
        classifies = output == "logits"
        hidden = self.embeddings()
        for number in range(self._layers):
            is_last = number == self._layers - 1
            hidden = self.layer(hidden, f"encoder.layer.{number}", first_token_only=classifies and is_last)
        result = self.classifier(hidden) if classifies else hidden
        proto = self.model.graph
        proto.node.append(helper.make_node("Identity", [result], [output]))
        for name in self.inputs:
            proto.input.append(helper.make_tensor_value_info(name, TensorProto.INT64, ["batch", "tokens"]))
        proto.output.append(helper.make_tensor_value_info(output, TensorProto.FLOAT, None))

    def serialize(self) -> bytes:
        serialized: bytes = self.model.SerializeToString()
        return serialized


class _Int8Graph(_Graph):
    """BERT whose layers multiply 8-bit weights with 8-bit states."""

    # It has no mask, so it is given no padding. That would reorder attention's sums, and rounding amplifies the change.
    inputs = ("input_ids", "token_type_ids")
    # The approximation by tanh is faster, and its error is far below that of rounding.
    gelu = "FastGelu"

    def __init__(self, weights: Path, config: dict[str, Any], ranges: Mapping[str, NDArray[np.float32]]) -> None:
        super().__init__(weights, config)
        self._ranges = ranges

    def products(self, states: str, *layers: str, is_gelu: bool = False) -> list[str]:
        matrices = [self.matrix(layer) for layer in layers]
        if (ranges := self._ranges.get(layers[0])) is not None:
            factors = smoothing_factors(ranges, np.hstack(matrices))
            states = self.node("Mul", states, self.constant(1 / factors))
            matrices = [matrix * factors[:, None] for matrix in matrices]
        rounded, scales, zero_point = self.quantize(states, is_gelu)
        products = []
        for matrix in matrices:
            weights, weight_scales = map(self.constant, quantize_weights(matrix))
            operands = (rounded, weights, scales, weight_scales, zero_point)
            products.append(self.node("MatMulIntegerToFloat", *operands, domain=RUNTIME_DOMAIN))
        return products

    def quantize(self, value: str, is_gelu: bool) -> tuple[str, str, str]:
        """Unsigned bytes, the scale of each token, and the byte that stands for zero."""
        zero = GELU_ZERO_POINT if is_gelu else 128
        scale_min = GELU_DEPTH / zero if is_gelu else 1e-12
        largest = self.node("ReduceMax", value if is_gelu else self.node("Abs", value), axes=[-1])
        scales = self.node("Mul", largest, self.constant(1 / (255 - zero), np.float32))
        scales = self.node("Max", scales, self.constant(scale_min, np.float32))
        zero_point = self.constant(zero, np.uint8)
        rounded = self.node("QuantizeLinear", self.node("Div", value, scales), self.constant(1, np.float32), zero_point)
        return rounded, scales, zero_point


def _is_standard(config: dict[str, Any]) -> bool:
    kind = (config.get("model_type"), config.get("hidden_act"), config.get("position_embedding_type", "absolute"))
    return kind == ("bert", "gelu", "absolute") and not config.get("is_decoder")


def _channel_ranges(graph: _Graph, output: str, sample: Feed) -> dict[str, NDArray[np.float32]]:
    """For each layer that reads normalized states, the largest magnitude of each of their channels in the sample."""
    graph.build(output)
    # The others have no channels that are large in every text, so a sample says little about them.
    operands = {layer: states for layer, states in graph.operands.items() if not layer.endswith("output.dense")}
    graph.model.graph.output.extend(map(helper.make_empty_tensor_value_info, operands.values()))
    options = onnxruntime.SessionOptions()
    options.intra_op_num_threads = 1
    options.graph_optimization_level = onnxruntime.GraphOptimizationLevel.ORT_DISABLE_ALL
    session = onnxruntime.InferenceSession(graph.serialize(), options, providers=["CPUExecutionProvider"])
    values = session.run(list(operands.values()), sample)
    return {layer: np.abs(states).max(axis=(0, 1)) for layer, states in zip(operands, values, strict=True)}


def export_bert(weights: Path, config: dict[str, Any], output: str) -> bytes:
    """`output` is `last_hidden_state`, or `logits` for a model with a classification head."""
    if not _is_standard(config):
        raise ModelError(
            "it has no ONNX file, and only standard BERT models are exported automatically "
            f"(its type is {config.get('model_type')}); export it with `optimum-cli export onnx` and pass the folder"
        )
    graph = _Graph(weights, config)
    graph.build(output)
    return graph.serialize()


def export_int8_bert(weights: Path, config: dict[str, Any], output: str, sample: Feed) -> bytes:
    """`sample` is a typical input without padding. It first runs in float32, to find the channels with outliers."""
    if not _is_standard(config):
        kind = config.get("model_type")
        raise ModelError(f"only standard BERT models run in int8 (its type is {kind}); leave out --precision")
    graph = _Int8Graph(weights, config, _channel_ranges(_Graph(weights, config), output, sample))
    graph.build(output)
    return graph.serialize()
