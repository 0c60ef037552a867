"""Rules that hold for every configuration key. The cases come from the table of keys, so a new key cannot escape."""

import os
import re
import subprocess
import sys

import pytest

from node import REPOSITORY, built

sys.path.insert(0, str(REPOSITORY / "tools" / "docs"))

from source_tables import key_specs

KEYS = {spec["path"].replace(".NAME.", ".pro."): spec for spec in key_specs()}
SWITCHES_OFF = {key for key, spec in KEYS.items() if key.endswith(".enabled") and spec.get("fallback") != "true"}
# Secrets, and keys beside a switch that is off, which promise no protection or work anyway.
NEED_NO_SWITCH = re.compile(
    r"""hub\.(api_url|service_\w+|protocol|paths\.\w+|timeout_seconds|retries|inline_deadline_ms
        |usage_report_interval|usage\.\w+|tenant_isolation|allow_\w+|cache\.\w+|connection_pool\.\w+|circuit_breaker\.\w+
        |use_check_quota|key_patterns)
    |cluster\.(trust|protect_health|node_id|zone|listen|advertise|peers|join_\w+|replication_factor|groups|\w+_(seconds?|ms))
    |\w+\.s3\.\w+|audit\.dir|qdrant\.api_key|metrics\.scrape_token""",
    re.VERBOSE,
)


def kind_of(key):
    return KEYS[key].get("kind", "text")


def other_value(key):
    """Well-typed, and not the default."""
    spec, kind = KEYS[key], kind_of(key)
    default = spec.get("fallback", "")
    if kind == "boolean":
        return "false" if default == "true" else "true"
    if kind == "choice":
        return next(choice for choice in spec["choices"].split("|") if choice != default)
    if kind in ("integer", "size", "duration"):
        return str(int(default or spec.get("min", "0")) + 1)
    text = "s" * 48 if kind.startswith("secret") else "10.0.0.1"
    return f"[{text}]" if kind.endswith("list") else text


@pytest.fixture
def problems(tmp_path):
    def check(values, *arguments):
        """What is said about each key."""
        file = tmp_path / "config.yml"
        file.touch(0o600)
        file.write_text("".join(f"{key}: {value}\n" for key, value in values.items()))
        command = [built("tools/waggled/waggled"), *arguments]
        environment = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        done = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=20, check=False
        )
        assert done.returncode == 78, done.stderr
        said = {}
        for key, message in re.findall(r"^config\.yml:\d+: (\S+): (.*)", done.stderr, re.MULTILINE):
            said[key] = said.get(key, "") + message
        return said

    return check


def test_a_protection_needs_its_switch(problems):
    sections = tuple(switch.removesuffix("enabled") for switch in SWITCHES_OFF)
    promising = {
        key for key in KEYS if key.startswith(sections) or kind_of(key).startswith("secret") or "rate_limit" in key
    }
    guarded = {key for key in promising - SWITCHES_OFF if not NEED_NO_SWITCH.fullmatch(key)}
    assert {"tenancy.encryption.key_file", "auth.root_password", "security.ip.global_blocklist"} < guarded
    said = problems({key: other_value(key) for key in guarded}, "--check-config")
    assert {key for key in guarded if "switch that on" not in said.get(key, "")} == set()


def test_such_a_node_does_not_start(problems):
    said = problems({"security.ip.global_blocklist": "[10.0.0.1]"}, "--port", "0")
    assert "needs security.ip.enabled" in said["security.ip.global_blocklist"]


def test_an_allowlist_that_keeps_nobody_out_is_refused(problems):
    rules = {"enabled": "true", "global_allowlist": "[10.0.0.1]", "default_policy": "allow"}
    said = problems({f"security.ip.{key}": value for key, value in rules.items()}, "--check-config")
    assert "contradicts security.ip.global_allowlist" in said["security.ip.default_policy"]


def test_a_misspelt_key_is_refused_with_its_name(problems):
    said = problems({key + "x": other_value(key) for key in KEYS}, "--check-config")
    assert [key for key in KEYS if f"did you mean {key}?" not in said.get(key + "x", "")] == []


def test_a_removed_key_is_refused_with_what_to_do(problems):
    removed = {"hub.path_set": "v1", "hub.usage.style": "per_collection", "hub.entitlement.public_key": "AAAA"}
    said = problems(removed | {"hub.signing.required": "none"}, "--port", "0")
    assert [key for key in removed if "remove it, and see the changelog" not in said.get(key, "")] == []
    assert "service" in said["hub.signing.required"]


def test_another_setting_is_no_suggestion(problems):
    said = problems({"hub.usage.retain_days": 1, "hub.cache.negative_ttl_seconds": 1}, "--check-config")
    assert [message.partition(",")[0] for message in said.values()] == ["unknown key; remove it"] * 2


def test_a_path_takes_only_its_own_placeholders(problems):
    paths = {"report_usage": "POST /{collection_id}", "ship_logs": "POST /{user_id}", "get_user": "GET /{user_id}"}
    said = problems({f"hub.paths.{name}": path for name, path in paths.items()}, "--check-config")
    assert set(said) == {"hub.paths.report_usage", "hub.paths.ship_logs"}
    assert all("placeholder" in message for message in said.values())


@pytest.mark.parametrize("value", ["{a: 1}", "[[1]]", "nonsense", "1.5"])
def test_an_ill_typed_value_is_refused(problems, value):
    texts = ("text", "secret") if value in ("nonsense", "1.5") else ()
    keys = [key for key in KEYS if kind_of(key) not in texts]
    said = problems(dict.fromkeys(keys, value), "--check-config")
    assert [key for key in keys if key not in said and f"{key}.a" not in said] == []
