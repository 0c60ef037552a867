"""Lists what a stopped node has stored that release 0.3.0 cannot read. It uses RocksDB's own C API."""

import ctypes
import ctypes.util
from ctypes import byref, c_char_p, c_size_t, c_void_p

FAMILIES = (b"default", b"raft_log", b"points")
# The newest version that it reads. Kinds of records with version 0 carry none, or are not checked.
READABLE_BY_0_3 = {
    **{f"points {kind}": 0 for kind in "STXRGOQVW"},
    **{f"meta {kind}": 0 for kind in "nAEh"},
    **{f"group {kind}": 0 for kind in "AEDGIMHUKXSL"},
    **{f"points {kind}": 1 for kind in "FLM"},
    **{f"meta {kind}": 1 for kind in "DIYfw"},
    **{"points P": 3, "points Z": 3, "points N": 2, "points B": 2, "vector reference": 1},
    **{"meta K": 10, "meta C": 6, "meta H": 6, "meta W": 2, "meta z": 2},
    **{"raft record": 1, "log entry": 10, "segment": 3, "backup": 4, "audit record": 2, "audit intent": 1},
}


def _records(directory):
    library = ctypes.CDLL(ctypes.util.find_library("rocksdb"))

    def call(name, *arguments):
        function = getattr(library, f"rocksdb_{name}")
        function.restype = c_void_p
        return c_void_p(function(*arguments))

    def read(part, cursor):
        size = c_size_t()
        return ctypes.string_at(call(f"iter_{part}", cursor, byref(size)), size.value)

    library.rocksdb_iter_valid.restype = ctypes.c_bool
    options, handles, error = call("options_create"), (c_void_p * 3)(), c_char_p()
    # Without it, RocksDB 7.8 aborts if the node was killed during a flush.
    call("get_options_from_string", options, b"track_and_verify_wals_in_manifest=true", options, byref(error))
    families = 3, (c_char_p * 3)(*FAMILIES), (c_void_p * 3)(*[options] * 3), handles
    store = call("open_for_read_only_column_families", options, bytes(directory), *families, 0, byref(error))
    assert store, error.value
    for family, handle in zip(FAMILIES, map(c_void_p, handles), strict=True):
        cursor = call("create_iterator_cf", store, call("readoptions_create"), handle)
        call("iter_seek_to_first", cursor)
        while library.rocksdb_iter_valid(cursor):
            yield family, read("key", cursor), read("value", cursor)
            call("iter_next", cursor)
        call("iter_destroy", cursor)
        call("column_family_handle_destroy", handle)
    call("close", store)


def _format_of(family, key, value):
    if family == b"raft_log":
        if key.startswith(b"\xff" * 8 + b"J"):
            return "audit intent", 1
        is_command = key[4] == 3 and value[5] == 1
        return ("log entry", value[14]) if is_command else ("raft record", value[4])
    if key.startswith(b"\xff" * 16):
        return f"group {chr(key[16])}", 0
    kind = f"{'points' if family == b'points' else 'meta'} {chr(key[28])}"
    if kind == "points P" and value[0] > 0x80:
        return "vector reference", value[0] - 0x80
    return kind, value[0] if value else 0


def unreadable_by_0_3(node):
    """Pairs of a format and its version."""
    found = {_format_of(*record) for store in node.data_dir.glob("*/kv") for record in _records(store)}
    for name, pattern in (("segment", "*.segment"), ("backup", "*.wgb")):
        found |= {(name, file.read_bytes()[8]) for file in node.data_dir.rglob(pattern)}
    found |= {("audit record", 1 + ('"intent":' in file.read_text())) for file in node.audit_dir.glob("*.jsonl")}
    assert {name for name, _ in found} >= {"log entry", "points P", "segment", "backup", "audit record"}
    newest = READABLE_BY_0_3
    return {(name, version) for name, version in found if name not in newest or 0 < newest[name] < version}
