"""Stands in for the scheduler, the kubelet and cluster DNS: runs the API server's pods in sandboxes."""

import collections
import contextlib
import shlex
import threading
import time
import traceback

from client import Client, Disconnected
from pod_sandbox import PodSandbox
from sandboxes import HostsFile, Process

NODE = "test-node"
RESTART_SECONDS = 5


class Probe:
    """Its `verdict` is None until it has succeeded, or failed often enough."""

    def __init__(self, container, kind, machine, prober):
        self._spec = container[kind]
        (port,) = (p["containerPort"] for p in container["ports"] if p["name"] == self._spec["httpGet"]["port"])
        self._client = Client(port, self._spec["timeoutSeconds"], machine.address, connect=prober.connect)
        self._due, self._failures, self.verdict = 0, 0, None

    def poll(self):
        if time.monotonic() >= self._due:
            self._due = time.monotonic() + self._spec["periodSeconds"]
            self._failures += 1
            with contextlib.suppress(Disconnected), contextlib.closing(self._client):
                if self._client.get(self._spec["httpGet"]["path"]).status == 200:
                    self._failures, self.verdict = 0, True
            if self._failures >= self._spec["failureThreshold"]:
                self.verdict = False
        return self.verdict


class PodWorker:
    """The life of one pod."""

    def __init__(self, kubelet, pod, machine):
        self._kubelet, self._pod, self.machine = kubelet, pod, machine
        self.name, self.namespace = pod["metadata"]["name"], pod["metadata"]["namespace"]
        self._path = f"/api/v1/namespaces/{self.namespace}/pods/{self.name}"
        self._directory = kubelet.directory / pod["metadata"]["uid"]
        self._directory.mkdir()
        self.log = self._directory / "log"
        self.log.touch()
        (self._container,) = pod["spec"]["containers"]
        self.deleted = threading.Event()
        self.exit_statuses = []
        self._process, self._ready = None, None

    def run(self):
        kubelet, plane = self._kubelet, self._kubelet.plane
        if "nodeName" not in self._pod["spec"]:
            plane.call("POST", f"{self._path}/binding", {"metadata": {"name": self.name}, "target": {"name": NODE}})
        self.machine.plug_in()
        sandboxes = PodSandbox(plane, self._pod, self.machine, kubelet.hosts, self._directory, kubelet.claims)
        for container in self._pod["spec"]["initContainers"]:
            done = sandboxes.of(container).run(command_of(container))
            assert done.returncode == 0, done.stderr
        self._report(ready=False)
        sandbox = sandboxes.of(self._container)
        kubelet.exec_script(self.namespace, self.name).write_text(f'exec {shlex.join(sandbox.command())} "$@"\n')
        try:
            while not self.deleted.is_set():
                self._process = Process(sandbox, command_of(self._container), self.log)
                self._watch()
                if kubelet.closing.is_set():
                    return
                self.exit_statuses.append(self._terminate(sandbox))
                self._report(ready=False)
                self.deleted.wait(RESTART_SECONDS)
        finally:
            if self._process:
                self._process.kill()
            self.machine.pull_cable()
        plane.call("DELETE", self._path, {"gracePeriodSeconds": 0})

    def _watch(self):
        """Returns when the container has ended, or must end."""
        kinds = ("startupProbe", "livenessProbe", "readinessProbe")
        startup, liveness, readiness = (Probe(self._container, k, self.machine, self._kubelet.prober) for k in kinds)
        while self._process.poll() is None and not self.deleted.wait(0.2):
            if startup.verdict:
                self._report(ready=bool(readiness.poll()))
            if (liveness if startup.verdict else startup).poll() is False:
                return

    def _terminate(self, sandbox):
        deadline = time.monotonic() + self._pod["spec"]["terminationGracePeriodSeconds"]
        if self._process.poll() is None:
            hook = sandbox.run(self._container["lifecycle"]["preStop"]["exec"]["command"])
            assert hook.returncode == 0, hook.stderr
        return self._process.stop(max(0, deadline - time.monotonic()))

    def _report(self, ready):
        if ready != self._ready:
            self._ready = ready
            now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            status = {
                "phase": "Running",
                "podIP": self.machine.address,
                "podIPs": [{"ip": self.machine.address}],
                "conditions": [{"type": "Ready", "status": str(ready), "lastTransitionTime": now}],
            }
            self._kubelet.plane.call("PATCH", f"{self._path}/status", {"status": status})


