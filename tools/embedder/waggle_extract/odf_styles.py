"""Resolves the styles and list styles of an OpenDocument file."""

import re
from dataclasses import replace

from .grid import count
from .inline import Style, script_of
from .markup_tree import Element, attribute, name_of
from .numbering import Level

OFFSETS = {"super": 1.0, "sub": -1.0}


def _level(element: Element) -> Level:
    if name_of(element) not in ("list-level-style-number", "outline-level-style"):
        return Level()
    last = min(count(attribute(element, "level")), 9)
    first = max(last - count(attribute(element, "display-levels")), 0) + 1
    numbers = ".".join(f"%{each}" for each in range(first, last + 1))
    form = attribute(element, "num-format")
    template = attribute(element, "num-prefix") + numbers * bool(form) + attribute(element, "num-suffix")
    return Level(form or "none", template, count(attribute(element, "start-value")))


def _levels(style: Element) -> dict[int, Level]:
    return {count(attribute(each, "level")) - 1: _level(each) for each in style}


class Styles:
    def __init__(self, *roots: Element) -> None:
        """Of two styles with one name, that of the later root counts."""
        styles = [each for root in roots for each in root.iterfind("*/*")]
        self._styles = {attribute(each, "name"): each for each in styles if name_of(each) == "style"}
        self.lists = {attribute(each, "name"): _levels(each) for each in styles if name_of(each) == "list-style"}
        self.outline = next((_levels(each) for each in styles if name_of(each) == "outline-style"), {})
        self._properties: dict[str, dict[str, str]] = {}

    def lineage(self, name: str) -> list[str]:
        """The style's name, and those of its parents."""
        names: list[str] = []
        while name and name not in names:
            names.append(name)
            name = attribute(self._styles.get(name), "parent-style-name")
        return names

    def properties(self, element: Element) -> dict[str, str]:
        name = attribute(element, "style-name")
        if name not in self._properties:
            groups = [group for each in reversed(self.lineage(name)) for group in self._styles.get(each, ())]
            self._properties[name] = {key.rpartition("}")[2]: text for group in groups for key, text in group.items()}
        return self._properties[name]

    def of_text(self, element: Element, outer: Style) -> Style:
        own, style = self.properties(element), outer
        if position := re.match(r"super|sub|-?\d+", own.get("text-position", "")):
            style = replace(style, script=script_of(OFFSETS.get(position[0]) or float(position[0])))
        if "text-line-through-style" in own or own.get("display") == "none":
            style = replace(
                style, void=own.get("text-line-through-style", "") != "none" or own.get("display") == "none"
            )
        if "font-name" in own:  # A font's second declaration has a number after its name.
            style = replace(style, font=own["font-name"].rstrip("0123456789"))
        return style
