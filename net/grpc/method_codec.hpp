#pragma once
// Serves one call for the pipeline: a point method from its typed request, and any method by translation (ADR 0110).
// One thread at a time.
#include <cstddef>

#include "net/grpc/methods.hpp"
#include "net/grpc/typed_requests.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/rest/request_codec.hpp"

namespace waggle::grpc {

class method_codec final : public rest::request_codec {
 public:
  method_codec(const method& called, const qdrant::collection_services& services)
      : called_(called), typed_(typed_form_of(called)), services_(services) {}

  result<rest::json_form> check(http_request& request, std::size_t json_bytes_max) override;
  bool can_serve(const http_request& request) const override;
  void translate(http_request& request) override;
  rest::answer serve(rest::handler_context& context) override;
  result<void> encode(const http_request& request, http_response& response) const override;

 private:
  rest::answer serve_read(rest::handler_context& context, qdrant::read_form form);
  rest::answer serve_write(rest::handler_context& context, qdrant::request_kind kind);
  rest::answer serve_translated(rest::handler_context& context);

  const method& called_;
  const typed_method* typed_;
  const qdrant::collection_services& services_;
  std::size_t request_json_bytes_ = 0;
  bool too_deep_ = false;  ///< for the JSON parser, which words the refusal
};

}  // namespace waggle::grpc
