#include "actors/cluster/state_copy.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "base/clock.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "cluster/control/copied_state.hpp"
#include "storage/apply/group_scan.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_record_transfer.hpp"
#include "storage/log/lz4_block.hpp"

namespace waggle {
namespace {
namespace fs = std::filesystem;

constexpr std::uint8_t version = 3;
constexpr std::size_t part_bytes_max = 4u << 20;
constexpr std::int64_t part_us_max = 3'000'000;  ///< lost vectors are slow to read, and fill no part
constexpr std::size_t unpacked_bytes_max = std::size_t{1} << 30;  ///< the last record of a part may be a large one
constexpr std::int64_t ticket_us_max = 60'000'000;
constexpr std::size_t tickets_max = 64;
constexpr std::chrono::seconds snapshot_patience{5};

struct request {
  group_id group;
  std::string ticket;  ///< "": the first
  kv_family family = kv_family::points;
  std::string after;
};

result<request> read_request(std::string_view body) {
  byte_reader r(body);
  request asked;
  const bool known = r.fixed<std::uint8_t>() == version;
  asked.group = group_id(r.fixed<std::uint32_t>());
  asked.ticket = r.text();
  const auto family = r.fixed<std::uint8_t>();
  asked.after = r.text();
  if (!known || !r.done() || (family != static_cast<std::uint8_t>(kv_family::points) && family != static_cast<std::uint8_t>(kv_family::meta)))
    return failure(ec::corrupt_data);
  asked.family = static_cast<kv_family>(family);
  return asked;
}

std::string write_request(const request& asked) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.fixed(asked.group.value);
  w.text(asked.ticket);
  w.fixed(static_cast<std::uint8_t>(asked.family));
  w.text(asked.after);
  return out;
}

std::int64_t now_us() { return system_clock().steady_us(); }

failure log_unsent(group_id group, failure why) {
  log_event(log_level::warn, "cluster", "a snapshot could not be sent", {{"group", group.value}, {"why", why.log_text.empty() ? why.message : why.log_text}});
  return why;
}
}  // namespace

// ---- giving -------------------------------------------------------------------------------------------------------------

bool state_copy::wanted(group_id group) {
  const std::lock_guard guard(lock_);
  std::erase_if(tickets_, [](const auto& t) { return now_us() - t.second.used_us > ticket_us_max; });
  const auto wish = wishes_.find(group);
  return wish != wishes_.end() && wish->second.waiting > 0 && !wish->second.latest;
}

void state_copy::take(group_id group, state_snapshot now) {
  const std::lock_guard guard(lock_);
  wishes_[group].latest = std::move(now);
  snapshot_taken_.notify();
}

boost::asio::awaitable<result<std::string>> state_copy::open_ticket(group_id group) {
  std::string ticket;
  wish* its = nullptr;
  {
    const std::lock_guard guard(lock_);
    if (tickets_.size() >= tickets_max) co_return failure(ec::not_ready, "Too many transfers are open");
    its = &wishes_[group];
    its->latest.reset();
    ++its->waiting;
  }
  const auto issue_ticket = [&] {
    const std::lock_guard guard(lock_);
    if (!its->latest) return false;
    ticket = new_uuid_v4();
    tickets_.emplace(ticket, given{group, *its->latest, now_us()});
    return true;
  };
  auto waiting = snapshot_taken_.wait(issue_ticket, snapshot_patience);
  co_await std::move(waiting);
  const std::lock_guard guard(lock_);
  if (--its->waiting == 0) its->latest.reset();
  if (ticket.empty()) co_return failure(ec::not_ready, "This node has no replica of the group that is ready");
  co_return ticket;
}

boost::asio::awaitable<result<std::string>> state_copy::part(std::string body) {
  auto asked = read_request(body);
  if (!asked) co_return asked.error();
  if (asked->group.value >= replication_groups_max) co_return failure(ec::corrupt_data);
  const auto group = asked->group;
  const bool first = asked->ticket.empty();
  if (first) {
    auto ticket = co_await open_ticket(asked->group);
    if (!ticket) co_return log_unsent(group, ticket.error());
    asked->ticket = std::move(*ticket);
  }
  state_snapshot state;
  {
    const std::lock_guard guard(lock_);
    const auto found = tickets_.find(asked->ticket);
    if (found == tickets_.end() || found->second.group != asked->group) co_return log_unsent(group, failure(ec::not_found, "The transfer has expired"));
    found->second.used_us = now_us();
    state = found->second.state;
  }
  auto read = [state = std::move(state), asked = std::move(*asked), first, groups = groups_]() -> result<std::string> {
    std::string records, last;
    byte_writer w(records);
    if (first) {
      w.fixed(static_cast<std::uint8_t>(kv_family::raft_log));
      w.text(state.log_key);
      w.text(state.log_value);
    }
    bool more = false;
    const auto until_us = now_us() + part_us_max;
    const auto visit = [&](std::string_view key, std::string_view value) {
      if (records.size() >= part_bytes_max || (!last.empty() && now_us() > until_us)) {
        more = true;
        return false;
      }
      last = key;
      w.fixed(static_cast<std::uint8_t>(asked.family));
      w.text(key);
      w.text(value);
      return true;
    };
    const auto scanned = scan_group(*state.kv, state.at.get(), asked.family, asked.after, asked.group, groups, visit);
    if (!scanned) return scanned.error();
    std::string out;
    byte_writer head(out);
    head.fixed(version);
    head.text(asked.ticket);
    head.fixed(static_cast<std::uint8_t>(more));
    head.text(last);
    head.raw(pack_lz4(records));
    return out;
  };
  auto part = co_await run_blocking(rt_, std::move(read));
  if (!part) co_return log_unsent(group, part.error());
  given_bytes_.add(part->size());
  co_return part;
}

