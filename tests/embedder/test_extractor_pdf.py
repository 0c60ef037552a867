"""waggle-extract: a PDF's text says what its pages show."""

import pytest

from extractor_server import server
from tiny_pdf import at, lines, pdf, rule

SENTENCE = "Parcels that arrive after the last van has left are sorted on the following day."
BODY = lines(600, SENTENCE, SENTENCE)
PROSE = f"{SENTENCE} {SENTENCE}"


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    with server(tmp_path_factory.mktemp("pdf"), "--ocr-seconds", "0") as asking:
        yield lambda *pages, **options: asking("a.pdf", pdf(*pages, **options))


@pytest.fixture(scope="module")
def read(ask):
    return lambda *pages, **options: [page.strip() for page in ask(*pages, **options)["text"].split("\f")]


def table(top, rows, xs=(72, 170, 280, 360)):
    cells = ((x, top - 13 * n, text) for n, row in enumerate(rows) for x, text in zip(xs, row, strict=False) if text)
    return "".join(at(*cell) for cell in cells)


def own_font(*characters):
    """A font whose codes A, B, … stand for these strings."""
    pairs = " ".join(f"<{65 + n:02x}> <{text.encode('utf-16-be').hex()}>" for n, text in enumerate(characters))
    mapping = f"1 begincodespacerange <00> <ff> endcodespacerange {len(characters)} beginbfchar {pairs} endbfchar"
    return {"font": "<</Type/Font/Subtype/Type1/BaseFont/Courier/ToUnicode MAP>>", "character_map": mapping}


def test_raised_and_struck_text(read):
    raised = "BT /Prose 10 Tf 72 700 Td (About 10) Tj /Prose 7 Tf 4 Ts (9) Tj /Prose 10 Tf 0 Ts (, or more.) Tj ET\n"
    struck = at(72, 660, "Due in 1428 days", font="Code") + rule(114, 663, 126, 663)
    underlined = at(72, 630, "Sign here.") + rule(72, 628.5, 116, 628.5)
    crossed = at(72, 500, "A label in a chart.") + rule(40, 503, 400, 503)
    expected = f"About 10^9, or more.\n\n```\nDue in 28 days\n```\n\nSign here.\n\n{PROSE}\n\nA label in a chart."
    assert read(raised + struck + underlined + BODY + crossed) == [expected]


def test_a_narrow_gap_keeps_two_numbers_apart(read):
    page = "BT /Prose 10 Tf 72 700 Td [(Freight in ) (2040) -110 (3.5) ( tons)] TJ ET\n"
    assert read(page) == ["Freight in 2040 3.5 tons"]
    assert read(at(72, 700, "1") + at(90, 700, "4") + at(108, 700, "20")) == ["1 4 20"]


def test_a_table_without_borders_keeps_its_empty_cells_and_gets_its_header_on_the_next_page(read):
    first = [("Day", "Item", "Debit", "Credit"), ("3 May", "Diesel", "61.20", ""), ("4 May", "Refund of", "", "18.00")]
    first += [("", "the deposit"), ("6 May", "Tolls", "9.50", "")]
    second = [("7 May", "Tyres", "240.00"), ("8 May", "Wash", "12.00")]
    assert read(BODY + table(200, first), table(700, second) + BODY) == [
        f"{PROSE}\n\n| Day | Item | Debit | Credit |\n|-|-|-|-|\n| 3 May | Diesel | 61.20 |  |\n"
        "| 4 May | Refund of the deposit |  | 18.00 |\n| 6 May | Tolls | 9.50 |  |",
        f"| Day | Item | Debit |\n|-|-|-|\n| 7 May | Tyres | 240.00 |\n| 8 May | Wash | 12.00 |\n\n{PROSE}",
    ]


def test_a_table_with_borders_has_its_spans_and_wrapped_cells(read):
    borders = "".join(rule(x, 640, x, 720) for x in (70, 170, 270, 370))
    borders += "".join(rule(70, y, 370, y) for y in (720, 700, 640)) + rule(170, 660, 370, 660)
    cells = [(75, 706, "Depot"), (175, 706, "Route"), (275, 706, "Stops"), (75, 670, "York")]
    cells += [(175, 686, "Along the"), (175, 674, "River Ouse"), (275, 680, "14"), (175, 646, "Centre")]
    expected = "| Depot | Route | Stops |\n|-|-|-|\n| York | Along the River Ouse | 14 |\n| York | Centre |  |"
    assert read(borders + "".join(at(*cell) for cell in cells)) == [expected]


def test_a_list_and_columns_of_prose_are_no_tables(read):
    steps = table(700, [("1.", "Weigh it."), ("2.", "Label it."), ("3.", "Send it.")], xs=(72, 100))
    columns = table(
        400, [("words of the left column, which run on", "words of the right one, which do too")] * 4, (72, 320)
    )
    (page,) = read(steps + columns)
    assert page.startswith("1. Weigh it.\n\n2. Label it.") and "|" not in page


@pytest.mark.parametrize("numbers", [(5120, 5377, 5391, 6002), (1, 2, 3, 4), (88001, 88002, 88003, 88004)])
def test_numbers_in_the_margins_stay_unless_they_count_pages(read, numbers):
    pages = [at(72, 760, f"Order {n}") + BODY + at(400, 50, f"To pay: {n}.90") for n in numbers]
    assert read(*pages) == [f"Order {n}\n\n{PROSE}\n\nTo pay: {n}.90" for n in numbers]


