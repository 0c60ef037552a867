"""Writes Office's equations (OMML) and MathML on one line, as people type them: (a+b)/2, x^2, √(x+1)."""

import re
import unicodedata
from collections.abc import Iterable

from .inline import operand
from .markup_tree import Element, attribute, name_of

STYLED_LETTER = re.compile("[\U0001d400-\U0001d7ff\u210e]")
INVISIBLE_OPERATORS = str.maketrans("\u2061\u2062\u2063\u2064", "    ")
OMML_TOKENS, MATHML_TOKENS = {"r", "t"}, {"mi", "mn", "mo"}


def _joined(parts: Iterable[tuple[str, bool]]) -> str:
    """Each part says whether it is a single token. Others are set off, or 3 and 1/2 would be 31/2."""
    text, was_token = "", True
    for part, is_token in parts:
        if part:
            meet = (text[-1:].isalnum() or text.endswith(")")) and (part[0].isalnum() or part[0] in "(√")
            text += " " * (meet and not (is_token and was_token)) + part
            was_token = is_token
    return text


def _scripted(base: str, below: str, above: str) -> str:
    return base + (below and f"_{operand(below)}") + (above and f"^{operand(above)}")


def _base(text: str) -> str:
    return text if text[-1:] in ")]|" else operand(text)


def _root(radicand: str, degree: str) -> str:
    return f"{operand(radicand)}^(1/{degree})" if degree else f"√{operand(radicand)}"


def _omml(element: Element) -> str:
    def part(name: str) -> str:
        return next((_omml(child).strip() for child in element if name_of(child) == name), "")

    def setting(name: str, default: str) -> str:
        return attribute(element.find(f"{{*}}{kind}Pr/{{*}}{name}"), "val", default)

    def parts(separator: str) -> str:
        return separator.join(_omml(child) for child in element if not name_of(child).endswith("Pr"))

    match kind := name_of(element):
        case "t":
            return str(element.text or "")
        case "f" if setting("type", "") == "noBar":
            return parts("; ")
        case "f":
            return f"{operand(part('num'))}/{operand(part('den'))}"
        case "sSup" | "sSub" | "sSubSup":
            return _scripted(_base(part("e")), part("sub"), part("sup"))
        case "sPre":
            return f"{_scripted('', part('sub'), part('sup'))} {part('e')}"
        case "limLow":
            return _scripted(part("e"), part("lim"), "")
        case "limUpp":
            return _scripted(part("e"), "", part("lim"))
        case "nary":
            return f"{_scripted(setting('chr', '∫'), part('sub'), part('sup'))} {part('e')}"
        case "rad":
            return _root(part("e"), part("deg"))
        case "d":
            return setting("begChr", "(") + parts(setting("sepChr", "|")) + setting("endChr", ")")
        case "acc":
            return part("e") + setting("chr", "\u0302")
        case "m" | "eqArr" | "oMathPara":
            return parts("; ")
        case "mr":
            return parts(", ")
        case "del" | "":
            return ""
    return _joined((_omml(child), name_of(child) in OMML_TOKENS) for child in element)


def _mathml_name(element: Element) -> str:
    return name_of(element).rpartition(":")[2]  # The HTML parser keeps a prefix in the name.


def _mathml(element: Element) -> str:
    kind = _mathml_name(element)
    if kind in ("annotation", "annotation-xml", "mphantom", ""):
        return ""
    if not len(element):
        return " " if kind == "mspace" else str(element.text or "").strip()
    texts = [_mathml(child) for child in element]
    first, second, third = (*texts, "", "")[:3]
    match kind:
        case "mfrac":
            return f"{operand(first)}/{operand(second)}"
        case "msup" | "mover":
            return _scripted(_base(first), "", second)
        case "msub" | "munder" | "msubsup" | "munderover":
            return _scripted(_base(first), second, third)
        case "mroot":
            return _root(first, second)
        case "mfenced":
            return f"{element.get('open', '(')}{', '.join(texts)}{element.get('close', ')')}"
        case "mtable":
            return "; ".join(texts)
        case "mtr" | "mmultiscripts":
            return " ".join(texts)
    row = _joined(zip(texts, (_mathml_name(child) in MATHML_TOKENS for child in element), strict=True))
    return _root(row, "") if kind == "msqrt" else row


def _searchable(text: str) -> str:
    text = STYLED_LETTER.sub(lambda found: unicodedata.normalize("NFKC", found[0]), text)
    return " ".join(text.translate(INVISIBLE_OPERATORS).split())


def omml_text(element: Element) -> str:
    return _searchable(_omml(element))


def mathml_text(element: Element) -> str:
    return _searchable(_mathml(element))
