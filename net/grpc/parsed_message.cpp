#include "net/grpc/parsed_message.hpp"

#include <algorithm>

namespace waggle::grpc {

wire_type wire_type_of(scalar type) {
  switch (type) {
    case scalar::float32: return wire_type::fixed32;
    case scalar::float64: return wire_type::fixed64;
    case scalar::text:
    case scalar::message: return wire_type::length_delimited;
    default: return wire_type::varint;
  }
}

parsed_message::parsed_message(const message& type, std::string_view bytes) : type_(type) {
  while (!bytes.empty()) {
    const char* begin = bytes.data();
    const auto given = take_field(bytes);
    const auto f = std::ranges::find(type.fields, given.number, &field::number);
    if (f == type.fields.end())
      throw invalid_message("has field number " + std::to_string(given.number) + ", which " + std::string(type.name) +
                            " does not have in Qdrant 1.19; leave it unset");
    check(*f, given);
    if (f->count == cardinality::oneof) chosen_ = &*f;
    auto& kept = slots_[static_cast<std::size_t>(f - type.fields.begin())];
    if (f->is_list() && kept.number != 0) begin = kept.bytes.data();
    kept = given;
    if (f->is_list()) kept.bytes = {begin, bytes.begin()};
  }
}

void parsed_message::check(const field& f, const wire_field& given) const {
  const bool packed = f.is_list() && given.type == wire_type::length_delimited;
  if (given.type != wire_type_of(f.type) && !packed)
    throw invalid_message("has `" + std::string(f.name) + "` in the wrong wire type");
  if (f.count == cardinality::oneof && chosen_ != nullptr && chosen_ != &f)
    throw invalid_message("has both `" + std::string(chosen_->name) + "` and `" + std::string(f.name) + "`; set one");
  if (f.type == scalar::message && !f.is_list() && slot(f).number != 0)
    throw invalid_message("has `" + std::string(f.name) + "` twice; send it in one piece");
}

const field& parsed_message::named(std::string_view name) const {
  return *std::ranges::find(type_.fields, name, &field::name);
}

bool parsed_message::is_set(const field& f) const {
  const auto& given = slot(f);
  if (f.is_list()) return given.number != 0;
  if (given.number == 0 && f.count != cardinality::implicit) return false;
  if (f.nested != nullptr) return !given.bytes.empty() || f.nested->when_empty != message::omitted;
  return f.choices == nullptr || given.bits != 0 || !f.choices->values.front().json.empty();
}

}  // namespace waggle::grpc