def test_a_running_header_stays_once_and_page_numbers_go(read):
    pages = [
        at(72, 760, "Contract 4471") + at(500, 760, 211 + n) + BODY + at(300, 40, f"Page {n + 1} of 3")
        for n in range(3)
    ]
    assert read(*pages) == [f"Contract 4471 211\n\n{PROSE}", PROSE, PROSE]


def test_rows_that_reach_into_the_margins_stay(read):
    rows = [[f"P{60 * page + n:03} 2040-01-{n % 9 + 10} {n}.25" for n in range(60)] for page in range(3)]
    assert [page.split("\n") for page in read(*(lines(770, *each) for each in rows))] == rows


def test_rotated_and_repeated_text_is_no_heading_and_bold_and_numbered_titles_are(read):
    stamp = at(150, 200, "COPY", size=80, direction=(0.7, 0.7))
    head = at(72, 750, "Journal of Freight", size=16)
    titles = at(72, 630, "Delays", size=14), at(72, 630, "2 Causes", font="Bold"), at(72, 630, "2.1 Fog")
    pages = read(*(head + title + BODY + stamp for title in titles))
    headings = [line for page in pages for line in page.split("\n") if line.startswith("#")]
    assert headings == ["# Delays", "## 2 Causes", "### 2.1 Fog"]
    assert "".join(pages).count("COPY") == 1


def test_the_outline_of_pages_that_were_cut_out_is_ignored(read):
    outline = [("Customs", 0, 700)] + [(f"Lost chapter {n}", 0, 700) for n in range(40)]
    assert read(at(72, 650, "Customs") + BODY, outline=outline) == [f"# Customs\n\n{PROSE}"]


@pytest.mark.parametrize(("end", "start"), [("ware-", "house"), ("the", "warehouse")])
def test_a_sentence_is_finished_on_the_page_where_it_begins(read, end, start):
    begun = "Goods that nobody has claimed within a month are taken back to"
    note = at(72, 60, "A footnote.", size=7)
    first, second = read(lines(200, f"{begun} {end}") + note, lines(700, f"{start} at Hull. The rest is sold.") + BODY)
    assert first == f"{begun} {'the ' * (end == 'the')}warehouse at Hull.\n\nA footnote."
    assert second == f"The rest is sold.\n\n{PROSE}"


def test_a_table_of_contents_goes_and_a_price_list_stays(read):
    titles = ("Rates", "Zones", "Claims")
    dotted = lines(700, *(f"{title} {'.' * 30} {n}" for n, title in enumerate(titles, 2)))
    chapters = [at(72, 650, title, size=14) + BODY for title in titles]
    assert read(at(72, 730, "Contents", size=14) + dotted, *chapters) == ["", *(f"# {t}\n\n{PROSE}" for t in titles)]
    assert read(dotted, BODY)[0].split("\n") == ["Rates … 2", "Zones … 3", "Claims … 4"]


def test_a_form_has_its_values_beside_their_labels(read):
    states = "/AP<</N<</Yes<<>>/Off<<>>>>>>"
    fields = [
        "/FT/Tx/V(Dock Road 9)/Rect[150 696 300 712]",
        f"/FT/Btn/V/Yes/AS/Yes{states}/Rect[56 668 68 680]",
        "/FT/Tx/Ff 8192/V(sesame)/Rect[150 636 300 652]",
    ]
    page = at(72, 700, "Deliver to:") + at(72, 670, "Fragile") + at(72, 640, "Password:")
    assert read(page, fields=fields) == ["Deliver to: Dock Road 9\n\n☒ Fragile\n\nPassword:"]


def test_the_letters_of_an_arabic_ligature_keep_their_order(read):
    assert read(at(72, 700, "ABC", font="Own"), **own_font("م", "لا", "س")) == ["سلام"]


def test_chinese_lines_are_joined_whatever_their_spacing(read):
    page = "".join(at(72, 700 - 18 * n, "AB" * (15 if n < 3 else 2), font="Own") for n in range(4))
    assert read(page, **own_font("货", "物")) == ["货物" * 47]


def test_glyphs_without_characters_are_not_taken_for_text(ask):
    system = "/CIDSystemInfo<</Registry(Adobe)/Ordering(Identity)/Supplement 0>>"
    descendant = f"<</Type/Font/Subtype/CIDFontType2/BaseFont/Lost/CIDToGIDMap/Identity{system}>>"
    font = f"<</Type/Font/Subtype/Type0/BaseFont/Lost/Encoding/Identity-H/DescendantFonts[{descendant}]>>"
    glyphs = f"BT /Own 10 Tf 72 700 Td <{''.join(f'{68 + n % 20:04x}' for n in range(45))}> Tj ET\n"
    answer = ask(BODY, glyphs + at(72, 500, "Legible."), glyphs + BODY + lines(500, SENTENCE), font=font)
    assert answer["text"].split("\f")[1].strip() == "Legible."
    assert answer["warnings"] == [
        "OCR is off, so it did not read page 2; raise --ocr-seconds",
        "A font on page 3 does not say what its characters are; export the PDF again",
    ]
