#include "storage/backup/archive_writer.hpp"

#include "storage/apply/records.hpp"
#include "storage/backup/canonical_json.hpp"
#include "storage/backup/collection_settings.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle {
namespace {
constexpr std::size_t piece_bytes = 256 * 1024;

/// Members that say nothing are left out; an id is a string to every reader, and what kind it had is beside it.
void append_stored(std::string& out, const point& p) {
  json_writer w(out);
  w.begin_object().member("id", p.id.str());
  if (p.id.integer()) w.member("integer_id", true);
  w.key("data").value(std::span<const float>(p.vector));
  if (!p.sparse.empty()) {
    w.key("sparse").begin_object().key("indices").begin_array();
    for (const auto index : p.sparse.indices) w.value(index);
    w.end_array().key("values").value(std::span<const float>(p.sparse.values)).end_object();
  }
  rest::write_named_vectors(w, point_vectors(p), nullptr);
  if (!p.payload.empty()) w.member_raw("payload", p.payload);
  if (p.expires_ms > 0) w.member("expires_at", p.expires_ms);
  if (is_staged(p.expires_ms)) w.member("stage", -p.expires_ms);
  w.end_object();
}

/// Everything before the points.
std::string head_json(const viewed_collection& of, const std::string& sha256) {
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_collection_settings(w, of.record, of.points, sha256);
  w.key("vectors").begin_array();
  return out;
}

result<void> write_collection(const tenant_view& view, const viewed_collection& of, packed_output& out, const work_watch& watch) {
  const auto& name = of.record.config.name;
  point_cursor all(view, of.record);
  const auto content = hash_content(all, watch);
  if (!content) return content.error().code == ec::shutting_down ? content.error() : unreadable(name, content.error());
  if (content->first != of.points) return unreadable(name, failure(ec::corrupt_data, "it has another number of points than its counters say"));
  std::string text = head_json(of, content->second);
  point_cursor points(view, of.record);
  for (std::uint64_t written = 0, told = 0, bytes = 0;; ++written) {
    const auto p = points.next();
    if (!p) return unreadable(name, p.error());
    if (text.size() >= piece_bytes || !*p) {
      if (watch.stopped()) return failure(ec::shutting_down);
      if (auto put = out.write(text); !put) return put;
      text.clear();
      watch.did(written - told, bytes);
      told = written;
      bytes = 0;
    }
    if (!*p) break;
    if (written > 0) text += ',';
    append_stored(text, **p);
    watch.give_way();
    bytes += logical_bytes(**p);
  }
  return out.write("]}");
}

}  // namespace

void content_digest::add(const point& p) {
  text_ = points_++ == 0 ? "[{\"data\":" : ",{\"data\":";
  append_canonical(text_, std::span<const float>(p.vector));
  if (p.expires_ms > 0) text_.append(",\"expires_at\":").append(std::to_string(p.expires_ms));
  text_ += ",\"id\":";
  append_canonical(text_, p.id.str());
  if (p.id.integer()) text_ += ",\"integer_id\":true";
  if (!p.named.empty()) {
    std::string named;
    json_writer w(named);
    rest::write_named_vectors(w.begin_object(), point_vectors(p), nullptr);
    w.end_object();
    text_ += ",\"named_vectors\":";
    if (const auto json = parser_.parse(named)) append_canonical(text_, (*json)["named_vectors"]);
  }
  if (!p.payload.empty()) {
    text_ += ",\"payload\":";
    // Stored payloads are JSON; what is not would only make another hash.
    if (const auto payload = parser_.parse(p.payload)) append_canonical(text_, *payload);
  }
  if (!p.sparse.empty()) {
    text_ += ",\"sparse\":{\"indices\":[";
    for (const auto index : p.sparse.indices) text_.append(std::to_string(index)).push_back(',');
    text_.back() = ']';
    text_ += ",\"values\":";
    append_canonical(text_, std::span<const float>(p.sparse.values));
    text_ += '}';
  }
  if (is_staged(p.expires_ms)) text_.append(",\"stage\":").append(std::to_string(-p.expires_ms));
  text_ += '}';
  hash_.add(text_);
}

std::string content_digest::take_hex() {
  hash_.add(points_ == 0 ? "[]" : "]");
  points_ = 0;
  return hash_.take_hex();
}

result<std::pair<std::uint64_t, std::string>> hash_content(point_cursor& points, const work_watch& watch) {
  content_digest hash;
  std::uint64_t told = 0, bytes = 0;
  while (true) {
    const auto p = points.next();
    if (!p) return p.error();
    if (*p) {
      hash.add(**p);
      watch.give_way();
      bytes += logical_bytes(**p);
      if (bytes < piece_bytes) continue;
    }
    watch.did(hash.points() - told, bytes);
    if (watch.stopped()) return failure(ec::shutting_down);
    if (!*p) break;
    told = hash.points();
    bytes = 0;
  }
  const auto counted = hash.points();
  return std::pair(counted, hash.take_hex());
}

result<void> write_archive(const tenant_view& view, const std::vector<const viewed_collection*>& what, const backup_record& about,
                           packed_output& out, const work_watch& watch) {
  std::string head = "{\"info\":";
  json_writer w(head);
  auto in_file = about;
  if (std::ranges::any_of(what, [](const auto* one) { return one->record.config.has_new_vector_kinds(); })) in_file.file_version = backup_record::format_version_with_vectors;
  if (std::ranges::any_of(what, [](const auto* one) { return one->record.schema()->stages_documents(); })) in_file.file_version = backup_record::format_version_with_documents;
  write_backup(w, in_file);
  if (auto written = out.write(head += ",\"collections\":["); !written) return written;
  for (const auto* one : what) {
    if (one != what.front())
      if (auto written = out.write(","); !written) return written;
    if (auto written = write_collection(view, *one, out, watch); !written) return written;
  }
  return out.write("]}");
}

}  // namespace waggle
