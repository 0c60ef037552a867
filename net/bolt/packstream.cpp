#include "net/bolt/packstream.hpp"

#include <array>
#include <bit>
#include <charconv>
#include <cstdint>
#include <iterator>
#include <utility>

#include "base/names.hpp"
#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/temporal/calendar.hpp"
#include "graph_query/temporal/duration.hpp"
#include "graph_query/temporal/timeline.hpp"
#include "net/bolt/wire.hpp"

namespace waggle::bolt {
namespace {

namespace gq = graph_query;

namespace tag {
constexpr std::uint8_t node = 'N';
constexpr std::uint8_t relationship = 'R';
constexpr std::uint8_t path_relationship = 'r';
constexpr std::uint8_t path = 'P';
constexpr std::uint8_t date = 'D';
constexpr std::uint8_t time = 'T';
constexpr std::uint8_t local_time = 't';
constexpr std::uint8_t offset_datetime = 'I';
constexpr std::uint8_t zoned_datetime = 'i';
constexpr std::uint8_t local_datetime = 'd';
constexpr std::uint8_t duration = 'E';
constexpr std::uint8_t point_2d = 'X';
constexpr std::uint8_t point_3d = 'Y';
}  // namespace tag

class value_packer {
 public:
  value_packer(std::string& out, const gq::graph& g) : out_(out), start_(out.size()), wire_(out), graph_(g) {}

  void any(const gq::value& v) {
    switch (v.type()) {
      case gq::value_type::null: wire_.null(); break;
      case gq::value_type::boolean: wire_.boolean(v.as_boolean()); break;
      case gq::value_type::integer: wire_.integer(v.as_integer()); break;
      case gq::value_type::floating: wire_.floating(v.as_number()); break;
      case gq::value_type::string: wire_.string(v.as_string()); break;
      case gq::value_type::list: list(v.as_list()); break;
      case gq::value_type::map: map(v.as_map()); break;
      case gq::value_type::node: node(v.id()); break;
      case gq::value_type::relationship: relationship(v); break;
      case gq::value_type::path: path(v.as_list()); break;
      case gq::value_type::duration: duration(v.as_duration()); break;
      case gq::value_type::point: point(v.as_point()); break;
      case gq::value_type::bytes: wire_.bytes(v.as_string()); break;
      case gq::value_type::embedding: embedding(v); break;
      case gq::value_type::date:
      case gq::value_type::local_time:
      case gq::value_type::time:
      case gq::value_type::local_datetime:
      case gq::value_type::datetime: temporal(v.as_temporal()); break;
    }
  }

  void list(std::span<const gq::value> items) {
    gq::budget::spend(items.size());
    wire_.list(items.size());
    for (const auto& item : items) any(item);
  }

 private:
  void map(const gq::value_map& entries) {
    gq::budget::spend(entries.size());
    wire_.map(entries.size());
    for (const auto& [key, item] : entries) {
      wire_.string(key);
      any(item);
    }
  }

  template <class Record>
  void properties(const Record* record) {
    wire_.map(record ? record->properties.size() : 0);
    if (!record) return;
    for (const auto& p : record->properties) {
      wire_.string(graph_.token_name(p.key));
      any(p.content);
    }
  }

  void element_id(char prefix, gq::entity_id id) {
    char text[24] = {prefix};
    wire_.string({text, std::to_chars(text + 1, std::end(text), id).ptr});
  }

  /// A value's weight leaves out the entities that it refers to, and a list can repeat a large one many times.
  void charge_entity(std::size_t size_before) const {
    gq::budget::spend_on_bytes(out_.size() - size_before);
    gq::budget::check_weight(out_.size() - start_);
  }

  void node(gq::entity_id id) {
    const auto before = out_.size();
    const auto* record = graph_.node(id);
    wire_.structure(tag::node, 4).integer(id).list(record ? record->labels.size() : 0);
    if (record)
      for (const auto label : record->labels) wire_.string(graph_.token_name(label));
    properties(record);
    element_id('n', id);
    charge_entity(before);
  }

  void relationship(const gq::value& v) {
    const auto before = out_.size();
    const auto* record = graph_.relationship(v.id());
    const auto start = record ? record->start : -1;
    const auto end = record ? record->end : -1;
    wire_.structure(tag::relationship, 8).integer(v.id()).integer(start).integer(end);
    wire_.string(graph_.token_name(v.relationship_type()));
    properties(record);
    element_id('r', v.id());
    element_id('n', start);
    element_id('n', end);
    charge_entity(before);
  }

