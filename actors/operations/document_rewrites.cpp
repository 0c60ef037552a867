#include "actors/operations/document_rewrites.hpp"

#include <algorithm>
#include <set>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/parents.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::ops {
namespace {

result<std::set<std::string>> parents_among(const collection_reader& reader, std::span<const std::string> ids) {
  const auto& record = reader.record();
  std::vector<std::string> keys;
  keys.reserve(ids.size());
  for (const auto& id : ids)
    keys.push_back(
        parent_key(reader.keys(), record.id, record.spread.has_value(), shard_of(id, record.config.shard_count), id));
  const auto counts = reader.store().get(keys);
  if (!counts) return counts.error();
  std::set<std::string> parents;
  for (std::size_t i = 0; i < ids.size(); ++i)
    if ((*counts)[i]) parents.insert(ids[i]);
  return parents;
}

struct document_entry {
  std::shared_ptr<write_command> command = std::make_shared<write_command>();
  std::vector<std::string> owners;  ///< of each item
  std::size_t documents = 0;        ///< that it has looked at
};

result<document_entry> plan_document_entry(const collection_reader& reader, std::span<const std::string> ids,
                                           const document_planner& plan) {
  constexpr std::size_t bytes_max = std::size_t{16} << 20;
  document_entry entry;
  entry.command->planned_for = reader.record().id;
  for (std::size_t bytes = 0; entry.documents < ids.size() && bytes < bytes_max; ++entry.documents) {
    const auto stored = documents::read_document(reader, ids[entry.documents]);
    if (!stored) return stored.error();
    auto ops = plan(*stored);
    if (!ops) return ops.error();
    bytes += stored->bytes;
    for (auto& op : *ops) {
      if (const auto* update = std::get_if<update_point_op>(&op); update != nullptr && update->payload)
        bytes += update->payload->size();
      entry.owners.push_back(stored->id);
      entry.command->ops.push_back(std::move(op));
    }
  }
  return entry;
}

/// Returns the documents that another write has changed since they were read.
reply<std::set<std::string>> rewrite_each_once(context& c, const std::string& collection,
                                               std::span<const std::string> ids, const document_planner& plan) {
  std::set<std::string> lost;
  while (!ids.empty()) {
    const auto reader = co_await c.db.open(c.scope, collection, false);
    if (!reader) co_return reader.error();
    auto planning = c.db.read_disk(c.scope, [&] { return plan_document_entry(**reader, ids, plan); });
    const auto entry = co_await std::move(planning);
    if (!entry) co_return entry.error();
    ids = ids.subspan(entry->documents);
    if (entry->owners.empty()) continue;
    const auto done = co_await c.db.write(c.scope, collection, entry->command);
    if (!done) co_return done.error();
    if (auto refused = first_refusal(*done)) co_return *refused;
    for (std::size_t i = 0; i < entry->owners.size() && i < done->items.size(); ++i) {
      const auto code = done->items[i].code;
      if (code == ec::ok) continue;
      if (code != ec::precondition_failed && code != ec::vector_not_found) co_return failure(code);
      lost.insert(entry->owners[i]);
    }
  }
  co_return lost;
}

}  // namespace

result<void> visit_parents(const collection_reader& reader, std::span<const std::string> ids,
                           const std::function<void(const documents::stored_document&)>& visit) {
  const auto parents = parents_among(reader, ids);
  if (!parents) return parents.error();
  for (const auto& id : *parents) {
    const auto stored = documents::read_document(reader, id);
    if (!stored) return stored.error();
    visit(*stored);
  }
  return {};
}

result<std::vector<std::string>> unpublished_among(const collection_reader& reader, std::span<const std::string> ids) {
  std::vector<std::string> found;
  if (!reader.schema()->stages_documents()) return found;
  std::set<std::string> named;
  for (const auto& id : ids) named.emplace(documents::document_of(id));
  const auto& record = reader.record();
  std::vector<std::string> keys;
  keys.reserve(named.size());
  for (const auto& id : named)
    keys.push_back(reader.keys().point(record.id, shard_of(id, record.config.shard_count), documents::head_id(id)));
  const auto heads = reader.store().marking_lost().get(keys);
  if (!heads) return heads.error();
  auto head = heads->begin();
  for (const auto& id : named)
    if (*head++) found.push_back(id);
  return found;
}

failure document_is_pending(const std::string& id, const std::string& refused) {
  return failure(ec::conflict, "Document '" + id + "' has a version that waits for the model, so " + refused +
                                   "; retry when it is ready");
}

result<void> check_none_pending(const collection_reader& reader, std::span<const std::string> ids,
                                const std::string& refused) {
  const auto unpublished = unpublished_among(reader, ids);
  if (!unpublished) return unpublished.error();
  for (const auto& id : *unpublished) {
    const auto manifest = documents::read_manifest(reader, id);
    if (!manifest) return manifest.error();
    if (*manifest && (*manifest)->error.empty()) return document_is_pending(id, refused);
  }
  return {};
}

reply<void> rewrite_documents(context& c, const std::string& collection, std::vector<std::string> ids,
                              const document_planner& plan) {
  conflict_backoff retries(c.scope);
  while (true) {
    const auto lost = co_await rewrite_each_once(c, collection, ids, plan);
    if (!lost) co_return lost.error();
    if (lost->empty()) co_return result<void>();
    ids.assign(lost->begin(), lost->end());
    if (const auto waited = co_await retries.wait(); !waited) co_return waited;
  }
}

reply<void> record_request(context& c, const std::string& collection) {
  if (c.scope.request_key().empty()) co_return result<void>();
  auto command = command_of(c, delete_points_op{});
  command->by_filter = true;  // so that it is logged without items
  const auto done = co_await c.db.write(c.scope, collection, std::move(command));
  if (!done) co_return done.error();
  co_return result<void>();
}

}  // namespace waggle::ops
