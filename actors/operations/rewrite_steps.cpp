#include "actors/operations/rewrite_steps.hpp"

#include <map>

#include "storage/apply/write_outcome.hpp"

namespace waggle::ops {
namespace {
std::size_t memory_of(std::string_view id) {
  constexpr std::size_t map_entry_bytes = 80;
  return map_entry_bytes + id.size();
}
}  // namespace

std::string rewrite_steps::next_name() {
  // The other rewrites leave the request's own id to the entry that marks them as complete.
  return (of_listed_payloads_ ? "" : "rewrite") + step_of(next_++);
}

void rewrite_steps::add_written(std::string_view id) {
  if (written_[std::string(id)]++ == 0) written_bytes_ += memory_of(id);
}

void rewrite_steps::remove_written(pending_rewrites& pending, std::size_t from) {
  if (written_.empty()) return;
  auto kept = from;
  for (auto at = from; at < pending.ids.size(); ++at) {
    if (const auto found = written_.find(pending.ids[at]); found != written_.end()) {
      if (--found->second == 0) {
        written_bytes_ -= memory_of(found->first);
        written_.erase(found);
      }
      continue;
    }
    pending.ids[kept].swap(pending.ids[at]);
    pending.places[kept++] = pending.places[at];
  }
  pending.ids.resize(kept);
  pending.places.resize(kept);
}

reply<std::optional<write_outcome>> rewrite_steps::commit(rewrite_piece& piece, const pending_rewrites& pending) {
  const bool keyed = is_keyed();
  const auto shards = in_all_shards_ ? entry_kind::matches_in_all_shards : entry_kind::matches;
  const auto step = keyed ? next_name() : std::string();
  auto writing = run_.commit(std::move(piece.ops), keyed ? shards : entry_kind::unkeyed, step);
  auto done = co_await std::move(writing);
  if (!done) co_return done.error();
  if (auto refused = first_refusal(*done); refused && keyed) co_return *refused;
  const bool is_aligned = !keyed || align(*done, piece, pending);
  if (const auto room = co_await run_.c.scope.reserve_input(written_bytes_); !room) co_return room.error();
  if (!is_aligned) co_return std::optional<write_outcome>();
  co_return std::optional(std::move(*done));
}

/// The outcome is in the order of the shards, and may be that of an earlier attempt with other points.
bool rewrite_steps::align(write_outcome& done, const rewrite_piece& piece, const pending_rewrites& pending) {
  if (done.ids.empty() && !done.items.empty()) return true;  // remembered without ids, in the order of the request
  std::multimap<std::string_view, item_outcome> others;
  for (std::size_t i = 0; i < done.ids.size() && i < done.items.size(); ++i) others.emplace(done.ids[i], done.items[i]);
  std::vector<item_outcome> items(piece.sources.size());
  bool covers_piece = true;
  for (std::size_t i = 0; i < items.size(); ++i) {
    const auto [first, end] = others.equal_range(pending.ids[piece.sources[i]]);
    if (first != end) items[i] = others.extract(first).mapped();
    covers_piece = covers_piece && first != end;
  }
  if (!covers_piece && !is_atomic_) {
    for (std::size_t i = 0; i < done.ids.size() && i < done.items.size(); ++i)
      if (done.items[i].code == ec::ok) add_written(done.ids[i]);
    return false;
  }
  for (const auto& [id, item] : others)
    if (item.code == ec::ok) add_written(id);
  done.items = std::move(items);
  return true;
}

}  // namespace waggle::ops
