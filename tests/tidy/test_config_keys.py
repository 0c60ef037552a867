"""Every setting has a reader: a member of subprojects/config/config/settings.hpp that nothing outside subprojects/config uses is a key without
effect."""
import os
import re

from test_tidy import ROOT

SOURCES = ("actors", "net", "tools")


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return re.sub(r"//.*", "", file.read())


def read_with_buckets(path):
    """One function reads the keys of all buckets."""
    text = read(path)
    return text + "".join(f'"{s3}{key}"' for key in re.findall(r's3 \+ "(\.\w+)"', text) for s3 in ("archive.s3", "backup.s3", "offload.s3"))


def read_plans():
    """One function reads the keys of every plan."""
    return "".join(f'"plans.NAME.{key}"' for key in re.findall(r'limit\("(\w+)"\)', read("subprojects/config/config/plan_settings.cpp")))


def members(struct_body):
    """Names declared in a struct: `type a = 0, b;`."""
    for declaration in re.findall(r"^  (?:std::)?[\w:<>:]+ ([^;()]+);", struct_body, re.M):
        for part in declaration.split(","):
            yield part.split("=")[0].strip()


def settings():
    """(section, member): ("server", "host"), …; ("", "data_dir")."""
    headers = ("settings", "request_settings", "backup_settings", "collection_defaults")
    text = "".join(read(f"subprojects/config/config/{name}.hpp") for name in headers)
    structs = dict(re.findall(r"struct (\w+) \{\n(.*?)^\};", text, re.M | re.S))
    for line in structs["settings"].splitlines():
        kind, name = line.strip().rstrip(";").split(" ")
        if kind in structs:
            yield from ((name, member) for member in members(structs[kind]))
        else:
            yield "", name


def is_used(section, member, sources):
    for text in sources:
        if f".{member}" not in text:  # the patterns below are slow
            continue
        # Directly, or through a name that the section was bound to.
        names = [section, section + '_'] if section else [r"config_?", "settings", "s"]
        names += re.findall(rf"\b(\w+) = [\w.()]*\b{section}\s*;", text) if section else []
        kind = {"collections": "collection_default_settings", "hub": "hub_settings"}.get(section)
        names += [name + "_?" for name in re.findall(rf"{kind}& (\w+)", text)] if kind else []
        if any(re.search(rf"\b{name}\.{member}\b", text) for name in names):
            return True
    return False


def test_every_setting_is_used():
    sources = [read(os.path.join(folder, name))
               for top in SOURCES for folder, _, names in os.walk(os.path.join(ROOT, top)) for name in names
               if name.endswith((".cpp", ".hpp")) and "subprojects/config" not in folder]
    all_of_them = list(settings())
    assert len(all_of_them) > 30, "the reader of settings.hpp has lost its way"
    unused = [f"{section}.{member}" for section, member in all_of_them if not is_used(section, member, sources)]
    assert not unused, f"keys without effect: {unused}. Use them, or remove them"


def test_every_key_is_read():
    """Each key is named by code outside the table."""
    table = read("subprojects/config/config/key_table.cpp")
    rows = table.split("key_spec{")[1:]
    keys = [re.match(r'\.path = "([\w.]+)"', row)[1] for row in rows]
    assert len(keys) > 30
    readers = "".join(map(read_with_buckets, ("subprojects/config/config/config.cpp", "subprojects/config/config/archive_settings.cpp", "subprojects/config/config/rules.cpp", "tools/waggled/providers.cpp", "tools/waggled/keeping.cpp", "tools/waggled/main.cpp"))) + read_plans()
    unread = [key for key in keys if f'"{key}"' not in readers]
    assert not unread, f"keys that nothing reads: {unread}"


# Their whole effect is to allow or to prevent a start.
STARTUP_CHECKS = {"auth.require_authentication", "hub.allow_no_isolation", "hub.allow_plain_http", "mcp.multi_tenant", "mcp.require_auth"}


def table_rows():
    return {re.match(r'\.path = "([\w.]+)"', row)[1]: row for row in read("subprojects/config/config/key_table.cpp").split("key_spec{")[1:]}


def test_validating_a_key_does_not_count_as_using_it():
    readers = "".join(map(read_with_buckets, ("subprojects/config/config/config.cpp", "subprojects/config/config/archive_settings.cpp", "subprojects/config/config/operator_key.cpp", "tools/wagglectl/unlock.cpp", "tools/waggled/providers.cpp",
                                 "tools/waggled/keeping.cpp", "tools/waggled/main.cpp"))) + read_plans()
    assert {key for key in table_rows() if f'"{key}"' not in readers} == STARTUP_CHECKS
