"""Deploys the production cluster on loopback, then loses a node and restores a tenant as the runbooks say."""

import getpass
import json
import shutil
import sysconfig

import pytest

from debian_packages import unpacked
from manual import block
from mock_hub import SERVICE_KEY, MockHub
from reader_shell import wait_until
from scenes import ACME, BIRCH, active, call, contents, members, shown_id, tenant_key, wait_for_scheduled_backup, write

pytestmark = pytest.mark.full

INBOUND_SECRET = "an-inbound-secret-of-at-least-32-bytes"


class Site:
    """The workstation, the nodes and the load balancer. The operator works on the workstation."""

    def __init__(self, make_shell, hub=None):
        self.make_shell, self.hub, self.nodes = make_shell, hub, {}
        self.operator = make_shell("workstation")
        self.share = self.operator.root / "mnt"
        self.share.mkdir()
        self.operator.run(block("deployment", "mkdir -m 700 secrets"))
        # Python verifies this strictly since 3.13.
        self.operator.run("openssl verify -x509_strict -CAfile ca.crt secrets/tls.crt")
        if hub:
            self.operator.run(f"echo {SERVICE_KEY} >secrets/hub-key; echo {INBOUND_SECRET} >secrets/hub-inbound")

        for number in (1, 2, 3):
            self.install(number, f"n{number}")
        self.start("n3", "n1", "n2")
        self.nodes["n1"].run(block("deployment", ".root_credentials"))
        shutil.move(self.nodes["n1"].directory / "password", self.operator.directory)
        self.operator.run(block("deployment", "/auth/login"))
        self.wait_for_members()
        self.add_load_balancer()

    def machine(self, name):
        shell = self.make_shell(name)
        (shell.root / "mnt").symlink_to(self.share)
        shutil.copytree(self.operator.directory / "secrets", shell.directory / "secrets")
        shutil.copy(self.operator.directory / "ca.crt", shell.directory)
        return shell

    def install(self, number, machine):
        node = self.nodes[f"n{number}"] = self.machine(machine)
        node.run(block("deployment", "NAME=n1"), replace={"n1": f"n{number}", "10.0.0.11": f"127.0.0.1{number}"})
        node.run(block("deployment", "sudo rm -r /var/lib/waggle"))
        if self.hub:
            node.run(block("deployment", "hub-inbound"), replace={"https://hub.example.com": self.hub.url})

    def start(self, *names):
        for name in names:
            self.nodes[name].run(block("deployment", "--check-config"))
        for name in names:
            assert self.nodes[name].run(block("deployment", "$ADDRESS:8081/readyz")).of("curl").endswith("ok")

    def lose(self, name):
        self.nodes[name].run("kill -9 $(cat /run/waggled.pid); sudo systemctl stop waggled; rm -r /var/lib/waggle")
        wait_until(lambda: self.operator.succeeds("wagglectl tenant list") and (name, "down") in members(self.operator))

    def wait_for_members(self):
        wait_until(lambda: members(self.operator) == active("n1", "n2", "n3"))

    def add_load_balancer(self):
        root = unpacked("haproxy", "liblua5.3-0", "libopentracing-c-wrapper0", "libopentracing1")
        libraries = root / "usr/lib" / sysconfig.get_config_var("MULTIARCH")
        balancer = self.machine("balancer")
        balancer.run("mkdir bin; PATH=$PWD/bin:$PATH")
        (balancer.directory / "bin/haproxy").symlink_to(root / "usr/sbin/haproxy")
        balancer.run("export LD_LIBRARY_PATH=LIBRARIES", replace={"LIBRARIES": str(libraries)})
        balancer.run(block("deployment", "haproxy.cfg"), replace={"user haproxy": f"user {getpass.getuser()}"})
        wait_until(lambda: self.operator.succeeds("curl -s --no-fail-with-body https://10.0.0.10:15002"))

    def verify(self, key):
        operator = self.operator
        wait_for_scheduled_backup(operator)
        operator.run(block("deployment", "wagglectl members"))
        assert len(list(self.share.glob("backups/waggle/*/manifest.json"))) == 2
        operator.run(f"KEY={key}")
        shown = operator.run(block("deployment", "API=https"), fails=["# 401"])
        assert json.loads(shown.of("# 401"))["code"] == "AUTH_MISSING_KEY"

        self.nodes["n3"].run("sudo systemctl stop waggled")
        for _ in self.nodes:  # The load balancer takes them in turns.
            operator.run(block("deployment", "smoke/query"))
            assert '"id":"a"' in operator.last_output
        self.nodes["n3"].run("sudo systemctl start waggled")
        wait_until(lambda: operator.succeeds("curl -s http://10.0.0.13:8081/readyz"))


