"""Serves a text embedding model and a reranker over HTTP, on ONNX Runtime."""

import os

# Both libraries report their use to their makers by default, and read these variables when they are imported.
os.environ.setdefault("ORT_DISABLE_TELEMETRY", "1")
os.environ.setdefault("HF_HUB_DISABLE_TELEMETRY", "1")

# A huge timeout is how one asks the Hub's client for none, but httpcore2 cannot connect with one of more than 24 days.
HUB_TIMEOUT_SECONDS_MAX = 86_400
for _name in ("HF_HUB_ETAG_TIMEOUT", "HF_HUB_DOWNLOAD_TIMEOUT"):
    if os.environ.get(_name, "").isdecimal():
        os.environ[_name] = str(min(int(os.environ[_name]), HUB_TIMEOUT_SECONDS_MAX))
