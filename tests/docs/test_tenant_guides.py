"""The pages on multi-tenant mode, with the mock HiveHub."""

import base64
import json

import pytest

import python_clients
from manual import block
from node import REPOSITORY
from reader_shell import wait_until
from scenes import (
    ACME,
    ACME_KEY,
    BIRCH,
    BIRCH_KEY,
    call,
    contents,
    key_in,
    refusal,
    run_with_doctor,
    start_node,
    start_with_hub,
    write,
)


def test_hivehub(shell):
    start_with_hub(shell)
    shown = shell.run(block("hivehub", "simulate an outage"), fails=["# 401", "# 404"])
    assert json.loads(shown.of("# 401"))["code"] == "AUTH_MISSING_KEY"
    assert json.loads(shown.of("# 404"))["code"] == "COLLECTION_NOT_FOUND"
    assert json.loads(shown.of("# 200"))["collections"][0]["name"] == "docs"
    shell.run("curl -s --retry 10 --retry-connrefused --no-fail-with-body localhost:12000")

    def key_id():
        return next(key["id"] for key in shell.ctl(f"hub keys list --tenant {ACME}")["keys"] if key["name"] == "ci")

    shown = shell.run(block("hivehub", "hub keys create"), replace={"KEY_ID": key_id})
    assert refusal(shell, "/collections", key_in(shown.of("keys create"))) == "AUTH_INVALID_KEY"
    shell.run(block("hivehub", "x-hivehub-user-id"))
    assert json.loads(shell.last_output)["collections"][0]["owner_id"] == ACME
    events = block("hivehub", "/hub/events")
    assert json.loads(shell.run(events).of("curl")) == json.loads(events.text.split("# ")[-1])


def test_plans(shell):
    shell.write("config.yml", block("quotas-and-metering", "plans:"))
    start_with_hub(shell)
    shell.run(f"""curl -s localhost:12001/__mock/quotas/{BIRCH} -d '{{"omit":["storage_bytes","requests_per_day"]}}'""")
    quota = call(shell, "/hub/usage/quota", BIRCH_KEY)["quota"]
    assert quota["plan"] == "free"
    assert (quota["storage"]["limit"], quota["rate_limits"]["requests_per_day"]) == (100 << 20, 10_000)


def test_quotas(shell):
    start_with_hub(shell)
    write(shell, "docs", "a", key=ACME_KEY)
    shell.run(f"KEY={ACME_KEY}")
    shown = shell.run(block("quotas-and-metering", "--vector-count"))
    assert json.loads(shown.of("usage/quota"))["quota"]["vectors"]["limit"] == 50_000
    assert json.loads(shown.of("usage/statistics"))["stats"]["total_vectors"] == 1
    assert call(shell, "/hub/usage/quota", ACME_KEY)["quota"]["vectors"]["limit"] == 1_000_000

    shell.write("limits.json", block("quotas-and-metering", '"node_count": 10000'), replace={"2030": "2200"})
    shell.run('curl -s -X PUT localhost:15002/hub/tenant/$TENANT/quota -H "X-API-Key: $WAGGLE_TOKEN" -d @limits.json')
    assert call(shell, "/hub/usage/quota", ACME_KEY)["quota"]["graph"]["nodes"]["limit"] == 10_000

    shell.run("wagglectl tenant quota $TENANT --vector-count 1 --expires-at 2200-01-31T12:00:00Z")
    assert refusal(shell, "/collections/docs/points", ACME_KEY, {"points": [{"vector": [1, 1]}]}) == "QUOTA_EXCEEDED"
    shell.run(block("runbooks", "tenant show"))
    write(shell, "docs", "b", key=ACME_KEY)

    shell.stop_last_job()
    shell.run("mv data-hub data; cp -r data /var/lib/waggle")
    assert ACME in shell.run(block("quotas-and-metering", "wagglectl usage")).of("usage")
    assert ACME in shell.run(block("runbooks", "wagglectl usage")).of("usage")
    shell.run(block("runbooks", "audit verify"))


def test_tenants(shell):
    shell.run(block("security", "genpkey"))
    shell.run("export WAGGLE_AUDIT__SIGNING_KEY_FILE=audit.pem")
    start_with_hub(shell)
    write(shell, "docs", "a", key=ACME_KEY)

    def try_the_key():
        assert refusal(shell, "/collections", ACME_KEY) == "TENANT_SUSPENDED"
        return "resume"

    assert ACME in shell.run(block("tenants", "tenant suspend"), replace={"resume": try_the_key}).of("tenant list")
    shell.run(block("tenants", "tenant export"))
    (exported,) = shell.directory.glob("acme-export/*.jsonl")
    assert json.loads(exported.read_text())["id"] == "a"
    shell.run(block("tenants", "tenant transfer"))
    assert (contents(shell, ACME_KEY), contents(shell, BIRCH_KEY)) == ({}, {"docs": ["a"]})

    write(shell, "notes", "b", key=ACME_KEY)
    shell.run(block("tenants", "tenant cleanup"), replace={"wagglectl": "wagglectl --output json"})
    erasure = json.loads(shell.last_output)
    assert contents(shell, ACME_KEY) == {}
    (shell.directory / "certificate").write_text(erasure["certificate"])
    (shell.directory / "signature").write_bytes(base64.urlsafe_b64decode(erasure["signature"] + "=="))
    assert "Verified Successfully" in shell.run(block("tenants", "pkeyutl")).of("openssl")

    shell.stop_last_job()
    shell.run("mv data-hub data")
    shell.run(block("tenants", "tenancy convert"))
    start_node(shell, "--set hub.enabled=true --set hub.tenant_isolation=storage")
    assert (shell.directory / "data" / BIRCH / "kv").is_dir()
    assert contents(shell, BIRCH_KEY) == {"docs": ["a"]}


def test_the_sdk_guide(shell):
    shell.run(block("multi-tenant", "cluster.trust"))
    shell.wait_for_node()
    shell.run(block("multi-tenant", "--operator"))
    shell.python(
        block("multi-tenant", "import Client"),
        block("multi-tenant", "tenant=ACME"),
        block("multi-tenant", "import QuotaExceededError"),
        block("multi-tenant", "import RateLimitError"),
        block("multi-tenant", "import PermissionDeniedError"),
        path=f"{REPOSITORY / 'tools/sdk/python/src'}:{python_clients.installed('sdk')}",
    )


@pytest.mark.full
def test_the_runbooks_find_their_log_messages(shell):
    start_with_hub(shell)
    shell.stop_last_job()
    shell.run("sudo apt install ./waggle_*.deb")
    shell.run("(env | grep ^HIVEHUB; echo WAGGLE_HUB__ENABLED=true) >/etc/waggle/waggled.env")
    shell.run("echo WAGGLE_HUB__USAGE_REPORT_INTERVAL=10 >>/etc/waggle/waggled.env; sudo systemctl restart waggled")
    shell.wait_for_node()
    write(shell, "docs", "a", key=ACME_KEY)
    assert "listening" in run_with_doctor(shell, block("runbooks", "wagglectl doctor")).of("journalctl")
    shell.run(block("runbooks", "Out of memory"), fails=["Out of memory"])

    shell.run("""curl -s localhost:12001/__mock/faults -d '{"kind":"refuse"}'""")
    assert refusal(shell, "/collections", BIRCH_KEY) == "HUB_UNAVAILABLE"
    wait_until(lambda: shell.succeeds(block("runbooks", "-g HiveHub").text))
    wait_until(lambda: shell.succeeds(block("runbooks", "has not taken all usage").text))
