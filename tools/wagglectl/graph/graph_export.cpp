#include "tools/wagglectl/graph/graph_export.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <utility>

#include "base/text_out.hpp"
#include "graph_query/error.hpp"
#include "graph_query/values/printing.hpp"
#include "storage/graph/embedding_points.hpp"
#include "storage/graph/entity_codec.hpp"
#include "storage/graph/property_codec.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
namespace gq = graph_query;

/// "plain" if JSON can express the scalar.
std::string_view tag_of(const gq::value& scalar) {
  switch (scalar.type()) {
    case gq::value_type::date: return "date";
    case gq::value_type::local_time: return "localtime";
    case gq::value_type::time: return "time";
    case gq::value_type::local_datetime: return "localdatetime";
    case gq::value_type::datetime: return "datetime";
    case gq::value_type::duration: return "duration";
    case gq::value_type::point: return "point";
    case gq::value_type::bytes: return "bytes";
    case gq::value_type::floating: return std::isfinite(scalar.as_number()) ? "plain" : "over_zero";
    default: return "plain";
  }
}

bool needs_tags(const gq::value& value) {
  return value.is(gq::value_type::list) ? std::ranges::any_of(value.as_list(), needs_tags) : tag_of(value) != "plain";
}

void write_point(json_writer& w, const gq::spatial_point& p) {
  w.begin_object().member("srid", p.system().srid);
  for (std::size_t i = 0; i < p.coordinates().size(); ++i)
    w.member_raw(gq::axis_names.at(i), gq::scalar_text(gq::value::floating(p.coordinates()[i])));
  w.end_object();
}

void write_bytes(json_writer& w, std::string_view bytes) {
  w.begin_array();
  for (const auto byte : bytes) w.value(std::int64_t{static_cast<unsigned char>(byte)});
  w.end_array();
}

void write_scalar(json_writer& w, const gq::value& scalar, bool tagged) {
  const auto tag = tag_of(scalar);
  if (tagged) w.begin_object().key(tag);
  if (tag == "point")
    write_point(w, scalar.as_point());
  else if (tag == "bytes")
    write_bytes(w, scalar.as_string());
  else if (tag == "over_zero")
    w.raw(std::isnan(scalar.as_number()) ? "0" : scalar.as_number() > 0 ? "1" : "-1");
  else if (tag == "plain" && !scalar.is(gq::value_type::string))
    w.raw(gq::scalar_text(scalar));
  else
    w.value(gq::scalar_text(scalar));
  if (tagged) w.end_object();
}

/// A tagged value is `{"one": [item]}` or `{"many": [items]}`.
std::string property_json(const gq::value& value, bool tagged) {
  std::string out;
  json_writer w(out);
  const bool list = value.is(gq::value_type::list);
  if (tagged) w.begin_object().key(list ? "many" : "one");
  if (tagged || list) w.begin_array();
  for (const auto& item : list ? value.as_list() : gq::value_list{value}) write_scalar(w, item, tagged);
  if (tagged || list) w.end_array();
  if (tagged) w.end_object();
  return out;
}

std::optional<gq::value> stored_property(json_value json) {
  try {
    return read_property(json);
  } catch (const gq::query_error&) {
    return std::nullopt;
  }
}

/// Of the point of an embedding.
std::string packed_numbers(json_value exported) {
  point p;
  p.payload = exported["payload"].to_text();
  if (const auto named = exported["named_vectors"]; named.is_object() && named.size() != 0) {
    auto& numbers = p.named.emplace_back().values;
    if (const json_value first((*named.as_object().begin()).value); first.is_array())
      for (const auto element : first.as_array())
        if (const json_value number(element); number.is_number())
          numbers.push_back(static_cast<float>(number.as_double()));
  }
  return packed_numbers_of(p);
}

/// Always quoted, so that no name is read as a keyword.
std::string cypher_name(json_value name) {
  const auto text = gq::quoted_name(text_of(name));
  return text.starts_with('`') ? text : '`' + text + '`';
}

std::string cypher_names(json_value names, std::string_view prefix, std::string_view separator) {
  std::string out;
  if (names.is_array())
    for (const auto name : names.as_array())
      out.append(out.empty() ? "" : separator).append(prefix).append(cypher_name(json_value(name)));
  return out;
}

