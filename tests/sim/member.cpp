#include "member.hpp"

#include <fstream>

#include "base/checksum.hpp"
#include "net/peers/copied_state.hpp"
#include "storage/apply/keyspace.hpp"

namespace waggle::sim {
namespace {
/// Every tenant of the simulation has one collection with one shard.
constexpr collection_id only_collection{1};
}  // namespace

member::member(timeline& time, network& net, truth& log, std::uint64_t id, std::filesystem::path root, bool joins, bool disk_lies)
    : time_(time), net_(net), log_(log), id_(id), joins_(joins), clock_(time), disk_(time, std::move(root), disk_lies) {
  net.add(*this);
}

member::~member() { part_.reset(); }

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
  if (const auto adopted = adopt_copy(); !adopted) {
    kv_.reset();
    if (disk_.failing()) return later(100'000, [this] { start(); });
    throw violation("a copied state can't be taken over: " + adopted.error().log_text);
  }
  accounts_ = std::make_unique<account_board>();
  status_ = std::make_unique<group_status>();
  services_.reset(new group_services{*kv_, clock_, disk_.directory(), *accounts_});
  services_->peers = this;
  services_->place = {id_, joins_};
  told_at_us_.clear();
  telling_ = 0;
  askers_.clear();
  fetches_until_us_ = 0;
  load_shards();
  part_.reset(new replica(*services_, group_id{}, *status_, *this));
  part_->start();
}

void member::die(bool without_power) {
  const disk::in_use mine(disk_);
  ++life_;
  if (without_power) disk_.cut_power();
  to_do_.clear();  // a write that is kept would hold up a later store at the same address
  part_.reset();
  services_.reset();
  incoming_.reset();
  kv_.reset();
  disk_.settle();
}

/// As a shard does that wakes: by the index of changes.
void member::load_shards() {
  ++loads_;
  shown_.clear();
  std::string key;
  for (bool more = true; more;) {
    more = false;
    tenant_id owner;
    auto found = kv_->scan(kv_family::points, key, {}, [&](std::string_view k, std::string_view) {
      owner = tenant_keyspace::owner_of(k);
      more = true;
      return false;
    });
    if (!found) throw violation("a store can't be read: " + found.error().log_text);
    if (!more) break;
    const auto keys = tenant_keyspace::of_verified_owner(owner);
    auto& its = shown_[owner];
    const auto [begin, end] = keys.range(only_collection, shard_id{}, 'S');
    auto scanned = kv_->scan(kv_family::points, begin, end, [&](std::string_view k, std::string_view change) {
      const auto number = tenant_keyspace::read_be64(tenant_keyspace::rest(k));
      const std::string id(change.substr(1));
      std::optional<std::string> value;
      std::string bytes;
      if (change.front() == '+') {
        if (!*kv_->get(kv_family::points, keys.point(only_collection, shard_id{}, id), bytes)) throw violation("a change has no point");
        value = decode_point(id, bytes)->data.payload;
        its.values[id] = *value;
        its.ids[number] = id;
      }
      its.at = number;
      log_.loaded(owner, number, id, value);
      return true;
    });
    if (!scanned) throw violation("a store can't be read: " + scanned.error().log_text);
    key = keys.behind_owner();
  }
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
result<void> member::run(call work, call done) {
  const auto takes = time_.chance(2) ? time_.between(1'000, 60'000) : time_.between(30, 1'500);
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
    auto& at_us = told_at_us_[delta.key.owner];
    at_us = std::max(at_us, time_.now_us() + time_.between(1, time_.chance(20) ? 30'000 : 200));
    later(at_us - time_.now_us(), [this, one_done, loads = loads_, news = std::make_shared<shard_delta>(std::move(delta))] {
      if (loads == loads_) log_.applied(*news, shown_[news->key.owner]);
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

void member::send(std::uint64_t peer, group_id, std::string raft_message) {
  auto messages = std::make_shared<const std::vector<std::string>>(1, std::move(raft_message));
  net_.send(id_, peer, [said = peer_said{id_, std::move(messages)}](member& to) { (void)to.part().hear(said); });
}

void member::propose_at(std::uint64_t leader, group_id, const propose& what, proposed done) {
  constexpr std::int64_t patience_us = 2'000'000;
  auto once = std::make_shared<proposed>(std::move(done));
  const auto finish = [once](result<write_outcome> outcome) {
    if (auto tell = std::exchange(*once, nullptr)) tell(std::move(outcome));
  };
  auto entry = std::make_shared<const std::string>(*what.entry);
  net_.send(id_, leader, [this, what, entry, finish](member& to) {
    auto copy = what;
    copy.entry = std::make_shared<std::string>(*entry);
    copy.from_peer = true;
    to.part().take(copy, [this, from = to.id(), finish](result<write_outcome> outcome) {
      net_.send(from, id_, [finish, outcome = std::move(outcome)](member&) { finish(outcome); });
    });
  });
  later(patience_us, [finish] { finish(failure(ec::deadline_exceeded)); });
}

// ---- copies of the state, as net/peers/state_copy makes them ------------------------------------------------------------

void member::offer_state(std::uint64_t peer, group_id, std::uint64_t log_begins) {
  net_.send(id_, peer, [from = id_, log_begins](member& to) { to.fetch_state(from, log_begins); });
}

void member::fetch_state(std::uint64_t from, std::uint64_t log_begins) {
  constexpr std::int64_t patience_us = 2'000'000;
  if (status_->term == 0 || status_->applied >= log_begins || time_.now_us() < fetches_until_us_) return;
  fetches_until_us_ = time_.now_us() + patience_us;
  net_.send(id_, from, [peer = id_](member& to) { to.askers_.insert(peer); });
}

void member::take_state(group_id, state_snapshot now) {
  auto all = std::make_shared<kv_batch>();
  all->put(kv_family::raft_log, now.log_key, now.log_value);
  for (const auto family : {kv_family::points, kv_family::meta}) {
    const auto put = [&](std::string_view key, std::string_view value) {
      all->put(family, key, value);
      return true;
    };
    if (!now.kv->scan(family, {}, {}, put, now.at.get())) return;
  }
  for (const auto peer : std::exchange(askers_, {})) net_.send(id_, peer, [all](member& to) { to.write_copy(all); });
}

void member::write_copy(const copied& state) {
  if (incoming_ || time_.now_us() >= fetches_until_us_) return;
  const auto directory = incoming_state(disk_.directory() / "_node", group_id{});
  std::filesystem::remove_all(directory);
  kv_store::options options;
  options.directory = directory;
  auto store = kv_store::open(options);
  if (!store || !(*store)->write(*state, kv_sync::no)) return;
  incoming_ = std::move(*store);
  later(time_.between(100, 100'000), [this] { finish_copy(); });
}

void member::finish_copy() {
  const auto synced = incoming_->sync_wal();
  incoming_.reset();
  if (!synced) return;
  std::ofstream(incoming_mark(disk_.directory() / "_node", group_id{})) << "whole\n";
  part_->exchange_state([this] {
    auto adopted = adopt_copy();
    if (!adopted) return adopted;
    accounts_->forget([](const tenant_id&) { return true; });
    load_shards();
    return adopted;
  });
}

result<void> member::adopt_copy() {
  return adopt_copied_group(*kv_, disk_.directory(), group_id{}, 1, [] { return false; });
}

void network::send(std::uint64_t from, std::uint64_t to, std::function<void(member&)> what) {
  auto* target = find(to);
  if (!target || cuts_.contains({from, to})) return;
  if (from != 0 && time_.chance(loss_percent_)) return;
  const int copies = from != 0 && time_.chance(1) ? 2 : 1;
  for (int i = 0; i < copies; ++i)
    time_.after(delay_us(), [target, what] {
      if (target->alive()) target->later(0, [target, what] { what(*target); });
    });
}

}  // namespace waggle::sim
