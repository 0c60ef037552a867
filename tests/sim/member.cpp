#include "member.hpp"

#include <algorithm>
#include <fstream>

#include "actors/protocol/account_board.hpp"
#include "base/checksum.hpp"
#include "cluster/control/copied_state.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "tests/support/raft_release_form.hpp"

namespace waggle::sim {
namespace {
/// Every tenant of the simulation has one collection with one shard.
constexpr collection_id shared_collection{1};
}  // namespace

member::member(timeline& time, network& net, truth& log, const group_layout& layout, std::uint64_t id, std::filesystem::path root, member_options options)
    : time_(time), net_(net), log_(log), layout_(layout), id_(id), options_(options), clock_(time), disk_(time, std::move(root), options.disk_lies) {
  for (const auto group : layout.used) groups_[group];
  net.add(*this);
}

void member::start() {
  const disk::in_use mine(disk_);
  kv_store::options options;
  options.directory = disk_.directory() / "_node" / "kv";
  options.background_jobs = 1;
  options.block_cache_bytes = 1 << 20;
  auto kv = kv_store::open(options);
  if (!kv && disk_.failing()) return later(100'000, [this] { start(); });  // somebody starts it again and again
  if (!kv) throw violation("a store does not open: " + kv.error().log_text);
  kv_ = std::move(*kv);
  for (const auto group : layout_.used)
    if (const auto adopted = adopt_copy(group); !adopted) {
      kv_.reset();
      if (disk_.failing()) return later(100'000, [this] { start(); });
      throw violation("a copied state can't be taken over: " + adopted.error().log_text);
    }
  accounts_ = std::make_unique<account_board>();
  services_.reset(new group_services{*kv_, clock_, disk_.directory(), *accounts_});
  services_->peers = this;
  services_->take_records = options_.take_records;
  services_->place = {id_, options_.joins};
  if (options_.mixed) {
    services_->place.election_timeout_ms = static_cast<int>(time_.chance(35) ? time_.between(1'500, 3'000) : time_.between(300, 1'000));
    promises_ = time_.chance(85);
  }
  told_at_us_.clear();
  telling_ = 0;
  rows_.clear();
  shown_.clear();
  hidden_.clear();
  load_shards([](const tenant_id&) { return true; });
  for (auto& [group, its] : groups_) {
    its = {};
    its.part.reset(new replica(*services_, group, *its.status, *this));
    its.part->start();
  }
}

void member::die(bool without_power) {
  const disk::in_use mine(disk_);
  ++life_;
  if (without_power) disk_.cut_power();
  to_do_.clear();  // a write that is kept would hold up a later store at the same address
  for (auto& [group, its] : groups_) {
    its.part.reset();
    its.incoming.reset();
  }
  services_.reset();
  kv_.reset();
  disk_.settle();
}

void member::load_shards(function_ref<bool(const tenant_id&)> wanted) {
  for (std::string key;;) {
    std::optional<tenant_id> owner;
    auto found = kv_->scan(kv_family::points, key, {}, [&](std::string_view k, std::string_view) {
      owner = tenant_keyspace::owner_of(k);
      return false;
    });
    if (!found) throw violation("a store can't be read: " + found.error().log_text);
    if (!owner) return;
    if (wanted(*owner)) load_shard(*owner);
    key = tenant_keyspace::of_verified_owner(*owner).behind_owner();
  }
}

/// As a shard does that wakes: by the index of changes.
void member::load_shard(const tenant_id& owner) {
  ++loads_[owner];
  const auto keys = tenant_keyspace::of_verified_owner(owner);
  auto& its = rows_[owner] = {};
  const auto [begin, end] = keys.range(shared_collection, shard_id{}, 'S');
  auto scanned = kv_->scan(kv_family::points, begin, end, [&](std::string_view k, std::string_view change) {
    const auto number = tenant_keyspace::read_be64(tenant_keyspace::rest(k));
    const std::string id(change.substr(1));
    std::optional<std::string> value;
    std::string bytes;
    if (change.front() == '+') {
      if (!*kv_->get(kv_family::points, keys.point(shared_collection, shard_id{}, id), bytes)) throw violation("a change has no point");
      value = decode_point(id, bytes)->data.payload;
      its.values[id] = *value;
      its.ids[number] = id;
    }
    its.at = number;
    log_.loaded(owner, number, id, value);
    return true;
  });
  if (!scanned) throw violation("a store can't be read: " + scanned.error().log_text);
  shown_[owner] = its;
  hidden_.erase(owner);
  if (task_of(owner) == task_kind::writing) hidden_.insert(owner);
}

void member::drop(group_id group) {
  part(group).exchange_state([this, group] {
    const auto is_at_home = [&](const tenant_id& who) { return home_group(who, layout_.count) == group; };
    for (auto* shards : {&rows_, &shown_}) std::erase_if(*shards, [&](const auto& one) { return is_at_home(one.first); });
    std::erase_if(hidden_, is_at_home);
    accounts_->forget(is_at_home);
    return drop_group(*kv_, disk_.directory(), group, layout_.count, is_at_home);
  });
}

residences member::tenants_of(group_id group) const {
  auto known = residences::read(*kv_, nullptr, group);
  if (!known) throw violation("a store can't be read: " + known.error().log_text);
  return std::move(*known);
}

bool member::agrees_to(const tenant_move& move, bool released) {
  const auto stands_at = [&](group_id group, std::optional<residence::stage> wanted) {
    const auto& its = groups_.at(group);
    if (its.incoming || time_.now_us() < its.fetches_until_us || !its.status->ready || its.status->failed) return false;
    const auto step = tenants_of(group).find(move.tenant);
    return !wanted || (step && step->move == move.of_steps() && step->now == *wanted && its.status->applied >= step->index);
  };
  if (!stands_at(move.from, released ? std::optional(residence::stage::released) : std::nullopt) || !stands_at(move.to, residence::stage::expected)) return false;
  // A node ends the tenant's actors, and the next ones read the store.
  return !released || (told_at_us_[move.tenant] < time_.now_us() && kv_->sync_wal());
}

void member::later(std::int64_t us, std::function<void()> what) {
  time_.after(us, [this, life = life_, place = to_do_.insert(to_do_.end(), std::move(what))] {
    if (life != life_) return;
    auto what = std::move(*place);
    to_do_.erase(place);
    if (const auto wait = paused_until_us_ - time_.now_us(); wait > 0) return later(wait, std::move(what));
    const disk::in_use mine(disk_);
    what();
  });
}

// ---- what the replica asks of its surroundings --------------------------------------------------------------------------

/// A crash may come before the work, or between it and the news of it.
result<void> member::run(job_kind /*kind*/, job work, call done) {
  const auto takes = disk_is_slow() ? time_.between(100'000, 900'000) : time_.chance(2) ? time_.between(1'000, 60'000) : time_.between(30, 1'500);
  later(takes, [this, work = std::move(work), done = std::move(done)] {
    work();
    later(time_.chance(3) ? time_.between(1'000, 50'000) : time_.between(1, 50), done);
  });
  return {};
}

void member::after(std::chrono::microseconds pause, call done) { later(pause.count(), std::move(done)); }

std::function<void(replica_world::call)> member::way_back() {
  return [this, life = life_](call done) {
    if (life == life_) later(1, std::move(done));
  };
}

void member::tell(applied_batch& changes, call done) {
  ++telling_;
  auto missing = std::make_shared<std::size_t>(1);
  const auto one_done = [this, missing, done = std::move(done)] {
    if (--*missing > 0) return;
    --telling_;
    done();
  };
  for (auto& delta : changes.shards) {
    ++*missing;
    const auto owner = delta.key.owner;
    auto& at_us = told_at_us_[owner];
    at_us = std::max(at_us, time_.now_us() + time_.between(1, time_.chance(20) ? 30'000 : 200));
    later(at_us - time_.now_us(), [this, one_done, loads = loads_[owner], news = std::make_shared<shard_delta>(std::move(delta))] {
      if (const auto& who = news->key.owner; loads == loads_[who]) {
        log_.applied(*news, rows_[who]);
        if (!news->unfinished || options_.shows_steps) {
          shown_[who] = rows_[who];
          hidden_.erase(who);
        }
      }
      one_done();
    });
  }
  one_done();
}

const shown_shard& member::shown(const tenant_id& who) const {
  static const shown_shard nothing;
  const auto it = shown_.find(who);
  return it == shown_.end() ? nothing : it->second;
}

std::string member::digest() const {
  std::string all;
  for (const auto family : {kv_family::points, kv_family::meta}) {
    auto scanned = kv_->scan(family, {}, {}, [&](std::string_view key, std::string_view value) {
      all.append(key).append("=").append(value).append("\n");
      return true;
    });
    if (!scanned) throw violation("a store can't be read: " + scanned.error().log_text);
  }
  const auto bytes = sha256(all);
  return {bytes.begin(), bytes.end()};
}

// ---- the other members --------------------------------------------------------------------------------------------------

void member::send(std::uint64_t peer, group_id group, std::string raft_message) {
  if (!backlogged(peer, group)) return send_ahead(peer, group, std::move(raft_message));
  groups_.at(group).backlogs[peer].push_back(std::move(raft_message));
}

void member::send_ahead(std::uint64_t peer, group_id group, std::string raft_message) {
  transmit(peer, group, std::vector<std::string>(1, raft_message));
}

void member::backlog(std::uint64_t peer, group_id group, std::int64_t us) {
  if (!groups_.at(group).backlogs.try_emplace(peer).second) return;
  later(us, [this, peer, group] {
    auto& backlogs = groups_.at(group).backlogs;
    transmit(peer, group, std::move(backlogs.at(peer)));
    backlogs.erase(peer);
  });
}

void member::transmit(std::uint64_t peer, group_id group, std::vector<std::string> batch) {
  for (auto& message : batch) {
    net_.checks().check_message(group, id_, peer, message);
    if (!promises_) message = test::without_promise(message);
  }
  auto messages = std::make_shared<const std::vector<std::string>>(std::move(batch));
  net_.send(id_, peer, [group, said = peer_said{id_, std::move(messages)}](member& to) { (void)to.part(group).hear(said); });
}

void member::propose_at(std::uint64_t leader, group_id group, const propose& what, proposed done) {
  constexpr std::int64_t patience_us = 2'000'000;
  auto once = std::make_shared<proposed>(std::move(done));
  const auto finish = [once](result<write_outcome> outcome) {
    if (auto tell = std::exchange(*once, nullptr)) tell(std::move(outcome));
  };
  auto entry = std::make_shared<const std::string>(*what.entry);
  net_.send(id_, leader, [this, group, what, entry, finish](member& to) {
    auto copy = what;
    copy.entry = std::make_shared<std::string>(*entry);
    copy.from_peer = true;
    to.part(group).take(copy, [this, from = to.id(), finish](result<write_outcome> outcome) {
      net_.send(from, id_, [finish, outcome = std::move(outcome)](member&) { finish(outcome); });
    });
  });
  later(patience_us, [finish] { finish(failure(ec::deadline_exceeded)); });
}

// ---- copies of the state, as actors/cluster/state_copy makes them -------------------------------------------------------

void member::offer_state(std::uint64_t peer, group_id group, std::uint64_t log_begins) {
  net_.send(id_, peer, [group, from = id_, log_begins](member& to) { to.fetch_state(group, from, log_begins); });
}

void member::fetch_state(group_id group, std::uint64_t from, std::uint64_t log_begins) {
  constexpr std::int64_t patience_us = 2'000'000;
  auto& its = groups_.at(group);
  if (its.status->term == 0 || its.status->applied >= log_begins || time_.now_us() < its.fetches_until_us) return;
  its.fetches_until_us = time_.now_us() + patience_us;
  net_.send(id_, from, [group, peer = id_](member& to) { to.groups_.at(group).askers.insert(peer); });
}

/// With the keys of other groups, which whoever takes it over must leave alone.
void member::take_state(group_id group, state_snapshot now) {
  auto all = std::make_shared<kv_batch>();
  all->put(kv_family::raft_log, now.log_key, now.log_value);
  for (const auto family : {kv_family::points, kv_family::meta}) {
    const auto put = [&](std::string_view key, std::string_view value) {
      all->put(family, key, value);
      return true;
    };
    if (!now.kv->scan(family, {}, {}, put, now.at.get())) return;
  }
  for (const auto peer : std::exchange(groups_.at(group).askers, {})) net_.send(id_, peer, [group, all](member& to) { to.write_copy(group, all); });
}

void member::write_copy(group_id group, const copied& state) {
  auto& its = groups_.at(group);
  if (its.incoming || time_.now_us() >= its.fetches_until_us) return;
  const auto directory = incoming_state(disk_.directory() / "_node", group);
  std::filesystem::remove_all(directory);
  kv_store::options options;
  options.directory = directory;
  auto store = kv_store::open(options);
  if (!store || !(*store)->write(*state, kv_sync::no)) return;
  its.incoming = std::move(*store);
  later(time_.between(100, 100'000), [this, group] { finish_copy(group); });
}

void member::finish_copy(group_id group) {
  auto& its = groups_.at(group);
  const auto synced = its.incoming->sync_wal();
  its.incoming.reset();
  if (!synced) return;
  std::ofstream(incoming_mark(disk_.directory() / "_node", group)) << "whole\n";
  its.part->exchange_state([this, group] {
    auto adopted = adopt_copy(group);
    if (!adopted) return adopted;
    accounts_->forget([](const tenant_id&) { return true; });
    const auto own = tenants_of(group);
    // Not one that this group has released and the other one writes to.
    const auto is_there = [&](const tenant_id& who, group_id other) { return other != group && tenants_of(other).has(who, layout_.count); };
    load_shards([&](const tenant_id& who) {
      if (own.has(who, layout_.count)) return true;
      return own.may_have(who, layout_.count) && std::ranges::none_of(layout_.used, [&](group_id other) { return is_there(who, other); });
    });
    return adopted;
  });
}

result<void> member::adopt_copy(group_id group) {
  return adopt_copied_group(*kv_, disk_.directory(), group, layout_.count, [] { return false; });
}

void network::send(std::uint64_t from, std::uint64_t to, std::function<void(member&)> what) {
  auto* target = find(to);
  if (!target || cuts_.contains({from, to})) return;
  if (from != 0 && time_.chance(loss_percent_)) return;
  const int copies = from != 0 && time_.chance(1) ? 2 : 1;
  const auto held_us = from == 0 || time_.now_us() >= stalls_from_us_ ? std::max<std::int64_t>(0, stalls_until_us_ - time_.now_us()) : 0;
  for (int i = 0; i < copies; ++i)
    time_.after(held_us + delay_us(), [target, what] {
      if (target->alive()) target->later(0, [target, what] { what(*target); });
    });
}

}  // namespace waggle::sim
