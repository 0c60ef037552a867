"""What Helm renders from the chart, and what it refuses."""

import json
import subprocess
import sys

import pytest
import yaml

from debian_root import run
from node import REPOSITORY, built
from orchestrators import program
from page_sections import blocks

pytestmark = pytest.mark.full

CHART = REPOSITORY / "deploy/helm/waggle"
EXAMPLE = yaml.safe_load(blocks("docs/operations/kubernetes.md", "Configure", "yaml")[0])


@pytest.fixture
def environment(tmp_path):
    return {"PATH": str(program("helm").parent), "HOME": str(tmp_path)}


@pytest.fixture
def template(environment):
    def call(values, release="waggle", chart=CHART):
        command = ["helm", "template", release, chart, "--namespace", "apps", "--values", "-"]
        text = json.dumps(values)
        return subprocess.run(command, input=text, env=environment, capture_output=True, text=True, check=False)

    return call


@pytest.fixture
def render(template):
    def call(*arguments):
        """The objects by kind and name."""
        done = template(*arguments)
        assert done.returncode == 0, done.stderr
        return {f"{found['kind']}/{found['metadata']['name']}": found for found in yaml.safe_load_all(done.stdout)}

    return call


def pod_of(objects):
    return objects["StatefulSet/waggle"]["spec"]["template"]


def config_of(objects):
    return yaml.safe_load(objects["ConfigMap/waggle"]["data"]["waggled.yml"])


def test_the_plain_manifests_are_current(environment):
    generated = run(sys.executable, REPOSITORY / "deploy/kubernetes/generate.py", env=environment)
    assert generated == (REPOSITORY / "deploy/kubernetes/waggle.yaml").read_text()


def test_the_packaged_chart_passes_lint_and_has_the_alerts(environment, render, tmp_path):
    run("helm", "package", CHART, "--destination", tmp_path, env=environment)
    (package,) = tmp_path.glob("waggle-*.tgz")
    run("helm", "lint", "--strict", package, env=environment)
    rules = render(EXAMPLE, "waggle", package)["PrometheusRule/waggle"]["spec"]
    assert rules == yaml.safe_load((REPOSITORY / "deploy/monitoring/alerts.yml").read_text())


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"replicaCount": 3}, "replicaCount"),
        ({"backup": {"s3": {"secretAccessKey": "x"}}}, "secretAccessKey"),
        ({"replicas": 0}, "replicas"),
        ({"resources": {"limits": {"memory": "2G"}}}, "memory"),
        ({"resources": {"limits": None}}, "limits"),
        ({"image": {"tag": "v1\n  command: [sh]"}}, "tag"),
        ({"secretFiles": {"../$(POD_NAME)": {"secret": "a", "key": "b"}}}, "POD_NAME"),
        ({"hivehub": {"url": "https://hub.test/${WAGGLE_AUTH__JWT_SECRET}"}}, "url"),
        ({"hivehub": {"protocol": "grpc"}}, "protocol"),
        ({"hivehub": {"enabled": True}}, "needs hivehub.existingSecret"),
        ({"hivehub": {"enabled": True, "existingSecret": "a"}, "localTenants": True}, "exclude each other"),
        ({"backup": {"s3": {"bucket": "a"}}}, "needs backup.s3.endpoint"),
        ({"backup": {"s3": {"endpoint": "https://s3.test", "existingSecret": "a"}}}, "needs backup.s3.bucket"),
        ({"backup": {"s3": {"endpoint": "https://s3.test", "bucket": "a"}}}, "needs backup.s3.existingSecret"),
        ({"config": {"server": {"port": 80}}}, "config.server.port is set by the chart"),
        ({"config": {"server": "none"}}, "config.server is set by the chart"),
        ({"config": {"cluster": {"peers": ["a:1"]}}}, "config.cluster.peers is set by the chart"),
        ({"config": {"server.port": 80}}, "without dots"),
        ({"secretEnv": {"POD_NAME": {"secret": "a", "key": "b"}}}, "secretEnv.POD_NAME is set by the chart"),
        ({"secretFiles": {"root-password": {"secret": "a", "key": "b"}}}, "choose another name"),
        ({"embedder": {"model": "$(POD_NAME)/a"}}, "model"),
        ({"embedder": {"provider": "bm25"}}, "provider"),
        ({"embedder": {"enabled": True}, "config": {"embedding": {"providers_file": "a"}}}, "is set by the chart"),
        ({"podLabels": {"app.kubernetes.io/name": "a"}}, "app.kubernetes.io/name is set by the chart"),
    ],
)
def test_bad_values_are_refused(template, values, message):
    done = template(values)
    assert done.returncode != 0
    assert message in done.stderr