// ---- fetching -----------------------------------------------------------------------------------------------------------

void state_copy::fetch(std::uint64_t from, group_id group, bool anew) {
  const std::lock_guard guard(lock_);
  if (fetches_.emplace(group, false).second) tasks_.supervise([=, this] { return run(from, group, anew); });
}

std::uint32_t state_copy::fetching() {
  const std::lock_guard guard(lock_);
  return static_cast<std::uint32_t>(fetches_.size());
}

boost::asio::awaitable<void> state_copy::run(std::uint64_t from, group_id group, bool anew) {
  log_event(log_level::warn, "cluster",
            anew ? "copying the state anew" : "this node needs more than the log reaches back to: copying the state",
            {{"group", group.value}, {"from", from}});
  const auto copied = co_await copy(from, group, anew);
  if (tasks_.cancelled()) co_return;
  if (!copied)
    log_event(log_level::error, "cluster", "the state could not be copied; it is tried again",
              {{"group", group.value}, {"why", copied.error().log_text + copied.error().message}});
  if (!copied || group == group_id{}) co_return end_fetch(group, copied.has_value());
  // A task of its own, because a restart of this one would delete a copy that is half installed.
  tasks_.supervise([this, group] { return install(group); });
}

boost::asio::awaitable<void> state_copy::install(group_id group) {
  // One after the other: each takes a thread that may block, and the groups that go on need these, too.
  const auto permit = co_await exchanging_.acquire();
  co_await exchange_(group);
  end_fetch(group, false);
}

void state_copy::end_fetch(group_id group, bool needs_restart) {
  {
    const std::lock_guard guard(lock_);
    if (needs_restart)
      fetches_[group] = true;
    else
      fetches_.erase(group);
    if (fetches_.empty() || std::any_of(fetches_.begin(), fetches_.end(), [](const auto& f) { return !f.second; })) return;
  }
  log_event(log_level::warn, "cluster", "the state is copied; starting again with it");
  restart_();
}

boost::asio::awaitable<result<std::string>> state_copy::ask_for_part(std::uint64_t from, std::string body) {
  constexpr int part_ms_max = 10'000;
  constexpr std::int64_t patience_us = 15'000'000;
  constexpr std::chrono::seconds pause{1};
  for (const auto until = now_us() + patience_us;;) {
    auto reply = co_await lines_.call(from, "state", body, part_ms_max);
    // NOT_READY is an answer: there is no such ticket any more, or none to be had.
    if (reply || reply.error().code == ec::not_ready || now_us() > until) co_return reply;
    if (!co_await tasks_.sleep(pause)) co_return failure(ec::shutting_down);
  }
}

boost::asio::awaitable<result<void>> state_copy::copy(std::uint64_t from, group_id group, bool anew, const position_check* is_wanted) {
  auto open = [incoming = incoming_state(directory_, group), mark = incoming_mark(directory_, group)]() -> result<std::shared_ptr<kv_store>> {
    std::error_code ignored;
    fs::remove(mark, ignored);
    fs::remove_all(incoming, ignored);
    kv_store::options options;
    options.directory = incoming;
    auto store = kv_store::open(options);
    if (!store) return store.error();
    return std::shared_ptr<kv_store>(std::move(*store));
  };
  auto opened = co_await run_blocking(rt_, std::move(open));
  if (!opened) co_return opened.error();
  auto into = std::move(*opened);
  request asked;
  asked.group = group;
  for (const auto family : {kv_family::points, kv_family::meta}) {
    asked.family = family;
    asked.after.clear();
    for (bool more = true; more;) {
      const auto asked_us = now_us();
      auto part = co_await ask_for_part(from, write_request(asked));
      if (!part) co_return part.error();
      byte_reader head(*part);
      if (head.fixed<std::uint8_t>() != version) co_return failure(ec::corrupt_data);
      asked.ticket = head.text();
      more = head.fixed<std::uint8_t>() != 0;
      asked.after = head.text();
      const auto rest = head.raw(head.left());
      auto records = unpack_lz4(rest, unpacked_bytes_max);
      if (!head.ok() || !records) co_return failure(ec::corrupt_data);
      byte_reader r(*records);
      kv_batch batch;
      quarantined_shards lost;
      while (r.ok() && r.left() > 0) {
        const auto kind = r.fixed<std::uint8_t>();
        const auto key = r.text(), value = r.text();
        if (is_wanted && kind == static_cast<std::uint8_t>(kv_family::raft_log) && !(*is_wanted)(key, value)) co_return failure(ec::conflict);
        if (r.ok() && kind < kv_family_count) batch.put(static_cast<kv_family>(kind), key, value);
        lost.note(static_cast<kv_family>(kind), key, value);
      }
      lost.mark(batch);
      if (!r.done()) co_return failure(ec::corrupt_data);
      auto write = [into, batch = std::move(batch)] { return into->write(batch, kv_sync::no); };
      if (auto written = co_await run_blocking(rt_, std::move(write)); !written) co_return written.error();
      const auto takes_us = static_cast<std::int64_t>(1e6 * static_cast<double>(part->size()) / static_cast<double>(bytes_per_second_));
      next_part_us_ = std::max(next_part_us_, asked_us) + takes_us;
      const wait_time pause(next_part_us_ - now_us());
      if (!co_await tasks_.sleep(pause)) co_return failure(ec::shutting_down);
    }
  }
  auto finish = [into = std::move(into), directory = directory_, group, anew]() mutable -> result<void> {
    if (auto synced = into->sync_wal(); !synced) return synced;
    into.reset();
    return mark_copied(directory, group, anew);
  };
  co_return co_await run_blocking(rt_, std::move(finish));
}

}  // namespace waggle
