"""Configuration files as people write them, read with --check-config."""

import json
import os
import pwd
import subprocess

import pytest

from node import built


def write(path, text, encoding="utf-8"):
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(text.encode(encoding))
    path.chmod(0o600)


@pytest.fixture
def check(tmp_path):
    def run(text, *arguments, encoding="utf-8", code=0):
        write(tmp_path / "config.yml", text, encoding)
        command = [built("tools/waggled/waggled"), "--check-config", *arguments]
        environment = {**os.environ, "HOME": str(tmp_path / "home")}
        done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == code, done.stderr
        return done.stdout + done.stderr

    return run


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "utf-32"])
@pytest.mark.parametrize("newline", ["\r", "\r\n"])
def test_line_ends(check, newline, encoding):
    text = "# comment\nserver:\n  port: 15010\ndata_dir: včela\n"  # In UTF-16, one byte of č is a carriage return.
    assert check(text.replace("\n", newline), encoding=encoding) == check(text)


@pytest.mark.parametrize(
    "text, message",
    [
        ("server:\n\tport: 1\n", "2: not valid YAML: the line is indented with a tab"),
        ("server:\n  port:\u00a01\n  host: x\n", "2: not valid YAML: a no-break space"),
        ("server:\u00a0\n  port: 1\n", "1: not valid YAML: a no-break space"),
        ("server:\n\u00a0\u00a0port: 1\n", "2: a no-break space"),
        ("server:\n  port:\u00a01\n", "2: a no-break space"),
    ],
)
def test_an_invisible_character_is_named(check, text, message):
    assert f"config.yml:{message}" in check(text, code=78)


def test_a_carriage_return_is_no_part_of_a_listed_secret(check, tmp_path):
    write(tmp_path / "secrets", "a" * 31 + "\r\n" + "b" * 32 + "\r\n")
    assert "at least 32 bytes" in check("hub.inbound.secrets_file: secrets", code=78)


def test_a_tilde_is_the_home_directory(check, tmp_path):
    home = tmp_path / "home"
    provider = {"name": "p", "url": "http://127.0.0.1:1/", "model": "m", "dimension": 2, "api_key_file": "~/key"}
    write(home / "key", "k" * 32)
    write(home / "providers.json", json.dumps([provider]), "utf-8-sig")
    write(
        home / "more.yml", "auth.enabled: true\nauth.jwt_secret_file: ~/key\nembedding.providers_file: ~/providers.json"
    )
    write(home / "main.yml", "include: ~/more.yml\ndata_dir: ~/data\naudit.dir: ~root/audit\ncluster.node_id: ~n")
    shown = check("", "--config=~/main.yml", "--set", "backup.cluster_dir=~")
    assert f'data_dir: "{home}/data"' in shown
    assert f'backup.backup_dir: "{home}/data/hub_backups"' in shown
    assert f'backup.cluster_dir: "{home}"' in shown
    assert f'audit.dir: "{pwd.getpwnam("root").pw_dir}/audit"' in shown
    assert 'cluster.node_id: "~n"' in shown
    assert "data_dir: no home directory is known for '~no-such-user'" in check("data_dir: ~no-such-user/d")


def test_data_under_a_directory_named_tilde_stays_in_use(check, tmp_path):
    (tmp_path / "~" / "data").mkdir(parents=True)
    shown = check("data_dir: ~/data")
    assert 'data_dir: "~/data"' in shown
    assert "'./~/data' exists and is used" in shown


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        ("hidden", "(line 1)"),
        ("[other]\na=hidden", "no profile [default]"),
        ("[default]\na=hidden", "needs aws_access_key_id"),
    ],
)
def test_a_bad_credentials_file(check, tmp_path, text, reason):
    write(tmp_path / "keys", text)
    shown = check("backup.s3: {endpoint: 'http://127.0.0.1:1', bucket: b, credentials_file: keys}", code=78)
    assert reason in shown
    assert "hidden" not in shown


def test_vectorizers_switch_turns_mcp_off(file_node):
    node = file_node("compat: {vectorizer_config: true}\napi: {mcp: {enabled: false, port: 1}}\n")
    assert node.client().post("/mcp", {"jsonrpc": "2.0", "id": 1, "method": "ping"}).status == 404


@pytest.mark.parametrize("setting", [b"zone=x\xff", b"zone=a b", b"zone=" + b"a" * 64, b"node_id=\xff"])
def test_what_would_spoil_the_member_record(check, setting):
    assert f"cluster.{setting.split(b'=')[0].decode()}" in check("", "--set", b"cluster." + setting, code=78)


def test_the_default_file_may_end_in_yaml(check, tmp_path):
    write(tmp_path / "config.yaml", "auth: {enabled: true}")
    assert "config.yaml: would be ignored" in check("", code=78)
    assert "auth.enabled: false" in check("", "--config", "config.yml")
    (tmp_path / "config.yml").unlink()
    shown = subprocess.check_output([built("tools/waggled/waggled"), "--check-config"], cwd=tmp_path, text=True)
    assert "auth.enabled: true" in shown
