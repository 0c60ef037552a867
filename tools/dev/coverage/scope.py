"""The code whose coverage is measured, and the tests that are run for it."""

PERCENT_MIN = 95

# Prefixes of paths. A file belongs to the first area that matches.
AREAS = {
    "authentication": (
        "subprojects/auth/auth/",
        "actors/identity/",
        "net/identity/",
        "net/admin/auth_",
        "net/admin/keys.",
    ),
    "tenancy": (
        "actors/tenancy/",
        "actors/transfer/",
        "net/admin/migration.",
        "net/admin/new_owner.",
        "net/admin/tenants.",
        "net/admin/transfer_routes.",
    ),
    "quotas": (
        "actors/metering/growth_adviser.",
        "actors/metering/limits_source.",
        "actors/metering/quota_",
        "storage/apply/account.",
    ),
    "metering": ("actors/metering/", "net/admin/usage", "storage/apply/apply_usage.", "storage/apply/reported."),
    "hub client": ("net/hub/",),
    "backups": (
        "actors/backup/",
        "actors/cluster_backup/",
        "storage/backup/",
        "net/objects/",
        "net/admin/backup_routes.",
        "net/admin/cluster_backup_routes.",
        "net/admin/past_routes.",
        "net/admin/schedule_routes.",
    ),
}

NATIVE_SUITES = ("apply", "auth", "backups", "data", "hub", "identity", "rest", "tenants", "usage")
BLACK_BOX_TESTS = (
    "tests/auth",
    "tests/backups",
    "tests/cluster",
    "tests/faults",
    "tests/graph",
    "tests/hub",
    "tests/recovery/test_reclaim.py",
    "tests/released",
)


def area_of(path: str) -> str | None:
    return next((area for area, prefixes in AREAS.items() if path.startswith(prefixes)), None)


def pattern() -> str:
    """Matches the start of the same paths, for grep -E and for Python."""
    return "|".join(prefix.replace(".", "[.]") for prefixes in AREAS.values() for prefix in prefixes)
