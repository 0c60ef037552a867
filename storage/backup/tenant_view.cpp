#include "storage/backup/tenant_view.hpp"

#include <algorithm>
#include <thread>

#include "base/text_out.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/history_reader.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_vector_marks.hpp"
#include "storage/kv/offload_source.hpp"

namespace waggle {
namespace {
constexpr std::size_t pages_bytes = 1u << 20;  ///< of all shards together, about

/// They are there until somebody deletes them.
result<std::uint64_t> count_ended(const collection_store& store, const collection_record& of, shard_id shard, const tenant_view& view) {
  std::uint64_t ended = 0;
  const auto [begin, end] = view.keys().range(of.id, shard, 'X');
  const auto scanned = store.scan(
      kv_family::points, begin, end,
      [&](std::string_view key, std::string_view) {
        if (!has_lapsed(static_cast<std::int64_t>(tenant_keyspace::read_be64(tenant_keyspace::rest(key))), view.now_ms())) return false;
        ++ended;
        return true;
      });
  if (!scanned) return scanned.error();
  return ended;
}

result<void> count_points(const tenant_view& view, viewed_collection& one) {
  auto at_home = one.record;
  at_home.spread.reset();
  const collection_store store(view.kv(), view.snapshot(), one.line ? one.record : at_home, one.line);
  one.points = one.bytes = 0;
  for (std::uint32_t s = 0; s < one.record.config.shard_count; ++s) {
    const auto bytes = store.get(view.keys().counters(one.record.id, shard_id(s)));
    if (!bytes) return bytes.error();
    const auto counters = *bytes ? decode_counters(**bytes) : result<shard_counters>(shard_counters{});
    if (!counters) return counters.error();
    const auto ended = counters->expiring == 0 ? result<std::uint64_t>(0) : count_ended(store, one.record, shard_id(s), view);
    if (!ended) return ended.error();
    one.points += counters->points - std::min(*ended, counters->points);
    one.bytes += counters->bytes;
  }
  return {};
}
}  // namespace

failure unreadable(std::string_view collection, const failure& why) {
  if (why.code == ec::not_ready || why.code == ec::no_quorum || why.code == ec::shutting_down) return why;  // of another node
  failure named(info(why.code).name == info(ec::internal_error).name ? why.code : ec::corrupt_data);
  named.message = "Collection '" + std::string(collection) + "' can't be read";
  json_writer(named.details).begin_object().member("collection", collection).end_object();
  named.log_text = named.message + ": " + (why.log_text.empty() ? why.message : why.log_text);
  if (why.code == ec::corrupt_data) named.message += ": its data is damaged on disk";
  if (why.code == ec::tenant_unavailable) named.message += ". " + why.message;
  return named;
}

result<tenant_view> tenant_view::take(const kv_store& kv, const tenant_context& who, std::int64_t now_ms, std::shared_ptr<const kv_snapshot> at) {
  tenant_view view;
  const auto& owner = view.keys_.emplace(who).owner();
  view.kv_ = &kv;
  view.now_ms_ = now_ms;
  if (kv.offloads() != nullptr) view.objects_held_ = kv.offloads()->hold(owner);
  view.snapshot_ = at ? std::move(at) : kv.snapshot(owner);
  if (!view.snapshot_) {
    if (kv.quarantined(owner)) return failure(ec::tenant_unavailable);
    return view;
  }
  const write_overlay store(kv, view.snapshot());
  // The tenant's own position: the log's would tell how much others write.
  const auto account = load_account(store, owner);
  if (!account) return account.error();
  if (*account) view.lsn_ = (*account)->now.position;
  auto records = collections_of(store, view.keys());
  if (!records) return records.error();
  for (auto& record : *records) {
    auto& one = view.collections_.emplace_back();
    one.record = std::move(record);
    if (const auto counted = count_points(view, one); !counted)
      return unreadable(one.record.config.name, counted.error());
  }
  view.sort();
  return view;
}

result<tenant_view> tenant_view::take_between_writes(const kv_store& kv, const tenant_context& who, std::int64_t now_ms) {
  constexpr int tries_max = 1000;
  constexpr std::chrono::milliseconds pause(10);
  const auto writing = [](const viewed_collection& one) { return one.record.writing(); };
  for (int tries = 1;; ++tries) {
    auto view = take(kv, who, now_ms);
    if (!view || tries == tries_max || std::ranges::none_of(view->collections(), writing)) return view;
    std::this_thread::sleep_for(pause);
  }
}

result<tenant_view> tenant_view::take_past(const kv_store& kv, const tenant_context& who, std::int64_t now_ms, std::uint64_t lsn) {
  tenant_view view;
  const auto& owner = view.keys_.emplace(who).owner();
  view.kv_ = &kv;
  view.now_ms_ = now_ms;
  view.lsn_ = lsn;
  if (kv.offloads() != nullptr) view.objects_held_ = kv.offloads()->hold(owner);
  view.snapshot_ = kv.snapshot(owner);
  if (!view.snapshot_) return failure(ec::tenant_unavailable);
  const auto past = history_reader::open(kv, view.snapshot(), owner);
  if (!past) return past.error();
  if (!past->reaches(lsn)) return failure::validation("lsn", "is outside the range available for point-in-time recovery");
  auto all = past->collections(lsn);
  if (!all) return all.error();
  for (auto& was : *all) {
    auto& one = view.collections_.emplace_back();
    one.record = std::move(was.record);
    one.last = std::move(was.last);
    if (const auto counted = count_points(view, one); !counted)
      return unreadable(one.record.config.name, counted.error());
  }
  view.sort();
  return view;
}

bool tenant_view::has_spread() const {
  return std::ranges::any_of(collections_, [](const viewed_collection& one) { return one.record.spread.has_value(); });
}

result<void> tenant_view::pin(const std::function<result<std::shared_ptr<const shard_line>>(const collection_record&)>& how) {
  for (auto& one : collections_) {
    if (one.record.restoring()) return failure(ec::not_ready, failure_reason::snapshot_task_running);
    if (!one.record.spread) continue;
    auto line = how(one.record);
    // It was deleted just now, or is lost: the next view knows.
    if (!line) return line.error().code == ec::collection_not_found ? failure(ec::not_ready, "A shard of '" + one.record.config.name + "' was deleted or is unavailable; retry") : line.error();
    one.line = std::move(*line);
    if (const auto counted = count_points(*this, one); !counted) return unreadable(one.record.config.name, counted.error());
  }
  return {};
}

collection_store tenant_view::store_of(const collection_record& of) const {
  const auto one = std::ranges::find(collections_, of.id, [](const viewed_collection& c) { return c.record.id; });
  if (one == collections_.end()) return {*kv_, snapshot(), of};
  return collection_store(*kv_, snapshot(), of, one->line).marking_lost(one->lost != 0);
}

result<void> tenant_view::skip_lost(collection_id collection, const std::atomic<bool>& stop) {
  constexpr std::size_t page_ids = 10'000;
  auto& one = *std::ranges::find(collections_, collection, [](const viewed_collection& c) { return c.record.id; });
  for (std::string after; !stop;) {
    const auto page = find_lost_points(store_of(one.record), one.record, now_ms_, after, page_ids);
    if (!page) return unreadable(one.record.config.name, page.error());
    one.lost += page->ids.size();
    one.points -= page->ids.size();
    after = page->verified_to;
    if (after.empty()) return {};
  }
  return failure(ec::shutting_down);
}

void tenant_view::sort() {
  std::ranges::sort(collections_, {}, [](const viewed_collection& one) -> const std::string& { return one.record.config.name; });
}

point_cursor::point_cursor(collection_store store, const tenant_keyspace& keys, const collection_record& of, std::int64_t now_ms)
    : store_(std::move(store)), keys_(keys), collection_(of.id), now_ms_(now_ms), page_bytes_(pages_bytes / of.config.shard_count) {
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) lanes_.emplace_back().shard = shard_id(s);
}

