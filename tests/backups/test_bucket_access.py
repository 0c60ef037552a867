"""S3 buckets as they are deployed: temporary keys, narrow policies, Object Lock, versioning and IPv6."""

import pytest

from s3_server import KEY_ID, SECRET, S3Server
from saved import create, fill, wait_until

DENIED = (403, "AccessDenied")


@pytest.fixture
def s3():
    with S3Server() as server:
        yield server


@pytest.fixture
def start(make_node, s3):
    def run(settings=None, **variables):
        node = make_node(s3.settings(**(settings or {})), {**s3.environment, "AWS_SESSION_TOKEN": "", **variables})
        client = node.start().client()
        client.node = node
        fill(client, "docs", 3)
        return client

    return run


def wait_stored(client, backup):
    wait_until(lambda: client.ok("GET", f"/hub/backups/{backup['id']}")["backup"]["remote"] == "stored")
    return backup


def wait_logged(client, text):
    wait_until(lambda: text in client.node.log_path.read_text())


def wait_health(client, status, failing):
    wait_until(lambda: client.ok("GET", "/health")["status"] == status)
    assert f"\nwaggle_backup_bucket_failing_tenants {failing}\n" in client.get("/metrics").text


def test_a_session_token_is_sent_and_signed(start, s3):
    s3.token = "temporary/token+="
    client = start(AWS_SESSION_TOKEN=s3.token)
    wait_stored(client, create(client))
    assert not s3.refused


def test_the_token_of_another_key_is_not_sent(start):
    client = start({"backup.s3.access_key_id": KEY_ID}, AWS_ACCESS_KEY_ID="other", AWS_SESSION_TOKEN="other")
    wait_stored(client, create(client))


def test_expired_keys_degrade_health_until_the_file_is_renewed(start, s3, tmp_path):
    file = tmp_path / "credentials"
    keys = f"[default]\n# renewed hourly\n[backups]\naws_access_key_id = {KEY_ID}\r\naws_secret_access_key={SECRET}\n"
    file.write_text(keys + "aws_session_token = stale-token\n")
    file.chmod(0o600)
    s3.token = "fresh-token"
    client = start({"backup.s3.credentials_file": file, "backup.s3.profile": "backups"})
    wait_health(client, "healthy", 0)
    backup = create(client)
    wait_health(client, "degraded", 1)
    assert "S3 bucket" in client.ok("GET", "/health")["reason"]
    assert client.get("/readyz").status == 200
    wait_logged(client, "ExpiredToken")
    file.write_text(keys + "aws_session_token = fresh-token\n")
    wait_stored(client, backup)
    wait_health(client, "healthy", 0)
    assert "stale-token" not in client.node.log_path.read_text()


def test_the_right_to_list_uploads_is_optional(start, s3):
    s3.policy = lambda method, query: DENIED if method == "GET" and "uploads" in query else None
    client = start()
    client.ok("DELETE", f"/hub/backups/{wait_stored(client, create(client))['id']}")
    wait_until(lambda: not s3.objects)
    wait_logged(client, "s3:ListBucketMultipartUploads")


def test_object_lock_and_versioning(start, s3):
    s3.object_lock = s3.versioned = True
    client = start()
    client.ok("DELETE", f"/hub/backups/{wait_stored(client, create(client))['id']}")
    wait_logged(client, "keeps a deleted backup")


def test_a_refused_delete_does_not_hold_up_new_backups(start, s3):
    s3.policy = lambda method, _: DENIED if method == "DELETE" else None
    client = start()
    client.ok("DELETE", f"/hub/backups/{wait_stored(client, create(client))['id']}")
    wait_stored(client, create(client))
    wait_health(client, "degraded", 1)


def test_a_part_that_timed_out_is_repeated_in_the_same_upload(start, s3):
    faults = [(400, "RequestTimeout")]
    s3.policy = lambda _, query: faults.pop() if faults and "partNumber" in query else None
    client = start()
    wait_stored(client, create(client))
    first, second = (query for _, _, query in s3.seen if "partNumber" in query)
    assert first == second


def test_an_ipv6_endpoint(start):
    try:
        server = S3Server("::1")
    except OSError:
        pytest.skip("this machine has no IPv6 loopback address")
    with server:
        client = start({"backup.s3.endpoint": f"http://[::1]:{server.port}"})
        wait_stored(client, create(client))
        assert not server.refused
