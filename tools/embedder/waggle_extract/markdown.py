"""Writes a document as GitHub-flavoured Markdown. Only a page break makes a form feed, and only a heading a heading."""

import re
import unicodedata
from html.entities import html5

from .document import Block, Code, Document, Heading, Item, Markup, PageBreak, Paragraph, Table
from .errors import TEXT_BYTES_MAX, too_large

# A heading, a fence, or a line that would underline a heading or open front matter or a comment.
BLOCK_MARKUP = re.compile(r"^(?=(?:#+|=+)(?: |$)|```|~~~|-+$|<!--)", re.M)
INNER_FENCE = re.compile(r"^(?= {0,3}```)", re.M)
FENCE = re.compile(r"^ {0,3}(`{3,}|~{3,})(.*)$", re.M)
PUNCTUATION = r"[!-/:-@\[-`{-~]"
# What opens an escape, a character reference, HTML, an autolink, a link or a heading's closing sequence.
INLINE_MARKUP = re.compile(
    rf"\\(?={PUNCTUATION})|&(?=#\d{{1,7}};|#[xX][\da-fA-F]{{1,6}};|(?P<entity>\w+;))"
    r"|<(?=/?[A-Za-z][A-Za-z\d-]*(?: +[A-Za-z_:][^<>]*)? */?>|[!?][^>]*>|[^\s<>]+[:@][^\s<>]*>)"
    r"|(?<=\])\((?=.*\))|(?<!\S)#(?=#*$)"
)


def _is_punctuation(character: str) -> bool:
    return unicodedata.category(character)[0] in "PS"


def _paired_runs(text: str, mark: str) -> set[int]:
    """The positions of the runs of `*` or `_` that could open or close emphasis, by CommonMark's flanking rules."""
    openers, closers = [], []
    padded = f" {text} "
    for run in re.finditer(f"[{mark}]+", text):
        before, after = padded[run.start()], padded[run.end() + 1]
        left = after != " " and (not _is_punctuation(after) or before == " " or _is_punctuation(before))
        right = before != " " and (not _is_punctuation(before) or after == " " or _is_punctuation(after))
        if left and (mark == "*" or not right or _is_punctuation(before)):
            openers.append(range(*run.span()))
        if right and (mark == "*" or not left or _is_punctuation(after)):
            closers.append(range(*run.span()))
    if not openers or not closers:
        return set()
    paired = [run for run in openers if run[0] < closers[-1][0]] + [run for run in closers if run[0] > openers[0][0]]
    return {position for run in paired for position in run}


def _literal(text: str) -> str:
    """Escapes what CommonMark would change in a heading, and nothing else."""
    marks = {each.start() for each in INLINE_MARKUP.finditer(text) if (each["entity"] or "amp;") in html5}
    marks |= _paired_runs(text, "*") | _paired_runs(text, "_")
    ticks = re.findall("`+", text)
    if len(set(ticks)) < len(ticks):
        marks |= {each.start() for each in re.finditer("`", text)}
    return "".join(f"\\{character}" if index in marks else character for index, character in enumerate(text))


def _plain(text: str) -> str:
    return BLOCK_MARKUP.sub(r"\\", text)


def _with_fences_closed(text: str) -> str:
    opened = ""
    for fence, rest in FENCE.findall(text):
        if not opened and "`" not in rest:
            opened = fence
        elif opened and fence.startswith(opened) and not rest.strip():
            opened = ""
    return f"{text}\n{opened}" if opened else text


def _table(table: Table) -> str:
    lines = ["| " + " | ".join(cell.replace("|", "\\|") for cell in row) + " |" for row in table.rows]
    if table.has_header:
        lines.insert(1, "|" + "-|" * len(table.rows[0]))
    return "\n".join(lines)


def _written(block: Block) -> str:
    match block:
        case Heading(text, level):
            return f"{'#' * min(max(level, 1), 6)} {_literal(text)}"
        case Paragraph(text):
            return _plain(text)
        case Item(text, depth, marker):
            indent = "  " * min(depth, 8)
            label = f"{marker} " if marker == "-" else _plain(f"{marker} ")
            return indent + label + _plain(text).replace("\n", f"\n{indent}  ")
        case Code(text):
            return f"```\n{INNER_FENCE.sub('    ', text)}\n```"
        case Markup(text):
            return _with_fences_closed(text)
        case Table():
            return _table(block)
        case PageBreak():
            return "\f\n"


def _separator(above: Block, block: Block) -> str:
    if isinstance(above, PageBreak):
        return ""
    continues_list = isinstance(above, Item) and isinstance(block, Item) and not block.starts_list
    return "\n" if continues_list or isinstance(block, PageBreak) else "\n\n"


def to_markdown(document: Document) -> str:
    if all(isinstance(block, PageBreak) for block in document.blocks):
        return ""
    parts, size = [], 0
    for above, block in zip([PageBreak(), *document.blocks], document.blocks, strict=False):
        parts.append(_separator(above, block) + _written(block))
        size += len(parts[-1].encode())
        if size > TEXT_BYTES_MAX:
            raise too_large()
    return "".join(parts)
