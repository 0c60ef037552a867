"""An ext4 file system of its own below a node, whose power can fail: whatever was not synced is gone."""

import fcntl
import os
import struct
import subprocess

import pytest

IMAGE_BYTES = 1 << 30
EXT4_IOC_SHUTDOWN = 0x8004587D
WITHOUT_JOURNAL_FLUSH = 2


class CuttableDisk:
    def __init__(self, node):
        self.node, self.image = node, node.directory / "disk.img"
        if os.geteuid() != 0:
            pytest.skip("mounting a loop file system takes root")
        node.data_dir.mkdir()
        with self.image.open("wb") as image:
            image.truncate(IMAGE_BYTES)
        subprocess.run(["mkfs.ext4", "-q", "-J", "size=4", self.image], check=True)
        if (mounted := self._mount()).returncode != 0:
            pytest.skip(f"a loop file system cannot be mounted here: {mounted.stderr}")

    def _mount(self):
        command = ["mount", "-o", "loop,noinit_itable", self.image, self.node.data_dir]
        return subprocess.run(command, capture_output=True, text=True, check=False)

    def cut(self):
        """Ends the node, and leaves the disk as the next boot would find it."""
        self.node.freeze()
        root = os.open(self.node.data_dir, os.O_RDONLY)
        try:
            fcntl.ioctl(root, EXT4_IOC_SHUTDOWN, struct.pack("I", WITHOUT_JOURNAL_FLUSH))
        finally:
            os.close(root)
        self.close()
        self._mount().check_returncode()

    def close(self):
        self.node.close()
        subprocess.run(["umount", self.node.data_dir], check=True)