def command_of(container):
    return container["command"] + container.get("args", [])


class Kubelet:
    """Serves one namespace. A pod gets the address that has been free for longest, so a replaced pod has a new one."""

    def __init__(self, plane, namespace, machines, directory):
        self.plane, self.namespace, self.directory = plane, namespace, directory
        self.prober, *free = machines
        self._free = collections.deque(free)
        self.claims = directory / "claims"
        self.hosts = HostsFile(directory / "hosts")
        # Names beside those of pods.
        self.more_hosts = {}
        self.workers, self.errors = {}, []
        self.closing = threading.Event()
        self._threads = []
        plane.request("POST", "/api/v1/nodes", {"metadata": {"name": NODE}})
        self._spawn(self._follow)

    def close(self):
        self.closing.set()
        self._threads[0].join()
        for worker in self.workers.values():
            worker.deleted.set()
        for thread in self._threads:
            thread.join()

    def exec_script(self, namespace, pod):
        return self.directory / f"exec-{namespace}-{pod}"

    def kubectl_function(self):
        """A shell function that adds `exec` to kubectl, which would ask a real kubelet."""
        scripts = shlex.quote(str(self.exec_script(self.namespace, "")))
        return f"""kubectl() {{
            if [[ "$1 ${{2:-}}" == "--namespace {self.namespace}" ]]; then shift 2; fi
            if [[ $1 != exec ]]; then command kubectl "$@"; return; fi
            [[ "$3 $4 $5" == "-c waggle --" ]] && bash {scripts}"$2" "${{@:6}}"
        }}\n"""

    def ready_endpoints(self, service):
        """(endpoint, ports by name) for each pod that the Service sends traffic to."""
        path = f"/apis/discovery.k8s.io/v1/namespaces/{self.namespace}/endpointslices"
        slices = self.plane.call("GET", f"{path}?labelSelector=kubernetes.io/service-name={service}")["items"]
        return [
            (endpoint, {port["name"]: port["port"] for port in found["ports"]})
            for found in slices
            for endpoint in found["endpoints"] or []
            if endpoint["conditions"]["ready"]
        ]

    def report(self):
        logs = (f"---- {w.name} {w.exit_statuses}\n{w.log.read_text()[-3000:]}" for w in list(self.workers.values()))
        return "\n".join([*logs, *self.errors])

    def _spawn(self, function, *arguments):
        def guarded():
            try:
                function(*arguments)
            except Exception:
                self.errors.append(traceback.format_exc())

        self._threads.append(threading.Thread(target=guarded))
        self._threads[-1].start()

    def _follow(self):
        objects = f"/api/v1/namespaces/{self.namespace}"
        while not self.closing.wait(1):
            for pod in self.plane.call("GET", f"{objects}/pods")["items"]:
                uid = pod["metadata"]["uid"]
                if uid not in self.workers:
                    self.workers[uid] = PodWorker(self, pod, self._free.popleft())
                    self._spawn(self._run, self.workers[uid])
                if "deletionTimestamp" in pod["metadata"]:
                    self.workers[uid].deleted.set()
            services = self.plane.call("GET", f"{objects}/services")["items"]
            self.hosts.publish(self.more_hosts | dict(record for s in services for record in self._records(s)))

    def _run(self, worker):
        worker.run()
        self._free.append(worker.machine)

    def _records(self, service):
        name = service["metadata"]["name"]
        for endpoint, _ in self.ready_endpoints(name):
            if service["spec"]["clusterIP"] != "None":
                # There is no proxy, so the Service's name leads to one of its pods.
                yield f"{name}.{self.namespace}.svc", endpoint["addresses"][0]
            elif "hostname" in endpoint:
                yield f"{endpoint['hostname']}.{name}.{self.namespace}.svc.cluster.local", endpoint["addresses"][0]
