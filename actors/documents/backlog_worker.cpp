#include "actors/documents/backlog_worker.hpp"

#include <algorithm>
#include <utility>

#include "actors/data/collection_reader.hpp"
#include "actors/protocol/write_command.hpp"
#include "actors/versions/open_steps.hpp"
#include "base/memory_budget.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::documents {
namespace {

/// A step reads its whole document, and so does its apply. So a document takes at most about so many.
constexpr std::size_t steps_max = 16;

/// The documents that one read holds, charged to the node's memory. The first one is read in any case.
class read_allowance {
 public:
  explicit read_allowance(memory_budget& budget) : budget_(budget), charge_(budget, memory_use::requests) {}

  bool has_room() const {
    constexpr std::size_t bytes_max = std::size_t{16} << 20, budget_share = 32;
    return bytes_ < std::min(bytes_max, budget_.limit() / budget_share) &&
           (bytes_ < memory_budget::small_bytes || budget_.used() < budget_.high_water());
  }
  void take(std::size_t bytes) {
    bytes_ += bytes;
    charge_.resize(2 * bytes_);  // as read, and as parsed or planned
  }
  std::size_t bytes() const { return bytes_; }

 private:
  const memory_budget& budget_;
  memory_charge charge_;
  std::size_t bytes_ = 0;
};

/// One read or write of a job. It carries no quota limits: those were checked when the document was put.
class step_context final : public call_context {
 public:
  explicit step_context(const tenant_context& who) : call_context(who, system_clock().steady_us() + time_us) {}
  std::size_t input_bytes() const override { return bytes; }

  std::size_t bytes = 0;

 private:
  static constexpr std::int64_t time_us = 25'000'000;
};

result<round_input> read_round(const collection_reader& reader, std::size_t texts_max, memory_budget& budget) {
  const auto ids = waiting_documents(reader, texts_max);
  if (!ids) return ids.error();
  round_input input;
  std::set<std::string> taken;
  read_allowance allowance(budget);
  for (const auto& id : *ids) {
    if (taken.size() >= texts_max || !allowance.has_room()) break;
    const auto stored = read_document(reader, id);
    if (!stored) return stored.error();
    allowance.take(stored->bytes);
    input.bytes = allowance.bytes();
    input.documents.push_back(id);
    if (!stored->pending) continue;
    if (input.documents.size() == 1) {
      input.texts_min = std::min(stored->current.size() + stored->staged.size(), stored->pending->chunks) / steps_max;
      input.digest = stored->pending->text_digest;
      texts_max = std::max(texts_max, input.texts_min);
    }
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
  std::size_t documents = 0;  ///< that it has looked at
};

/// Reads the documents again: they may have changed while the model worked, and still need some of its vectors.
result<planned_entry> plan_entry(const collection_reader& reader, std::span<const std::string> ids,
                                 const model_results& results, std::set<std::string>& metered,
                                 read_allowance& allowance) {
  planned_entry entry;
  auto& command = *entry.command;
  command.planned_for = reader.record().id;
  for (; entry.documents < ids.size() && allowance.has_room(); ++entry.documents) {
    const auto stored = read_document(reader, ids[entry.documents]);
    if (!stored) return stored.error();
    allowance.take(stored->bytes);
    auto step = plan_step(*stored, results, metered, reader.record().ttl_seconds != 0);
    if (!step) continue;
    step->metered.resize(step->op.items());
    command.embedded.insert(command.embedded.end(), step->metered.begin(), step->metered.end());
    command.ops.emplace_back(std::move(step->op));
  }
  if (reader.record().owner.is_nil()) command.embedded.clear();
  return entry;
}

void drop_embedded(waiting_texts& waiting, const model_results& results) {
  waiting_texts rest;
  for (std::size_t i = 0; i < waiting.hashes.size(); ++i) {
    if (results.vectors.contains(waiting.hashes[i])) continue;
    rest.hashes.push_back(std::move(waiting.hashes[i]));
    rest.texts.push_back(std::move(waiting.texts[i]));
  }
  waiting = std::move(rest);
}

}  // namespace

database::reply<std::shared_ptr<const collection_reader>> backlog_worker::open(call_context& scope,
                                                                               const collection_record& collection) {
  auto reader = co_await db_.open(scope, collection.config.name, false);
  if (reader && (*reader)->record().id != collection.id) co_return failure(ec::not_ready);
  co_return reader;
}

result<model_calls::model> backlog_worker::model_of(const collection_record& collection) const {
  const auto schema = collection.schema();
  model_calls::model model{collection.config.embedding_provider, schema->roles().of(embedding_role::document)};
  model.use.untruncated = true;
  const auto& providers = db_.providers();
  if (auto known = providers.check(model.provider, collection.config.dimension); !known) return known.error();
  if (!providers.is_remote(model.provider)) return failure(ec::unsupported_provider, "The collection has no model");
  if (const auto& name = schema->embedding_model(); !name.empty())
    if (auto same = providers.check_model(model.provider, name); !same) return same.error();
  return model;
}

result<void> backlog_worker::survey(const collection_reader& reader) {
  const auto waiting = read_backlog(reader);
  if (!waiting) return waiting.error();
  chunks_ = waiting->chunks;
  if (!input_) return {};
  const auto manifest = read_manifest(reader, input_->documents.front());
  if (!manifest) return manifest.error();
  if (!*manifest || (*manifest)->text_digest != input_->digest) input_.reset();
  return {};
}

database::reply<void> backlog_worker::prepare(const collection_record& collection, bool reads) {
  step_context scope(who_);
  const auto reader = co_await open(scope, collection);
  if (!reader) co_return reader.error();
  auto reading = db_.read_disk(scope, [&]() -> result<void> {
    if (auto surveyed = survey(**reader); !surveyed) return surveyed;
    if (!reads || input_ || chunks_ == 0) return {};
    auto input = read_round(**reader, calls_.appetite(), db_.memory());
    if (!input) return input.error();
    if (!input->documents.empty()) input_ = std::move(*input);
    return {};
  });
  co_return co_await std::move(reading);
}

database::reply<bool> backlog_worker::run_round(const collection_record& collection) {
  const auto model = model_of(collection);
  result<void> usable = model ? result<void>() : model.error();
  if (usable && probes_first_) usable = co_await calls_.probe(*model);
  if (const auto read = co_await prepare(collection, usable.has_value()); !read) co_return read.error();
  if (chunks_ != 0 && !usable) co_return usable.error();
  probes_first_ = false;
  if (!input_ || !usable) co_return false;

  drop_embedded(input_->waiting, results_);
  const auto embedded = co_await calls_.embed(*model, input_->waiting, results_);
  drop_embedded(input_->waiting, results_);
  const bool collects = results_.vectors.size() < input_->texts_min && !input_->waiting.texts.empty();
  if (embedded && collects && results_.refused.empty()) co_return true;

  const auto input = *std::exchange(input_, std::nullopt);
  const auto results = std::exchange(results_, {});
  probes_first_ = !embedded && input.bytes > memory_budget::small_bytes;
  if (probes_first_ && results.vectors.empty() && results.refused.empty()) co_return embedded.error();
  const auto wrote = co_await store(collection, input.documents, results);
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
    read_allowance allowance(db_.memory());
    auto planning = db_.read_disk(scope, [&] { return plan_entry(**reader, ids, results, paid, allowance); });
    const auto entry = co_await std::move(planning);
    if (!entry) co_return entry.error();
    scope.bytes = allowance.bytes();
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
