#pragma once
// Appends protobuf fields to a string. Unlike `wire_writer`, it keeps empty messages, and moves no bytes for one of
// less than 128. The string has its final size only after the writer is destroyed. One thread.
#include <algorithm>
#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>

#include "net/grpc/protobuf.hpp"

namespace waggle::grpc {

class message_writer {
 public:
  explicit message_writer(std::string& out) : out_(out), size_(out.size()) {}
  ~message_writer() { out_.resize(size_); }
  message_writer(const message_writer&) = delete;
  message_writer& operator=(const message_writer&) = delete;

  std::size_t size() const { return size_; }

  /// An element of a packed list.
  void varint(std::uint64_t value) { size_ += put_varint(room(varint_bytes_max), value); }

  void integer(std::uint32_t number, std::uint64_t value) {
    tag(number, wire_type::varint);
    varint(value);
  }

  template <class Float>
  void real(std::uint32_t number, Float value) {
    tag(number, sizeof value == 4 ? wire_type::fixed32 : wire_type::fixed64);
    put(&value, sizeof value);
  }

  void bytes(std::uint32_t number, std::string_view value) {
    tag(number, wire_type::length_delimited);
    varint(value.size());
    if (!value.empty()) put(value.data(), value.size());
  }

  void floats(std::uint32_t number, std::span<const float> values) {
    bytes(number, {reinterpret_cast<const char*>(values.data()), values.size_bytes()});
  }

  /// `write()` adds its fields, or the elements of a packed list.
  template <class Write>
  void nested(std::uint32_t number, Write write) {
    tag(number, wire_type::length_delimited);
    varint(0);
    const auto begin = size_;
    write();
    set_length(begin);
  }

 private:
  void tag(std::uint32_t number, wire_type type) { varint(number << 3 | static_cast<std::uint32_t>(type)); }

  void put(const void* from, std::size_t count) {
    std::memcpy(room(count), from, count);
    size_ += count;
  }

  char* room(std::size_t count) {
    constexpr std::size_t step_bytes = 256;
    if (size_ + count > out_.size()) out_.resize(size_ + count + step_bytes);
    return &out_[size_];
  }

  void set_length(std::size_t begin) {
    const auto length = size_ - begin;
    if (const auto more = varint_bytes(length) - 1; more != 0) {
      room(more);
      std::memmove(&out_[begin + more], &out_[begin], length);
      size_ += more;
    }
    put_varint(&out_[begin - 1], length);
  }

  std::string& out_;
  std::size_t size_;
};

}  // namespace waggle::grpc
