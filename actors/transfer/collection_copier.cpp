#include "actors/transfer/collection_copier.hpp"

#include "actors/backup/graph_source.hpp"
#include "actors/backup/whole_view.hpp"
#include "actors/transfer/long_steps.hpp"
#include "actors/transfer/source_removal.hpp"
#include "actors/transfer/stored_collection.hpp"
#include "storage/apply/records.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/points_root.hpp"

namespace waggle {
namespace {
constexpr std::size_t copy_page_bytes = 512u << 10;
constexpr std::size_t copy_page_points = 512;
constexpr std::uint64_t hashed_at_once = 10'000;  ///< others' long work waits for them
constexpr int copies_max = 5;                      ///< of a collection that is written to meanwhile

/// The next points, hashed as they go by. None: that was all.
result<std::vector<point>> next_page(point_cursor& points, points_root& hash) {
  std::vector<point> page;
  for (std::size_t bytes = 0; bytes < copy_page_bytes && page.size() < copy_page_points;) {
    const auto p = points.next();
    if (!p) return p.error();
    if (!*p) break;
    hash.add(**p);
    bytes += logical_bytes(**p);
    page.push_back(**p);
  }
  return page;
}
}  // namespace

bool is_about_the_node(ec code) {
  return code == ec::not_ready || code == ec::queue_full || code == ec::deadline_exceeded || code == ec::no_quorum ||
         code == ec::shutting_down || code == ec::io_error;
}

template <class Digest>
collection_copier::reply<collection_copier::content> collection_copier::hash(point_cursor& points) {
  Digest so_far;
  while (true) {
    auto some = [&points, &so_far]() -> result<bool> {
      for (const auto upto = so_far.points() + hashed_at_once; so_far.points() < upto;) {
        const auto p = points.next();
        if (!p) return p.error();
        if (!*p) return false;
        so_far.add(**p);
      }
      return true;
    };
    const auto more = co_await run_patiently(node_.rt, job_, some);
    if (!more) co_return more.error();
    if (!*more) break;
    if (job_.stopped()) co_return failure(ec::shutting_down);
  }
  const auto count = so_far.points();
  co_return content(count, so_far.take_hex());
}

collection_copier::reply<collection_copier::content> collection_copier::fill(point_cursor& points, const collection_record& aside, const employer& by) {
  points_root so_far;
  while (true) {
    if (const auto may = by.may_go_on(); !may) co_return may.error();
    auto read = [&points, &so_far] { return next_page(points, so_far); };
    auto page = co_await run_patiently(node_.rt, job_, read);
    if (!page) co_return page.error();
    if (page->empty()) break;
    if (const auto written = co_await entries_.fill(aside, std::move(*page)); !written) co_return written.error();
  }
  const auto count = so_far.points();
  const content sent(count, so_far.take_hex());
  point_cursor copied(node_.kv, to_, aside);
  const auto there = co_await hash<points_root>(copied);
  if (!there) co_return there.error();
  if (*there != sent) co_return failure::internal("the copy of a collection has other points than its source");
  co_return sent;
}

/// A graph that cannot be read, or is replaced meanwhile, is built again.
collection_copier::reply<void> collection_copier::carry_graphs(const collection_record& source, const collection_record& aside, const employer& by) {
  const auto graphs = own_graphs(node_);
  for (std::uint32_t shard = 0; !source.spread && shard < source.config.shard_count; ++shard) {
    graph_piece_place place{{source.owner, source.id, shard_id(shard)}, source.config.hnsw};
    while (true) {
      if (const auto may = by.may_go_on(); !may) co_return may.error();
      auto read = [&graphs, &place] { return graphs(place); };
      auto bytes = co_await run_patiently(node_.rt, job_, read);
      const auto head = bytes ? head_of_graph_piece(*bytes) : bytes.error();
      if (!head) break;
      place.first = head->end;
      native::graph_piece piece{shard_id(shard), std::move(*bytes)};
      if (const auto carried = co_await entries_.carry(aside, std::move(piece)); !carried) co_return carried.error();
    }
  }
  co_return result<void>();
}

collection_copier::reply<void> collection_copier::copy(const tenant_view& view, const collection_record& source, collection_move& move,
                                                       const employer& by) {
  const std::optional<std::uint64_t> whatever;
  for (int copies = 1;; ++copies) {
    point_cursor points(view, source);
    const auto done = co_await copy_unless(whatever, points, source, move, by);
    // A restore in the target clears away a staging collection that is not on record yet.
    if (done || done.error().code != ec::collection_not_found || copies == copies_max) co_return done;
  }
}

/// PRECONDITION_FAILED when the source is not what it was when its last changes had that sum.
collection_copier::reply<void> collection_copier::copy_unless(std::optional<std::uint64_t> written, point_cursor& points, const collection_record& source,
                                                              collection_move& move, const employer& by, std::string_view label, std::string_view digest) {
  if (const auto may = by.may_go_on(); !may) co_return may.error();
  auto config = source.config;
  if (!label.empty()) config.description = label;
  const auto aside = co_await entries_.build_aside(move.owner, std::move(config));
  if (!aside) co_return aside.error();
  move.copy = aside->id;
  move.digest.clear();
  result<void> done = co_await by.write_down(move);
  if (done) {
    const auto there = co_await fill(points, *aside, by);
    if (there) {
      move.points = there->first;
      move.digest = digest;
    }
    done = there ? by.may_go_on() : result<void>(there.error());
  }
  if (done) done = co_await carry_graphs(source, *aside, by);
  if (done && written) {
    auto measure = [this, &move] { return measure_stored(node_.kv, from_, move.source); };
    const auto now = co_await run_blocking(node_.rt, std::move(measure));
    if (!now || now->last_seqs != *written || now->record.updated_ms != source.updated_ms) done = failure(ec::precondition_failed);
  }
  if (done) done = co_await by.write_down(move);
  tenant_entries::belongings with{source.notes, source.ttl_seconds, source.aliases};
  if (done && by.overwrites) {
    const source_removal replaced{node_, entries_, job_, by.archive, to_, to_.tenant()};
    const auto kept = co_await replaced.keep_snapshots(move.name);
    if (kept)
      with.only_if = precondition_op{move.name, kept->snapshots};
    else
      done = kept.error();
  }
  if (done) {
    if (!label.empty()) with.description = source.config.description;
    const auto taken = co_await entries_.take_place(to_, *aside, move.name, by.overwrites, with);
    if (taken) co_return done;
    done = taken.error();
    if (by.overwrites && done.error().code == ec::precondition_failed)
      done = failure(ec::conflict, "The snapshots of the target's collection changed while they were saved; clone again");
  }
  // What nobody can say now is looked up when the job goes on.
  if (is_about_the_node(done.error().code)) co_return done;
  const auto dropped = co_await entries_.drop(*aside);
  if (!dropped) co_return dropped.error();
  move.copy = {};
  co_return done;
}

// ---- handing over -----------------------------------------------------------------------------------------------------

collection_copier::reply<collection_copier::sight> collection_copier::look_at(tenant_context owner, collection_id collection, std::int64_t now_ms) {
  sight out;
  // First what tells of writes: the view may have more than that says, never less.
  auto measure = [&kv = node_.kv, owner, collection] { return measure_stored(kv, owner, collection); };
  const auto measured = co_await run_blocking(node_.rt, std::move(measure));
  if (!measured && measured.error().code == ec::collection_not_found) co_return out;
  if (!measured) co_return measured.error();
  auto view = co_await take_whole_view(node_, owner, now_ms);
  if (!view) co_return view.error();
  out.last_seqs = measured->last_seqs;
  out.view = std::move(*view);
  for (const auto& one : out.view.collections())
    if (one.record.id == collection) out.record = one.record;
  co_return out;
}

collection_copier::reply<void> collection_copier::hand_over(collection_move& move, const employer& by) {
  const source_removal removal{node_, entries_, job_, by.archive, from_, from_.tenant()};
  for (int copies = 0;;) {
    if (const auto may = by.may_go_on(); !may) {
      // Nobody comes back for what was begun.
      if (may.error().code == ec::tenant_not_found) static_cast<void>(co_await is_in_place(move));
      co_return may.error();
    }
    const auto source = co_await look_at(from_, move.source, node_.time.unix_ms());
    if (!source) co_return source.error();
    const auto there = co_await is_in_place(move);
    if (!there) co_return there.error();
    if (!source->record) co_return *there ? result<void>() : failure(ec::collection_not_found, "The source collection was deleted");
    if (*there) {
      const auto has_all = co_await settle(*source, move);
      if (!has_all) co_return has_all.error();
      if (!*has_all) continue;
    } else {
      if (copies++ == copies_max)
        co_return failure(ec::conflict, "The collection was not transferred because it is written to continuously; suspend its tenant and retry");
      if (const auto kept = co_await removal.keep_snapshots(source->record->config.name); !kept) co_return kept.error();
      point_cursor hashed(source->view, *source->record), points(source->view, *source->record);
      const auto sent = co_await hash<content_digest>(hashed);
      if (!sent) co_return sent.error();
      const auto copied = co_await copy_unless(source->last_seqs, points, *source->record, move, by, "", sent->second);
      if (!copied && (copied.error().code == ec::precondition_failed || copied.error().code == ec::collection_not_found)) continue;
      if (!copied) co_return copied.error();
    }
    const auto gone = co_await removal.remove(*source->record, source->last_seqs);
    if (!gone && gone.error().code == ec::collection_not_found) co_return result<void>();
    if (!gone && gone.error().code == ec::precondition_failed)
      co_return failure(ec::conflict, "The collection was copied, but its source stays. " + gone.error().message);
    if (gone || gone.error().code != ec::conflict) co_return gone;
  }
}

/// Both have it: a crash came between the two, or a write to the source.
collection_copier::reply<bool> collection_copier::settle(const sight& source, collection_move& move) {
  const auto copy = co_await look_at(to_, move.copy, source.view.now_ms());
  if (!copy) co_return copy.error();
  if (!copy->record) co_return false;
  point_cursor theirs(source.view, *source.record), ours(copy->view, *copy->record);
  const auto there = co_await hash<content_digest>(theirs);
  if (!there) co_return there.error();
  const auto here = co_await hash<content_digest>(ours);
  if (!here) co_return here.error();
  // Only the new owner has written to it: that is the newer one.
  if (*there == *here || there->second == move.digest) co_return true;
  result<void> gone = failure(ec::conflict);
  if (here->second == move.digest) gone = co_await entries_.drop_unchanged(move.owner, move.copy, copy->last_seqs);
  if (!gone && gone.error().code != ec::conflict) co_return gone.error();
  if (!gone) co_return failure(ec::conflict, "Both tenants have the collection and both have written to it; delete the one that you do not want");
  move.copy = {};
  co_return false;
}

collection_copier::reply<bool> collection_copier::is_in_place(collection_move& move) {
  if (move.copy.value == 0) co_return false;
  auto look = [this, &move] { return find_stored(node_.kv, to_, move.copy); };
  const auto found = co_await run_blocking(node_.rt, std::move(look));
  if (!found) co_return found.error();
  if (*found) co_return true;
  collection_record aside;
  aside.owner = move.owner;
  aside.id = move.copy;
  const auto dropped = co_await entries_.drop(aside);
  if (!dropped && dropped.error().code == ec::conflict) co_return true;  // it has got its name just now
  if (!dropped) co_return dropped.error();
  move.copy = {};
  co_return false;
}

}  // namespace waggle
