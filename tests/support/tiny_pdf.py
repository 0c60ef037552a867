"""Writes a PDF from the content streams of its pages."""

IMAGE = "q 500 0 0 700 50 50 cm BI /W 1 /H 1 /BPC 8 /CS /G ID x EI Q\n"
FONT = "<</Type/Font/Subtype/Type1/Encoding/WinAnsiEncoding/BaseFont/{}>>"
FONTS = {"Prose": "Helvetica", "Code": "Courier", "Bold": "Helvetica-Bold"}


def lines(y, *texts, size=10, font="Prose"):
    shown = "".join(f"({text}) Tj T* " for text in texts)
    return f"BT /{font} {size} Tf {size * 1.2} TL 72 {y} Td {shown}ET\n"


def at(x, y, text, size=10, font="Prose", direction=(1, 0)):
    cos, sin = direction
    return f"BT /{font} {size} Tf {cos} {sin} {-sin} {cos} {x} {y} Tm ({text}) Tj ET\n"


def rule(x1, y1, x2, y2):
    return f"{x1} {y1} m {x2} {y2} l S\n"


def pdf(*pages, outline=(), title="", encrypted=False, fields=(), font="", character_map="", labels=""):
    """An entry of `outline` is a title, a page's index and a height. The last is a child of the one before it.

    `fields` are the entries of the first page's widgets. `font` is the dictionary of the font `Own`, in which MAP
    stands for the stream `character_map`.
    """
    first = 4 + 2 * len(pages)
    kids = " ".join(f"{4 + 2 * index} 0 R" for index in range(len(pages)))
    extra = first + len(outline)
    own = f"/Own{font.replace('MAP', f'{extra} 0 R')}" if font else ""
    fonts = f"<</Font<<{''.join(f'/{name}{FONT.format(base)}' for name, base in FONTS.items())}{own}>>>>"
    widgets = " ".join(f"{extra + 1 + index} 0 R" for index in range(len(fields)))
    form = f"/AcroForm<</Fields[{widgets}]>>" if fields else ""
    numbering = f"/PageLabels<</Nums[{labels}]>>" if labels else ""
    objects = [
        f"<</Type/Catalog/Pages 2 0 R{f'/Outlines<</First {first} 0 R>>' if outline else ''}{form}{numbering}>>",
        f"<</Type/Pages/Kids[{kids}]/Count {len(pages)}/MediaBox[0 0 612 792]/Resources{fonts}>>",
        f"<</Title({title})>>",
    ]
    for page in pages:
        annotations = f"/Annots[{widgets}]" if fields and len(objects) == 3 else ""
        objects.append(f"<</Type/Page/Parent 2 0 R/Contents {len(objects) + 2} 0 R{annotations}>>")
        objects.append(f"<</Length {len(page)}>>stream\n{page}\nendstream")
    for index, (name, page, y) in enumerate(outline):
        following = len(outline) - 1 - index
        link = f"/{'Next' if following > 1 else 'First'} {first + index + 1} 0 R" if following else ""
        objects.append(f"<</Title({name})/Dest[{4 + 2 * page} 0 R/XYZ 0 {y} 0]{link}>>")
    if font or fields:
        objects.append(f"<</Length {len(character_map)}>>stream\n{character_map}\nendstream")
        objects += [f"<</Type/Annot/Subtype/Widget/T(field{n}){entries}>>" for n, entries in enumerate(fields)]
    text, table = "%PDF-1.4\n", f"xref\n0 {len(objects) + 1}\n0000000000 65535 f \n"
    for number, content in enumerate(objects, 1):
        table += f"{len(text):010} 00000 n \n"
        text += f"{number} 0 obj\n{content}\nendobj\n"
    lock = f"/Encrypt<</Filter/Standard/V 1/R 2/P -4/O({'o' * 32})/U({'u' * 32})>>/ID[(a)(a)]" if encrypted else ""
    trailer = f"trailer\n<</Size {len(objects) + 1}/Root 1 0 R/Info 3 0 R{lock}>>\nstartxref\n{len(text)}\n%%EOF\n"
    return (text + table + trailer).encode("cp1252")
