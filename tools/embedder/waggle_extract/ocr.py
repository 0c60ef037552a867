"""Recognises the text in a picture with RapidOCR, whose package holds its models."""

import math
import os
from dataclasses import dataclass
from pathlib import Path
from statistics import median
from typing import Any

IMAGE_SIDE_MAX = 2000
THREADS_MAX = 4
UPRIGHT_SCORE_MIN = 0.85  # Of a page.
PADDING = 0.4  # What a box has on both sides of its text, by its height.
MODELS = {"Det": "PP-OCRv6_det_small.onnx", "Rec": "PP-OCRv6_rec_small.onnx"}

Image = Any  # Pillow's.


@dataclass
class Recognised:
    """A line or a cell, in pixels of the straightened page."""

    text: str
    left: float
    right: float
    middle: float
    height: float
    page_share: float  # How far down the page it is.
    score: float


def _score(found: list[Recognised]) -> float:
    return sum(each.score * len(each.text) for each in found) / max(sum(len(each.text) for each in found), 1)


class Recogniser:
    def __init__(self) -> None:
        # Each thread of these libraries would take address space from the file's limit.
        os.environ.update(OPENBLAS_NUM_THREADS="1", OPENCV_FOR_THREADS_NUM="1", ORT_DISABLE_TELEMETRY="1")
        # The import takes most of a second and 300 MB of address space, and few files need it.
        import rapidocr

        # Half of the cores, because its threads spin, and are slower than one when they must share them.
        threads = min(max(len(os.sched_getaffinity(0)) // 2, 1), THREADS_MAX)
        # Without these paths, it would download a model that it misses.
        folder = Path(rapidocr.__file__).with_name("models")
        settings: dict[str, object] = {f"{step}.model_path": str(folder / name) for step, name in MODELS.items()}
        settings |= {
            "Global.use_cls": False,
            "Global.max_side_len": IMAGE_SIDE_MAX,
            "Det.limit_type": "max",
            "Rec.rec_batch_num": 1,
            "EngineConfig.onnxruntime.intra_op_num_threads": threads,
        }
        self._engine: Any = rapidocr.RapidOCR(params=settings)

    def read(self, image: Image) -> list[Recognised]:
        """The page may lie on its side, or upside down."""
        image = image.convert("RGB")
        found, is_sideways = self._pass(image)
        if is_sideways:
            image = image.rotate(90, expand=True)
            found, _ = self._pass(image)
        if found and _score(found) < UPRIGHT_SCORE_MIN:
            found = max(found, self._pass(image.rotate(180))[0], key=_score)
        return found

    def _pass(self, image: Image) -> tuple[list[Recognised], bool]:
        # Calling the engine itself would hide the lines in which it knows no letter.
        pixels, steps = self._engine.preprocess_img(self._engine.load_img(image))
        places, _, result, _ = self._engine.run_ocr_steps(pixels, steps)
        if not result.txts:
            return [], False
        # The corners go clockwise from the top left.
        boxes = places.boxes.tolist()
        widths, heights = ([math.dist(box[0], box[corner]) for box in boxes] for corner in (1, 3))
        slopes = [
            math.atan2(box[1][1] - box[0][1], box[1][0] - box[0][0])
            for box, width, height in zip(boxes, widths, heights, strict=True)
            if width > 5 * height
        ]
        skew = median(slopes or [0])
        found = []
        for box, width, height, text, score in zip(boxes, widths, heights, result.txts, result.scores, strict=True):
            x, y = (sum(corner[axis] for corner in box) / 4 for axis in (0, 1))
            across, down = x * math.cos(skew) + y * math.sin(skew), y * math.cos(skew) - x * math.sin(skew)
            left, right = (across + side * max(width - PADDING * height, width / 2) / 2 for side in (-1, 1))
            certainty = float(score) if text.strip() else 0
            found.append(Recognised(text.strip(), left, right, down, max(height, 1), y / len(pixels), certainty))
        return found, sum(heights) > sum(widths)
