"""The labels of numbered paragraphs, as their programs show them: "Article 2", "2.1", "(b)"."""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from string import ascii_lowercase

from .document import BULLET

ROMAN = {"m": 1000, "cm": 900, "d": 500, "cd": 400, "c": 100, "xc": 90, "l": 50, "xl": 40, "x": 10, "ix": 9, "v": 5}
ROMAN |= {"iv": 4, "i": 1}
# HTML and OpenDocument name a form by its first label. The other names are Word's.
FORMS = {"1": "decimal", "a": "lowerLetter", "A": "upperLetter", "i": "lowerRoman", "I": "upperRoman"}
CJK_FORMS = ("chineseCounting", "chineseCountingThousand", "japaneseCounting", "taiwaneseCountingThousand")


def _roman(number: int) -> str:
    text = ""
    for letters, value in ROMAN.items():
        times, number = divmod(number, value)
        text += letters * times
    return text


def _lettered(number: int, alphabet: str) -> str:
    rounds, index = divmod(number - 1, len(alphabet))
    return alphabet[index] * (rounds + 1)


def numeral(number: int, form: str) -> str:
    """A form that is not known here gives digits."""
    form = FORMS.get(form, form)
    match form if 0 < number < 4000 else "decimal":
        case "lowerLetter" | "upperLetter":
            text = _lettered(number, ascii_lowercase)
        case "russianLower" | "russianUpper":
            text = _lettered(number, "абвгдежзиклмнопрстуфхцчшщыэюя")
        case "lowerRoman" | "upperRoman":
            text = _roman(number)
        case "decimalZero":
            text = f"{number:02}"
        case "decimalEnclosedCircle" if number <= 20:
            text = chr(ord("①") + number - 1)
        case _ if form in CJK_FORMS and 0 < number < 100:
            digits, (tens, ones) = ["", *"一二三四五六七八九"], divmod(number, 10)
            text = (digits[tens] if tens > 1 else "") + ("十" if tens else "") + digits[ones]
        case _:
            text = str(number)
    return text.upper() if "upper" in form.lower() else text


@dataclass(frozen=True)
class Level:
    form: str = "bullet"
    template: str = ""  # %1 is the number of the first level.
    start: int = 1
    restarts_after: int = 9  # An item of one of this many upper levels restarts the count.
    all_decimal: bool = False


class Counters:
    """The numbers that one list has reached."""

    def __init__(self) -> None:
        self._numbers: dict[int, int] = {}

    def next_label(self, levels: Mapping[int, Level], depth: int, number: int | None = None) -> str:
        level = levels.get(depth, Level())
        self._numbers[depth] = self._numbers.get(depth, level.start - 1) + 1 if number is None else number
        for deeper in [each for each in self._numbers if each > depth]:
            if depth < levels.get(deeper, Level()).restarts_after:
                del self._numbers[deeper]
        if level.form == "bullet":
            return BULLET

        def shown(found: re.Match[str]) -> str:
            index = int(found[1]) - 1
            other = levels.get(index, Level())
            value = self._numbers.setdefault(index, other.start)
            return "" if other.form == "none" else numeral(value, "decimal" if level.all_decimal else other.form)

        return re.sub("%([1-9])", shown, level.template).strip()


def labelled(label: str, heading: str) -> str:
    return heading if label == BULLET else f"{label} {heading}"
