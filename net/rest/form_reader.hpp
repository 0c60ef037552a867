#pragma once
// Reads a multipart/form-data body (RFC 7578). Pure; one thread at a time.
#include <string>
#include <string_view>
#include <utility>

#include "base/error.hpp"

namespace waggle::rest {

/// Views of the body.
struct form_part {
  std::string_view name, filename, content;
};

/// Every failure is a VALIDATION_ERROR.
class form_reader {
 public:
  static result<form_reader> open(std::string_view content_type, std::string_view body);

  bool at_end() const { return rest_.starts_with("--"); }
  result<form_part> next();

 private:
  form_reader(std::string delimiter, std::string_view rest) : delimiter_(std::move(delimiter)), rest_(rest) {}

  std::string delimiter_;
  std::string_view rest_;  ///< what follows a delimiter
};

}  // namespace waggle::rest
