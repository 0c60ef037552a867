"""The format of an identity file's copy."""

from pathlib import Path

GOLDEN = (Path(__file__).resolve().parents[1] / "golden" / "identity_copy_v1.bin").read_bytes()


def test_version_1_is_read_and_written(make_node):
    node = make_node()
    copy = node.data_dir / "_node" / "cluster_id.copy"
    copy.parent.mkdir(parents=True)
    copy.write_bytes(GOLDEN)
    node.start().stop()
    assert copy.with_suffix("").read_text() == "0f1e2d3c-4b5a-4978-8695-a4b3c2d1e0f9\n"
    written = copy.read_bytes()
    assert written != GOLDEN, "the modification time and the checksum are new"
    assert (written[0], written[9:-4]) == (GOLDEN[0], GOLDEN[9:-4])
