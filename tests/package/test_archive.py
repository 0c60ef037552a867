"""The relocatable archive, used as the manual says: by a user who is not root, in a bare root of another release."""

import os
import re
import shutil
import sys
import tarfile

import pytest

from debian_package import built_archive
from debian_root import CLEAN_ENVIRONMENT, bootstrap, run, this_release
from node import REPOSITORY
from ports import free_port

sys.path.insert(0, str(REPOSITORY / "tests/docs"))
from manual import block

pytestmark = [pytest.mark.full, pytest.mark.timeout(3600)]

HOME = "/home/a user"
USER = "4321:4321"


@pytest.fixture(scope="module")
def archive():
    return built_archive()


@pytest.fixture(scope="module")
def bare_root(tmp_path_factory, archive):
    assert os.geteuid() == 0, "mmdebstrap and chroot need root; run these tests with sudo"
    root = tmp_path_factory.mktemp("bare") / "root"
    bootstrap(root, {"bookworm": "trixie", "trixie": "forky"}[this_release()], include=())
    for tool in ("python3", "cc", "curl"):
        assert not (root / "usr/bin" / tool).exists()
    home = root / HOME.lstrip("/")
    home.mkdir()
    shutil.copy(archive, home)
    run("chown", USER, home)
    yield root
    shutil.rmtree(root)


def as_user(root, script):
    """In a process namespace of its own, so that nothing outlives the script."""
    port = free_port()
    environment = {
        **{name: value for name, value in os.environ.items() if re.match(r"(?i)HF_|PIP_.*INDEX|.*_proxy$", name)},
        **CLEAN_ENVIRONMENT,
        "HOME": HOME,
        "WAGGLE_SERVER__PORT": str(port),
        "WAGGLE_ENDPOINT": f"http://127.0.0.1:{port}",
    }
    # How this machine reaches PyPI and the Hub.
    shutil.copy("/etc/hosts", root / "etc")
    if trusted := os.environ.get("SSL_CERT_FILE"):
        shutil.copy(trusted, root / "etc/trusted.pem")
        environment["SSL_CERT_FILE"] = "/etc/trusted.pem"
    enter = ["unshare", "--pid", "--fork", "--kill-child", f"--mount-proc={root}/proc", "chroot", f"--userspec={USER}"]
    return run(*enter, root, "bash", "-emc", f"cd\n{script}", env=environment, timeout=1800)


def test_it_imports_and_searches_and_sets_up_the_embedder(bare_root):
    embedder_port = free_port()
    output = as_user(
        bare_root,
        f"""
{block("install", "tar -xf").text}
{block("install", "query facts").text}
echo ---
sed -i s/15020/{embedder_port}/ waggle/share/waggle/embedder/providers.json
waggle-embedder --port {embedder_port} >embedder.log 2>&1 &
until grep -qs 'listening on' embedder.log; do kill -0 $! || {{ cat embedder.log; exit 1; }}; sleep 0.2; done
kill %1; wait %1
{block("install", "query meanings").text}
echo ---
waggle-extract --install
echo '<html><body><p>Wasps make paper.</p></body></html>' >page.html
wagglectl import page.html --format documents --collection pages --create
wagglectl query pages paper
""",
    )
    by_words, by_meaning, extracted = output.split("---\n")
    assert "Bees make honey" in by_words and "Cows" not in by_words
    assert "Cows give milk" in by_meaning and "Bees" not in by_meaning
    assert "Wasps make paper" in extracted


def test_it_loads_nothing_from_the_system_but_glibc(archive, tmp_path):
    run("tar", "-xf", archive, "-C", tmp_path)
    programs = [tmp_path / "waggle" / name for name in ("bin/waggled", "bin/wagglectl", "python/bin/python3")]
    outside = {path for path in re.findall(r"=> (/\S+)", run("ldd", *programs)) if not path.startswith(str(tmp_path))}
    assert outside
    for path in outside:
        assert run("dpkg-query", "--search", "*/" + os.path.basename(path)).startswith("libc6")


def test_each_library_has_its_licence(archive):
    with tarfile.open(archive) as files:
        names = files.getnames()
        sources = files.extractfile("waggle/licenses/SOURCES").read().decode()
    for library in (os.path.basename(name) for name in names if name.startswith("waggle/lib/")):
        owners = {line.split(":")[0] for line in run("dpkg-query", "--search", f"*/{library}").splitlines()}
        assert any(f"waggle/licenses/{each}.copyright" in names and f"\n{each}\t" in sources for each in owners), (
            library
        )
    assert re.search(r"\traft 0\.22\.1", sources)


def test_the_checksums_hold_and_the_manual_states_the_glibc(archive):
    assert archive.name in run("sha256sum", "--check", "SHA256SUMS", cwd=archive.parent)
    if this_release() == "bookworm":
        needed = re.search(r"glibc([\d.]+)\.tar", archive.name)[1]
        assert f"glibc {needed} or later" in (REPOSITORY / "docs/operations/install.md").read_text()
