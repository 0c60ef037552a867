#include "actors/metering/usage_archive.hpp"

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "actors/client/ledger.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/metering/usage_writer.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/format_gate.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {

/// The body of the peer call `usage`.
struct history_question {
  static constexpr std::uint8_t version = 1;
  tenant_id tenant;
  usage_history::day_range range;
  std::uint64_t reports = 0;  ///< how many; 0 asks for the days
  std::optional<usage_history::report_id> after;

  std::string encode() const {
    std::string out;
    byte_writer w(out);
    w.fixed(version);
    for (const auto byte : tenant.bytes) w.fixed(byte);
    for (const auto day : {range.from, range.to, range.today}) w.fixed(day);
    w.varint(reports);
    if (!after) return out;
    w.fixed(after->period_end_ms);
    w.varint(after->position);
    return out;
  }

  static std::optional<history_question> decode(std::string_view bytes) {
    byte_reader r(bytes);
    if (r.fixed<std::uint8_t>() != version) r.fail();
    history_question asked;
    for (auto& byte : asked.tenant.bytes) byte = r.fixed<std::uint8_t>();
    asked.range = {r.fixed<std::int64_t>(), r.fixed<std::int64_t>(), r.fixed<std::int64_t>()};
    asked.reports = r.varint();
    if (r.left() > 0) asked.after = usage_history::report_id{r.fixed<std::int64_t>(), r.varint()};
    return r.done() ? std::optional(asked) : std::nullopt;
  }
};

result<std::string> read_history(const kv_store& kv, const history_question& asked) {
  std::string out;
  byte_writer w(out);
  if (asked.reports == 0) {
    const auto statement = usage_history::read_days(kv, asked.tenant, asked.range);
    if (!statement) return statement.error();
    w.text(encode_mark({.total = statement->earlier}));
    for (const auto& day : statement->days) w.text(encode_mark(day));
    return out;
  }
  const auto page = usage_history::read_reports(kv, asked.tenant, asked.range, asked.after, asked.reports);
  if (!page) return page.error();
  w.fixed(static_cast<std::uint8_t>(page->more));
  for (const auto& report : page->reports) w.text(usage_history::encode_report(report));
  return out;
}

bool keeps_history() { return format_gate::allows(format_gate::release_0_4); }

}  // namespace

usage_archive::usage_archive(const node_services& node, peer_rpc* peers, ledger& book, tenant_roll& roll,
                             usage_writer& writer, kept_days kept)
    : node_(node),
      peers_(peers),
      book_(book),
      roll_(roll),
      writer_(writer),
      kept_(kept),
      tasks_(node.rt, "usage_archive") {}

void usage_archive::start() {
  tasks_.supervise([this] { return run(); });
}

std::int64_t usage_archive::today() const { return usage_history::day_of(node_.time.unix_ms()); }

usage_history::retention usage_archive::retention() const {
  const auto first = [day = today()](int kept) { return std::max<std::int64_t>(day - kept, 0); };
  return {first(kept_.usage), first(kept_.reports)};
}

usage_archive::reply<usage_history::statement> usage_archive::days(tenant_id tenant, usage_history::day_range range) {
  range.from = std::max(range.from, std::min(retention().days_from, range.to + 1));
  const history_question question{tenant, range, 0, std::nullopt};
  const auto bytes = co_await ask_leader(tenant, question.encode());
  if (!bytes) co_return bytes.error();
  byte_reader r(*bytes);
  const auto earlier = decode_mark(r.text());
  if (!earlier) co_return earlier.error();
  usage_history::statement statement{earlier->total, {}};
  while (r.left() > 0) {
    const auto day = decode_mark(r.text());
    if (!day) co_return day.error();
    statement.days.push_back(*day);
  }
  co_return statement;
}

usage_archive::reply<usage_history::report_page> usage_archive::reports(tenant_id tenant,
                                                                        usage_history::day_range range,
                                                                        std::optional<usage_history::report_id> after,
                                                                        std::size_t most) {
  range.from = std::max(range.from, retention().reports_from);
  const history_question question{tenant, range, most, after};
  const auto bytes = co_await ask_leader(tenant, question.encode());
  if (!bytes) co_return bytes.error();
  byte_reader r(*bytes);
  usage_history::report_page page;
  page.more = r.fixed<std::uint8_t>() != 0;
  while (r.left() > 0) {
    auto report = usage_history::decode_report(r.text());
    if (!report) co_return report.error();
    page.reports.push_back(std::move(*report));
  }
  co_return page;
}

usage_archive::reply<std::string> usage_archive::ask_leader(tenant_id tenant, std::string question) {
  if (!keeps_history()) co_return format_gate::not_finalized("The usage history");
  constexpr std::int64_t patience_us = 5'000'000;  // for an election, or a tenant's move
  const auto began_us = node_.time.steady_us();
  while (node_.time.steady_us() < began_us + patience_us) {
    const auto& home = book_.groups().home_of(tenant);
    const std::uint64_t leader = home.status->leader;
    if (book_.groups().leads(home)) {
      auto answered = co_await answer(question);
      if (answered || answered.error().code != ec::not_ready) co_return answered;
    } else if (leader != 0 && leader != peers_->self()) {
      auto answered = co_await peers_->call(leader, "usage", question, timeout_ms_until(began_us + patience_us));
      if (answered) co_return answered;
    }
    co_await sleep_for(peer_retry_delay(began_us));
  }
  co_return failure(ec::not_ready, "The leader of tenant " + to_string(tenant) + " does not respond; retry");
}

