// Putting, patching and deleting documents.
#include <algorithm>

#include "actors/documents/documents.hpp"
#include "actors/documents/version_drafts.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/point_reads.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "actors/versions/version_edits.hpp"
#include "base/crypto.hpp"
#include "storage/apply/records.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/payload/payload.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/inline_data.hpp"

namespace waggle::documents {
namespace {

bool holds_other_content(const stored_document& stored, const std::string& hash) {
  if (stored.pending) return stored.pending->info.hash != hash;
  const auto published = stored.published();
  return published ? published->info.hash != hash : !stored.current.empty();
}

result<void> merge_stored_metadata(document_input& input, const stored_document& stored) {
  if (input.metadata_patch.empty()) return {};
  const auto published = stored.published();
  std::string earlier = published ? published->info.metadata : input.initial_metadata;
  if (stored.pending) earlier = stored.pending->info.metadata;
  json_parser parser;
  const auto patch = parser.parse(input.metadata_patch);
  if (!patch) return patch.error();
  auto merged = merge_patch(earlier, *patch);
  if (!merged) return merged.error();
  input.info.metadata = std::move(*merged);
  return {};
}

/// The documents of one put, on their way into the log. An attempt reads, plans and writes those that are still open.
class document_put {
 public:
  document_put(ops::context& c, const std::string& collection, std::vector<document_input>& inputs)
      : c_(c), collection_(collection), inputs_(inputs), outcomes_(inputs.size()) {}

  reply<std::vector<put_outcome>> run() {
    if (const auto admitted = co_await admit(); !admitted) co_return admitted.error();
    ops::conflict_backoff retries(c_.scope);
    for (int attempts = 0; !open_.empty(); ++attempts) {
      if (attempts > 0)
        if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
      if (const auto done = co_await attempt(attempts); !done) co_return done.error();
    }
    co_return std::move(outcomes_);
  }

 private:
  reply<void> reopen() {
    auto opened = co_await c_.db.open(c_.scope, collection_, false);
    if (!opened) co_return opened.error();
    reader_ = std::move(*opened);
    co_return result<void>();
  }

  reply<void> admit() {
    if (const auto opened = co_await reopen(); !opened) co_return opened;
    auto checking = ops::has_model(reader_->record()) ? check_model() : check_without_model();
    if (const auto may = co_await std::move(checking); !may) co_return may;
    const version_drafter sizes(c_, reader_->record());
    auto preparing = c_.db.take_in(c_.scope, [this] { return prepare(); });
    if (const auto prepared = co_await std::move(preparing); !prepared) co_return prepared;
    std::size_t bytes = 0;
    for (const auto place : open_) bytes += sizes.estimate_bytes(inputs_[place]);
    co_return co_await c_.scope.reserve_input(copies_of_put * std::min(bytes, limits::log_entry_bytes_max));
  }

  result<void> prepare() {
    for (std::size_t place = 0; place < inputs_.size(); ++place) {
      auto& input = inputs_[place];
      outcomes_[place].error = input.invalid;
      if (input.invalid) continue;
      if (input.info.hash.empty()) input.info.hash = sha256_hex(input.text);
      input.text = without_inline_data(input.text);
      open_.push_back(place);
    }
    return {};
  }

  reply<void> check_model() {
    const auto& config = reader_->record().config;
    if (auto known = c_.db.providers().check(config.embedding_provider, config.dimension); !known) co_return known;
    if (auto same = ops::check_embedding_model(c_, reader_->record()); !same) co_return same;
    if (inputs_.empty()) co_return result<void>();
    auto reading = c_.db.read_disk(c_.scope, [this] { return read_backlog(*reader_); });
    const auto waiting = co_await std::move(reading);
    if (!waiting) co_return waiting.error();
    if (waiting->chunks < c_.config.limits.backlog_chunks_max) co_return result<void>();
    failure full(ec::queue_full, "Collection '" + collection_ + "' has " + std::to_string(waiting->chunks) +
                                     " chunks that wait for the model (limits.max_backlog_chunks); wait for its "
                                     "backlog to shrink, and retry");
    full.retry_after_seconds = 1;
    co_return full;
  }

  reply<void> check_without_model() {
    const auto source = co_await ops::find_vector_source(c_, *reader_);
    if (!source) co_return source.error();
    if (*source == vector_origin::client && !ops::embeds_nothing(reader_->record()))
      co_return failure(ec::validation_error, "Collection '" + collection_ +
                                                  "' has vectors of your own, and no embedding model to make "
                                                  "comparable ones; put documents into another collection");
    if (inputs_.empty()) co_return result<void>();
    // The hashes of a chunk cover its headings, so its content would not show what they are.
    if (ops::embeds_texts(*source))
      co_return co_await ops::note_vector_source(c_, *reader_, vector_origin::word_hashes);
    if (reader_->record().config.may_lack_default_vector()) co_return result<void>();
    auto altering = ops::alter_collection(c_, collection_, change_vectors_op{.default_optional = true}, "optional");
    const auto done = co_await std::move(altering);
    if (!done) co_return done.error();
    co_return result<void>();
  }

