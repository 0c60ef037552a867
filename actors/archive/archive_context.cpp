#include "actors/archive/archive_context.hpp"

#include "storage/log/operation.hpp"

namespace waggle {

archive_reply<small_object_store::listing> archive_context::list_page(std::string prefix, std::string after) const {
  const auto root = store->prefix();
  prefix.insert(0, root);
  if (!after.empty()) after.insert(0, root);
  auto page = co_await store->list(std::move(prefix), std::move(after));
  if (!page) co_return page;
  for (auto& one : page->objects) one.key.erase(0, root.size());
  page->has_more = page->has_more && !page->objects.empty();
  co_return page;
}

archive_reply<std::vector<archive_context::listed_object>> archive_context::list_all(std::string prefix) const {
  std::vector<listed_object> all;
  for (bool has_more = true; has_more;) {
    auto after = all.empty() ? std::string() : all.back().key;
    auto page = co_await list_page(prefix, std::move(after));
    if (!page) co_return page.error();
    std::ranges::move(page->objects, std::back_inserter(all));
    has_more = page->has_more;
  }
  co_return all;
}

archive_reply<std::optional<std::string>> archive_context::get(std::string name, std::uint64_t offset,
                                                               std::uint64_t bytes) const {
  return store->get_range(name.insert(0, store->prefix()), offset, std::max<std::uint64_t>(bytes, 1));
}

archive_reply<void> archive_context::put(std::string name, std::string content) const {
  return store->put_small(name.insert(0, store->prefix()), std::move(content));
}

archive_reply<void> archive_context::remove(std::string name) const {
  return store->remove_small(name.insert(0, store->prefix()));
}

archive_reply<state_tree> archive_context::list_checkpoints(stream_name name) const {
  const auto objects = co_await list_all(name.checkpoints_prefix());
  if (!objects) co_return objects.error();
  state_tree tree;
  for (const auto& one : *objects)
    if (const auto chunk = chunk_name::parse(one.key)) tree.add({.name = *chunk, .bytes = one.bytes});
  co_return tree;
}

archive_reply<void> archive_context::enter(archive_stream stream, archive_step step) const {
  step.is_control = stream.is_control;
  std::vector<operation> alone;
  alone.emplace_back(encode_archive_step(step));
  const request_id none;
  const auto done = co_await book.enter(stream.owner, std::move(alone), none, !step.changes.empty());
  if (!done) co_return done.error();
  co_return result<void>();
}

archive_reply<void> archive_context::write_records(std::vector<operation> changes) const {
  return records.write(std::move(changes), false);
}

result<stream_snapshot> archive_context::snapshot_of(const archive_stream& stream) const {
  const auto& home = groups.home_of(stream.owner);
  return stream_snapshot::take(node.kv, stream, home.id, log_index(home.status->applied), node.time);
}

bool archive_context::still_leads(const group_set::group& group) const {
  constexpr std::int64_t recent_us = 500'000;
  const auto now_us = node.time.steady_us();
  return node.peers == nullptr || group.status->may_answer(now_us - recent_us, now_us);
}

stream_name archive_context::name_of(const archive_stream& stream) const {
  return {stream, stream.owner.is_nil() ? 0 : standings.find(stream.owner).standing.deletions};
}

bool archive_context::is_erased(const stream_name& name) const {
  if (name.stream.owner.is_nil()) return false;
  const auto standing = standings.find(name.stream.owner).standing;
  return name.generation < standing.deletions + (standing.state == tenant_state::deleting ? 1 : 0);
}

bool archive_context::is_current(const std::optional<archive_mark>& mark, const stream_name& name) const {
  return mark && mark->timeline == registry.timeline() && mark->generation == name.generation &&
         mark->restore_attempt == 0;
}

}  // namespace waggle
