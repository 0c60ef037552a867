#include "tools/wagglectl/graph/graph_batch.hpp"

#include <fmt/core.h>

#include <charconv>
#include <utility>

#include "base/text_out.hpp"
#include "tools/wagglectl/graph/graph_export.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
/// Always quoted, so that no name of a column is read as Cypher.
std::string back_quoted(std::string_view name) {
  std::string quoted = "`";
  for (const char c : name) quoted.append(c == '`' ? 2 : 1, c);
  return quoted + '`';
}
}  // namespace

std::string ingest_item(const graph_record& record) {
  std::string item;
  json_writer w(item);
  w.begin_object();
  if (record.kind == entity_kind::relationship) {
    w.member_raw("src", record.start).member_raw("dst", record.end).member("type", record.type);
  } else {
    if (!record.id.empty()) w.member_raw("id", record.id);
    w.member("labels", record.labels);
  }
  w.member_raw("properties", "{" + record.properties + "}").end_object();
  return item;
}

graph_batch::graph_batch(entity_kind kind, std::string policy, const declared_types& temporal)
    : kind_(kind), policy_(std::move(policy)) {
  for (const auto& [name, type] : temporal) {
    const auto key = back_quoted(name);
    if (type.kind == value_kind::tagged) {
      conversions_ += fmt::format(", {}: {}", key, untagged("given." + key));
      continue;
    }
    const auto function = kind_name(type.kind);
    conversions_ += type.list ? fmt::format(", {0}: [item IN given.{0} | {1}(item)]", key, function)
                              : fmt::format(", {0}: {1}(given.{0})", key, function);
  }
}

void graph_batch::add(std::string_view item, record_place place) {
  items_.append(items_.empty() ? "" : ",").append(item);
  places_.push_back(place);
}

void graph_batch::clear() {
  items_.clear();
  places_.clear();
}

std::string graph_batch::statement() const {
  const auto rows =
      "UNWIND $rows AS row WITH row, row.properties AS given WITH row, given {.*" + conversions_ + "} AS typed ";
  // A missing end is null, which fails the statement where MATCH would skip the row.
  if (kind_ == entity_kind::relationship)
    return rows +
           "OPTIONAL MATCH (a {_id: row.src}) OPTIONAL MATCH (b {_id: row.dst}) "
           "CREATE (a)-[r:$(row.type)]->(b) SET r = typed";
  const std::string create = "CREATE (n:$(row.labels)) SET n = typed, n._id = row.id";
  if (policy_ == "error") return rows + create;
  return rows + "OPTIONAL MATCH (old {_id: row.id}) " +
         (policy_ == "replace" ? "REMOVE old:$(labels(old)) SET old = typed, old._id = row.id, old:$(row.labels) "
                               : "") +
         "WITH row, typed, old WHERE old IS NULL " + create;
}

std::string graph_batch::body() const {
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (conversions_.empty()) {
    w.member("conflict_policy", policy_).key(kind_ == entity_kind::node ? "nodes" : "relationships");
    w.begin_array().raw(items_).end_array();
  } else {
    w.member("query", statement()).key("params").begin_object();
    w.key("rows").begin_array().raw(items_).end_array().end_object();
  }
  w.end_object();
  return body;
}

bool graph_batch::confirmed_by(std::string_view response) const {
  json_parser parser;
  const auto root = parser.parse(response);
  if (!root) return false;
  if (!conversions_.empty()) return (*root)["stats"].is_object();
  const auto count = (*root)[kind_ == entity_kind::node ? "nodes_ingested" : "relationships_ingested"];
  const bool may_exist = kind_ == entity_kind::node && policy_ != "error";
  return may_exist ? count.is_integer() : number_of(count) == places_.size();
}

std::string graph_batch::blamed_by(std::string_view response) const {
  json_parser parser;
  const auto root = parser.parse(response);
  // Such as "relationships[3].src".
  const auto field = root ? text_of((*root)["details"]["field"]) : "";
  if (const auto open = field.find('['); open != std::string_view::npos) {
    std::size_t index = places_.size();
    std::from_chars(field.data() + open + 1, field.data() + field.size(), index);
    if (index < places_.size()) return places_[index].text();
  }
  if (places_.front() == places_.back()) return places_.front().text();
  return places_.front().text() + " to " + places_.back().text();
}

}  // namespace waggle::ctl
