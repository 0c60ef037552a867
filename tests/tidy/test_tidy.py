"""The rules of the house that a machine can check (style rule 22). Each failure prints its remedy."""
import os
import re
import subprocess

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

SUBPROJECTS = ["base", "auth", "config", "metrics"]
# What every service builds on.
CORE = [*SUBPROJECTS, "storage", "storage/*", "cluster/control", "actors/runtime", "actors/protocol", "actors/data", "actors/client"]
# The value types that an API decodes and encodes. No folder of net/ may include storage/kv.
API = [*SUBPROJECTS, "storage", "storage/apply", "storage/index", "storage/json", "storage/payload", "storage/schema", "storage/text", "net/http"]

# Who may include whom: leaves first. A folder may include itself and what stands in its row.
DIRECTIONS = {
    "base": [],
    "auth": ["base"],
    "config": ["base", "auth"],
    "metrics": ["base"],
    "graphql": ["base"],
    "graph_query": ["base"],
    "storage/audit": ["base"],
    "storage/compression": ["base"],
    "storage/seal": ["base"],
    "storage/kv": ["base", "storage/seal"],
    "storage/log": ["base", "storage"],
    "storage/payload": ["base", "storage"],
    "storage/text": ["base", "storage"],
    "storage/schema": ["base", "storage", "storage/payload", "storage/text"],
    "storage/index": ["base", "storage"],
    "storage/segment": ["base", "storage", "storage/seal", "storage/index", "storage/text", "storage/payload"],
    "storage/shard": ["base", "storage", "storage/segment", "storage/index", "storage/text", "storage/payload"],
    "storage/apply": ["base", "storage", "storage/kv", "storage/log", "storage/payload"],
    "storage/offload": ["base", "storage", "storage/apply", "storage/kv", "storage/segment", "storage/shard"],
    "storage/graph": ["base", "graph_query", "storage", "storage/apply", "storage/kv", "storage/log", "storage/text"],
    "storage/json": ["base", "config", "storage", "storage/index", "storage/log", "storage/payload"],
    "storage/backup": ["base", "config", "storage", "storage/*"],
    "storage/archive": ["base", "storage/apply", "storage/json", "storage/kv", "storage/log", "storage/seal"],
    "cluster/raft": ["base", "storage/kv"],
    "cluster/control": ["base", "cluster/raft", "storage/apply", "storage/json", "storage/kv", "storage/log", "storage/seal"],
    "actors/runtime": ["base"],
    "actors/protocol": ["base", "auth", "storage", "storage/*", "cluster/control", "actors/runtime"],
    "actors/data": ["base", "storage", "storage/*", "actors/runtime", "actors/protocol"],
    "actors/replication": ["base", "storage", "storage/*", "cluster/raft", "actors/runtime", "actors/protocol"],
    "actors/audit": ["base", "metrics", "storage/audit", "storage/kv", "actors/runtime"],
    "actors/jobs": ["base", "actors/runtime", "actors/protocol"],
    "actors/client": CORE,
    "actors/identity": CORE,
    "actors/metering": CORE,
    "actors/cluster": [*CORE, "actors/audit", "actors/jobs"],
    "actors/sharding": [*CORE, "actors/jobs"],
    "actors/offload": [*CORE, "actors/jobs"],
    "actors/graph": [*CORE, "graph_query"],
    "actors/cypher": [*CORE, "graph_query", "actors/graph", "actors/operations"],
    "actors/tenancy": [*CORE, "actors/graph", "actors/jobs", "actors/metering"],
    "actors/versions": CORE,
    "actors/operations": [*CORE, "actors/metering", "actors/tenancy", "actors/versions"],
    "actors/documents": [*CORE, "actors/jobs", "actors/operations", "actors/versions"],
    "actors/backup": [*CORE, "actors/jobs", "actors/metering"],
    "actors/archive": [*CORE, "actors/jobs", "actors/tenancy"],
    "actors/cluster_backup": [*CORE, "actors/backup", "actors/jobs", "actors/tenancy"],
    "actors/transfer": [*CORE, "actors/backup", "actors/jobs", "actors/metering", "actors/tenancy"],
    "net/http": ["base", "auth", "metrics", "storage/compression"],
    # Each implements an interface of actors/protocol.
    "net/embedding": ["base", "storage/text", "actors/protocol", "actors/runtime", "net/http"],
    "net/hub": [*SUBPROJECTS, "storage/audit", "actors/protocol", "actors/runtime", "net/http"],
    "net/objects": [*SUBPROJECTS, "actors/protocol", "actors/runtime", "net/http"],
    "net/peers": [*SUBPROJECTS, "cluster/control", "actors/cluster", "actors/protocol", "actors/runtime", "net/http"],
    "net/identity": [*SUBPROJECTS, "actors/identity", "actors/runtime", "net/http", "net/hub"],
    "net/rest": [*API, "actors/*", "net/identity", "net/peers"],
    "net/admin": [*API, "storage/audit", "storage/backup", "storage/seal", "actors/*", "net/identity", "net/rest"],
    "net/qdrant": [*API, "storage/segment", "storage/shard", "actors/backup", "actors/operations", "net/rest"],
    "net/vectorizer": [*API, "actors/operations", "net/rest"],
    "net/grpc": ["base", "storage/payload", "actors/operations", "net/http", "net/rest", "net/qdrant"],
    "net/bolt": ["base", "graph_query", "net/http"],
    "net/mcp": [*API, "actors/metering", "actors/operations", "actors/runtime", "net/graph", "net/rest"],
    "net/graphql_front": [*API, "graphql", "actors/operations", "net/rest"],
    "net/graph": [*API, "graph_query", "storage/graph", "actors/cypher", "net/bolt", "net/rest"],
    "net/console": ["base", "net/http", "net/rest"],
    # It recounts in a stopped node's store, and asks HiveHub as the node does.
    "tools/wagglectl": ["base", "config", "graph_query", "cluster/control", "storage/audit", "net/http", "net/hub", "net/peers", "storage/apply", "storage/graph", "storage/kv", "storage/seal", "storage/text"],
    "tools/mock-hub": ["base"],  # a double has only the base in common with what it tests
    "tools/waggled": [*SUBPROJECTS, "cluster/control", "storage/*", "actors/*", "net/*", "tools/wagglectl"],
}

