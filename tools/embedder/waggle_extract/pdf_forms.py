"""Puts what was typed onto a PDF, into a form's fields or as free text, among the lines of its page."""

import ctypes
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial
from typing import Any

from pypdfium2 import raw

from .document import one_line
from .pdf_lines import Line, Word, make_line

CHOICES = (raw.FPDF_FORMFIELD_CHECKBOX, raw.FPDF_FORMFIELD_RADIOBUTTON)
TEXTS = (raw.FPDF_FORMFIELD_TEXTFIELD, raw.FPDF_FORMFIELD_COMBOBOX, raw.FPDF_FORMFIELD_LISTBOX)
PASSWORD_FLAG = 1 << 13
UNSEEN_FLAGS = raw.FPDF_ANNOT_FLAG_HIDDEN | raw.FPDF_ANNOT_FLAG_NOVIEW


def _string(get: Callable[[Any, int], int]) -> str:
    length = get(None, 0)
    buffer = (ctypes.c_ushort * (length // 2 + 1))()
    get(buffer, length)
    return one_line(bytes(buffer).decode("utf-16-le", "replace"))


def _value(form: Any, annotation: Any) -> str:
    kind = raw.FPDFAnnot_GetSubtype(annotation)
    if kind == raw.FPDF_ANNOT_FREETEXT:
        return _string(partial(raw.FPDFAnnot_GetStringValue, annotation, b"Contents"))
    if kind != raw.FPDF_ANNOT_WIDGET or not form:
        return ""
    field = raw.FPDFAnnot_GetFormFieldType(form, annotation)
    if field in CHOICES:
        return "☒" if raw.FPDFAnnot_IsChecked(form, annotation) else "☐"
    if field not in TEXTS or raw.FPDFAnnot_GetFormFieldFlags(form, annotation) & PASSWORD_FLAG:
        return ""
    return _string(partial(raw.FPDFAnnot_GetFormFieldValue, form, annotation))


def _entries(page: Any) -> Iterator[tuple[str, Any]]:
    for index in range(raw.FPDFPage_GetAnnotCount(page.raw)):
        annotation, box = raw.FPDFPage_GetAnnot(page.raw, index), raw.FS_RECTF()
        text = "" if raw.FPDFAnnot_GetFlags(annotation) & UNSEEN_FLAGS else _value(page.formenv, annotation)
        raw.FPDFAnnot_GetRect(annotation, box)
        raw.FPDFPage_CloseAnnot(annotation)
        if text:
            yield text, box


def add_entries(page: Any, lines: list[Line]) -> None:
    for text, box in _entries(page):
        bottom, top = sorted((box.bottom, box.top))
        beside = [
            index
            for index, line in enumerate(lines)
            if bottom < line.y + 0.3 * line.size < top and top - bottom < 3 * line.size and not line.rotated
        ]
        if beside:
            index = min(beside, key=lambda each: max(box.left - lines[each].right, lines[each].left - box.right))
            line = lines[index]
            words = [*line.words]
            place = next((number for number, word in enumerate(words) if word.left > box.left), len(words))
            words.insert(place, Word(text, box.left, box.right, line.y, line.size))
            filled = make_line(words)
            lines[index] = replace(filled, monospace=line.monospace)
        else:
            below = next((index for index, line in enumerate(lines) if line.y < top), len(lines))
            size = min((line.size for line in lines[max(below - 1, 0) : below + 1]), default=10)
            lines.insert(below, make_line([Word(text, box.left, box.right, top - size, size)]))
