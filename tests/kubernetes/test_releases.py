"""The chart and the manifests on a real control plane, with real nodes as their pods. Needs root."""

import base64
import concurrent.futures
import contextlib
import ctypes
import itertools
import json
import random
import re
import ssl
import threading

import pytest
import yaml

import s3_server
from client import Client, Disconnected
from control_plane import ControlPlane, Shell, create_certificate, over_tls
from debian_root import wait_until
from kubelet import Kubelet
from machines import NEW_NETWORK, Network
from mock_hub import EXAMPLE, SERVICE_KEY
from node import built
from page_sections import blocks
from sandboxes import Mount, Process, Sandbox, log_in

pytestmark = [pytest.mark.full, pytest.mark.timeout(2400)]

PAGE = "docs/operations/kubernetes.md"
UPGRADE = "helm upgrade waggle deploy/helm/waggle --reset-then-reuse-values"
ACME = "11111111-1111-4111-8111-111111111111"
ACME_KEY = "hh_test_00000000000000000000000000000001"


@pytest.fixture(scope="module")
def plane(tmp_path_factory):
    with contextlib.closing(ControlPlane(tmp_path_factory.mktemp("plane"))) as started:
        started.start()
        yield started


class Site:
    """A namespace with a kubelet, an operator's shell and a machine for clients and mocks."""

    def __init__(self, plane, namespace, machines, directory):
        self.outside, *rest = machines
        self.kubelet = Kubelet(plane, namespace, rest, directory)
        self.shell = Shell(plane, directory, namespace)
        (self.ctl_function,) = re.findall(r"^ctl\(\).*\n", blocks(PAGE, "Install")[1], re.M)
        self.shell.functions = self.kubelet.kubectl_function() + self.ctl_function

    def follow(self, heading, block=0):
        return self.shell.run(blocks(PAGE, heading)[block])

    def wait_for(self, condition):
        def holds():
            assert not self.kubelet.errors
            return condition()

        return wait_until(holds, lambda: "timed out", 300)

    def secret(self):
        return {key: base64.b64decode(text).decode() for key, text in self.shell.get("secret waggle")["data"].items()}

    def pods(self):
        return {pod["metadata"]["name"]: pod for pod in self.shell.get("pods")["items"]}

    def pod_ids(self):
        return {pod["metadata"]["uid"] for pod in self.pods().values()}

    def images(self):
        return {pod["spec"]["containers"][0]["image"] for pod in self.pods().values()}

    def root_at(self, pod):
        return log_in(self.outside, self.pods()[pod]["status"]["podIP"], self.secret()["root-password"])

    def wait_for_members(self, count):
        """Every pod must see the same, complete cluster."""
        names = [f"waggle-{number}" for number in range(count)]
        for client in map(self.root_at, names):

            def is_complete(client=client):
                answer = client.get("/cluster/nodes")
                members = answer.json()["nodes"] if answer.status == 200 else []
                return sorted((m["name"], m["status"]) for m in members) == [(name, "active") for name in names]

            self.wait_for(is_complete)

    def groups_of(self, pod):
        root = self.root_at(pod)
        (number,) = (member["id"] for member in root.ok("GET", "/cluster/nodes")["nodes"] if member["name"] == pod)
        replicas = root.ok("GET", "/cluster/shard-distribution")["shard_to_node"]
        return {replica["shard_id"] for replica in replicas if replica["node_id"] == number}


@pytest.fixture
def site(plane, request, tmp_path):
    with Network(9) as network:
        site = Site(plane, request.param, network.machines, tmp_path)
        with contextlib.closing(site.kubelet):
            yield site
            print(site.kubelet.report())
        assert not site.kubelet.errors


def in_namespace(name):
    return pytest.mark.parametrize("site", [name], indirect=True)


