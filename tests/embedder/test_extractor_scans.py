"""waggle-extract: OCR, and that no page is lost to its limits without a word."""

import subprocess

import pytest

from extractor import LAUNCHER, extractor_python
from extractor_server import server, write_samples
from tiny_pdf import at, lines, pdf

LETTER = "The crane at berth 7 is out of service."


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return write_samples("scan_samples.py", tmp_path_factory.mktemp("scans"))


@pytest.fixture(scope="module")
def ask(folder):
    with server(folder) as asking:
        yield asking


@pytest.fixture(scope="module")
def mixed(folder):
    """A page of text, and a scan with a stamp."""
    pixels = (folder / "letter.hex").read_text()
    image = f"q 612 0 0 420 0 372 cm BI /W 800 /H 320 /BPC 8 /CS /G /F /AHx ID {pixels}> EI Q\n"
    return pdf(lines(700, "Notice to all crews."), image + at(400, 30, "Received 12 June", size=10))


@pytest.mark.parametrize("name", ["letter.jpg", "sideways.png", "clear.png"])
def test_a_picture(ask, name):
    warning = "OCR read page 1, and may have misread; check the figures"
    assert ask(name) == {"text": LETTER, "paged": False, "warnings": [warning]}


def test_a_page_with_illegible_lines_is_named(ask):
    answer = ask("scrawled.png")
    assert answer["text"] == LETTER and "left out lines on page 1" in answer["warnings"][1]


def test_a_tiff_has_pages_and_tables(ask):
    answer = ask("fax.tiff")
    table = "| Ship | Arrived | Left |\n|-|-|-|\n| Aurora | 11.05 |  |\n| Meteor |  | 17.40 |"
    assert [page.strip() for page in answer["text"].split("\f")] == [LETTER, "", table]
    assert answer["paged"] and "pages 1, 3" in answer["warnings"][0] and "page 2" in answer["warnings"][1]


def test_a_stamp_does_not_pass_for_a_scan_s_text(ask, mixed):
    answer = ask("mixed.pdf", mixed)
    first, second = answer["text"].split("\n\f\n")
    assert (first, second.removeprefix("# ")) == ("Notice to all crews.", f"{LETTER}\n\nReceived 12 June")
    assert "page 2" in answer["warnings"][0]


@pytest.mark.parametrize(
    ("options", "reason", "remedy"),
    [("--ocr-seconds 0.05", "timeout", "--ocr-seconds"), ("--memory-mb 64", "memory", "--memory-mb")],
)
def test_a_limit_costs_only_the_scanned_pages_and_names_them(folder, mixed, options, reason, remedy):
    with server(folder, *options.split()) as ask:
        answer, refusal = ask("limited.pdf", mixed), ask("letter.jpg")
    assert answer["text"] == "Notice to all crews.\n\f\nReceived 12 June"
    assert "page 2" in answer["warnings"][0] and remedy in answer["warnings"][0]
    assert refusal["reason"] == reason and remedy in refusal["error"]


@pytest.mark.full
def test_a_long_scan_gives_the_pages_that_there_was_time_for(folder):
    with server(folder, "--timeout-seconds", "15") as ask:
        answer = ask("long.tiff")
    pages = [page.strip() for page in answer["text"].split("\f")]
    read = pages.index("")
    assert read > 0 and pages == [LETTER] * read + [""] * (300 - read)
    assert f"no time for pages {read + 1}-300" in answer["warnings"][1]


def test_other_files_do_not_load_the_ocr_library():
    program = "import sys, waggle_extract.__main__; print({'rapidocr', 'onnxruntime', 'cv2'} & set(sys.modules))"
    assert subprocess.check_output([extractor_python(), "-Bc", program], cwd=LAUNCHER.parent, text=True) == "set()\n"
