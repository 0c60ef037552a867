// What membership does by itself, now and then.
#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <thread>

#include "actors/cluster/group_changes.hpp"
#include "actors/cluster/membership.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "actors/protocol/peer_headers.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds beat_every{500};
constexpr int uneven_beats_max = 10;              ///< a node that stops leads nothing for a moment, and shall get nothing
constexpr std::uint64_t lag_max = 1000;           ///< entries; whoever lacks more is no leader yet

/// Leads it, and is not the only one who can.
bool can_give(const group_set::group& group) {
  const auto all = group.status->members();
  return group.status->leads && std::count_if(all.begin(), all.end(), [](const auto& m) { return m.votes; }) > 1;
}
}  // namespace

void membership::start() {
  auto& context = with_.rt.context(0);
  boost::asio::co_spawn(context, beat(), boost::asio::detached);
  boost::asio::co_spawn(context, tend(), boost::asio::detached);
}

void membership::stop() {
  if (stopping_.exchange(true)) return;
  boost::asio::co_spawn(with_.rt.context(0), yield(), boost::asio::detached);
  constexpr int wait_ms_max = 1000;
  for (int waited = 0; waited < wait_ms_max && std::any_of(with_.groups.begin(), with_.groups.end(), can_give); ++waited)
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

bool membership::draining(std::uint64_t member) const {
  const auto known = with_.book.find(member);
  return known && known->member.draining;
}

boost::asio::awaitable<bool> membership::can_serve(std::uint64_t member) {
  http_client_request request;
  request.timeout_ms = 300;
  const auto reply = co_await with_.lines.call(member, "ready", std::move(request));
  co_return reply && reply->status == 200;
}

boost::asio::awaitable<void> membership::yield(bool anyway) {
  if (std::none_of(with_.groups.begin(), with_.groups.end(), can_give)) co_return;
  std::set<std::uint64_t> able;
  for (const auto& m : status().members())
    if (m.id != with_.lines.self() && !draining(m.id) && co_await can_serve(m.id)) able.insert(m.id);
  for (const auto& group : with_.groups) {
    if (!can_give(group)) continue;
    group_member to;  // 0: the group knows best
    for (const auto& m : group.status->members())
      if (m.votes && able.contains(m.id) && m.matched > to.matched) to = m;
    if (to.id != 0 || anyway) static_cast<void>(co_await hand_over(to.id, group));
  }
}

boost::asio::awaitable<void> membership::spread(std::uint64_t index) {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  const auto begun = with_.time.steady_us();
  auto until = begun;
  const auto wait_for = [&](const cluster_member& m) -> boost::asio::awaitable<void> {
    if (m.removed || m.id == with_.lines.self()) co_return;
    const auto doubt_us = std::max(m.doubt_us, with_.doubt_us);  // its election timeout may be longer
    if (begun - with_.lines.heard_us(m.id) > doubt_us) {
      // In doubt, unless the leader still reaches it: then it hears of this with the next heartbeat.
      if (!status().leads) until = std::max(until, begun + doubt_us / 4);
      co_return;
    }
    http_client_request request;
    byte_writer(request.body).fixed(index);
    request.timeout_ms = static_cast<int>(std::max<std::int64_t>(1, doubt_us / 1000));
    const auto reply = co_await with_.lines.call(m.id, "shown", std::move(request));
    if (!reply || reply->status != 200) until = std::max(until, begun + doubt_us);
  };
  const auto members = with_.book.all();
  co_await for_each_at_once(members, wait_for);
  if (until <= with_.time.steady_us()) co_return;
  timer.expires_after(std::chrono::microseconds(std::max<std::int64_t>(0, until - with_.time.steady_us())));
  co_await timer.async_wait(boost::asio::use_awaitable);
}

boost::asio::awaitable<void> membership::beat() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    co_await register_self();
    if (draining(with_.lines.self()) || with_.groups.any(&group_status::disk_full))
      co_await yield(false);  // if anybody else can do better
    else
      co_await share_leadership();
    timer.expires_after(beat_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

boost::asio::awaitable<void> membership::register_self() {
  const auto known = with_.book.find(with_.lines.self()).value_or(member_book::entry());
  auto now = known.member;
  now.id = with_.lines.self();
  now.name = with_.name;
  now.address = with_.address;
  now.version = with_.version;
  now.speaks = peer_wire::speaks;
  now.doubt_us = with_.doubt_us;
  now.certificate = first_certificate(with_.identity.certificates);
  if (now.joined_ms == 0) now.joined_ms = with_.time.unix_ms();
  if ((known.version > 0 && now == known.member) || known.member.removed) co_return with_.registered();
  // Others can't tell it who leads as long as they look for it at the old address.
  if (known.version > 0 && now.address != known.member.address && status().leader == 0) {
    for (const auto& m : with_.book.all()) {
      if (m.removed || m.id == now.id) continue;
      http_client_request request;
      request.body = now.address;
      const auto noted = co_await with_.lines.call(m.id, "moved", std::move(request));
      if (noted && noted->status == 200) break;
    }
    co_return;
  }
  std::vector<operation> changes{put_member(now, known.version)};
  static_cast<void>(co_await with_.records.write(std::move(changes), false));  // else the next beat
}

/// One group at a time, to the node that leads fewest of those that could lead it.
boost::asio::awaitable<void> membership::share_leadership() {
  const auto self = with_.lines.self();
  std::map<std::uint64_t, std::uint32_t> led;  // by whoever could lead
  for (const auto& m : status().members())
    if (m.votes && !draining(m.id) && with_.lines.reaches(m.id)) led[m.id] = 0;
  for (const auto& group : with_.groups)
    if (const auto leader = led.find(group.status->leader); leader != led.end()) ++leader->second;
  const auto own = led.find(self);
  const group_set::group* given = nullptr;
  std::uint64_t to = 0;
  for (const auto& group : with_.groups) {
    if (own == led.end() || group.id == group_id{} || !group.status->leads) continue;
    if (const auto known = with_.placements.find(group.id); known && known->placed.leader == self) continue;
    for (const auto& m : group.status->members()) {
      const auto other = led.find(m.id);
      const bool could = m.votes && other != led.end() && m.matched + lag_max >= group.status->committed;
      if (!could || other->second + 2 > own->second || (to != 0 && led[to] <= other->second)) continue;
      given = &group;
      to = m.id;
    }
  }
  uneven_beats_ = given ? uneven_beats_ + 1 : 0;
  if (uneven_beats_ < uneven_beats_max) co_return;
  if (!co_await can_serve(to) || !co_await hand_over(to, *given)) uneven_beats_ = 0;
}

boost::asio::awaitable<void> membership::tend() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    if (status().leads) co_await give_votes(with_.rt, with_.groups.control(), with_.book);
    if (status().leads) co_await strike_off();
    timer.expires_after(beat_every);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

/// Who has a certificate and no part in the group: lost when another went on alone, or when its admission broke off.
boost::asio::awaitable<void> membership::strike_off() {
  const auto group = status().members();
  if (admitting_ > 0 || !find_member(group, with_.lines.self())) co_return;
  // Twice, because what the group shows of itself may be older than its last change.
  const auto before = std::exchange(without_part_, {});
  for (const auto& m : with_.book.all()) {
    if (m.removed || find_member(group, m.id)) continue;
    if (before.contains(m.id))
      static_cast<void>(co_await remove(m.id));
    else
      without_part_.insert(m.id);
  }
}

}  // namespace waggle
