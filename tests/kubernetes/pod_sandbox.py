"""The volumes and the variables of a pod's containers, as a kubelet prepares them."""

import base64
import os
import shutil

from node import built
from sandboxes import Mount, Sandbox, owned_directory


class PodSandbox:
    def __init__(self, plane, pod, machine, hosts, directory, claims):
        self._plane, self._pod, self._machine, self._hosts = plane, pod, machine, hosts
        self._security = pod["spec"]["securityContext"]
        self._claims = claims
        self._volumes = {v["name"]: self._prepare(v, directory / v["name"]) for v in pod["spec"]["volumes"]}

    def of(self, container):
        """The programs under test stand in for the image, whose user the pod overrides anyway."""
        programs = [Mount(built(f"tools/{name}/{name}"), f"/usr/local/bin/{name}") for name in ("waggled", "wagglectl")]
        volumes = [
            Mount(self._volumes[mount["name"]], mount["mountPath"], mount.get("readOnly", False))
            for mount in container["volumeMounts"]
        ]
        variables = {variable["name"]: self._value(variable) for variable in container.get("env", [])}
        return Sandbox(
            self._machine,
            self._security["runAsUser"],
            self._security["runAsGroup"],
            read_only=container["securityContext"]["readOnlyRootFilesystem"],
            groups=[self._security["fsGroup"]],
            mounts=[self._hosts.mount, *programs, *volumes],
            environment={name: value for name, value in variables.items() if value is not None},
        )

    def _get(self, kind, name):
        found = self._plane.call("GET", f"/api/v1/namespaces/{self._pod['metadata']['namespace']}/{kind}/{name}")
        assert found, f"the pod needs {kind}/{name}"
        return found

    def _secret(self, name):
        return {key: base64.b64decode(value) for key, value in self._get("secrets", name)["data"].items()}

    def _value(self, variable):
        match variable["valueFrom"]:
            case {"fieldRef": {"fieldPath": path}} if path.startswith("metadata.labels["):
                return self._pod["metadata"]["labels"].get(path.split("'")[1], "")
            case {"fieldRef": {"fieldPath": path}}:
                return self._pod["metadata"][path.removeprefix("metadata.")]
            case {"secretKeyRef": {"name": name, "key": key} as reference}:
                data = self._secret(name)
                return None if reference.get("optional") and key not in data else data[key].decode()
        raise AssertionError(f"unsupported variable: {variable}")

    def _prepare(self, volume, directory):
        match volume:
            case {"emptyDir": _}:
                owned_directory(directory, 0, 0, 0o777)
                self._apply_fs_group(directory, 0o660)
            case {"persistentVolumeClaim": {"claimName": name}}:
                directory = self._claims / self._get("persistentvolumeclaims", name)["metadata"]["uid"]
                if not directory.exists():
                    # A new ext4 file system.
                    owned_directory(directory, 0, 0, 0o755)
                    owned_directory(directory / "lost+found", 0, 0, 0o700)
                # Some storage drivers do this at every mount, whatever fsGroupChangePolicy says.
                self._apply_fs_group(directory, 0o660)
            case {"configMap": {"name": name, "defaultMode": mode}}:
                files = {path: text.encode() for path, text in self._get("configmaps", name)["data"].items()}
                self._project(directory, files, mode)
            case {"projected": {"sources": sources, "defaultMode": mode}}:
                secrets = [source["secret"] for source in sources]
                files = {item["path"]: self._secret(s["name"])[item["key"]] for s in secrets for item in s["items"]}
                self._project(directory, files, mode)
            case _:
                raise AssertionError(f"unsupported volume: {volume}")
        return directory

    def _project(self, directory, files, mode):
        """The files belong to root, behind symbolic links."""
        data = owned_directory(directory / "..data", 0, 0, 0o755)
        for path, content in files.items():
            (data / path).write_bytes(content)
            (data / path).chmod(mode)
            (directory / path).symlink_to(f"..data/{path}")
        self._apply_fs_group(directory, 0o440)

    def _apply_fs_group(self, directory, bits):
        for parent, _, names in os.walk(directory):
            for path in (parent, *(os.path.join(parent, name) for name in names)):
                try:
                    if not os.path.islink(path):
                        shutil.chown(path, group=self._security["fsGroup"])
                        os.chmod(path, os.stat(path).st_mode | bits | (0o2110 if path == parent else 0))
                except FileNotFoundError:
                    continue  # Another pod is using the volume.
