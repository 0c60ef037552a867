"""`wagglectl import` gives the dates, lists and amounts of a table the types that filters need."""

import pytest


def column(*cells):
    return "text;x\n" + "".join(f"t;{cell}\n" for cell in cells)


def values(importer):
    return [payload.get("x") for _, payload in sorted(importer.payloads().items())]


@pytest.mark.parametrize(
    "cells, expected",
    [
        (["25/11/2024", "1/2/2024", "", "2024-03-04"], ["2024-11-25", "2024-02-01", None, "2024-03-04"]),
        (["1/2/2024 12:05 AM", "11/25/2024 2:30:09 PM"], ["2024-01-02T00:05:00", "2024-11-25T14:30:09"]),
        (["01.02.2024 14:30", "2024/03/04"], ["2024-02-01T14:30:00", "2024-03-04"]),
        (["2024-02-01 02:30\tpm", "2024-03-04 14:30 UTC"], ["2024-02-01T14:30:00", "2024-03-04T14:30:00Z"]),
        (["1-Feb-2024", "March 4, 2024"], ["2024-02-01", "2024-03-04"]),
        (["['p', 'q']", "[]", "[1]"], [["p", "q"], [], [1]]),
        (["$1250.5", "-$3", "$1,000.25"], [1250.5, -3, 1000.25]),
        (["1.250,50 €", "3\u00a0€"], [1250.5, 3]),
    ],
)
def test_a_column_is_converted_unless_it_is_to_stay_text(importer, cells, expected):
    assert "--column-type x=text" in importer.load("t.csv", column(*cells))
    assert values(importer) == expected
    importer.run("t.csv", "--column-type", "x=text")
    assert values(importer) == [cell or None for cell in cells]


def test_filters_find_them(importer):
    importer.load("t.csv", "id,text,added,tags\na,t,25/11/2024,\"['p', 'q']\"\nb,t,03/12/2023,['p']\n")
    body = {"filter": {"must": [{"key": "added", "range": {"gte": "2024-11-01T00:00:00Z"}}]}}
    found = importer.client.ok("POST", f"/qdrant/collections/{importer.collection}/points/scroll", body)
    assert [point["id"] for point in found["result"]["points"]] == importer.matching("tags", "q") == ["a"]


def test_the_order_of_day_and_month_is_not_guessed(importer):
    said = importer.refusal("t.csv", column("01/02/2024"))
    assert "'01/02/2024' in the column 'x'" in said and "--date-order dmy" in said
    for order, date in (("dmy", "2024-02-01"), ("mdy", "2024-01-02")):
        importer.run("t.csv", "--date-order", order)
        assert values(importer) == [date]


def test_another_column_or_a_late_row_shows_the_order(importer):
    late = column(*["01/02/2024"] * 1500, "02/13/2024")
    assert "'01/02/2024' in 'x' becomes '2024-01-02'" in importer.load("t.csv", late, "--dry-run")
    importer.load("t.csv", "text,x,y\nt,01/02/2024,25/11/2024\n")
    assert values(importer) == ["2024-02-01"]


@pytest.mark.parametrize(
    "cells, note",
    [
        (["25/11/24"], "--date-order"),
        (["25/11/2024", "11/25/2024"], "--column-type x=date"),
        (["25/11/2024", "31/02/2024"], "--column-type x=date"),
        (["['p']", "q"], "--column-type x=json"),
        (["$5", "5 €"], "--column-type x=number"),
        (["2024-11-25 14:30"], None),
        (["1.2.3", "2024.1.5", "[draft]"], None),
    ],
)
def test_what_stays_text(importer, cells, note):
    said = importer.load("t.csv", column(*cells))
    assert note in said if note else "'x'" not in said
    assert values(importer) == cells


def test_a_given_type_rejects_other_lines(importer):
    words = ["--column-type", "x=date", "--date-order", "dmy"]
    assert "rejected 3: 'soon' in 'x' is not of the type date" in importer.load(
        "t.csv", column("25/11/24", "soon"), *words, code=1
    )
    assert values(importer) == ["2024-11-25"]
