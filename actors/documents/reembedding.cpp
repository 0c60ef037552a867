#include "actors/documents/reembedding.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/documents/embedding_jobs.hpp"
#include "actors/documents/replacement_plan.hpp"
#include "actors/documents/replacement_settings.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "base/checksum.hpp"
#include "base/crypto.hpp"
#include "storage/apply/change_feed.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/schema/notes_document.hpp"
#include "storage/vector_codec.hpp"

namespace waggle::documents {
namespace {

std::int64_t clock_us() { return system_clock().steady_us(); }

/// The request without its id, because a repeated one plans other writes. What the model has made is stored also after
/// the request's deadline.
class round_context final : public call_context {
 public:
  explicit round_context(call_context& request) : call_context(request.who(), 0), request_(request) {
    set_limits(request.limits());
  }
  void renew_deadline() { until_us_ = clock_us() + 25'000'000; }
  std::int64_t deadline_us() const override { return until_us_; }
  std::size_t input_bytes() const override { return bytes; }
  boost::asio::awaitable<result<void>> reserve_input(std::size_t all) override { return request_.reserve_input(all); }
  void before_write() override { request_.before_write(); }

  std::size_t bytes = 0;

 private:
  call_context& request_;
  std::int64_t until_us_ = 0;
};

/// A cursor is good while this is the same.
std::uint32_t layout_digest(const collection_record& source, const collection_record& replacement) {
  std::string bytes;
  byte_writer out(bytes);
  for (const auto* record : {&source, &replacement}) {
    out.varint(record->id.value);
    out.varint(record->spread ? record->spread->first.value : 0);
  }
  // These decide what a point becomes.
  vector_codec::write_schema(out, source.config.vectors);
  out.varint(source.ttl_seconds);
  out.text(source.schema()->analysis_settings());
  return crc32c(bytes);
}

failure obstacle_failure(const std::map<std::string, std::string>& obstacles) {
  const auto& [id, why] = *obstacles.begin();
  const auto others = obstacles.size() > 1 ? ", and " + std::to_string(obstacles.size() - 1) + " more at least" : "";
  return failure(ec::validation_error, "The collection is unchanged, because '" + id + "' cannot be embedded anew" +
                                           others + ": " + why + ". What is embedded so far is kept for the next try");
}

/// Follows the changes of both collections: those of the source to copy them, and those of the replacement to verify
/// it. When neither has any, the two are equal.
class reembedding_run {
 public:
  reembedding_run(ops::context& request, embedding_jobs& jobs, const std::string& collection,
                  const std::string& provider, std::string cursor)
      : scope_(request.scope),
        c_{scope_, request.db, request.config, request.who, request.checks},
        jobs_(jobs),
        collection_(collection),
        provider_(provider),
        cursor_(std::move(cursor)),
        awaited_(byte_reader(cursor_).varint()),
        calls_(request.db, request.scope.who(), request.db.rt().stop_flag()),
        until_us_(clock_us() + std::min<std::int64_t>(std::int64_t{500} * request.scope.deadline_ms(), 10'000'000)) {}

  reply<reembedding_progress> run() {
    result<void> done;
    for (bool is_first = true; done && !progress_.is_complete && (is_first || clock_us() < until_us_);
         is_first = false) {
      scope_.renew_deadline();
      done = co_await round();
      // Another write has come first, or the backlog is full.
      if (!done && (done.error().code == ec::precondition_failed || done.error().code == ec::queue_full)) {
        done = {};
        co_await sleep_for(pause);
      }
    }
    if (held_until_us_ != 0 && !progress_.is_complete) static_cast<void>(co_await c_.db.hold(scope_, collection_, 0));
    if (!done && done.error().code == ec::collection_not_found && replacement_)
      if (const auto there = co_await open_both(); !there) co_return there.error();  // says what has gone
    if (!done) co_return done.error();
    if (const auto counted = co_await count(); !counted) co_return counted.error();
    co_return std::move(progress_);
  }

 private:
  static constexpr std::chrono::milliseconds pause{20};
  enum class lag : std::uint8_t { none, last_page, more };

