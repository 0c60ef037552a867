// Getting and listing documents, and waiting for them.
#include <algorithm>
#include <chrono>
#include <set>

#include "actors/documents/documents.hpp"
#include "actors/operations/point_reads.hpp"
#include "actors/versions/chunk_metadata.hpp"
#include "actors/versions/open_steps.hpp"
#include "actors/versions/version_plans.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/payload/payload.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::documents {
namespace {

/// Paces a wait. The store is polled, because the writes may happen on other nodes.
class poll_timer {
 public:
  poll_timer(const call_context& scope, int wait_ms)
      : until_us_(now_us() + std::int64_t{1000} * std::min(wait_ms, scope.deadline_ms() * 3 / 4)) {}

  /// False once the time is over.
  boost::asio::awaitable<bool> pause() {
    constexpr wait_time longest = std::chrono::milliseconds(250);
    const wait_time left(until_us_ - now_us());
    if (left.count() <= 0) co_return false;
    co_await sleep_for(std::min(left, pause_));
    pause_ = std::min(2 * pause_, longest);
    co_return true;
  }

 private:
  static std::int64_t now_us() { return system_clock().steady_us(); }

  const std::int64_t until_us_;
  wait_time pause_ = std::chrono::milliseconds(10);
};

void show_pending(document_summary& summary, pending_manifest manifest) {
  summary.status = manifest.error.empty() ? document_status::pending : document_status::failed;
  summary.info = std::move(manifest.info);
  summary.chunks = manifest.chunks;
  summary.error = std::move(manifest.error);
}

void show_published(document_summary& summary, published_version version) {
  summary.searchable = true;
  summary.info = std::move(version.info);
  summary.chunks = version.chunks;
}

bool is_chunk_payload(const std::string& document, const stored_chunk& chunk) {
  const auto parent = parent_id(chunk.data.payload);
  return parent && *parent == document;
}

result<whole_document> whole_of(const stored_document& stored) {
  whole_document whole;
  whole.id = stored.id;
  if (auto published = stored.published()) show_published(whole, std::move(*published));
  if (stored.pending) {
    show_pending(whole, *stored.pending);
    whole.chunks_to_embed = waiting_chunks(stored).size();
    const auto chunks = pending_chunks(stored);
    if (!chunks.empty()) whole.text.emplace();
    for (const auto& chunk : chunks) whole.text->append(chunk.content);
  } else if (const auto is_own = [&stored](const stored_chunk& one) { return is_chunk_payload(stored.id, one); };
             whole.searchable &&
             (whole.chunks != stored.current.size() || !std::ranges::all_of(stored.current, is_own))) {
    whole.status = document_status::failed;
    whole.error = "Some of its chunks were deleted or overwritten; put it again";
  } else if (whole.searchable) {
    whole.text.emplace();
    for (const auto& chunk : stored.current) whole.text->append(chunk.content);
  } else {
    return document_not_found(stored.id);
  }
  return whole;
}

/// None: it is still pending, and the caller `waits`.
result<std::optional<whole_document>> read_whole(const collection_reader& reader, const std::string& id, bool waits) {
  if (waits) {
    const auto manifest = read_manifest(reader, id);
    if (!manifest) return manifest.error();
    if (*manifest && (*manifest)->error.empty()) return std::optional<whole_document>();
  }
  const auto stored = read_document(reader, id);
  if (!stored) return stored.error();
  auto whole = whole_of(*stored);
  if (!whole) return whole.error();
  return std::optional(std::move(*whole));
}

/// Where a document is listed whose first chunk has this id. That chunk's number changes with edits, so it counts as 0.
std::string position_of(const std::string& first_chunk) {
  const auto document = document_of(first_chunk);
  return document == first_chunk ? first_chunk : std::string(document) + "#0";
}

/// Merges a page of first chunks with the pending versions in its range. A document without a published chunk is listed
/// at `<id>#0`.
class page_merger {
 public:
  page_merger(const collection_reader& reader, const std::string& after, const point_page& firsts)
      : reader_(reader), after_(after), firsts_(firsts) {}