def test_with_local_keys_then_lose_nodes_and_restore_a_tenant(make_shell):
    site = Site(make_shell)
    operator = site.operator
    acme, birch = tenant_key(operator, ACME), tenant_key(operator, BIRCH)
    site.verify(acme)
    assert len(operator.ctl("shards")["shard_to_node"]) == 8 * 3
    assert call(operator, "/hub/usage/quota", acme)["quota"]["vectors"]["limit"] == 10_000_000
    scrape = 'curl -s $WAGGLE_ENDPOINT/metrics -H "Authorization: Bearer $(cat secrets/scrape-token)"'
    assert "waggle_memory_budget_bytes" in operator.output(scrape)

    # The node sees the client's address, not the load balancer's or a forged one.
    operator.run(f"wagglectl tenant ip-lists {ACME} --allow 127.0.0.99")
    through_balancer = 'curl -s $API/collections -H "X-API-Key: $KEY" -H "X-Forwarded-For: 127.0.0.99" --interface '
    operator.run(through_balancer + "127.0.0.99")
    operator.run(through_balancer + "127.0.0.98", fails=["curl"])
    assert json.loads(operator.last_output)["code"] == "IP_DENIED"
    operator.run(f"wagglectl tenant ip-lists {ACME} --clear")

    write(operator, "docs", "kept", key=birch)
    lose_and_replace_nodes(site)
    assert contents(operator, acme) == {"smoke": ["a"]}
    restore_acme(site, acme, birch)
    assert contents(operator, birch) == {"docs": ["kept", "later"]}


def lose_and_replace_nodes(site):
    operator = site.operator
    operator.run("export WAGGLE_ENDPOINT=https://10.0.0.12:15002")
    site.lose("n1")
    site.install(1, "new-n1")
    site.start("n1")
    site.wait_for_members()

    site.lose("n3")
    operator.run(block("runbooks", "wagglectl remove n3"))
    assert members(operator) == active("n1", "n2")
    site.install(3, "new-n3")
    site.start("n3")
    site.wait_for_members()
    operator.run("wagglectl rebalance; export WAGGLE_ENDPOINT=https://10.0.0.13:15002")


def restore_acme(site, acme, birch):
    operator = site.operator
    before = set(site.share.glob("backups/waggle/*"))
    operator.run(f"wagglectl cluster backup create; TENANT={ACME}")
    (backup,) = set(site.share.glob("backups/waggle/*")) - before
    write(operator, "smoke", "mistake", key=acme)
    write(operator, "docs", "later", key=birch)

    operator.run(block("runbooks", "CLUSTER_BACKUP_ID"), replace={"CLUSTER_BACKUP_ID": backup.name})
    uploaded = {"BACKUP_ID": shown_id(operator)()}
    operator.run(block("runbooks", "--suffix _restored"), replace=uploaded)
    assert "smoke_restored" in operator.last_output
    assert contents(operator, acme) == {"smoke": ["a", "mistake"], "smoke_restored": ["a"]}
    operator.run(block("runbooks", "tenant export"), replace=uploaded)
    assert contents(operator, acme) == {"smoke": ["a"], "smoke_restored": ["a"]}
    operator.run(
        'curl -s -X DELETE $WAGGLE_ENDPOINT/collections/smoke_restored -H "Authorization: Bearer $WAGGLE_TOKEN"'
        ' -H "x-hivehub-user-id: $TENANT"'
    )
    assert contents(operator, acme) == {"smoke": ["a"]}
    assert any(any(node.root.glob("var/lib/waggle/_node/exports/**/*.backup.gz")) for node in site.nodes.values())


def test_with_hivehub_then_upgrade_each_node(make_shell):
    with MockHub() as hub:
        site = Site(make_shell, hub)
        operator = site.operator
        key = "hh_live_" + "1" * 32
        hub.key(ACME, "READ_WRITE", key=key)
        site.verify(key)

        service = (
            f"curl -s --interface 10.0.0.20 -H 'x-hivehub-service: {INBOUND_SECRET}' -H 'x-hivehub-user-id: {ACME}'"
        )
        assert "smoke" in operator.output(f"{service} $WAGGLE_ENDPOINT/collections")
        operator.run(f"{service} $API/collections", fails=["curl"])
        assert json.loads(operator.last_output)["code"] == "AUTH_MISSING_KEY"

        # The steps of the rolling upgrade, to the same build.
        for name, node in site.nodes.items():
            operator.run(f"wagglectl drain {name}")
            node.run("sudo apt install ./waggle_*.deb")
            wait_until(lambda node=node: node.succeeds("curl -s http://$ADDRESS:8081/readyz"))
            wait_until(lambda name=name: operator.succeeds(f"wagglectl drain {name} --undo"))
            wait_until(lambda: operator.succeeds("wagglectl doctor"))
            write(operator, "smoke", name, key=key)
        assert contents(operator, key) == {"smoke": ["a", "n1", "n2", "n3"]}

        hub.fault("refuse")
        assert members(operator) == active("n1", "n2", "n3")
