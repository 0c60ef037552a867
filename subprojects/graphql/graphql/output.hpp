#pragma once
// What a resolver returns: a value with the schema's field names, from which the answer takes what was selected. It
// owns its data. Pure; any thread.
#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace waggle::graphql {

class output {
 public:
  /// A value of the scalar JSON, as valid text.
  struct json {
    std::string text;
  };
  using list = std::vector<output>;
  using scalar = std::variant<std::monostate, bool, std::int64_t, float, std::string, json, std::vector<float>>;

  output() = default;  ///< null
  template <std::integral Number>
  output(Number number) {
    if constexpr (std::same_as<Number, bool>) {
      scalar_ = number;
    } else {
      scalar_ = static_cast<std::int64_t>(number);
    }
  }
  output(float number) : scalar_(number) {}
  output(std::string text) : scalar_(std::move(text)) {}
  output(std::string_view text) : scalar_(std::string(text)) {}
  output(const char* text) : scalar_(std::string(text)) {}
  output(json value) : scalar_(std::move(value)) {}
  output(std::vector<float> numbers) : scalar_(std::move(numbers)) {}
  output(list items) : items_(std::move(items)), is_list_(true) {}

  /// Makes it an object. `field`: static storage.
  output& set(std::string_view field, output value) {
    fields_.push_back(field);
    items_.push_back(std::move(value));
    return *this;
  }

  /// Null if it was not set.
  const output& operator[](std::string_view field) const {
    static const output null;
    for (std::size_t i = 0; i < fields_.size(); ++i)
      if (fields_[i] == field) return items_[i];
    return null;
  }
  bool missing() const { return scalar_.index() == 0 && !is_list_ && fields_.empty(); }
  bool is_array() const { return is_list_; }
  const list& as_array() const { return items_; }
  template <class T>
  const T* get() const {
    return std::get_if<T>(&scalar_);
  }

 private:
  scalar scalar_;
  std::vector<std::string_view> fields_;
  list items_;
  bool is_list_ = false;
};

}  // namespace waggle::graphql
