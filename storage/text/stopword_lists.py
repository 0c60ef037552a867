"""Prints the stopword lists of Debian's python3-whoosh as C++ initializers: {"language", "words between spaces"}."""

import importlib
import warnings

LANGUAGES = {
    "da": "danish",
    "de": "german",
    "en": "english",
    "es": "spanish",
    "fi": "finnish",
    "fr": "french",
    "hu": "hungarian",
    "it": "italian",
    "nl": "dutch",
    "no": "norwegian",
    "pt": "portuguese",
    "ru": "russian",
    "sv": "swedish",
    "tr": "turkish",
}
# The Hungarian list is Latin-2 that was decoded as Latin-1.
HUNGARIAN_LETTERS = str.maketrans("õû", "őű")


def main() -> None:
    warnings.simplefilter("ignore", SyntaxWarning)
    lists = importlib.import_module("whoosh.lang.stopwords").stoplists
    for code, language in LANGUAGES.items():
        words = " ".join(sorted(lists[code]))
        encoded = (words.translate(HUNGARIAN_LETTERS) if code == "hu" else words).encode()
        escaped = "".join(f"\\{byte:03o}" for byte in encoded)
        print(f'{{"{language}", "{escaped}"}},')


if __name__ == "__main__":
    main()
