"""waggle-extract: the text of Word, PowerPoint and Excel files says what these programs show."""

import os
import subprocess

import pytest

from extractor import LAUNCHER, extractor_variables
from extractor_server import server, write_samples


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    return write_samples("formatted_samples.py", tmp_path_factory.mktemp("office"))


@pytest.fixture(scope="module")
def ask(folder):
    with server(folder) as asking:
        yield asking


@pytest.mark.parametrize("name", ["runs.docx", "runs.docm", "strict.docx"])
def test_formatting_that_changes_the_meaning(ask, name):
    expected = ["Up to 10^4 crates", "Fill 2 1/3 tanks", "Under 5 µm,", "≥ 8", "Pay in 28 days", "Do stack港"]
    assert ask(name)["text"].split("\n\n") == expected


def test_a_document_that_is_mostly_struck_out_gets_a_warning(ask):
    answer = ask("void.docx")
    assert answer["text"] == "Kept." and "of the file's text was kept" in answer["warnings"][0]


def test_merged_cells_keep_their_columns(ask):
    assert ask("fees.docx")["text"].split("\n") == [
        "| Port | Fee day | Fee night |",
        "|-|-|-|",
        "| Kiel | 10 | 15 |",
        "| Kiel | 11 | 16 |",
        "| Any other |  | 20 |",
        "|  |  | 25 |",
    ]


def test_clauses_have_the_labels_that_word_shows(ask):
    assert ask("terms.docx")["text"] == (
        "# Part I Cargo\n\n  1.1 We carry\n    (a) grain\n    (c) salt"
        "\n\n# Part II Risk\n\n  2.1 We insure\n    (g) fire"
    )


@pytest.mark.parametrize("name", ["port.pptx", "port.pptm"])
def test_slides(ask, name):
    assert ask(name)["text"].split("\n\f\n") == [
        "# Loads\n\nAccepted\n\n- Timber\n\nRefused\n\n- Fuel",
        "# Slide 2\n\n| Pier | Depth |\n|-|-|\n| East | 9 |\n| East | 12 |",
        "# Draft (hidden slide)\n\n- Area in m^2\n- r^3",
        "# Delays\n\n|  | Late |\n|-|-|\n| Rail | 4% |\n| Road | 11% |",
    ]


@pytest.mark.parametrize("name", ["shown.xlsx", "shown.xlsm"])
def test_a_sheet_has_its_values_as_shown_and_its_csv_the_raw_ones(ask, folder, name):
    shown = [row.split("|")[2].strip() for row in ask(name)["text"].split("\n")[4:]]
    assert shown == ["12.5%", "2,500.50 kr", "3.33", "-4", "0.3", "7", "2040-03-04", "Mar 2040", "10^5", ""]
    csv = subprocess.check_output([LAUNCHER, "--csv", folder / name], env=os.environ | extractor_variables(), text=True)
    assert csv.split("\n")[:3] == ["Kind,Value", "x,0.125", "x,2500.5"]


def test_a_sheet_with_a_title_merged_cells_and_a_second_table(ask):
    assert ask("laid_out.xlsx")["text"].split("\n\n") == [
        "# Sheet",
        "Harbour dues",
        "| Quay | Tons in | Tons out |\n|-|-|-|\n| West | 5 | 6 |\n| West | 7 | 8 |\n| South | 1 | 2 |",
        "| Pilot | Trips |\n|-|-|\n| Ines | 31 |",
        "# Old (hidden sheet)",
        "| Closed |",
    ]
