#include "actors/tenancy/damage_monitor.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <tuple>

#include "actors/data/collection_reader.hpp"
#include "actors/data/segment_vectors.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/checksum.hpp"
#include "base/text_out.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/json/record_reader.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds monitor_interval(500);

/// Changes when the file is replaced or written; "" if it is missing.
std::string file_stamp(const std::string& file) {
  struct stat about = {};
  if (::stat(file.c_str(), &about) != 0) return "";
  return std::to_string(about.st_ino) + " " + std::to_string(about.st_size) + " " +
         std::to_string(about.st_mtim.tv_sec) + " " + std::to_string(about.st_mtim.tv_nsec);
}

void write_text_or_null(json_writer& w, std::string_view name, const std::string& text) {
  if (text.empty())
    w.key(name).null();
  else
    w.member(name, text);
}

void write_damage(json_writer& w, const damage_report& one, const kv_store& kv, group_hash hashed_groups) {
  std::optional<collection_record> record;
  if (one.tenant && one.collection) {
    if (is_annex(*one.tenant))
      record = find_distributed_collection(kv, *one.tenant, *one.collection, hashed_groups);
    else if (auto found = find_damaged_collection(kv, *one.tenant, *one.collection))
      record = std::move(*found);
  }
  w.begin_object().member("kind", to_string(one.kind));
  write_text_or_null(w, "tenant", one.tenant ? to_string(record ? record->owner : *one.tenant) : "");
  write_text_or_null(w, "collection", record ? record->config.name : "");
  write_text_or_null(w, "collection_id", one.collection ? to_string(*one.collection) : "");
  write_text_or_null(w, "file", one.file);
  w.member("detail", one.detail).member("since", format_rfc3339(one.since_ms)).end_object();
}
}  // namespace

void damage_monitor::start() {
  recall();
  had_reports_ = !saved_.empty();
  tasks_.every(monitor_interval, [this] { return step(); });
}

void damage_monitor::stop() {
  tasks_.cancel();
  const std::lock_guard lock(mutex_);
  save();
}

task_group::task damage_monitor::step() {
  const bool has_reports = !node_.kv.damage().empty();
  if (!std::exchange(had_reports_, has_reports) && !has_reports) co_return;
  auto work = [this] { review(); };
  static_cast<void>(co_await run_in(node_.rt, work_class::read, tenant_id{}, work));
}

void damage_monitor::review() {
  const std::lock_guard lock(mutex_);
  auto& damage = node_.kv.damage();
  save();
  std::set<std::string> relinking;
  for (const auto& one : damage.list()) {
    if (tasks_.cancelled()) return;
    if (is_over(one)) {
      damage.clear_if([&one](const damage_report& other) {
        return std::tie(other.kind, other.tenant, other.collection) == std::tie(one.kind, one.tenant, one.collection) &&
               (other.file == one.file || one.kind == damage_kind::lost_vectors);
      });
    } else if (const auto shard = shard_with_broken_link(one)) {
      // Once for each report, because every change postpones the shard's compaction.
      if (!relinking_.contains(*relinking.insert(one.file + std::to_string(one.since_ms)).first))
        node_.segments->note_change(*shard);
    }
  }
  relinking_ = std::move(relinking);
  std::erase_if(verifications_, [&damage](const auto& one) {
    return !damage.has(damage_kind::lost_vectors, one.first.first, one.first.second);
  });
  save();
}

bool damage_monitor::is_over(const damage_report& report) {
  if (report.tenant && report.collection) {
    const auto record = find_damaged_collection(node_.kv, *report.tenant, *report.collection);
    if (!record) return false;
    if (!*record) return true;
    if (report.kind == damage_kind::lost_vectors)
      return (*record)->spread || (*record)->offloaded() || !has_lost_points(**record);
  }
  if (report.file.empty() || shard_with_broken_link(report) || !file_stamp(report.file).empty()) return false;
  if (report.kind != damage_kind::store) return report.kind == damage_kind::corrupt_file;
  // A database's file may have been reported because it is missing.
  const auto seen = stamps_.find(report.file);
  return seen != stamps_.end() && !seen->second.empty();
}

