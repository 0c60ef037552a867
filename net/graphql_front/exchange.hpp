#pragma once
// GraphQL over HTTP: what a request asks for, and in which media type it wants the answer. Pure; any thread.
#include <memory>
#include <optional>
#include <string>

#include "base/json.hpp"
#include "net/http/types.hpp"

namespace waggle::rest {

/// Faults are told by the status only in the first of them.
inline constexpr std::string_view graphql_media_type = "application/graphql-response+json";
inline constexpr std::string_view json_media_type = "application/json";

/// By the header Accept; NOT_ACCEPTABLE when it wants neither.
result<std::string_view> answer_type(const http_request& request);

class graphql_request {
 public:
  /// From the parameters of a GET or the body of a POST.
  static result<graphql_request> read(const http_request& request);
  const std::string& document() const { return document_; }
  const std::string& operation() const { return operation_; }
  json_value variables() const { return variables_; }
  /// Frees the parsed body.
  void drop_variables() {
    variables_ = {};
    memory_.reset();
  }

 private:
  result<void> take(json_value root);
  std::unique_ptr<json_parser> memory_ = std::make_unique<json_parser>();
  std::string document_, operation_;
  json_value variables_;
};

}  // namespace waggle::rest
