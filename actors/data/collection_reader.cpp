#include "actors/data/collection_reader.hpp"
#include "actors/data/chunk_order.hpp"

#include <algorithm>
#include <map>

#include "actors/data/shard_loader.hpp"
#include "actors/data/view_cell.hpp"
#include "base/codec.hpp"
#include "base/limits.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/apply/parents.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/kv/held_snapshots.hpp"
#include "storage/kv/lost_vector_marks.hpp"
#include "storage/kv/value_sharing.hpp"
#include "storage/payload/payload.hpp"
#include "storage/shard/row_run.hpp"
#include "storage/shard/view_damage.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {

shard_id shard_of(std::string_view id, std::uint32_t shard_count) {
  if (shard_count <= 1) return shard_id{};
  const auto hash = fnv1a(id.substr(0, id.find('#')));
  return shard_id(static_cast<std::uint32_t>((hash ^ hash >> 32) % shard_count));
}

std::shared_ptr<const collection_reader> collection_reader::over(std::shared_ptr<const shard_line> line) const {
  auto reader = std::make_shared<collection_reader>(*this);
  reader->line_ = std::move(line);
  return reader;
}

std::vector<std::shared_ptr<const shard_view>> collection_reader::views() const {
  if (line_) return {std::make_shared<const shard_view>(record_->config.measure, record_->config.dimension, line_)};
  std::vector<std::shared_ptr<const shard_view>> views;
  for (const auto& cell : cells_)
    if (cell)
      if (auto view = cell->view()) {
        cell->memory.touch();
        views.push_back(std::move(view));
      }
  return views;
}

std::vector<std::shared_ptr<const shard_view>> collection_reader::views_to_search() const {
  // Not written by each search: all cores read this line of memory.
  constexpr std::int64_t roughly_ms = 250;
  const auto now_ms = time_->unix_ms();
  for (const auto& cell : cells_)
    if (cell && std::abs(now_ms - cell->searched_ms.load(std::memory_order_relaxed)) >= roughly_ms) cell->searched_ms = now_ms;
  return views();
}

build_stall collection_reader::waits_for_builds() const {
  constexpr std::int64_t searched_lately_ms = 2000;
  // One run that is being built, and one that is full.
  constexpr std::size_t unsealed_rows_max = 2 * limits::seal_rows;
  const auto now_ms = time_->unix_ms();
  for (const auto& cell : cells_) {
    // Nobody waits for other tenants' builds, or for those that fail.
    if (!cell || !cell->build_runs || cell->build_errors != 0 || std::abs(now_ms - cell->searched_ms) > searched_lately_ms) continue;
    std::size_t unsealed = 0;
    if (const auto view = cell->view())
      for (const auto& part : view->parts()) unsealed += part.rows->file() ? 0 : part.count;
    if (unsealed >= unsealed_rows_max) return {&cell->changed, std::chrono::milliseconds(cell->searched_ms + searched_lately_ms + 1 - now_ms)};
  }
  return {};
}

bool collection_reader::has_views() const {
  return !cells_.empty() && std::all_of(cells_.begin(), cells_.end(), [](const auto& cell) { return cell != nullptr; });
}

bool view_cell::shows_damaged_file() const {
  const auto shown = mapping_guard::any_damaged() ? view() : nullptr;
  return shown && !damaged_files(*shown).empty();
}

bool view_cell::shows_graph() const {
  const auto shown = view();
  return shown && std::ranges::any_of(shown->parts(), [](const auto& part) { return part.rows->file() && part.rows->file()->graph(); });
}

bool collection_reader::shows_damaged_file() const {
  return std::ranges::any_of(cells_, [](const auto& cell) { return cell && cell->shows_damaged_file(); });
}

bool collection_reader::is_late() const {
  for (const auto& cell : cells_)
    if (const auto view = cell && cell->degraded ? cell->view() : nullptr; view && view->live().lost != 0)
      if (!value_sharing::has_lost_vectors(*kv_, record_->owner, record_->id)) return true;  // they have been repaired
  if (shows_damaged_file()) return true;
  auto until = std::numeric_limits<std::int64_t>::max();
  for (const auto& cell : cells_)
    if (cell) until = std::min(until, cell->good_until_ms.load(std::memory_order_relaxed));
  return until != std::numeric_limits<std::int64_t>::max() && until <= time_->unix_ms();
}

