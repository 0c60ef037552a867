"""waggle-extract: the text of each format, its refusals and its limits."""

import html
import os
import subprocess

import pytest

from extractor import LAUNCHER, extractor_python, extractor_variables
from extractor_server import server, write_samples
from node import REPOSITORY
from tiny_pdf import IMAGE, lines, pdf
from tools.lint.python_tools import python_tool

OLE = bytes.fromhex("d0cf11e0a1b11ae1") + bytes(600)


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return write_samples("office_samples.py", tmp_path_factory.mktemp("files"))


@pytest.fixture(scope="module")
def ask(folder):
    with server(folder) as asking:
        yield asking


@pytest.fixture
def ask_with_little_memory(folder):
    with server(folder, "--memory-mb", "48") as asking:
        yield asking


def launch(folder, *arguments, **variables):
    environment = os.environ | extractor_variables() | variables
    done = subprocess.run([LAUNCHER, *arguments], cwd=folder, env=environment, capture_output=True, check=False)
    return done.returncode, done.stdout.decode(), done.stderr.decode()


ARTICLE = "The morning ferry leaves the north pier at seven, and calls at both islands before noon."
HTML = {
    "main": (
        "<nav>Menu</nav><p>Side</p><div role=main><h2>Caf&eacute;<a class=headerlink>¶</a></h2>"
        "<p>One\n<b>t</b>wo<script>x</script><style>y</style><span hidden>z</span> 2<sup>31</sup></div>",
        "## Café\n\nOne two 2^31",
    ),
    "navigation": ("<div class=navheader>Prev</div><p>Text<footer>Imprint</footer></body></html>More", "Text\n\nMore"),
    "accordion": (
        "<button>Menu</button><button>Free?</button><p>Yes.<div><button class=accordion>Returns</button></div><p>No.",
        "Free?\n\nYes.\n\nReturns\n\nNo.",
    ),
    "lists": ("<ol start=3><li><p>a<ul><li>b</ul><li>c</ol><p>d", "3. a\n  - b\n4. c\n\nd"),
    "table": ("<table><tr><th>a<th>b<tr><td><p>c<p>d<td>e|f</table>", "| a | b |\n|-|-|\n| c d | e\\|f |"),
    "layout": ("<table><tr><td>a<td><h1>b</h1>c</table>", "a\n\n# b\n\nc"),
    "code": ("<pre>\n# a\n  <b>b</b>\f\n```\n</pre>", "```\n# a\n  b\n\n    ```\n```"),
    "markup": ("<p># a<br>```b<br>---<p>c\f~~~<ul><li>## d</ul>", "\\# a\n\\```b\n\\---\n\nc\n\\~~~\n\n- \\## d"),
    "other markup": ("<p>= (inet,inet)<p>&lt;!-- a", "\\= (inet,inet)\n\n\\<!-- a"),
    "data": (f"<img src='data:image/png;base64,{'A' * 99}'>data:a/b;base64,{'A' * 99} b", "data:a/b;base64,… b"),
    "deep": ("<div>" * 1000 + "a", "a"),
    "nothing": ("", ""),
    "declared": ("<meta charset=koi8-r><p>Мёд".encode("koi8-r"), "Мёд"),
    "latin-1": ("<meta charset=iso-8859-1><p>“5 €”".encode("cp1252"), "“5 €”"),
    "converted": ("<meta charset=iso-8859-1><p>café", "café"),
    "comment": ("<!-- <meta charset=cp1251> --><meta charset=cp1252><p>café".encode("cp1252"), "café"),
    "hebrew": ("<meta charset=iso-8859-8-i><p>הדבורים אוספות צוף".encode("cp1255"), "הדבורים אוספות צוף"),
    **{
        encoding: (f"<p>{text}".encode(encoding), text)
        for encoding, text in {
            "cp1252": "Die Bienen fliegen über die Wiese und sammeln süßen Nektar für den Winter.",
            "cp1250": "Pszczoły zimują w kłębie, a matka składa jaja wiosną.",
            "iso8859-2": "Včely sbírají nektar z květů a nosí ho do úlu, kde zraje med.",
            "cp1254": "Arılar çiçeklerden nektar toplar ve kovana taşır.",
            "iso2022_jp": "ミツバチは春に花の蜜を集めます。",
        }.items()
    },
    "row span": (
        "<table><tr><th>Depot<th>Month<th>Vans<tr><td rowspan=2>Leeds<td>May<td>4<tr><td>June<td>6"
        "<tr><td colspan=2>All<td>10</table>",
        "| Depot | Month | Vans |\n|-|-|-|\n| Leeds | May | 4 |\n| Leeds | June | 6 |\n| All |  | 10 |",
    ),
    "header of two rows": (
        "<table><caption>Fleet</caption><tr><td rowspan=2>Depot<td colspan=2>Vans<tr><td>2040<td>2041"
        "<tr><td>Hull<td>3<td>5</table>",
        "Fleet\n\n| Depot | Vans 2040 | Vans 2041 |\n|-|-|-|\n| Hull | 3 | 5 |",
    ),
    "repeated header": (
        "<table><tr><td>Place<td>Vans<td>Vans<tr><td>Town<td>new<td>old<tr><td>Hull<td>3<td>5</table>",
        "| Place Town | Vans new | Vans old |\n|-|-|-|\n| Hull | 3 | 5 |",
    ),
    "no header": ("<table><tr><th>Mass<td>light<tr><th>Size<td>small</table>", "| Mass | light |\n| Size | small |"),
    "struck": (
        "<p>Rent is <del>80</del><ins>95</ins>, and pets are <s>not <b>ever</b></s> allowed"
        "<span style='text-decoration: line-through'> indoors</span>.",
        "Rent is 95, and pets are allowed.",
    ),
    "scripts": (
        "<p>10<sup>−<b>3</b></sup> g, x<sup>n+1</sup>, 4<sup>th</sup>, CO<sub>2</sub>, 101<sub>2</sub>, "
        "3<sup>1</sup>/<sub>4</sub> in, 2<sup>3</sup>5, in 1990<sup>[7]</sup>",
        "10^−3 g, x^(n+1), 4th, CO2, 101_2, 3 1/4 in, 2^(3)5, in 1990[7]",
    ),
    "ruby": ("<p><ruby>東京<rp>(<rt>とうきょう<rp>)</ruby>へ", "東京へ"),
    "MathML": (
        "<p>Cut 2<math><semantics><mfrac><mn>3</mn><mn>4</mn></mfrac><annotation>x</annotation></semantics></math> or "
        "<math><msqrt><msup><mi>𝑥</mi><mn>2</mn></msup><mo>+</mo><mn>1</mn></msqrt></math>",
        "Cut 2 3/4 or √(x^2+1)",
    ),
    "labels": ("<ol type=a start=2><li>b<li value=5>e</ol><ol reversed><li>x<li>y</ol>", "b. b\ne. e\n\n2. x\n1. y"),
    "open menu": (f"<nav><nav>Menu</nav><div><h1>Ferries</h1><p>{ARTICLE}", f"# Ferries\n\n{ARTICLE}"),
    "outside main": (f"<main>Share</main><article>{ARTICLE}</article>", f"Share\n\n{ARTICLE}"),
    "noscript": (f"<p>Loading<noscript><p>{ARTICLE}</p></noscript>", f"Loading\n\n{ARTICLE}"),
    "hidden article": (f"<div style='display:none'>{ARTICLE}<span hidden>x</span></div>", ARTICLE),
    "roles": ("<p role=banner>Site<main><p role=contentinfo>By sea</main>", "By sea"),
    "tabs": ("<div role=tabpanel>By bus</div><div role=tabpanel hidden>By tram</div>", "By bus\n\nBy tram"),
    "XHTML": ("<html><head><title/><script src='a'/></head><body><p>Text</p></body></html>", "Text"),
    "utf-16": ("<p>蜂 🐝".encode("utf-16"), "蜂 🐝"),
}


