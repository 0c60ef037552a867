"""Other databases as engines of a bench: PostgreSQL with pgvector, and Redis with vector sets. With BENCH_PEERS=1 those are measured that
`./waggle bench --peers` has installed in build/peers, or that are on PATH. Each gets the settings that suit it: vectors of length 1 are
compared by inner product, all is in memory, pgvector filters while it searches, and Redis keeps floats and searches on its main thread,
which was faster at a recall of 0.99 than its defaults."""
import contextlib
import itertools
import os
import shutil
import socket
import subprocess
import time

import numpy
from support.engines import CONNECTIONS, EF_CONSTRUCTION, M
from support.harness import ROOT, cpu_seconds, disk_mib, free_port, resident_mib

PATH = os.path.join(ROOT, "build", "peers", "bin") + ":" + os.environ["PATH"]


def installed(report, directory, metric="cosine"):
    if os.environ.get("BENCH_PEERS") != "1":
        return []
    postgres, redis = (shutil.which(name, path=PATH) for name in ("postgres", "redis-server"))
    programs = os.path.dirname(os.path.realpath(postgres or "."))
    found = []
    if not postgres or not os.path.exists(f"{output(programs + '/pg_config', '--sharedir').strip()}/extension/vector.control"):
        report.note("left out: pgvector (PostgreSQL with it is not installed)")
    elif subprocess.run([*another_user(), "true"], check=False).returncode:
        report.note("left out: pgvector (PostgreSQL does not run as root, and root may make no user namespace here)")
    else:
        found.append(Pgvector(directory, programs))
    if metric != "cosine":
        report.note("left out: Redis (its vector sets know only cosine)")
    elif redis and int(output(redis, "--version").split("v=")[1].split(".")[0]) >= 8:
        found.append(Redis(directory, redis))
    else:
        report.note("left out: Redis (version 8 is not installed)")
    return found


def another_user():
    """Before a command that refuses to run as root: in a user namespace of its own it sees another user."""
    return ["unshare", "--map-user=nobody"] if os.geteuid() == 0 else []


def output(*command, **how):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **how).stdout


class Server:
    """One process on core 0, on a port of its own."""

    process = None

    def start(self, command, log):
        with open(log, "wb") as out:
            self.process = subprocess.Popen(["taskset", "-c", "0", *command], stdout=out, stderr=out)
        for _ in range(600):
            try:
                return socket.create_connection(("127.0.0.1", self.port)).close()
            except OSError:
                time.sleep(0.05)
            if self.process.poll() is not None:
                break
        with open(log, encoding="utf-8", errors="replace") as out:
            raise SystemExit(f"{self.name} did not start:\n{out.read()[-2000:]}")

    def cpu_seconds(self):
        """With its children: each session of PostgreSQL is one."""
        children = subprocess.run(["pgrep", "-P", str(self.process.pid)], stdout=subprocess.PIPE, text=True, check=False).stdout
        seconds = 0
        for pid in (*children.split(), self.process.pid):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):  # its parent has its time then
                seconds += cpu_seconds(pid)
        return seconds

    def close(self):
        if self.process:
            self.process.terminate()
            self.process.wait(60)

    def ask(self, requests):
        """Sends them by all connections in turn, and gives the answers in order."""
        waiting = 0
        for n, request in enumerate(requests):
            if n >= CONNECTIONS:
                yield self.receive(n % CONNECTIONS)
            self.send(n % CONNECTIONS, request)
            waiting = n + 1
        for n in range(max(0, waiting - CONNECTIONS), waiting):
            yield self.receive(n % CONNECTIONS)

    def load(self, ef, accept=None):
        requests = itertools.cycle(self.searches(ef, accept))
        cpu, began = self.cpu_seconds(), time.perf_counter()
        done = sum(1 for _ in self.ask(itertools.takewhile(lambda _: time.perf_counter() < began + 1, requests)))
        return done / (time.perf_counter() - began), 1e6 * (self.cpu_seconds() - cpu) / done


