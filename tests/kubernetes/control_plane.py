"""A real etcd, kube-apiserver and kube-controller-manager on loopback, and a shell that is configured for them."""

import contextlib
import json
import secrets
import socket
import ssl
import subprocess

from client import Client, Disconnected
from debian_root import run, wait_until
from node import REPOSITORY
from orchestrators import PROGRAMS, program
from ports import free_port

CONTROLLERS = "statefulset,disruption,endpointslice,serviceaccount,garbagecollector,pvc-protection,namespace"


class ControlPlane:
    def __init__(self, directory):
        self.directory = directory
        self._port, self._token = free_port(), secrets.token_hex(16)
        self._certificate = directory / "apiserver.crt"
        self._processes = {}

    def start(self):
        etcd, peers = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
        self._spawn(
            "etcd",
            f"--data-dir={self.directory}/etcd",
            f"--listen-client-urls={etcd}",
            f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
        )
        key = self.directory / "apiserver.key"
        create_certificate(self._certificate, key, "IP:127.0.0.1")
        controllers = secrets.token_hex(16)
        users = {self._token: "admin", controllers: "system:kube-controller-manager"}
        (self.directory / "tokens.csv").write_text(
            "".join(f"{token},{name},{name},system:masters\n" for token, name in users.items())
        )
        self._spawn(
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none",
            f"--secure-port={self._port}",
            f"--tls-cert-file={self._certificate}",
            f"--tls-private-key-file={key}",
            f"--token-auth-file={self.directory}/tokens.csv",
            "--authorization-mode=RBAC",
            "--service-cluster-ip-range=10.96.0.0/24",
            "--service-account-issuer=https://127.0.0.1",
            f"--service-account-key-file={self._certificate}",
            f"--service-account-signing-key-file={key}",
        )
        wait_until(self._is_ready, (self.directory / "kube-apiserver.log").read_text, 600)
        self._spawn(
            "kube-controller-manager",
            f"--kubeconfig={self.write_kubeconfig(self.directory, 'default', controllers)}",
            f"--controllers={CONTROLLERS}",
            "--leader-elect=false",
            "--secure-port=0",
        )
        # The controllers are running once they have done this.
        account = "/api/v1/namespaces/default/serviceaccounts/default"
        wait_until(lambda: self.call("GET", account), (self.directory / "kube-controller-manager.log").read_text, 600)

    def close(self):
        for process in reversed(self._processes.values()):
            process.kill()
            process.wait()

    def request(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": kind}
        connect = over_tls(socket.create_connection, self._certificate, "127.0.0.1")
        with contextlib.closing(Client(self._port, timeout=120, headers=headers, connect=connect)) as client:
            return client.request(method, path, body)

    def call(self, method, path, body=None):
        """The object in the answer, or None if there is no such object."""
        answer = self.request(method, path, body)
        assert answer.status in (200, 201, 404), f"{method} {path}: {answer!r}"
        return None if answer.status == 404 else answer.json()

    def write_kubeconfig(self, directory, namespace, token=None):
        cluster = {"server": f"https://127.0.0.1:{self._port}", "certificate-authority": str(self._certificate)}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "admin", "user": {"token": token or self._token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "admin", "namespace": namespace}}],
            "current-context": "test",
        }
        path = directory / "kubeconfig"
        path.touch(0o600)
        path.write_text(json.dumps(config))
        return path

    def _spawn(self, name, *options):
        command = [program(name), *options]
        with (self.directory / f"{name}.log").open("wb") as log:
            self._processes[name] = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={})

    def _is_ready(self):
        for name, process in self._processes.items():
            assert process.poll() is None, (self.directory / f"{name}.log").read_text()[-4000:]
        with contextlib.suppress(Disconnected):
            return self.request("GET", "/readyz").status == 200


class Shell:
    """An operator's terminal in the checkout. Its `kubectl` and `helm` know only this control plane."""

    def __init__(self, plane, directory, namespace):
        self.namespace = namespace
        # Shell functions that every script can call.
        self.functions = ""
        self._environment = {
            "PATH": f"{PROGRAMS}:/usr/sbin:/usr/bin",
            "HOME": str(directory),
            "KUBECONFIG": str(plane.write_kubeconfig(directory, namespace)),
        }

    def run(self, script):
        command = ["bash", "-euo", "pipefail", "-c", f"{self.functions}\n{script}"]
        return run(*command, cwd=REPOSITORY, env=self._environment)

    def get(self, what):
        return json.loads(self.run(f"kubectl get {what} --output json"))

    def create_restricted_namespace(self):
        self.run(f"kubectl create namespace {self.namespace}")
        self.run(f"kubectl label namespace {self.namespace} pod-security.kubernetes.io/enforce=restricted")


def create_certificate(certificate, key, names):
    options = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc"]
    options += ["-subj", "/CN=test", "-addext", f"subjectAltName={names}"]
    run("openssl", "req", *options, "-out", certificate, "-keyout", key)


def over_tls(connect, certificate, name):
    context = ssl.create_default_context(cafile=certificate)
    return lambda address, timeout: context.wrap_socket(connect(address, timeout), server_hostname=name)
