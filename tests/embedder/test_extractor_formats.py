"""waggle-extract: OpenDocument, RTF, EPUB and notebooks."""

import io
import json
import zipfile

import pytest

from extractor_server import server

PREFIXES = {name: name for name in ("office", "text", "table", "style", "presentation", "svg")} | {"draw": "drawing"}
NAMESPACES = " ".join(
    f'xmlns:{key}="urn:oasis:names:tc:opendocument:xmlns:{name}:1.0"' for key, name in PREFIXES.items()
)


@pytest.fixture(scope="module")
def ask(tmp_path_factory):
    with server(tmp_path_factory.mktemp("formats")) as asking:
        yield asking


def archive(members):
    data = io.BytesIO()
    with zipfile.ZipFile(data, "w") as file:
        for name, content in members.items():
            file.writestr(name, content)
    return data.getvalue()


def odf(kind, body, styles="", parts=None):
    content = f"<office:automatic-styles>{styles}</office:automatic-styles>"
    content += f"<office:body><office:{kind}>{body}</office:{kind}></office:body>"
    document = f'<office:document-content {NAMESPACES} xmlns:xlink="xlink">{content}</office:document-content>'
    return archive({"content.xml": document, **(parts or {})})


def style(name, properties):
    return f'<style:style style:name="{name}"><style:text-properties {properties}/></style:style>'


def cell(text, attributes=""):
    return f"<table:table-cell {attributes}><text:p>{text}</text:p></table:table-cell>"


def row(*cells, attributes=""):
    return f"<table:table-row {attributes}>{''.join(cells)}</table:table-row>"


def test_odt(ask):
    styles = style("up", 'style:text-position="super 58%"') + style("out", 'style:text-line-through-style="solid"')
    styles += """<text:outline-style>
        <text:outline-level-style text:level="1" style:num-format="1" style:num-prefix="§ "/>
        </text:outline-style><text:list-style style:name="L">
        <text:list-level-style-number text:level="1" style:num-format="a" style:num-suffix=")"/></text:list-style>"""
    table = row(cell("Lock"), cell("Rise")) + row(cell("Upper", 'table:number-rows-spanned="2"'), cell("2"))
    table += row("<table:covered-table-cell/>", cell("3"))
    body = f"""<text:tracked-changes><text:p>Deleted</text:p></text:tracked-changes>
        <text:h text:outline-level="1">Canal</text:h>
        <text:p>10<text:span text:style-name="up">3</text:span><text:s/>m<text:span text:style-name="out">m</text:span>
        <draw:frame><draw:object xlink:href="./Half"/></draw:frame><text:note><text:note-citation>1</text:note-citation>
        <text:note-body><text:p>Roughly</text:p></text:note-body></text:note></text:p>
        <text:list text:style-name="L"><text:list-item><text:p>Open</text:p></text:list-item></text:list>
        <table:table>{table}</table:table>
        <text:list text:style-name="L" text:continue-numbering="true"><text:list-item><text:p>Shut</text:p>
        </text:list-item></text:list>"""
    parts = {
        "Half/content.xml": "<math><mfrac><mn>1</mn><mn>2</mn></mfrac></math>",
        "meta.xml": "<document><meta><title>Locks</title></meta></document>",
    }
    text = "# § 1 Canal\n\n10^3 m 1/2[^1]\n\n[^1]: Roughly\n\na) Open\n\n"
    text += "| Lock | Rise |\n|-|-|\n| Upper | 2 |\n| Upper | 3 |\n\nb) Shut"
    assert ask("a.odt", odf("text", body, styles, parts)) == {"text": text, "title": "Locks", "paged": False}


def test_odp(ask):
    def frame(text, x=0, y=0, kind="outline"):
        place = f'svg:x="{x}cm" svg:y="{y}cm" svg:width="8cm" svg:height="2cm" presentation:class="{kind}"'
        return f"<draw:frame {place}><draw:text-box><text:p>{text}</text:p></draw:text-box></draw:frame>"

    first = frame("Down", 10, 3) + frame("Up", 0, 3) + frame("Slow", 0, 5) + frame("Tides", kind="title")
    first += (
        frame("7", kind="page-number") + f"<presentation:notes>{frame('Pause.', kind='notes')}</presentation:notes>"
    )
    body = f'<draw:page>{first}</draw:page><draw:page draw:style-name="off">{frame("Spare")}</draw:page>'
    answer = ask("a.odp", odf("presentation", body, style("off", 'presentation:visibility="hidden"')))
    assert answer == {
        "text": "# Tides\n\nUp\n\nSlow\n\nDown\n\nPause.\n\f\n# Slide 2 (hidden slide)\n\nSpare",
        "paged": True,
    }


def test_ods_with_repeated_cells_and_rows(ask):
    rest = '<table:table-cell table:number-columns-repeated="16000"/>'
    rows = row(cell("Day"), cell("Low"), cell("High"), rest)
    rows += row(cell("02/03/40", 'office:date-value="2040-03-02"'), cell("5 %", 'table:number-columns-repeated="2"'))
    rows += row("<table:table-cell/>" * 2, cell("9 %"), attributes='table:number-rows-repeated="2"')
    rows += row(rest, attributes='table:number-rows-repeated="1048000"')
    text = ask("a.ods", odf("spreadsheet", f'<table:table table:name="Gauge">{rows}</table:table>'))["text"]
    assert text == "# Gauge\n\n| Day | Low | High |\n|-|-|-|\n| 2040-03-02 | 5 % | 5 % |" + "\n|  |  | 9 % |" * 2