  reply<void> round() {
    if (const auto opened = co_await open_both(); !opened || progress_.is_complete) co_return opened;
    auto settings = outdated_settings(replacement_->record(), source_->record());
    if (!settings) co_return settings.error();
    if (!settings->empty()) co_return co_await change_replacement(std::move(*settings));
    if (const auto placed = co_await place_feeds(); !placed) co_return placed;

    const auto copied = co_await follow(*source_, source_feed_);
    if (!copied) co_return copied.error();
    if (*copied == lag::more) co_return result<void>();
    auto reading = c_.db.read_disk(scope_, [this] { return read_backlog(*replacement_); });
    const auto waiting = co_await std::move(reading);
    if (!waiting) co_return waiting.error();
    // Each step of the embedding job changes its document, which is then compared again.
    constexpr std::uint64_t verified_below_chunks = 256;
    result<lag> verified = lag::more;
    if (waiting->chunks < verified_below_chunks) verified = co_await follow(*replacement_, replacement_feed_);
    if (!verified) co_return verified.error();
    if (*copied == lag::none && *verified == lag::none && waiting->chunks == 0) co_return co_await replace();

    constexpr int chases_max = 3;
    if (*copied == lag::last_page && *verified != lag::more && ++chases_ >= chases_max)
      if (const auto held = co_await hold_writes(); !held) co_return held.error();
    if (waiting->chunks > 0) {
      jobs_.wake(scope_.who().tenant());
      co_await sleep_for(waiting->chunks < verified_below_chunks ? pause : 10 * pause);
    }
    co_return result<void>();
  }

  reply<void> open_both() {
    auto source = co_await c_.db.open(scope_, collection_, false);
    if (!source) co_return source.error();
    source_ = std::move(*source);
    const auto& record = source_->record();
    if (awaited_ == record.id.value) {  // the answer to the last step was lost
      progress_.is_complete = true;
      co_return result<void>();
    }
    if (record.schema()->is_replacement())
      co_return failure(ec::conflict, "Collection '" + collection_ + "' is being filled to replace another one");
    const bool is_first = !replacement_;
    if (is_first)
      if (const auto may = co_await check_no_snapshots(*source_); !may) co_return may;
    auto replacement = co_await open_replacement(c_, record, provider_, !is_first || awaited_ != 0);
    if (!replacement) co_return replacement.error();
    replacement_ = std::move(*replacement);
    if (is_first) co_return co_await check_no_snapshots(*replacement_);
    co_return result<void>();
  }

  reply<void> check_no_snapshots(const collection_reader& reader) {
    const auto snapshots = co_await ops::list_snapshots(c_, reader);
    if (!snapshots) co_return snapshots.error();
    if (snapshots->empty()) co_return result<void>();
    co_return failure(ec::conflict, "The snapshots of collection '" + reader.record().config.name +
                                        "' would be lost; download those that you need, then delete them");
  }

  static followed_collection followed(const collection_reader& reader) {
    return {reader.store(), reader.keys(), reader.record().id};
  }

  reply<void> place_feeds() {
    byte_reader cursor(cursor_);
    cursor.varint();
    const bool fits = cursor.fixed<std::uint32_t>() == layout_digest(source_->record(), replacement_->record());
    source_feed_ = change_feed::read(cursor, source_->record().config.shard_count);
    replacement_feed_ = change_feed::read(cursor, replacement_->record().config.shard_count);
    if (fits && cursor.done()) co_return result<void>();
    auto beginning = c_.db.read_disk(scope_, [this]() -> result<void> {
      if (auto begun = source_feed_.begin(followed(*source_)); !begun) return begun;
      if (auto begun = replacement_feed_.begin(followed(*replacement_)); !begun) return begun;
      save_cursor();
      return {};
    });
    co_return co_await std::move(beginning);
  }

  void save_cursor() {
    cursor_.clear();
    byte_writer out(cursor_);
    out.varint(replacement_->record().id.value);
    out.fixed(layout_digest(source_->record(), replacement_->record()));
    source_feed_.write(out);
    replacement_feed_.write(out);
  }

