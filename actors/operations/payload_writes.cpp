// Payloads changed: set, overwritten, without some keys, without any. Each point's new payload is made from the old one and written only
// while that is still there; else it is made again.
#include <algorithm>
#include <functional>
#include <set>
#include <span>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/targets.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"

namespace waggle::ops {
namespace {

/// The content of a chunked text is spread over its chunks, so a payload write cannot change it. An overwrite may omit it.
result<void> check_content_kept(const collection_reader& reader, const std::string& id, bool overwrites, const payload_change& changed) {
  const auto chunks = reader.chunks(id);
  if (!chunks) return chunks.error();
  if (chunks->empty()) return {};
  const auto& before = chunks->front().data.payload;
  const auto after = changed(before);
  if (!after) return after.error();
  const auto content = content_in(*after);
  if (content == content_in(before) || (content.empty() && overwrites)) return {};
  if (content == content_in(join_chunks(id, *chunks).data.payload)) return {};
  return failure::validation("content", "text '" + id + "' is stored in chunks; insert the text again or delete it");
}

/// Replaces each chunked text in `ids` by its chunks, and returns those.
result<std::set<std::string>> expand_to_chunks(const collection_reader& reader, std::vector<std::string>& ids, bool overwrites, const payload_change& changed) {
  auto expanded = expand_texts(reader, ids);
  if (!expanded) return expanded.error();
  std::set<std::string> chunks(expanded->begin(), expanded->end());
  for (const auto& id : ids) {
    if (chunks.erase(id) != 0) continue;
    if (auto kept = check_content_kept(reader, id, overwrites, changed); !kept) return kept.error();
  }
  ids = std::move(*expanded);
  return chunks;
}

/// Writes that change what is there now, as many as fit into one entry of the log.
struct piece {
  std::vector<update_point_op> ops;
  std::size_t looked_at = 0;  ///< ids
};
/// A point that a list names has to be there. `chunks` keep the members that tie them to their text.
/// A point may have changed since `accept` found it, so it is asked again.
result<piece> change_next(const collection_reader& reader, std::span<const std::string> ids, bool listed, const std::set<std::string>& chunks,
                          const filter& accept, const payload_change& changed) {
  constexpr std::size_t points_max = 500, bytes_max = 32u << 20;
  piece next;
  std::size_t bytes = 0;
  const auto take = [&](const std::string& id, std::optional<point_record>& old) -> result<bool> {
    ++next.looked_at;
    if (!old && listed) return failure(ec::vector_not_found, "No point with id " + id + " found");
    if (!old || (!accept.matches_all() && !accept.matches(id, old->data.payload, false, point_vectors(old->data)))) return true;
    auto payload = changed(old->data.payload);
    if (!payload) return payload.error();
    if (chunks.contains(id)) *payload = with_chunk_members(old->data.payload, *payload);
    bytes += payload->size();
    next.ops.push_back({id, std::nullopt, std::move(*payload), old->seq.value});
    return bytes < bytes_max;
  };
  if (auto read = reader.get_each(ids.first(std::min(points_max, ids.size())), take); !read) return read.error();
  return next;
}

/// Ids of points that somebody else has changed meanwhile go to `again`.
reply<std::uint64_t> write_piece(context& c, const std::string& name, std::vector<update_point_op> ops, std::string request_key, std::vector<std::string>& again) {
  auto command = command_of(c);
  command->request_key = std::move(request_key);
  std::vector<std::string> ids;
  for (auto& op : ops) {
    ids.push_back(op.id);
    command->ops.emplace_back(std::move(op));
  }
  const auto done = co_await c.db.write(c.scope, name, std::move(command));
  if (!done) co_return done.error();
  for (std::size_t i = 0; i < ids.size() && i < done->items.size(); ++i) {
    const auto code = done->items[i].code;
    if (code == ec::precondition_failed) again.push_back(std::move(ids[i]));
    if (code != ec::ok && code != ec::precondition_failed && code != ec::vector_not_found) co_return failure(code);
  }
  co_return operation_id(c);
}

reply<std::uint64_t> change_payloads_of(context& c, const open_collection& in, const target& wanted, std::vector<std::string> ids,
                                        const std::set<std::string>& chunks, const payload_change& changed) {
  const bool listed = !wanted.by_filter;
  // Repeated, a filter may find other points; to change them again changes nothing.
  const std::string request_key(listed ? c.scope.request_key() : std::string_view());
  std::vector<std::string> again;
  std::uint64_t operation_id = 0;
  int number = 0;
  std::shared_ptr<const collection_reader> reader = in.reader;
  conflict_backoff retries(c.scope);
  for (int tries = 0; !ids.empty(); ++tries, ids = std::exchange(again, {})) {
    if (tries > 0) {
      if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
      // A cutover may have moved the points to other shards.
      const auto reopened = co_await c.db.open(c.scope, in.name, false);
      if (!reopened) co_return reopened.error();
      reader = *reopened;
    }
    for (std::span<const std::string> rest(ids); !rest.empty();) {
      if (c.scope.deadline_ms() == 0) co_return failure(ec::deadline_exceeded);
      auto work = c.db.read_disk(c.scope, [&] { return change_next(*reader, rest, listed && tries == 0, chunks, wanted.accept, changed); });
      auto next = co_await std::move(work);
      if (!next) co_return next.error();
      rest = rest.subspan(next->looked_at);
      if (next->ops.empty()) continue;
      std::string key = number == 0 || request_key.empty() ? request_key : request_key + "\n" + std::to_string(number);
      ++number;
      auto writing = write_piece(c, in.name, std::move(next->ops), std::move(key), again);
      const auto done = co_await std::move(writing);
      if (!done) co_return done.error();
      operation_id = *done;
    }
  }
  co_return operation_id;
}

}  // namespace

reply<std::uint64_t> change_payloads(context& c, const open_collection& in, const target& wanted, bool overwrites, const payload_change& changed) {
  if (!wanted.by_filter) {
    auto found = co_await find_points(c, in, wanted);
    if (!found) co_return found.error();
    auto expanding = c.db.read_disk(c.scope, [&] { return expand_to_chunks(*in.reader, found->ids, overwrites, changed); });
    const auto chunks = co_await std::move(expanding);
    if (!chunks) co_return chunks.error();
    co_return co_await change_payloads_of(c, in, wanted, std::move(found->ids), *chunks, changed);
  }
  if (const auto whole = co_await wait_for_rewrite(c, in); !whole) co_return whole.error();
  const std::set<std::string> no_chunks;
  auto selected = co_await select_matches(c, in.name, in.reader, wanted.accept);
  if (!selected) co_return selected.error();
  auto& matches = *selected;
  std::uint64_t last_operation = 0;
  while (true) {
    if (const auto filled = co_await fill_matches(c, matches); !filled) co_return filled.error();
    if (matches.empty()) break;
    delete_points_op next;
    matches.take(next, true);
    const auto done = co_await change_payloads_of(c, in, wanted, std::move(next.ids), no_chunks, changed);
    if (!done) co_return done.error();
    last_operation = std::max(last_operation, *done);
  }
  co_return last_operation;
}

}  // namespace waggle::ops
