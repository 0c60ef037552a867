"""The pages on backups and disaster recovery."""

import datetime
import json

from manual import block
from reader_shell import wait_until
from s3_server import BUCKET, KEY_ID, REGION, SECRET, S3Server
from scenes import contents, shown_id, start_node, wait_for_scheduled_backup, write


def backups(shell):
    return {each["name"]: each for each in shell.ctl("backup list")["backups"]}


def test_restore_without_tenants(shell):
    start_node(shell)
    write(shell, "docs", "a")
    backup = shell.ctl("backup create daily")["backup"]["id"]
    write(shell, "docs", "mistake")
    shell.run(block("runbooks", "cluster backup create &&"), replace={"BACKUP_ID": backup})
    assert contents(shell) == {"docs": ["a"]}
    assert len(shell.ctl("cluster backup list")["backups"]) == 1


def test_undoing_a_deletion(shell):
    start_node(shell)
    shell.run(block("backup", "collections restore"))
    assert contents(shell) == {"drafts": []}


def test_backups(shell):
    start_node(shell)
    write(shell, "docs", "a")
    shell.run(block("backup", "create daily"), replace={"BACKUP_ID": shown_id(shell)})
    assert contents(shell) == {"docs": ["a"], "docs_restored": ["a"]}
    assert len(shell.ctl("backup list")["backups"]) == 2

    write(shell, "docs", "b")
    shell.run(block("backup", "create monday"), replace={"BACKUP_ID": shown_id(shell)})
    newest = shell.ctl("backup list")["backups"]
    assert sorted(each["kind"] for each in newest) == ["full", "full", "full", "incremental"]

    shown = shell.run(block("backup", "--daily-at"))
    assert "03:30" in shown.of("# the next run")
    assert "03:30" not in shell.output("wagglectl backup schedule")

    def completed_job():
        wait_until(lambda: "running" not in [job["state"] for job in shell.ctl("backup jobs")["jobs"]])
        return backups(shell)["nightly"]["id"]

    shown = shell.run(block("backup", "--no-wait"), fails=["--cancel"], replace={"JOB_ID": completed_job})
    assert backups(shell)["nightly"]["id"] in shown.of("backup jobs")
    assert "completed" in shown.of("--cancel")


def test_point_in_time_recovery(shell):
    start_node(shell, "--set backup.pitr.enabled=true")
    write(shell, "docs", "kept")
    wait_until(lambda: shell.ctl("backup restore-points").get("earliest"))
    # The page's time has whole seconds.
    moment = datetime.datetime.now(datetime.UTC).replace(microsecond=0) + datetime.timedelta(seconds=1)
    wait_until(lambda: datetime.datetime.now(datetime.UTC) > moment + datetime.timedelta(milliseconds=10))
    write(shell, "docs", "mistake")
    shell.run(block("backup", "restore-points"), replace={"5 minutes ago": moment.isoformat()})
    assert contents(shell) == {"docs": ["kept", "mistake"], "docs_old": ["kept"]}


def test_s3(shell):
    with S3Server() as s3:
        ours = {"https://s3.example.com": f"http://127.0.0.1:{s3.port}", "eu-central-1": REGION, "backups": BUCKET}
        shell.write("config.yml", block("backup", "s3:"), replace=ours)
        shell.run(f"export AWS_ACCESS_KEY_ID={KEY_ID} AWS_SECRET_ACCESS_KEY={SECRET}")
        start_node(shell)
        write(shell, "docs", "a")
        shell.run("wagglectl backup create daily")
        wait_until(lambda: backups(shell)["daily"]["remote"] == "stored")


def test_the_archive_in_a_bucket(shell):
    with S3Server() as s3:
        ours = {"https://s3.example.com": f"http://127.0.0.1:{s3.port}", "eu-central-1": REGION, "backups": BUCKET}
        shell.write("config.yml", block("disaster-recovery", "s3:"), replace=ours)
        shell.run(f"export AWS_ACCESS_KEY_ID={KEY_ID} AWS_SECRET_ACCESS_KEY={SECRET}")
        start_node(shell)
        wait_until(lambda: "active" in shell.run("wagglectl archive status").of("wagglectl archive status"))
        assert "production/archive/streams/control" in s3.objects


def test_disaster_recovery(shell):
    assert "docs" in shell.run(block("disaster-recovery", "start old"), fails=["kill -9"]).of("wagglectl collections")
    shell.run("wait $!; export WAGGLE_ENDPOINT=http://127.0.0.1:15002; mv new data; mkdir /mnt/")

    shell.write("config.yml", block("disaster-recovery", "cluster_dir: /mnt"))
    start_node(shell)
    assert contents(shell) == {"docs": ["1"]}
    wait_for_scheduled_backup(shell)
    shell.run(block("disaster-recovery", "backup verify"), replace={"BACKUP_ID": shown_id(shell)})
    manifests = [json.loads(path.read_text()) for path in shell.root.glob("mnt/backups/waggle/*/manifest.json")]
    assert {manifest["tenants"][0]["vector_count"] for manifest in manifests} == {1}
