"""Resolves a Word document's styles and numbering to what a paragraph or a run looks like."""

import re
from collections import defaultdict

from .grid import count
from .inline import Script, Style
from .markup_tree import Element, name_of
from .numbering import Counters, Level

W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
OFF = ("0", "false", "off")
SCRIPTS = {"superscript": Script.RAISED, "subscript": Script.LOWERED}


def value(element: Element, *path: str) -> str | None:
    found = None if element is None else element.find("/".join(W + step for step in path))
    return None if found is None else str(found.get(f"{W}val", "true"))


def is_on(setting: str | None) -> bool:
    return setting is not None and setting not in OFF


def by_id(root: Element, tag: str, key: str) -> dict[str | None, Element]:
    return {} if root is None else {each.get(W + key): each for each in root.iterchildren(W + tag)}


def _run_properties(owner: Element) -> dict[str, str]:
    settings = {}
    for each in owner.iterfind(f"{W}rPr/*"):
        name = name_of(each)
        if setting := each.get(f"{W}ascii") if name == "rFonts" else each.get(f"{W}val", "true"):
            settings[name] = setting
    return settings


class Styles:
    def __init__(self, root: Element) -> None:
        self._styles = by_id(root, "style", "styleId")
        self._inherited: dict[str | None, dict[str, str]] = {}

    def chain(self, style_id: str | None) -> list[Element]:
        """The style, and those that it is based on."""
        chain: list[Element] = []
        style = self._styles.get(style_id)
        while style is not None and style not in chain:
            chain.append(style)
            style = self._styles.get(value(style, "basedOn"))
        return chain

    def name(self, paragraph: Element) -> str:
        return (value(self._styles.get(value(paragraph, "pPr", "pStyle")), "name") or "").lower()

    def setting(self, paragraph: Element, *path: str) -> str | None:
        sources = (paragraph, *self.chain(value(paragraph, "pPr", "pStyle")))
        return next((found for each in sources if (found := value(each, "pPr", *path)) is not None), None)

    def heading_level(self, paragraph: Element) -> int | None:
        name = self.name(paragraph)
        named = re.fullmatch(r"heading ([1-9])", name)
        level = (
            1 if name == "title" else int(named[1]) if named else count(self.setting(paragraph, "outlineLvl"), 9) + 1
        )
        return level if level <= 9 else None

    def of_run(self, run: Element, paragraph_style: str | None) -> Style:
        own = _run_properties(run)
        settings = self._of_style(paragraph_style) | self._of_style(own.get("rStyle")) | own
        script = SCRIPTS.get(settings.get("vertAlign", ""), Script.NORMAL)
        # Converters from PDF raise an exponent by half points instead.
        if count(own.get("position"), 0) >= 4 and run.findtext(f"{W}t", "").lstrip("-−").isdigit():
            script = Script.RAISED
        void = any(is_on(settings.get(name)) for name in ("strike", "dstrike", "vanish"))
        return Style(script, void, settings.get("rFonts", ""))

    def _of_style(self, style_id: str | None) -> dict[str, str]:
        if style_id not in self._inherited:
            chain = reversed(self.chain(style_id))
            self._inherited[style_id] = {k: v for style in chain for k, v in _run_properties(style).items()}
        return self._inherited[style_id]


class Numbering:
    """Lists that share a definition share its counters, unless one overrides a start."""

    def __init__(self, root: Element, styles: Styles) -> None:
        self._styles = styles
        self._lists = by_id(root, "num", "numId")
        self._definitions = by_id(root, "abstractNum", "abstractNumId")
        self._counters: defaultdict[Element, Counters] = defaultdict(Counters)
        self._levels: dict[str, dict[int, Level]] = {}
        self._started: set[tuple[str, int]] = set()

    def next_label(self, paragraph: Element) -> tuple[int, str] | None:
        """The depth and the label, if the paragraph is in a list."""
        list_id = self._styles.setting(paragraph, "numPr", "numId") or "0"
        instance = self._lists.get(list_id)
        definition = self._definition(instance)
        if list_id == "0" or instance is None or definition is None:
            return None
        depth = min(self._depth(paragraph, definition), 8)
        if list_id not in self._levels:
            elements = (*definition.iter(f"{W}lvl"), *instance.iter(f"{W}lvl"))
            self._levels[list_id] = {count(each.get(f"{W}ilvl"), 0): _level(each) for each in elements}
        restart = None
        if (list_id, depth) not in self._started:
            self._started.add((list_id, depth))
            restart = value(instance.find(f"{W}lvlOverride[@{W}ilvl='{depth}']"), "startOverride")
        number = None if restart is None else count(restart)
        return depth, self._counters[definition].next_label(self._levels[list_id], depth, number)

    def _definition(self, instance: Element) -> Element:
        definition = self._definitions.get(value(instance, "abstractNumId"))
        for style in self._styles.chain(value(definition, "numStyleLink"))[:1]:
            linked = self._lists.get(value(style, "pPr", "numPr", "numId"))
            return self._definitions.get(value(linked, "abstractNumId"))
        return definition

    def _depth(self, paragraph: Element, definition: Element) -> int:
        style = value(paragraph, "pPr", "pStyle")
        if style and value(paragraph, "pPr", "numPr", "ilvl") is None:
            for level in definition.iter(f"{W}lvl"):
                if value(level, "pStyle") == style:
                    return count(level.get(f"{W}ilvl"), 0)
        return count(self._styles.setting(paragraph, "numPr", "ilvl"), 0)


def _level(element: Element) -> Level:
    # A custom format is in an AlternateContent, whose fallback comes last.
    forms = [each.get(f"{W}val", "") for each in element.iter(f"{W}numFmt")] or ["decimal"]
    start, restarts_after = count(value(element, "start"), 0), count(value(element, "lvlRestart"), 9)
    template = next((each.get(f"{W}val", "") for each in element.iterchildren(f"{W}lvlText")), "")
    return Level(forms[-1], template, start, restarts_after, is_on(value(element, "isLgl")))