@pytest.mark.parametrize("name", HTML)
def test_html(ask, name):
    assert ask(f"{name}.html", HTML[name][0])["text"] == HTML[name][1]


HEADINGS = {
    "__init__": r"\_\_init\_\_",
    "a*b*c": r"a\*b\*c",
    "List<T>": r"List\<T>",
    "`ls` and [a](b)": r"\`ls\` and [a]\(b)",
    "&amp; \\* #": r"\&amp; \\* \#",
    **{same: same for same in ("max_wal_size", "a * b * c", "x < y > z", "R&D; C# [1]", r"C:\tmp", "*args", "_a _b")},
}


@pytest.mark.parametrize("text", HEADINGS)
def test_a_heading_escapes_only_what_commonmark_would_change(ask, text):
    assert ask("heading.html", f"<h1>{html.escape(text)}</h1>")["text"] == f"# {HEADINGS[text]}"


def test_a_file_that_loses_much_of_its_text_gets_a_warning(ask):
    assert "warnings" not in ask("some.html", f"<p>{ARTICLE * 5}<p hidden>{ARTICLE}")
    (warning,) = ask("much.html", f"<p>{ARTICLE}" + f"<p hidden>{ARTICLE}" * 3)["warnings"]
    assert warning.startswith("Only 25 % of the file's text was kept")