@pytest.mark.parametrize("release", ["1st", "a.b", "x" * 50])
def test_a_release_name_that_cannot_name_the_objects_is_refused(template, release):
    assert "cannot name a StatefulSet" in template({}, release).stderr


@pytest.mark.parametrize(
    "text", ['"}\n---\nkind: Pod\n', "a\nb\u2028hostPID: true", "{{ fail 1 }} $(id) `id` # '", "no", "007"]
)
def test_free_text_stays_data(render, text):
    pairs = {"note": text, f"key {text}": "value"}
    values = EXAMPLE | {
        "podAnnotations": pairs,
        "podLabels": pairs,
        "nodeSelector": pairs,
        "tolerations": [pairs],
        "service": {"annotations": pairs},
        "config": {"hub": {"service_name": text}},
    }
    objects = render(values)
    assert objects.keys() == render(EXAMPLE).keys()
    pod = pod_of(objects)
    assert pod["spec"].keys() - pod_of(render(EXAMPLE))["spec"].keys() == {"nodeSelector", "tolerations"}
    assert (pod["spec"]["nodeSelector"], pod["spec"]["tolerations"]) == (pairs, [pairs])
    assert pod["metadata"]["annotations"].items() > pairs.items() < pod["metadata"]["labels"].items()
    assert objects["Service/waggle"]["metadata"]["annotations"] == pairs
    assert config_of(objects)["hub"]["service_name"] == text


def test_the_node_reads_free_form_settings(render, tmp_path):
    config = {
        "limits": {"shard_split_points": 20_000_000},
        "logging": {"format": "text", "level": "off"},
        "tenancy": {"memory_budget_mb": 0},
        "durability": {"fsync": False},
    }
    for name, text in render({"config": config})["ConfigMap/waggle"]["data"].items():
        (tmp_path / name).write_text(text)
    variables = {"POD_NAME": "waggle-0", "POD_NAMESPACE": "apps", "WAGGLE_CLUSTER__JOIN_SECRET": "s" * 32}
    command = [built("tools/waggled/waggled"), "--config", tmp_path / "waggled.yml", "--data-dir", tmp_path]
    effective = yaml.safe_load(run(*command, "--check-config", env=variables))
    for section, keys in config.items():
        assert {key: effective[f"{section}.{key}"] for key in keys} == keys


def test_the_hub_protocol_is_left_to_the_node_unless_it_is_named(render):
    hub = {"enabled": True, "existingSecret": "a"}
    assert "protocol" not in config_of(render({"hivehub": hub}))["hub"]
    for values in ({"hivehub": hub | {"protocol": "sdk"}}, {"hivehub": hub, "config": {"hub": {"protocol": "sdk"}}}):
        assert config_of(render(values))["hub"]["protocol"] == "sdk"


def test_only_a_change_of_the_configuration_changes_the_pod(render):
    pod = pod_of(render({}))
    assert pod_of(render({"replicas": 5})) == pod
    assert pod_of(render({"config": {"logging": {"level": "debug"}}})) != pod


def test_without_clients_the_network_policy_admits_only_the_nodes(render):
    objects = render({"networkPolicy": {"clients": []}, "qdrant": {"grpc": True}, "bolt": {"enabled": True}})
    nodes = [{"podSelector": {"matchLabels": pod_of(objects)["metadata"]["labels"]}}]
    rules = objects["NetworkPolicy/waggle"]["spec"]["ingress"]
    admitted = {port["port"]: rule["from"] for rule in rules for port in rule["ports"]}
    assert admitted == {15002: nodes, 15003: nodes, 6334: nodes, 7687: nodes}


def test_the_service_monitor_selects_each_pod_once_with_the_scrape_token(render):
    objects = render(EXAMPLE)
    monitor = objects["ServiceMonitor/waggle"]["spec"]
    wanted = monitor["selector"]["matchLabels"].items()
    services = [found for name, found in objects.items() if name.startswith("Service/")]
    (service,) = (found for found in services if found["metadata"]["labels"].items() >= wanted)
    (endpoint,) = monitor["endpoints"]
    assert service["spec"]["publishNotReadyAddresses"]
    assert endpoint["port"] in {port["name"] for port in service["spec"]["ports"]}
    credentials = endpoint["authorization"]["credentials"]
    assert credentials["key"] in objects[f"Secret/{credentials['name']}"]["data"]
    assert (endpoint["scheme"], endpoint["tlsConfig"]) == ("https", {"serverName": "waggle.apps.svc"})
    labels = {rule["targetLabel"]: rule.get("replacement") for rule in endpoint["relabelings"]}
    assert (labels["job"], labels["cluster"]) == ("waggle", "apps/waggle")