/// True until one pass over the collection has found none. While a known one stays lost, that costs one read.
bool damage_monitor::has_lost_points(const collection_record& of) {
  auto& state = verifications_[{of.owner, of.id}];
  if (!state.witness.empty() &&
      is_point_lost(node_.kv, of, shard_of(state.witness, of.config.shard_count), state.witness))
    return true;
  const auto page = find_lost_points(collection_store(node_.kv, nullptr, of), of, 0, state.after, 1);
  if (!page) return true;
  if (!page->ids.empty())
    state = {page->ids.front(), page->ids.front(), false};
  else if (!page->verified_to.empty())
    state = {"", page->verified_to, state.from_start};
  else
    return !std::exchange(state, verification()).from_start;
  return true;
}

/// A line is a checksum and a report. Without a sync: the next read or scrub finds again what a crash loses.
void damage_monitor::save() {
  std::string text;
  std::map<std::string, std::string> stamps;
  for (const auto& one : node_.kv.damage().list()) {
    if (one.kind == damage_kind::quarantined || shard_with_broken_link(one)) continue;  // the start finds those
    const auto seen = stamps_.find(one.file);
    const auto& stamp = stamps[one.file] = seen == stamps_.end() ? file_stamp(one.file) : seen->second;
    std::string line;
    json_writer w(line);
    w.begin_object().member("kind", to_string(one.kind)).member("file", one.file).member("stamp", stamp);
    if (one.tenant) w.member("tenant", to_string(*one.tenant));
    if (one.collection) w.member("collection", one.collection->value);
    w.member("detail", one.detail).member("since_ms", one.since_ms).end_object();
    text.append(std::to_string(crc32c(line))).append(" ").append(line).append("\n");
  }
  stamps_ = std::move(stamps);
  if (text == saved_) return;
  std::error_code failed;
  const auto part = saved_file().concat(".part");
  if (text.empty())
    std::filesystem::remove(saved_file(), failed);
  else if (std::ofstream(part) << text << std::flush)
    std::filesystem::rename(part, saved_file(), failed);
  else
    return;
  if (!failed) saved_ = std::move(text);
}

void damage_monitor::recall() {
  std::ifstream in(saved_file());
  for (std::string line; std::getline(in, line);) {
    saved_.append(line).append("\n");
    const auto json = line.substr(line.find(' ') + 1);
    if (!line.starts_with(std::to_string(crc32c(json)) + " ")) continue;
    record_reader r(json);
    const auto* kind =
        std::ranges::find(damage_kinds, r.text("kind"), [](damage_kind one) { return std::string(to_string(one)); });
    if (kind == damage_kinds.end()) continue;
    damage_report one{*kind,          r.tenant_or_none("tenant"), {},
                      r.text("file"), r.text("detail"),           r.number<std::int64_t>("since_ms")};
    if (const auto id = r.number_or_none<std::uint64_t>("collection")) one.collection = collection_id(*id);
    const auto stamp = r.text("stamp");
    if (!r.ok()) continue;
    // A tenant's database that is still unusable reports itself when it is opened.
    if (one.kind == damage_kind::store && one.tenant) static_cast<void>(node_.kv.snapshot(*one.tenant));
    std::error_code unknown;
    if (one.kind == damage_kind::lost_vectors ||
        (std::filesystem::is_regular_file(one.file, unknown) && stamp == file_stamp(one.file)))
      node_.kv.damage().report(std::move(one));
  }
}

boost::asio::awaitable<result<std::string>> damage_monitor::describe() const {
  auto write = [this]() -> result<std::string> {
    constexpr std::size_t shown_max = 200;
    const auto all = node_.kv.damage().list();
    std::string out;
    json_writer w(out);
    w.begin_object().key("stalled_groups").begin_array();
    for (const auto& group : groups_)
      if (group.status->stalled()) w.value(group.id.value);
    w.end_array().member("total", all.size()).key("damage").begin_array();
    for (std::size_t i = 0; i < std::min(all.size(), shown_max); ++i)
      write_damage(w, all[i], node_.kv, groups_.hashed());
    w.end_array().end_object();
    return out;
  };
  co_return co_await run_in(node_.rt, work_class::read, tenant_id{}, write);
}

}  // namespace waggle