class Writer:
    """Writes numbered points through the Service's endpoints, and remembers which were acknowledged."""

    def __init__(self, site, key):
        self._site, self._headers = site, {"X-API-Key": key}
        self._acknowledged = set()
        self._stop = threading.Event()
        self._pool = concurrent.futures.ThreadPoolExecutor(1)
        self._writing = self._pool.submit(self._write)

    def close(self):
        self._stop.set()
        self._pool.shutdown()
        self._writing.result()

    def assert_nothing_is_lost(self):
        """Also shows that writes still succeed."""
        before = len(self._acknowledged)
        self._site.wait_for(lambda: len(self._acknowledged) > before + 5 or self._writing.done())
        assert not self._writing.done(), self._writing.exception()
        expected = self._acknowledged.copy()
        for client in self._clients():
            found, cursor = set(), ""
            while cursor is not None:
                page = self._site.wait_for(lambda client=client, cursor=cursor: self._page(client, cursor))
                found |= {point["payload"]["number"] for point in page["vectors"]}
                cursor = page.get("next_cursor")
            assert expected - found == set()

    def _page(self, client, cursor):
        answer = client.get("/collections/log/vectors?limit=1000" + (cursor and f"&cursor={cursor}"))
        assert answer.status in (200, 503), answer
        return answer.status == 200 and answer.json()

    def _clients(self):
        return [
            Client(ports["api"], host=found["addresses"][0], headers=self._headers, connect=self._site.outside.connect)
            for found, ports in self._site.kubelet.ready_endpoints("waggle")
        ]

    def _write(self):
        numbers = itertools.count()
        while not self._stop.wait(0.2):
            clients = self._clients()
            for client in random.sample(clients, len(clients)):
                number = next(numbers)
                point = {"id": f"p{number}", "vector": [1, number], "payload": {"number": number}}
                with contextlib.suppress(Disconnected), contextlib.closing(client):
                    if client.put("/collections/log/points", {"points": [point]}).status == 200:
                        self._acknowledged.add(number)


def start_writer(site, keys_output):
    (key,) = re.findall(r"\bwk_\w+_[\w-]+", keys_output)
    # Its shards are in several replication groups.
    collection = {"name": "log", "dimension": 2, "sharding": {"shard_count": 4}}
    assert site.root_at("waggle-0").post("/collections", collection).status in (200, 201)
    return contextlib.closing(Writer(site, key))


@in_namespace("waggle")
def test_the_life_of_a_release_as_the_manual_describes_it(site):
    site.follow("Install")
    site.wait_for_members(3)
    secret = site.secret()
    with start_writer(site, site.follow("Install", 1)) as writer:
        writer.assert_nothing_is_lost()

        for block, tag in enumerate(["v2", "v1"]):
            before = site.pod_ids()
            site.follow("Upgrade and roll back", block)
            assert site.images() == {f"registry.example.com/waggle:{tag}"}
            assert not site.pod_ids() & before
            assert site.secret() == secret
            writer.assert_nothing_is_lost()

        before = site.pod_ids()
        site.follow("Add a node")
        site.wait_for_members(4)
        assert site.pod_ids() > before
        assert len(site.groups_of("waggle-3")) > 1
        writer.assert_nothing_is_lost()

        volume = site.shell.get("pvc data-waggle-0")["metadata"]["uid"]
        site.follow("Replace a lost volume")
        assert site.shell.get("pvc data-waggle-0")["metadata"]["uid"] != volume
        site.wait_for_members(4)
        assert len(site.groups_of("waggle-0")) > 1
        writer.assert_nothing_is_lost()

        with pytest.raises(AssertionError, match="replicas would drop from 4 to 3"):
            site.shell.run(f"{UPGRADE} --set replicas=3")
        site.follow("Remove a node")
        site.wait_for_members(3)
        writer.assert_nothing_is_lost()

        site.follow("Uninstall")
        site.wait_for(lambda: not site.pods())
        site.shell.run(blocks(PAGE, "Install")[0].splitlines()[-1])
        assert site.secret() == secret
        writer.assert_nothing_is_lost()

    # No container failed a probe, crashed or needed SIGKILL.
    assert {tuple(worker.exit_statuses) for worker in site.kubelet.workers.values()} == {(), (0,)}


