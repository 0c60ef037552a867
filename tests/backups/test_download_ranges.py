"""Byte ranges at and beyond the limit of 64 bits."""

import os

from saved import create, download, fill


def test_only_a_whole_download_hashes_a_verified_file_again(client, node):
    fill(client, "docs", 3)
    backup = create(client)
    data, path = download(client, backup), f"/hub/backups/{backup['id']}/download"
    (file,) = (one for one in node.data_dir.glob(f"hub_backups/*/{backup['id']}*") if one.read_bytes() == data)
    before = file.stat()
    file.write_bytes(data[:-1] + bytes([data[-1] ^ 1]))
    os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))
    assert client.get(path, headers={"Range": "bytes=0-9"}).body == data[:10]
    assert client.get(path).code == "BACKUP_CORRUPT"


def test_huge_ranges_are_clamped(client):
    fill(client, "docs", 3)
    backup = create(client)
    data, path = download(client, backup), f"/hub/backups/{backup['id']}/download"
    for huge in (len(data), 2**63, 2**64 - 1, 2**64, 10**30):
        for wanted, expected in ((f"5-{huge}", data[5:]), (f"0-{huge}", data), (f"-{huge}", data)):
            answer = client.get(path, headers={"Range": f"bytes={wanted}"})
            assert (answer.status, answer.body) == (206, expected), wanted
        assert client.get(path, headers={"Range": f"bytes={huge}-"}).status == 416
