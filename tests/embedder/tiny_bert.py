"""A BERT with random weights and a vocabulary of letters: its files, and what it computes, in NumPy and unbatched."""

import json
import math
import string
import struct

import numpy as np

WIDTH, HEADS, LAYERS, POSITIONS = 16, 2, 2, 48
SPECIAL = ["[PAD]", "[UNK]", "[CLS]", "[SEP]"]
VOCABULARY = {token: number for number, token in enumerate([*SPECIAL, *string.ascii_lowercase])}
CONFIG = {
    "model_type": "bert",
    "hidden_act": "gelu",
    "num_attention_heads": HEADS,
    "num_hidden_layers": LAYERS,
    "max_position_embeddings": POSITIONS,
}
# Published tokenizers often come with a padding and a truncation that the model's own settings override.
TOKENIZER = {
    "version": "1.0",
    "truncation": {"direction": "Right", "max_length": 5, "strategy": "LongestFirst", "stride": 0},
    "padding": {
        "strategy": {"Fixed": 40},
        "direction": "Right",
        "pad_to_multiple_of": None,
        "pad_id": 0,
        "pad_type_id": 0,
        "pad_token": "[PAD]",
    },
    "added_tokens": [],
    "normalizer": None,
    "pre_tokenizer": {"type": "WhitespaceSplit"},
    "post_processor": {"type": "BertProcessing", "sep": ["[SEP]", 3], "cls": ["[CLS]", 2]},
    "decoder": None,
    "model": {"type": "WordLevel", "vocab": VOCABULARY, "unk_token": "[UNK]"},
}


def random_weights():
    shapes = {"pooler.dense": (WIDTH, WIDTH), "classifier": (1, WIDTH), "embeddings.LayerNorm": (WIDTH,)}
    for number in range(LAYERS):
        layer = f"encoder.layer.{number}"
        for part in ("self.query", "self.key", "self.value", "output.dense"):
            shapes[f"{layer}.attention.{part}"] = (WIDTH, WIDTH)
        shapes |= {f"{layer}.intermediate.dense": (2 * WIDTH, WIDTH), f"{layer}.output.dense": (WIDTH, 2 * WIDTH)}
        shapes |= {f"{layer}.attention.output.LayerNorm": (WIDTH,), f"{layer}.output.LayerNorm": (WIDTH,)}
    random = np.random.default_rng(1)
    weights = {}
    for name, shape in shapes.items():
        weights[f"{name}.weight"] = random.normal(len(shape) == 1, 0.3, shape)
        weights[f"{name}.bias"] = random.normal(0, 0.1, shape[0])
    for kind, rows in (("word", len(VOCABULARY)), ("position", POSITIONS), ("token_type", 2)):
        weights[f"embeddings.{kind}_embeddings.weight"] = random.normal(0, 1, (rows, WIDTH))
    return {name: value.astype("<f4") for name, value in weights.items()}


WEIGHTS = random_weights()


def safetensors(weights):
    header, data = {}, b""
    for name, value in weights.items():
        header[name] = {"dtype": "F32", "shape": value.shape, "data_offsets": [len(data), len(data) + value.nbytes]}
        data += value.tobytes()
    text = json.dumps(header).encode()
    return struct.pack("<Q", len(text)) + text + data


def plain_files():
    return {"config.json": CONFIG, "tokenizer.json": TOKENIZER, "model.safetensors": safetensors(WEIGHTS)}


def sentence_files(pooling="mean_tokens", last=("Normalize",), tokens_max=20):
    """What sentence-transformers adds to a model."""
    kinds = ["Transformer", "Pooling", *last]
    modules = [{"path": f"{n}_{kind}", "type": f"sentence_transformers.models.{kind}"} for n, kind in enumerate(kinds)]
    return {
        "modules.json": modules,
        "1_Pooling/config.json": {"pooling_mode_mean_tokens": False, f"pooling_mode_{pooling}": True},
        "sentence_bert_config.json": {"max_seq_length": tokens_max},
    }


def content(value):
    return value if isinstance(value, bytes) else json.dumps(value).encode()


def write_model(folder, files):
    """A file whose value is None is left out."""
    for name, value in files.items():
        if value is not None:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_bytes(content(value))
    return folder


def linear(value, name):
    return value @ WEIGHTS[f"{name}.weight"].T + WEIGHTS[f"{name}.bias"]


def layer_norm(value, block):
    standard = (value - value.mean(-1, keepdims=True)) / value.std(-1, keepdims=True)
    return standard * WEIGHTS[f"{block}.LayerNorm.weight"] + WEIGHTS[f"{block}.LayerNorm.bias"]


def token_states(first, second=None):
    """Of one list of words, or of a pair."""
    tokens = ["[CLS]", *first, "[SEP]", *([] if second is None else [*second, "[SEP]"])]
    rows = {
        "word": [VOCABULARY.get(token, 1) for token in tokens],
        "position": list(range(len(tokens))),
        "token_type": [int(position >= len(first) + 2) for position in range(len(tokens))],
    }
    summed = sum(WEIGHTS[f"embeddings.{kind}_embeddings.weight"][rows[kind]].astype(float) for kind in rows)
    hidden = layer_norm(summed, "embeddings")
    for layer in (f"encoder.layer.{number}" for number in range(LAYERS)):
        query, key, value = (
            linear(hidden, f"{layer}.attention.self.{part}").reshape(len(tokens), HEADS, -1).swapaxes(0, 1)
            for part in ("query", "key", "value")
        )
        shares = np.exp(query @ key.swapaxes(1, 2) / math.sqrt(WIDTH / HEADS))
        context = (shares / shares.sum(-1, keepdims=True) @ value).swapaxes(0, 1).reshape(hidden.shape)
        hidden = layer_norm(linear(context, f"{layer}.attention.output.dense") + hidden, f"{layer}.attention.output")
        inner = linear(hidden, f"{layer}.intermediate.dense")
        activated = inner * (1 + np.vectorize(math.erf)(inner / math.sqrt(2))) / 2
        hidden = layer_norm(linear(activated, f"{layer}.output.dense") + hidden, f"{layer}.output")
    return hidden


def embedding(text):
    """Under the defaults of sentence_files()."""
    mean = token_states(text.split()[:18]).mean(0)
    return mean / np.linalg.norm(mean)


def logit(query, document):
    """For a short query, which truncation leaves whole."""
    first = query.split()
    states = token_states(first, document.split()[: POSITIONS - 3 - len(first)])
    return float(linear(np.tanh(linear(states[0], "pooler.dense")), "classifier")[0])
