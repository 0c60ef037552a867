"""What a PDF's page draws besides text: the rules of tables and struck words, and images."""

import ctypes
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Any, NamedTuple

from pypdfium2 import PdfMatrix, raw

THICKNESS_MAX = 3
# A page with more is a drawing.
PATHS_MAX, SEGMENTS_MAX = 5000, 1000

Point = tuple[float, float]


class Rule(NamedTuple):
    at: float
    start: float
    end: float


@dataclass
class Graphics:
    horizontal: list[Rule] = field(default_factory=list)
    vertical: list[Rule] = field(default_factory=list)
    image_area: float = 0
    paths: int = 0

    def add(self, points: list[Point] | tuple[Point, Point]) -> None:
        xs, ys = [x for x, _ in points], [y for _, y in points]
        width, height = max(xs) - min(xs), max(ys) - min(ys)
        if height <= THICKNESS_MAX < width:
            self.horizontal.append(Rule(min(ys) + height / 2, min(xs), max(xs)))
        elif width <= THICKNESS_MAX < height:
            self.vertical.append(Rule(min(xs) + width / 2, min(ys), max(ys)))


def _matrix(item: Any, outer: Any) -> Any:
    own = raw.FS_MATRIX()
    raw.FPDFPageObj_GetMatrix(item, own)
    return PdfMatrix.from_raw(own).multiply(outer)


def _outlines(path: Any, matrix: Any) -> Iterator[list[Point]]:
    """The parts of the path that have only straight lines."""
    x, y = ctypes.c_float(), ctypes.c_float()
    points: list[Point] = []
    for index in range(min(raw.FPDFPath_CountSegments(path), SEGMENTS_MAX)):
        segment = raw.FPDFPath_GetPathSegment(path, index)
        if raw.FPDFPathSegment_GetType(segment) != raw.FPDF_SEGMENT_LINETO:
            yield points
            points = []
        raw.FPDFPathSegment_GetPoint(segment, x, y)
        points.append(matrix.on_point(x.value, y.value))
    yield points


def _collect(graphics: Graphics, items: Iterator[Any], outer: Any) -> None:
    fill, stroke = ctypes.c_int(), ctypes.c_int()
    for item in items:
        kind = raw.FPDFPageObj_GetType(item)
        if kind == raw.FPDF_PAGEOBJ_IMAGE:
            matrix = _matrix(item, outer)
            graphics.image_area += abs(matrix.a * matrix.d - matrix.b * matrix.c)
        elif kind == raw.FPDF_PAGEOBJ_FORM:
            inner = (raw.FPDFFormObj_GetObject(item, index) for index in range(raw.FPDFFormObj_CountObjects(item)))
            _collect(graphics, inner, _matrix(item, outer))
        elif kind == raw.FPDF_PAGEOBJ_PATH and graphics.paths < PATHS_MAX:
            graphics.paths += 1
            raw.FPDFPath_GetDrawMode(item, fill, stroke)
            for points in _outlines(item, _matrix(item, outer)):
                if stroke.value:
                    for line in pairwise(points):
                        graphics.add(line)
                elif fill.value and len(points) > 3:
                    graphics.add(points)


def read_graphics(page: Any) -> Graphics:
    graphics = Graphics()
    items = (raw.FPDFPage_GetObject(page.raw, index) for index in range(raw.FPDFPage_CountObjects(page.raw)))
    _collect(graphics, items, PdfMatrix())
    graphics.horizontal.sort()
    return graphics