def selects(labels, pod):
    return labels.items() <= pod["metadata"]["labels"].items()


def test_only_the_nodes_reach_the_embedder_and_they_have_its_key(render):
    assert not [name for name in render({}) if "embedder" in name]
    objects = render(yaml.safe_load(blocks("docs/operations/embedder.md", "Run it on Kubernetes", "yaml")[0]))
    node, embedder = pod_of(objects), objects["Deployment/waggle-embedder"]["spec"]["template"]
    policy = objects["NetworkPolicy/waggle-embedder"]["spec"]
    ((client,),) = (rule["from"] for rule in policy["ingress"])
    for labels in (objects["Service/waggle-embedder"]["spec"]["selector"], policy["podSelector"]["matchLabels"]):
        assert selects(labels, embedder) and not selects(labels, node)
    for labels in (objects["Service/waggle"]["spec"]["selector"], client["podSelector"]["matchLabels"]):
        assert selects(labels, node) and not selects(labels, embedder)

    key = [{"key": "embedder-key", "path": "embedder-key"}]
    assert "embedder-key" in objects["Secret/waggle"]["data"]
    assert [volume["secret"]["items"] for volume in embedder["spec"]["volumes"] if "secret" in volume] == [key]
    assert "/mnt/secrets/embedder-key" in node["spec"]["initContainers"][0]["args"]


def test_the_node_accepts_the_providers_of_the_embedder(render, tmp_path):
    other = {"name": "other", "url": "http://127.0.0.1:1/v1/embeddings", "model": "m", "dimension": 3}
    objects = render({"embedder": {"enabled": True, "otherProviders": [other]}})
    assert pod_of(objects) != pod_of(render({"embedder": {"enabled": True}}))
    assert config_of(objects)["embedding"] == {"providers_file": "/etc/waggle/providers.json"}
    text = objects["ConfigMap/waggle"]["data"]["providers.json"]
    shipped = (REPOSITORY / "tools/embedder/providers.json").read_text()
    expected = json.loads(shipped.replace("127.0.0.1", "waggle-embedder.apps.svc.cluster.local"))
    key = {"api_key_file": "/run/waggle/secrets/embedder-key"}
    assert json.loads(text) == [*(provider | key for provider in expected), other]

    (tmp_path / "embedder-key").write_text("sesame")
    (tmp_path / "embedder-key").chmod(0o600)
    (tmp_path / "providers.json").write_text(text.replace("/run/waggle/secrets", str(tmp_path)))
    setting = f"embedding.providers_file={tmp_path}/providers.json"
    run(built("tools/waggled/waggled"), "--set", setting, "--data-dir", tmp_path, "--check-config")


def test_the_embedder_gets_the_revision_and_the_nodes_the_name(render):
    objects = render({"embedder": {"enabled": True, "model": "a/b@v1", "reranker": ""}})
    (container,) = objects["Deployment/waggle-embedder"]["spec"]["template"]["spec"]["containers"]
    assert {"--model=a/b@v1", "--no-reranker"} <= set(container["args"])
    assert [each["model"] for each in json.loads(objects["ConfigMap/waggle"]["data"]["providers.json"])] == ["a/b"]


def test_each_installation_gets_secrets_of_its_own(render):
    values = [value for _ in range(2) for value in render({})["Secret/waggle"]["data"].values()]
    assert len(set(values)) == 8


def test_the_service_can_keep_client_addresses(render, template):
    def policy(**service):
        return render({"service": service})["Service/waggle"]["spec"].get("externalTrafficPolicy")

    assert policy(type="LoadBalancer") is None
    assert policy(type="LoadBalancer", externalTrafficPolicy="Local") == "Local"
    for wrong in ({"externalTrafficPolicy": "Local"}, {"type": "NodePort", "externalTrafficPolicy": "local"}):
        refused = template({"service": wrong})
        assert refused.returncode != 0 and "externalTrafficPolicy" in refused.stderr