  reply<void> attempt(int number) {
    auto reading = c_.db.read_disk(c_.scope, [this] { return read_open(); });
    if (const auto read = co_await std::move(reading); !read) co_return read;
    auto drafting = c_.db.compute(c_.scope, [this] { return draft_open(); });
    if (const auto drafted = co_await std::move(drafting); !drafted) co_return drafted;
    if (drafter_->has_model()) co_await find_vectors_elsewhere();
    auto command = ops::command_of(c_, ops::step_of(number));
    command->planned_for = reader_->record().id;
    auto planning = c_.db.compute(c_.scope, [this, &command] { return plan_open(*command); });
    const auto planned = co_await std::move(planning);
    if (!planned) co_return planned.error();
    open_ = *planned;
    // Backups and the embedding jobs go by this mark.
    if (std::ranges::any_of(open_, [this](std::size_t place) { return outcomes_[place].chunks_to_embed > 0; }))
      if (const auto marked = co_await ops::add_note(c_, *reader_, "documents", "true"); !marked) co_return marked;
    // A retry has to find the first attempt's outcome, or it could undo a later put.
    const bool changes = std::ranges::any_of(open_, [this](std::size_t place) { return outcomes_[place].changed; });
    if (open_.empty() || (!changes && command->request_key.empty())) {
      open_.clear();
      co_return result<void>();
    }
    auto writing = ops::insert_points(c_, collection_, std::move(command));
    const auto done = co_await std::move(writing);
    if (!done) co_return done.error();
    co_return settle(*done);
  }

  result<void> read_open() {
    stored_.clear();
    std::size_t bytes = 0;
    for (const auto place : open_) {
      auto one = read_document(*reader_, inputs_[place].id);
      if (!one) return one.error();
      bytes += one->bytes;
      if (bytes > 2 * limits::log_entry_bytes_max) return too_large();
      stored_.push_back(std::move(*one));
    }
    return {};
  }

  result<void> draft_open() {
    versions_.clear();
    drafter_.emplace(c_, reader_->record());
    for (std::size_t i = 0; i < open_.size(); ++i) {
      auto& input = inputs_[open_[i]];
      if (auto merged = merge_stored_metadata(input, stored_[i]); !merged) return merged;
      versions_.push_back(drafter_->draft(input, stored_[i]));
    }
    return {};
  }

  /// Other documents may have the same texts, as when a file is renamed. A failure only costs their embedding.
  boost::asio::awaitable<void> find_vectors_elsewhere() {
    constexpr std::size_t hashes_at_once = 500, page_bytes = std::size_t{32} << 20;
    std::vector<match_value> hashes;
    for (const auto& version : versions_)
      for (const auto& chunk : version ? std::span(version->chunks) : std::span<const chunk_draft>())
        if (chunk.vector == nullptr) hashes.emplace_back(std::string_view(chunk.hash));
    elsewhere_.clear();
    const auto schema = reader_->schema();
    if (hashes.empty() || !schema->stages_documents()) co_return;
    const auto loaded = co_await c_.db.open(c_.scope, collection_, true);
    const std::string from_start;
    for (std::span<const match_value> rest(hashes); loaded && !rest.empty();) {
      const auto some = rest.first(std::min(hashes_at_once, rest.size()));
      rest = rest.subspan(some.size());
      auto built = filter_builder(schema->filters()).match_any("chunk_hash", some).build();
      if (!built) break;
      const std::optional<filter> accept(std::move(*built));
      auto page = co_await ops::list_points(c_, **loaded, accept, 2 * some.size(), 0, from_start, page_bytes, true);
      if (!page) break;
      for (auto& found : page->points) elsewhere_.emplace_back(std::move(found.data));
    }
  }