UPGRADE_GATE = "storage/format_gate.hpp"  # It needs only base, and every layer that writes a format asks it.

# One door per library: the only files (prefixes) that may include it.
DOORS = {
    r"tao/pegtl": ["subprojects/graphql/", "subprojects/graph_query/graph_query/syntax/lexer.cpp"],
    r"simdjson\.h": ["subprojects/base/base/json.hpp"],
    r"cryptopp/": ["subprojects/base/base/checksum.cpp", "subprojects/base/base/crypto.cpp"],
    r"spdlog/": ["subprojects/base/base/log.cpp"],
    r"rocksdb/": ["storage/kv/"],
    r"lz4": ["storage/log/"],
    r"argon2": ["actors/identity/password.cpp"],
    r"jose/|jansson": ["actors/identity/jws.cpp"],
    r"roaring/": ["storage/payload/row_bitmap.cpp"],
    r"hwy/": ["storage/index/"],
    r"faiss/": ["storage/index/"],
    r"unicode/": ["storage/text/", "tools/wagglectl/import/text_decoder.cpp", "subprojects/graph_query/graph_query/values/unicode.cpp", "subprojects/graph_query/graph_query/temporal/zone_rules.cpp",
                  "subprojects/graph_query/graph_query/functions/apoc_dates.cpp"],
    r"boost/url": ["subprojects/base/base/url.cpp"],
    r"pugixml": ["net/objects/xml_answer.hpp"],
    r"uchardet": ["tools/wagglectl/import/text_decoder.cpp"],
    r"cctz/": ["subprojects/base/base/datetime.cpp", "subprojects/graph_query/graph_query/temporal/zone_rules.cpp"],
    r"pcre2": ["subprojects/graph_query/graph_query/values/regex.cpp"],
    r"libstemmer": ["storage/text/"],
    r"murmurhash": ["storage/text/bm25_vectors.cpp"],
    r"raft\.h": ["cluster/raft/"],
    r"caf/": ["actors/"],
    # tools/mock-hub is the other side of the wire: it has doors of its own to HTTP, TLS and YAML.
    r"boost/beast": ["net/http/", "tools/mock-hub/server.cpp", "tools/mock-hub/event_sender.cpp"],
    r"boost/json": ["tools/mock-hub/json_access.hpp"],  # answers that are taken apart and spoiled need a model
    r"openssl/|boost/asio/ssl": ["net/http/", "net/grpc/connection.cpp", "net/bolt/connection.cpp", "subprojects/base/base/sha256.cpp", "storage/seal/cipher.cpp", "storage/graph/property_codec.cpp", "storage/audit/audit_key.cpp", "cluster/control/peer_identity.cpp", "net/peers/peer_trust.", "net/peers/first_contact.", "tools/wagglectl/", "tools/mock-hub/server"],
    r"nghttp2/": ["net/grpc/http2_session.cpp"],
    r"protozero/": ["net/grpc/protobuf.hpp"],
    r"yaml-cpp": ["subprojects/config/", "tools/mock-hub/seed_file.cpp", "storage/text/markdown_fields.cpp"],
    r"toml\+\+": ["storage/text/markdown_fields.cpp"],
    r"cmark": ["storage/text/heading_text.cpp"],
    r"prometheus/": ["subprojects/metrics/"],
    r"CLI/": ["tools/wagglectl/", "tools/waggled/main.cpp", "tools/mock-hub/main.cpp"],
    r"zlib\.h": ["storage/compression/", "tools/wagglectl/import/decompression.cpp"],
    r"zstd\.h": ["tools/wagglectl/import/decompression.cpp"],
    r"histedit\.h": ["tools/wagglectl/graph/line_editor.cpp"],
    r"zip\.h": ["tools/wagglectl/import/npz_file.cpp"],
    r"hdf5\.h": ["tools/wagglectl/import/hdf5_file.cpp"],
}

