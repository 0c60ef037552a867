"""The pages on installing, securing, monitoring and upgrading one node."""

import json
import os

from manual import block
from reader_shell import wait_until
from scenes import ACME, call, contents, key_in, log_in_as_root, refusal, run_with_doctor, start_node, tenant_key, write


def install(shell):
    shell.run("sudo apt install ./waggle_*.deb")
    shell.wait_for_node()


def test_install(shell):
    install(shell)
    found = shell.run(block("install", "points.jsonl")).of("query")
    assert found.index("east") < found.index("north")
    shell.run(block("runbooks", "wagglectl compact"))
    assert call(shell, "/cluster/compaction")["finished"] == 1
    shell.run(block("scrub", "wagglectl scrub"))
    assert call(shell, "/cluster/scrub")["finished"] == 1
    shell.run("echo secret >operator.key")
    shell.run(block("install", "waggled.env"))
    for name in ("waggled.env", "operator.key"):
        assert (shell.root / "etc/waggle" / name).stat().st_mode & 0o777 == 0o600


def test_upgrade_and_rollback(shell):
    """Both packages are this build. `./waggle upgrade` tests a change of version."""
    install(shell)
    write(shell, "docs", "before")
    shell.run(block("upgrade", "cp -aT"))
    shell.wait_for_node()
    shell.run(block("upgrade", "wagglectl version"))
    write(shell, "docs", "after")
    assert contents(shell) == {"docs": ["after", "before"]}
    shell.run(block("upgrade", "upgrade hold"))
    shell.run(block("upgrade", "wagglectl --version"))
    shell.wait_for_node()
    assert call(shell, "/cluster/upgrade")["held"] and contents(shell) == {"docs": ["after", "before"]}
    assert "is finalized" in shell.run(block("upgrade", "upgrade finalize")).of("finalize")
    shell.run(block("upgrade", "waggle.upgraded"))
    shell.wait_for_node()
    assert contents(shell) == {"docs": ["before"]}


def test_monitoring_and_memory(shell):
    shell.write("config.yml", block("monitoring", "liveness:"))
    shell.write("config.yml", block("memory", "memory_budget_mb"))
    start_node(shell)
    shown = run_with_doctor(shell, block("monitoring", "wagglectl status"))
    assert json.loads(shown.of("/health"))["status"] == "healthy"
    (budget,) = (line for line in shown.of("/metrics").splitlines() if line.startswith("waggle_memory_budget_bytes"))
    assert float(budget.split()[1]) == 4096 * 2**20
    assert shell.output("curl -s localhost:8081/readyz") == "ok"


def test_authentication(shell):
    shell.run(block("authentication", "auth.enabled=true"))
    shell.wait_for_node()
    admin = key_in(shell.run(block("authentication", "keys create admin")).of("keys create"))
    assert refusal(shell, "/collections") == "AUTH_MISSING_KEY"
    write(shell, "docs", "a", key=admin)

    shell.run(block("authentication", "/auth/users"))
    analyst = call(shell, "/auth/login", body={"username": "analyst", "password": "a long password"})["access_token"]
    assert contents(shell, analyst) == {"docs": ["a"]}
    assert refusal(shell, "/collections/docs/points", analyst, {"points": []}) == "FORBIDDEN"

    def key_id():
        return next(key["id"] for key in shell.ctl("keys list")["keys"] if key["name"] == "ci")

    shown = shell.run(block("authentication", "keys rotate"), replace={"KEY_ID": key_id})
    assert refusal(shell, "/collections", key_in(shown.of("keys create"))) == "AUTH_INVALID_KEY"
    assert contents(shell, key_in(shown.of("keys rotate"))) == {"docs": ["a"]}


def test_local_tenants_ip_lists_and_the_audit_log(shell):
    shell.run(block("security", "genpkey"))
    shell.write("config.yml", block("authentication", "trust: local"))
    start_node(shell, "--set audit.signing_key_file=audit.pem")
    log_in_as_root(shell)
    key = key_in(shell.run(block("authentication", "tenant-admin")).of("keys create"))
    write(shell, "docs", "a", key=key)
    acme = shell.ctl("tenant show acme")["tenant_id"]
    assert call(shell, "/collections/docs", key)["owner_id"] == acme

    def try_the_key():
        assert refusal(shell, "/collections", key) == "IP_DENIED"
        return "--clear"

    shell.run("TENANT=acme")
    shell.run(block("security", "ip-lists"), replace={"--clear": try_the_key})
    assert contents(shell, key) == {"docs": ["a"]}
    assert acme in shell.run(block("security", "audit tail")).of("audit tail")
    shell.stop_last_job()
    assert shell.ctl("audit verify --public-key audit.pub")["signed_seq"] > 0


def test_tls(shell):
    shell.run("mkdir /etc/waggle; cd /etc/waggle")
    new = "openssl req -x509 -newkey ed25519 -noenc -subj /CN=localhost"
    shell.run(f"{new} -keyout tls.key -out tls.crt; cd")
    shell.write("config.yml", block("security", "proxy_protocol"))
    shell.write("config.yml", block("security", "cert_path"), replace={"0.0.0.0": "127.0.0.1"})
    shell.run("waggled --data-dir data &")
    wait_until(lambda: shell.succeeds("curl -s --cacert /etc/waggle/tls.crt https://localhost:15002/readyz"))
    shell.run("export WAGGLE_ENDPOINT=https://localhost:15002 SSL_CERT_FILE=/etc/waggle/tls.crt")
    assert refusal(shell, "/collections") == "AUTH_MISSING_KEY"


MARKER = "plain" + os.urandom(16).hex()


def in_plain_text(directory):
    return any(MARKER.encode() in path.read_bytes() for path in directory.rglob("*") if path.is_file())


def test_encryption(shell):
    shell.run(block("encryption", "openssl rand"))
    shell.wait_for_node()
    write(shell, "docs", MARKER)
    shell.run("openssl rand -hex 32 > master.key")
    shell.run(block("encryption", "rotate-key"))
    shell.stop_last_job()
    assert not in_plain_text(shell.directory / "data-encrypted")
    options = "--set hub.tenant_isolation=storage --set tenancy.encryption.enabled=true"
    options += " --set tenancy.encryption.key_file=master.key"
    shell.run("mv data-encrypted data")
    start_node(shell, options)
    assert contents(shell) == {"docs": [MARKER]}
    shell.stop_last_job()

    shell.run("rm -r data")
    shell.write("config.yml", block("authentication", "trust: local"))
    start_node(shell)
    log_in_as_root(shell)
    key = tenant_key(shell, ACME)
    write(shell, "docs", MARKER, key=key)
    shell.stop_last_job()
    assert in_plain_text(shell.directory / "data")
    shell.run(block("encryption", "tenancy encrypt"))
    assert not in_plain_text(shell.directory / "data")
    start_node(shell, options)
    assert contents(shell, key) == {"docs": [MARKER]}
    shell.run(block("authentication", "tenancy decrypt"))
    login = {"username": "root", "password": shell.output("cat password")}
    assert call(shell, "/auth/login", body=login)["access_token"]
