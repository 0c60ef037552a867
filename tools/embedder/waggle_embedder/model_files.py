"""Finds a model's files, in a folder or on the Hugging Face Hub."""

import json
import os
from abc import ABC, abstractmethod
from pathlib import Path
from typing import Any

import huggingface_hub
from huggingface_hub.errors import HfHubHTTPError, HFValidationError, OfflineModeIsEnabled

from .errors import DownloadError, ModelError

# The commits of the default models, at which their quality in int8 was measured. The first is a copy of the second.
PINNED_COMMITS = {
    "Xenova/all-MiniLM-L6-v2": "751bff37182d3f1213fa05d7196b954e230abad9",
    "sentence-transformers/all-MiniLM-L6-v2": "1110a243fdf4706b3f48f1d95db1a4f5529b4d41",
    "cross-encoder/ms-marco-MiniLM-L6-v2": "233902d25c440f23af6f7d6e94d2946bac0bee0a",
}


class ModelFiles(ABC):
    """`name` is what requests call the model."""

    name: str
    is_pinned = False  # Whether it is one of PINNED_COMMITS.

    @abstractmethod
    def find(self, file: str) -> Path | None:
        """The local path of one of the model's files, or None if the model has no such file."""

    def original(self) -> "ModelFiles | None":
        """The model of which this one is an ONNX copy, if it says so."""
        return None

    def require(self, file: str) -> Path:
        path = self.find(file)
        if path is None:
            raise ModelError(f"it has no {file}")
        return path

    def json(self, file: str) -> Any:
        """The content of a JSON file, or None if the model has no such file."""
        path = self.find(file)
        try:
            return json.loads(path.read_bytes()) if path else None
        except ValueError as error:
            raise ModelError(f"its {file} is not JSON: {error}") from error


class Folder(ModelFiles):
    def __init__(self, path: Path) -> None:
        self.name = Path(os.path.abspath(path)).name
        self._path = path

    def find(self, file: str) -> Path | None:
        path = self._path / file
        return path if path.is_file() else None


class HubRepository(ModelFiles):
    """Stays at the commit that it first saw: stored vectors are only comparable with those of the same weights.

    The commit's list of files is kept beside the Hub's cache, so a later start needs no network, and a file that
    is merely not downloaded yet is never taken for one that the model lacks.
    """

    def __init__(self, name: str, revision: str = "") -> None:
        self.name = name
        revision = revision or PINNED_COMMITS.get(name, "main")
        listing = huggingface_hub.cached_assets_path("waggle-embedder", name, revision) / "listing.json"
        if not listing.exists():
            draft = listing.with_suffix(f".{os.getpid()}")
            draft.write_text(json.dumps(_fetch_listing(name, revision)))
            draft.replace(listing)
        self._listing = json.loads(listing.read_text())
        self.is_pinned = (name, self._listing["commit"]) in PINNED_COMMITS.items()

    def find(self, file: str) -> Path | None:
        if file not in self._listing["files"]:
            return None
        try:
            return Path(huggingface_hub.hf_hub_download(self.name, file, revision=self._listing["commit"]))
        except Exception as error:
            raise _hub_failure(f"the Hugging Face Hub did not provide its {file}", error) from error

    def original(self) -> ModelFiles | None:
        name = self._listing["original"]
        return HubRepository(name) if name else None


def _hub_failure(message: str, error: Exception) -> ModelError:
    """The Hub's client has several transports, each with its own errors, so this lists the permanent ones."""
    cause: BaseException | None = error
    while cause:
        status = cause.response.status_code if isinstance(cause, HfHubHTTPError) else 0
        is_refusal = 400 <= status < 500 and status not in (408, 429)
        if is_refusal or isinstance(cause, HFValidationError | OfflineModeIsEnabled | PermissionError):
            return ModelError(f"{message}: {error}")
        cause = cause.__cause__
    return DownloadError(f"{message}: {error}")


def _fetch_listing(name: str, revision: str) -> dict[str, Any]:
    try:
        info = huggingface_hub.model_info(name, revision=revision, timeout=60)
    except Exception as error:  # The client lets the errors of its HTTP library through.
        raise _hub_failure("it is not a folder, and the Hugging Face Hub did not provide it", error) from error
    card = info.card_data.to_dict() if info.card_data else {}
    bases = card.get("base_model") or []
    bases = [bases] if isinstance(bases, str) else bases
    # For other libraries, `base_model` names what the model was fine-tuned from, whose settings do not apply.
    is_copy = card.get("library_name") == "transformers.js" and len(bases) == 1
    files = [sibling.rfilename for sibling in info.siblings or []]
    return {"commit": info.sha, "files": files, "original": bases[0] if is_copy else None}


def locate(model: str) -> ModelFiles:
    """`model` is a folder, or a repository as OWNER/NAME or OWNER/NAME@REVISION."""
    if Path(model).is_dir():
        return Folder(Path(model))
    if model.startswith(("/", ".", "~")) or Path(model).exists():
        raise ModelError("there is no such folder")
    name, _, revision = model.partition("@")
    return HubRepository(name, revision)