  /// Compares the ids of one page, and passes them once the replacement has what differs.
  reply<lag> follow(const collection_reader& reader, change_feed& feed) {
    constexpr std::size_t changes_max = 256, bytes_max = std::size_t{8} << 20;
    replacement_plan plan(*source_, *replacement_);
    auto planning = c_.db.read_disk(scope_, [&]() -> result<change_feed::page> {
      auto page = feed.next(followed(reader), changes_max);
      if (!page && page.error().code == ec::precondition_failed) cursor_.clear();
      if (!page) return page;
      std::size_t taken = 0;
      for (; taken < page->changes.size() && plan.bytes() < bytes_max; ++taken)
        if (const auto& id = page->changes[taken].id; !id.empty())
          if (auto added = plan.add(id); !added) return added.error();
      page->is_last = page->is_last && taken == page->changes.size();
      page->changes.resize(taken);
      return page;
    });
    const auto page = co_await std::move(planning);
    if (!page) co_return page.error();
    scope_.bytes = plan.bytes();
    if (const auto put = co_await put_all(plan); !put) co_return put.error();
    if (const auto written = co_await write_points(plan); !written) co_return written.error();
    if (!plan.obstacles().empty()) co_return obstacle_failure(plan.obstacles());
    if (!plan.is_complete()) co_return lag::more;
    for (const auto& change : page->changes) feed.pass(change);
    save_cursor();
    if (!page->is_last) co_return lag::more;
    co_return page->changes.empty() ? lag::none : lag::last_page;
  }

  reply<void> put_all(replacement_plan& plan) {
    auto& documents = plan.documents();
    if (documents.empty()) co_return result<void>();
    const auto done = co_await put_documents(c_, replacement_->record().config.name, documents);
    jobs_.wake(scope_.who().tenant());
    if (!done) co_return done.error();
    for (std::size_t i = 0; i < done->size(); ++i)
      if (const auto& why = (*done)[i].error) plan.add_obstacle(documents[i].id, why->message);
    co_return result<void>();
  }

  /// Stores what the model has made, also if it then fails.
  reply<void> write_points(replacement_plan& plan) {
    const auto& record = replacement_->record();
    if (plan.has_point_without_vector() && !record.config.may_lack_default_vector()) {
      std::vector<operation> ops;
      ops.emplace_back(change_vectors_op{.default_optional = true});
      if (const auto changed = co_await change_replacement(std::move(ops)); !changed) co_return changed;
    }
    const auto waiting = plan.texts(calls_.appetite());
    const auto bytes = plan.bytes() / 2 + waiting.texts.size() * record.config.dimension * sizeof(float);
    if (const auto room = co_await scope_.reserve_points(bytes); !room) co_return room;
    model_results results;
    result<void> embedded;
    if (!waiting.texts.empty()) {
      model_calls::model model{provider_, record.schema()->roles().of(embedding_role::document)};
      model.use.untruncated = true;
      embedded = co_await calls_.embed(model, waiting, results);
      scope_.renew_deadline();
    }
    auto command = std::make_shared<write_command>(plan.take_write(results));
    if (command->ops.empty()) co_return embedded;
    const auto done = co_await ops::insert_points(c_, record.config.name, std::move(command));
    if (!done) co_return done.error();
    if (auto refused = ops::first_refusal(*done)) co_return *refused;
    // A point may have expired on its way.
    for (const auto& item : done->items)
      if (item.code != ec::ok && item.code != ec::vector_not_found) co_return failure(item.code);
    co_return embedded;
  }

  reply<void> change_replacement(std::vector<operation> ops) {
    auto command = std::make_shared<write_command>();
    command->ops = std::move(ops);
    command->planned_for = replacement_->record().id;
    const auto done = co_await c_.db.write(scope_, replacement_->record().config.name, std::move(command));
    if (done) co_return result<void>();
    co_return done.error().code == ec::conflict ? failure(ec::precondition_failed) : done.error();
  }

  /// Lets new writes to the source wait, once in a request. True when none is under way. Those to a distributed
  /// collection go on.
  reply<bool> hold_writes() {
    constexpr std::int64_t hold_us = 3'000'000;
    if (held_until_us_ == 0) held_until_us_ = clock_us() + hold_us;
    const auto left_ms = std::max<std::int64_t>(held_until_us_ - clock_us(), 0) / 1000;
    return c_.db.hold(scope_, collection_, static_cast<int>(left_ms));
  }

