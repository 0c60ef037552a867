"""States that several pages start from, and look-ups of what their commands should have done."""

import json
import re

from manual import block
from reader_shell import wait_until

ACME, BIRCH = "11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"
ACME_KEY, BIRCH_KEY = "hh_test_00000000000000000000000000000001", "hh_test_00000000000000000000000000000003"
OPERATOR_KEY = "hh_admin_00000000000000000000000000000009"
UUID = r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"


def start_node(shell, options=""):
    shell.run(f"waggled --data-dir data {options} &")
    shell.wait_for_node()


def start_with_hub(shell):
    """The HiveHub example, with the operator's key in WAGGLE_TOKEN and Acme in TENANT."""
    shell.run(block("hivehub", "mock-hub --listen"))
    shell.run("curl -s --retry 10 --retry-connrefused localhost:12001/__mock/users")
    shell.wait_for_node()
    shell.run(f"export WAGGLE_TOKEN={OPERATOR_KEY} TENANT={ACME}")


def log_in_as_root(shell):
    password = shell.output("sed -n 's/^password: //p' data/_node/.root_credentials")
    token = call(shell, "/auth/login", body={"username": "root", "password": password})["access_token"]
    shell.run(f"export WAGGLE_TOKEN={token}")


def key_in(output):
    return re.search(r"\b(wk|hh)_\w{32,}", output)[0]


def tenant_key(shell, tenant):
    return key_in(shell.output(f"wagglectl keys create app --tenant {tenant} --permission ADMIN"))


def curl(path, key=None, body=None):
    """A curl command for the node of WAGGLE_ENDPOINT."""
    command = f'curl -sS "$WAGGLE_ENDPOINT{path}"' + (f" -H 'Authorization: Bearer {key}'" if key else "")
    return command if body is None else f"{command} -d '{json.dumps(body)}'"


def call(shell, path, key=None, body=None):
    return json.loads(shell.output(curl(path, key, body)))


def refusal(shell, path, key=None, body=None):
    """The error code of a request that must fail."""
    shell.run(curl(path, key, body), fails=["curl"])
    return json.loads(shell.last_output)["code"]


def write(shell, collection, *ids, key=None):
    points = [{"id": each, "vector": [1, number]} for number, each in enumerate(ids)]
    assert call(shell, f"/collections/{collection}/points", key, {"points": points})


def contents(shell, key=None):
    """Maps each collection to its sorted ids."""
    names = [each["name"] for each in call(shell, "/collections", key)["collections"]]
    pages = {name: call(shell, f"/collections/{name}/vectors?limit=1000", key)["vectors"] for name in names}
    return {name: sorted(point["id"] for point in page) for name, page in pages.items()}


def members(shell):
    return sorted((node["name"], node["status"]) for node in shell.ctl("members")["nodes"])


def active(*names):
    return [(name, "active") for name in names]


def run_with_doctor(shell, commands):
    """Runs a block with `doctor --data-dir`, whose only fault may be the slow disk of a busy machine."""
    shown = shell.run(commands, may_fail=["doctor"])
    verdicts = {check: result for result, check in re.findall(r"^(\w+) +(\w+(?: \w+)?)  ", shown.of("doctor"), re.M)}
    assert verdicts.pop("disk latency") != "skipped"
    assert verdicts["health"] == "ok" and "fault" not in verdicts.values(), verdicts
    return shown


def wait_for_scheduled_backup(shell):
    """A schedule takes its first cluster backup at the start, and only one runs at a time."""

    def done():
        listed = shell.ctl("cluster backup list")
        return listed["backups"] and "running" not in [job["state"] for job in listed["jobs"]]

    wait_until(done)


def shown_id(shell):
    """A placeholder's value: the first UUID that the previous command printed."""
    return lambda: re.search(UUID, shell.last_output)[0]
