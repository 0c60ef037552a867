"""The inline rules of all formats: formatting that changes a text's meaning becomes characters, or removes the text."""

import re
from dataclasses import dataclass
from enum import Enum, auto
from itertools import groupby

RAISED_CHARACTERS_MAX = 30  # More than that is small print.
ORDINAL_ENDING = re.compile(r"st|nd|rd|th|e|er|re|ère|ème|nde|[ºª]", re.I)
OPERAND = re.compile(r"[-−–+]?(\w+|\d+\.\d+)|\([^()]*\)|\S")
PRIVATE_OFFSET = 0xF000  # Office stores the characters of symbol fonts in the Private Use Area.


def _font(characters: dict[int, str]) -> dict[int, str]:
    return characters | {PRIVATE_OFFSET + code: character for code, character in characters.items()}


# Adobe's Symbol encoding, up to the parts of large brackets. Its mu is the micro sign, which people type in queries.
SYMBOL = _font(
    dict(enumerate(" !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_", 0x20))
    | dict(enumerate("‾αβχδεφγηιϕκλ\u00b5νοπθρστυϖωξψζ{|}∼", 0x60))
    | dict(enumerate("€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…⏐⎯↵ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊⟨®©™∑", 0xA0))
    | {0xF1: "⟩", 0xF2: "∫"}
)
# The pictures that say something. The others are decoration.
WINGDINGS = _font(
    dict.fromkeys(range(0x21, 0x100), "•")
    | dict(zip(b" (*JLopqx\xa8\xdf\xe0\xe1\xe2\xe7\xe8\xfb\xfc\xfd\xfe", " ☎✉☺☹☐☐☐☒☐←→↑↓←→✗✓☒☑", strict=True))
)
SYMBOL_FONTS = {"symbol": SYMBOL, "symbolmt": SYMBOL, "wingdings": WINGDINGS, "wingdings-regular": WINGDINGS}


class Script(Enum):
    NORMAL = auto()
    RAISED = auto()
    LOWERED = auto()
    EQUATION = auto()


@dataclass(frozen=True, slots=True)
class Style:
    script: Script = Script.NORMAL
    void: bool = False  # Struck out, deleted or hidden.
    font: str = ""


PLAIN = Style()
EQUATION = Style(Script.EQUATION)


def script_of(offset: float) -> Script:
    return Script.RAISED if offset > 0 else Script.LOWERED if offset < 0 else Script.NORMAL


def operand(text: str) -> str:
    """In parentheses, if it would not read as one thing after ^ or around /."""
    return text if not text or OPERAND.fullmatch(text) else f"({text})"


def _raised(text: str, before: str, after: str) -> str:
    if before.isdigit() and ORDINAL_ENDING.fullmatch(text):
        return text
    if not any(map(str.isalnum, text)) or text.startswith("["):
        return text
    return f"^({text})" if after.isalnum() else f"^{operand(text)}"


def _lowered(text: str, before: str, after: str) -> str:
    """H2O stays one word. Only digits that would meet are kept apart."""
    if text[-1].isdigit() and after.isdigit():
        return f"_({text})"
    return f"_{text}" if before.isdigit() and text[0].isdigit() else text


def _apart(text: str, before: str, after: str) -> str:
    return " " * before.isalnum() + text + " " * after.isalnum()


def _with_fractions(runs: list[tuple[Script, str]]) -> list[tuple[Script, str]]:
    """A raised number, a slash and a lowered number are a fraction."""
    joined: list[tuple[Script, str]] = []
    for script, text in runs:
        if script is Script.LOWERED and len(joined) > 1 and joined[-1][1] in "/⁄" and joined[-2][0] is Script.RAISED:
            joined[-2:] = [(Script.EQUATION, f"{joined[-2][1]}/{text}")]
        else:
            joined.append((script, text))
    return joined


class Inline:
    """Collects the runs of one paragraph."""

    def __init__(self) -> None:
        self._runs: list[tuple[Script, str]] = []

    def add(self, text: str | None, style: Style = PLAIN) -> None:
        if text and not style.void:
            characters = SYMBOL_FONTS.get(style.font.lower())
            self._runs.append((style.script, text.translate(characters) if characters else text))

    def take(self) -> str:
        """The text so far. The next run starts another paragraph."""
        runs = [(script, "".join(text for _, text in same)) for script, same in groupby(self._runs, lambda run: run[0])]
        self._runs = []
        if len(runs) == 1 and runs[0][0] is Script.NORMAL:
            return runs[0][1]
        runs = _with_fractions(runs)
        parts: list[str] = []
        for index, (script, text) in enumerate(runs):
            if script is not Script.NORMAL and (core := text.strip()):
                lead, _, trail = text.partition(core)
                before = (lead or (parts[-1] if parts else ""))[-1:]
                after = (trail or (runs[index + 1][1] if index + 1 < len(runs) else ""))[:1]
                is_phrase = script is Script.EQUATION or len(core) > RAISED_CHARACTERS_MAX
                rule = _apart if is_phrase else _raised if script is Script.RAISED else _lowered
                text = lead + rule(core, before, after) + trail
            parts.append(text)
        return "".join(parts)
