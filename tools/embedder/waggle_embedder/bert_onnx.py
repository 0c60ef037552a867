"""Exports a BERT model from its safetensors weights to ONNX, for models that are published without an ONNX copy.

The usual exporters trace the model with PyTorch, a download of gigabytes. BERT is a handful of ONNX Runtime's own
fused operators, so the graph is written down directly.
"""

from pathlib import Path
from typing import Any

import numpy as np
import safetensors.numpy
from numpy.typing import NDArray
from onnx import TensorProto, helper, numpy_helper

from .errors import ModelError

RUNTIME_DOMAIN = "com.microsoft"
INPUTS = ("input_ids", "token_type_ids", "attention_mask")


class _Graph:
    """Each method adds nodes, and returns the name of their result."""

    def __init__(self, weights: dict[str, NDArray[Any]], config: dict[str, Any]) -> None:
        self._weights = {name.removeprefix("bert."): value for name, value in weights.items()}
        self._heads = config["num_attention_heads"]
        self._epsilon = config.get("layer_norm_eps", 1e-12)
        self.model = helper.make_model(
            helper.make_graph([], "bert", [], []),
            opset_imports=[helper.make_opsetid("", 17), helper.make_opsetid(RUNTIME_DOMAIN, 1)],
            ir_version=8,
        )

    def weight(self, name: str) -> NDArray[np.float32]:
        """Each is taken once, so that the model is not in memory twice."""
        if name not in self._weights:
            raise ModelError(f"its model.safetensors has no tensor {name}")
        return self._weights.pop(name).astype(np.float32, copy=False)

    def constant(self, value: NDArray[Any]) -> str:
        name = f"constant{len(self.model.graph.initializer)}"
        self.model.graph.initializer.append(numpy_helper.from_array(value, name))
        return name

    def parameters(self, *names: str) -> list[str]:
        return [self.constant(self.weight(name)) for name in names]

    def node(self, operator: str, *inputs: str, **attributes: Any) -> str:
        name = f"value{len(self.model.graph.node)}"
        self.model.graph.node.append(helper.make_node(operator, inputs, [name], **attributes))
        return name

    def product(self, value: str, layer: str) -> str:
        return self.node("MatMul", value, self.constant(self.weight(f"{layer}.weight").T))

    def linear(self, value: str, layer: str) -> str:
        return self.node("Add", self.product(value, layer), *self.parameters(f"{layer}.bias"))

    def embeddings(self) -> str:
        ids, types = (self.node("Cast", name, to=TensorProto.INT32) for name in INPUTS[:2])
        tables = [f"embeddings.{kind}_embeddings.weight" for kind in ("word", "position", "token_type")]
        parameters = self.parameters(*tables, "embeddings.LayerNorm.weight", "embeddings.LayerNorm.bias")
        hidden = self.node(
            "EmbedLayerNormalization", ids, types, *parameters, domain=RUNTIME_DOMAIN, epsilon=self._epsilon
        )
        self.model.graph.node[-1].output.append("mask_index")  # Unused, but the operator insists on it.
        return hidden

    def residual(self, value: str, skipped: str, block: str) -> str:
        parameters = self.parameters(f"{block}.LayerNorm.weight", f"{block}.LayerNorm.bias", f"{block}.dense.bias")
        product = self.product(value, f"{block}.dense")
        return self.node(
            "SkipLayerNormalization", product, skipped, *parameters, domain=RUNTIME_DOMAIN, epsilon=self._epsilon
        )

    def layer(self, hidden: str, mask: str, prefix: str) -> str:
        projections = [f"{prefix}.attention.self.{part}" for part in ("query", "key", "value")]
        weights = self.constant(np.concatenate([self.weight(f"{name}.weight") for name in projections]).T)
        biases = self.constant(np.concatenate([self.weight(f"{name}.bias") for name in projections]))
        context = self.node("Attention", hidden, weights, biases, mask, domain=RUNTIME_DOMAIN, num_heads=self._heads)
        attended = self.residual(context, hidden, f"{prefix}.attention.output")
        dense = f"{prefix}.intermediate.dense"
        bias = self.parameters(f"{dense}.bias")
        activated = self.node("BiasGelu", self.product(attended, dense), *bias, domain=RUNTIME_DOMAIN)
        return self.residual(activated, attended, f"{prefix}.output")

    def classifier(self, hidden: str) -> str:
        first_token = self.node("Gather", hidden, self.constant(np.array(0, np.int64)), axis=1)
        return self.linear(self.node("Tanh", self.linear(first_token, "pooler.dense")), "classifier")


def export_bert(weights: Path, config: dict[str, Any], output: str) -> bytes:
    """`output` is `last_hidden_state`, or `logits` for a model with a classification head."""
    kind = (config.get("model_type"), config.get("hidden_act"), config.get("position_embedding_type", "absolute"))
    if kind != ("bert", "gelu", "absolute") or config.get("is_decoder"):
        raise ModelError(
            f"it has no ONNX file, and only standard BERT models are exported automatically (its type is {kind[0]}); "
            "export it with `optimum-cli export onnx` and pass the folder"
        )
    graph = _Graph(safetensors.numpy.load_file(weights), config)
    mask = graph.node("Cast", "attention_mask", to=TensorProto.INT32)
    value = graph.embeddings()
    for number in range(config["num_hidden_layers"]):
        value = graph.layer(value, mask, f"encoder.layer.{number}")
    if output == "logits":
        value = graph.classifier(value)
    proto = graph.model.graph
    proto.node.append(helper.make_node("Identity", [value], [output]))
    proto.input.extend(helper.make_tensor_value_info(name, TensorProto.INT64, ["batch", "tokens"]) for name in INPUTS)
    proto.output.append(helper.make_tensor_value_info(output, TensorProto.FLOAT, None))
    serialized: bytes = graph.model.SerializeToString()
    return serialized
