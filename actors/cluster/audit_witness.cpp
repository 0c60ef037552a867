#include "actors/cluster/audit_witness.hpp"

#include "actors/runtime/jobs.hpp"
#include "base/json.hpp"
#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::chrono::seconds say_every{5};

std::string encode(const audit_heads::entry& said) {
  std::string out;
  json_writer(out).begin_object().member("file", said.mark.file).member("end", said.mark.end).member("seq", said.mark.head.seq)
      .member("hash", said.mark.head.hash).member("said_ms", said.said_ms).member("losses", said.losses)
      .member("lost_seq", said.lost.seq).member("lost_hash", said.lost.hash).end_object();
  return out;
}

std::optional<audit_heads::entry> decode(std::string_view value) {
  json_parser parser;
  const auto root = parser.parse(value);
  if (!root) return std::nullopt;
  const auto text = [&](std::string_view name, std::string& to) {
    if (!(*root)[name].is_string()) return false;
    to = (*root)[name].as_string();
    return true;
  };
  audit_heads::entry said;
  const bool whole = text("file", said.mark.file) && (*root)["end"].get_uint64(said.mark.end) && (*root)["seq"].get_uint64(said.mark.head.seq) &&
                     text("hash", said.mark.head.hash) && (*root)["said_ms"].get_int64(said.said_ms) && (*root)["losses"].get_uint64(said.losses) &&
                     (*root)["lost_seq"].get_uint64(said.lost.seq) && text("lost_hash", said.lost.hash);
  return whole ? std::optional(std::move(said)) : std::nullopt;
}
}  // namespace

void audit_heads::take(const std::vector<record_change>& changes) {
  for (const auto& change : changes) {
    if (change.space != audit_heads_space || !change.value) continue;
    auto said = decode(*change.value);
    if (!said) continue;
    said->version = change.version;
    const std::lock_guard guard(lock_);
    if (auto& kept = said_[change.key]; kept.version < said->version) kept = std::move(*said);
  }
}

std::optional<audit_heads::entry> audit_heads::find(std::uint64_t member) const {
  const std::lock_guard guard(lock_);
  const auto found = said_.find(std::to_string(member));
  return found == said_.end() ? std::nullopt : std::optional(found->second);
}

void audit_heads::describe(std::uint64_t member, json_writer& w) const {
  const auto said = find(member);
  if (!said) return;
  w.key("audit").begin_object().member("seq", said->mark.head.seq).member("hash", said->mark.head.hash).member("at", format_rfc3339(said->said_ms));
  w.member("losses", said->losses);
  if (said->losses > 0) w.key("lost").begin_object().member("seq", said->lost.seq).member("hash", said->lost.hash).end_object();
  w.end_object();
}

audit_witness::audit_witness(parts with, metric_registry& metrics)
    : with_(std::move(with)),
      losses_(metrics.counter("waggle_audit_tail_losses_total", "Detected truncations of the audit log")) {}

void audit_witness::start() { tasks_.every(say_every, [this] { return say(); }); }

/// What fails is tried again at the next beat.
boost::asio::awaitable<void> audit_witness::say() {
  const auto before = with_.heads.find(with_.self).value_or(audit_heads::entry());
  auto now = before;
  now.mark = with_.end();
  now.said_ms = with_.time.unix_ms();
  const bool pruned = before.mark.file < oldest_audit_file_kept(now.said_ms, with_.retain_days);
  if (before.mark.head.seq > 0 && !pruned && before.mark.head != before.lost) {
    auto look = [directory = with_.directory, mark = before.mark] { return has_mark(directory, mark); };
    const auto there = co_await run_blocking(with_.rt, std::move(look));
    if (!there) co_return;
    if (!*there) ++now.losses, now.lost = before.mark.head;
  }
  if (now.mark.head == before.mark.head && now.losses == before.losses) co_return;
  // By version: this node may not know yet what it said last.
  std::vector<operation> changes{put_record_op{std::string(audit_heads_space), std::to_string(with_.self), encode(now), before.version}};
  const auto written = co_await with_.records.write(std::move(changes), false);
  if (!written || now.losses == before.losses) co_return;
  losses_.add();
  log_event(log_level::error, "audit", "the audit log lacks a record of which the other nodes were told: it was cut or replaced",
            {{"file", before.mark.file}, {"seq", now.lost.seq}, {"hash", now.lost.hash}});
}

}  // namespace waggle
