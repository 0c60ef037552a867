"""A rollout never has two pods down. The controllers are real; no node runs, and the test says which pods are ready."""

import time

import pytest

from control_plane import Shell
from debian_root import wait_until
from page_sections import blocks
from test_releases import PAGE, UPGRADE, plane  # noqa: F401

pytestmark = [pytest.mark.full, pytest.mark.timeout(2400)]

RELEASE_0_2 = "595121a"


def eventually(condition):
    return wait_until(condition, lambda: "timed out")


class Release:
    """Installed from the chart of release 0.2.0, with the image tag v1 and all pods ready."""

    def __init__(self, control_plane, directory, namespace):
        self.plane, self.shell = control_plane, Shell(control_plane, directory, namespace)
        self.path = f"/api/v1/namespaces/{namespace}"
        self.shell.create_restricted_namespace()
        self.shell.run(f"git archive {RELEASE_0_2} deploy | tar -x -C ~")
        self.shell.run("helm install waggle ~/deploy/helm/waggle --set minReadySeconds=0,image.tag=v1")
        self.wait_for("v1 v1 v1")
        for pod in range(3):
            self.report(pod, True, pod + 1)

    def tags(self):
        pods = self.plane.call("GET", f"{self.path}/pods")["items"]
        return " ".join(pod["spec"]["containers"][0]["image"].rpartition(":")[2] for pod in pods)

    def wait_for(self, tags):
        wait_until(lambda: self.tags() == tags, self.tags)

    def report(self, pod, ready, ready_pods=None):
        condition = {"type": "Ready", "status": str(ready), "lastTransitionTime": "2020-01-01T00:00:00Z"}
        status = {"phase": "Running", "conditions": [condition]}
        self.plane.call("PATCH", f"{self.path}/pods/waggle-{pod}/status", {"status": status})
        if ready_pods is not None:
            eventually(lambda: self.shell.get("sts waggle")["status"].get("readyReplicas") == ready_pods)

    def was_refused(self, pod):
        messages = (event["message"] for event in self.plane.call("GET", f"{self.path}/events")["items"])
        return any(f"waggle-{pod}" in message and "cost the quorum" in message for message in messages)


def test_helm_refuses_only_an_upgrade_that_would_stop_a_second_pod(plane, tmp_path):  # noqa: F811
    release = Release(plane, tmp_path, "refusing")
    release.report(0, False, 2)
    with pytest.raises(AssertionError, match="waggle-0 is not ready"):
        release.shell.run(f"{UPGRADE} --set image.tag=v2")
    assert release.tags() == "v1 v1 v1"

    release.report(0, True, 3)
    release.shell.run(f"{UPGRADE} --set image.tag=mistyped")
    release.wait_for("v1 v1 mistyped")
    release.shell.run(f"{UPGRADE} --set image.tag=v2")
    for pod, tags in [(2, "v1 v1 v2"), (1, "v1 v2 v2"), (0, "v2 v2 v2")]:
        release.wait_for(tags)
        release.report(pod, True)

    release.report(0, False, 2)
    release.shell.run(f"{UPGRADE} --set replicas=4")
    release.wait_for("v2 v2 v2 v2")
    release.shell.run(f"{UPGRADE} --set image.tag=v3 --set 'upgradeDespite={{waggle-0}}'")


def test_the_policy_pauses_a_rollout_while_a_pod_is_down(plane, tmp_path):  # noqa: F811
    Shell(plane, tmp_path, "default").run(blocks(PAGE, "Protect rollouts")[0])
    release = Release(plane, tmp_path, "pausing")
    release.shell.run(f"{UPGRADE} --set image.tag=v2")
    release.wait_for("v1 v1 v2")
    release.report(0, False, 1)
    release.report(2, True, 2)
    eventually(lambda: release.was_refused(1) or release.tags() != "v1 v1 v2")
    time.sleep(2)  # the controller tries again
    assert release.tags() == "v1 v1 v2"

    release.shell.run("kubectl delete pod waggle-0 --wait=false")
    release.wait_for("v2 v1 v2")
    release.report(0, True)
    release.wait_for("v2 v2 v2")
    release.shell.run("kubectl scale statefulset waggle --replicas=0")
    release.wait_for("")
