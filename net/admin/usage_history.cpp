#include "net/admin/usage_history.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/client/tenant_roll.hpp"
#include "actors/metering/usage_archive.hpp"
#include "base/clock.hpp"
#include "base/datetime.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "net/admin/usage.hpp"
#include "storage/apply/usage_history.hpp"

namespace waggle::rest {
namespace {
using usage_history::day_range;
using usage_history::report_id;
using usage_history::sent_report;

constexpr std::size_t date_length = 10, uuid_length = 36;

std::string date_text(std::int64_t unix_ms) { return format_rfc3339(unix_ms).substr(0, date_length); }

result<std::int64_t> day_parameter(const http_request& http, std::string_view name, std::int64_t otherwise) {
  const auto text = http.parameter(name);
  if (!text) return otherwise;
  const auto at = text->size() == date_length ? parse_instant(*text) : std::nullopt;
  if (!at || at->unix_seconds < 0) return failure::validation(name, "must be a UTC day such as 2027-01-31");
  return usage_history::day_of(at->unix_ms());
}

/// Where a page has ended: after a tenant, or after one of its reports.
struct history_cursor {
  tenant_id tenant;
  std::optional<report_id> report;

  std::string text() const {
    if (!report) return to_string(tenant);
    return to_string(tenant) + "." + std::to_string(report->period_end_ms) + "." + std::to_string(report->position);
  }

