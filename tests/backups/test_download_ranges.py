"""Byte ranges at and beyond the limit of 64 bits."""

from saved import create, download, fill


def test_huge_ranges_are_clamped(client):
    fill(client, "docs", 3)
    backup = create(client)
    data, path = download(client, backup), f"/hub/backups/{backup['id']}/download"
    for huge in (len(data), 2**63, 2**64 - 1, 2**64, 10**30):
        for wanted, expected in ((f"5-{huge}", data[5:]), (f"0-{huge}", data), (f"-{huge}", data)):
            answer = client.get(path, headers={"Range": f"bytes={wanted}"})
            assert (answer.status, answer.body) == (206, expected), wanted
        assert client.get(path, headers={"Range": f"bytes={huge}-"}).status == 416
