"""Runs `wagglectl` against a node with a credential."""

import json
import subprocess

from node import built


def wagglectl(node, token, *words):
    command = [built("tools/wagglectl/wagglectl"), "--endpoint", f"http://127.0.0.1:{node.port}", "--yes", *words]
    return subprocess.run(command, env={"WAGGLE_TOKEN": token}, input="", capture_output=True, text=True, check=False)


def doctor(node, token, check):
    """The findings of one check that are not ok."""
    done = wagglectl(node, token, "--output", "json", "doctor")
    findings = [found for found in json.loads(done.stdout)["checks"] if found["check"] == check]
    assert findings, done
    assert done.returncode == 1 or all(found["result"] != "fault" for found in findings)
    return [found for found in findings if found["result"] != "ok"]
