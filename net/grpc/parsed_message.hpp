#pragma once
// One level of a protobuf message, split into its fields. It refers to the bytes, and holds nothing that grows with
// them: a list is read again when it is visited. Pure; any thread.
#include <array>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

#include "net/grpc/protobuf.hpp"
#include "net/grpc/schema.hpp"

namespace waggle::grpc {

/// Says what is wrong with a message, as the end of a sentence that begins with the message's place.
struct invalid_message : std::runtime_error {
  using runtime_error::runtime_error;
};

wire_type wire_type_of(scalar type);

class parsed_message {
 public:
  /// Throws `malformed_protobuf`, or `invalid_message` for whatever a lenient reader would drop or merge: an unknown
  /// field, a second member of a oneof, and a second value of a message field.
  parsed_message(const message& type, std::string_view bytes);

  const message& type() const { return type_; }
  /// The field exists.
  const field& named(std::string_view name) const;
  /// The member of its oneof that is set, or null.
  const field* chosen() const { return chosen_; }
  /// An empty message that stands for none, and an enum's "unspecified", are not set.
  bool is_set(const field& f) const;
  /// Of a field that is no list; zero or empty if it is absent.
  const wire_field& value(const field& f) const { return slot(f); }

  /// Calls `visit(const wire_field&)` for each occurrence of a repeated field, which may be a packed run of elements.
  template <class Visit>
  void each(const field& f, Visit visit) const {
    for (auto rest = slot(f).bytes; !rest.empty();)
      if (const auto one = take_field(rest); one.number == f.number) visit(one);
  }

 private:
  const wire_field& slot(const field& f) const { return slots_[static_cast<std::size_t>(&f - type_.fields.data())]; }
  void check(const field& f, const wire_field& given) const;

  const message& type_;
  const field* chosen_ = nullptr;
  /// Of a list, `bytes` spans all of its occurrences.
  std::array<wire_field, message::fields_max> slots_;
};

}  // namespace waggle::grpc
