#pragma once
// Three cores on a seeded, lossy network in virtual time: messages as bytes, disks that complete late, crashes, cuts.
#include <doctest/doctest.h>

#include <functional>
#include <map>
#include <random>
#include <set>

#include "cluster/raft/raft_core.hpp"
#include "memory_storage.hpp"
#include "tests/support/raft_release_form.hpp"

namespace waggle::test {

struct world;

/// Each node has its own idea of the time.
struct node_clock final : clock {
  explicit node_clock(const clock& truth) : truth(truth) {}
  std::int64_t unix_ms() const override { return truth.unix_ms(); }
  std::int64_t steady_us() const override { return ahead_us + truth.steady_us() / 100 * percent; }
  std::int64_t moment_of(std::int64_t steady_us) const { return (steady_us - ahead_us) / percent * 100; }
  const clock& truth;
  std::int64_t ahead_us = 0, percent = 100;
};

struct peer final : raft_transport {
  peer(world& w, std::uint64_t id);
  void send(std::uint64_t to, std::string message) override;
  void send_ahead(std::uint64_t to, std::string message) override;
  bool backlogged(std::uint64_t to) const override { return backlog.contains(to); }
  void end_backlog() {
    for (auto& [to, messages] : backlog)
      for (auto& message : messages) send_ahead(to, std::move(message));
    backlog.clear();
  }
  std::map<std::uint64_t, std::vector<std::string>> backlog;  ///< entries for these peers wait
  void start();
  bool has_lease() const;
  result<std::uint64_t> propose(const std::vector<std::string>& entries) {
    const auto first = core->propose(entries);
    for (std::size_t i = 0; first && i < entries.size(); ++i) open.emplace(*first + i, entries[i]);
    return first;
  }
  /// The process dies; some of what it was writing made it. Then it starts again.
  void crash(std::size_t surviving_writes) {
    disk.crash(surviving_writes);
    core->set_lost([](std::uint64_t, std::uint64_t, const failure&) {});  // nobody is left to be told
    core.reset();
    open.clear();
    start();
  }
  world& in;
  const std::uint64_t id;
  node_clock time;
  memory_storage disk;
  std::map<std::uint64_t, std::string> open;
  std::uint64_t applied = 0;
  bool joins = false;
  bool disk_stalls = false, ticks = true;
  int election_timeout_ms = raft_options().election_timeout_ms;  ///< of its next start
  std::size_t log_memory_bytes_max = limits::raft_log_memory_bytes_max;
  std::set<std::uint64_t> behind;  ///< peers that need more than the log
  std::unique_ptr<raft_core> core;
};

struct world {
  explicit world(std::uint64_t seed) : random(seed) {
    for (std::uint64_t id = 1; id <= 3; ++id) peers.push_back(std::make_unique<peer>(*this, id));
    for (auto& p : peers) p->start();
  }
  void deliver(bool lossy) {
    auto now = std::move(mail);
    mail.clear();
    for (auto& letter : now) {
      auto& [from, to, bytes, steps] = letter;
      if (steps-- > 0) {
        mail.push_back(std::move(letter));
        continue;
      }
      const bool cut = isolated == from || isolated == to || !lets(from, to);
      if (cut || (lossy && random() % 20 == 0)) continue;
      auto& target = *peers[to - 1];
      if (target.core && target.core->running()) REQUIRE(target.core->on_message(from, bytes).has_value());
    }
  }
  /// Whoever thinks that nobody else can lead is right: nothing newer is committed by another.
  void check_leases() const {
    for (const auto& p : peers)
      for (const auto& q : peers)
        if (p->has_lease() && q->core->settled()) REQUIRE(p->core->term() >= q->core->term());
  }
  peer& add() {
    peers.push_back(std::make_unique<peer>(*this, peers.size() + 1));
    peers.back()->joins = true;
    peers.back()->start();
    return *peers.back();
  }
  void step(bool lossy) {
    check_leases();
    time.now_ms += 20;
    for (auto& p : peers) {
      if (p->disk.waiting() && !p->disk_stalls && (!lossy || random() % 2)) p->disk.complete();
      if (p->ticks && time.now_ms % 100 == 0) p->core->tick();
    }
    deliver(lossy);
  }
  peer* leader() {
    for (auto& p : peers) {
      if (p->core->is_leader() && p->id != isolated) return p.get();
    }
    return nullptr;
  }
  std::mt19937_64 random;
  manual_clock time;
  struct letter {
    std::uint64_t from, to;
    std::string bytes;
    std::uint64_t steps = 0;  ///< that it still takes
  };
  std::vector<letter> mail;
  std::uint64_t isolated = 0;
  std::uint64_t steps_max = 0;    ///< that a letter takes
  std::set<std::uint64_t> older;  ///< nodes that know the first form of messages only
  std::set<std::uint64_t> promise_nothing;  ///< nodes that answer as release 0.1.0 does
  std::function<bool(std::uint64_t from, std::uint64_t to)> lets = [](auto, auto) { return true; };
  std::map<std::uint64_t, std::string> truth;  ///< what any core applied, by index
  std::map<std::uint64_t, std::string> acked;
  std::vector<std::unique_ptr<peer>> peers;
};

inline peer::peer(world& w, std::uint64_t id) : in(w), id(id), time(w.time) {}
inline bool peer::has_lease() const { return core->lease_until_us() > time.steady_us(); }

/// An older node writes and reads a sender's address, here of less than 128 bytes, up to a zero byte.
inline std::string in_first_form(const std::string& message) {
  const auto length = static_cast<std::size_t>(message[2]);
  const std::string address = message.substr(3, length).c_str();
  return message.substr(0, 2) + static_cast<char>(address.size()) + address + message.substr(3 + length);
}

inline void peer::send(std::uint64_t to, std::string message) {
  if (backlogged(to))
    backlog[to].push_back(std::move(message));
  else
    send_ahead(to, std::move(message));
}

inline void peer::send_ahead(std::uint64_t to, std::string message) {
  if (in.older.contains(id) || in.older.contains(to)) message = in_first_form(message);
  if (in.promise_nothing.contains(id)) message = without_promise(message);
  in.mail.push_back({id, to, std::move(message), in.steps_max == 0 ? 0 : in.random() % (in.steps_max + 1)});
}

inline void peer::start() {
  raft_options opts{.self_id = id, .address = "node-" + std::to_string(id), .seed = in.random()};
  opts.joins = joins;
  opts.election_timeout_ms = election_timeout_ms;
  opts.log_memory_bytes_max = log_memory_bytes_max;
  for (std::uint64_t i = 1; i <= 3; ++i) opts.bootstrap.push_back({i, "node-" + std::to_string(i), raft_role::voter});
  core = std::make_unique<raft_core>(opts, disk, *this, time);
  applied = 0;
  core->set_apply([this](std::uint64_t index, std::string_view data) {
    REQUIRE(index > applied);
    applied = index;
    const auto [known, fresh] = in.truth.emplace(index, data);
    REQUIRE(known->second == data);  // all logs agree
    if (auto mine = open.find(index); mine != open.end()) {
      REQUIRE(mine->second == data);
      in.acked.insert(*mine);
      open.erase(mine);
    }
  });
  core->set_lost([this](std::uint64_t first, std::uint64_t last, const failure&) {
    for (auto i = first; i <= last; ++i) REQUIRE(open.erase(i) == 1);
  });
  core->set_behind([this](std::uint64_t peer) { behind.insert(peer); });
  REQUIRE(core->start().has_value());
}

}  // namespace waggle::test
