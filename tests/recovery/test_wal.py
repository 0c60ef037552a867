"""A node starts after harmless irregularities in RocksDB's write-ahead log, and refuses to after a real loss."""

import struct

import pytest

from node import NodeFailed

BLOCK = 32768
ENCRYPTION_HEADER = 4096
WAL_ADDITION, WAL_DELETION = 8199, 8200  # tags in RocksDB's manifest


@pytest.fixture
def encrypted(make_node, tmp_path):
    key = tmp_path / "operator.key"
    key.write_text("5a" * 32)
    key.chmod(0o600)
    settings = {"tenancy.encryption.enabled": "true", "tenancy.encryption.key_file": key}
    return make_node({"hub.tenant_isolation": "storage", **settings}).start()


def put(client, number):
    client.ok("POST", "/collections/docs/vectors", {"vectors": [{"id": str(number), "vector": [1, number]}]})


def count(node):
    return node.client().ok("GET", "/collections/docs")["vector_count"]


def active_wal(node):
    return max((node.data_dir / "_node" / "kv").glob("*.log"))


def append(path, data):
    with path.open("ab") as file:
        file.write(data)


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def log_record(payload):
    crc = 0xFFFFFFFF
    for byte in b"\1" + payload:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    crc ^= 0xFFFFFFFF
    return struct.pack("<IHB", ((crc >> 15 | crc << 17) + 0xA282EAD8) & 0xFFFFFFFF, len(payload), 1) + payload


def list_in_manifest(*wals):
    """Leaves what a sync leaves after losing the race with a flush: WALs recorded as synced, and no deletion record."""
    manifest = wals[0].with_name(wals[0].with_name("CURRENT").read_text().strip())
    data, edits = manifest.read_bytes(), []
    while data:
        end = 7 + int.from_bytes(data[4:6], "little")
        edit, data = data[7:end], data[end:]
        edits.append(edit[:-4] if edit[-4:-1] == varint(WAL_DELETION) + b"\1" else edit)
    for wal in wals:
        synced = varint(int(wal.stem)) + b"\2" + varint(100) + b"\1"
        edits.append(varint(WAL_ADDITION) + varint(len(synced)) + synced)
    manifest.write_bytes(b"".join(map(log_record, edits)))


def test_obsolete_wals_in_the_manifest_are_no_loss(node):
    obsolete = []
    for number in range(2):
        put(node.client(), number)
        obsolete.append(active_wal(node))
        node.restart()
    put(node.client(), 2)
    node.kill9()
    assert not any(wal.exists() for wal in obsolete)
    list_in_manifest(*obsolete)
    assert count(node.start()) == 3
    put(node.client(), 3)
    assert count(node.restart()) == 4
    assert "obsolete WAL" in node.log_path.read_text()


@pytest.mark.parametrize("has_successor", [True, False])
def test_a_lost_wal_stops_the_node_until_it_is_back(node, tmp_path, has_successor):
    put(node.client(), 0)
    put(node.restart().client(), 1)
    node.kill9()
    wal = active_wal(node)
    list_in_manifest(wal)
    saved = wal.rename(tmp_path / "saved")
    if has_successor:
        wal.with_name(f"{int(wal.stem) + 20:06}.log").touch()
    for _ in range(2):
        with pytest.raises(NodeFailed, match="Missing WAL"):
            node.start()
    saved.rename(wal)
    assert count(node.start()) == 2


def test_zeros_after_an_encrypted_wal(encrypted):
    for number, zeros in enumerate([3, 4096, 8 * BLOCK]):
        put(encrypted.client(), number)
        encrypted.kill9()
        for wal in encrypted.data_dir.glob("*/kv/*.log"):
            append(wal, bytes(zeros))
        assert count(encrypted.start()) == number + 1


def test_a_last_record_whose_ciphertext_ends_in_zero_is_kept(encrypted):
    encrypted.settings["durability.fsync"] = "false"
    client, written = encrypted.restart().client(), 0
    while not written or active_wal(encrypted).read_bytes()[-1] != 0:  # one write in 256
        put(client, written)
        written += 1
    encrypted.kill9()
    append(active_wal(encrypted), bytes(8 * BLOCK))
    assert count(encrypted.start()) == written


def test_zeros_before_more_data_are_corruption(encrypted):
    put(encrypted.client(), 0)
    encrypted.kill9()
    wal = active_wal(encrypted)
    append(wal, bytes(2 * BLOCK - (wal.stat().st_size - ENCRYPTION_HEADER) % BLOCK) + b"later records")
    with pytest.raises(NodeFailed, match="Corruption"):
        encrypted.start()
