"""The kinds of file that a node keeps, and what a disk does to them."""

import os

_DATABASE = {"table": "*.sst", "wal": "*.log", "manifest": "MANIFEST-*", "current": "CURRENT"}
SHARED_STORE = {kind: [f"_node/kv/{name}"] for kind, name in _DATABASE.items()}
TENANT_STORE = {f"tenant_{kind}": [f"{{tenant}}/kv/{name}"] for kind, name in _DATABASE.items()}
FILES = {
    "segment": ["{tenant}/*/*/*.segment"],
    "vectors": ["*/kv/*.vectors"],
    "parity": ["*/kv/*.parity"],
    "backup": ["hub_backups/{tenant}/*.wgb"],
    "backup_meta": ["hub_backups/{tenant}/*.meta.json"],
    "audit": ["_node/audit/*"],
    "identity": ["_node/peer.json", "_node/cluster_id"],
    "keys": ["*/data.key"],
    "hints": [
        "*/*.copy",
        "{tenant}/*/*/*.index",
        "{tenant}/*/*/*.payloads",
        *(f"*/kv/{name}" for name in ("OPTIONS-*", "IDENTITY", "SYNCED")),
        *(f"_node/{name}" for name in ("format_version", "damage_reports", "known_peers.json", "hub_protocol")),
    ],
    **SHARED_STORE,
    **TENANT_STORE,
}


def files_of(node, kind, tenant):
    found = (path for pattern in FILES[kind] for path in node.data_dir.glob(pattern.format(tenant=tenant)))
    return sorted(path for path in found if path.stat().st_size)


def flip(path, rng):
    with path.open("r+b") as file:
        at = rng.randrange(path.stat().st_size)
        os.pwrite(file.fileno(), bytes([os.pread(file.fileno(), 1, at)[0] ^ 1 << rng.randrange(8)]), at)


def zero(path, rng):
    """A tenth of the file, which in a large one is more than its parity restores."""
    size = path.stat().st_size
    with path.open("r+b") as file:
        os.pwrite(file.fileno(), bytes(size // 10 + 1), rng.randrange(size - size // 10))


def truncate(path, rng):
    os.truncate(path, rng.randrange(path.stat().st_size))


def delete(path, _):
    path.unlink()


FAULTS = {fault.__name__: fault for fault in (flip, zero, truncate, delete)}
