"""Writes Office files into the working directory. It runs in the extractor's Python."""

import datetime
import zipfile

import docx
import openpyxl
import pptx
from docx.opc.constants import CONTENT_TYPE, RELATIONSHIP_TYPE
from docx.opc.packuri import PackURI
from docx.opc.part import Part
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls

NAMESPACES = nsdecls("w") + ' xmlns:mc="http://schemas.openxmlformats.org/markup-compatibility/2006"'


def rewrite(source, target, member, change):
    with zipfile.ZipFile(source) as old, zipfile.ZipFile(target, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as new:
        for name in old.namelist():
            new.writestr(name, change(old.read(name)) if name == member else old.read(name))


def run(text):
    return f'<w:r><w:t xml:space="preserve">{text}</w:t></w:r>'


def write_documents():
    document = docx.Document()
    document.save("empty.docx")
    document.core_properties.title = "Handbook"
    document.add_heading("Leave", 1)
    document.add_paragraph("# of days: thirty")
    for index, cell in enumerate(cell for row in document.add_table(2, 2).rows for cell in row.cells):
        cell.text = ["Kind", "Days", "Sick\nleave", "a|b"][index]
    document.add_heading("Steps", 2)
    for text, style in [("Ask", "List Number"), ("Wait", "List Number"), ("Go", "List Bullet")]:
        document.add_paragraph(text, style)
    for text in ("if sunny:", "    leave()"):
        document.add_paragraph(text, "macro")
    box = f"<w:txbxContent><w:p>{run('In a box')}</w:p></w:txbxContent>"
    control = f"""<w:sdt {NAMESPACES}><w:sdtContent><w:p>{run("Now ")}<w:ins>{run("paid")}</w:ins>
        <w:del><w:r><w:delText>unpaid</w:delText></w:r></w:del><w:r><w:footnoteReference w:id="7"/></w:r>
        <w:r><mc:AlternateContent><mc:Choice>{box}</mc:Choice><mc:Fallback>{box}</mc:Fallback></mc:AlternateContent>
        </w:r></w:p></w:sdtContent></w:sdt>"""
    document.element.body[-1].addprevious(parse_xml(control))
    notes = f'<w:footnotes {NAMESPACES}><w:footnote w:id="7"><w:p>{run("In full")}</w:p></w:footnote></w:footnotes>'
    part = Part(PackURI("/word/footnotes.xml"), CONTENT_TYPE.WML_FOOTNOTES, notes.encode(), document.part.package)
    document.part.relate_to(part, RELATIONSHIP_TYPE.FOOTNOTES)
    document.save("handbook.docx")

    entity = b'<!DOCTYPE d [<!ENTITY e SYSTEM "secret.txt">]><w:document'
    body = "word/document.xml"
    rewrite("handbook.docx", "entity.docx", body, lambda x: x.replace(b"<w:document", entity).replace(b"Ask", b"A&e;"))
    rewrite("handbook.docx", "cut.docx", body, lambda xml: xml[:-50])
    rewrite("empty.docx", "bomb.docx", body, lambda xml: xml.replace(b"<w:body>", b"<w:body>" + b"<w:p/>" * 2_000_000))


def write_slides():
    deck = pptx.Presentation()
    slide = deck.slides.add_slide(deck.slide_layouts[1])
    slide.shapes.title.text = "Plan"
    slide.placeholders[1].text = "Grow\nSlowly"
    slide.placeholders[1].text_frame.paragraphs[1].level = 1
    slide.notes_slide.notes_text_frame.text = "Smile."
    deck.slides.add_slide(deck.slide_layouts[6])
    shapes = deck.slides.add_slide(deck.slide_layouts[6]).shapes
    table = shapes.add_table(1, 2, 0, 900, 100, 100).table
    table.cell(0, 0).text, table.cell(0, 1).text = "Year", "2030"
    shapes.add_group_shape().shapes.add_textbox(0, 100, 100, 100).text = "Above, in a group"
    deck.save("plan.pptx")


def write_workbooks():
    book = openpyxl.Workbook()
    book.save("empty.xlsx")
    sheet = book.create_sheet("Items")
    sheet.append(["name", "count", "when", "more"])
    sheet.append(['Tea, "grün"\nloose', 3.0, datetime.date(2026, 1, 2), True])
    sheet.append([])
    sheet.append([501, "=B2*2", datetime.datetime(2026, 1, 2, 3, 4, 5)])
    sheet.append([None, 0.25])
    sheet["A4"].number_format = "00000"
    book.save("uncached.xlsx")
    book.create_sheet("Prices")["B2"] = "free"
    book.save("two.xlsx")

    def as_saved(xml):
        return xml.replace(b"<v></v>", b"<v>6.0</v>").replace(b"<v/>", b"<v>6.0</v>").replace(b"A1:D5", b"A1:A1")

    rewrite("uncached.xlsx", "items.xlsx", "xl/worksheets/sheet2.xml", as_saved)


write_documents()
write_slides()
write_workbooks()