result<std::uint64_t> collection_reader::count_ended(shard_id shard) const {
  std::uint64_t ended = 0;
  const auto begin = keys_.range(record_->id, shard, 'X').first;
  const auto end = keys_.expiry(record_->id, shard, time_->unix_ms() + 1, seq_no{});
  auto scanned = kv_->scan(kv_family::points, begin, end, [&](std::string_view, std::string_view) { return ++ended != 0; },
                           held_snapshot_of(*kv_, record_->owner, record_->id).get());
  if (!scanned) return scanned.error();
  const auto staged = count_staged(store(), keys_, record_->id, shard);
  return staged ? result<std::uint64_t>(ended + *staged) : staged;
}

count_history collection_reader::history() const {
  const auto now = history_ ? history_->load() : nullptr;
  return now ? *now : count_history{};
}

namespace {
constexpr std::uint64_t collection_summary::*summed[] = {&collection_summary::index_bytes, &collection_summary::sealed_points,
                                                         &collection_summary::awake_points, &collection_summary::build_errors};

/// One shard's, into the collection's.
void add(const collection_summary& shard, collection_summary& s) {
  s.shard_points.push_back(shard.counters.points);
  s.counters.last_seq.value += shard.counters.last_seq.value;
  for (const auto n : {&shard_counters::points, &shard_counters::documents, &shard_counters::bytes, &shard_counters::payload_bytes})
    s.counters.*n += shard.counters.*n;
  for (const auto n : summed) s.*n += shard.*n;
  if (shard.indexing) {
    s.build_began_ms = s.indexing ? std::min(s.build_began_ms, shard.build_began_ms) : shard.build_began_ms;
    s.build_ended_ms = 0;
  } else if (!s.indexing && shard.build_ended_ms > s.build_ended_ms) {
    s.build_began_ms = shard.build_began_ms;
    s.build_ended_ms = shard.build_ended_ms;
  }
  s.indexing |= shard.indexing;
  s.build_pending |= shard.build_pending;
  s.degraded |= shard.degraded;
  s.touched_ms = std::max(s.touched_ms, shard.touched_ms);
}

/// A client would see CORRUPT_DATA as an internal error.
failure explained(const failure& why) {
  if (why.code != ec::corrupt_data) return why;
  failure told(ec::tenant_unavailable, "A requested point is damaged on disk; GET /collections/{name}/lost_points lists those to overwrite or delete");
  told.log_text = why.log_text;
  return told;
}

bool marked_has_ended(std::string_view value, std::int64_t now_ms) {
  lost_vector_marks::remove(value);
  return has_ended(value, now_ms);
}

/// What a shard's cell knows of its rows, builds and changes.
void look_at(const view_cell& cell, collection_summary& shard) {
  shard.indexing = cell.indexing;
  shard.degraded = cell.degraded;
  shard.build_began_ms = cell.build_began_ms;
  shard.build_ended_ms = cell.build_ended_ms;
  shard.build_errors = cell.build_errors;
  shard.touched_ms = std::max(shard.build_ended_ms, cell.changed_ms.load());
  const auto view = cell.view();
  if (!view) return;
  shard.index_bytes = view->memory().index;
  for (const auto& part : view->parts()) {
    shard.awake_points += part.live;
    if (part.rows->is_sealed() && !part.outdated) shard.sealed_points += part.live;
  }
}
}  // namespace

