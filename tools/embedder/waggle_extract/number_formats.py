"""A number as Excel's format code shows it."""

import datetime
import re

from xlfmt import format_value

Value = float | datetime.date | datetime.time


def shown_number(value: Value, code: str | None) -> str:
    """A format may not hide the value or its sign: colour is lost here, and red often stands for a minus."""
    text = ""
    if code and code.lower() not in ("general", "@"):
        try:
            text = str(format_value(value, code)).strip()
        except (ArithmeticError, LookupError, TypeError, ValueError):  # The code is invalid, or not for this value.
            text = ""
    if not isinstance(value, int | float):
        return text or value.isoformat()
    if not text.strip("#"):
        return str(value) if isinstance(value, int) else f"{value:.15g}"  # Excel keeps 15 digits.
    return f"-{text}" if value < 0 and re.search("[1-9]", text) and not re.search("[-−(▲△]", text) else text
