"""Decodes an HTML file. chardet reads its byte order mark and its declaration as browsers do, or else guesses."""

import chardet

from .errors import ExtractError

GUESSED_BELOW = 0.9
UNSURE_BELOW = 0.1


def decode_html(data: bytes, warnings: list[str]) -> str:
    # One damaged byte would make chardet read all of a UTF-8 file as another encoding.
    text = data.decode(errors="replace")
    invalid = text.count("\ufffd") - data.count("\ufffd".encode())
    encoding = "utf-8-sig"
    if invalid * 4 >= len(text) - len(text.encode("ascii", "ignore")):
        found = chardet.detect(
            data, max_bytes=len(data) + 1, prefer_superset=True, compat_names=False, exclude_encodings=["utf-7"]
        )
        encoding = found["encoding"] or "cp1252"
        if found["confidence"] < UNSURE_BELOW and data.decode(encoding, "replace") != data.decode("cp1252", "replace"):
            raise ExtractError("broken", "The file declares no usable encoding and is not UTF-8; save it as UTF-8")
        if found["confidence"] < GUESSED_BELOW and invalid:
            warnings.append(f"The file declares no usable encoding and was read as {encoding}; save it as UTF-8")
    try:
        return data.decode(encoding)
    except UnicodeDecodeError:
        warnings.append(f"Bytes that are not {encoding.removesuffix('-sig')} were replaced; save the file as UTF-8")
        return data.decode(encoding, "replace")
