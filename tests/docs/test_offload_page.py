"""The page on idle tenants in a bucket."""

from manual import block
from s3_server import BUCKET, KEY_ID, REGION, SECRET, S3Server
from scenes import ACME, ACME_KEY, OPERATOR_KEY, contents, write


def test_its_configuration_offloads_a_tenant(shell):
    with S3Server() as s3:
        ours = {
            "https://s3.eu-central-1.amazonaws.com": f"http://127.0.0.1:{s3.port}",
            "region: eu-central-1": f"region: {REGION}",
            "waggle-tenants": BUCKET,
            "/etc/waggle/s3-credentials": "s3-credentials",
        }
        shell.write("offload.yml", block("offload", "idle_seconds"), replace=ours)
        shell.write("s3-credentials", block("offload", "[default]"), replace={"KEY_ID": KEY_ID, "SECRET": SECRET})
        shell.run("chmod 600 s3-credentials")
        shell.run(block("hivehub", "mock-hub --listen"), replace={"waggled ": "waggled --config offload.yml "})
        shell.run("curl -s --retry 10 --retry-connrefused localhost:12001/__mock/users")
        shell.wait_for_node()
        write(shell, "docs", "a", key=ACME_KEY)
        shell.run(f"WAGGLE_TOKEN={OPERATOR_KEY} wagglectl tenant offload {ACME}")
        assert [name.split("/")[:3] for name in s3.objects] == [["production", "tenants", ACME]]
        assert contents(shell, ACME_KEY) == {"docs": ["a"]}