  /// Nodes, relationships, and two indices for each step. A node that the path passes twice is listed twice.
  void path(const gq::value_list& elements) {
    const auto steps = elements.size() / 2;
    wire_.structure(tag::path, 3).list(steps + 1);
    for (std::size_t i = 0; i < elements.size(); i += 2) node(elements[i].id());
    wire_.list(steps);
    for (std::size_t i = 1; i < elements.size(); i += 2) {
      const auto before = out_.size();
      const auto& r = elements[i];
      wire_.structure(tag::path_relationship, 4).integer(r.id()).string(graph_.token_name(r.relationship_type()));
      properties(graph_.relationship(r.id()));
      element_id('r', r.id());
      charge_entity(before);
    }
    wire_.list(2 * steps);
    for (std::size_t i = 1; i < elements.size(); i += 2) {
      const auto* record = graph_.relationship(elements[i].id());
      const bool backwards = record && record->start != elements[i - 1].id();
      const auto step = static_cast<std::int64_t>(i / 2 + 1);
      wire_.integer(backwards ? -step : step).integer(step);
    }
  }

  void point(const gq::spatial_point& p) {
    const auto size = static_cast<std::uint8_t>(p.coordinates().size());
    wire_.structure(size == 2 ? tag::point_2d : tag::point_3d, 1 + size).integer(p.system().srid);
    for (const auto coordinate : p.coordinates()) wire_.floating(coordinate);
  }

  void embedding(const gq::value& stored) {
    std::vector<double> numbers;
    gq::read_numbers(stored, numbers);
    wire_.list(numbers.size());
    for (const auto number : numbers) wire_.floating(number);
  }

  void duration(const gq::duration& d) {
    wire_.structure(tag::duration, 4).integer(d.months).integer(d.days).integer(d.seconds).integer(d.nanos);
  }

  void temporal(const gq::temporal& t) {
    const auto offset = t.zone.offset_seconds;
    const auto seconds = t.day * gq::seconds_per_day + t.nanos / gq::nanos_per_second - offset;
    const auto nanos = t.nanos % gq::nanos_per_second;
    if (t.type == gq::value_type::date)
      wire_.structure(tag::date, 1).integer(t.day);
    else if (t.type == gq::value_type::local_time)
      wire_.structure(tag::local_time, 1).integer(t.nanos);
    else if (t.type == gq::value_type::time)
      wire_.structure(tag::time, 2).integer(t.nanos).integer(offset);
    else if (t.type == gq::value_type::local_datetime)
      wire_.structure(tag::local_datetime, 2).integer(seconds).integer(nanos);
    else if (t.zone.name.empty())
      wire_.structure(tag::offset_datetime, 3).integer(seconds).integer(nanos).integer(offset);
    else
      wire_.structure(tag::zoned_datetime, 3).integer(seconds).integer(nanos).string(t.zone.name);
  }

  const std::string& out_;
  std::size_t start_;
  wire_writer wire_;
  const gq::graph& graph_;
};

class value_unpacker {
 public:
  explicit value_unpacker(std::string_view bytes) : wire_(bytes) {}

  gq::value whole() {
    auto v = any(0);
    if (!wire_.rest().empty()) throw malformed("bytes follow the value");
    return v;
  }

 private:
  gq::value any(std::size_t depth) {
    gq::budget::spend();
    const auto found = wire_.next();
    switch (found.kind) {
      case item_kind::null: return {};
      case item_kind::boolean: return gq::value::boolean(found.number != 0);
      case item_kind::integer: return gq::value::integer(found.number);
      case item_kind::floating: return gq::value::floating(std::bit_cast<double>(found.number));
      case item_kind::string:
        if (!is_utf8(found.text)) throw malformed("a string is not UTF-8");
        return gq::value::string(std::string(found.text));
      case item_kind::list: return list(found.number, deeper(depth));
      case item_kind::map: return map(found.number, deeper(depth));
      case item_kind::structure: return structure(found);
      case item_kind::bytes: break;
    }
    return gq::value::bytes(std::string(found.text));
  }

  static std::size_t deeper(std::size_t depth) {
    if (depth == gq::limits::value_depth)
      throw malformed("lists and maps nest at most " + std::to_string(gq::limits::value_depth) + " deep");
    return depth + 1;
  }

