"""`wagglectl import` reads delimited text as spreadsheets, pandas and PostgreSQL write it."""

import codecs
import json

import pytest

from importing import VECTORS

TABLE = "id,text,v0,v1,v2\nant,digs tunnels,0.5,-1.25,2\nbee,süßer Honig,0.75,0.125,-3\n"
HEADER, ANT, BEE = TABLE.splitlines()
GERMAN = TABLE.replace(",", ";").replace(".", ",")

SAME_TABLE = {
    "tabs.tsv": TABLE.replace(",", "\t"),
    "bars.txt": TABLE.replace(",", "|"),
    "excel.CSV": "\ufeff" + GERMAN.replace("\n", "\r\n"),
    "sep line.csv": "sep=;\n" + GERMAN,
    "quoted decimal commas.csv": '"' + GERMAN.strip().replace(";", '","').replace("\n", '"\n"') + '"',
    "utf16.csv": TABLE.encode("utf-16"),
    "utf16 big endian.txt": codecs.BOM_UTF16_BE + TABLE.replace(",", "\t").encode("utf-16-be"),
    "utf32.csv": codecs.BOM_UTF32_BE + TABLE.encode("utf-32-be"),
    "windows.csv": TABLE.encode("cp1252"),
    "mac.csv": TABLE.replace("\n", "\r"),
    "doubled cr.csv": TABLE.replace("\n", "\r\r\n"),
    "title.csv": f"Insects of 2031,,,,\n# exported, by us\n,,,,\n\n{HEADER}\n{ANT}\n  \n,,,,\n{BEE}\n,,,,\n",
    "capitals.csv": TABLE.replace(HEADER, HEADER.upper()).replace(",", ", "),
    "pandas.csv": f",{HEADER}\n0,{ANT}\n1,{BEE}\n",
    "r.csv": f'"",{HEADER}\n"1",{ANT}\n"2",{BEE}\n',
    "commas at the end.csv": TABLE.replace("\n", ",\n"),
    "commas behind the rows.csv": f"{HEADER}\n{ANT},\n{BEE},\n",
    "joined.csv": f"{HEADER}\n{ANT}\n{HEADER}\n{BEE}\n",
    "from one.csv": TABLE.replace("v0,v1,v2", "V1,V2,V3"),
    "stem.csv": TABLE.replace("v0,v1,v2", "emb_0,emb_1,emb_2"),
    "numbers.csv": TABLE.replace("v0,v1,v2", "0,1,2"),
}


@pytest.mark.parametrize("name", SAME_TABLE)
def test_the_same_table_in_another_dialect(importer, name):
    importer.load(name, SAME_TABLE[name])
    importer.holds_the_insects()


def test_every_notation_of_a_vector(importer):
    cells = [
        "[0.5, -1.25, 2]",
        "[ 0.5  -1.25  2.  ]",
        "[ 5.00e-01 -1.25e+00\n  2.00e+00]",
        "(0.5, -1.25, 2.0)",
        "{0.5,-1.25,2}",
        "[np.float32(0.5), np.float32(-1.25), np.float32(2.0)]",
        "array([ 0.5 , -1.25,  2.  ], dtype=float32)",
        "tensor([[ 0.5000, -1.2500,  2.0000]], device='cuda:0')",
        "0.5 -1.25 2",
        "0,5;-1,25;2",
    ]
    importer.load("t.csv", "Embedding\n" + "".join(f'"{cell}"\n' for cell in cells))
    assert list(importer.vectors().values()) == [VECTORS["ant"]] * len(cells)


def test_a_vector_that_numpy_cut_short_is_rejected(importer):
    said = importer.load("t.csv", "id,vector\na,[1 2]\nb,[1 ... 2]\n", code=1)
    assert "rejected 3: its vector was cut short with '...'" in said
    assert list(importer.points()) == ["a"]


def test_components_are_ordered_by_number(importer):
    numbers = sorted(range(13), key=str)
    importer.load("t.csv", ",".join(f"v{n}" for n in numbers) + "\n" + ",".join(f"{n}.5" for n in numbers))
    assert importer.vectors() == {"2": [n + 0.5 for n in range(13)]}
    assert not importer.payloads()["2"]


@pytest.mark.parametrize("table", ['text,vector\nx,"[1,2]"\ny,\n', "text,v0,v1\nx,1,2\ny,,\n"])
def test_an_empty_vector_cell_is_not_embedded(importer, table):
    assert "rejected 3: it has no vector" in importer.load("t.csv", table, code=1)
    assert importer.vectors() == {"2": [1, 2]}


def test_rows_of_units_and_totals_are_rejected(importer):
    table = "id;text;v0;v1;mass\n;;;;g\na;x;1.234,5;2;3\nTotal;;1.234,5;2;3\n"
    said = importer.load("t.csv", table, code=1)
    assert "rejected 2: it has neither a vector nor a text\nrejected 4: it is a row of totals" in said
    assert (importer.vectors(), importer.payloads()) == ({"a": [1234.5, 2]}, {"a": {"content": "x", "mass": 3}})


