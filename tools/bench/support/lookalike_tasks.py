"""Files that resemble each other, and questions that only a chunk's context can settle."""

import random
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from support.relevance import SEED


@dataclass(frozen=True)
class Question:
    """A chunk answers it if it is of this file, stands under this heading and has this text."""

    text: str
    file: str
    heading: str = ""
    content: str = ""

    def is_answered_by(self, payload: dict[str, Any]) -> bool:
        is_under = not self.heading or self.heading in payload.get("heading", "").split(" > ")
        return payload["file_path"].endswith(f"/{self.file}") and is_under and self.content in payload["content"]


@dataclass(frozen=True)
class FileTask:
    files: dict[str, bytes]
    questions: list[Question]


TENANTS = (
    "Alder Brightwater Calloway Drummond Ellery Fenwick Galloway Hartley Inglewood Jasper Kingsley Lockhart Merriman "
    "Norcross Oakhurst Pemberton Quill Rosewood Stanhope Thornbury"
)
TERMS = {
    "Rent": ("The tenant pays {} euros for each square metre, monthly in advance.", "how much rent does {} pay?"),
    "Deposit": ("A security of {} thousand euros is held until the keys are returned.", "what deposit did {} leave?"),
    "Duration": ("The lease runs for {} months, and then ends without notice.", "how long does the {} lease run?"),
    "Repairs": ("The landlord fixes reported defects within {} working days.", "how fast must we fix defects for {}?"),
}


def leases() -> FileTask:
    """Twenty from one template. Only the title and the opening name the tenant."""
    files, questions = {}, []
    for number, tenant in enumerate(TENANTS.split()):
        name = f"lease-{number + 1:02}.md"
        text = f"# Lease with {tenant}\n\nThe premises are let to {tenant} GmbH.\n"
        for heading, (term, question) in TERMS.items():
            text += f"\n## {heading}\n\n{term.format(12 + 2 * number)}\n"
            questions.append(Question(question.format(tenant), name, heading))
        files[name] = text.encode()
    return FileTask(files, questions)


COLUMNS = {
    "a.md": ("Unit price", "Discount", "what is the unit price of the {}?"),
    "b.md": ("Pieces in stock", "Reorder level", "how many pieces of the {} are in stock?"),
    "c.md": ("Weight in grams", "Length in millimetres", "what is the weight of the {}?"),
}


def tables() -> FileTask:
    """Three tables of the same hundred articles, which only their headers tell apart."""
    chance = random.Random(SEED)
    materials = ["brass", "copper", "nylon", "oak", "rubber", "steel", "titanium", "zinc", "ceramic", "glass"]
    parts = ["bolt", "bracket", "clamp", "gasket", "hinge", "knob", "pulley", "rivet", "spring", "washer"]
    articles = [f"{material} {part}" for material in materials for part in parts]
    files, questions = {}, []
    for name, (first, second, question) in COLUMNS.items():
        rows = "".join(f"| {one} | {chance.randint(1, 999)} | {chance.randint(1, 99)} |\n" for one in articles)
        files[name] = f"| Article | {first} | {second} |\n|-|-|-|\n{rows}".encode()
        questions += [Question(question.format(one), name, content=f"| {one} |") for one in chance.sample(articles, 10)]
    return FileTask(files, questions)


SECTIONS = {"Environment": "which environment variables does {} read?", "Examples": "an example of how to run {}"}


def tool_pages(manual: Path) -> FileTask:
    """The first sixteen pages on a program in PostgreSQL's manual that have both sections."""
    files: dict[str, bytes] = {}
    questions = []
    for page in sorted(manual.glob("app-*.html")):
        html = page.read_text(encoding="utf-8")
        title = re.search("<title>(.*?)</title>", html)
        if title and all(f"<h2>{heading}</h2>" in html for heading in SECTIONS) and len(files) < 16:
            files[page.name] = html.encode()
            questions += [Question(text.format(title[1]), page.name, heading) for heading, text in SECTIONS.items()]
    return FileTask(files, questions)


#: None of the tasks' files answers these.
UNRELATED = (
    "who won the world cup in 1998?",
    "how do I bake sourdough bread?",
    "what is the capital of Mongolia?",
    "when do swallows migrate to the south?",
    "which vaccines does a puppy need?",
    "how far is the moon from the earth?",
    "what are the rules of castling in chess?",
    "who painted the ceiling of the Sistine Chapel?",
    "why is the sea salty?",
    "how do I tune a violin?",
)
