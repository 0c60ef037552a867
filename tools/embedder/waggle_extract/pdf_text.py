"""Gets the lines of a page's text layer from PDFium."""

import ctypes
import math
import re
from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby, pairwise
from statistics import median
from typing import Any

from pypdfium2 import raw

from .inline import SYMBOL_FONTS
from .pdf_graphics import Rule
from .pdf_lines import HYPHEN, MARGIN_SHARE, Line, Word, gap, make_line

# PDFium replaces a hyphen at the end of a line, and the line break, with one of these two characters.
BREAKING_HYPHENS = "\x02\ufffe"
WORD = re.compile(f"([ \t\r\n\xa0]*)([^ \t\r\n\xa0{BREAKING_HYPHENS}]+[{BREAKING_HYPHENS}]?)")
MONOSPACE_FONT = re.compile(r"mono(?!type)|courier|consol|menlo|cmtt|sftt|typewriter")
BOLD_FONT = re.compile(r"bold|black|heavy|demi|medi(?!um)|cmbx|sfbx|[-.]bd?$")
RIGHT_TO_LEFT = re.compile("[\u0590-\u08ff]")
# Where an exponent or a space may hide, where letters may be reversed, and the characters of symbol fonts.
NEEDS_CARE = re.compile(r".\d|\d[^\W\d]|[a-zà-ÿ]{13}|[a-z][A-Z]|[\u0590-\u08ff\uf020-\uf0ff]")
FIRST_UNSPACED = "\u0590"  # From here on, a gap between glyphs does not tell of a space.
NARROW_SPACE, LETTER_SPACING_MAX = 0.09, 0.3  # In ems.
PLAUSIBLE = re.compile(r"[a-z]{2}|^[-+(\x03]?\d[\d.,]+[%)]?$")
NO_CHARACTER = re.compile("[\ue000-\uefff\ufffd]")


@dataclass(slots=True)
class _Placed:
    """A word, and where it is among the page's characters."""

    word: Word
    start: int
    end: int
    angle: int
    after_break: bool = False
    is_garbled: bool = False


@dataclass
class PageText:
    lines: list[Line]
    legible: list[Line]  # Those without garbled words.
    is_upright: bool
    characters: int
    garbled: int  # Characters that are only the numbers of their glyphs.


class _Characters:
    """Positions are measured along and across the text's direction, so that rotated pages read like others."""

    def __init__(self, page: Any) -> None:
        self._page = page.get_textpage()
        self._raw, total = self._page.raw, self._page.count_chars()
        self.text: str = self._page.get_text_range(errors="replace")
        if len(self.text) != total:  # Then its positions are not those of the characters.
            codes = (raw.FPDFText_GetUnicode(self._raw, index) for index in range(total))
            self.text = "".join(chr(code) if code <= 0x10FFFF else "\ufffd" for code in codes)
        self._x, self._y = ctypes.c_double(), ctypes.c_double()
        self._matrix, self._box, self._name = raw.FS_MATRIX(), raw.FS_RECTF(), ctypes.create_string_buffer(256)

    def font(self, index: int) -> str:
        self._name.value = b""
        raw.FPDFText_GetFontInfo(self._raw, index, self._name, len(self._name), None)
        return self._name.value.decode("latin-1").rpartition("+")[2].lower()

    def origin(self, index: int) -> tuple[float, float]:
        raw.FPDFText_GetCharOrigin(self._raw, index, self._x, self._y)
        return self._x.value, self._y.value

    def mark_garbled(self, words: list[_Placed]) -> None:
        """Old fonts have no Unicode mapping either, but their codes are ASCII, so they give words and figures."""
        unmapped: defaultdict[str, list[_Placed]] = defaultdict(list)
        for each in (each for each in words if each.end - each.start > 2):
            middle = (each.start + each.end) // 2
            if raw.FPDFText_HasUnicodeMapError(self._raw, middle) == 1 or NO_CHARACTER.search(each.word.text):
                unmapped[self.font(middle)].append(each)
        for same_font in unmapped.values():
            odd = [each for each in same_font if not PLAUSIBLE.search(each.word.text)]
            for each in odd if len(odd) > 0.7 * len(same_font) else ():
                each.is_garbled = True

    def place(self, start: int, end: int, text: str) -> _Placed:
        matrix, box = self._matrix, self._box
        raw.FPDFText_GetMatrix(self._raw, start, matrix)
        size = abs(raw.FPDFText_GetFontSize(self._raw, start)) * math.hypot(matrix.c, matrix.d)
        x, y = self.origin(start)
        raw.FPDFText_GetLooseCharBox(self._raw, end - 1, box)
        angle = 0 if matrix.b == 0 and matrix.a > 0 else round(math.degrees(math.atan2(matrix.b, matrix.a)) / 15) * 15
        left, right = x, box.right
        if angle:
            cos, sin = math.cos(math.radians(angle)), math.sin(math.radians(angle))
            left, y = x * cos + y * sin, y * cos - x * sin
            right = max(box.left * cos, box.right * cos) + max(box.top * sin, box.bottom * sin)
        if not text.isascii():
            text = text.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
        if text[-1] in BREAKING_HYPHENS:
            text = text[:-1] + HYPHEN
        return _Placed(Word(text, left, max(left, right), y, max(round(size, 1), 1)), start, end, angle % 360)

    def is_level(self, placed: _Placed) -> bool:
        if placed.end - placed.start < 2 or placed.angle:
            return placed.angle == 0 or placed.end - placed.start < 2
        return abs(self.origin(placed.end - 1)[1] - placed.word.y) < 0.05 * placed.word.size

    def _glyphs(self, whole: _Placed) -> Iterator[_Placed]:
        for _, same in groupby(range(whole.start, whole.end), self.origin):
            indexes = list(same)
            text = self.text[indexes[0] : indexes[-1] + 1]
            if RIGHT_TO_LEFT.match(text) and text.isalpha():
                text = text[::-1]  # PDFium reverses the letters of a ligature along with the line.
            elif "\uf020" <= text[0] <= "\uf0ff":
                text = text.translate(SYMBOL_FONTS.get(self.font(indexes[0]), {}))
            yield self.place(indexes[0], indexes[-1] + 1, text)

    def parts(self, whole: _Placed, strikes: list[Rule]) -> list[_Placed]:
        """Looks at each glyph, which costs several times as much as looking at the word."""
        glyphs = list(self._glyphs(whole))
        gaps = [gap(a.word, b.word) for a, b in pairwise(glyphs)]
        widest = LETTER_SPACING_MAX * whole.word.size
        spacing = min(max(median(gaps), 0), widest) if len(gaps) > 2 else widest
        parts: list[_Placed] = []
        for glyph, before in zip(glyphs, [0, *gaps], strict=True):
            word = glyph.word
            word.struck = any(rule.start < (word.left + word.right) / 2 < rule.end for rule in strikes)
            if not parts:
                glyph.after_break = whole.after_break
                parts.append(glyph)
                continue
            last = parts[-1].word
            step = abs(last.y - word.y) / max(last.size, word.size)
            # PDFium misses the narrow spaces of justified lines, and joins the labels of a drawing.
            word.spaced = word.text < FIRST_UNSPACED and (before > spacing + NARROW_SPACE * last.size or step > 0.75)
            if step < 0.05 and last.struck == word.struck and not word.spaced:
                last.text += word.text
                last.left, last.right, parts[-1].end = min(last.left, word.left), max(last.right, word.right), glyph.end
            else:
                parts.append(glyph)
        return parts