result<collection_summary> collection_reader::summary() const {
  if (line_) return gather_summary();
  collection_summary s;
  s.record = *record_;
  s.degraded = value_sharing::has_lost_vectors(*kv_, record_->owner, record_->id);
  std::string bytes;
  const auto held = held_snapshot_of(*kv_, record_->owner, record_->id);
  for (std::uint32_t i = 0; i < record_->config.shard_count; ++i) {
    collection_summary shard;
    auto found = kv_->get(kv_family::points, keys_.counters(record_->id, shard_id(i)), bytes, held.get());
    if (!found) return found.error();
    const auto counters = *found ? decode_counters(bytes) : shard_counters{};
    if (!counters) return counters.error();
    shard.counters = *counters;
    if (counters->expiring != 0 && !record_->spread) {
      const auto ended = count_ended(shard_id(i));
      if (!ended) return ended.error();
      shard.counters.points -= std::min(*ended, counters->points);
    }
    if (i < cells_.size() && cells_[i]) {
      look_at(*cells_[i], shard);
    } else if (node_ && !record_->spread && !record_->offloaded()) {
      const auto waiting = rows_awaiting_build(*node_, *record_, shard_id(i), *counters);
      if (!waiting) return waiting.error();
      if (*waiting > 0) {
        shard.indexing = shard.build_pending = true;
        shard.awake_points = counters->points;
        shard.sealed_points = counters->points - *waiting;
      }
    }
    add(shard, s);
  }
  if (record_->config.shard_count == 1) {
    // It may have been spread since its record was read; then these were the counters of one shard among several.
    auto found = kv_->get(kv_family::points, keys_.counters(record_->id, shard_id(1)), bytes);
    if (found && *found) found = kv_->get(kv_family::meta, keys_.collection_record(record_->id), bytes);
    if (!found) return found.error();
    if (*found) {
      auto now = decode_collection(bytes);
      if (!now) return now.error();
      const auto whole = now->config.shard_count == 1 ? result<collection_summary>(s) : collection_reader(std::make_shared<const collection_record>(*now), *kv_, *time_, {}).summary();
      if (!whole) return whole.error();
      s.counters = whole->counters;
      s.shard_points = whole->shard_points;
    }
  }
  // A collection that never held a point was last changed in the catalog.
  if (s.touched_ms > 0 || s.counters.last_seq == seq_no()) s.touched_ms = std::max(s.touched_ms, record_->updated_ms);
  return s;
}

result<std::string> collection_reader::answer_summary() const {
  const auto s = summary();
  if (!s) return s.error();
  std::string out;
  byte_writer w(out);
  w.text(encode_counters(s->counters));
  for (const auto n : summed) w.varint((*s).*n);
  for (const auto ms : {s->build_began_ms, s->build_ended_ms, s->touched_ms}) w.fixed(ms);
  for (const bool is : {s->indexing, s->degraded}) w.varint(is);
  const auto parents = sample_parents(*kv_, keys_, record_->id);
  if (!parents) return parents.error();
  write_sample(w, *parents);
  return out;
}

result<collection_summary> collection_reader::gather_summary() const {
  const auto answers = line_->ask_all(shard_topic::summary, "");
  if (!answers) return answers.error();
  collection_summary s;
  s.record = *record_;
  std::vector<parent_sample> parents;
  for (const auto& one : *answers) {
    byte_reader r(one);
    const auto counters = decode_counters(r.text());
    collection_summary shard;
    for (const auto n : summed) shard.*n = r.varint();
    for (auto* ms : {&shard.build_began_ms, &shard.build_ended_ms, &shard.touched_ms}) *ms = r.fixed<std::int64_t>();
    for (bool* is : {&shard.indexing, &shard.degraded}) *is = r.varint() != 0;
    parents.push_back(read_sample(r));
    if (!counters || !r.done()) return failure(ec::corrupt_data);
    shard.counters = *counters;
    add(shard, s);
  }
  s.counters.documents -= std::min(s.counters.documents, parents_counted_again(parents));
  return s;
}

std::string collection_reader::key_of(const std::string& id) const {
  return keys_.point(record_->id, shard_of(id, record_->config.shard_count), id);
}

result<std::optional<point_record>> collection_reader::unless_ended(const std::string& id, const collection_store::value& bytes) const {
  if (!bytes) return std::optional<point_record>{};
  auto record = decode_marked_point(id, *bytes);
  if (!record) return record.error();
  if (record->data.expired(time_->unix_ms())) return std::optional<point_record>{};
  return std::optional<point_record>(std::move(*record));
}

result<std::optional<point_record>> collection_reader::get(const std::string& id) const {
  const auto bytes = store().get(key_of(id));
  return bytes ? unless_ended(id, *bytes) : explained(bytes.error());
}

/// The present, or the moment before the staged write that the collection of `key` is in the middle of.
static held_snapshots::snapshot whole_snapshot(const kv_store& kv, const tenant_id& owner, std::string_view key) {
  for (const auto& holds = *kv.held();;) {
    const auto version = holds.version();
    if (auto held = holds.find(key)) return held;
    if (auto now = kv.snapshot(owner); holds.version() == version) return now;
  }
}

