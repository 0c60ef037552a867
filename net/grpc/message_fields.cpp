#include "net/grpc/message_fields.hpp"

namespace waggle::grpc {

message_fields::message_fields(const message& type, std::string_view bytes) {
  while (!bytes.empty()) {
    const char* begin = bytes.data();
    const auto given = take_field(bytes);
    const auto f = std::ranges::find(type.fields, given.number, &field::number);
    expect(f != type.fields.end());
    if (f->place == placement::path || f->place == placement::query) continue;
    std::size_t at = 0;
    while (at < count_ && set_[at].definition != &*f) ++at;
    if (f->is_list())
      set_[at] = {&*f, 0, at < count_ ? set_[at].begin : begin, bytes.begin()};
    else
      set_[at] = {&*f, given.bits, given.bytes.begin(), given.bytes.end()};
    count_ = std::max(count_, at + 1);
  }
}

field_value field_value::only() const {
  field_value found;
  read([&found](message_fields& fields) { found = fields.take_any(); });
  return found;
}

}  // namespace waggle::grpc