def test_a_pdf_has_headings_from_its_outline_paragraphs_and_every_page(ask):
    wrapped = ["Employees who travel for the company book their trains in the sec-", "ond class, and send in all"]
    first = (
        lines(720, "2.")
        + lines(700, "1.1 Trains", size=12)
        + lines(670, *wrapped)
        + lines(630, "• Keep receipts", "• Be . . . . . . . quick")
    )
    third = lines(700, "Still trains.") + lines(600, "# book", "book --now", font="Code")
    third += lines(500, "A paragraph of ordinary text, which outweighs the code.")
    content = pdf(first, "", third, IMAGE, IMAGE, outline=[("Trains", 0, 715), ("Tools", 2, 650)], title="Travel")
    answer = ask("travel.pdf", content)
    assert [page.strip() for page in answer.pop("text").split("\f")] == [
        "2.\n\n# 1.1 Trains\n\n"
        "Employees who travel for the company book their trains in the second class, and send in all"
        "\n\n- Keep receipts\n- Be … quick",
        "",
        "Still trains.\n\n## Tools\n\n```\n# book\nbook --now\n```\n\n"
        "A paragraph of ordinary text, which outweighs the code.",
        "",
        "",
    ]
    warning = "OCR found no legible text in the image on pages 4-5; if it has any, add a text layer"
    assert answer == {"title": "Travel", "paged": True, "warnings": [warning]}


def test_a_pdf_without_an_outline_has_headings_by_size_and_loses_its_footers(ask):
    pages = [
        lines(700, f"Part {n}", size=18) + lines(650, f"This is text {n}.") + lines(30, f"Page {n}") for n in "123"
    ]
    assert ask("parts.pdf", pdf(*pages))["text"] == "\n\f\n".join(f"# Part {n}\n\nThis is text {n}." for n in "123")


def test_docx_in_reading_order(ask):
    text = (
        "# Leave\n\n\\# of days: thirty\n\n| Kind | Days |\n|-|-|\n| Sick leave | a\\|b |"
        "\n\n## Steps\n\n1. Ask\n2. Wait\n- Go"
        "\n\n```\nif sunny:\n    leave()\n```\n\nNow paid[^1]\n\n[^1]: In full\n\nIn a box"
    )
    assert ask("handbook.docx") == {"title": "Handbook", "text": text, "paged": False}


def test_pptx_with_groups_tables_and_notes(ask):
    text = "# Plan\n\n- Grow\n  - Slowly\n\nSmile.\n\f\n\f\n# Slide 3\n\nAbove, in a group\n\n| Year | 2030 |"
    assert ask("plan.pptx") == {"text": text, "paged": True}


def test_xlsx_has_a_heading_for_each_sheet(ask):
    answer = ask("two.xlsx")
    assert answer["text"].startswith(
        '# Items\n\n| name | count | when | more |\n|-|-|-|-|\n| Tea, "grün" loose | 3 | 2026-01-02 |'
    )
    assert answer["text"].endswith("\n\n# Prices\n\n| free |")
    assert "Formulas without a saved value" in answer["warnings"][0]


def test_an_empty_file_gives_an_empty_text(ask):
    assert [each["text"] for each in (ask("empty.docx"), ask("empty.xlsx"), ask("e.pdf", pdf("", "")))] == [""] * 3


def test_the_content_decides_the_format(ask, folder):
    assert ask("slides.pdf", (folder / "plan.pptx").read_bytes()) == ask("plan.pptx")
    assert ask("\udcff.html", pdf(lines(700, "a")))["text"] == "a"
    assert ask("export.xlsx", "<table><tr><td>%PDF-<td>b")["text"] == "| %PDF- | b |"


def test_external_entities_are_not_read(ask, folder):
    (folder / "secret.txt").write_text("sesame")
    assert "1. A\n" in ask("entity.docx")["text"]
    page = f'<!DOCTYPE html [<!ENTITY e SYSTEM "{folder}/secret.txt">]><p>&e;'
    assert "sesame" not in ask("entity.html", page)["text"]


REFUSALS = {
    "scan.pdf": (lambda: pdf(IMAGE, ""), "scanned", "OCR"),
    "locked.pdf": (lambda: pdf(lines(700, "a"), encrypted=True), "encrypted", "password"),
    "locked.docx": (lambda: OLE + "EncryptedPackage".encode("utf-16-le"), "encrypted", "password"),
    "old.docx": (lambda: OLE, "broken", "Office 97"),
    "cut.pdf": (lambda: pdf("")[:60], "broken", "damaged"),
    "cut.docx": (lambda: None, "broken", "damaged"),
    "cut.xlsx": (lambda: b"PK\3\4", "broken", "ZIP"),
    "zero.pdf": (lambda: b"", "broken", "0 bytes"),
    "words.docx": (lambda: "Only words", "broken", "not PDF"),
    "binary.html": (lambda: bytes(range(256)), "broken", "binary"),
    "unsure.html": (lambda: "<p>Пчёлы".encode("cp1251"), "broken", "save it as UTF-8"),
    "short.html": (lambda: "<p>Grüße aus dem Café".encode("cp1252"), "broken", "save it as UTF-8"),
    "damaged.html": (lambda: "<p>été à côté ".encode() * 2 + b"\xff", "broken", "save it as UTF-8"),
    "abyss.html": (lambda: "<div>" * 5000 + "a", "broken", "nested"),
    "missing.pdf": (lambda: None, "broken", "No such file"),
    "huge.html": (lambda: ("<p>" + "é" * 2**20) * 8, "too_large", "16 MiB"),
}