result<void> collection_reader::get_each(std::span<const std::string> ids, const point_taker& take, bool needs_vectors) const {
  const std::size_t at_once = line_ ? collection_store::keys_at_once : 1;
  // One moment for all, or a write between two of them would show in part.
  const auto moment = ids.size() > 1 && !line_ ? whole_snapshot(*kv_, record_->owner, key_of(ids.front())) : nullptr;
  const collection_store from(*kv_, moment.get(), *record_, line_);
  std::vector<std::string> keys;
  for (; !ids.empty(); ids = ids.subspan(keys.size())) {
    keys.clear();
    for (const auto& id : ids.first(std::min(at_once, ids.size()))) keys.push_back(key_of(id));
    const auto values = from.marking_lost(!needs_vectors).get(keys);
    if (!values) return explained(values.error());
    for (std::size_t i = 0; i < keys.size(); ++i) {
      auto found = unless_ended(ids[i], (*values)[i]);
      const auto go_on = found ? take(ids[i], *found) : found.error();
      if (!go_on) return go_on.error();
      if (!*go_on) return {};
    }
  }
  return {};
}

result<std::vector<point_record>> collection_reader::chunks(const std::string& id, bool needs_vectors) const {
  std::vector<point_record> found;
  result<void> decoded;
  bool is_text = false;
  std::size_t bytes = 0;
  const auto now_ms = time_->unix_ms();
  const auto scanned = store().marking_lost(!needs_vectors).scan(kv_family::points, key_of(id + "#0"), key_of(id + "#:"), [&](std::string_view key, std::string_view value) {
    const auto chunk_id = tenant_keyspace::rest(key);
    if (chunk_id.find_first_not_of("0123456789", id.size() + 1) != chunk_id.npos || marked_has_ended(value, now_ms)) return true;
    auto record = decode_marked_point(chunk_id, value);
    if ((bytes += value.size()) > 2 * limits::log_entry_bytes_max)
      record = failure(ec::payload_too_large, "The chunks of '" + id + "' exceed 512 MiB; use a filter on parent_id");
    if (!record) {
      decoded = record.error();
      return false;
    }
    if (!is_text)
      if (const auto parent = parent_id(record->data.payload)) is_text = *parent == id;
    found.push_back(std::move(*record));
    return true;
  });
  if (!scanned) return explained(scanned.error());
  if (!decoded) return decoded.error();
  if (!is_text) found.clear();
  // Keys are in byte order, where 10 comes before 2.
  std::ranges::stable_sort(found, {}, [](const point_record& chunk) { return chunk.data.id.str().size(); });
  sort_by_chunk_index(found);
  return found;
}

result<chunks_by_text> collection_reader::chunk_ids(std::span<const std::string> ids) const {
  std::vector<std::string> keys;
  for (const auto& id : ids) keys.push_back(parent_key(keys_, record_->id, record_->spread.has_value(), shard_of(id, record_->config.shard_count), id));
  const auto counts = store().get(keys);
  if (!counts) return counts.error();
  chunks_by_text texts;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (!(*counts)[i] || !texts.try_emplace(ids[i]).second) continue;
    const auto found = chunks(ids[i], false);
    if (!found) return found.error();
    for (const auto& chunk : *found) texts[ids[i]].push_back(chunk.data.id.str());
  }
  std::erase_if(texts, [](const auto& text) { return text.second.empty(); });
  return texts;
}

/// The least ids that the shards have offered, up to a number of points and of bytes.
struct collection_reader::id_window {
  std::size_t limit;
  std::size_t bytes_max;
  std::map<std::string, std::string> points = {};  ///< stored values by id
  std::size_t bytes = 0;
  std::string first_outside = {};  ///< "": everything has fit

  /// False: no greater id can enter.
  bool offer(std::string_view id, std::string_view value) {
    if (!first_outside.empty() && id >= first_outside) return false;
    points.emplace_hint(points.end(), id, value);
    bytes += value.size();
    while (points.size() > limit || (points.size() > 1 && bytes - points.rbegin()->second.size() >= bytes_max)) {
      const auto last = std::prev(points.end());
      first_outside = last->first;
      bytes -= last->second.size();
      points.erase(last);
    }
    return id != first_outside;
  }
};