  result<document_page> merge(std::vector<std::string>& unpublished, const std::set<std::string>& headless,
                              std::size_t limit) {
    for (const auto& id : headless) {
      const auto whole = read_whole(reader_, id, false);
      if (!whole && whole.error().code != ec::vector_not_found) return whole.error();
      if (whole && *whole) by_position_[id + "#0"] = static_cast<const document_summary&>(**whole);
    }
    for (const auto& first : firsts_.points) {
      auto version = version_in(first.data.payload);
      if (!version) continue;
      auto& summary = by_position_[position_of(first.data.id.str())];
      summary.id = document_of(first.data.id.str());
      show_published(summary, std::move(*version));
    }
    std::ranges::sort(unpublished);
    if (auto added = add_unlisted(unpublished, limit); !added) return added.error();
    document_page page{{}, position_of(firsts_.next_cursor)};
    for (auto at = by_position_.begin(); at != by_position_.end(); ++at) {
      if (page.documents.size() == limit) {
        page.next = std::prev(at)->first;
        break;
      }
      auto& summary = page.documents.emplace_back(std::move(at->second));
      if (!std::ranges::binary_search(unpublished, summary.id)) continue;
      auto manifest = read_manifest(reader_, summary.id);
      if (!manifest) return manifest.error();
      if (*manifest) show_pending(summary, std::move(**manifest));
      if (!*manifest && !summary.searchable) summary.status = document_status::pending;  // until a moment ago
    }
    return page;
  }

 private:
  /// No more than tell that the page is full.
  result<void> add_unlisted(const std::vector<std::string>& ids, std::size_t limit) {
    std::vector<std::string> positions;
    for (const auto& id : ids) {
      auto position = id + "#0";
      const bool in_range = position > after_ && (firsts_.next_cursor.empty() || position <= firsts_.next_cursor);
      if (in_range && !by_position_.contains(position) && !by_position_.contains(id))
        positions.push_back(std::move(position));
    }
    std::ranges::sort(positions);
    std::size_t added = 0;
    for (auto at = positions.begin(); at != positions.end() && added <= limit; ++at) {
      const std::string id(document_of(*at));
      // A version of one chunk was listed at the document's own id.
      const auto listed = id <= after_ ? is_published_whole(id) : false;
      if (!listed) return listed.error();
      if (*listed) continue;
      by_position_[*at].id = id;
      ++added;
    }
    return {};
  }

  result<bool> is_published_whole(const std::string& id) const {
    bool is_document = false;
    const auto look = [&is_document](const std::string& /*id*/, std::optional<point_record>& found) {
      is_document = found && version_in(found->data.payload);
      return true;
    };
    if (const auto read = reader_.get_each({&id, 1}, look, false); !read) return read.error();
    return is_document;
  }

  const collection_reader& reader_;
  const std::string& after_;
  const point_page& firsts_;
  std::map<std::string, document_summary> by_position_;
};

/// The documents in the range of a page of first chunks that have only other chunks, because a client deleted theirs.
/// No more than tell that the page is full.
reply<std::set<std::string>> find_headless(ops::context& c, const collection_reader& with_views,
                                           const std::string& after, const point_page& firsts, std::size_t limit) {
  std::vector<match_value> listed;
  listed.reserve(firsts.points.size());
  for (const auto& first : firsts.points) listed.emplace_back(document_of(first.data.id.str()));
  const auto schema = with_views.schema();
  filter_builder builder(schema->filters());
  builder.range("chunk_index", {.gte = 1}).must_not().is_empty("offset");
  if (!listed.empty()) builder.match_any("parent_id", listed);
  const auto accept = builder.build();
  if (!accept) co_return accept.error();
  auto searching = c.db.compute(c.scope, [&]() -> result<std::set<std::string>> {
    std::set<std::string> ids;
    auto from = after;
    for (std::size_t at_once = 1;; at_once = 1000) {
      const auto chunks = shard_view::matching(with_views.views(), &*accept, at_once, from, false);
      for (const auto& chunk : chunks) {
        if (ids.size() > limit || (!firsts.next_cursor.empty() && chunk.row.id > firsts.next_cursor)) return ids;
        if (is_document_chunk(chunk.row.id, chunk.row.payload)) ids.emplace(document_of(chunk.row.id));
      }
      if (chunks.size() < at_once) return ids;
      from = chunks.back().row.id;
    }
  });
  co_return co_await std::move(searching);
}

/// Fails the documents of which a client has deleted or overwritten chunks. A count over all of them is halved until it
/// finds those, and the store has the last word, because they may have been put again meanwhile.
reply<void> find_missing_chunks(ops::context& c, const collection_reader& with_views,
                                std::span<document_summary* const> documents) {
  if (documents.empty()) co_return result<void>();
  std::vector<match_value> ids;
  std::uint64_t chunks = 0;
  for (const auto* one : documents) {
    ids.emplace_back(std::string_view(one->id));
    chunks += one->chunks;
  }
  const auto schema = with_views.schema();
  const auto accept = filter_builder(schema->filters()).match_any("parent_id", ids).build();
  if (!accept) co_return accept.error();
  auto counting =
      c.db.compute(c.scope, [&]() -> result<std::uint64_t> { return shard_view::count(with_views.views(), &*accept); });
  const auto counted = co_await std::move(counting);
  if (!counted) co_return counted.error();
  if (*counted == chunks) co_return result<void>();
  if (const auto half = documents.size() / 2; half > 0) {
    if (const auto done = co_await find_missing_chunks(c, with_views, documents.first(half)); !done) co_return done;
    co_return co_await find_missing_chunks(c, with_views, documents.subspan(half));
  }
  auto& suspect = *documents.front();
  auto reading = c.db.read_disk(c.scope, [&] { return read_whole(with_views, suspect.id, false); });
  const auto whole = co_await std::move(reading);
  if (!whole && whole.error().code != ec::vector_not_found) co_return whole.error();
  if (whole && *whole && (*whole)->status == document_status::failed) {
    suspect.status = document_status::failed;
    suspect.error = (*whole)->error;
  }
  co_return result<void>();
}

}  // namespace

