// Thirty nodes in three zones. Each runs the product's controller on what its own replica of group 0 and the leaders'
// news tell it. One zone loses power and comes back, while clients work.
#include <unistd.h>

#include "actors/cluster/group_changes.hpp"
#include "actors/protocol/account_board.hpp"
#include "client.hpp"
#include "cluster/control/control_voters.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle::sim {
namespace {

class zone_world {
 public:
  explicit zone_world(const run_options& options)
      : options_(options),
        time_(options.seed),
        log_(time_),
        net_(time_),
        homes_(time_, net_, layout_, options.with, members_, nullptr),
        clients_(time_, net_, log_, homes_, options.with) {
    for (std::uint32_t group = 0; group < layout_.count; ++group) layout_.used.emplace_back(group);
  }

  run_result run() {
    add_node();
    tick();
    tell_news();
    await("the first node leads", 20, [this] { return leader(group_id{}) != nullptr; });
    std::vector<operation> first;
    for (const auto group : layout_.used)
      if (group != group_id{}) first.emplace_back(put_placement(group, {.nodes = {1}}, std::nullopt));
    record(first);
    // Zone by zone, so that the first replicas and voters all lie in one.
    while (members_.size() < nodes) admit(add_node());
    record({put_rebalancing({rebalancing::state::running, 0, 0, 1})});
    await("every node has one replica, each group's in three zones", 300, [this] { return is_even() && is_placed(3); });
    bool made = false;
    clients_.begin(layout_, [&made] { made = true; });
    await("collections are made", 60, [&made] { return made; });
    clients_.work(4, options_.operations / 4, 200'000);
    time_.run(time_.between(second_us, 5 * second_us));

    const auto lost = zone_of(time_.chance(50) ? leader(group_id{})->id() : net_.any());
    for (const auto& m : members_)
      if (zone_of(m->id()) == lost) m->die(true);
    write_once("writes go on before any replica is rebuilt", replace_after_us / second_us - 5);
    await("the other zones have all replicas and voters", 120, [this] { return is_placed(2); });
    for (const auto& m : members_)
      if (!m->alive()) m->start();
    await("the zone has its replicas and voters again", 300, [this] { return is_placed(3) && clients_.idle(); });
    write_once("writes go on in the end", 60);
    time_.run(10 * second_us);
    for (const auto& who : clients_.tenants())
      for (const auto& replica : leader(*homes_.home_of(who))->status(*homes_.home_of(who)).members())
        log_.compare_final(who, net_.find(replica.id)->shown(who));
    return {clients_.operations(), clients_.unanswered(), 1, 0,
            time_.now_us() / 1000, clients_.history(),    0, clients_.staged()};
  }

 private:
  static constexpr std::size_t nodes = 30;
  static constexpr std::int64_t second_us = 1'000'000, replace_after_us = 20 * second_us;

  struct host {
    std::uint64_t life = 0;
    controller_core core;
    placement_book book;
    std::int64_t alive_at_us = 0;
  };

  static std::string zone_of(std::uint64_t id) { return "zone-" + std::to_string((id - 1) / (nodes / 3)); }

  template <class Enough>
  void await(const std::string& what, std::int64_t seconds, Enough enough) {
    for (const auto until_us = time_.now_us() + seconds * second_us; !enough(); time_.run(50'000))
      if (time_.now_us() > until_us) throw violation("not within " + std::to_string(seconds) + " s: " + what + shown());
  }
  std::string shown() const {
    std::string all;
    for (const auto group : layout_.used) {
      all += "\n  group " + std::to_string(group.value) + ":";
      if (const auto* first = leader(group))
        for (const auto& m : first->status(group).members()) all += " " + std::to_string(m.id) + (m.votes ? "" : "?");
    }
    return all;
  }
  member* leader(group_id group) const {
    for (const auto& m : members_)
      if (m->alive() && m->status(group).leads) return m.get();
    return nullptr;
  }

  /// Each group has its number of voters, all alive and spread evenly over so many zones.
  bool is_placed(std::size_t zones) const {
    return std::ranges::all_of(layout_.used, [&](group_id group) {
      const auto news = leader(group) != nullptr ? leader(group)->status(group).news() : std::nullopt;
      if (!news) return false;
      const std::size_t wanted = group == group_id{} ? control_voters_max : 3;
      std::map<std::string, std::size_t> in_zone;
      std::size_t voters = 0;
      for (const auto& m : news->members) {
        if (!m.votes) continue;
        ++voters;
        if (!net_.find(m.id)->alive() || ++in_zone[zone_of(m.id)] > (wanted + zones - 1) / zones) return false;
      }
      return voters == wanted && news->members.size() == (group == group_id{} ? nodes : wanted);
    });
  }
  bool is_even() const {
    std::set<std::uint64_t> holders;
    for (const auto group : layout_.used)
      if (const auto* first = leader(group); first != nullptr && group != group_id{})
        for (const auto& m : first->status(group).members()) holders.insert(m.id);
    return holders.size() == nodes;
  }

  void write_once(const std::string& what, std::int64_t seconds) {
    const auto written = std::make_shared<bool>(false);
    clients_.finish([written] { *written = true; });
    await(what, seconds, [&written] { return *written; });
  }

  member& add_node() {
    const auto id = members_.size() + 1;
    const auto name = "waggle-sim-" + std::to_string(getpid()) + "-" + std::to_string(options_.seed);
    member_options its{.joins = id != 1};
    its.take_records = [&book = hosts_[id].book](const std::vector<record_change>& changes) { book.take(changes); };
    const auto root = std::filesystem::temp_directory_path() / name / std::to_string(id);
    members_.push_back(std::make_unique<member>(time_, net_, log_, layout_, id, root, its));
    members_.back()->start();
    return *members_.back();
  }
  /// Repeats `attempt` on the leader of group 0.
  void until_done(const std::string& what, const std::function<void(member&, std::function<void(bool)>)>& attempt) {
    const auto state = std::make_shared<std::pair<bool, bool>>();  // running, done
    await(what, 60, [&] {
      auto* first = leader(group_id{});
      if (first == nullptr || state->second || std::exchange(state->first, true)) return state->second;
      first->later(0, [first, attempt, state] { attempt(*first, [state](bool ok) { *state = {false, ok}; }); });
      return false;
    });
  }
  void record(const std::vector<operation>& records) {
    until_done("a record is written",
               [&](member& by, const auto& done) { perform(by, effect::write_records{records}, done); });
  }
  void admit(const member& fresh) {
    const effect::change_replica add{group_id{}, change_member::act::add, fresh.id()};
    until_done("a node is admitted", [&](member& by, const auto& done) { perform(by, add, done); });
    await("a node joins", 60, [&] {
      const auto* first = leader(group_id{});
      const auto all = first != nullptr ? first->status(group_id{}).members() : std::vector<group_member>();
      return all.size() == members_.size() && std::ranges::all_of(all, &group_member::has_joined);
    });
  }

  cluster_view view_of(const member& node) const {
    const auto& book = hosts_.at(node.id()).book;
    cluster_view now{node.id(), node.its_clock().steady_us(), node.its_clock().unix_ms(), 3, replace_after_us, true};
    for (const auto group : layout_.used) {
      now.groups.push_back(observe_group(group, node.status(group)));
      now.groups.back().placement = book.find(group);
    }
    for (const auto& m : now.control().members)
      now.nodes[m.id] = {.reachable = net_.find(m.id)->alive(),
                         .heard_us = now.steady_us - (time_.now_us() - hosts_.at(m.id).alive_at_us),
                         .zone = options_.with == mutant::no_zones ? "" : zone_of(m.id)};
    now.balance = book.balance();
    now.all_moves = [] { return std::vector<tenant_move>(); };
    now.hashed = layout_.count;
    return now;
  }

  void tick() {
    time_.after(250'000, [this] { tick(); });
    for (const auto& m : members_) {
      if (!m->alive()) continue;
      auto& its = hosts_.at(m->id());
      its.alive_at_us = time_.now_us();
      if (std::exchange(its.life, m->life()) != m->life()) its.core = {};
      m->later(time_.between(0, 200'000), [this, &node = *m] { deliver(node, {}); });
    }
  }
  void deliver(member& node, const control_event& event) {
    for (auto& batch : hosts_.at(node.id()).core.step(event, view_of(node))) run_batch(node, std::move(batch));
  }
  void run_batch(member& node, effect_batch batch) {
    const auto next = std::move(batch.effects.front());
    batch.effects.erase(batch.effects.begin());
    const auto ended = std::make_shared<bool>(false);
    const auto done = [this, &node, life = node.life(), ended, rest = std::move(batch)](bool ok) {
      if (node.life() != life || std::exchange(*ended, true)) return;
      node.later(0, [this, &node, rest, ok] {
        rest.effects.empty() ? deliver(node, {rest.lane, ok ? "" : "failed"}) : run_batch(node, rest);
      });
    };
    perform(node, next, done);
    if (!*ended) node.later(30 * second_us, [done] { done(false); });
  }
  void perform(member& node, const control_effect& what, const std::function<void(bool)>& done) {
    if (const auto* change = std::get_if<effect::change_replica>(&what)) {
      if (change->what == change_member::act::lead && !net_.find(change->node)->alive()) return done(false);
      const change_member wanted{change->what, change->node, "member-" + std::to_string(change->node)};
      return node.part(change->group).change(wanted, [done](const result<bool>& ok) { done(ok.has_value()); });
    }
    if (const auto* write = std::get_if<effect::write_records>(&what)) {
      log_entry entry;
      entry.time_ms = node.its_clock().unix_ms();
      entry.parts.push_back({shard_id{}, write->records});
      const propose proposal{tenant_id{}, std::make_shared<std::string>(encode_entry(entry)), false};
      return node.part(group_id{}).take(proposal, [done](const result<write_outcome>& outcome) {
        done(outcome && outcome->code == ec::ok);
      });
    }
    if (const auto* drop = std::get_if<effect::drop_replica>(&what)) node.drop(drop->group);
    if (std::holds_alternative<effect::remove_node>(what)) throw violation("the controller removes a member");
    done(true);
  }

  /// As `placer::tell_others`.
  void tell_news() {
    time_.after(second_us / 2, [this] { tell_news(); });
    for (const auto group : layout_.used) {
      const auto* first = leader(group);
      const auto news = first != nullptr ? first->status(group).news() : std::nullopt;
      if (!news) continue;
      net_.checks().check_members(group, *news);
      for (const auto& m : members_)
        if (group != group_id{} && find_member(news->members, m->id()) == nullptr)
          net_.send(first->id(), m->id(), [group, told = *news](member& to) { to.part(group).hear_news(told); });
    }
  }

  const run_options options_;
  timeline time_;
  truth log_;
  network net_;
  group_layout layout_{nodes / 3 + 1, {}};
  std::map<std::uint64_t, host> hosts_;
  std::vector<std::unique_ptr<member>> members_;
  control_plane homes_;  ///< only says where a tenant is at home
  clients clients_;
};

}  // namespace

run_result run_zone_world(const run_options& options) { return zone_world(options).run(); }

}  // namespace waggle::sim
