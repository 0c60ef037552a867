"""What the slides of PowerPoint and OpenDocument have in common."""

from .document import Document
from .reading_order import Box

INSET = 7


def shape_box(left: float, top: float, width: float, height: float) -> Box:
    """In points. Without its edges, since frames often overlap where their texts do not."""
    inset = min(INSET, width / 4, height / 4)
    return Box(left + inset, top + inset, left + width - inset, top + height - inset)


def add_slide(document: Document, number: int, title: str, is_hidden: bool, content: Document) -> None:
    """A heading lasts across pages, so a slide without a title needs one too."""
    if number > 1:
        document.page_break()
    if title.strip() or content.blocks:
        document.heading(1, (title.strip() or f"Slide {number}") + " (hidden slide)" * is_hidden)
    document.include(content, below_level=1)