/// None for the constraint on external ids, which has no label, and which every import creates.
std::optional<std::string> index_statement(json_value index) {
  const auto labels = cypher_names(index["labels"], "", "|");
  const auto type = text_of(index["type"]);
  const bool is_node = text_of(index["entity"]) == "node";
  if (type == "lookup")
    return fmt::format("CREATE LOOKUP INDEX {} IF NOT EXISTS FOR {}", cypher_name(index["name"]),
                       is_node ? "(e) ON EACH labels(e)" : "()-[e]-() ON EACH type(e)");
  if (labels.empty()) return std::nullopt;
  const auto keys = cypher_names(index["properties"], "e.", ", ");
  const auto head = cypher_name(index["name"]) + " IF NOT EXISTS FOR " +
                    (is_node ? "(e:" + labels + ")" : "()-[e:" + labels + "]-()");
  const auto literal = [&](const char* name) {
    return gq::literal_text(gq::value::string(std::string(text_of(index[name]))));
  };
  if (type == "fulltext")
    return fmt::format("CREATE FULLTEXT INDEX {} ON EACH [{}] OPTIONS {{indexConfig: {{`fulltext.analyzer`: {}}}}}",
                       head, keys, literal("analyzer"));
  if (type == "vector") {
    auto config = "`vector.similarity_function`: " + literal("similarity");
    for (const auto& [member, option] : {std::pair{"dimensions", "dimensions"},
                                         {"hnsw_m", "hnsw.m"},
                                         {"hnsw_ef_construction", "hnsw.ef_construction"}})
      if (index[member].present()) config += fmt::format(", `vector.{}`: {}", option, number_of(index[member]));
    return fmt::format("CREATE VECTOR INDEX {} ON {} OPTIONS {{indexConfig: {{{}}}}}", head, keys, config);
  }
  if (type == "text" || type == "point") return fmt::format("CREATE {} INDEX {} ON ({})", type, head, keys);
  if (index["unique"].is_bool() && index["unique"].as_bool())
    return fmt::format("CREATE CONSTRAINT {} REQUIRE ({}) IS UNIQUE", head, keys);
  return fmt::format("CREATE INDEX {} ON ({})", head, keys);
}

class export_source final : public graph_source {
 public:
  using graph_source::graph_source;

  /// The first pass finds the nodes' ids, the embeddings, and the properties that need tags in any record.
  result<void> open() override {
    if (files_.size() > 1 || argument_.kind != entity_kind::unknown || settings_.options.create_nodes)
      return failure(ec::bad_request,
                     "give an export as an argument of its own, without --nodes, --relationships or --create-nodes");
    layout_.emplace_back("format", "Waggle export");
    const auto read = scan_file(files_.front(), [](const graph_record&) { return true; });
    has_embeddings_ = true;
    return read ? result<void>() : read.error();
  }

 private:
  result<bool> scan_file(graph_file& file, const record_visitor& visit) override {
    const auto stream = stream_of(file, "jsonl");
    if (!stream) return stream.error();
    std::string line;
    std::uint64_t expected = 0, records = 0, expected_embeddings = 0;
    for (std::uint64_t position = 1;; ++position) {
      const auto status = (*stream)->input().read_line(line, record_bytes_max);
      if (!status) return status.error();
      if (*status == buffered_input::line_status::end) break;
      if (*status == buffered_input::line_status::line && line.empty()) continue;
      const auto parsed = parser_.parse(line);
      const auto point = parsed ? *parsed : json_value();
      const auto payload = point["payload"];
      if (const auto id = text_of(point["id"]); id == "graph") {
        if (const auto version = number_of(payload["version"]); version != 1 && version != 2)
          return failure(ec::parse_error, "its version needs a newer wagglectl");
        expected += number_of(payload["nodes"]) + number_of(payload["relationships"]);
        expected_embeddings = number_of(payload["embeddings"]);
      } else if (id.starts_with(embedding_id_prefix)) {
        if (!has_embeddings_) embeddings_.emplace(id, packed_numbers(point));
      } else if (id == "schema") {
        read_indexes(payload["indexes"]);
      } else {
        ++records;
        begin_record({&file, position}, id.starts_with('r') ? entity_kind::relationship : entity_kind::node);
        read_entity(parse_entity_point_id(id), payload);
        if (!visit(record_)) return false;
      }
    }
    if (records >= expected && embeddings_.size() < expected_embeddings)
      return failure(ec::parse_error,
                     fmt::format("it is cut off: it has {} of {} embeddings", embeddings_.size(), expected_embeddings));
    if (records >= expected) return true;
    return failure(ec::parse_error,
                   fmt::format("it is cut off: it has {} of {} nodes and relationships", records, expected));
  }

