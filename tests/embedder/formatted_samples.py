"""Writes Office files with meaningful formatting into the working directory. It runs in the extractor's Python."""

import datetime
import zipfile

import docx
import openpyxl
import pptx
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls
from lxml import etree
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.styles import Font
from pptx.chart.data import CategoryChartData
from pptx.enum.chart import XL_CHART_TYPE

W = nsdecls("w", "m")


def copy(source, target, *replacements):
    with zipfile.ZipFile(source) as old, zipfile.ZipFile(target, "w") as new:
        for name in old.namelist():
            data = old.read(name)
            for before, after in replacements:
                data = data.replace(before.encode(), after.encode())
            new.writestr(name, data)


def run(text, properties=""):
    return f'<w:r><w:rPr>{properties}</w:rPr><w:t xml:space="preserve">{text}</w:t></w:r>'


def paragraph(*content):
    return f"<w:p>{''.join(content)}</w:p>"


def save_body(name, *blocks, numbering=""):
    document = docx.Document()
    document.styles.add_style("Void", 2).font.strike = True
    for block in list(parse_xml(f"<w:body {W}>{''.join(blocks)}</w:body>")):
        document.element.body[-1].addprevious(block)
    document.part.numbering_part.element.extend(parse_xml(f"<w:numbering {W}>{numbering}</w:numbering>"))
    document.save(name)


def write_runs():
    third = "<m:f><m:num><m:r><m:t>1</m:t></m:r></m:num><m:den><m:r><m:t>3</m:t></m:r></m:den></m:f>"
    ruby = f"<w:r><w:ruby><w:rt>{run('みなと')}</w:rt><w:rubyBase>{run('港')}</w:rubyBase></w:ruby></w:r>"
    save_body(
        "runs.docx",
        paragraph(run("Up to 10"), run("4", '<w:vertAlign w:val="superscript"/>'), run(" crates")),
        paragraph(run("Fill 2"), f"<m:oMath>{third}</m:oMath>", run("tanks")),
        paragraph(run("Under 5 "), '<w:r><w:sym w:font="Symbol" w:char="F06D"/></w:r>', run("m, ")),
        paragraph(run("³", '<w:rFonts w:ascii="Symbol"/>'), run(" 8")),
        paragraph(run("Pay in "), run("14", "<w:strike/>"), run("28", '<w:strike w:val="0"/>'), run(" days")),
        paragraph(run("Do "), run("not ", '<w:rStyle w:val="Void"/>'), run("stack"), ruby),
    )
    main = "application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"
    copy("runs.docx", "runs.docm", (main, "application/vnd.ms-word.document.macroEnabled.main+xml"))
    names = ("wordprocessingml", "officeDocument")
    strict = [(f"http://schemas.openxmlformats.org/{n}/2006/", f"http://purl.oclc.org/ooxml/{n}/") for n in names]
    copy("runs.docx", "strict.docx", *strict)
    save_body("void.docx", paragraph(run("Kept.")), paragraph(run("No longer in force. " * 10, "<w:strike/>")))


def write_table():
    def cell(text, properties=""):
        return f"<w:tc><w:tcPr>{properties}</w:tcPr>{paragraph(run(text))}</w:tc>"

    starts, goes_on, wide = '<w:vMerge w:val="restart"/>', "<w:vMerge/>", '<w:gridSpan w:val="2"/>'
    rows = [
        cell("Port", starts) + cell("Fee", wide),
        cell("", goes_on) + cell("day") + cell("night"),
        cell("Kiel", starts) + cell("10") + cell("15"),
        cell("", goes_on) + cell("11") + cell("16"),
        cell("Any other", wide) + cell("20"),
        '<w:trPr><w:gridBefore w:val="2"/></w:trPr>' + cell("25"),
        "<w:trPr><w:del/></w:trPr>" + cell("Gone") + cell("1") + cell("2"),
    ]
    save_body("fees.docx", f"<w:tbl>{''.join(f'<w:tr>{row}</w:tr>' for row in rows)}</w:tbl>")


def write_clauses():
    def clause(depth, text, list_id=70):
        style = '<w:pStyle w:val="Heading1"/>' * (depth == 0)
        number = f'<w:numPr><w:ilvl w:val="{depth}"/><w:numId w:val="{list_id}"/></w:numPr>'
        return paragraph(f"<w:pPr>{style}{number}</w:pPr>", run(text))

    forms = [("upperRoman", "Part %1", ""), ("decimal", "%1.%2", "<w:isLgl/>"), ("lowerLetter", "(%3)", "")]
    levels = "".join(
        f'<w:lvl w:ilvl="{depth}"><w:start w:val="1"/><w:numFmt w:val="{form}"/>{more}'
        f'<w:lvlText w:val="{text}"/></w:lvl>'
        for depth, (form, text, more) in enumerate(forms)
    )
    base = '<w:abstractNumId w:val="70"/>'
    restart = '<w:lvlOverride w:ilvl="2"><w:startOverride w:val="7"/></w:lvlOverride>'
    numbering = f'<w:abstractNum w:abstractNumId="70">{levels}</w:abstractNum>'
    numbering += f'<w:num w:numId="70">{base}</w:num><w:num w:numId="71">{base}{restart}</w:num>'
    clauses = [(0, "Cargo"), (1, "We carry"), (2, "grain"), (2, ""), (2, "salt"), (0, "Risk"), (1, "We insure")]
    save_body("terms.docx", *(clause(*each) for each in [*clauses, (2, "fire", 71)]), numbering=numbering)


