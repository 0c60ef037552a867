"""Numbers from the environment. A wrong value ends the run with a sentence."""

import os
import sys


def whole_numbers(name: str, default: str, least: int) -> list[int]:
    """Separated by commas."""
    return [checked(name, word.strip(), least) for word in os.environ.get(name, default).split(",")]


def whole_number(name: str, default: int) -> int:
    return checked(name, os.environ.get(name, str(default)), 0)


def checked(name: str, text: str, least: int) -> int:
    if not text.isdecimal() or int(text) < least:
        sys.exit(f"{name}: '{text}' is not a whole number of at least {least}")
    return int(text)
