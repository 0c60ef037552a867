"""Reads how sentence-transformers would run a model: its length limit, pooling and normalization."""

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
# A tokenizer without a limit states a huge one.
TOKENS_MAX = 32768


@dataclass(frozen=True)
class EmbeddingSettings:
    """The defaults are those of sentence-transformers for a model that has no modules.json."""

    tokens_max: int
    pooling: str = "mean"
    normalize: bool = False
    lowercase: bool = False
    prompt: str = ""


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
    modules = files.json("modules.json")
    if modules is None:
        return EmbeddingSettings(tokens_max)
    kinds = [module["type"].rpartition(".")[2] for module in modules]
    if kinds not in (["Transformer", "Pooling"], ["Transformer", "Pooling", "Normalize"]):
        raise ModelError(f"its modules are {', '.join(kinds)}; only Transformer, Pooling and Normalize are supported")
    pooling_file = f"{modules[1]['path']}/config.json"
    files.require(pooling_file)
    pooling = files.json(pooling_file)
    transformer = files.json("sentence_bert_config.json") or {}
    general = files.json("config_sentence_transformers.json") or {}
    prompt = (general.get("prompts") or {}).get(general.get("default_prompt_name"), "")
    if prompt and not pooling.get("include_prompt", True):
        raise ModelError("its pooling leaves out the prompt, which is not supported")
    return EmbeddingSettings(
        tokens_max=min(transformer.get("max_seq_length") or tokens_max, tokens_max),
        pooling=_pooling_mode(pooling),
        normalize="Normalize" in kinds,
        lowercase=bool(transformer.get("do_lower_case")),
        prompt=prompt,
    )


def _pooling_mode(config: dict[str, Any]) -> str:
    modes = [POOLING_MODES.get(key, key) for key, on in config.items() if key.startswith("pooling_mode_") and on]
    if stated := config.get("pooling_mode"):
        modes = [stated] if isinstance(stated, str) else stated
    if len(modes) != 1 or modes[0] not in POOLING_MODES.values():
        raise ModelError(f"its pooling is {modes}; supported is one of {', '.join(POOLING_MODES.values())}")
    return modes[0]