  /// Returns the places of the documents that have an operation in `command`.
  result<std::vector<std::size_t>> plan_open(write_command& command) {
    command.ops.clear();
    std::vector<std::size_t> planned;
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < open_.size(); ++i) {
      auto& outcome = outcomes_[open_[i]];
      outcome = {};
      if (const auto& input = inputs_[open_[i]]; !input.replaces && holds_other_content(stored_[i], input.info.hash))
        versions_[i] = failure(ec::conflict, "Document '" + input.id + "' has other content; choose another name");
      auto op = versions_[i] ? plan_one(stored_[i], *versions_[i], outcome) : versions_[i].error();
      if (!op) {
        outcome = {op.error()};
        continue;
      }
      for (const auto& chunk : op->chunks) bytes += logical_bytes(chunk);
      if (bytes > limits::log_entry_bytes_max * 7 / 8) return too_large();
      command.ops.emplace_back(std::move(*op));
      planned.push_back(open_[i]);
    }
    return planned;
  }

  result<document_op> plan_one(const stored_document& stored, new_version& version, put_outcome& outcome) const {
    reuse_vectors(version.chunks, elsewhere_);
    auto op = plan_put(stored, version, reader_->record().ttl_seconds != 0);
    const auto is_too_large = [this](const point& p) { return p.payload.size() > c_.config.limits.payload_bytes_max; };
    if (std::ranges::any_of(op.chunks, is_too_large))
      return failure(ec::payload_too_large, "A chunk with its metadata is larger than limits.max_payload_kb");
    outcome.changed = !op.chunks.empty() || !op.deleted.empty();
    outcome.chunks = version.chunks.size();
    outcome.chunks_to_embed =
        static_cast<std::size_t>(std::ranges::count(version.chunks, nullptr, &chunk_draft::vector));
    return op;
  }

  /// Leaves those open that another write has changed since they were read.
  result<void> settle(const write_outcome& done) {
    if (auto refused = ops::first_refusal(done)) return *refused;
    if (done.items.size() != open_.size())
      return failure(ec::conflict, "The documents have changed since this request id was first used; use a new one");
    std::vector<std::size_t> lost;
    for (std::size_t i = 0; i < open_.size(); ++i) {
      const auto code = done.items[i].code;
      if (code == ec::precondition_failed)
        lost.push_back(open_[i]);
      else if (code != ec::ok)
        return failure(code);
    }
    open_ = std::move(lost);
    return {};
  }

  static failure too_large() {
    return failure(ec::payload_too_large, "These documents' chunks exceed the size limit of one write; send fewer");
  }

  ops::context& c_;
  const std::string& collection_;
  std::vector<document_input>& inputs_;
  std::vector<put_outcome> outcomes_;
  ops::reader_ptr reader_;
  std::vector<std::size_t> open_;  ///< places in the request; the next two have an element for each
  std::vector<stored_document> stored_;
  std::vector<result<new_version>> versions_;
  std::optional<version_drafter> drafter_;
  std::vector<stored_chunk> elsewhere_;
};

}  // namespace

failure document_not_found(const std::string& id) {
  return failure(ec::vector_not_found, "Document '" + id + "' not found");
}

reply<std::vector<put_outcome>> put_documents(ops::context& c, const std::string& collection,
                                              std::vector<document_input>& documents) {
  document_put put(c, collection, documents);
  co_return co_await put.run();
}

reply<void> patch_metadata(ops::context& c, const std::string& collection, const std::string& id, json_value patch) {
  const auto apply = [patch](std::string_view payload) { return merge_patch(payload, patch); };
  const metadata_edit edit{apply, false, c.config.limits.payload_bytes_max};
  const ops::document_planner plan = [&](const stored_document& stored) -> result<std::vector<operation>> {
    if (!is_document(stored)) return document_not_found(id);
    return plan_metadata_edit(stored, edit);
  };
  const auto is_retry = co_await c.db.has_outcome(c.scope);
  if (!is_retry) co_return is_retry.error();
  std::vector<std::string> ids(*is_retry ? 0 : 1, id);
  if (const auto done = co_await ops::rewrite_documents(c, collection, std::move(ids), plan); !done) co_return done;
  co_return co_await ops::record_request(c, collection);
}

reply<void> delete_document(ops::context& c, const std::string& collection, const std::string& id) {
  const auto reader = co_await c.db.open(c.scope, collection, false);
  if (!reader) co_return reader.error();
  auto reading = c.db.read_disk(c.scope, [&]() -> result<bool> {
    const auto stored = read_document(**reader, id);
    if (!stored) return stored.error();
    return !stored->staged.empty() || stored->published().has_value();
  });
  auto known = co_await std::move(reading);
  if (known && !*known) known = co_await c.db.has_outcome(c.scope);
  if (!known) co_return known.error();
  if (!*known) co_return document_not_found(id);
  auto command = ops::command_of(c, replace_text_op{id, {}});
  const auto done = co_await c.db.write(c.scope, collection, std::move(command));
  if (!done) co_return done.error();
  co_return result<void>();
}

}  // namespace waggle::documents
