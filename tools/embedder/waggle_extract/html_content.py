"""Tells a web page's content from its navigation and hidden parts. No filter may remove most of the page's text."""

import re

from lxml import etree

from .document import weight
from .markup_tree import Element

HEADINGS = frozenset(f"h{level}" for level in range(1, 7))
NEVER_TEXT = ("script", "style", "title", "svg", "canvas", "iframe", "noembed", "video", "audio", "rt", "rp", "rtc")
SKIPPED_TAGS = frozenset(("noscript", "template", "nav", "object", "select", "textarea"))
SKIPPED_ROLES = frozenset(("navigation", "search", "menu", "menubar", "toolbar"))
# Permalinks, tables of contents, line numbers and a formula's picture, as Sphinx, DocBook, MediaWiki, KaTeX and
# common themes mark them.
SKIPPED_CLASS = re.compile(
    r"(?<!\S)(headerlink|hash-link|id_link|mw-editsection|navheader|navfooter|navbar|breadcrumbs?|sphinxsidebar|toc"
    r"|toctree-wrapper|list-of-(tables|figures|examples)|linenos|viewcode-link|skip-link|katex-html)(?!\S)"
)
PANEL_CLASS = re.compile(r"\btabs?[-_]*(pane|panel|content|item)\b|accordion", re.I)
HIDING_STYLE = re.compile(r"display\s*:\s*none", re.I)
PROSE_WEIGHT_MIN = 60  # Less than a sentence is no article.
MAIN = etree.XPath("//main | //*[@role='main']")


def _is_navigation(element: Element) -> bool:
    tag = element.tag
    if tag in SKIPPED_TAGS or element.get("role") in SKIPPED_ROLES or SKIPPED_CLASS.search(element.get("class", "")):
        return True
    if tag == "footer" or element.get("role") in ("banner", "contentinfo"):
        return next(element.iterancestors("article", "section", "main", "blockquote", "figure"), None) is None
    if tag == "button":  # Those of an accordion are its headings, or its questions.
        is_question = "".join(element.itertext()).strip().endswith(("?", "？"))
        if is_question or "accordion" in element.get("class", ""):
            return False
        return next(element.iterancestors(*HEADINGS, "dt"), None) is None
    return bool(tag == "a" and element.text == "¶")


def _is_hidden(element: Element) -> bool:
    if element.get("hidden", "until-found") == "until-found" and not HIDING_STYLE.search(element.get("style", "")):
        return False
    # A click shows a panel, and MediaWiki hides a formula behind its picture.
    is_panel = element.get("role") == "tabpanel" or PANEL_CLASS.search(element.get("class", ""))
    return not is_panel and element.find("math") is None


def _prose(element: Element) -> int:
    """The weight of its text outside links."""
    whole, *links = (
        weight(etree.tostring(each, method="text", encoding="unicode", with_tail=False))
        for each in (element, *element.iterfind(".//a[@href]"))
    )
    return 0 if element.tag == "a" else max(whole - sum(links), 0)


def _filter(parent: Element, total: int) -> int:
    """Empties the elements that are no content. Returns the weight of the hidden ones."""
    hidden = 0
    for child in parent:
        is_navigation = _is_navigation(child)
        if child.tag != "body" and (is_navigation or _is_hidden(child)):
            prose = _prose(child)
            if prose <= total / 2 or (prose < PROSE_WEIGHT_MIN and prose < total):
                hidden += 0 if is_navigation else prose
                child.clear(keep_tail=True)
                continue
        hidden += _filter(child, total)
    return hidden


def select_content(root: Element) -> tuple[list[Element], int]:
    """Prunes the tree. Returns the elements to read, and the weight of the page's text without its navigation."""
    etree.strip_elements(root, *NEVER_TEXT, "annotation", "annotation-xml", with_tail=False)
    hidden = _filter(root, _prose(root))
    total = _prose(root)
    mains = MAIN(root)
    nesting = set(mains)
    mains = [each for each in mains if nesting.isdisjoint(each.iterancestors())]
    inside = sum(map(_prose, mains))
    is_enough = inside and (inside >= total / 2 or total - inside < PROSE_WEIGHT_MIN)
    return mains if is_enough else [root], total + hidden
