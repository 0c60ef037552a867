#include "actors/cluster/group_changes.hpp"

#include "actors/runtime/ask.hpp"
#include "base/log.hpp"

namespace waggle {

boost::asio::awaitable<result<bool>> change_group(runtime& rt, const group_set::group& group, change_member::act what, std::uint64_t member) {
  change_member message{what, member, what == change_member::act::add ? "member-" + std::to_string(member) : std::string()};
  co_return co_await ask<bool>(rt, group.actor, std::move(message), limits::ask_deadline_ms_max);
}

boost::asio::awaitable<void> give_votes(runtime& rt, const group_set::group& group, const member_book& book) {
  for (const auto& m : group.status->members()) {
    const auto known = book.find(m.id);
    if (m.votes || !known || known->member.removed) continue;
    if (const auto votes = co_await change_group(rt, group, change_member::act::vote, m.id); votes && group.id == group_id{})
      log_event(log_level::info, "cluster", "a node has caught up and votes", {{"member", m.id}, {"name", known->member.name}});
  }
}

}  // namespace waggle
