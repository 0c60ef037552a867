"""Usage by day, and the reports sent to HiveHub."""

from datetime import date
from typing import cast

from .operations import Plan, all_pages, read_pages, with_params
from .tenant_models import ClusterReports, ClusterUsage, UsageHistory, UsageReport
from .wire import Call

#: A day in UTC. A string is YYYY-MM-DD.
type Day = date | str | None


def _in_period(path: str, first_day: Day, last_day: Day) -> str:
    days = {"from": first_day, "to": last_day}
    return with_params(path, {name: str(day) for name, day in days.items() if day is not None})


def usage_by_day(*, first_day: Day = None, last_day: Day = None) -> Plan[UsageHistory]:
    """The tenant's usage. `last_day` is today by default, and `first_day` 30 days before it."""
    response = yield Call("GET", _in_period("/hub/usage/days", first_day, last_day))
    return cast(UsageHistory, response.json())


def cluster_usage_by_day(*, first_day: Day = None, last_day: Day = None) -> Plan[ClusterUsage]:
    """`usage_by_day` of every tenant, for an operator."""
    rows = yield from all_pages(_in_period("/cluster/usage/days", first_day, last_day), "tenants")
    unreadable = [row for row in rows if "error" in row]
    return {"tenants": [row for row in rows if "error" not in row], "unreadable": unreadable}


def usage_reports(*, first_day: Day = None, last_day: Day = None) -> Plan[list[UsageReport]]:
    """The tenant's reports to HiveHub, newest first. The days are as in `usage_by_day`."""
    return all_pages(_in_period("/hub/usage/reports", first_day, last_day), "reports")


def cluster_usage_reports(*, first_day: Day = None, last_day: Day = None) -> Plan[ClusterReports]:
    """`usage_reports` of every tenant, for an operator."""
    pages = yield from read_pages(_in_period("/cluster/usage/reports", first_day, last_day), "reports")
    unreadable = [tenant for page in pages for tenant in page.get("unavailable", [])]
    return {"reports": [report for page in pages for report in page["reports"]], "unreadable": unreadable}
