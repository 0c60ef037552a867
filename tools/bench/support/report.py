"""What a bench finds: rows that are printed as they come, and kept as build/bench/NAME.json and, drawn, as NAME.svg.

    report = Report("text", "WordNet's glosses, one core")
    report.row(query="one word", recall_at_10=0.998, queries_per_s=4321)
    report.write(x="recall_at_10", y="queries_per_s", line="query")

Every row with new names begins a new table. In its head `_at_` is an @ and `_per_` a stroke. `write()` alone draws nothing.
Environment: BENCH_OUT = another directory than build/bench."""
import datetime
import html
import json
import math
import os
import re

from support.harness import ROOT

COLOURS = ("#e8590c", "#3b82f6", "#2f9e44", "#a855f7", "#d6336c", "#0e93a5", "#a08000", "#808080", "#74b816", "#7048e8", "#a9714b", "#f783ac")
WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM = 760, 320, 70, 190, 40, 50
STYLE = """<style>
text { font: 12px sans-serif; fill: #222 } .ground { fill: #fff } .grid { stroke: #ddd } .head { font-weight: bold } .recall { font-size: 10px }
@media (prefers-color-scheme: dark) { text { fill: #ddd } .ground { fill: #181818 } .grid { stroke: #444 } }
</style>"""


def head(name):
    return name.replace("_at_", "@").replace("_per_", "/").replace("_", " ")


def shown(value):
    if isinstance(value, float):
        return f"{value:.3f}" if abs(value) < 10 else f"{value:.1f}" if abs(value) < 100 else f"{value:,.0f}"
    return f"{value:,}" if isinstance(value, int) else str(value)


def processor():
    with open("/proc/cpuinfo", encoding="utf-8") as f:
        found = re.search(r"model name\s*: (.*)", f.read())
    return found.group(1) if found else "unknown"


class Report:
    def __init__(self, bench, title):
        self.directory = os.environ.get("BENCH_OUT", os.path.join(ROOT, "build", "bench"))
        try:
            os.makedirs(self.directory, exist_ok=True)
        except OSError as error:
            raise SystemExit(f"BENCH_OUT: {error}") from None
        self.about = {"bench": bench, "title": title, "at": datetime.datetime.now().astimezone().isoformat(timespec="seconds"),
                      "processor": processor()}
        self.rows, self.notes, self.names = [], [], None
        print(title, flush=True)

    def row(self, **values):
        cells = [f"{shown(v):24}" if isinstance(v, str) else f"{shown(v):>{max(9, len(head(k)))}}" for k, v in values.items()]
        if list(values) != self.names:
            self.names = list(values)
            print()
            print("  ".join(head(k).ljust(len(c)) if isinstance(v, str) else head(k).rjust(len(c))
                            for (k, v), c in zip(values.items(), cells)))
        print("  ".join(cells), flush=True)
        self.rows.append(values)

    def note(self, text):
        print(text, flush=True)
        self.notes.append(text)

    def write(self, x=None, y=None, line=None, panel=None):
        """`line`, `panel`: the columns whose values are a line each, and a picture each. Where x is not the recall, it stands at each
        point that has less than 0.99."""
        path = os.path.join(self.directory, self.about["bench"])
        with open(path + ".json", "w", encoding="utf-8") as f:
            json.dump({**self.about, "notes": self.notes, "rows": self.rows}, f, indent=1, ensure_ascii=False)
        if x:
            with open(path + ".svg", "w", encoding="utf-8") as f:
                f.write(drawing(self.about["title"], [row for row in self.rows if x in row and y in row], x, y, line, panel))
        print(f"written: {path}.json" + (f" and {path}.svg" if x else ""))