  reply<void> replace() {
    // Otherwise a retry of this request would not know that it is complete, and would embed everything again.
    if (awaited_ != replacement_->record().id.value) {
      until_us_ = 0;
      co_return result<void>();
    }
    const auto is_quiet = co_await hold_writes();
    if (!is_quiet) co_return is_quiet.error();
    if (!*is_quiet) co_return failure(ec::precondition_failed);
    const auto &source = source_->record(), &replacement = replacement_->record();
    std::vector<operation> ops;
    ops.emplace_back(precondition_op{source.config.name, "",
                                     collection_version{source.id, source.updated_ms, source_feed_.last_seqs()}});
    ops.emplace_back(precondition_op{
        "", "", collection_version{replacement.id, replacement.updated_ms, replacement_feed_.last_seqs()}});
    ops.emplace_back(set_notes_op{notes_document(replacement.notes).with("replacement", ""), replacement.notes});
    ops.emplace_back(replace_collection_op{source.config.name});
    const auto done = co_await change_replacement(std::move(ops));
    progress_.is_complete = done.has_value();
    co_return done;
  }

  reply<void> count() {
    auto source = co_await c_.db.open(scope_, collection_, false);
    if (!source) co_return source.error();
    const auto all = co_await c_.db.summarize(scope_, std::move(*source));
    if (!all) co_return all.error();
    progress_.copied = progress_.total = all->counters.documents;
    if (progress_.is_complete) co_return result<void>();
    const auto copied = co_await c_.db.summarize(scope_, replacement_);
    if (!copied) co_return copied.error();
    auto reading = c_.db.read_disk(scope_, [this] { return read_backlog(*replacement_); });
    const auto waiting = co_await std::move(reading);
    if (!waiting) co_return waiting.error();
    const auto& record = replacement_->record();
    progress_.copied = std::min(copied->counters.documents, progress_.total);
    progress_.chunks_to_embed = waiting->chunks;
    if (waiting->chunks > 0) progress_.stalled = jobs_.stall_of(record.owner, record.id);
    progress_.replacement = record.config.name;
    progress_.cursor = base64url_encode(cursor_);
    co_return result<void>();
  }

  round_context scope_;
  ops::context c_;
  embedding_jobs& jobs_;
  const std::string &collection_, &provider_;
  std::string cursor_;           ///< the replacement's id, the layout's digest and both feeds
  const std::uint64_t awaited_;  ///< the replacement's id in the request's cursor, or 0
  model_calls calls_;
  std::int64_t until_us_;
  ops::reader_ptr source_, replacement_;
  change_feed source_feed_, replacement_feed_;
  int chases_ = 0;  ///< rounds that have reached the source's last change
  std::int64_t held_until_us_ = 0;
  reembedding_progress progress_;
};

result<void> check_provider(const embedder& providers, const std::string& provider) {
  if (providers.is_remote(provider) || provider == ops::no_provider) return {};
  if (const auto known = providers.dimension(provider, 0); !known) return known.error();
  return failure::validation("embedding_provider", "must have a model, or be `none` for words alone");
}

}  // namespace

reply<reembedding_progress> reembed(ops::context& c, embedding_jobs& jobs, const std::string& collection,
                                    const std::string& provider, const std::string& cursor) {
  const auto source = co_await c.db.open(c.scope, collection, false);
  if (!source) co_return source.error();
  if (c.scope.is_limited())
    co_return failure(ec::forbidden, "Embedding anew creates a collection; use a key that is not limited to some");
  for (const std::string_view function : {"create_collection", "delete_collection"})
    if (auto may = c.checks.authorize(*c.who, 'C', function); !may) co_return may.error();
  if (auto may = c.checks.authorize(*c.who, 'W', "batch_insert_texts"); !may) co_return may.error();
  if (auto known = check_provider(c.db.providers(), provider); !known) co_return known.error();
  auto decoded = base64url_decode(cursor);
  if (!decoded) co_return failure::validation("cursor", "is not a `cursor` of this route");
  reembedding_run run(c, jobs, (*source)->record().config.name, provider, std::move(*decoded));
  co_return co_await run.run();
}

}  // namespace waggle::documents
