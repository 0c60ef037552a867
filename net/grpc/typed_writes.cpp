// The messages of writes, alone or in a batch.
#include "base/time_slice.hpp"
#include "net/grpc/typed_requests.hpp"

namespace waggle::grpc {
namespace {

using qdrant::request_kind;

class write_decoder {
 public:
  write_decoder(const qdrant::write_schema& schema, json_parts& parts) : schema_(schema), parts_(parts) {}

  ops::write_request read(message_fields& m, request_kind kind) {
    ops::write_request request;
    request.dialect = ops::write_dialect::qdrant;
    request.change = change_of(m, kind);
    if (kind == request_kind::upsert || kind == request_kind::update_vectors) {
      const auto mode = m.take("update_mode");
      request.condition.inserts = !mode || mode.enum_name() != "update_only";
      request.condition.updates = !mode || mode.enum_name() != "insert_only";
      request.condition.accept = filter_of(m.take("update_filter"), schema_.filters);
    } else {
      const bool plain = kind == request_kind::delete_points || kind == request_kind::clear_payload;
      read_target(m.take(plain ? "points" : "points_selector").only(), request.target);
    }
    return request;
  }

  void read_batch(const field_value& operations, std::vector<ops::write_request>& requests) {
    requests.reserve(count_of(operations));
    operations.each([&](const field_value& one) {
      end_slice_if_over();
      const auto choice = one.only();
      expect(choice && !choice.definition->name.ends_with("_deprecated"));
      const auto* operation = qdrant::operation_named(choice.definition->member);
      expect(operation != nullptr);
      choice.read([&](message_fields& m) { requests.push_back(read(m, operation->kind)); });
    });
  }

 private:
  std::size_t count_of(const field_value& list) const {
    const auto count = list.size();
    expect(count != 0 && count <= schema_.items_max);
    return count;
  }

  void read_target(const field_value& choice, ops::write_target& target) const {
    if (choice.is("filter")) {
      target.matching = filter_of(choice, schema_.filters);
      return;
    }
    expect(choice.is("points"));
    const auto ids = choice.only();
    count_of(ids);
    target.ids = ids_of(ids);
  }

  ops::write_change change_of(message_fields& m, request_kind kind) {
    switch (kind) {
      case request_kind::upsert: return ops::upsert_of(points_of(m.take("points")));
      case request_kind::update_vectors: return updates_of(m.take("points"));
      case request_kind::delete_vectors: return deleted_vectors(m.take("vectors").only());
      case request_kind::set_payload: return merge_of(m);
      case request_kind::overwrite_payload: return ops::payload_overwrite{bounded_payload(m.take("payload"))};
      case request_kind::delete_payload: return ops::payload_key_deletion{paths_of(m.take("keys"))};
      case request_kind::clear_payload: return ops::payload_clearing{};
      case request_kind::delete_points: return ops::point_deletion{};
      default: throw needs_translation();
    }
  }

  std::string bounded_payload(const field_value& map) const {
    auto text = payload_of(map);
    expect(text.size() <= schema_.payload_bytes_max);
    return text;
  }

  ops::payload_merge merge_of(message_fields& m) {
    ops::payload_merge merge{parts_.parse(payload_of(m.take("payload"))), std::nullopt};
    if (const auto key = m.take("key")) merge.key = expect(payload_path::parse(key.bytes, "key"));
    return merge;
  }

  std::vector<point> points_of(const field_value& list) const {
    std::vector<point> points;
    points.reserve(count_of(list));
    list.each([&](const field_value& one) {
      one.read([&](message_fields& m) {
        auto& made = points.emplace_back();
        made.id = id_of(m.take("id"));
        if (const auto payload = m.take("payload")) made.payload = bounded_payload(payload);
        add_vectors(m.take("vectors").only(), made);
      });
    });
    return points;
  }

  void add_vectors(const field_value& choice, point& into) const {
    if (choice.is("vector")) return expect(qdrant::add_vector(vector_of(choice), "vector", schema_.vectors, into));
    expect(choice.is("vectors"));
    std::size_t count = 0, numbers = 0;
    choice.only().each_entry([&](std::string_view name, const field_value& given) {
      auto vector = vector_of(given);
      vector.name = name;
      numbers += vector.values.size() + vector.indices.size();
      expect(qdrant::add_vector(std::move(vector), "vector", schema_.vectors, into));
      const bool is_new = ++count == into.named.size() + (into.vector.empty() ? 0 : 1);
      expect(is_new && numbers <= limits::multivector_floats_max);
    });
  }

  ops::point_updates updates_of(const field_value& list) const {
    ops::point_updates updates;
    for (auto& given : points_of(list)) {
      expect(!given.vector.empty() || !given.named.empty());
      auto& update = updates.items.emplace_back();
      update.id = given.id.str();
      update.named = std::move(given.named);
      if (!given.vector.empty()) update.vector = std::move(given.vector);
    }
    return updates;
  }

  ops::vector_deletion deleted_vectors(const field_value& names) const {
    expect(static_cast<bool>(names));
    ops::vector_deletion change;
    std::size_t bytes = 0;
    names.each(
        [&](const field_value& name) { expect(qdrant::add_deleted_vector(name.bytes, schema_, change, bytes)); });
    return change;
  }

  const qdrant::write_schema& schema_;
  json_parts& parts_;
};

}  // namespace

bool selects_by_filter(const method& called, std::string_view bytes) {
  const auto& fields = called.request->fields;
  const auto selector = std::ranges::find(fields, "PointsSelector", &field::type_name);
  return selector != fields.end() && message_fields(*called.request, bytes).take(selector->name).only().is("filter");
}

std::optional<std::vector<ops::write_request>> decode_writes(const method& called, request_kind kind,
                                                             std::string_view bytes, const qdrant::write_schema& schema,
                                                             json_parts& parts) {
  try {
    message_fields m(*called.request, bytes);
    write_decoder decoder(schema, parts);
    std::vector<ops::write_request> requests;
    if (kind == request_kind::write)
      decoder.read_batch(m.take("operations"), requests);
    else
      requests.push_back(decoder.read(m, kind));
    m.finish();
    return requests;
  } catch (const needs_translation&) {
    return std::nullopt;
  }
}

}  // namespace waggle::grpc
