"""The other end of a TableSession: runs each line's code, and replies with the value of its last expression."""

import ast
import dataclasses
import json
import sys

PRELUDE = """
import asyncio, uuid
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from math import inf, nan
from pathlib import Path
import numpy as np, pandas as pd, pyarrow as pa, pyarrow.parquet as pq
from waggle_client import AsyncClient, Client
"""


def evaluate(code, variables):
    exec(PRELUDE, variables)
    *statements, last = ast.parse(code).body
    exec(compile(ast.Module(statements, []), "test", "exec"), variables)
    return eval(compile(ast.Expression(last.value), "test", "eval"), variables)


for line in sys.stdin:
    try:
        reply = {"value": evaluate(**json.loads(line))}
    except Exception as error:
        details = {name: getattr(error, name, None) for name in ("partial", "failures")}
        reply = {"error": {"kind": type(error).__name__, "message": str(error), **details}}
    print(json.dumps(reply, default=dataclasses.asdict), flush=True)