  void read_indexes(json_value indexes) {
    index_statements_.clear();
    if (!indexes.is_array()) return;
    for (const auto index : indexes.as_array())
      if (auto statement = index_statement(json_value(index))) index_statements_.push_back(std::move(*statement));
  }

  void read_entity(std::optional<entity_key> key, json_value payload) {
    if (!key || !payload.is_object()) return reject("it is no node or relationship of an export");
    const auto properties = payload["properties"];
    const bool is_node = record_.kind == entity_kind::node;
    if (is_node) {
      read_node(key->id, properties["_id"], payload["labels"]);
    } else {
      record_.type = text_of(payload["type"]);
      record_.start = id_of_end(payload["start"]);
      record_.end = id_of_end(payload["end"]);
      finish_record({});
    }
    if (!properties.is_object()) return;
    for (const auto member : properties.as_object()) {
      if (is_node && member.key == "_id") continue;
      const auto shape = read_embedding_reference(json_value(member.value));
      if (shape && !has_embeddings_) continue;
      const auto value = shape ? embedding_of(*key, *shape) : stored_property(json_value(member.value));
      if (!value) return reject("its property " + in_quotes(member.key) + " is malformed");
      if (needs_tags(*value)) temporal_.emplace(member.key, property_type{value_kind::tagged});
      add_property(member.key, "", property_json(*value, temporal_.contains(member.key)));
    }
  }

  std::optional<gq::value> embedding_of(entity_key owner, const gq::embedding::layout& shape) const {
    const auto found = embeddings_.find(embedding_point_id(owner, shape.stamp));
    if (found == embeddings_.end() || found->second.size() != shape.bytes()) return std::nullopt;
    return gq::readable(gq::value::of(std::make_shared<gq::embedding>(shape, found->second)));
  }

  void read_node(gq::entity_id number, json_value own_id, json_value labels) {
    if (own_id.is_string()) {
      append_json_string(record_.id, own_id.as_string());
    } else if (own_id.is_integer()) {
      record_.id = own_id.to_text();
    } else {
      if (own_id.present()) reject("its property '_id' is neither a string nor an integer");
      append_json_string(record_.id, std::string(temporary_id_prefix) + std::to_string(number));
      has_temporary_ids_ = true;
    }
    ids_.try_emplace(number, record_.id);
    if (!labels.is_array()) return reject("it has no list of labels");
    for (const auto label : labels.as_array()) add_label(text_of(json_value(label)));
  }

  std::string id_of_end(json_value number) {
    if (std::int64_t node = 0; number.get_int64(node) && ids_.contains(node)) return ids_.at(node);
    reject("one of its nodes is not in the export");
    return {};
  }

  json_parser parser_;
  std::unordered_map<gq::entity_id, std::string> ids_;  ///< as JSON
  /// Their packed numbers by the id of their point. They follow the entities, so the first pass leaves them out.
  std::unordered_map<std::string, std::string> embeddings_;
  bool has_embeddings_ = false;
};
}  // namespace

bool is_graph_export(buffered_input& in) {
  const auto head = in.peek(1024);
  if (!head) return false;
  json_parser parser;
  const auto first = parser.parse(head->substr(0, head->find('\n')));
  return first && text_of((*first)["id"]) == "graph" && (*first)["payload"]["next_node"].is_integer();
}

std::unique_ptr<graph_source> make_export_source(source_argument argument, std::vector<graph_file> files,
                                                 source_settings& settings) {
  return std::make_unique<export_source>(std::move(argument), std::move(files), settings);
}

std::string untagged(const std::string& property) {
  constexpr std::string_view item =
      "coalesce(i.plain, i.over_zero / 0.0, date(i.date), localtime(i.localtime), time(i.time), "
      "localdatetime(i.localdatetime), datetime(i.datetime), duration(i.duration), point(i.point), "
      "waggle.bytes(i.bytes))";
  return fmt::format("coalesce(head([i IN {0}.one | {1}]), [i IN {0}.many | {1}])", property, item);
}

}  // namespace waggle::ctl
