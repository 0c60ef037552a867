"""Neo4j Community as a server on core 0, from the jars that tools/bench/neo4j/pom.xml names."""

import hashlib
import importlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
sys.path.append(str(ROOT))
toolchains = importlib.import_module("tools.lint.toolchains")
POM = ROOT / "tools/bench/neo4j/pom.xml"
VERSION = re.findall(r"<version>(.*)</version>", POM.read_text())[-1]
COPY_JARS = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies"
HEAP_MIB = int(os.environ.get("BENCH_NEO4J_HEAP_MIB", "384"))
START_SECONDS = 400
# The options of its distribution that bear on speed. AlwaysPreTouch is left out: it would only add resident memory.
JVM_OPTIONS = (
    "-XX:+UseG1GC",
    "-XX:-OmitStackTraceInFastThrow",
    "-XX:+UnlockExperimentalVMOptions",
    "-XX:+TrustFinalNonStaticFields",
    "-XX:+DisableExplicitGC",
    "-XX:+ExitOnOutOfMemoryError",
    "-Djdk.nio.maxCachedBufferSize=1024",
    "-Dio.netty.tryReflectionSetAccessible=true",
    *(f"--add-opens=java.base/{package}=ALL-UNNAMED" for package in ("java.nio", "java.io", "sun.nio.ch")),
)
SETTINGS = {
    "server.default_listen_address": "127.0.0.1",
    "server.bolt.enabled": "true",
    "server.http.enabled": "false",
    "server.https.enabled": "false",
    "dbms.security.auth_enabled": "false",
    "dbms.usage_report.enabled": "false",
    "server.bolt.telemetry.enabled": "false",
    "client.allow_telemetry": "false",
    # Otherwise it asks for a timeout on reads, for which the Go driver starts a goroutine each time.
    "server.bolt.connection_keep_alive_for_requests": "OFF",
}
COMPILER_THREADS, COLLECTOR_THREADS = ("C1 Compiler", "C2 Compiler"), ("GC Thread", "G1 ", "VM Thread")


def maven(directory: str, *arguments: str) -> None:
    command = ["mvn", "--batch-mode", "--quiet", "--strict-checksums", *arguments]
    environment = {**os.environ, **toolchains.maven().environment}
    subprocess.run(command, cwd=directory, env=environment, stdout=sys.stderr, check=True, timeout=900)


def jars() -> Path:
    """The first call downloads them."""
    directory = ROOT / "build/neo4j" / hashlib.sha256(POM.read_bytes()).hexdigest()[:12]
    if not directory.exists():
        directory.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=directory.parent) as scratch:
            shutil.copy(POM, scratch)
            maven(scratch, "validate", COPY_JARS, "-DincludeScope=runtime", f"-DoutputDirectory={scratch}/lib")
            Path(scratch, "lib").rename(directory)
    return directory


def java(home: Path, settings: dict[str, str], heap_mib: int = HEAP_MIB) -> list[str]:
    """Prepares a home directory, and returns the command that lacks only a class and its arguments."""
    (home / "conf").mkdir(parents=True)
    lines = [f"{key}={value}\n" for key, value in {**SETTINGS, **settings}.items()]
    (home / "conf/neo4j.conf").write_text("".join(lines))
    # With a file of hosts, the JVM asks no name server.
    (home / "hosts").write_text(f"127.0.0.1 localhost {os.uname().nodename}\n")
    options = [f"-Xms{heap_mib}m", f"-Xmx{heap_mib}m", f"-Djdk.net.hosts.file={home}/hosts", *JVM_OPTIONS]
    return ["taskset", "-c", "0", toolchains.java().program, *options, "-cp", f"{jars()}/*:{home}/plugins/*"]


def import_offline(home: Path, people: Path, relationships: Path) -> float:
    """The seconds that `neo4j-admin database import` takes for a store without indexes."""
    command = [*java(home, {}), "org.neo4j.cli.AdminTool", "database", "import", "full", "--id-type=integer"]
    (home / "people").write_text("id:ID,name,age:long,city\n")
    (home / "knows").write_text(":START_ID,:END_ID,since:long\n")
    command += [f"--nodes=Person=people,{people}", f"--relationships=KNOWS=knows,{relationships}"]
    environment = {**os.environ, "NEO4J_HOME": str(home), "NEO4J_CONF": str(home / "conf")}
    began = time.perf_counter()
    done = subprocess.run(command, cwd=home, env=environment, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"Neo4j's import failed:\n{done.stdout[-2000:]}{done.stderr}")
    return time.perf_counter() - began


class Neo4jServer:
    def __init__(
        self, home: Path, port: int, page_cache_mib: int, more: dict[str, str] | None = None, heap_mib: int = HEAP_MIB
    ) -> None:
        self.home, self.port = home, port
        settings = {
            **(more or {}),
            "server.bolt.listen_address": f"127.0.0.1:{self.port}",
            "server.memory.pagecache.size": f"{page_cache_mib}m",
        }
        command = [*java(home, settings, heap_mib), "org.neo4j.server.CommunityEntryPoint"]
        with (home / "output").open("w") as output:
            self.process = subprocess.Popen(
                [*command, f"--home-dir={home}", f"--config-dir={home}/conf"], stdout=output, stderr=output
            )

    def close(self) -> None:
        self.process.kill()
        self.process.wait()

    def wait_until_started(self) -> None:
        deadline = time.monotonic() + START_SECONDS
        log = self.home / "logs/neo4j.log"
        while "Started." not in (logged := log.read_text() if log.exists() else ""):
            if self.process.poll() is not None or time.monotonic() > deadline:
                sys.exit(f"Neo4j did not start:\n{logged}{(self.home / 'output').read_text()}")
            time.sleep(0.1)
        # Behind 16 busy threads on one core, the compiler would need minutes to warm the JVM up.
        for thread in self.threads(COMPILER_THREADS):
            os.sched_setaffinity(int(thread.name), {0, 1})

    def threads(self, names: tuple[str, ...]) -> list[Path]:
        found = []
        for thread in Path(f"/proc/{self.process.pid}/task").iterdir():
            try:
                found += [thread] if (thread / "comm").read_text().startswith(names) else []
            except FileNotFoundError, ProcessLookupError:
                continue  # It has ended meanwhile.
        return found

    def thread_seconds(self, names: tuple[str, ...]) -> float:
        return sum(int((thread / "schedstat").read_text().split()[0]) for thread in self.threads(names)) / 1e9

    def stop(self) -> float:
        """Returns the MiB of data and indexes, which are all in their files only now."""
        self.process.terminate()
        self.process.wait(START_SECONDS)
        return sum(path.stat().st_size for path in (self.home / "data/databases").rglob("*") if path.is_file()) / 2**20