class Pgvector(Server):
    """Its sessions stay open, since a new one has to map the shared buffers page by page."""

    name, sessions = "pgvector", ()

    def __init__(self, directory, programs):
        self.directory, self.programs, self.port = f"{directory}/postgres", programs, free_port()

    def sql(self, text, **how):
        return output(f"{self.programs}/psql", *self.client(), "-qAtX", "-v", "ON_ERROR_STOP=1", "-c", text, **how)

    def client(self):
        return "-h", "127.0.0.1", "-p", str(self.port), "-U", "bench", "-d", "postgres"

    def fill(self, data):
        self.data = data
        subprocess.run([*another_user(), f"{self.programs}/initdb", "-D", self.directory, "-U", "bench", "-A", "trust", "-E", "UTF8", "--locale=C"],
                       check=True, stdout=subprocess.DEVNULL)
        settings = ("listen_addresses=127.0.0.1", f"port={self.port}", "unix_socket_directories=", "shared_buffers=1GB", "autovacuum=off",
                    "maintenance_work_mem=2GB", "max_parallel_maintenance_workers=0", "jit=off")
        self.start([*another_user(), f"{self.programs}/postgres", "-D", self.directory, *(word for s in settings for word in ("-c", s))],
                   f"{self.directory}.log")
        while subprocess.run([f"{self.programs}/pg_isready", *self.client()], stdout=subprocess.DEVNULL, check=False).returncode:
            time.sleep(0.05)
        self.sql("CREATE EXTENSION vector")
        self.table("queries", data.queries, {})
        began = time.perf_counter()
        self.table("points", data.rows, data.values)
        operators, self.distance = ("l2", "<->") if data.metric == "euclidean" else ("ip", "<#>")
        self.sql(f"CREATE INDEX ON points USING hnsw (v vector_{operators}_ops) WITH (m = {M}, ef_construction = {EF_CONSTRUCTION})")
        seconds = time.perf_counter() - began
        for name in data.values:
            self.sql(f"CREATE INDEX ON points ({name})")
        self.sql("VACUUM ANALYZE")
        psql = ["taskset", "-c", "1", f"{self.programs}/psql", *self.client(), "-qAtX", "-v", "ON_ERROR_STOP=1"]
        self.sessions = [subprocess.Popen(psql, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) for _ in range(CONNECTIONS)]
        return seconds

    def table(self, name, rows, values):
        """By PostgreSQL's and pgvector's binary format: a count of columns, then each one's length and bytes."""
        dimension = rows.shape[1]
        columns = [("count", ">i2"), ("id_bytes", ">i4"), ("id", ">i4"), ("v_bytes", ">i4"), ("dimension", ">i2"), ("zero", ">i2"),
                   ("v", ">f4", (dimension,))]
        for value in values:
            columns += [(f"{value}_bytes", ">i4"), (value, ">f4")]
        table = numpy.zeros(len(rows), columns)
        table["count"], table["dimension"], table["v_bytes"] = 2 + len(values), dimension, 4 + 4 * dimension
        table["id"], table["id_bytes"], table["v"] = numpy.arange(len(rows)), 4, rows
        for value, numbers in values.items():
            table[f"{value}_bytes"], table[value] = 4, numbers
        with open(f"{self.directory}.rows", "wb") as f:
            f.write(b"PGCOPY\n\xff\r\n\0" + bytes(8) + table.tobytes() + b"\xff\xff")
        also = "".join(f", {value} real" for value in values)
        self.sql(f"CREATE TABLE {name} (id integer PRIMARY KEY, v vector({dimension}) STORAGE PLAIN{also})")
        with open(f"{self.directory}.rows", "rb") as f:
            self.sql(f"COPY {name} FROM STDIN (FORMAT binary)", stdin=f)

    def footprint(self):
        return None, int(self.sql("SELECT pg_total_relation_size('points')")) / 2**20

    def nearest(self, vector, accept):
        which = f"WHERE {accept[0]} < {accept[1]}" if accept else ""
        return f"SELECT id FROM points {which} ORDER BY v {self.distance} {vector} LIMIT {self.data.k}"

    def send(self, connection, request):
        print(request, file=self.sessions[connection].stdin, flush=True)

    def receive(self, connection):
        if line := self.sessions[connection].stdout.readline():
            return line
        raise SystemExit("pgvector: psql has ended")

    def searches(self, ef, accept):
        query = self.nearest("(SELECT v FROM queries WHERE id = $1)", accept)
        list(self.ask([f"SET hnsw.ef_search = {ef}; SET hnsw.iterative_scan = strict_order; DEALLOCATE ALL; "
                       f"PREPARE nearest(integer) AS SELECT array({query}); SELECT 1;"] * CONNECTIONS))
        return [f"EXECUTE nearest({n});" for n in range(len(self.data.queries))]

    def found(self, ef, accept=None):
        return [[int(i) for i in line.strip("{}\n").split(",") if i] for line in self.ask(self.searches(ef, accept))]

    def close(self):
        for session in self.sessions:
            session.terminate()
            session.wait()
        super().close()


class Redis(Server):
    name = "Redis"

    def __init__(self, directory, program):
        self.directory, self.program, self.port = directory, program, free_port()

    def fill(self, data):
        self.data = data
        self.start([self.program, "--bind", "127.0.0.1", "--port", str(self.port), "--save", "", "--dir", self.directory],
                   f"{self.directory}/redis.log")
        self.connections = [socket.create_connection(("127.0.0.1", self.port)) for _ in range(CONNECTIONS)]
        self.answers = [connection.makefile("rb") for connection in self.connections]
        began = time.perf_counter()
        names = list(data.values)
        for _ in self.ask(command("VADD", "points", "FP32", row.tobytes(), i, "NOQUANT", "EF", EF_CONSTRUCTION, "M", M, *(
                ["SETATTR", "{" + ",".join(f'"{n}":{data.values[n][i]:.6f}' for n in names) + "}"] if names else []))
                          for i, row in enumerate(data.rows)):
            pass
        return time.perf_counter() - began

    def send(self, connection, request):
        self.connections[connection].sendall(request)

    def receive(self, connection):
        return reply(self.answers[connection])

    def footprint(self):
        list(self.ask([command("SAVE")]))
        return resident_mib(self.process.pid), disk_mib(f"{self.directory}/dump.rdb")

    def searches(self, ef, accept):
        which = ("FILTER", f".{accept[0]} < {accept[1]}", "FILTER-EF", len(self.data.rows)) if accept else ()
        return [command("VSIM", "points", "FP32", query.tobytes(), "COUNT", self.data.k, "EF", ef, *which, "NOTHREAD") for query in self.data.queries]

    def found(self, ef, accept=None):
        return [list(map(int, answer)) for answer in self.ask(self.searches(ef, accept))]


def command(*words):
    """In Redis's protocol: a count of words, then each one's length and bytes."""
    words = [word if isinstance(word, bytes) else str(word).encode() for word in words]
    return b"*%d\r\n" % len(words) + b"".join(b"$%d\r\n%b\r\n" % (len(word), word) for word in words)


def reply(stream):
    line = stream.readline()
    if line.startswith(b"-"):
        raise SystemExit(f"Redis: {line.decode()}")
    if line.startswith(b"*"):
        return [reply(stream) for _ in range(int(line[1:]))]
    return stream.read(int(line[1:]) + 2)[:-2] if line.startswith(b"$") else line[1:].strip()
