"""What can be checked of the chart and the plain manifests without Helm."""

import json
import runpy

import jsonschema
import pytest
import yaml

from debian_root import run
from node import REPOSITORY, built

CHART = REPOSITORY / "deploy/helm/waggle"
MANIFEST = REPOSITORY / "deploy/kubernetes/waggle.yaml"
OBJECTS = {found["kind"]: found for found in yaml.safe_load_all(MANIFEST.read_text())}


def test_the_manifests_were_generated_from_this_chart():
    header = runpy.run_path(str(MANIFEST.with_name("generate.py")))["header"]()
    remedy = "run build/venv/bin/python deploy/kubernetes/generate.py >deploy/kubernetes/waggle.yaml"
    assert MANIFEST.read_text().startswith(header), remedy
    assert "Secret" not in OBJECTS


def test_the_default_values_match_the_schema():
    schema = json.loads((CHART / "values.schema.json").read_text())
    jsonschema.validate(yaml.safe_load((CHART / "values.yaml").read_text()), schema)


@pytest.mark.parametrize("zone", ["eu-west-1a", ""])
def test_the_node_accepts_the_configuration_and_the_variables(tmp_path, zone):
    for name, text in OBJECTS["ConfigMap"]["data"].items():
        (tmp_path / name).write_text(text)
    (container,) = OBJECTS["StatefulSet"]["spec"]["template"]["spec"]["containers"]
    variables = {variable["name"]: "0123456789abcdef" * 4 for variable in container["env"]}
    variables |= {"POD_NAME": "waggle-2", "POD_NAMESPACE": "apps", "POD_TOPOLOGY_ZONE": zone}
    command = [built("tools/waggled/waggled"), "--config", tmp_path / "waggled.yml", "--data-dir", tmp_path]
    effective = yaml.safe_load(run(*command, "--check-config", env=variables))
    address = "waggle-2.waggle-peers.apps.svc.cluster.local:15003"
    assert effective["cluster.advertise"] == effective["cluster.peers"][2] == address
    assert effective["cluster.zone"] == zone