def _strikes(words: list[_Placed], rules: list[Rule]) -> dict[int, list[Rule]]:
    """By a word's start, the rules through it that begin and end with text, unlike those of a table or a chart."""
    crossed: defaultdict[Rule, list[_Placed]] = defaultdict(list)
    for placed in words if rules else ():
        word = placed.word
        low, high = (bisect_left(rules, (word.y + share * word.size,)) for share in (0.17, 0.45))
        for rule in rules[low:high]:
            if rule.start < word.right and word.left < rule.end and not placed.angle:
                crossed[rule].append(placed)
    strikes = defaultdict(list)
    for rule, hit in crossed.items():
        boxes, slack = [each.word for each in hit], 0.6 * hit[0].word.size
        covered = sum(min(each.right, rule.end) - max(each.left, rule.start) for each in boxes)
        is_within = min(w.left for w in boxes) - slack < rule.start and rule.end < max(w.right for w in boxes) + slack
        if is_within and covered > 0.6 * (rule.end - rule.start):
            for each in hit:
                strikes[each.start].append(rule)
    return strikes


def _continues(before: _Placed, base: Word, placed: _Placed) -> bool:
    """PDFium breaks a line after an exponent, and not between some rows of a table."""
    word = placed.word
    if before.word.text.endswith(HYPHEN) or before.angle != placed.angle:
        return False
    if not word.spaced:
        return True
    size = max(base.size, word.size)
    is_near = abs(word.y - base.y) < 0.62 * size
    return is_near and (not placed.after_break or -0.5 * size < word.left - before.word.right < size)


def _line(characters: _Characters, words: list[_Placed], page_box: tuple[float, ...]) -> Line:
    line = make_line([each.word for each in words])
    fonts = [characters.font(index) for index in (words[0].start, words[len(words) // 2].start, words[-1].end - 1)]
    line.monospace = all(map(MONOSPACE_FONT.search, fonts))
    line.bold = all(map(BOLD_FONT.search, fonts))
    axis = 0 if words[0].angle in (90, 270) else 1
    position, low, high = characters.origin(words[0].start)[axis], page_box[axis], page_box[axis + 2]
    line.in_margin = min(position - low, high - position) < (high - low) * MARGIN_SHARE
    return line


def read_text(page: Any, rules: list[Rule]) -> PageText:
    characters = _Characters(page)
    words: list[_Placed] = []
    directions: Counter[int] = Counter()
    for found in WORD.finditer(characters.text):
        placed = characters.place(*found.span(2), found[2])
        placed.after_break = "\n" in found[1]
        directions[placed.angle] += len(found[2])
        words.append(placed)
    characters.mark_garbled(words)
    garbled = sum(each.end - each.start for each in words if each.is_garbled)
    strikes = _strikes(words, rules)
    groups: list[list[_Placed]] = []
    base = Word("", 0, 0, 0, 1)
    for whole in words:
        is_plain = whole.start not in strikes and not NEEDS_CARE.search(whole.word.text) and characters.is_level(whole)
        for placed in [whole] if is_plain else characters.parts(whole, strikes.get(whole.start, [])):
            word = placed.word
            if not groups or not _continues(groups[-1][-1], base, placed):
                groups.append([])
            elif placed.after_break:
                word.spaced = gap(groups[-1][-1].word, word) > 0.12 * base.size
            if not groups[-1] or word.size > 0.92 * base.size:
                base = word
            placed.is_garbled = whole.is_garbled
            groups[-1].append(placed)
    direction = max(directions, key=directions.__getitem__, default=0)
    lines, legible, page_box = [], [], page.get_bbox()
    for group in groups:
        if (line := _line(characters, group, page_box)).text:
            line.rotated = group[0].angle != direction
            lines.append(line)
            if not any(each.is_garbled for each in group):
                legible.append(line)
    return PageText(lines, legible, direction == 0, directions.total(), garbled)
