#include "actors/cluster/cluster_roll.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "storage/apply/records.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t version = 1;
constexpr std::uint64_t all_groups = ~std::uint64_t{0};
constexpr int answer_ms_max = 10'000;

void write_tenant(byte_writer& w, const tenant_id& tenant) { w.raw({reinterpret_cast<const char*>(tenant.bytes.data()), tenant.bytes.size()}); }
tenant_id read_tenant(byte_reader& r) {
  tenant_id tenant;
  for (auto& byte : tenant.bytes) byte = r.fixed<std::uint8_t>();
  return tenant;
}
void write_maybe(byte_writer& w, const std::optional<tenant_id>& tenant) {
  w.fixed(static_cast<std::uint8_t>(tenant.has_value()));
  if (tenant) write_tenant(w, *tenant);
}
std::optional<tenant_id> read_maybe(byte_reader& r) { return r.fixed<std::uint8_t>() == 1 ? std::optional(read_tenant(r)) : std::nullopt; }

failure unreadable() { return failure(ec::corrupt_data); }

result<tenant_roll::line> read_line(byte_reader& r) {
  const auto tenant = read_tenant(r);
  auto account = decode_tenant(r.text());
  if (!account) return account.error();
  return tenant_roll::line{tenant, std::move(account->record)};
}
}  // namespace

// ---- who has what -------------------------------------------------------------------------------------------------------

result<cluster_roll::shares> cluster_roll::share(group_bits groups) const {
  shares out;
  for (const auto& group : groups_) {
    const auto bit = group_bits{1} << group.id.value;
    if ((groups & bit) == 0) continue;
    const std::uint64_t leader = group.status->leader;
    if (!group.status->elsewhere)
      out.here |= bit;
    else if (leader != 0 && leader != lines_.self())
      out.elsewhere[leader] |= bit;
    else
      return failure(ec::no_quorum);
  }
  return out;
}

cluster_roll::chosen cluster_roll::in(group_bits groups) const {
  return [this, groups](const tenant_id& tenant) { return (groups >> groups_.home_of(tenant).id.value & 1) != 0; };
}

cluster_roll::reply<std::string> cluster_roll::ask_leader(std::uint64_t leader, question what) {
  auto answer = co_await lines_.call(leader, "roll", write(what), answer_ms_max);
  if (!answer) co_return failure(ec::no_quorum, "Node " + std::to_string(leader) + ", which leads some of the tenants, is unreachable; retry");
  co_return answer;
}

// ---- asking -------------------------------------------------------------------------------------------------------------

cluster_roll::reply<std::optional<tenant_record>> cluster_roll::account(tenant_id tenant) {
  const auto& home = groups_.home_of(tenant);
  const auto where = share(group_bits{1} << home.id.value);
  if (!where) co_return where.error();
  const bool here = where->elsewhere.empty();
  const std::uint64_t leader = here ? home.status->leader.load() : where->elsewhere.begin()->first;
  if (here) {
    auto found = co_await tenant_roll::account(tenant);
    // A follower may not have a new tenant's first write yet.
    if (!found || *found || leader == 0 || leader == lines_.self() || !lines_.reaches(leader)) co_return found;
  }
  question what{kind::account, all_groups, tenant, 0, 0};
  const auto answer = co_await ask_leader(leader, std::move(what));
  if (!answer) co_return answer.error();
  if (answer->empty()) co_return std::optional<tenant_record>();
  byte_reader r(*answer);
  auto found = read_line(r);
  if (!found || !r.done()) co_return unreadable();
  co_return std::optional(std::move(found->account));
}

/// A tenant that changes groups meanwhile could be in the answer of neither.
cluster_roll::reply<std::vector<tenant_roll::line>> cluster_roll::page(std::optional<tenant_id> after, std::size_t most) {
  const auto until_us = system_clock().steady_us() + std::int64_t{1000} * answer_ms_max;
  while (system_clock().steady_us() < until_us) {
    std::optional<std::uint64_t> homes;
    const auto none_crosses = [&] { return (homes = groups_.homes_version()).has_value(); };
    auto waiting = groups_.control().status->progressed.wait(none_crosses, wait_time(until_us - system_clock().steady_us()));
    if (!co_await std::move(waiting)) break;
    auto lines = co_await page_in(all_groups, after, most);
    if (!lines || homes == groups_.homes_version()) co_return lines;
  }
  co_return failure(ec::not_ready, "A tenant is being moved; retry");
}

cluster_roll::reply<std::vector<tenant_roll::line>> cluster_roll::page_in(group_bits groups, std::optional<tenant_id> after, std::size_t most) {
  const auto where = share(groups);
  if (!where) co_return where.error();
  auto lines = co_await page_of(in(where->here), after, most);
  if (!lines) co_return lines;
  for (const auto& [leader, bits] : where->elsewhere) {
    question what{kind::page, bits, after, most, 0};
    const auto answer = co_await ask_leader(leader, std::move(what));
    if (!answer) co_return answer.error();
    byte_reader r(*answer);
    while (r.left() > 0) {
      auto line = read_line(r);
      if (!line || !r.ok()) co_return unreadable();
      lines->push_back(std::move(*line));
    }
  }
  std::sort(lines->begin(), lines->end(), [](const auto& a, const auto& b) { return a.tenant < b.tenant; });
  if (lines->size() > most) lines->resize(most);
  co_return lines;
}

