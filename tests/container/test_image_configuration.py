"""What can be checked of the image without building it."""

import yaml

from debian_root import run
from node import REPOSITORY, built

FOLDER = REPOSITORY / "deploy/container"


def test_the_node_accepts_the_image_configuration_with_each_service_environment(tmp_path):
    checked = []
    for file in FOLDER.glob("compose*.yaml"):
        for name, service in yaml.safe_load(file.read_text())["services"].items():
            if name != "prometheus":
                # What Compose would substitute is a secret.
                variables = service["environment"].items()
                environment = {key: "0123456789abcdef" * 4 if "${" in value else value for key, value in variables}
                command = [built("tools/waggled/waggled"), "--config", FOLDER / "waggled.yml", "--check-config"]
                run(*command, "--data-dir", tmp_path, env=environment)
                checked.append(name)
    assert sorted(checked) == ["n1", "n2", "n3", "waggle"]