def test_vectors_that_begin_after_the_sample(importer):
    table = "text,embedding\n" + "x,\n" * 1000 + "y,[1 2]\n"
    assert "rejected 1002: its vector has 2 components" in importer.load(
        "t.csv", table, "--dimension", "3", "--dry-run", code=1
    )


def test_a_column_has_one_type(importer):
    said = importer.load(
        "t.csv",
        "id,text,sold,year,release,price,zip,code\n"
        'a,x,True,2031.0,3.10,"1,234.5",01067,"7"\n'
        "b,y,FALSE,,3.1,n/a,20095,8\n"
        "c,z,true,2033.0,4.0b2,−2,80331,9\n",
    )
    a, b, c = (importer.payloads()[id_] for id_ in "abc")
    assert a == {"content": "x", "sold": True, "year": 2031, "release": "3.10", "price": 1234.5} | {
        "zip": "01067",
        "code": "7",
    }
    assert b == {"content": "y", "sold": False, "release": "3.1", "zip": "20095", "code": "8"}
    assert c["price"] == -2
    assert importer.matching("sold", True) == ["a", "c"]
    assert importer.matching("year", 2031) == ["a"]
    assert "sold (boolean), year (integer), release (text), price (number), zip (text), code (text)" in said
    assert "'release' is text, because line 4 has '4.0b2'" in said
    assert "'n/a' in 'price' counts as an empty cell" in said


def test_quotes_around_every_cell_say_nothing(importer):
    importer.load("t.csv", '"id","text","year","note"\n"a","x","2031",""\n"b","y","","z"\n')
    assert importer.payloads() == {"a": {"content": "x", "year": 2031, "note": ""}, "b": {"content": "y", "note": "z"}}


def test_a_type_can_be_given(importer):
    table = "id,text,version,tags,n\na,x,3.10,\"['p', 'q']\",1\nb,y,3.1,[],many\n"
    said = importer.load("t.csv", table, "--column-type", "version=text,tags=json,n=integer", code=1)
    assert "rejected 3: 'many' in 'n' is not of the type integer" in said
    assert importer.payloads() == {"a": {"content": "x", "version": "3.10", "tags": ["p", "q"], "n": 1}}


def test_what_comes_after_the_sample_counts(importer):
    rows = "".join(f"{n},{'x' * 5000},1.10\n" for n in range(900))
    table = f"id,text,release\n{rows}last,Café crème,2.0rc1\n".encode("cp1252")
    said = importer.load("t.csv", table, "--dry-run")
    assert "release (text)" in said
    assert "read as Windows-1252" in said
    # A stream cannot be read twice.
    said = importer.run("-", "--dry-run", stdin=table)
    assert "line 902: a value of 'release' is not of the type number and stays text" in said


def test_a_decimal_mark_is_not_guessed(importer):
    table = "id;text;weight\na;x;1,250\n"
    assert "'1,250' in the column 'weight'" in importer.refusal("t.csv", table)
    for mark, weight in (("comma", 1.25), ("point", 1250)):
        importer.load("t.csv", table, "--decimal", mark)
        assert importer.payloads()["a"]["weight"] == weight
    importer.load("t.csv", "id;text;weight;price\na;x;1.250;1.234,5\n")
    assert importer.payloads()["a"] == {"content": "x", "weight": 1250, "price": 1234.5}


def test_python_dicts_and_the_columns_beside_them(importer):
    cell = {"file": 'it\'s "a".pdf', "page": 2, "scanned": True, "box": (1, None), "lang": "en"}
    quoted = repr(cell).replace('"', '""')
    importer.load("t.csv", f'id,text,lang,metadata,shelf\na,x,de,"{quoted}",4\n')
    assert importer.payloads()["a"] == {"content": "x", **cell, "box": [1, None], "source_lang": "de", "shelf": 4}


def test_quotes_inside_cells(importer):
    importer.load("t.csv", 'id,text\na,a 27" screen\nb,a 3" nail\n')
    importer.load("t.tsv", 'id\ttext\nc\t"No" she said\nd\t"open\n')
    texts = {id_: payload["content"] for id_, payload in importer.payloads().items()}
    assert texts == {"a": 'a 27" screen', "b": 'a 3" nail', "c": '"No" she said', "d": '"open'}


def test_postgresql_text_needs_column_names(importer):
    dump = "a\tone\\ttwo\\\\\t[1,2]\tt\nb\t\\N\t[3,4]\tf\n\\.\n"
    assert "The header is missing" in (said := importer.refusal("dump.txt", dump))
    assert "--columns" in said
    assert "names 2 columns, but the rows have 4" in importer.refusal("dump.txt", dump, "--columns", "id,vector")
    importer.load("dump.txt", dump, "--columns", "id,text,vector,sold")
    assert importer.vectors() == {"a": [1, 2], "b": [3, 4]}
    assert importer.payloads() == {"a": {"content": "one\ttwo\\", "sold": True}, "b": {"sold": False}}


def test_a_matrix_without_a_header(importer):
    rows = "".join(f"{id_} {' '.join(map(str, vector))}\n" for id_, vector in VECTORS.items())
    importer.load("glove.txt", rows, "--delimiter", "space", "--columns", "id,v*")
    assert importer.vectors() == VECTORS