@in_namespace("mistyped")
def test_a_bad_configuration_stops_at_one_pod_and_is_rolled_back(site):
    site.shell.create_restricted_namespace()
    site.shell.run("helm install waggle deploy/helm/waggle --set minReadySeconds=0 --wait")
    site.wait_for_members(3)
    with start_writer(site, site.follow("Install", 1)) as writer:
        before = site.pod_ids()
        site.shell.run(f"{UPGRADE} --set config.logging.levle=debug")
        workers = site.kubelet.workers
        (failed,) = site.wait_for(lambda: [w for w in list(workers.values()) if w.exit_statuses[:2] == [78, 78]])
        assert "did you mean logging.level?" in failed.log.read_text()
        writer.assert_nothing_is_lost()

        site.follow("Upgrade and roll back", 1)
        site.wait_for_members(3)
        assert len(site.pod_ids() & before) == 2
        writer.assert_nothing_is_lost()


@in_namespace("plain")
def test_the_plain_manifests_form_a_cluster_that_allows_one_eviction(site, plane):
    site.shell.create_restricted_namespace()
    site.follow("Without Helm")
    site.wait_for_members(3)
    assert site.images() == {"registry.example.com/waggle:v1"}
    site.shell.run("kubectl apply --kustomize deploy/kubernetes --dry-run=server")

    def evict(pod):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        return plane.request("POST", f"/api/v1/namespaces/plain/pods/{pod}/eviction", eviction).status

    site.wait_for(lambda: site.shell.get("pdb waggle")["status"]["disruptionsAllowed"] == 1)
    assert [evict("waggle-0"), evict("waggle-1")] == [201, 429]

    # The admission that let these pods in refuses one that is a little less confined.
    pod = {"metadata": {"name": "lax"}, "spec": site.pods()["waggle-2"]["spec"]}
    pod["spec"]["containers"][0]["securityContext"]["allowPrivilegeEscalation"] = True
    refusal = plane.request("POST", "/api/v1/namespaces/plain/pods?dryRun=All", pod)
    assert refusal.status == 403
    assert "violates PodSecurity" in refusal.text


@in_namespace("single")
def test_one_encrypted_node_with_local_tenants_and_an_existing_secret(site):
    site.shell.create_restricted_namespace()
    create_secret = "\n".join(blocks(PAGE, "Without Helm")[0].splitlines()[:2])
    site.shell.run(create_secret.replace("generic waggle", "generic mine"))
    notes = site.shell.run("""
        kubectl create secret generic master --from-literal=key=$(openssl rand -hex 32)
        helm install waggle deploy/helm/waggle --wait --set replicas=1,minReadySeconds=0,localTenants=true \
          --set existingSecret=mine --set-json 'secretFiles={"master.key": {"secret": "master", "key": "key"}}' \
          --set-json 'config.tenancy.encryption={"enabled": true, "key_file": "/run/waggle/secrets/master.key"}'
    """)
    assert "waggle" not in {secret["metadata"]["name"] for secret in site.shell.get("secrets")["items"]}
    _, members, password = map(site.shell.run, re.findall(r"^  (kubectl .*)", notes, re.M))
    assert "waggle-0.waggle-peers.single.svc.cluster.local" in members

    root = log_in(site.outside, site.pods()["waggle-0"]["status"]["podIP"], password)
    assert root.ok("GET", "/cluster/encryption")["enabled"]
    site.shell.run(f"ctl keys create tenant --tenant {ACME} --permission ADMIN")


class TlsBucket(s3_server.S3Server):
    """The S3 mock on `machine`. A node uses plain HTTP only on its own loopback."""

    def __init__(self, machine, certificate, key):
        def listen():
            # A socket stays in the network of the thread that made it.
            with open(f"/run/netns/{machine.name}", "rb") as network:
                assert ctypes.CDLL(None).setns(network.fileno(), NEW_NETWORK) == 0
            s3_server.S3Server.__init__(self, machine.address)

        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            thread.submit(listen).result()
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, key)
        accept = self._http.socket.accept

        def accept_tls():
            connection, address = accept()
            return context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), address

        self._http.get_request = accept_tls


def start_hub(machine, certificate, key, log):
    files = {"mock-hub": built("tools/mock-hub/mock-hub"), "seed": EXAMPLE, "crt": certificate, "key": key}
    sandbox = Sandbox(machine, 0, 0, mounts=[Mount(path, f"/hub/{name}", True) for name, path in files.items()])
    options = ["--seed-file=/hub/seed", "--tls-cert=/hub/crt", "--tls-key=/hub/key", f"--service-key={SERVICE_KEY}"]
    return Process(sandbox, ["/hub/mock-hub", f"--listen={machine.address}:8443", *options], log)


