"""Reads a scan or a photo in TIFF, PNG or JPEG by OCR."""

from typing import Any, BinaryIO

from PIL import Image, ImageOps

from .document import Document
from .errors import ExtractError
from .ocr import IMAGE_SIDE_MAX
from .pdf_layout import write_pages
from .pdf_lines import Line
from .scans import read_scans


def _picture(image: Any, number: int) -> Any:
    """The page as a viewer shows it."""
    image.seek(number - 1)
    # A fax has half as many lines as columns to the inch.
    across, down = (float(each) for each in image.info.get("dpi", (1, 1)))
    stretch = across / down if down and 0.25 <= across / down <= 4 else 1
    image.draft("RGB", (IMAGE_SIDE_MAX, IMAGE_SIDE_MAX))
    page = image.point(lambda value: value / 256) if image.mode.startswith("I;16") else image
    if page.has_transparency_data:
        page = Image.alpha_composite(Image.new("RGBA", page.size, "white"), page.convert("RGBA"))
    scale = min(IMAGE_SIDE_MAX / max(page.width, page.height * stretch), 1)
    size = (max(round(page.width * scale), 1), max(round(page.height * stretch * scale), 1))
    return ImageOps.exif_transpose(page.convert("L").resize(size))


def read_image(file: BinaryIO) -> Document:
    try:
        image = Image.open(file, formats=("TIFF", "PNG", "JPEG"))
    except Image.DecompressionBombError as error:
        raise ExtractError("too_large", "The image has too many pixels; scale it down") from error
    # The further frames of other formats are previews or an animation.
    is_tiff = image.format == "TIFF"
    numbers = list(range(1, (getattr(image, "n_frames", 1) if is_tiff else 1) + 1))
    document = Document(paged=is_tiff)
    pages: list[list[Line]] = [[] for _ in numbers]
    read_scans(numbers, lambda number: _picture(image, number), pages).report(document, has_text=any(pages))
    write_pages(document, pages, {})
    return document
