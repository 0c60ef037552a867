#pragma once
// What the data handlers share with each other, and with MCP and GraphQL. The handler's executor, or a job that it
// awaits.
#include <chrono>

#include "net/rest/handler.hpp"
#include "net/rest/search_decoders.hpp"

namespace waggle::rest {

class stopwatch {
 public:
  std::int64_t ms() const { return us() / 1000; }
  double seconds() const { return static_cast<double>(us()) / 1e6; }
  std::int64_t us() const {
    return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - start_).count();
  }

 private:
  std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
};

/// The body's `collection`, else header X-Waggle-Collection, else 400.
result<std::string> collection_of(handler_context& c, json_members root);
result<void> batch_fits(handler_context& c, json_value list, std::string_view field);
/// An array of ids; `field` names it in errors.
result<std::vector<std::string>> read_ids(json_value list, std::string_view field);

/// Checks the function that the query needs beside `search`. Metrics count the query under it.
result<void> authorize_query(const ops::context& c, const ops::search_request& request);

}  // namespace waggle::rest
