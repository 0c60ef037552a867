#pragma once
// What the data handlers share for decoding a request. The connection's thread, or a job that it awaits.
#include <chrono>

#include "net/rest/handler.hpp"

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
result<std::string> collection_of(handler_context& c, json_value root);
result<void> batch_fits(handler_context& c, json_value list, std::string_view field);
/// `config.atomic` of a batch: all of its items are written, or none.
result<bool> read_atomic(json_value root);
/// An array of ids; `field` names it in errors.
result<std::vector<std::string>> read_ids(json_value list, std::string_view field);

}  // namespace waggle::rest
