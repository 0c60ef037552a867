"""Decodes an HTML file. chardet reads its byte order mark and its declaration as browsers do, or else guesses."""

import chardet

from .errors import ExtractError

GUESSED_BELOW = 0.9
UNSURE_BELOW = 0.1


def decode_html(data: bytes, warnings: list[str]) -> str:
    found = chardet.detect(
        data, max_bytes=len(data) + 1, prefer_superset=True, compat_names=False, exclude_encodings=["utf-7"]
    )
    encoding = found["encoding"]
    if encoding is None:
        raise ExtractError("broken", "The file is binary, not HTML; save it as HTML")
    if found["confidence"] < UNSURE_BELOW:
        raise ExtractError("broken", "The file is not valid UTF-8, and its encoding is unclear; save it as UTF-8")
    if found["confidence"] < GUESSED_BELOW and not encoding.startswith("utf"):
        warnings.append(f"The file declares no usable encoding and was read as {encoding}; save it as UTF-8")
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        warnings.append(f"Bytes that are not {encoding} were replaced; save the file as UTF-8")
        return data.decode(encoding, "replace")
