"""The package, and `meson install` from a clone, under systemd in a Debian root without a checkout or a compiler.

The package is built from the work tree and the clone from HEAD. The containers need root.
"""

import json
import os
import pathlib
import random
import shutil
import tempfile

import pytest

from debian_package import built_package
from debian_root import booted, bootstrap, download, run, wait_until
from node import REPOSITORY

# With a cold compiler cache, a fixture compiles the whole product.
pytestmark = [pytest.mark.full, pytest.mark.timeout(3600)]

CONFIG = "/etc/waggle/waggled.yml"
APT = "apt-get --yes --no-install-recommends"
INSTALL = f"{APT} install /srv/waggle.deb"
WAGGLECTL = "runuser -u waggle -- wagglectl"
SETUP = "meson setup --native-file tools/dev/release.ini"
# More than a mutable segment holds, so that the node writes and maps a segment file.
POINTS = 9000


def build_step(source, command):
    """With Debian's compiler, as for the package: the clean root has only Debian's C++ library."""
    debian = "PATH=/usr/bin:$PATH; export LD_LIBRARY_PATH=/usr/lib/$(g++ -print-multiarch)"
    run("bash", "-ec", f"{debian}; source tools/dev/ccache.env; {command}", cwd=source)


def compile_commands(build):
    entries = json.loads((build / "compile_commands.json").read_text())
    return {entry["output"]: entry["command"].replace(str(build), "BUILD") for entry in entries}


@pytest.fixture(scope="module")
def package():
    return built_package()


@pytest.fixture(scope="module")
def dependencies(package):
    return run("dpkg-deb", "--field", package, "Depends").strip()


@pytest.fixture(scope="module")
def clean_root(tmp_path_factory, package, dependencies):
    assert os.geteuid() == 0, "mmdebstrap and systemd-nspawn need root; run these tests with sudo"
    root = tmp_path_factory.mktemp("debian") / "root"
    bootstrap(root)
    download(root, dependencies)
    shutil.copy(package, root / "srv/waggle.deb")
    yield root
    shutil.rmtree(root)


@pytest.fixture
def host(clean_root, tmp_path):
    root = tmp_path / "root"
    run("cp", "--archive", "--reflink=auto", clean_root, root)
    with booted(root) as container:
        # The node ignores the EPERM of some system calls. Here a call that the unit filters kills it for good.
        strict = "[Service]\nSystemCallErrorNumber=\nRestartPreventExitStatus=SIGSYS\n"
        container.write("/etc/systemd/system/waggled.service.d/strict.conf", strict)
        yield container
        print(journal(container))
    shutil.rmtree(root)


def journal(host):
    return host.shell("journalctl --unit waggled --lines 100 --no-pager")


def service(host, name):
    return host.shell(f"systemctl show waggled --value --property {name}")


def wait_for(host, condition):
    wait_until(condition, lambda: journal(host))


def wait_ready(host):
    wait_for(host, lambda: host.shell("wagglectl collections >/dev/null; echo ready", check=False))


def vector(number):
    generator = random.Random(number)
    return [round(generator.gauss(0, 1), 4) for _ in range(16)]


def import_points(host):
    lines = (json.dumps({"id": f"p{number}", "vector": vector(number)}) + "\n" for number in range(POINTS))
    host.write("/srv/import/points.jsonl", "".join(lines))
    host.shell("chown -R waggle /srv/import")
    wait_ready(host)
    host.shell(f"{WAGGLECTL} import /srv/import/points.jsonl --collection points --create")
    wait_for(host, lambda: host.shell("find /var/lib/waggle -name '*.segment'", check=False))


