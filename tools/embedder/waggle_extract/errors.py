"""Why a file gives no text."""

from typing import Literal

Reason = Literal["scanned", "encrypted", "broken", "too_large", "timeout", "memory"]

TEXT_BYTES_MAX = 16 * 1024 * 1024


class ExtractError(Exception):
    """The message is one sentence with the cause and the remedy. It leaves naming the file to the caller."""

    def __init__(self, reason: Reason, message: str) -> None:
        super().__init__(message)
        self.reason = reason


def broken(cause: str) -> ExtractError:
    return ExtractError("broken", f"{cause}; open it in its program and save it again")


def encrypted() -> ExtractError:
    return ExtractError("encrypted", "The file is encrypted; save a copy without a password")


def too_large() -> ExtractError:
    return ExtractError("too_large", f"The file has more than {TEXT_BYTES_MAX >> 20} MiB of text; split it")