RTF_HEADER = (
    r"{\rtf1\ansi\ansicpg1252{\fonttbl{\f0 Arial;}{\f1\fcharset204 Arial;}{\f2\fcharset2 Symbol;}{\f3\fcharset128 M;}}"
    r"{\stylesheet{\s2 heading 2;}}{\header Top}{\*\unknown Nothing}"
)
RTF = {
    "encodings": (r"Caf\'e9 {\f1 \'e4\'e0} {\f3 \'83A} \u8364?5 \u-10179?\u-8576? \{a\}", "Café да ア €5 🚀 {a}"),
    "runs": (r"10{\super 6} 2{\up8 5} {\strike 3}4 \v x\v0 5 {\f2 m}g{\deleted no}", "10^6 2^5 4 5 µg"),
    "blocks": (
        r"\s2 Rules\par\pard{\listtext (a)\tab}Stop{\footnote\pard Always}\par Go {\field{\*\fldinst X}{\fldrslt on}}",
        "## Rules\n\n(a) Stop[^1]\n\n[^1]: Always\n\nGo on",
    ),
    "picture": (r"a{\pict\bin3 }}}}b", "ab"),
    "equation": (r"3{\mmath{\*\moMath{\mf{\mnum{\mr 1}}{\mden{\mr 8}}}}{\mmathPict x}}", "3 1/8"),
    "table": (
        r"\trowd\cellx100\cellx200\cellx300\intbl Bay\cell Use\cell Fee\cell\row"
        r"\trowd\clvmgf\cellx100\cellx200\cellx300 A\cell Oil\cell 4\cell\row"
        r"\trowd\clvmrg\cellx100\cellx200\cellx300\cell Gas\cell 5\cell\row"
        r"\trowd\cellx205\cellx300 Other\cell 6\cell\row\pard End",
        "| Bay | Use | Fee |\n|-|-|-|\n| A | Oil | 4 |\n| A | Gas | 5 |\n| Other |  | 6 |\n\nEnd",
    ),
}


@pytest.mark.parametrize("name", RTF)
def test_rtf(ask, name):
    assert ask("a.rtf", RTF_HEADER + RTF[name][0] + "}")["text"] == RTF[name][1]


def book(**more):
    items = [("n", "nav.xhtml", "nav"), ("a", "the%20end.xhtml", ""), ("b", "start.xhtml", ""), ("c", "lost.xhtml", "")]
    manifest = "".join(
        f'<item id="{i}" href="{h}" properties="{p}" media-type="application/xhtml+xml"/>' for i, h, p in items
    )
    spine = "".join(f'<itemref idref="{each}"/>' for each in "nbac")
    package = f"<metadata><title>Tugs</title></metadata><manifest>{manifest}</manifest><spine>{spine}</spine>"
    members = {
        "META-INF/container.xml": '<container><rootfile full-path="text/book.opf"/></container>',
        "text/book.opf": f"<package>{package}</package>",
        "text/nav.xhtml": "<p>Contents</p>",
        "text/the end.xhtml": "<p>Moored.</p>",
        "text/start.xhtml": "<h1>Départ</h1>",
    }
    return archive(members | {f"META-INF/{name}.xml": content for name, content in more.items()})


def test_epub(ask):
    answer = ask("a.epub", book())
    assert (answer["title"], answer["text"]) == ("Tugs", "# Départ\n\nMoored.")
    assert "lacks its part 'c'" in answer["warnings"][0]


def test_a_notebook(ask):
    outputs = [
        {"output_type": "stream", "text": ["10%\r100%\n", "\x1b[1mdone\x1b[0m\n"]},
        {"data": {"text/plain": "a b", "text/html": "<table><tr><th>a<th>b<tr><td>1<td>2</table>"}},
        {"data": {"text/plain": "<Figure size 640x480>", "image/png": "AAAA"}},
        {"output_type": "error", "ename": "KeyError", "evalue": "'c'"},
    ]
    cells = [
        {"cell_type": "markdown", "source": ["# Draught\n", "```\n", "open"]},
        {"cell_type": "code", "source": "# plot\nshow()", "outputs": outputs},
    ]
    text = "# Draught\n```\nopen\n```\n\n```\n# plot\nshow()\n```\n\n```\n100%\ndone\n```\n\n"
    text += "| a | b |\n|-|-|\n| 1 | 2 |\n\n```\nKeyError: 'c'\n```"
    assert ask("a.ipynb", json.dumps({"cells": cells})) == {"text": text, "title": "Draught", "paged": False}


REFUSALS = {
    "locked.odt": (odf("text", "", parts={"META-INF/manifest.xml": "<encryption-data/>"}), "encrypted"),
    "locked.epub": (book(encryption='<e><CipherReference URI="text/start.xhtml"/></e>'), "encrypted"),
    "cut.rtf": (RTF_HEADER + "Half a", "broken"),
    "cut.ipynb": ('{"cells": [', "broken"),
    "other.ipynb": ("[]", "broken"),
    "cut.tiff": (b"II*\0\xff", "broken"),
    "vast.ods": (
        odf(
            "spreadsheet",
            "<table:table>"
            + row(cell("a" * 99, 'table:number-columns-repeated="999"'), attributes='table:number-rows-repeated="9999"')
            + "</table:table>",
        ),
        "too_large",
    ),
}


@pytest.mark.parametrize("name", REFUSALS)
def test_a_refusal(ask, name):
    assert ask(name, REFUSALS[name][0])["reason"] == REFUSALS[name][1]
