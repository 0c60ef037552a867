"""Windows' code pages, by which RTF and Outlook name an encoding."""

import codecs

NAMES = {10000: "mac-roman", 20127: "cp1252", 20866: "koi8-r", 21866: "koi8-u", 50220: "iso2022-jp", 51932: "euc-jp"}
NAMES |= {51949: "euc-kr", 54936: "gb18030", 28591: "cp1252"} | {28590 + n: f"iso8859-{n}" for n in range(2, 16)}


def codec_of(code_page: int) -> str:
    try:
        return codecs.lookup(NAMES.get(code_page, f"cp{code_page}")).name
    except LookupError:
        return "cp1252"
