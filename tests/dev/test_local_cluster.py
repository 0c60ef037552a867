"""`./waggle cluster up` does not mistake another program's listener for its own node."""

import socket

import pytest

from tools.cluster import local_cluster


def test_a_taken_port_is_refused_before_anything_starts(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        monkeypatch.setattr(local_cluster, "FIRST_PORT", port)
        with pytest.raises(SystemExit, match=f"port {port} is taken"):
            local_cluster.up(3)
    assert not list(tmp_path.rglob("*.pid"))
