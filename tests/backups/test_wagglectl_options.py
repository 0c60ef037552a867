"""wagglectl never silently ignores --dry-run, --alpha or --id-field."""

import json

from saved import create, fill, held

REFUSAL = "does not support --dry-run"


def test_dry_run_keeps_collections_and_backups(client, ctl):
    fill(client, "docs", 3)
    backup = create(client)["id"]
    client.ok("DELETE", "/collections/docs")
    fill(client, "docs", 5)
    before = held(client, "docs")
    for command in (["restore", backup, "--overwrite"], ["delete", backup]):
        assert REFUSAL in ctl("--yes", "--dry-run", "backup", *command, code=2)
        assert REFUSAL in ctl("--yes", "backup", *command, "--dry-run", code=2)
    ctl("--yes", "--dry-run", "--", "backup", "delete", backup, code=2)
    ctl("--yes", "--dry-run", "collections", "delete", "docs")
    assert held(client, "docs") == before
    assert backup in ctl("backup", "list")


def test_dry_run_refuses_commands_without_a_preview(node, ctl, tmp_path):
    target = tmp_path / "untouched"
    for command in (
        "backup create nightly",
        "backup schedule --off",
        "backup schedule --every-hours 1",
        "backup job 1 --cancel",
        f"backup download 1 {target}",
        "cluster backup cancel",
        f"tenancy convert --to storage --data-dir {target}",
        f"init --data-dir {target}",
        f"join --data-dir {target} --peer 127.0.0.1:{node.port} --join-token-file {target}",
        "token create",
        "failover --replica 1",
        "drain 1",
        "move 1 --to 1",
        "resync 1",
    ):
        assert REFUSAL in ctl("--dry-run", *command.split(), code=2)
    assert not target.exists()


def test_dry_run_allows_read_only_commands(client, ctl):
    fill(client, "docs", 3)
    backup = create(client)["id"]
    for command in ("version", "collections", "backup list", "backup schedule", f"backup show {backup}"):
        assert ctl(*command.split(), "--dry-run") == ctl(*command.split())


def test_alpha_weights_a_hybrid_search(ctl, tmp_path):
    source = tmp_path / "shop.csv"
    source.write_text("sku,text,v0,v1\nnear,bread,1,0\nword,water,0,1\n")
    ctl("import", source, "--collection", "shop", "--create", "--id-field", "sku")
    for alpha, best in (("1", "near"), ("0", "word")):
        found = ctl("--output", "json", "query", "shop", "water", "--vector", "[1,0]", "--alpha", alpha)
        assert json.loads(found)["results"][0]["id"] == best


def test_a_named_id_column_must_exist(client, ctl, tmp_path):
    source = tmp_path / "shop.csv"
    source.write_text("sku,v0,v1\na,1,0\n")
    command = ("import", source, "--collection", "shop", "--create")
    for column in ("skuu", "id"):
        assert f"no column '{column}'" in ctl(*command, "--id-field", column, code=1)
    assert client.ok("GET", "/collections")["total"] == 0
    assert "1 records" in ctl(*command)


def test_a_vector_in_place_of_the_text_suggests_the_option(ctl):
    assert "--vector" in ctl("search", "shop", "[1,0]", code=2)


def test_a_drill_takes_a_collection_without_vectors(client, ctl):
    client.ok("POST", "/collections/notes/points", {"points": [{"id": "a", "text": "Bees dance."}]})
    assert "1 collections with 1 vectors were restored and verified" in ctl("backup", "drill", create(client)["id"])
