"""Reads the text, charts and SmartArt of DrawingML, which Word and PowerPoint share."""

from typing import Any

from .document import Document
from .equations import omml_text
from .grid import Cell, Grid, count
from .inline import EQUATION, Inline, Style, script_of
from .markup_tree import Element, attribute, name_of, parse_xml
from .number_formats import shown_number

A = "{http://schemas.openxmlformats.org/drawingml/2006/main}"


def _style(run: Element) -> Style:
    properties = run.find(f"{A}rPr")
    if properties is None:
        return Style()
    offset = float(properties.get("baseline", "0").rstrip("%"))
    font = attribute(properties.find(f"{A}latin"), "typeface")
    # The symbol font is only for the characters of the Private Use Area.
    if all("\uf000" <= character <= "\uf0ff" for character in run.findtext(f"{A}t", "").strip()):
        font = attribute(properties.find(f"{A}sym"), "typeface", font)
    return Style(script_of(offset), properties.get("strike", "noStrike") != "noStrike", font)


def paragraph_text(paragraph: Element) -> str:
    inline = Inline()
    for child in paragraph:
        match name_of(child):
            case "r" | "fld":
                inline.add(child.findtext(f"{A}t"), _style(child))
            case "br":
                inline.add("\n")
            case "m":
                inline.add(omml_text(child), EQUATION)
    return inline.take()


def flat_text(parent: Element) -> str:
    return "" if parent is None else " ".join(map(paragraph_text, parent.iter(f"{A}p")))


def _points(series: Element, *names: str) -> dict[int, str]:
    """The values that were saved with the chart, as it shows them."""
    source = next(series.iterchildren(*(f"{{*}}{name}" for name in names)), None)
    points: dict[int, str] = {}
    if source is not None:
        form = source.findtext(".//{*}formatCode")
        for point in source.iter("{*}pt"):
            index, text = count(point.get("idx"), 0), point.findtext("{*}v", "")
            try:
                text = shown_number(float(text), point.get("formatCode", form)) if form else text
            except ValueError:
                text = text.strip()
            points[index] = f"{text} {points.get(index, '')}"  # Categories may have levels.
    return points


def _write_chart(document: Document, chart: Element) -> None:
    for title in chart.iter("{*}title"):
        document.paragraph(flat_text(title) or title.findtext(".//{*}v", ""))
    tables: dict[tuple[tuple[int, str], ...], list[tuple[str, dict[int, str]]]] = {}
    for series in chart.iter("{*}ser"):
        column = (series.findtext("{*}tx//{*}v", ""), _points(series, "val", "yVal"))
        tables.setdefault(tuple(_points(series, "cat", "xVal").items()), []).append(column)
    for categories, columns in tables.items():
        grid, names = Grid(), dict(categories)
        grid.add_row([Cell(), *(Cell(name) for name, _ in columns)], is_header=True)
        for index in sorted({*names, *(index for _, values in columns for index in values)}):
            grid.add_row([Cell(names.get(index, "")), *(Cell(values.get(index, "")) for _, values in columns)])
        grid.write(document)


def write_graphic(document: Document, reference: Element, part: Any) -> None:
    """`reference` is a `chart`, or the `relIds` of SmartArt, in the package's `part`."""
    is_chart = name_of(reference) == "chart"
    relationship = part.rels.get(attribute(reference, "id" if is_chart else "dm"))
    if relationship is None or relationship.is_external:
        return
    root = parse_xml(relationship.target_part.blob)
    if is_chart:
        _write_chart(document, root)
    else:
        for paragraph in root.iter(f"{A}p"):
            document.item(paragraph_text(paragraph))
        document.end_list()