# Identity is minted where a request is authenticated, where a member of the cluster asks for a shard, and where the tenant
# directory grants it to background work; nowhere else.
MINTS = {"subprojects/base/base/tenant_context.hpp", "net/identity/authenticator.cpp", "actors/sharding/shard_host.cpp",
         "actors/tenancy/tenant_directory.cpp"}

# Names that only some files (prefixes) may use, and what the others do instead.
RESTRICTED = {
    r"asio(::|/)detached": (["actors/runtime/", "net/http/session.cpp", "net/http/liveness_server.cpp", "tools/mock-hub/"],
                            "it drops exceptions; use a task_group"),
    r"of_verified_owner": (["storage/apply/",  # the state machine and recovery
                            "actors/tenancy/tenant_state.cpp",  # a tenant's actor loads its own catalog
                            "actors/data/shard_loader.cpp",  # a shard's actor loads its own rows
                            "actors/replication/fork_files.cpp",  # in the apply job, with the state machine's record
                            "actors/data/collection_reader.hpp"],  # the tenant's actor has verified the record
                           "get a tenant_context from the request or from tenant_grants"),
    r"\bshard_view\b": (["storage/", "actors/"], "call an operation of actors/operations"),
}

BANNED = {
    r"\b(TODO|FIXME|XXX|HACK)\b": "finish it, or leave it out and say so in the note",
    r"caf/all\.hpp": "include the CAF headers you use: all.hpp takes 1.7 s to parse",
    r"\.request\([^)]*\)\s*\.(then|await)": "use ask_actor or gather: they can't forget the deadline or the error handler",
    r"using namespace std\b": "name what you use",
    r"/(work|farm)/|(?<![\w.])/tmp/": "no path of one machine belongs in the project",
    r"\? *co_await\b": "name it first: GCC 12 destroys twice what comes of a choice",
}
BANNED_NAMES = re.compile(r"(^|_)(util|utils|helper|helpers|misc|manager)(_|\.|$)")
LINES_MAX = {".cpp": 500, ".hpp": 250, ".py": 500}


def tracked(*endings):
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard"], cwd=ROOT, capture_output=True, text=True,
                            check=True).stdout.split("\n")
    return [f for f in listed if f.endswith(endings) and os.path.exists(os.path.join(ROOT, f))]


