#pragma once
// Writes a JSON text like `json_writer`, or only measures it. What a call may take in memory goes by the size of its
// JSON form, whether or not that is ever written. One thread.
#include <algorithm>
#include <concepts>
#include <string>
#include <string_view>
#include <utility>

#include "base/packed_floats.hpp"
#include "base/text_out.hpp"

namespace waggle::grpc {

struct json_size {
  std::size_t bytes = 0, values = 0, depth = 0;
};

/// What `append_json_string` appends.
inline std::size_t json_string_bytes(std::string_view text) {
  std::size_t bytes = text.size() + 2;
  for (const unsigned char c : text)
    if (c < ' ' || c == '"' || c == '\\') bytes += c >= ' ' || c == '\n' || c == '\r' || c == '\t' ? 1 : 5;
  return bytes;
}

class json_sink {
 public:
  /// `out`: null to measure.
  explicit json_sink(std::string* out) : out_(out) {}

  /// Only when it measures.
  const json_size& size() const { return size_; }

  json_sink& begin_object() { return open("{"); }
  json_sink& end_object() { return close("}"); }
  json_sink& begin_array() { return open("["); }
  json_sink& end_array() { return close("]"); }

  json_sink& key(std::string_view name) {
    text(name);
    put(":");
    needs_comma_ = false;
    return *this;
  }

  void raw(std::string_view json) {
    separate();
    put(json);
  }

  void text(std::string_view value) {
    separate();
    if (out_ != nullptr)
      append_json_string(*out_, value);
    else
      size_.bytes += json_string_bytes(value);
  }

  template <class Number>
  void number(Number value) {
    digits_.clear();
    append_number(digits_, value);
    // Without a fraction or an exponent it would be read as an integer. "null" stands for NaN and the infinities.
    if (std::same_as<Number, double> && digits_.find_first_of(".en") == std::string::npos) digits_ += ".0";
    raw(digits_);
  }

  /// As `append_packed_floats`.
  void packed_floats(std::string_view bytes) {
    separate();
    if (out_ != nullptr)
      append_packed_floats(*out_, bytes);
    else
      size_.bytes += std::string_view(R"("f32:")").size() + (4 * bytes.size() + 2) / 3;
  }

 private:
  void put(std::string_view json) {
    if (out_ != nullptr)
      out_->append(json);
    else
      size_.bytes += json.size();
  }

  void separate() {
    if (!std::exchange(needs_comma_, true)) return;
    put(",");
    ++size_.values;
  }

  json_sink& open(std::string_view bracket) {
    raw(bracket);
    needs_comma_ = false;
    size_.depth = std::max(size_.depth, ++depth_);
    return *this;
  }

  json_sink& close(std::string_view bracket) {
    put(bracket);
    needs_comma_ = true;
    --depth_;
    return *this;
  }

  std::string* out_;
  json_size size_;
  std::size_t depth_ = 0;
  bool needs_comma_ = false;
  std::string digits_;
};

}  // namespace waggle::grpc