@pytest.mark.parametrize("name", REFUSALS)
def test_a_refusal_has_its_reason_and_no_path(ask, name):
    content, reason, fragment = REFUSALS[name]
    answer = ask(name, content())
    assert (answer.keys(), answer["reason"]) == ({"error", "reason"}, reason)
    assert fragment in answer["error"] and name not in answer["error"]


def test_a_bad_request_gets_one_answer(ask, folder):
    os.mkfifo(folder / "pipe.pdf")
    assert "regular file" in ask("pipe.pdf")["error"]
    for line in (b" ", b"[]", b'{"path": 1}', b'{"path": "\\u0000"}', b"\xff"):
        assert ask("", line=line)["reason"] == "broken"


def test_a_zip_bomb_costs_only_its_own_answer(ask_with_little_memory):
    assert ask_with_little_memory("bomb.docx")["reason"] == "memory"
    assert ask_with_little_memory("bomb.html", "<p>a" * 2_000_000)["reason"] == "memory"
    assert ask_with_little_memory("handbook.docx")["title"] == "Handbook"
    assert ask_with_little_memory("small.pdf", pdf(lines(700, "a")))["text"] == "a"


def test_so_do_a_hang_and_a_crash():
    program = """if True:
        import os, signal
        from waggle_extract.isolation import ExtractError, Limits, run_limited
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
        for job, seconds in (signal.pause, 0.1), (os.abort, 99), (lambda: os.write(1, b"noise") and b"fine", 99):
            try:
                print(run_limited(job, Limits(seconds, 1024)).decode())
            except ExtractError as error:
                print(error.reason)
    """
    output = subprocess.check_output([extractor_python(), "-Bc", program], cwd=LAUNCHER.parent, text=True, timeout=300)
    assert output.split() == ["timeout", "broken", "fine"]


def test_a_sheet_as_csv(folder):
    expected = 'name,count,when,more\r\n"Tea, ""grün""\nloose",3,2026-01-02,true\r\n'
    expected += "00501,6,2026-01-02T03:04:05,\r\n,0.25,,\r\n"
    assert launch(folder, "--csv", "items.xlsx") == (0, expected, "")
    assert launch(folder, "--csv", "two.xlsx", "--sheet", "Prices")[:2] == (0, "free\r\n")


@pytest.mark.parametrize(
    ("arguments", "fragment"),
    [
        ("--csv two.xlsx", "--sheet: 'Items', 'Prices'"),
        ("--csv two.xlsx --sheet Other", "no sheet 'Other'"),
        ("--csv plan.pptx", "not a workbook"),
        ("bomb.docx --timeout-seconds 0.01", "raise --timeout-seconds"),
    ],
)
def test_a_bad_file_exits_with_65_and_one_line(folder, arguments, fragment):
    status, output, errors = launch(folder, *arguments.split())
    assert (status, output, errors.count("\n")) == (65, "", 1)
    assert fragment in errors


def test_without_its_packages_it_names_the_command_and_installs_nothing(tmp_path):
    status, output, errors = launch(tmp_path, "--serve", EXTRACTOR_VENV=str(tmp_path / "new/venv"))
    assert (status, output, errors.count("\n")) == (69, "", 1)
    assert errors.endswith("run: waggle-extract --install\n")
    status, output, errors = launch(tmp_path, "--help", EXTRACTOR_VENV=str(tmp_path / "new/venv"))
    assert (status, errors) == (0, "") and "waggle-extract --install" in output
    assert not list(tmp_path.iterdir())


@pytest.mark.full
def test_the_pins_are_complete_and_the_types_hold_against_them():
    subprocess.run([extractor_python(), "-m", "pip", "check"], check=True, timeout=300)
    options = ["--config-file=mypy.ini", f"--python-executable={extractor_python()}", "--explicit-package-bases"]
    command = [python_tool("mypy"), *options, "--cache-dir=build/extractor/mypy-cache", "tools/embedder/waggle_extract"]
    subprocess.run(command, cwd=REPOSITORY, check=True, timeout=550)