result<void> collection_reader::scan_shards(const std::string& after, kv_store::visitor visit) const {
  const auto now_ms = time_->unix_ms();
  for (std::uint32_t i = 0; i < record_->config.shard_count; ++i) {
    auto [begin, end] = keys_.range(record_->id, shard_id(i), 'P');
    if (!after.empty()) begin = keys_.point(record_->id, shard_id(i), after + '\0');
    const auto scanned = store().marking_lost().scan(kv_family::points, begin, end, [&](std::string_view key, std::string_view value) {
      return marked_has_ended(value, now_ms) || visit(tenant_keyspace::rest(key), value);
    });
    if (!scanned) return scanned.error();
  }
  return {};
}

result<std::string> collection_reader::cursor_at(std::size_t offset) const {
  constexpr std::size_t ids_per_step = 16'384;
  std::string cursor;
  if (offset > 0 && record_->config.shard_count == 1) {
    const auto scanned = scan_shards("", [&](std::string_view id, std::string_view) {
      cursor = id;
      return --offset > 0;
    });
    if (!scanned) return scanned.error();
    return cursor;
  }
  while (offset > 0) {
    id_window skipped{std::min(offset, ids_per_step), std::numeric_limits<std::size_t>::max()};
    const auto scanned = scan_shards(cursor, [&](std::string_view id, std::string_view) { return skipped.offer(id, ""); });
    if (!scanned) return scanned.error();
    if (skipped.points.empty()) break;
    cursor = skipped.points.rbegin()->first;
    offset -= skipped.points.size();
  }
  return cursor;
}

result<point_page> collection_reader::list(std::size_t limit, std::size_t offset, std::string_view after, std::size_t bytes_max) const {
  point_page page;
  auto counted = summary();
  if (!counted) return counted.error();
  page.total = counted->counters.points;
  const auto cursor = after.empty() ? cursor_at(offset) : result<std::string>(std::string(after));
  if (!cursor) return cursor.error();
  id_window window{limit, bytes_max};
  const auto scanned = scan_shards(*cursor, [&](std::string_view id, std::string_view value) { return window.offer(id, value); });
  if (!scanned) return scanned.error();
  for (auto at = window.points.begin(); at != window.points.end(); at = window.points.erase(at)) {
    auto record = decode_marked_point(at->first, at->second);
    if (!record) return record.error();
    page.lost += at->second.starts_with(lost_vector_marks::mark);
    page.points.push_back(std::move(*record));
  }
  if (!window.first_outside.empty() && !page.points.empty()) page.next_cursor = page.points.back().data.id.str();
  return page;
}

result<lost_page> collection_reader::lost_points(const std::string& after, std::size_t limit) const {
  return find_lost_points(store(), *record_, time_->unix_ms(), after, limit);
}

result<std::vector<snapshot_record>> collection_reader::snapshots(std::vector<std::string>* incomplete) const {
  std::vector<snapshot_record> list;
  std::map<std::string, std::uint32_t> shards_with;
  for (std::uint32_t i = 0; i < record_->config.shard_count; ++i) {
    result<void> bad;
    const auto [begin, end] = keys_.range(record_->id, shard_id(i), 'z');
    // Snapshot records stand in the `meta` family under the collection's own prefix.
    auto scanned = store().scan(kv_family::meta, begin, end, [&](std::string_view key, std::string_view value) {
      auto record = decode_snapshot(tenant_keyspace::rest(key), value);
      // Only their size is left here if the collection was distributed after it was opened.
      if (record && record->id.empty()) record = failure(ec::not_ready, "The collection's shards have moved; retry");
      if (!record) {
        bad = record.error();
        return false;
      }
      ++shards_with[record->id];
      const auto same = std::find_if(list.begin(), list.end(), [&](const auto& s) { return s.id == record->id; });
      if (same == list.end()) {
        list.push_back(std::move(*record));
      } else {
        same->points += record->points;
        same->bytes += record->bytes;
      }
      return true;
    });
    if (!scanned) return scanned.error();
    if (!bad) return bad.error();
  }
  // Shards in several groups may not all have made one.
  for (const auto& [id, shards] : shards_with)
    if (incomplete && shards < record_->config.shard_count) incomplete->push_back(id);
  std::erase_if(list, [&](const auto& one) { return shards_with[one.id] < record_->config.shard_count; });
  std::sort(list.begin(), list.end(), [](const auto& a, const auto& b) {
    return std::tie(a.created_ms, a.id) < std::tie(b.created_ms, b.id);
  });
  return list;
}

}  // namespace waggle
