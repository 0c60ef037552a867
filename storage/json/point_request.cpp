#include "storage/json/point_request.hpp"

#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "base/time_slice.hpp"
#include "base/uuid.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::rest {

namespace {

std::int64_t read_any_expiry(decoder& fields) {
  // Every plausible time in seconds is below this, and would delete the point at once.
  constexpr std::uint64_t year_2001_ms = 978'307'200'000, year_9999_end_ms = 253'402'300'799'999;
  const auto given = fields.member({"expires_at"});
  if (given.missing()) return 0;
  if (std::uint64_t ms = 0; given.get_uint64(ms) && ms >= year_2001_ms && ms <= year_9999_end_ms) return static_cast<std::int64_t>(ms);
  fields.refuse("expires_at", "must be a time between the years 2001 and 9999 in Unix milliseconds; multiply seconds by 1000");
  return 0;
}

result<point> read_point_with(const json_members& json, std::size_t payload_bytes_max, std::size_t sparse_entries_max,
                              std::int64_t (*read_expires_at)(decoder&)) {
  end_slice_if_over();
  decoder d(json, "points", R"({"id": "a", "vector": [0.1, 0.2]})");
  point p;
  if (auto id = d.id({"id"}))
    p.id = std::move(*id);
  else
    p.id = point_id::trusted(new_uuid_v4(), false);
  if (auto named = read_named_vectors(json["named_vectors"], "named_vectors"))
    p.named = std::move(*named);
  else
    d.refuse(named.error());
  const aliases names{"embedding", "vector", "data"};
  if (json["named_vectors"].missing() || d.member(names).present()) p.vector = d.floats(names);
  p.payload = d.payload({"payload", "metadata"}, payload_bytes_max);
  if (const auto sparse = d.member({"sparse"}); sparse["indices"].size() > sparse_entries_max || sparse["values"].size() > sparse_entries_max)
    d.refuse("sparse", "has more than " + std::to_string(sparse_entries_max) + " entries");
  else if (sparse.present())
    p.sparse = d.sparse({"sparse"});
  p.expires_ms = read_expires_at(d);
  if (d.failed()) return d.fault();
  return p;
}

}  // namespace

std::int64_t read_expiry(decoder& fields) {
  // A retry must be read as its first attempt was, and clocks differ. Request ids are kept for half an hour by default.
  constexpr std::int64_t tolerance_ms = 3'600'000;
  const auto ms = read_any_expiry(fields);
  if (ms != 0 && ms < system_clock().unix_ms() - tolerance_ms)
    fields.refuse("expires_at", "is in the past (" + format_rfc3339(ms) + "), which would delete the point; send a later time, or delete it");
  return ms;
}

result<point> read_point(const json_members& json, std::size_t payload_bytes_max) {
  return read_point_with(json, payload_bytes_max, limits::sparse_entries_max, read_expiry);
}

result<point> read_archived_point(const json_members& json, std::size_t payload_bytes_max) {
  return read_point_with(json, payload_bytes_max, SIZE_MAX, read_any_expiry);
}

failure about_point(failure why, std::size_t index, std::size_t points) {
  if (points > 1) why.message += " (point at index " + std::to_string(index) + ")";
  return why;
}

std::size_t points_in(const json_members& root) { return (root["batch"].missing() ? root["points"] : root["batch"]["ids"]).size(); }

result<std::vector<point>> read_point_columns(json_value batch, std::size_t payload_bytes_max) {
  std::vector<point> points;
  decoder b(batch);
  const auto ids = b.array({"ids"}), vectors = b.array({"vectors"});
  const auto payloads = b.member({"payloads"});
  if (payloads.present() && !payloads.is_array()) b.refuse("batch.payloads", "must be an array");
  if (b.failed()) return b.fault();
  if (payloads.is_array() && payloads.size() != ids.size())
    return failure::validation("batch.payloads", "must have as many elements as ids");
  std::vector<json_value> id_list, payload_list;
  for (const auto id : ids.as_array()) id_list.emplace_back(id);
  if (payloads.is_array())
    for (const auto p : payloads.as_array()) payload_list.emplace_back(p);
  for (const auto v : vectors.as_array()) {
    const auto i = points.size();
    if (i >= id_list.size()) return failure::validation("batch.ids", "must have as many elements as vectors");
    point p;
    auto id = read_id(id_list[i], "batch.ids");
    if (!id) return about_point(id.error(), i, id_list.size());
    p.id = std::move(*id);
    if (auto read = read_floats(json_value(v), "batch.vectors", p.vector); !read) return about_point(read.error(), i, id_list.size());
    if (i < payload_list.size() && !payload_list[i].missing()) {
      auto text = compact_payload(payload_list[i], payload_bytes_max);
      if (!text) return about_point(text.error(), i, id_list.size());
      p.payload = std::move(*text);
    }
    points.push_back(std::move(p));
  }
  if (points.size() != id_list.size()) return failure::validation("batch.ids", "must have as many elements as vectors");
  return points;
}

}  // namespace waggle::rest