@in_namespace("example")
def test_the_example_values_serve_hivehub_tenants_over_tls_with_backups(site, tmp_path):
    name, certificate, key = "waggle.example.svc", tmp_path / "tls.crt", tmp_path / "tls.key"
    create_certificate(certificate, key, f"DNS:{name},DNS:mocks.test")
    site.kubelet.more_hosts["mocks.test"] = site.outside.address
    with contextlib.ExitStack() as stack:
        stack.callback(start_hub(site.outside, certificate, key, tmp_path / "hub.log").kill)
        bucket = stack.enter_context(TlsBucket(site.outside, certificate, key))

        values = yaml.safe_load(blocks(PAGE, "Configure", "yaml")[0])
        values["hivehub"]["url"] = "https://mocks.test:8443"
        s3 = {"endpoint": f"https://mocks.test:{bucket.port}", "bucket": s3_server.BUCKET, "region": s3_server.REGION}
        values["backup"]["s3"] |= s3
        # There is no Prometheus Operator here.
        del values["serviceMonitor"], values["prometheusRule"]
        values["secretFiles"]["ca.crt"] = {"secret": "waggle-tls", "key": "tls.crt"}
        values["secretEnv"] = {"SSL_CERT_FILE": {"secret": "trust", "key": "path"}}
        (tmp_path / "values.json").write_text(json.dumps(values | {"minReadySeconds": 0}))
        claim = {"accessModes": ["ReadWriteMany"], "resources": {"requests": {"storage": "1Gi"}}}
        site.shell.create_restricted_namespace()
        claims = "/api/v1/namespaces/example/persistentvolumeclaims"
        claim = site.kubelet.plane.call("POST", claims, {"metadata": {"name": "waggle-backups"}, "spec": claim})
        site.shell.run(f"""
            kubectl create secret tls waggle-tls --cert ~/tls.crt --key ~/tls.key
            kubectl create secret generic trust --from-literal=path=/run/waggle/secrets/ca.crt
            kubectl create secret generic hivehub --from-literal=service-api-key={SERVICE_KEY}
            kubectl create secret generic s3 --from-literal=access-key-id={s3_server.KEY_ID} \
              --from-literal=secret-access-key={s3_server.SECRET}
            openssl genpkey -algorithm ed25519 -out ~/audit.pem
            kubectl create secret generic waggle-audit --from-file ~/audit.pem
            helm install waggle deploy/helm/waggle --values ~/values.json --wait
        """)

        endpoint, ports = site.wait_for(lambda: site.kubelet.ready_endpoints("waggle"))[0]
        host, connect = endpoint["addresses"][0], over_tls(site.outside.connect, certificate, name)

        def client(port, token):
            return Client(ports[port], host=host, connect=connect, headers={"Authorization": f"Bearer {token}"})

        client("api", ACME_KEY).ok("PUT", "/collections/docs/points", {"points": [{"id": 1, "vector": [1, 0]}]})
        assert client("qdrant", ACME_KEY).ok("POST", "/collections/docs/points/count", {})["result"]["count"] == 1
        grpc = ssl.create_default_context(cafile=certificate)
        grpc.set_alpn_protocols(["h2"])
        with grpc.wrap_socket(site.outside.connect((host, ports["qdrant-grpc"]), 60), server_hostname=name) as wire:
            assert wire.selected_alpn_protocol() == "h2"

        assert Client(ports["api"], host=host, connect=connect).get("/metrics").status == 401
        metrics = client("api", site.secret()["scrape-token"]).get("/metrics").text
        assert float(re.search(r"^waggle_memory_budget_bytes (\S+)$", metrics, re.M)[1]) == 8 << 30

        ctl = f"ctl --endpoint https://{name}:15002 --ca-cert /run/waggle/secrets/ca.crt"
        site.shell.run(f"{ctl} backup --user {ACME} create daily; {ctl} cluster backup create")
        site.wait_for(lambda: [path for path in list(bucket.objects) if ACME in path])
        volume = site.kubelet.claims / claim["metadata"]["uid"]
        assert list(volume.glob("tenants/**/*.backup.gz"))
        assert list(volume.glob("cluster/*/*"))
