#pragma once
// Decodes a checked gRPC request both ways, for a collection with a vector of each kind.
#include "net/grpc/typed_requests.hpp"
#include "net/qdrant/read_decoder.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::grpc {

class sample_collection {
 public:
  bool has_typed_form(const method& called, std::string_view bytes) const {
    const auto* typed = typed_form_of(called);
    if (typed == nullptr) return false;
    if (const auto* form = std::get_if<qdrant::read_form>(typed))
      return decode_read(called, *form, bytes, {vectors_, filters_}).has_value();
    json_parts parts;
    return decode_writes(called, std::get<qdrant::request_kind>(*typed), bytes, writes_, parts).has_value();
  }

  /// Of a method that has a typed form.
  bool route_accepts(const method& called, const json_value& body) const {
    const auto* typed = typed_form_of(called);
    if (const auto* form = std::get_if<qdrant::read_form>(typed))
      return check_searches(*form, body) && check_members(body, kind_of(*form)) && check_read(*form, body) &&
             qdrant::decode_read(*form, body, {vectors_, filters_});
    const auto kind = std::get<qdrant::request_kind>(*typed);
    if (kind == qdrant::request_kind::write) {
      bool all = true;
      for (const auto one : body["operations"].as_array()) all = all && read_operation(json_value(one), writes_);
      return all;
    }
    auto request = begin_write(kind, body, writes_.payload_bytes_max);
    return request && check_members(body, kind) && finish_write(kind, body, writes_, *request);
  }

 private:
  static collection_config config() {
    collection_config made;
    made.dimension = 4;
    made.vectors.named = {{"tokens", {vector_kind::multi, metric::dot, datatype::float32, 2}},
                          {"words", {vector_kind::sparse, metric::dot, datatype::float32, 0}}};
    return made;
  }

  const ops::vector_catalog vectors_{config(), ""};
  const collection_schema schema_;
  const filter_context& filters_ = schema_.filters(filter_dialect::qdrant);
  const qdrant::write_schema writes_{vectors_, filters_, 100, 1024};
};

}  // namespace waggle::grpc
