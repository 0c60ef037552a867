"""The alert rules and dashboards agree with the manual, and the rules pass their unit tests."""

import re

import pytest

from monitoring_files import DASHBOARDS, DIRECTORY, load, panel_queries, rules_of
from node import REPOSITORY
from prometheus_server import promtool

RULES = rules_of(load("alerts.yml"))
ALERTS = {rule["alert"] for rule in RULES}
SUFFIXES = {"histogram": ["_bucket", "_sum", "_count"], "summary": ["", "_sum", "_count"]}


def documented_metrics():
    """Maps each series name in the reference to its labels."""
    reference = (REPOSITORY / "docs/reference/metrics.md").read_text()
    found = {"up": set(), "ALERTS": {"alertname", "alertstate"}}
    for name, kind, labels in re.findall(r"^\| `(\w+)` \| (\w+) \|(.*?)\|", reference, re.M):
        for suffix in SUFFIXES.get(kind, [""]):
            found[name + suffix] = set(re.findall(r"\w+", labels)) | ({"le"} if suffix == "_bucket" else set())
    return found


def test_queries_use_documented_metrics_and_labels():
    documented = documented_metrics()
    for query in [rule["expr"] for rule in RULES] + [query for _, query, _ in panel_queries()]:
        names = set(re.findall(r"\b(?:(?:waggle|vectorizer|process)_\w+|up\b|ALERTS)", query))
        assert names and names <= documented.keys(), query
        matched = re.findall(r'(\w+)(?:=|!=|=~|!~)"', query)
        grouped = re.findall(r"\w+", " ".join(re.findall(r"\bby \((.*?)\)", query)))
        known = {"job", "instance", "cluster"}.union(*(documented[name] for name in names))
        assert {*matched, *grouped} <= known, query


def test_every_alert_has_a_runbook():
    for rule in RULES:
        page, anchor = rule["annotations"]["runbook"].split("#")
        headings = re.findall(r"^## (.*)", (REPOSITORY / page).read_text(), re.M)
        assert anchor in [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings], rule


def test_the_manual_lists_every_alert_with_its_severity_and_runbook():
    page = (REPOSITORY / "docs/reference/alerts.md").read_text()
    listed = re.findall(r"^\| \[`(Waggle\w+)`\]\((.*?)\) \| (\w+) \|", page, re.M)
    assert [(name, link.replace("..", "docs"), severity) for name, link, severity in listed] == [
        (rule["alert"], rule["annotations"]["runbook"], rule["labels"]["severity"]) for rule in RULES
    ]


def test_every_alert_has_a_firing_and_a_silent_case():
    cases = [case for test in load("alerts_test.yml")["tests"] for case in test["alert_rule_test"]]
    assert {case["alertname"] for case in cases if case["exp_alerts"]} == ALERTS
    assert {case["alertname"] for case in cases if not case["exp_alerts"]} == ALERTS


@pytest.mark.parametrize("name", ["node", "cluster", "tenants"])
def test_panels_follow_the_variables_of_their_dashboard(name):
    variables = {variable["name"]: variable for variable in DASHBOARDS[name]["templating"]["list"]}
    assert variables["datasource"]["type"] == "datasource"
    panels = DASHBOARDS[name]["panels"]
    assert len({panel["id"] for panel in panels}) == len(panels)
    for panel in (panel for panel in panels if panel["type"] != "row"):
        assert panel["datasource"]["uid"] == "${datasource}" and panel["targets"], panel["title"]
        for target in panel["targets"]:
            assert {"cluster"} <= set(re.findall(r"\$(\w+)", target["expr"])) <= {*variables, "__rate_interval"}


@pytest.mark.full
def test_rules_pass_their_unit_tests():
    assert "SUCCESS" in promtool("test", "rules", DIRECTORY / "alerts_test.yml")


@pytest.mark.full
def test_the_example_configuration_is_valid(tmp_path):
    for name in ("prometheus.yml", "alerts.yml"):
        (tmp_path / name).write_text((DIRECTORY / name).read_text())
    (tmp_path / "waggle-scrape-token").write_text("a token")
    assert f"{len(RULES)} rules found" in promtool("check", "config", "--lint-fatal", tmp_path / "prometheus.yml")
