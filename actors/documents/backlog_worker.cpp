#include "actors/documents/backlog_worker.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/protocol/write_command.hpp"
#include "actors/versions/open_steps.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::documents {
namespace {

/// Of the documents that one read holds, unless it is a single one.
constexpr std::size_t read_bytes_max = std::size_t{16} << 20;

/// One read or write of a job. It carries no quota limits: those were checked when the document was put.
class step_context final : public call_context {
 public:
  explicit step_context(const tenant_context& who) : call_context(who, system_clock().steady_us() + time_us) {}
  std::size_t input_bytes() const override { return bytes; }

  std::size_t bytes = 0;

 private:
  static constexpr std::int64_t time_us = 25'000'000;
};

struct round_input {
  std::vector<std::string> documents;
  waiting_texts waiting;
};

result<round_input> read_round(const collection_reader& reader, std::size_t texts_max) {
  const auto ids = waiting_documents(reader, texts_max);
  if (!ids) return ids.error();
  round_input input;
  std::set<std::string> taken;
  std::size_t bytes = 0;
  for (const auto& id : *ids) {
    if (taken.size() >= texts_max || bytes >= read_bytes_max) break;
    const auto stored = read_document(reader, id);
    if (!stored) return stored.error();
    bytes += stored->bytes;
    input.documents.push_back(id);
    if (!stored->pending) continue;
    for (const auto* chunk : waiting_chunks(*stored)) {
      if (taken.size() >= texts_max) break;
      if (!taken.insert(chunk->hash).second) continue;
      input.waiting.hashes.push_back(chunk->hash);
      input.waiting.texts.push_back(chunk->draft().model_input());
    }
  }
  return input;
}

struct planned_entry {
  std::shared_ptr<write_command> command = std::make_shared<write_command>();
  std::size_t documents = 0, bytes = 0;  ///< that it has looked at
};

/// Reads the documents again: they may have changed while the model worked, and still need some of its vectors.
result<planned_entry> plan_entry(const collection_reader& reader, std::span<const std::string> ids,
                                 const model_results& results, std::set<std::string>& metered) {
  planned_entry entry;
  auto& command = *entry.command;
  command.planned_for = reader.record().id;
  for (; entry.documents < ids.size() && entry.bytes < read_bytes_max; ++entry.documents) {
    const auto stored = read_document(reader, ids[entry.documents]);
    if (!stored) return stored.error();
    entry.bytes += stored->bytes;
    auto step = plan_step(*stored, results, metered, reader.record().ttl_seconds != 0);
    if (!step) continue;
    step->metered.resize(step->op.items());
    command.embedded.insert(command.embedded.end(), step->metered.begin(), step->metered.end());
    command.ops.emplace_back(std::move(step->op));
  }
  if (reader.record().owner.is_nil()) command.embedded.clear();
  return entry;
}

}  // namespace

database::reply<std::shared_ptr<const collection_reader>> backlog_worker::open(call_context& scope,
                                                                               const collection_record& collection) {
  auto reader = co_await db_.open(scope, collection.config.name, false);
  if (reader && (*reader)->record().id != collection.id) co_return failure(ec::not_ready);
  co_return reader;
}

database::reply<bool> backlog_worker::run_round(const collection_record& collection) {
  step_context scope(who_);
  const auto reader = co_await open(scope, collection);
  if (!reader) co_return reader.error();
  auto reading = db_.read_disk(scope, [&] { return read_round(**reader, calls_.appetite()); });
  const auto input = co_await std::move(reading);
  if (!input) co_return input.error();
  if (input->documents.empty()) co_return false;

  const auto schema = (*reader)->schema();
  model_calls::model model{collection.config.embedding_provider, schema->roles().of(embedding_role::document)};
  model.use.untruncated = true;
  const auto& providers = db_.providers();
  if (auto known = providers.check(model.provider, collection.config.dimension); !known) co_return known.error();
  if (!providers.is_remote(model.provider)) co_return failure(ec::unsupported_provider, "The collection has no model");
  if (const auto& name = schema->embedding_model(); !name.empty())
    if (auto same = providers.check_model(model.provider, name); !same) co_return same.error();

  model_results results;
  const auto embedded = co_await calls_.embed(model, input->waiting, results);
  const auto wrote = co_await store(collection, input->documents, results);
  if (!embedded) co_return embedded.error();
  if (!wrote) co_return wrote.error();
  if (!*wrote) co_return failure(ec::conflict);
  co_return true;
}

database::reply<bool> backlog_worker::store(const collection_record& collection, std::span<const std::string> ids,
                                            const model_results& results) {
  // A repeated entry is planned from what is stored by then, and one still in flight fails its versions. So a text is
  // metered once.
  constexpr int repeats_max = 4;
  std::set<std::string> metered;
  bool wrote = false;
  for (int repeats = 0; !ids.empty();) {
    step_context scope(who_);
    const auto reader = co_await open(scope, collection);
    if (!reader) co_return reader.error();
    auto paid = metered;
    auto planning = db_.read_disk(scope, [&] { return plan_entry(**reader, ids, results, paid); });
    const auto entry = co_await std::move(planning);
    if (!entry) co_return entry.error();
    scope.bytes = entry->bytes;
    result<write_outcome> done = write_outcome();
    if (!entry->command->ops.empty()) {
      const open_step step(collection.owner);
      done = co_await db_.write(scope, collection.config.name, entry->command);
    }
    const auto is_ok = [](const item_outcome& item) { return item.code == ec::ok; };
    wrote = wrote || (done && std::ranges::any_of(done->items, is_ok));
    if (done && std::ranges::all_of(done->items, is_ok)) {
      metered = std::move(paid);
      ids = ids.subspan(entry->documents);
    } else if (++repeats > repeats_max) {
      co_return done ? failure(std::ranges::find_if_not(done->items, is_ok)->code) : done.error();
    }
  }
  co_return wrote;
}

}  // namespace waggle::documents
