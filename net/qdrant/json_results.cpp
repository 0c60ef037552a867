#include "net/qdrant/json_results.hpp"

#include "base/work_limit.hpp"
#include "net/qdrant/envelope.hpp"

namespace waggle::qdrant {
namespace {

void append_hits(std::string& out, const scored_points& points, const point_form& form) {
  out += '[';
  for (const auto& one : points) {
    work_limit::check();
    out += std::string_view(R"(,{"id":)").substr(&one == points.data() ? 1 : 0);
    json_writer w(out);
    write_id(w, one.row.id, one.row.integer_id);
    append_number(out.append(R"(,"version":)"), one.row.seq.value);
    append_number(out.append(R"(,"score":)"), one.score);
    write_parts(w, one.row, form.vectors, form.show);
    if (one.order_value) w.member_raw("order_value", *one.order_value);
    out += '}';
  }
  out += ']';
}

}  // namespace

result<std::string> json_results::hits(const scored_points& points, const point_form& form) {
  std::string out;
  out.reserve(expected_bytes(points, form.show));
  if (form_ == query_form::query) out += R"({"points":)";
  append_hits(out, points, form);
  if (form_ == query_form::query) out += '}';
  return out;
}

std::string json_results::batch(std::span<const std::string> lists_of_hits) {
  std::string out;
  json_writer w(out);
  w.begin_array();
  for (const auto& one : lists_of_hits) w.raw(one);
  w.end_array();
  return out;
}

result<std::string> json_results::lookup(const row_fields& row, const point_form& form) {
  std::string out;
  if (const auto added = add_record(out, row, form, std::nullopt); !added) return added.error();
  return out;
}

result<std::string> json_results::groups(const std::vector<point_group>& found, const point_form& form) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("groups").begin_array();
  for (const auto& group : found) {
    w.begin_object().member_raw("id", group.id);
    append_hits(out.append(R"(,"hits":)"), group.hits, form);
    if (!group.lookup.empty()) w.member_raw("lookup", group.lookup);
    w.end_object();
  }
  w.end_array().end_object();
  return out;
}

result<std::size_t> json_results::add_record(std::string& list, const row_fields& row, const point_form& form,
                                             const std::optional<std::string>& order_value) {
  if (!list.empty()) list += ',';
  json_writer w(list);
  write_id(w.begin_object().key("id"), row.id, row.integer_id);
  write_parts(w, row, form.vectors, form.show);
  if (order_value) w.member_raw("order_value", *order_value);
  w.end_object();
  return list.size();
}

std::string json_results::records(std::string list) { return '[' + std::move(list) + ']'; }

std::string json_results::page(std::string list, const row_fields* next) {
  json_writer w(list.insert(0, R"({"points":[)").append(R"(],"next_page_offset":)"));
  if (next != nullptr)
    write_id(w, next->id, next->integer_id);
  else
    w.null();
  w.end_object();
  return list;
}

std::string json_results::count(std::size_t points) { return R"({"count":)" + std::to_string(points) + '}'; }

result<std::string> json_results::facet(const std::vector<facet_count>& values) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("hits").begin_array();
  for (const auto& one : values)
    w.begin_object().member_raw("value", one.value).member("count", one.points).end_object();
  w.end_array().end_object();
  return out;
}

http_response json_results::respond(const http_request& request, std::string whole) {
  return enveloped(request, whole);
}

}  // namespace waggle::qdrant