def text_of(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as f:
        return f.read()


def folder_of(path):
    if path.startswith("subprojects/"):
        return path.split("/")[1]
    return os.path.dirname(path)


def includes(path):
    return re.findall(r'^\s*#\s*include\s+"([^"]+)"', text_of(path), re.M)


def area_of(folder):
    """The row of DIRECTIONS that rules a folder: its own, or its parent's."""
    while folder and folder not in DIRECTIONS:
        folder = os.path.dirname(folder)
    return folder


def allowed(area, target):
    for entry in DIRECTIONS[area] + [area]:
        if entry.endswith("/*") and target.startswith(entry[:-1]):
            return True
        if target == entry or (entry == area and target.startswith(area + "/")):
            return True
    return False


def product_sources():
    return [f for f in tracked(".cpp", ".hpp") if not f.startswith("tests/") and not f.startswith(("tools/bench/", "tools/dev/", "tools/precompiled/"))]


def complain(problems):
    assert not problems, "\n" + "\n".join(problems)


def test_include_directions():
    problems = []
    for path in product_sources():
        area = area_of(folder_of(path))
        if folder_of(path) == "storage":
            area = "storage/log" if not area else area
        if not area:
            problems.append(f"{path}: its folder has no row in DIRECTIONS; say what it may include")
            continue
        for inc in includes(path):
            target = os.path.dirname(inc)
            if target and inc != UPGRADE_GATE and not allowed(area, area_of(target) or target):
                problems.append(f"{path}: {area} must not include {inc}; base <- storage, cluster <- actors <- net <- tools")
    complain(problems)


def test_no_cycles_between_folders():
    edges = {}
    for path in product_sources():
        source = area_of(folder_of(path)) or folder_of(path)
        for inc in includes(path):
            target = area_of(os.path.dirname(inc)) or os.path.dirname(inc)
            if target and target != source:
                edges.setdefault(source, set()).add(target)
    done, problems = set(), []

    def visit(node, trail):
        if node in trail:
            problems.append("folders include each other: " + " -> ".join(trail[trail.index(node):] + [node]))
            return
        if node in done:
            return
        for target in sorted(edges.get(node, ())):
            visit(target, trail + [node])
        done.add(node)

    for node in sorted(edges):
        visit(node, [])
    complain(problems)


def test_one_door_per_library():
    problems = []
    for path in product_sources():
        found = re.findall(r"^\s*#\s*include\s+[<\"]([^>\"]+)[>\"]", text_of(path), re.M)
        for pattern, doors in DOORS.items():
            for inc in found:
                if re.match(pattern, inc) and not any(path.startswith(d) for d in doors):
                    problems.append(f"{path}: {inc} is included elsewhere than at its door ({', '.join(doors)})")
    complain(problems)


def test_identity_is_minted_in_few_places():
    problems = [f"{path}: names context_mint; only an authenticator mints an identity"
                for path in product_sources() if "context_mint" in text_of(path) and path not in MINTS]
    complain(problems)


def test_restricted_names():
    complain([f"{path}: uses {found[0]}; {remedy}" for path in product_sources() for pattern, (users, remedy) in RESTRICTED.items()
              if not path.startswith(tuple(users)) and (found := re.search(pattern, text_of(path)))])


def test_file_sizes():
    problems = []
    for path in tracked(*LINES_MAX):
        most = LINES_MAX[os.path.splitext(path)[1]]
        lines = text_of(path).count("\n")
        if lines > most:
            problems.append(f"{path}: {lines} lines, at most {most}: which two things live in this room?")
    complain(problems)


def test_banned_spellings():
    problems = []
    for path in tracked(".cpp", ".hpp", ".py", ".md", ".sh", ".build", ".yml") + ["waggle"]:
        if path == "tests/tidy/test_tidy.py":
            continue
        for number, line in enumerate(text_of(path).split("\n"), 1):
            for pattern, remedy in BANNED.items():
                if re.search(pattern, line):
                    problems.append(f"{path}:{number}: {line.strip()[:80]!r}: {remedy}")
    complain(problems)


def test_names():
    problems = [f"{path}: say what it is instead of util, helper, misc or manager"
                for path in tracked(".cpp", ".hpp", ".py") if BANNED_NAMES.search(os.path.basename(path))]
    complain(problems)


def test_every_folder_explains_itself():
    folders = {os.path.dirname(f) for f in product_sources()} | {"tests"}
    folders = {("/".join(f.split("/")[:2]) if f.startswith("subprojects/") else f) for f in folders}
    folders = {area_of(f) or f for f in folders if f != "storage" and f != "base"} | {"storage", "subprojects/base"}
    problems = [f"{f}: write a README.md of one screen: what, flow, invariants"
                for f in sorted(folders) if not os.path.exists(os.path.join(ROOT, f, "README.md"))]
    complain(problems)


def test_headers_open_with_what_they_are():
    problems = []
    for path in product_sources():
        if not path.endswith(".hpp"):
            continue
        lines = text_of(path).split("\n")
        if lines[0] != "#pragma once" or not lines[1].startswith("//"):
            problems.append(f"{path}: begin with #pragma once and a comment: what it is, who owns it, which thread")
    complain(problems)


def test_links_name_existing_headings():
    problems = []
    for path in tracked(".md"):
        for target, anchor in re.findall(r"\]\(([^)#:\s]*)#([^)\s]+)\)", text_of(path)):
            headings = re.findall(r"^#+ (.*)", text_of(os.path.join(os.path.dirname(path), target) if target else path), re.M)
            if anchor not in [re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings]:
                problems.append(f"{path}: {target} has no heading for #{anchor}")
    complain(problems)


def test_links_in_documents_hold():
    problems = []
    for path in tracked(".md"):
        for target in re.findall(r"\]\(([^)#:\s]+)[)#]", text_of(path)):
            if not os.path.exists(os.path.join(ROOT, os.path.dirname(path), target)):
                problems.append(f"{path}: links to {target}, which isn't there")
    complain(problems)
