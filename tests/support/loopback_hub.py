"""Keeps the tests' nodes away from the real HiveHub, which is the default of `hub.api_url`."""

import contextlib
import ipaddress
import pathlib
import re
import socket
import subprocess
import urllib.parse

SERVICE_KEY_NAME = re.compile("service_api_key|hivehub_api_key", re.IGNORECASE)


def is_loopback(url):
    host = urllib.parse.urlsplit(url).hostname
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(host).is_loopback
    return host == "localhost"


def refuse_other_hubs(command, environment):
    """Raises if the node of this command would call a hub that is not on loopback. It starts no node."""
    stated = [word.removeprefix("hub.api_url=") for word in command if word.startswith("hub.api_url=")]
    if stated and all(map(is_loopback, stated)):
        return
    has_file = "--config" in command or pathlib.Path("config.yml").exists()
    if not has_file and not any(map(SERVICE_KEY_NAME.search, [*command, *environment])):
        return  # A node with a hub does not start without the key.
    checked = subprocess.run([*command, "--check-config"], env=environment, capture_output=True, text=True, check=False)
    if checked.returncode:
        return  # Nor with a configuration that it refuses.
    effective = dict(re.findall(r'^([\w.]+): "?([^"\s]*)', checked.stdout, re.MULTILINE))
    has_tenants = "true" in (effective["hub.enabled"], effective["cluster.enabled"])
    if has_tenants and effective["cluster.trust"] == "hub" and not is_loopback(effective["hub.api_url"]):
        raise AssertionError(f"hub.api_url is {effective['hub.api_url']}; give the node a hub on loopback")


@contextlib.contextmanager
def closed_url():
    """A loopback port that is reserved, and refuses connections."""
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{reserved.getsockname()[1]}"
