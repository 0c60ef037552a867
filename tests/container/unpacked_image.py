"""The image of the work tree, unpacked, and the containers that an engine would make of it."""

import json
import tarfile

from debian_package import BUILD, build_once, built_package
from debian_root import run, wait_until
from sandboxes import Mount, Process, Sandbox, owned_directory


class Image:
    def __init__(self, bundle):
        built_package()
        build_once("image", "deploy/container/build.sh")
        run("umoci", "unpack", "--image", BUILD / "image/oci:latest", bundle)
        self.root = bundle / "rootfs"
        # umoci has resolved the user, the entrypoint and the environment.
        self.process = json.loads((bundle / "config.json").read_text())["process"]
        with tarfile.open(BUILD / "image/waggle.tar") as archive:
            (manifest,) = json.load(archive.extractfile("manifest.json"))
            (self.name,) = manifest["RepoTags"]
            self.config = json.load(archive.extractfile(manifest["Config"]))["config"]

    def sandbox(self, machine):
        user = self.process["user"]
        environment = dict(pair.split("=", 1) for pair in self.process["env"])
        return Sandbox(
            machine, user["uid"], user["gid"], self.root, environment=environment, directory=self.process["cwd"]
        )

    def volume(self, directory, target):
        """A new volume takes the owner and the mode of the image's directory."""
        if not directory.exists():
            like = (self.root / target.lstrip("/")).stat()
            owned_directory(directory, like.st_uid, like.st_gid, like.st_mode)
        return Mount(directory, target)


class Container:
    def __init__(self, sandbox, arguments, log, health_check=None):
        self.sandbox, self.arguments, self.log, self.health_check = sandbox, arguments, log, health_check
        self.process = None

    def start(self):
        self.process = Process(self.sandbox, self.arguments, self.log)

    def is_healthy(self):
        kind, *command = self.health_check["Test"]
        assert kind == "CMD"
        return self.sandbox.run(command).returncode == 0

    def wait_for(self, condition):
        def holds():
            assert self.process.poll() is None, self.log.read_text()
            return condition()

        return wait_until(holds, self.log.read_text, 300)

    def close(self):
        if self.process:
            self.process.kill()
