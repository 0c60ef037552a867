"""Runs the services that Docker Compose resolves a file to, each on a machine of its own."""

import json
import pathlib
import shutil

from debian_root import run
from orchestrators import program
from prometheus_server import program as prometheus_program
from sandboxes import HostsFile, Mount, Sandbox, owned_directory
from unpacked_image import Container

NOBODY = 65534
HONOURED = {"image", "command", "entrypoint", "environment", "volumes", "tmpfs", "secrets", "read_only", "networks"}
# Every sandbox drops its privileges. The rest is up to an engine.
IGNORED = {"cap_drop", "security_opt", "ports", "mem_limit", "ulimits", "restart", "stop_grace_period"}


def resolve(directory, *options):
    command = [program("docker-compose"), *options, "config", "--format", "json"]
    return json.loads(run(*command, cwd=directory, env={"HOME": str(directory)}))


class Project:
    def __init__(self, model, variables, image, machines, directory):
        self._model, self._variables, self._image, self._directory = model, variables, image, directory
        self.machines = dict(zip(model["services"], machines, strict=False))
        self._hosts = HostsFile(directory / "hosts")
        self._hosts.publish({name: machine.address for name, machine in self.machines.items()})
        self.containers = {}

    def volume(self, name):
        return self._directory / "volumes" / name

    def start(self, name):
        service = self._model["services"][name]
        assert set(service) <= HONOURED | IGNORED
        assert not service["entrypoint"]
        if "prom/prometheus" in service["image"]:
            sandbox, arguments, health_check = self._prometheus(name), ["prometheus", *service["command"]], None
        else:
            assert (service["image"], service["command"]) == (self._image.name, None)
            sandbox = self._image.sandbox(self.machines[name])
            arguments, health_check = self._image.process["args"], self._image.config["Healthcheck"]
        sandbox.read_only = service.get("read_only", False)
        sandbox.environment |= service.get("environment", {})
        sandbox.mounts += [self._hosts.mount, *self._mounts(name, service, sandbox)]
        self.containers[name] = Container(sandbox, arguments, self._directory / f"{name}.log", health_check)
        self.containers[name].start()

    def wait_until_healthy(self):
        for container in self.containers.values():
            if container.health_check:
                container.wait_for(container.is_healthy)

    def close(self):
        for container in self.containers.values():
            container.close()

    def _prometheus(self, name):
        binary = Mount(prometheus_program("prometheus"), "/usr/local/bin/prometheus", read_only=True)
        return Sandbox(self.machines[name], NOBODY, NOBODY, mounts=[binary])

    def _mounts(self, name, service, sandbox):
        scratch = self._directory / "scratch" / name
        shutil.rmtree(scratch, ignore_errors=True)
        scratch.mkdir(parents=True)
        for target in service.get("tmpfs", []):
            yield Mount(owned_directory(scratch / target.lstrip("/"), 0, 0, 0o1777), target)
        for secret in service.get("secrets", []):
            file = scratch / secret["source"]
            file.write_text(self._variables[self._model["secrets"][secret["source"]]["environment"]])
            file.chmod(0o444)
            yield Mount(file, secret["target"], read_only=True)
        for volume in service["volumes"]:
            source, target = volume["source"], volume["target"]
            if volume["type"] == "bind":
                yield Mount(pathlib.Path(source), target, volume.get("read_only", False))
            elif sandbox.root:
                yield self._image.volume(self.volume(source), target)
            else:
                yield Mount(owned_directory(self.volume(source), sandbox.uid, sandbox.gid, 0o755), target)
