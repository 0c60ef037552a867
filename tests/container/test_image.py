"""The image and the Compose files, run as docs/operations/containers.md says. Needs root and a Debian mirror."""

import contextlib
import json
import pathlib
import shlex
import shutil

import pytest

from client import Client, Disconnected
from compose_project import Project, resolve
from debian_root import run
from machines import Network
from node import REPOSITORY
from page_sections import blocks
from sandboxes import log_in
from unpacked_image import Container, Image

# With a cold compiler cache, a fixture compiles the whole product.
pytestmark = [pytest.mark.full, pytest.mark.timeout(3600)]

PAGE = "docs/operations/containers.md"


@pytest.fixture(scope="module")
def image(tmp_path_factory):
    bundle = tmp_path_factory.mktemp("image") / "bundle"
    yield Image(bundle)
    shutil.rmtree(bundle)


@pytest.fixture
def machines():
    with Network(5) as network:
        yield network.machines


@pytest.fixture
def checkout(tmp_path):
    """A copy of deploy/container, without the developer's own secrets."""
    for folder in ("deploy/container", "deploy/monitoring"):
        shutil.copytree(REPOSITORY / folder, tmp_path / folder, ignore=shutil.ignore_patterns(".env"))
    run("chmod", "-R", "a+rX", tmp_path / "deploy")
    return tmp_path / "deploy/container"


@contextlib.contextmanager
def composed(heading, checkout, image, machines):
    """Follows the page up to the end of this section. Yields the project and the root password."""
    top = checkout.parents[1]
    run("bash", "-euc", blocks(PAGE, "Create the secrets")[0], cwd=top)
    variables = dict(line.split("=") for line in (checkout / ".env").read_text().splitlines())
    words = shlex.split(blocks(PAGE, heading)[0])
    assert words[:2] + words[-3:] == ["docker", "compose", "up", "--detach", "--wait"]
    model = resolve(checkout, *words[2:-3])
    published = [port for service in model["services"].values() for port in service["ports"]]
    assert {port["host_ip"] for port in published} == {"127.0.0.1"}
    assert len({port["published"] for port in published}) == len(published)
    with contextlib.closing(Project(model, variables, image, machines, top)) as project:
        for name in model["services"]:
            project.start(name)
        project.wait_until_healthy()
        yield project, variables["ROOT_PASSWORD"]


def write_and_search(machine, checkout):
    """No port is published, so the page's commands run on the node's machine."""
    (checkout / ".curlrc").write_text("fail-with-body\n")
    environment = {"PATH": "/usr/sbin:/usr/bin", "HOME": str(checkout)}
    script = blocks(PAGE, "Write and search")[0]
    output = run(*machine.prefix, "bash", "-euo", "pipefail", "-c", script, cwd=checkout, env=environment)
    assert '"id":"east"' in output[output.rindex('"results"') :]


def nearest(client):
    found = client.ok("POST", "/collections/compass/search", {"vector": [0.1, 0.9], "limit": 1})
    return found["results"][0]["id"]


def test_the_image_serves_unprivileged_on_a_read_only_root(image, machines, tmp_path):
    host, outside = machines[:2]
    sandbox = image.sandbox(host)
    (target,) = image.config["Volumes"]
    sandbox.mounts.append(image.volume(tmp_path / "volume", target))
    node = Container(sandbox, image.process["args"], tmp_path / "node.log", image.config["Healthcheck"])
    assert not node.is_healthy()
    with contextlib.closing(node):
        node.start()
        node.wait_for(node.is_healthy)
        status = pathlib.Path(f"/proc/{node.process.pid}/status").read_text()
        assert "Uid:\t10001\t10001\t10001\t10001\n" in status
        assert f"NSpid:\t{node.process.pid}\t1\n" in status
        assert "Read-only file system" in sandbox.run(["touch", "/var/tmp/file"]).stderr

        assert Client(15002, host=host.address, connect=outside.connect).get("/collections").status == 401
        password = (tmp_path / "volume/_node/.root_credentials").read_text().split("password: ")[1].strip()
        points = [{"id": "east", "vector": [1, 0]}, {"id": "north", "vector": [0, 1]}]
        log_in(outside, host.address, password).ok("PUT", "/collections/compass/points", {"points": points})
        assert node.process.stop(60) == 0
        assert not node.is_healthy()

        node.start()
        node.wait_for(node.is_healthy)
        assert nearest(log_in(outside, host.address, password)) == "north"
        (tmp_path / "volume/password").write_text(password)
        shutil.chown(tmp_path / "volume/password", sandbox.uid)
        listed = sandbox.run(["wagglectl", "--user", "root", "--password-file", "password", "collections", "list"])
        assert "compass" in listed.stdout, listed.stderr


def test_the_image_has_certificates_and_nothing_of_the_build(image):
    assert (image.root / "etc/ssl/certs/ca-certificates.crt").stat().st_size > 0
    leftovers = ["**/*.deb", "etc/apt/apt.conf.d/99*", "usr/bin/systemctl", "var/lib/waggle/*"]
    paths = run("find", image.root, "-printf", "%P\n").splitlines()
    assert [path for path in paths if any(map(pathlib.PurePath(path).match, leftovers))] == []


@pytest.mark.parametrize("file", ["compose.yaml", "compose.cluster.yaml"])
def test_compose_refuses_to_start_without_secrets(checkout, file):
    with pytest.raises(AssertionError, match=r"set it in \.env"):
        resolve(checkout, "--file", file)


def test_one_node_with_compose(checkout, image, machines):
    with composed("Start one node", checkout, image, machines) as (project, password):
        write_and_search(project.machines["waggle"], checkout)
        assert project.containers["waggle"].process.stop(60) == 0
        project.start("waggle")
        project.wait_until_healthy()
        assert nearest(log_in(machines[-1], project.machines["waggle"].address, password)) == "north"


def test_three_nodes_with_compose(checkout, image, machines):
    with composed("Start three nodes", checkout, image, machines) as (project, password):
        n1, n2, prometheus = (project.containers[name] for name in ("n1", "n2", "prometheus"))
        outside = machines[-1]
        root = log_in(outside, project.machines["n2"].address, password)

        def is_complete():
            answer = root.get("/cluster/nodes")
            members = answer.json()["nodes"] if answer.status == 200 else []
            return sorted((m["name"], m["status"]) for m in members) == [(n, "active") for n in ("n1", "n2", "n3")]

        n2.wait_for(is_complete)
        write_and_search(project.machines["n1"], checkout)

        monitor = Client(9090, host=project.machines["prometheus"].address, connect=outside.connect)

        def scrapes_all():
            with contextlib.suppress(Disconnected):
                answer = monitor.get('/api/v1/query?query=up{job="waggle",cluster="compose"}==1')
                return answer.status == 200 and len(answer.json()["data"]["result"]) == 3

        prometheus.wait_for(scrapes_all)
        assert "WaggleNodeDown" in json.dumps(monitor.ok("GET", "/api/v1/rules"))

        # The node that created the cluster returns empty, and must not create another.
        n1.process.kill()
        shutil.rmtree(project.volume("n1"))
        project.start("n1")
        project.wait_until_healthy()
        n2.wait_for(is_complete)
        assert nearest(log_in(outside, project.machines["n1"].address, password)) == "north"