def write_slides():
    deck = pptx.Presentation()
    slides = [deck.slides.add_slide(deck.slide_layouts[layout]) for layout in (4, 6, 1, 5)]
    for shape, text in zip(slides[0].placeholders, ("Loads", "Accepted", "Timber", "Refused", "Fuel"), strict=True):
        shape.text = text

    table = slides[1].shapes.add_table(3, 2, 0, 0, 10**6, 10**6).table
    for index, text in enumerate(("Pier", "Depth", "East", "9", "", "12")):
        table.cell(*divmod(index, 2)).text = text
    table.cell(1, 0).merge(table.cell(2, 0))

    slides[2].element.set("show", "0")
    slides[2].shapes.title.text = "Draft"
    box = slides[2].placeholders[1]
    for text, properties in [("Area in m", {}), ("2", {"baseline": "30000"}), (" old", {"strike": "sngStrike"})]:
        added = box.text_frame.paragraphs[0].add_run()
        added.text = text
        added._r.get_or_add_rPr().attrib.update(properties)
    power = "<m:sSup><m:e><m:r><m:t>𝑟</m:t></m:r></m:e><m:sup><m:r><m:t>3</m:t></m:r></m:sup></m:sSup>"
    box.text_frame.add_paragraph()._p.append(etree.XML(f'<x:m xmlns:x="a14" {W}><m:oMath>{power}</m:oMath></x:m>'))
    wrapper = etree.XML(
        '<AlternateContent xmlns="http://schemas.openxmlformats.org/markup-compatibility/2006">'
        "<Choice/><Fallback/></AlternateContent>"
    )
    box.element.addprevious(wrapper)
    wrapper[0].append(box.element)

    slides[3].shapes.title.text = "Delays"
    data = CategoryChartData(number_format="0%")
    data.categories = ["Rail", "Road"]
    data.add_series("Late", [0.04, 0.11])
    slides[3].shapes.add_chart(XL_CHART_TYPE.PIE, 0, 0, 10**6, 10**6, data)
    deck.save("port.pptx")
    main = "application/vnd.openxmlformats-officedocument.presentationml.presentation.main+xml"
    copy("port.pptx", "port.pptm", (main, "application/vnd.ms-powerpoint.presentation.macroEnabled.main+xml"))


def write_workbooks():
    book = openpyxl.Workbook()
    sheet = book.active
    sheet.title = "Shown"
    sheet.append(["Kind", "Value"])
    raised = CellRichText("10", TextBlock(InlineFont(vertAlign="superscript"), "5"))
    day = datetime.datetime(2040, 3, 4)
    values = [(0.125, "0.0%"), (2500.5, '#,##0.00 "kr"'), (10 / 3, "0.00"), (-4, "0;[Red]0"), (0.1 + 0.2, "General")]
    values += [(7, ";;;"), (day, "dd/mm/yy"), (day, "mmm yyyy"), (raised, "General"), ("void", "General")]
    for row, (value, code) in enumerate(values, 2):
        sheet.cell(row, 1, "x")
        sheet.cell(row, 2, value).number_format = code
    sheet.cell(sheet.max_row, 2).font = Font(strike=True)
    book.save("shown.xlsx")
    main = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet.main+xml"
    copy("shown.xlsx", "shown.xlsm", (main, "application/vnd.ms-excel.sheet.macroEnabled.main+xml"))

    book = openpyxl.Workbook()
    rows = [["Harbour dues"], [], ["Quay", "Tons", None], [None, "in", "out"], ["West", 5, 6], [None, 7, 8], []]
    for row in [*rows, ["South", 1, 2], [], ["Pilot", "Trips"], ["Ines", 31]]:
        book.active.append(row)
    for cells in ("A3:A4", "B3:C3", "A5:A6"):
        book.active.merge_cells(cells)
    hidden = book.create_sheet("Old")
    hidden["A1"], hidden.sheet_state = "Closed", "hidden"
    book.save("laid_out.xlsx")


write_runs()
write_table()
write_clauses()
write_slides()
write_workbooks()
