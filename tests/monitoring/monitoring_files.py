"""The files of deploy/monitoring, parsed."""

import json

import yaml

from node import REPOSITORY

DIRECTORY = REPOSITORY / "deploy" / "monitoring"
DASHBOARDS = {path.stem: json.loads(path.read_text()) for path in sorted(DIRECTORY.glob("dashboards/*.json"))}


def load(name):
    return yaml.safe_load((DIRECTORY / name).read_text())


def rules_of(document):
    return [rule for group in document["groups"] for rule in group["rules"]]


def panel_queries():
    """Yields (dashboard/title, query, whether it may be empty). Such a panel has a text to show instead of data."""
    for name, dashboard in DASHBOARDS.items():
        for panel in dashboard["panels"]:
            for target in panel.get("targets", []):
                yield f"{name}/{panel['title']}", target["expr"], "noValue" in panel["fieldConfig"]["defaults"]