usage_archive::reply<std::string> usage_archive::answer(std::string question) {
  const auto asked = history_question::decode(question);
  if (!asked) co_return failure(ec::bad_request);
  if (asked->reports == 0) co_await writer_.flush(asked->tenant);
  auto read = [&kv = node_.kv, asked] { return read_history(kv, *asked); };
  auto bytes = co_await run_blocking(node_.rt, std::move(read));
  if (!book_.groups().leads(asked->tenant)) co_return failure(ec::not_ready);
  co_return bytes;
}

usage_archive::reply<void> usage_archive::record(tenant_id tenant, usage_history::sent_report report,
                                                 result<void> taken) {
  using outcome = usage_history::sent_report::outcome;
  constexpr std::size_t earlier_calls_max = 256;
  if (!keeps_history()) co_return result<void>();
  report.sent_ms = node_.time.unix_ms();
  if (!taken) {
    const auto& why = taken.error();
    report.ended =
        why.code == ec::forbidden || why.code == ec::tenant_not_found ? outcome::rejected : outcome::unanswered;
    report.error = why.message.empty() ? std::string(info(why.code).text) : why.message;
  }
  auto find = [&kv = node_.kv, tenant, id = report.id] { return usage_history::find_report(kv, tenant, id); };
  const auto stored = co_await run_in(node_.rt, work_class::maintenance, tenant_id{}, std::move(find));
  if (!stored) co_return stored.error();
  if (const auto& last = *stored) {
    // Retries must not fill the log, and a report that has arrived stays so if its repetition fails.
    if (!taken && last->ended == outcome::acknowledged) co_return result<void>();
    if (!taken && last->ended == report.ended && last->body == report.body) co_return result<void>();
    const auto kept = static_cast<std::ptrdiff_t>(std::min(last->calls.size(), earlier_calls_max));
    report.calls.insert(report.calls.begin(), last->calls.end() - kept, last->calls.end());
  }
  co_return co_await enter(tenant, usage_history::keep_report_step(report));
}

usage_archive::reply<void> usage_archive::enter(tenant_id tenant, put_record_op step) {
  std::vector<operation> alone;
  alone.emplace_back(std::move(step));
  const request_id repeatable;
  const auto entered = co_await book_.enter(tenant, std::move(alone), repeatable);
  if (!entered) co_return entered.error();
  co_return result<void>();
}

task_group::task usage_archive::run() {
  const auto until_midnight = [this] {
    return std::chrono::milliseconds(usage_history::day_ms - node_.time.unix_ms() % usage_history::day_ms + 1);
  };
  // Soon after the start too, for a node that never runs at midnight.
  wait_time pause = std::min<wait_time>(until_midnight(), std::chrono::minutes(10));
  while (co_await tasks_.sleep(pause)) {
    const auto trimmed = co_await trim_all();
    if (!trimmed && !tasks_.cancelled())
      log_event(log_level::warn, "usage", "Expired usage history was not deleted; it is tried again tomorrow",
                {{"why", trimmed.error().message}});
    pause = until_midnight();
  }
}

usage_archive::reply<void> usage_archive::trim_all() {
  constexpr std::size_t tenants_per_page = 256;
  constexpr std::int64_t idle_period_days = 30;
  const auto kept = retention();
  result<void> worst;
  std::optional<tenant_id> after;
  while (keeps_history() && !tasks_.cancelled()) {
    const auto page = co_await roll_.page_here(after, tenants_per_page);
    if (!page) co_return page.error();
    if (page->empty()) break;
    after = page->back().tenant;
    for (const auto& [tenant, account] : *page) {
      // The history of an idle tenant does not grow, so its own database is seldom opened for this.
      const bool rests = node_.kv.has_tenant_databases() && usage_history::day_of(account.now.time_ms) + 1 < today() &&
                         (tenant.bytes.back() + today()) % idle_period_days != 0;
      if (rests) continue;
      if (const auto trimmed = co_await trim(tenant, kept); !trimmed) worst = trimmed;
    }
  }
  co_return worst;
}

usage_archive::reply<void> usage_archive::trim(tenant_id tenant, usage_history::retention kept) {
  int steps = 0;
  while (book_.groups().leads(tenant) && !tasks_.cancelled()) {
    auto look = [&kv = node_.kv, tenant, kept] { return usage_history::has_expired(kv, tenant, kept); };
    const auto expired = co_await run_in(node_.rt, work_class::maintenance, tenant_id{}, std::move(look));
    if (!expired) co_return expired.error();
    if (!*expired) break;
    ++steps;
    if (const auto entered = co_await enter(tenant, usage_history::trim_step(kept)); !entered) co_return entered;
  }
  if (steps > 0) log_event(log_level::debug, "usage", "Expired usage history deleted", {{"tenant", to_string(tenant)}});
  co_return result<void>();
}

}  // namespace waggle
