"""Recovers the HTML that Outlook stores inside a message's RTF ([MS-OXRTFEX])."""

from .rtf_syntax import Control, Group, Header, destination, parse_rtf

CHARACTERS = {"par": "\n", "tab": "\t", "~": " ", "lquote": "‘", "rquote": "’", "ldblquote": "“", "rdblquote": "”"}
CHARACTERS |= {"bullet": "•", "endash": "–", "emdash": "—"}


def encapsulated_html(data: bytes) -> str:
    """Empty if the message was not written in HTML."""
    if b"\\fromhtml1" not in data[:200]:
        return ""
    root = parse_rtf(data)
    header = Header(root)
    parts: list[str] = []

    def walk(group: Group, font: int | None, is_rtf_only: bool, fallback_length: int) -> None:
        skip = 0
        for each in group:
            text = ""
            match each:
                case bytearray():
                    text = each[skip:].decode(header.font(font)[1], "replace")
                case Control("htmlrtf", number):
                    is_rtf_only = number != 0
                case Control("f", number):
                    font = number
                case Control("uc", int(number)):
                    fallback_length = max(number, 0)
                case Control("u", int(number)):
                    text = chr(number % 0x10000)
                case Control(word):
                    text = CHARACTERS.get(word, "")
                case list():
                    name, is_optional = destination(each)
                    if name == "htmltag":
                        walk(each, None, False, fallback_length)
                    elif not is_optional and name not in ("fonttbl", "colortbl", "stylesheet", "pntext"):
                        walk(each, font, is_rtf_only, fallback_length)
            skip = fallback_length if isinstance(each, Control) and each.word == "u" else 0
            if not is_rtf_only:
                parts.append(text)

    walk(root, None, False, 1)
    return "".join(parts).encode("utf-16", "surrogatepass").decode("utf-16", "replace")