reply<whole_document> get_document(ops::context& c, const std::string& collection, const std::string& id, int wait_ms) {
  poll_timer timer(c.scope, wait_ms);
  for (bool waits = wait_ms > 0;;) {
    const auto reader = co_await c.db.open(c.scope, collection, false);
    if (!reader) co_return reader.error();
    auto reading = c.db.read_disk(c.scope, [&] { return read_whole(**reader, id, waits); });
    auto whole = co_await std::move(reading);
    if (!whole) co_return whole.error();
    if (*whole) co_return std::move(**whole);
    waits = co_await timer.pause();
  }
}

reply<document_page> list_documents(ops::context& c, const collection_reader& with_views, const std::string& after,
                                    std::size_t limit) {
  constexpr std::size_t page_bytes = std::size_t{16} << 20;
  const auto schema = with_views.schema();
  auto built = filter_builder(schema->filters())
                   .match("chunk_index", std::int64_t{0})
                   .must_not()
                   .is_empty("document_hash")
                   .build();
  if (!built) co_return built.error();
  const std::optional<filter> first_chunks(std::move(*built));
  // In this order, a document that is published meanwhile is in one of the two.
  auto reading = c.db.read_disk(c.scope, [&with_views] { return unpublished_documents(with_views); });
  auto unpublished = co_await std::move(reading);
  if (!unpublished) co_return unpublished.error();
  co_await await_searchable(with_views.record().owner);
  const auto after_chunks = after.ends_with("#0") ? std::string(document_of(after)) + "#:" : after;
  const auto firsts = co_await ops::list_points(c, with_views, first_chunks, limit, 0, after_chunks, page_bytes, false);
  if (!firsts) co_return firsts.error();
  const auto headless = co_await find_headless(c, with_views, after_chunks, *firsts, limit);
  if (!headless) co_return headless.error();
  auto merging = c.db.read_disk(
      c.scope, [&] { return page_merger(with_views, after, *firsts).merge(*unpublished, *headless, limit); });
  auto page = co_await std::move(merging);
  if (!page) co_return page;
  std::vector<document_summary*> ready;
  for (auto& one : page->documents)
    if (one.status == document_status::ready && one.chunks > 1) ready.push_back(&one);
  if (const auto checked = co_await find_missing_chunks(c, with_views, ready); !checked) co_return checked.error();
  co_return page;
}

reply<backlog> await_backlog(ops::context& c, const std::string& collection, std::uint64_t chunks_max, int wait_ms) {
  poll_timer timer(c.scope, wait_ms);
  while (true) {
    const auto reader = co_await c.db.open(c.scope, collection, false);
    if (!reader) co_return reader.error();
    auto reading = c.db.read_disk(c.scope, [&reader] { return read_backlog(**reader); });
    auto waiting = co_await std::move(reading);
    if (!waiting || waiting->chunks <= chunks_max) co_return waiting;
    if (const bool goes_on = co_await timer.pause(); !goes_on) co_return waiting;
  }
}

}  // namespace waggle::documents