def marks(low, high):
    """Round numbers from at most `low` to at least `high`: 1, 2, 5, 10 … where they are far apart, otherwise evenly."""
    if low > 0 and high > 8 * low:
        all_marks = [m * 10.0**e for e in range(math.floor(math.log10(low)), math.ceil(math.log10(high)) + 1) for m in (1, 2, 5)]
        return [m for m, after in zip(all_marks, all_marks[1:]) if after > low and m < high] + [min(m for m in all_marks if m >= high)]
    low = min(low, high - (abs(high) / 100 or 1))  # what differs by less than a hundredth is drawn as alike
    span = high - low
    step = next(s for s in (m * 10.0**math.floor(math.log10(span)) for m in (0.2, 0.5, 1, 2)) if span / s <= 6)
    first, last = math.floor(low / step + 1e-9), math.ceil(high / step - 1e-9)
    return [round(i * step, 12) for i in range(first, max(last, first + 1) + 1)]


def scale(values, begin, end):
    """Marks, and where a value is between `begin` and `end`."""
    found = marks(min(values), max(values))
    bend = math.log if found[0] > 0 and found[-1] > 8 * found[0] else float
    first, last = bend(found[0]), bend(found[-1])
    return found, lambda v: round(begin + (bend(v) - first) / (last - first) * (end - begin), 1)


def drawing(title, rows, x, y, line, panel):
    def by(some, column):
        return {name: [r for r in some if r.get(column) == name] for name in dict.fromkeys(r.get(column) for r in some)}

    panels, colours = by(rows, panel), dict(zip(by(rows, line), COLOURS * len(rows)))
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT * len(panels)}" role="img">',
             f"<title>{html.escape(title)}</title>", STYLE, '<rect class="ground" width="100%" height="100%"/>']
    for i, (name, some) in enumerate(panels.items()):
        parts.append(f'<g transform="translate(0 {i * HEIGHT})">')
        parts += picture(name or title, some, by(some, line), colours, x, y)
        parts.append("</g>")
    return "\n".join(parts + ["</svg>"]) + "\n"


def picture(name, rows, lines, colours, x, y):
    right, bottom = WIDTH - RIGHT, HEIGHT - BOTTOM
    across, x_of = scale([r[x] for r in rows], LEFT, right)
    up, y_of = scale([r[y] for r in rows], bottom, TOP)
    yield f'<text class="head" x="{LEFT}" y="20">{html.escape(str(name))}</text>'
    for mark in across:
        yield f'<path class="grid" d="M{x_of(mark)} {TOP}V{bottom}"/><text x="{x_of(mark)}" y="{bottom + 18}" text-anchor="middle">{mark:,.10g}</text>'
    for mark in up:
        yield f'<path class="grid" d="M{LEFT} {y_of(mark)}H{right}"/><text x="{LEFT - 8}" y="{y_of(mark) + 4}" text-anchor="end">{mark:,.10g}</text>'
    yield f'<text x="{(LEFT + right) / 2}" y="{bottom + 38}" text-anchor="middle">{head(x)}</text>'
    yield f'<text transform="translate(14 {(TOP + bottom) / 2}) rotate(-90)" text-anchor="middle">{head(y)}</text>'
    free = 0.0  # each line's name stands beside its right end, below the one before
    ends = {label: y_of(max(points, key=lambda r: r[x])[y]) for label, points in lines.items()}
    for label, points in sorted(lines.items(), key=lambda item: ends[item[0]]):
        colour, places = colours[label], [(x_of(r[x]), y_of(r[y])) for r in points]
        yield f'<polyline fill="none" stroke="{colour}" stroke-width="2" points="{" ".join(f"{a},{b}" for a, b in places)}"/>'
        for (a, b), r in zip(places, points):
            told = html.escape(", ".join(f"{head(k)} {shown(v)}" for k, v in r.items()))
            yield f'<circle cx="{a}" cy="{b}" r="3.5" fill="{colour}"><title>{told}</title></circle>'
            if x != "recall_at_10" and r.get("recall_at_10", 1) < 0.99:
                yield f'<text class="recall" x="{a}" y="{b - 7}" text-anchor="middle" style="fill:{colour}">{r["recall_at_10"]:.2f}</text>'
        free = max(free + 15, ends[label] + 4)
        yield f'<text x="{right + 12}" y="{free}" style="fill:{colour}">{html.escape(str(label))}</text>'
