"""Writes an Outlook message: a compound file ([MS-CFB]) with the properties of [MS-OXMSG]."""

import struct

SECTOR, SMALL_SECTOR, SMALL_STREAM_MAX = 512, 64, 4095
FREE, END, TABLE = 0xFFFFFFFF, 0xFFFFFFFE, 0xFFFFFFFD


def storage(properties, header_bytes=8, recipients=(), attachments=()):
    """A property's type follows from its value. One of 8-bit text is a bytearray."""
    entries, table = {}, bytes(header_bytes)
    for key, value in properties.items():
        if isinstance(value, int):
            table += struct.pack("<HHIQ", 3 if value < 2**32 else 0x40, key, 0, value)
        else:
            kind = {str: "001F", bytearray: "001E", bytes: "0102", dict: "000D"}[type(value)]
            entries[f"__substg1.0_{key:04X}{kind}"] = value.encode("utf-16-le") if isinstance(value, str) else value
    for prefix, parts in (("recip", recipients), ("attach", attachments)):
        entries |= {f"__{prefix}_version1.0_#{index:08X}": storage(part) for index, part in enumerate(parts)}
    return entries | {"__properties_version1.0": table}


def _append(space, table, data, size):
    """Returns the first sector of the data's chain."""
    first, count = len(table), -(-len(data) // size)
    space += data.ljust(count * size, b"\0")
    table += [*range(first + 1, first + count), END][:count]
    return first if count else END


def _words(numbers, count):
    return struct.pack(f"<{count}I", *numbers, *[FREE] * (count - len(numbers)))


def _entry(name, kind, sibling, child, start, size):
    encoded = f"{name}\0".encode("utf-16-le")
    return struct.pack("<64sHBBIII36xIQ", encoded, len(encoded), kind, 1, FREE, sibling, child, start, size)


def msg(properties, recipients=(), attachments=()):
    """All streams must be small, and the file less than 64 KiB."""
    small, small_table, entries = bytearray(), [], [b""]

    def add(children):
        sibling = FREE
        for name, content in children.items():
            if isinstance(content, dict):
                entries.append(_entry(name, 1, sibling, add(content), 0, 0))
            else:
                assert len(content) <= SMALL_STREAM_MAX
                start = _append(small, small_table, content, SMALL_SECTOR)
                entries.append(_entry(name, 2, sibling, FREE, start, len(content)))
            sibling = len(entries) - 1
        return sibling

    child = add(storage(properties, 32, recipients, attachments))
    sectors, table = bytearray(), [TABLE]
    entries[0] = _entry("Root Entry", 5, FREE, child, _append(sectors, table, small, SECTOR), len(small))
    directory = _append(sectors, table, b"".join(entries), SECTOR)
    small_start = _append(sectors, table, _words(small_table, 1024), SECTOR)
    header = bytes.fromhex("d0cf11e0a1b11ae1") + struct.pack("<16x5H10x", 0x3E, 3, 0xFFFE, 9, 6)
    header += struct.pack("<8I", 1, directory, 0, SMALL_STREAM_MAX + 1, small_start, 8, END, 0) + _words([0], 109)
    return header + _words(table, 128) + sectors