point_cursor::point_cursor(const tenant_view& view, const viewed_collection& of) : point_cursor(view, of.record) {
  if (of.last.empty()) return;
  for (std::uint32_t s = 0; s < of.record.config.shard_count; ++s) {
    lanes_[s].last = of.last[s];
    auto gone = lanes_[s];
    gone.kind = 'O';
    lanes_.push_back(std::move(gone));
  }
}

result<const point*> point_cursor::next() {
  if (taken_) ++taken_->at;
  taken_ = nullptr;
  for (auto& one : lanes_) {
    if (one.at == one.page.size() && !one.ended)
      if (auto filled = fill(one); !filled) return filled.error();
    if (one.at == one.page.size()) continue;
    if (!taken_ || one.page[one.at].id < taken_->page[taken_->at].id) taken_ = &one;
  }
  return taken_ ? &taken_->page[taken_->at] : nullptr;
}

result<std::optional<point>> point_cursor::read(const lane& one, std::string_view key, std::string_view value) const {
  const bool lost = lost_vector_marks::remove(value);
  if (lost && lanes_.back().kind != 'O') return std::optional<point>();
  auto id = tenant_keyspace::rest(key);
  if (one.kind == 'O') {
    constexpr std::size_t version_bytes = 8;
    if (id.size() <= version_bytes) return failure(ec::corrupt_data);
    const auto until = tenant_keyspace::read_be64(id.substr(id.size() - version_bytes));
    if (until <= one.last.value) return std::optional<point>();
    id.remove_suffix(version_bytes + 1);
  }
  auto record = decode_point(id, value);
  if (!record) return record.error();
  if (record->seq > one.last || has_lapsed(record->data.expires_ms, now_ms_)) return std::optional<point>();
  if (lost) return failure(ec::tenant_unavailable, "The vectors that point '" + std::string(id) + "' had then were lost to damage on disk; choose another time");
  return std::optional(std::move(record->data));
}

result<void> point_cursor::fill(lane& one) {
  auto [begin, end] = keys_.range(collection_, one.shard, one.kind);
  if (!one.behind.empty()) begin = one.behind;
  one.page.clear();
  one.at = 0;
  std::size_t bytes = 0;
  result<void> bad;
  // For a point in time, only the versions of that moment must be sound.
  const auto scanned = (lanes_.back().kind == 'O' ? store_.marking_lost() : store_).scan(
      kv_family::points, begin, end,
      [&](std::string_view key, std::string_view value) {
        if (stop_ && *stop_) {
          bad = failure(ec::shutting_down);
          return false;
        }
        auto shown = read(one, key, value);
        if (!shown) {
          bad = shown.error();
          return false;
        }
        if (!*shown) return true;
        bytes += logical_bytes(**shown);
        one.page.push_back(std::move(**shown));
        one.behind.assign(key).push_back('\0');
        return bytes < page_bytes_;
      },
      page_bytes_ + page_bytes_ / 4);
  if (!scanned) return scanned;
  one.ended = bytes < page_bytes_;
  return bad;
}

}  // namespace waggle
