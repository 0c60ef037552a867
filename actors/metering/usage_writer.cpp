#include "actors/metering/usage_writer.hpp"

#include <algorithm>
#include <chrono>
#include <map>

#include "actors/protocol/account_board.hpp"
#include "base/uuid.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds beat_every{1000};
constexpr std::chrono::seconds writer_stop_wait_max{5};
constexpr std::size_t tenants_per_entry = 1000;
}  // namespace

void usage_writer::start() { tasks_.every(beat_every, [this] { return beat(); }); }

boost::asio::awaitable<void> usage_writer::beat() {
  const bool everything = co_await flush();
  if (++seconds_ < idle_seconds_ || !everything || !kept().empty()) co_return;
  seconds_ = 0;
  accounts_.forget_idle();
  co_await ledgers_.stop_idle();
}

boost::asio::awaitable<bool> usage_writer::flush() {
  constexpr std::size_t kept_max = 64;
  // A group that takes no entries now holds up no other's.
  bool all = co_await write_all(kept());
  if (kept().size() > kept_max) co_return false;
  // Each part is written before the next is taken. The last one is not full: else a busy node would never get out of here.
  for (auto next = take_some(); !next.empty(); next = take_some()) {
    std::size_t tenants = 0;
    for (const auto& one : next) tenants += one->op.lines.size();
    all = co_await write_all(std::move(next)) && all;
    if (!all || tenants < tenants_per_entry) break;
  }
  co_return all;
}

boost::asio::awaitable<bool> usage_writer::flush(tenant_id tenant) {
  const auto about = [&tenant](const count_reads_op::line& line) { return line.tenant == tenant; };
  const auto waiting = [&] {
    auto all = kept();
    std::erase_if(all, [&](const entry& one) { return std::ranges::none_of(one->op.lines, about); });
    return all;
  };
  const auto before = waiting();
  for (const auto& one : before)
    if (!co_await write(one)) co_return false;
  // The beat may have taken the tenant's counts meanwhile, so the entries to await are listed after taking the rest.
  take_one(tenant);
  co_return co_await write_all(waiting());
}

boost::asio::awaitable<bool> usage_writer::write_all(std::vector<entry> list) {
  bool all = true;
  for (const auto& one : list) all = co_await write(one) && all;
  co_return all;
}

std::vector<usage_writer::entry> usage_writer::take_some() {
  const std::lock_guard guard(lock_);
  auto lines = meter_.take(tenants_per_entry);
  // Followers' applies, and builds, come without a request.
  for (const auto& tenant : rt_.internal_scheduler().take_busy_tenants())
    if (is_annex(tenant))
      find_payer(tenant);
    else if (!tenant.is_nil() && std::ranges::find(lines, tenant, &count_reads_op::line::tenant) == lines.end())
      lines.push_back({tenant});
  return keep(std::move(lines));
}

/// A shard's leader learns the owner from its calls. A follower has only the accounts, and looks again after more work.
void usage_writer::find_payer(const tenant_id& annex) {
  const auto& groups = book_.groups();
  const auto group = groups.home_of(annex).id;
  std::optional<tenant_id> payer;
  accounts_.each([&](const tenant_id& owner, const tenant_record& account) {
    if ((account.annexes >> group.value & 1) != 0 && annex_of(owner, group, groups.hashed()) == annex) payer = owner;
  });
  if (payer) rt_.internal_scheduler().charge_to(annex, *payer);
  rt_.internal_scheduler().take_total_cpu_us(annex);
}

std::vector<usage_writer::entry> usage_writer::take_one(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  const auto line = meter_.take_one(tenant);
  return line ? keep({*line}) : std::vector<entry>();
}

/// Under lock_.
std::vector<usage_writer::entry> usage_writer::keep(std::vector<count_reads_op::line> lines) {
  std::ranges::sort(lines, {}, &count_reads_op::line::tenant);  // as their accounts lie in the store
  std::map<group_id, std::vector<count_reads_op::line>> by_home;
  for (auto& line : lines) {
    if (line.requests + line.searches + line.bytes_in + line.bytes_out != 0 || line.models.any()) line.cpu_us += rt_.take_cpu_us(line.tenant);
    line.total_cpu_us += rt_.internal_scheduler().take_total_cpu_us(line.tenant);
    by_home[book_.groups().home_of(line.tenant).id].push_back(line);
  }
  std::vector<entry> made;
  for (auto& [group, own] : by_home)
    made.push_back(std::make_shared<const unconfirmed>(unconfirmed{request_id{random_uuid_v4()}, group, {std::move(own)}}));
  unconfirmed_.insert(unconfirmed_.end(), made.begin(), made.end());
  return made;
}

std::vector<usage_writer::entry> usage_writer::kept() const {
  const std::lock_guard guard(lock_);
  return unconfirmed_;
}

boost::asio::awaitable<bool> usage_writer::write(entry what) {
  auto reads = what->op;
  const auto done = co_await book_.enter_reads(what->group, std::move(reads), what->id);
  if (!done) co_return false;
  const std::lock_guard guard(lock_);
  if (std::erase(unconfirmed_, what) == 0 || done->ids.empty()) co_return done->ids.empty();
  // Of tenants that have left the group: for their new one.
  auto again = what->op.lines;
  std::erase_if(again, [&](const auto& line) { return std::ranges::find(done->ids, to_string(line.tenant)) == done->ids.end(); });
  co_return keep(std::move(again)).empty();
}

void usage_writer::stop() {
  tasks_.spawn([](usage_writer& self) -> task_group::task { co_await self.flush(); }(*this));
  tasks_.stop(writer_stop_wait_max);
}

}  // namespace waggle
