"""Reads how sentence-transformers would run a model: its length limit, prompts, pooling and normalization."""

from dataclasses import dataclass
from typing import Any

from .errors import ModelError
from .model_files import ModelFiles

POOLING_MODES = {
    "pooling_mode_cls_token": "cls",
    "pooling_mode_mean_tokens": "mean",
    "pooling_mode_max_tokens": "max",
    "pooling_mode_lasttoken": "lasttoken",
}
# The prompts that encode_query and encode_document look for. Neither falls back to the default prompt.
PROMPT_NAMES = {"query": ("query",), "document": ("document", "passage", "corpus")}
# A tokenizer without a limit states a huge one.
TOKENS_MAX = 32768


@dataclass(frozen=True)
class EmbeddingSettings:
    """The defaults are those of sentence-transformers for a model that has no modules.json."""

    tokens_max: int
    prompts: dict[str | None, str]  # By input type. None has the default prompt.
    pooling: str = "mean"
    pools_prompt: bool = True
    normalize: bool = False
    lowercase: bool = False
    unsupported: str | None = None  # Why only the model's own ONNX graph can pool its tokens.


def architecture_tokens_max(files: ModelFiles) -> int:
    """The longest input that both the model and its tokenizer allow."""
    tokenizer = files.json("tokenizer_config.json") or {}
    if tokenizer.get("truncation_side", "right") != "right":
        raise ModelError("its tokenizer truncates on the left, which is not supported")
    limits = [(files.json("config.json") or {}).get("max_position_embeddings"), tokenizer.get("model_max_length")]
    known = [int(limit) for limit in limits if limit and limit > 0]
    if not known:
        raise ModelError("neither config.json nor tokenizer_config.json states the longest input")
    return min(*known, TOKENS_MAX)


def embedding_settings(files: ModelFiles) -> EmbeddingSettings:
    tokens_max = architecture_tokens_max(files)
    if files.find("modules.json") is None:
        files = files.original() or files
    general = files.json("config_sentence_transformers.json") or {}
    named = general.get("prompts") or {}
    prompts: dict[str | None, str] = {
        input_type: next((named[name] for name in names if named.get(name)), "")
        for input_type, names in PROMPT_NAMES.items()
    }
    modules = files.json("modules.json")
    if modules is None:
        return EmbeddingSettings(tokens_max, prompts)
    kinds = [module["type"].rpartition(".")[2] for module in modules]
    pooling = {}
    if "Pooling" in kinds:
        pooling_file = f"{modules[kinds.index('Pooling')]['path']}/config.json"
        files.require(pooling_file)
        pooling = files.json(pooling_file)
    modes = _pooling_modes(pooling)
    unsupported = None
    if kinds not in (["Transformer", "Pooling"], ["Transformer", "Pooling", "Normalize"]):
        unsupported = f"its modules are {', '.join(kinds)}; only Transformer, Pooling and Normalize are supported"
    elif len(modes) != 1 or modes[0] not in POOLING_MODES.values():
        unsupported = f"its pooling is {modes}; supported is one of {', '.join(POOLING_MODES.values())}"
    transformer = files.json("sentence_bert_config.json") or {}
    return EmbeddingSettings(
        tokens_max=min(transformer.get("max_seq_length") or tokens_max, tokens_max),
        prompts=prompts | {None: named.get(general.get("default_prompt_name"), "")},
        pooling="+".join(modes),
        pools_prompt=pooling.get("include_prompt", True),
        normalize=kinds[-1:] == ["Normalize"],
        lowercase=bool(transformer.get("do_lower_case")),
        unsupported=unsupported,
    )


def _pooling_modes(config: dict[str, Any]) -> list[str]:
    if stated := config.get("pooling_mode"):
        return [stated] if isinstance(stated, str) else list(stated)
    return [POOLING_MODES.get(key, key) for key, on in config.items() if key.startswith("pooling_mode_") and on]
