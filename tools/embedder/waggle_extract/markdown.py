"""The result of an extraction, which every format's reader builds block by block."""

import re
import textwrap
from collections.abc import Iterable

from .errors import ExtractError

TEXT_BYTES_MAX = 16 * 1024 * 1024
TITLE_CHARACTERS_MAX = 500

INVISIBLE = re.compile("[\0-\x08\x0e-\x1f\x7f-\x84\x86-\x9f\xad\u200b\ud800-\udfff\ufeff\ufffe\uffff]")
INLINE_DATA = re.compile(r"(data:[\w.+/-]{0,80}(?:;[\w=.-]{1,40}){0,4};base64,)[\w+/=%-]{64,}", re.A)
# A heading, a fence, or a line that would underline a heading or open front matter.
MARKUP = re.compile(r"(#+|=+)(\s|$)|```|~~~|-+$|<!--")
INNER_FENCE = re.compile(r"^(?= {0,3}```)", re.M)


def visible(text: str) -> str:
    text = INVISIBLE.sub("", text)
    return INLINE_DATA.sub(r"\1…", text) if ";base64," in text else text


def one_line(text: str) -> str:
    return " ".join(visible(text).split())


def _plain_lines(text: str) -> list[str]:
    return [f"\\{line}" if MARKUP.match(line) else line for line in map(one_line, text.splitlines()) if line]


class Document:
    """Blocks without text are dropped. Only `page_break` makes a form feed, and only `heading` a heading."""

    def __init__(self, paged: bool = False) -> None:
        self.paged = paged
        self.warnings: list[str] = []
        self.title = ""
        self._parts: list[str] = []
        self._bytes = 0
        self._last_kind = ""
        self._has_text = False

    def offer_title(self, title: str) -> None:
        """The first one that is not empty counts."""
        self.title = self.title or one_line(title)[:TITLE_CHARACTERS_MAX]

    def heading(self, level: int, text: str) -> None:
        if line := one_line(text):
            self._add("heading", "#" * min(max(level, 1), 6) + " " + re.sub(r"(?<!\S)(?=#+$)", r"\\", line))

    def paragraph(self, text: str) -> None:
        self._add("paragraph", "\n".join(_plain_lines(text)))

    def item(self, text: str, depth: int = 0, marker: str = "-") -> None:
        if lines := _plain_lines(text):
            indent = "  " * min(depth, 8)
            self._add("item", f"{indent}{marker} " + f"\n{indent}  ".join(lines))

    def row(self, cells: Iterable[str]) -> None:
        texts = [one_line(cell).replace("|", "\\|") for cell in cells]
        while texts and not texts[-1]:
            texts.pop()
        if texts:
            self._add("row", f"| {' | '.join(texts)} |")

    def end_block(self) -> None:
        """The next row or item starts another table or list."""
        self._last_kind = self._last_kind and "ended"

    def preformatted(self, text: str) -> None:
        lines = "\n".join(line.rstrip() for line in visible(text).splitlines())
        if code := textwrap.dedent(lines).strip("\n"):
            self._add("code", f"```\n{INNER_FENCE.sub('    ', code)}\n```")

    def page_break(self) -> None:
        self._append("\n\f\n" if self._last_kind else "\f\n")
        self._last_kind = ""

    def text(self) -> str:
        return "".join(self._parts) if self._has_text else ""

    def _add(self, kind: str, block: str) -> None:
        if block:
            continues = kind == self._last_kind and kind in ("item", "row")
            self._append(("\n" if continues else "\n\n" if self._last_kind else "") + block)
            self._last_kind, self._has_text = kind, True

    def _append(self, part: str) -> None:
        self._bytes += len(part.encode())
        if self._bytes > TEXT_BYTES_MAX:
            raise ExtractError("too_large", f"The file has more than {TEXT_BYTES_MAX >> 20} MiB of text; split it")
        self._parts.append(part)