cluster_roll::reply<tenant_roll::sums> cluster_roll::count() { return sums_in(all_groups); }

cluster_roll::reply<tenant_roll::sums> cluster_roll::sums_in(std::vector<group_id> groups) {
  group_bits bits = 0;
  for (const auto id : groups) bits |= group_bits{1} << id.value;
  return sums_in(bits);
}

cluster_roll::reply<tenant_roll::sums> cluster_roll::sums_in(group_bits groups) {
  const auto where = share(groups);
  if (!where) co_return where.error();
  auto all = co_await sums_of(in(where->here));
  if (!all) co_return all;
  for (const auto& [leader, bits] : where->elsewhere) {
    question what{kind::sums, bits, std::nullopt, 0, 0};
    const auto answer = co_await ask_leader(leader, std::move(what));
    if (!answer) co_return answer.error();
    byte_reader r(*answer);
    all->tenants += r.varint();
    all->bytes += r.varint();
    if (!r.done()) co_return unreadable();
  }
  co_return all;
}

/// Each source says how far it has looked; what lies behind the least of these comes with the next page.
cluster_roll::reply<tenant_roll::idle_page> cluster_roll::idle_since(std::int64_t before_ms, std::optional<tenant_id> after, std::size_t most) {
  const auto where = share(all_groups);
  if (!where) co_return where.error();
  auto page = co_await idle_of(in(where->here), before_ms, after, most);
  if (!page) co_return page;
  std::vector<tenant_id> looked_at;
  if (page->last) looked_at.push_back(*page->last);
  for (const auto& [leader, bits] : where->elsewhere) {
    question what{kind::idle, bits, after, most, before_ms};
    const auto answer = co_await ask_leader(leader, std::move(what));
    if (!answer) co_return answer.error();
    byte_reader r(*answer);
    if (const auto last = read_maybe(r)) looked_at.push_back(*last);
    while (r.ok() && r.left() > 0) {
      const auto tenant = read_tenant(r);
      auto at = decode_mark(r.text());
      auto held = decode_reported(r.text());
      if (!at || !held) co_return unreadable();
      page->tenants.push_back({tenant, *at, std::move(*held)});
    }
    if (!r.ok()) co_return unreadable();
  }
  if (!looked_at.empty()) {
    const auto least = *std::min_element(looked_at.begin(), looked_at.end());
    std::erase_if(page->tenants, [&least](const auto& one) { return least < one.tenant; });
    page->last = least;
  }
  std::sort(page->tenants.begin(), page->tenants.end(), [](const auto& a, const auto& b) { return a.tenant < b.tenant; });
  co_return page;
}

// ---- answering ----------------------------------------------------------------------------------------------------------

cluster_roll::reply<std::string> cluster_roll::answer(std::string body) {
  const auto asked = read(body);
  if (!asked) co_return unreadable();
  std::string out;
  byte_writer w(out);
  switch (asked->what) {
    case kind::page: {
      const auto lines = co_await page_of(in(asked->groups), asked->after, asked->most);
      if (!lines) co_return lines.error();
      for (const auto& line : *lines) {
        write_tenant(w, line.tenant);
        w.text(encode_tenant(line.account));
      }
      break;
    }
    case kind::account: {
      const auto found = co_await tenant_roll::account(asked->after.value_or(tenant_id{}));
      if (!found) co_return found.error();
      if (!*found) break;
      write_tenant(w, *asked->after);
      w.text(encode_tenant(**found));
      break;
    }
    case kind::sums: {
      const auto sums = co_await sums_of(in(asked->groups));
      if (!sums) co_return sums.error();
      w.varint(sums->tenants);
      w.varint(sums->bytes);
      break;
    }
    case kind::idle: {
      const auto page = co_await idle_of(in(asked->groups), asked->before_ms, asked->after, asked->most);
      if (!page) co_return page.error();
      write_maybe(w, page->last);
      for (const auto& one : page->tenants) {
        write_tenant(w, one.tenant);
        w.text(encode_mark(one.at));
        w.text(encode_reported(one.held));
      }
      break;
    }
  }
  co_return out;
}

std::string cluster_roll::write(const question& what) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.fixed(static_cast<std::uint8_t>(what.what));
  w.fixed(what.groups);
  write_maybe(w, what.after);
  w.varint(what.most);
  w.fixed(what.before_ms);
  return out;
}

std::optional<cluster_roll::question> cluster_roll::read(std::string_view body) {
  byte_reader r(body);
  question what;
  const bool known = r.fixed<std::uint8_t>() == version;
  const auto kind_byte = r.fixed<std::uint8_t>();
  what.what = static_cast<kind>(kind_byte);
  what.groups = r.fixed<std::uint64_t>();
  what.after = read_maybe(r);
  what.most = std::min<std::uint64_t>(r.varint(), limits::list_page_items_max);
  what.before_ms = r.fixed<std::int64_t>();
  if (!known || !r.done() || kind_byte > static_cast<std::uint8_t>(kind::idle)) return std::nullopt;
  return what;
}

}  // namespace waggle