@pytest.mark.parametrize(
    "encoding, text",
    [
        ("cp1251", "пчела несёт мёд"),
        ("cp1252", "señor Muñoz"),
        ("cp1250", "Łódź"),
        ("cp1250", "Pszczoły zimują w kłębie."),
        ("cp1250", "Včely sbírají nektar z květů a nosí ho do úlu."),
        ("cp1254", "Arılar çiçeklerden nektar toplar ve kovana taşır."),
        ("iso-2022-jp", "ミツバチは春に花の蜜を集めます。"),
    ],
)
def test_another_encoding_must_be_named(importer, encoding, text):
    table = f"id,text\na,{text}\n".encode(encoding)
    assert "--encoding" in importer.refusal("t.csv", table)
    assert "guess" not in importer.load("t.csv", table, "--encoding", encoding)
    assert importer.payloads() == {"a": {"content": text}}


def test_a_refusal_names_excels_encoding_and_no_guess(importer):
    said = importer.refusal("t.csv", "id,text\na,it\u2019s 5 €\n".encode("cp1252"))
    assert "--encoding cp1252" in said
    assert "MAC" not in said


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-32"])
def test_a_byte_order_mark_wins_over_the_option(importer, encoding):
    importer.load("t.csv", "id,text\na,Café Łódź\n".encode(encoding), "--encoding", "cp1252")
    assert importer.payloads() == {"a": {"content": "Café Łódź"}}


def test_utf16_without_a_mark_must_be_named(importer):
    table = TABLE.encode("utf-16-be")
    assert "--encoding" in importer.refusal("t.csv", table, code=2)
    importer.load("t.csv", table, "--encoding", "utf-16be")
    assert importer.vectors() == VECTORS


def test_a_damaged_byte_in_utf8_costs_only_its_record(importer):
    table = "id,text\na,café\n".encode() + b"b,\xff\xe9 \xe8\n"
    assert "bytes that the file's encoding lacks" in importer.load("t.csv", table, "--allow-rejects")
    assert importer.payloads() == {"a": {"content": "café"}}


@pytest.mark.parametrize("text", ["«\xa0été\xa0» à\xa0côté", "it’s a bee \u2013 really", "Größe"])
def test_windows_1252_is_recognized_and_named(importer, text):
    assert "Windows-1252 is a guess" in importer.load("t.csv", f"id,text\na,{text}\n".encode("cp1252"))
    assert importer.payloads() == {"a": {"content": text}}


@pytest.mark.parametrize(
    "table, words, message",
    [
        ("name,colour\nx,red\n", [], "its columns are 'name', 'colour'; name one with --text-field"),
        ("id,v0,v1,v3\na,1,2,3\n", [], "lacks 'v2'"),
        ("text,a,a\nx,1,2\n", [], "Two columns have the name 'a'"),
        ("id,text\na,x\n", ["--text-field", "body"], "no column 'body' (--text-field)"),
        ("id,text\na,x\n", ["--column-type", "n=text"], "no column 'n' (--column-type)"),
    ],
)
def test_tables_that_are_refused(importer, table, words, message):
    assert message in importer.refusal("t.csv", table, *words)


def test_it_says_what_it_understood(importer):
    table = ("Report;;;;;\n" + GERMAN.replace("v2\n", "v2;legs\n").replace(";2\n", ";2;6\n")).replace("-3", "-3;6")
    dry = importer.load("t.csv", table.encode("utf-16"), "--dry-run")
    assert importer.facts() is None
    layout = json.loads(importer.run("t.csv", "--dry-run", "--output", "json"))["layout"]
    assert (layout["dimension"], layout["payload"]) == (3, {"legs": "integer"})
    *understood, result = importer.run("t.csv").splitlines()
    assert understood == dry.splitlines()[:-1]
    assert understood == [
        "format      csv, separated by ';', decimal commas, UTF-16LE",
        "id          'id'",
        "vector      'v0' to 'v2', dimension 3",
        "text        'text'",
        "payload     legs (integer)",
        f"collection  '{importer.collection}' is new, with the metric cosine",
        "note        the header is line 2, and the lines above it are left out; --skip-rows chooses another",
    ]
    assert result.startswith("2 records into")
    importer.holds_the_insects(legs=6)


def test_a_stray_quote_that_joins_rows_is_reported(importer):
    table = 'id\ttext\n1\t"Hello\n2\tplain\n3\tsize 5"\n'
    assert "--no-quotes" in importer.load("t.tsv", table, "--dry-run")
    importer.run("t.tsv", "--no-quotes")
    assert [payload["content"] for payload in importer.payloads().values()] == ['"Hello', "plain", 'size 5"']


def test_a_code_that_reads_as_a_number_is_reported(importer):
    assert "--column-type sku=text" in importer.load("t.csv", "text,sku,size\nx,12E3,1E+3\ny,45,2\n", "--dry-run")
    assert "size=text" not in importer.run("t.csv", "--column-type", "sku=text")
    assert importer.payloads()["2"] == {"content": "x", "sku": "12E3", "size": 1000}