def assert_search_finds_points(host):
    wait_ready(host)
    for number in (0, POINTS // 2, POINTS - 1):
        answer = json.loads(host.shell(f"{WAGGLECTL} --output json query points --vector '{vector(number)}'"))
        assert answer["results"][0]["id"] == f"p{number}"


def assert_confined(host):
    pid = service(host, "MainPID")
    status = dict(line.split(":\t", 1) for line in host.shell(f"cat /proc/{pid}/status").splitlines())
    assert set(status["Uid"].split()) == {host.shell("id -u waggle")}
    assert (status["NoNewPrivs"], int(status["CapBnd"], 16)) == ("1", 0)
    # systemd-nspawn gives every process some filters of its own.
    assert int(status["Seccomp_filters"]) > int(host.shell("grep Seccomp_filters /proc/1/status").split()[1])
    assert host.shell(f"findmnt --task {pid} --noheadings --output VFS-OPTIONS --mountpoint /").startswith("ro,")
    assert host.shell("stat --format '%U %a' /var/lib/waggle") == "waggle 700"
    assert service(host, "NRestarts") == "0"


def assert_no_build_tools(host):
    tools = "cc c++ gcc g++ clang ld meson git"
    assert host.shell(f"for tool in {tools}; do command -v $tool || true; done; find / -xdev -name meson.build") == ""


def test_lintian_reports_no_errors(package):
    run("lintian", "--fail-on", "error", package)


def test_the_package_has_the_monitoring_files_uncompressed(package, tmp_path):
    run("dpkg-deb", "--extract", package, tmp_path)
    run("diff", "--recursive", REPOSITORY / "deploy/monitoring", tmp_path / "usr/share/waggle/monitoring")


@pytest.mark.usefixtures("package")
def test_the_package_is_compiled_like_the_release():
    with tempfile.TemporaryDirectory(dir=REPOSITORY / "build") as directory:
        reference = pathlib.Path(directory)
        build_step(REPOSITORY, f"{SETUP} build/{reference.name}")
        release = compile_commands(reference)
    packaged = compile_commands(REPOSITORY / "build/package-release")
    assert packaged
    assert packaged == {output: release.get(output) for output in packaged}


def test_the_package_serves_and_its_data_outlives_it(host):
    host.shell(INSTALL)
    assert_no_build_tools(host)
    assert service(host, "UnitFileState") == "enabled"
    assert host.shell("systemd-analyze verify --man=no waggled.service waggle-embedder.service 2>&1") == ""
    embedder = host.shell("systemctl show waggle-embedder --property UnitFileState,ActiveState")
    assert sorted(embedder.split()) == ["ActiveState=inactive", "UnitFileState=disabled"]
    import_points(host)
    assert_search_finds_points(host)
    assert_confined(host)

    # A reinstallation runs the maintainer scripts of an upgrade.
    pid = service(host, "MainPID")
    host.shell(f"echo '# edited' >> {CONFIG}; dpkg --install /srv/waggle.deb")
    assert_search_finds_points(host)
    assert service(host, "MainPID") != pid

    host.shell(f"{APT} remove waggle; test ! -e /usr/bin/waggled")
    assert service(host, "ActiveState") == "inactive"
    assert host.shell(f"tail -n 1 {CONFIG}") == "# edited"

    host.shell(f"{APT} purge waggle; test ! -e {CONFIG}")
    host.shell(INSTALL)
    assert_search_finds_points(host)


def test_the_unit_reloads_and_restarts_but_not_on_a_bad_configuration(host):
    host.shell(INSTALL)
    wait_ready(host)
    host.shell(f"sed -i 's/level: info/level: debug/' {CONFIG}; systemctl reload waggled")
    wait_for(host, lambda: "logging.level" in journal(host))

    host.shell(f"kill -KILL {service(host, 'MainPID')}")
    wait_for(host, lambda: service(host, "NRestarts") == "1")
    wait_ready(host)

    host.shell("systemctl stop waggled")
    assert service(host, "Result") == "success"

    host.shell(f"echo 'no_such_key: 1' >> {CONFIG}; systemctl start waggled || true")
    wait_for(host, lambda: service(host, "ActiveState") == "failed" and "no_such_key" in journal(host))
    assert (service(host, "ExecMainStatus"), service(host, "NRestarts")) == ("78", "0")


def test_the_sandbox_allows_encryption_with_a_key_command(host):
    settings = [
        "WAGGLE_HUB__TENANT_ISOLATION=storage",
        "WAGGLE_TENANCY__ENCRYPTION__ENABLED=true",
        "WAGGLE_TENANCY__ENCRYPTION__KEY_COMMAND=touch key-was-read && cat /etc/waggle/operator.key",
        "WAGGLE_SEARCH__MEMORY_LOCK=true",
    ]
    host.write("/etc/waggle/waggled.env", "\n".join(settings) + "\n")
    host.write("/etc/waggle/operator.key", os.urandom(32).hex())
    host.shell(f"chmod 600 /etc/waggle/waggled.env; {INSTALL}")
    import_points(host)
    assert_search_finds_points(host)
    assert_confined(host)
    host.shell("test -e /var/lib/waggle/key-was-read; systemctl restart waggled")
    assert_search_finds_points(host)


@pytest.fixture
def clone(tmp_path):
    source = tmp_path / "clone"
    run("git", "clone", "--depth=1", REPOSITORY.as_uri(), source)
    build_step(source, f'{SETUP} build/release -Dtests=false; ninja -C build/release -j "$(nproc)"')
    yield source
    shutil.rmtree(source)


def test_meson_install_from_a_clone_serves_and_its_data_outlives_it(clone, host, dependencies):
    def install():
        build_step(clone, f"meson install -C build/release --destdir '{host.root}'")
        host.shell("systemd-sysusers; systemctl daemon-reload; systemctl enable --now waggled")

    host.shell(f"{APT} satisfy '{dependencies}'")
    install()
    assert_no_build_tools(host)
    import_points(host)
    assert_search_finds_points(host)
    assert_confined(host)

    host.shell("systemctl disable --now waggled")
    build_step(clone, "ninja -C build/release uninstall")
    assert host.shell(f"test -e {CONFIG}; find /usr/local -type f") == ""
    install()
    assert_search_finds_points(host)
