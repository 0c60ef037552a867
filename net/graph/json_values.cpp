#include "net/graph/json_values.hpp"

#include <cmath>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/values/printing.hpp"

namespace waggle::graph_front {
namespace {

namespace gq = graph_query;

/// A small value can name a large node many times, so it counts what it writes.
class value_writer {
 public:
  value_writer(json_writer& w, const gq::graph& g) : w_(w), g_(g) {}

  void write(const gq::value& v) {
    gq::budget::spend();
    switch (v.type()) {
      case gq::value_type::null: w_.null(); break;
      case gq::value_type::boolean: w_.value(v.as_boolean()); break;
      case gq::value_type::integer: w_.value(v.as_integer()); break;
      case gq::value_type::string: w_.value(v.as_string()); break;
      case gq::value_type::list: write_every(v.as_list(), 0, 1); break;
      case gq::value_type::node:
      case gq::value_type::relationship: write_entity(v); break;
      case gq::value_type::map:
        w_.begin_object();
        for (const auto& [key, item] : v.as_map()) write_member(key, item);
        w_.end_object();
        break;
      case gq::value_type::path:
        w_.begin_object().key("nodes");
        write_every(v.as_list(), 0, 2);
        w_.key("relationships");
        write_every(v.as_list(), 1, 2);
        w_.end_object();
        break;
      case gq::value_type::point: write_point(v.as_point()); break;
      case gq::value_type::bytes:
        count(4 * v.as_string().size());
        w_.begin_array();
        for (const auto byte : v.as_string()) w_.value(std::int64_t{static_cast<unsigned char>(byte)});
        w_.end_array();
        break;
      default: {
        const auto text = gq::scalar_text(v);
        if (v.is(gq::value_type::floating) && std::isfinite(v.as_number())) {
          w_.raw(text);
        } else {
          w_.value(text);
        }
      }
    }
  }

  void write_properties(const gq::value& entity) {
    w_.begin_object();
    if (const auto* properties = g_.view(gq::kind_of(entity), entity.id()).properties)
      for (const auto& p : *properties) {
        const auto content = gq::readable(p.content);
        count(g_.token_name(p.key).size() + content.weight());
        write_member(g_.token_name(p.key), content);
      }
    w_.end_object();
  }

 private:
  void count(std::size_t bytes) {
    gq::budget::spend_on_bytes(bytes);
    memory_.add(bytes);
  }

  void write_member(std::string_view key, const gq::value& item) {
    w_.key(key);
    write(item);
  }

  void write_point(const gq::spatial_point& p) {
    w_.begin_object().member("crs", p.system().name).member("srid", p.system().srid);
    for (std::size_t i = 0; i < p.coordinates().size(); ++i)
      write_member(gq::axis_names.at(i), gq::value::floating(p.coordinates()[i]));
    w_.end_object();
  }

  void write_every(const gq::value_list& items, std::size_t first, std::size_t step) {
    w_.begin_array();
    for (auto i = first; i < items.size(); i += step) write(items[i]);
    w_.end_array();
  }

  void write_name(gq::token name) {
    count(g_.token_name(name).size());
    w_.value(g_.token_name(name));
  }

  void write_entity(const gq::value& entity) {
    constexpr std::size_t frame_bytes = 96;
    count(frame_bytes);
    const auto kind = gq::kind_of(entity);
    w_.begin_object().member("id", entity.id()).member("element_id", gq::element_id(kind, entity.id()));
    if (kind == gq::entity_kind::node) {
      w_.key("labels").begin_array();
      for (const auto label : g_.view(kind, entity.id()).labels) write_name(label);
      w_.end_array();
    } else {
      w_.key("type");
      write_name(entity.relationship_type());
      const auto* record = g_.relationship(entity.id());
      w_.member("start", record ? record->start : -1).member("end", record ? record->end : -1);
    }
    w_.key("properties");
    write_properties(entity);
    w_.end_object();
  }

  json_writer& w_;
  const gq::graph& g_;
  gq::reservation memory_;
};

}  // namespace

gq::value value_of(const json_value& json) {
  gq::budget::spend();
  if (json.is_string()) return gq::value::string(std::string(json.as_string()));
  if (json.is_bool()) return gq::value::boolean(json.as_bool());
  if (std::int64_t integer = 0; json.get_int64(integer)) return gq::value::integer(integer);
  if (json.is_integer()) gq::fail(gq::errors::out_of_range, "{} is too large for a 64-bit integer", json.to_text());
  if (json.is_number()) return gq::value::floating(json.as_double());
  if (json.is_array()) {
    gq::budget::require(json.size() * sizeof(gq::value));
    gq::value_list items;
    items.reserve(json.size());
    for (const auto item : json.as_array()) items.push_back(value_of(json_value(item)));
    return gq::value::list(std::move(items));
  }
  if (!json.is_object()) return {};
  gq::budget::require(json.size() * sizeof(gq::value_map::value_type));
  gq::value_map entries;
  entries.reserve(json.size());
  for (const auto member : json.as_object()) entries.emplace_back(member.key, value_of(json_value(member.value)));
  return gq::value::map(std::move(entries));
}

void write_value(json_writer& w, const gq::graph& g, const gq::value& v) { value_writer(w, g).write(v); }

void write_properties(json_writer& w, const gq::graph& g, const gq::value& entity) {
  value_writer(w, g).write_properties(entity);
}

}  // namespace waggle::graph_front
