"""Parses RTF into a tree of groups, control words and text."""

import re
from typing import NamedTuple, TypeAlias

from .code_pages import codec_of
from .errors import broken

TOKEN = re.compile(r"\\([a-zA-Z]+)(-?\d{1,10})? ?|\\'([0-9a-fA-F]{2})|\\(.)|([{}])|([^\\{}]+)", re.S)
LINE_ENDS = str.maketrans("", "", "\r\n\0")
SYMBOL_CHARSET = 2
CODE_PAGES = {77: 10000, 128: 932, 129: 949, 134: 936, 136: 950, 161: 1253, 162: 1254, 163: 1258, 177: 1255}
CODE_PAGES |= {178: 1256, 186: 1257, 204: 1251, 222: 874, 238: 1250}


class Control(NamedTuple):
    word: str
    number: int | None = None


# Text is bytes, because its encoding depends on the font.
Group: TypeAlias = list["Control | bytearray | Group"]


def parse_rtf(data: bytes) -> Group:
    source, position = data.decode("latin-1"), 0
    open_groups: list[Group] = [[]]
    while found := TOKEN.match(source, position):
        position = found.end()
        word, number, code, symbol, brace, text = found.groups()
        group = open_groups[-1]
        if word == "bin":
            position += max(int(number or 0), 0)
        elif word or (symbol and symbol not in "\\{}"):
            group.append(Control(word or symbol, None if number is None else int(number)))
        elif brace == "{":
            open_groups.append([])
            group.append(open_groups[-1])
        elif brace:
            closed = open_groups.pop()
            if len(open_groups) == 1 and "\\par" not in source[position:]:
                return closed
            if len(open_groups) == 1:  # Some programs close the document too early.
                open_groups.append(closed)
        elif characters := bytes.fromhex(code) if code else (symbol or text.translate(LINE_ENDS)).encode("latin-1"):
            if group and isinstance(group[-1], bytearray):
                group[-1] += characters
            else:
                group.append(bytearray(characters))
    raise broken("The RTF file is incomplete")


def destination(group: Group) -> tuple[str, bool]:
    """The group's first control word, and whether a reader that does not know it must skip the group."""
    words = [each.word if isinstance(each, Control) else "" for each in group[:2]] + ["", ""]
    return (words[1], True) if words[0] == "*" else (words[0], False)


def _settings(group: Group) -> dict[str, int]:
    return {each.word: each.number or 0 for each in group if isinstance(each, Control)}


def _own_text(group: Group) -> str:
    return b"".join(each for each in group if isinstance(each, bytearray)).decode("latin-1").strip().rstrip(";")


class Header:
    """The fonts and styles of the file's header."""

    def __init__(self, root: Group) -> None:
        own = _settings(root)
        self._codec = codec_of(own.get("ansicpg") or (10000 if "mac" in own else 1252))
        self._default_font = own.get("deff", 0)
        self._fonts: dict[int, tuple[str, str]] = {}
        self.style_names: dict[int, str] = {}
        for group in (each for each in root if isinstance(each, list)):
            entries = [(_settings(each), _own_text(each)) for each in group if isinstance(each, list)]
            if destination(group)[0] == "fonttbl":
                for font, name in entries or [(_settings(group), _own_text(group))]:
                    page = font.get("cpg") or CODE_PAGES.get(font.get("fcharset", 0))
                    is_symbol = font.get("fcharset") == SYMBOL_CHARSET
                    codec = "latin-1" if is_symbol else codec_of(page) if page else self._codec
                    self._fonts[font.get("f", 0)] = (name, codec)
            elif destination(group)[0] == "stylesheet":
                self.style_names = {style["s"]: name.lower() for style, name in entries if "s" in style}

    def font(self, number: int | None) -> tuple[str, str]:
        """Its name and its encoding."""
        return self._fonts.get(self._default_font if number is None else number, ("", self._codec))
