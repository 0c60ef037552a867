"""What the readers of XML and HTML share."""

from typing import Any

from lxml import etree

from .document import weight

Element = Any  # lxml has no annotations.


def parse_xml(data: bytes) -> Element:
    """Entities stay unresolved, so that a document cannot name a local file."""
    return etree.fromstring(data, etree.XMLParser(resolve_entities=False, no_network=True))


def name_of(element: Element) -> str:
    """Without its namespace. A comment or an entity has none."""
    return element.tag.rpartition("}")[2] if isinstance(element.tag, str) else ""


def attribute(element: Element, name: str, default: str = "") -> str:
    """In any namespace. The element may be None."""
    pairs = () if element is None else element.items()
    return next((str(value) for key, value in pairs if key.rpartition("}")[2] == name), default)


def office_weight(root: Element) -> int:
    """Of all text in a part of an Office file, but for the copies that are there for old programs."""
    copies = sum(weight(each.text or "") for copy in root.iter("{*}Fallback") for each in copy.iter("{*}t"))
    return sum(weight(each.text or "") for each in root.iter("{*}t")) - copies