  gq::value list(std::size_t size, std::size_t depth) {
    gq::reservation memory;
    memory.add(size * sizeof(gq::value));
    gq::value_list items;
    items.reserve(size);
    while (items.size() < size) items.push_back(any(depth));
    memory.clear();
    return gq::value::list(std::move(items));
  }

  gq::value map(std::size_t size, std::size_t depth) {
    gq::reservation memory;
    memory.add(size * sizeof(gq::value_map::value_type));
    gq::value_map entries;
    entries.reserve(size);
    while (entries.size() < size) {
      const auto key = wire_.string("a map's key");
      entries.emplace_back(key, any(depth));
    }
    memory.clear();
    return gq::value::map(std::move(entries));
  }

  gq::value structure(const item& header) {
    const auto fields = [&](std::int64_t count) {
      if (header.number != count) throw malformed("a temporal value or a point has the wrong number of fields");
    };
    switch (header.tag) {
      case tag::date:
        fields(1);
        return gq::value::of({gq::value_type::date, gq::checked_day(wire_.integer("a date")), 0, {}});
      case tag::local_time: fields(1); return gq::value::of({gq::value_type::local_time, 0, time_of_day(), {}});
      case tag::time: fields(2); return gq::value::of({gq::value_type::time, 0, time_of_day(), fixed_zone()});
      case tag::local_datetime:
        fields(2);
        return gq::value::of(gq::narrowed(gq::at_instant(instant(), {}), gq::value_type::local_datetime));
      case tag::offset_datetime:
      case tag::zoned_datetime: {
        fields(3);
        const auto at = instant();
        return gq::value::of(gq::at_instant(at, header.tag == tag::offset_datetime ? fixed_zone() : named_zone()));
      }
      case tag::duration: fields(4); return duration();
      case tag::point_2d: fields(3); return point(2);
      case tag::point_3d: fields(4); return point(3);
      case tag::node:
      case tag::relationship:
      case tag::path_relationship:
      case tag::path: throw malformed("nodes, relationships and paths cannot be parameters; send their element ids");
      default: throw malformed("structures with tag " + std::to_string(header.tag) + " are not supported");
    }
  }

  std::int64_t bounded(std::string_view what, std::int64_t low, std::int64_t high) {
    return gq::in_range(what, wire_.integer(what), low, high);
  }

  std::int64_t time_of_day() { return bounded("nanosecond of the day", 0, gq::nanos_per_day - 1); }

  gq::int128 instant() {
    const gq::int128 seconds = wire_.integer("second");
    return seconds * gq::nanos_per_second + bounded("nanosecond", 0, gq::nanos_per_second - 1);
  }

  gq::time_zone fixed_zone() {
    constexpr std::int64_t offset_max = 18 * 3600;
    return {static_cast<std::int32_t>(bounded("offset in seconds", -offset_max, offset_max)), {}};
  }

  gq::time_zone named_zone() {
    const auto name = wire_.string("a time zone");
    if (name.empty() || name.size() > 64) throw malformed("a time zone must be a name such as Europe/Paris");
    return {0, std::string(name)};
  }

  gq::value point(std::size_t dimensions) {
    const auto srid = wire_.integer("srid");
    std::array<double, 3> all{};
    const auto coordinates = std::span(all).first(dimensions);
    for (auto& one : coordinates) one = std::bit_cast<double>(wire_.expect(item_kind::floating, "a coordinate").number);
    return gq::value::of(gq::spatial_point(srid, coordinates));
  }

  gq::value duration() {
    const auto months = wire_.integer("months");
    const auto days = wire_.integer("days");
    const gq::int128 seconds = wire_.integer("seconds");
    return gq::value::of(
        gq::make_duration(months, days, seconds * gq::nanos_per_second + wire_.integer("nanoseconds")));
  }

  wire_reader wire_;
};

}  // namespace

result<gq::value> unpack(std::string_view bytes) {
  try {
    return value_unpacker(bytes).whole();
  } catch (const malformed& e) {
    return failure::validation("body", e.what());
  } catch (const gq::query_error& e) {
    if (e.code.type == gq::errors::out_of_memory.type) throw;
    return failure::validation("body", e.message);
  }
}

void pack(std::string& out, const gq::graph& g, const gq::value& v) { value_packer(out, g).any(v); }

void pack_list(std::string& out, const gq::graph& g, std::span<const gq::value> items) {
  value_packer(out, g).list(items);
}

}  // namespace waggle::bolt
