#include "cluster/control/control_voters.hpp"

#include <map>
#include <tuple>

namespace waggle {
namespace {

class voter_choice {
 public:
  voter_choice(const cluster_view& now, std::int64_t led_since_us) : now_(now), led_since_us_(led_since_us) {
    for (const auto& m : now.control().members) {
      if (m.votes) voters_.push_back(m.id);
      if (m.stands_by && now.node(m.id).reachable && !is_leaving(m.id)) standbys_.push_back(m.id);
    }
  }

  control_effects next() const {
    const auto wanted = wanted_voters();
    if (voters_.size() > wanted) return change(change_member::act::stand_by, worst_voter());
    if (standbys_.empty()) return {};
    const auto best = std::ranges::min(
        standbys_, {}, [this](std::uint64_t id) { return std::tuple(!is_pinned(id), voters_in_zone_of(id), id); });
    const auto worst = worst_voter();
    const bool is_better = voters_.size() < wanted || is_pinned(best) || is_leaving(worst) ||
                           voters_in_zone_of(worst) > voters_in_zone_of(best) + 1;
    return is_better ? change(change_member::act::vote, best) : control_effects{};
  }

 private:
  static control_effects change(change_member::act what, std::uint64_t id) {
    return {effect::change_replica{group_id{}, what, id}};
  }

  /// Fewer than it could be, where that keeps a majority outside every zone: of the zones a, a, b, c, three vote.
  std::size_t wanted_voters() const {
    std::map<std::string, std::size_t> by_zone;
    std::size_t without_zone = 0;
    for (const auto& m : now_.control().members) {
      if (!(m.votes || m.stands_by) || is_leaving(m.id)) continue;
      const auto zone = now_.node(m.id).zone;
      ++(zone.empty() ? without_zone : by_zone[zone]);
    }
    const auto may_vote = [&](std::size_t per_zone) {
      auto all = without_zone;
      for (const auto& [zone, nodes] : by_zone) all += std::min(nodes, per_zone);
      return all;
    };
    const auto one_per_zone = may_vote(1);
    const bool is_crowded = may_vote(control_voters_max) > one_per_zone && may_vote(2) < control_voters_max;
    return is_crowded && one_per_zone >= 3 ? one_per_zone : control_voters_max;
  }

  bool is_leaving(std::uint64_t id) const {
    constexpr std::int64_t silence_us_max = 10'000'000;
    const auto node = now_.node(id);
    const bool silent = !node.reachable && now_.steady_us - std::max(node.heard_us, led_since_us_) > silence_us_max;
    return node.removed || node.draining || silent;
  }
  /// It leads, or an operator has asked that it does.
  bool is_pinned(std::uint64_t id) const {
    const auto& placement = now_.control().placement;
    return id == now_.self || (placement && placement->placed.leader == id && !is_leaving(id));
  }
  /// A node without a zone shares it with nobody.
  std::size_t voters_in_zone_of(std::uint64_t id) const {
    const auto zone = now_.node(id).zone;
    const auto shares_it = [&](std::uint64_t voter) { return now_.node(voter).zone == zone && !is_leaving(voter); };
    return zone.empty() ? 0 : static_cast<std::size_t>(std::ranges::count_if(voters_, shares_it));
  }
  std::uint64_t worst_voter() const {
    return std::ranges::max(voters_, {}, [this](std::uint64_t id) {
      return std::tuple(!is_pinned(id), is_leaving(id), !now_.node(id).reachable, voters_in_zone_of(id), id);
    });
  }

  const cluster_view& now_;
  const std::int64_t led_since_us_;
  node_numbers voters_, standbys_;
};

}  // namespace

control_effects choose_control_voters(const cluster_view& now, std::int64_t led_since_us) {
  if (led_since_us == 0) return {};
  return voter_choice(now, led_since_us).next();
}

}  // namespace waggle