  static std::optional<history_cursor> parse(std::string_view text) {
    history_cursor cursor;
    if (!parse_uuid(text.substr(0, uuid_length), cursor.tenant.bytes)) return std::nullopt;
    if (text.size() > uuid_length) {
      const auto time = text.substr(uuid_length + 1), position = text.substr(text.rfind('.') + 1);
      auto& id = cursor.report.emplace();
      std::from_chars(time.data(), time.data() + time.size(), id.period_end_ms);
      std::from_chars(position.data(), position.data() + position.size(), id.position);
    }
    return cursor.text() == text ? std::optional(cursor) : std::nullopt;
  }
};

failure bad_history_cursor() { return failure::validation("cursor", "must be a next_cursor of this route"); }

struct history_query {
  day_range range;
  std::size_t most = 0;
  std::optional<history_cursor> after;
};

result<history_query> history_query_of(usage_history_context& c) {
  constexpr std::int64_t default_days = 31;
  constexpr std::uint64_t default_limit = 100;
  const auto today = c.archive.today();
  const auto to = day_parameter(c.http(), "to", today);
  if (!to) return to.error();
  const auto from = day_parameter(c.http(), "from", std::max<std::int64_t>(*to - default_days + 1, 0));
  if (!from) return from.error();
  if (*from > *to) return failure::validation("from", "must not be after 'to', which is today by default");
  const auto limit = query_number(c.http(), "limit", default_limit, 1);
  if (!limit) return limit.error();
  history_query query{{*from, *to, today}, std::min<std::size_t>(*limit, limits::list_page_items_max), std::nullopt};
  if (const auto cursor = c.http().parameter("cursor")) {
    query.after = history_cursor::parse(*cursor);
    if (!query.after) return bad_history_cursor();
  }
  return query;
}

void write_counters(json_writer& w, const usage_counters& counters) {
  usage_history::each_counter([&w](std::string_view name, std::uint64_t value) { w.member(name, value); }, counters);
}

void write_statement(json_writer& w, const tenant_id& tenant, const day_range& range,
                     const usage_history::statement& statement) {
  w.begin_object().member("tenant_id", to_string(tenant));
  w.member("from", date_text(range.from * usage_history::day_ms));
  w.member("to", date_text(range.to * usage_history::day_ms)).key("earlier").begin_object();
  write_counters(w, statement.earlier);
  w.end_object().key("days").begin_array();
  for (const auto& day : statement.days) {
    w.begin_object().member("day", date_text(day.time_ms));
    write_counters(w, day.total);
    w.member("collection_count", day.collections).member("vector_count", day.points).member("storage_bytes", day.bytes);
    w.member("node_count", day.graph.nodes).member("relationship_count", day.graph.relationships);
    w.member("graph_storage_bytes", day.graph.bytes).end_object();
  }
  w.end_array().key("total").begin_object();
  write_counters(w, statement.total());
  w.end_object().end_object();
}

std::string_view outcome_name(sent_report::outcome ended) {
  switch (ended) {
    case sent_report::outcome::acknowledged: return "acknowledged";
    case sent_report::outcome::rejected: return "rejected";
    case sent_report::outcome::unanswered: break;
  }
  return "unanswered";
}

void write_sent_report(json_writer& w, const tenant_id& tenant, const sent_report& report) {
  w.begin_object().member("tenant_id", to_string(tenant)).member("period_end", format_rfc3339(report.id.period_end_ms));
  w.member("sent_at", format_rfc3339(report.sent_ms)).member("protocol", report.sdk ? "sdk" : "paths");
  w.member("outcome", outcome_name(report.ended));
  if (!report.error.empty()) w.member("error", report.error);
  w.member_raw("body", report.body);
  if (report.sdk) {
    w.key("calls").begin_array();
    for (const auto& call : report.calls) {
      w.begin_object().member("method", call.method).member("path", call.path);
      w.member_raw("body", call.body.empty() ? "{}" : call.body).member("status", call.status).end_object();
    }
    w.end_array();
  }
  w.end_object();
}

/// One tenant's damaged data must not keep the others from being billed.
bool is_one_tenants(const failure& why) { return why.code == ec::tenant_unavailable || why.code == ec::corrupt_data; }

bool is_page_full(usage_history_context& c, const std::string& page) {
  constexpr std::size_t bytes_max = std::size_t{4} << 20;
  const auto halfway_us = (c.http().arrived_steady_us + c.http().deadline_steady_us) / 2;
  return page.size() > bytes_max || system_clock().steady_us() > halfway_us;
}

answer own_usage_days(usage_history_context& c) {
  if (auto own = check_own_user(c); !own) co_return own.error();
  const auto query = history_query_of(c);
  if (!query) co_return query.error();
  const auto tenant = c.scope.who().tenant();
  const auto statement = co_await c.archive.days(tenant, query->range);
  if (!statement) co_return statement.error();
  std::string out;
  json_writer w(out);
  write_statement(w, tenant, query->range, *statement);
  co_return json_response(std::move(out));
}

answer all_usage_days(usage_history_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto query = history_query_of(c);
  if (!query) co_return query.error();
  if (query->after && query->after->report) co_return bad_history_cursor();
  const auto after = query->after ? query->after->tenant : tenant_id{};
  const auto page = co_await c.roll.page(after, query->most);
  if (!page) co_return page.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("tenants").begin_array();
  std::size_t done = 0;
  while (done < page->size() && (done == 0 || !is_page_full(c, out))) {
    const auto tenant = (*page)[done++].tenant;
    const auto statement = co_await c.archive.days(tenant, query->range);
    if (!statement && !is_one_tenants(statement.error())) co_return statement.error();
    if (statement)
      write_statement(w, tenant, query->range, *statement);
    else
      w.begin_object()
          .member("tenant_id", to_string(tenant))
          .member("error", info(statement.error().code).text)
          .end_object();
  }
  w.end_array();
  if (done < page->size() || done == query->most) w.member("next_cursor", to_string((*page)[done - 1].tenant));
  w.end_object();
  co_return json_response(std::move(out));
}

/// The reports of these tenants, in turn. `others_follow`: they are not the last.
answer list_reports(usage_history_context& c, history_query query, std::vector<tenant_id> tenants, bool others_follow) {
  if (c.who->scopes)
    co_return failure(ec::forbidden, "A key that is limited to some collections cannot read usage reports");
  std::string out;
  json_writer w(out);
  w.begin_object().key("reports").begin_array();
  std::optional<history_cursor> next;
  std::vector<std::string> unavailable;
  for (const auto& tenant : tenants) {
    const auto after = query.after && query.after->tenant == tenant ? query.after->report : std::nullopt;
    auto page = co_await c.archive.reports(tenant, query.range, after, query.most);
    if (!page && (c.who->tenant || !is_one_tenants(page.error()))) co_return page.error();
    if (!page) {
      unavailable.push_back(to_string(tenant));
      page = usage_history::report_page{};
    }
    for (const auto& report : page->reports) write_sent_report(w, tenant, report);
    query.most -= page->reports.size();
    if (page->more)
      next = history_cursor{tenant, page->reports.back().id};
    else if (tenant == tenants.back() ? others_follow : query.most == 0 || is_page_full(c, out))
      next = history_cursor{tenant, std::nullopt};
    if (next) break;
  }
  w.end_array();
  if (!unavailable.empty()) w.member("unavailable", unavailable);
  if (next) w.member("next_cursor", next->text());
  w.end_object();
  co_return json_response(std::move(out));
}

answer own_usage_reports(usage_history_context& c) {
  if (auto own = check_own_user(c); !own) co_return own.error();
  const auto query = history_query_of(c);
  if (!query) co_return query.error();
  std::vector<tenant_id> tenants(1, c.scope.who().tenant());
  if (query->after && (query->after->tenant != tenants.front() || !query->after->report))
    co_return bad_history_cursor();
  co_return co_await list_reports(c, *query, std::move(tenants), false);
}

answer all_usage_reports(usage_history_context& c) {
  constexpr std::size_t tenants_per_page = 100;
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto query = history_query_of(c);
  if (!query) co_return query.error();
  const auto after = query->after.value_or(history_cursor{});
  const auto page = co_await c.roll.page(after.tenant, tenants_per_page);
  if (!page) co_return page.error();
  std::vector<tenant_id> tenants;
  if (after.report) tenants.push_back(after.tenant);
  for (const auto& line : *page) tenants.push_back(line.tenant);
  co_return co_await list_reports(c, *query, std::move(tenants), page->size() == tenants_per_page);
}

}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<usage_history_context> usage_history_routes = {
    {"GET", "/hub/usage/days", needs::read, "usage.days", own_usage_days, "Show a tenant's usage by UTC day", ""},
    {"GET", "/hub/usage/reports", needs::read, "usage.reports", own_usage_reports,
     "List a tenant's usage reports as HiveHub was sent them, newest first", ""},
    {"GET", "/cluster/usage/days", needs::node_operator, "cluster.usage.days", all_usage_days,
     "List every tenant's usage by UTC day", ""},
    {"GET", "/cluster/usage/reports", needs::node_operator, "cluster.usage.reports", all_usage_reports,
     "List every tenant's usage reports as HiveHub was sent them", ""},
};

}  // namespace waggle::rest
