"""The native backup format (docs/internals/formats/backup.md), read and written by another program than the node."""
import hashlib
import json
import struct

ABOUT, COLLECTION, ENTRIES, COLLECTION_END, END, GRAPH = range(1, 7)
HEADER_BYTES = 16

TABLE = []
for byte in range(256):
    for _ in range(8):
        byte = byte >> 1 ^ (0x82F63B78 if byte & 1 else 0)
    TABLE.append(byte)


def crc32c(data):
    value = 0xFFFFFFFF
    for byte in data:
        value = TABLE[(value ^ byte) & 0xFF] ^ value >> 8
    return value ^ 0xFFFFFFFF


def unpack_lz4(block):
    """One LZ4 block."""
    out, at = bytearray(), 0

    def length(nibble):
        nonlocal at
        total, more = nibble, 255 if nibble == 15 else 0
        while more == 255:
            more = block[at]
            at += 1
            total += more
        return total

    while True:
        token = block[at]
        at += 1
        literals = length(token >> 4)
        out += block[at:at + literals]
        at += literals
        if at == len(block):
            return bytes(out)
        back = block[at] | block[at + 1] << 8
        at += 2
        for _ in range(length(token & 15) + 4):
            out.append(out[-back])


def pack_lz4(data):
    """As literals only, which is a valid block."""
    if len(data) < 15:
        return bytes([len(data) << 4]) + data
    full, rest = divmod(len(data) - 15, 255)
    return b"\xf0" + b"\xff" * full + bytes([rest]) + data


def frames(data):
    """(kind, content) of each, with everything around them checked."""
    assert data[:8] == b"WGLBAK\r\n" and struct.unpack("<II", data[8:16]) == (2, crc32c(data[:12]))
    at, found = HEADER_BYTES, []
    while at < len(data):
        kind, packed, size = struct.unpack_from("<III", data, at)
        end = at + 12 + packed
        assert struct.unpack_from("<I", data, end)[0] == crc32c(data[at:end])
        content = unpack_lz4(data[at + 12:end])
        assert len(content) == size
        found.append((kind, content))
        at = end + 4
    assert at == len(data) and found[-1][0] == END
    return found


def pack(found, version=1):
    """A file of these frames, with the checksums and the last root that they need."""
    header = b"WGLBAK\r\n" + struct.pack("<I", version)
    out = header + struct.pack("<I", crc32c(header))
    kept = [content for kind, content in found if kind not in (ENTRIES, END, GRAPH)]
    collections = sum(kind == COLLECTION for kind, _ in found)
    for kind, content in [*(f for f in found if f[0] != END), (END, struct.pack("<Q", collections) + merkle_root(kept))]:
        packed = pack_lz4(content)
        frame = struct.pack("<III", kind, len(packed), len(content)) + packed
        out += frame + struct.pack("<I", crc32c(frame))
    return out


def merkle_root(leaves):
    """RFC 6962, section 2.1."""
    if not leaves:
        return hashlib.sha256(b"").digest()
    if len(leaves) == 1:
        return hashlib.sha256(b"\0" + leaves[0]).digest()
    left = 1 << (len(leaves) - 1).bit_length() - 1
    return hashlib.sha256(b"\1" + merkle_root(leaves[:left]) + merkle_root(leaves[left:])).digest()


def varint(data, at):
    number = shift = 0
    while True:
        byte = data[at]
        at += 1
        number |= (byte & 127) << shift
        shift += 7
        if byte < 128:
            return number, at


def text(data, at):
    size, at = varint(data, at)
    return data[at:at + size], at + size


def hash_of_row(id, vector):
    data, half = struct.pack(f"<{len(vector)}f", *vector), 2 * len(vector)
    return hashlib.sha256(id.encode() + struct.pack("<II", crc32c(data[:half]), crc32c(data[half:]))).digest()[:8]


def graphs(data):
    """{hash of a row: hashes of its neighbours}, of all shards of a file with one collection."""
    shards = {}
    for content in (content for kind, content in frames(data) if kind == GRAPH):
        shard, *_, first, end = struct.unpack_from("<7I", content)
        rows, at = shards.setdefault(shard, []), 28
        assert first == len(rows)
        for _ in range(first, end):
            rows.append((content[at:at + 8], []))
            count, at = varint(content, at + 8)
            for _ in range(count):
                rows[-1][1].append(int.from_bytes(content[at:at + 3], "little"))
                at += 3
        assert at == len(content)
    return {row: {rows[to][0] for to in links} for rows in shards.values() for row, links in rows}


def read_entry(entry, dimension):
    """id, and the point or None when it is gone."""
    flags = entry[0]
    name, at = text(entry, 1)
    name = name.decode()
    if flags & 8:
        assert at == len(entry)
        return name, None
    if flags & 2:
        at += 8
    vector = struct.unpack_from(f"<{dimension}f", entry, at)
    at += 4 * dimension
    assert not flags & 4  # no test here has sparse vectors
    return name, (list(vector), json.loads(entry[at:] or b"null"))


def read(data):
    """about, {collection: (what it is, {id: point}, root in hex)}"""
    found = frames(data)
    about, collections = json.loads(found[0][1]), {}
    kept = [content for kind, content in found if kind not in (ENTRIES, END, GRAPH)]
    assert found[-1][1][8:] == merkle_root(kept)
    for kind, content in found:
        if kind == COLLECTION:
            head, leaves, pieces = json.loads(content), [], []
        elif kind == GRAPH:
            pieces.append(content)
        elif kind == ENTRIES:
            at = 0
            while at < len(content):
                entry, at = text(content, at)
                leaves.append(entry)
        elif kind == COLLECTION_END:
            root = merkle_root(leaves)
            assert content == struct.pack("<Q", len(leaves)) + root + (merkle_root(pieces) if pieces else b"")
            collections[head["name"]] = head, dict(read_entry(leaf, head["dimension"]) for leaf in leaves), root.hex()
    assert struct.unpack_from("<Q", found[-1][1])[0] == len(collections)
    return about, collections
