#pragma once
// The gRPC methods, each with the Qdrant route that serves it. Built once and immutable; any thread.
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "net/grpc/schema.hpp"

namespace waggle::grpc {

struct method {
  std::string_view path;  ///< "/qdrant.Points/Query"
  const message* request;
  const message* response;
  std::string_view verb;
  std::string_view route;  ///< a field of the request in braces stands for one segment
  /// Of the route; empty where a field belongs.
  std::vector<std::string> segments;

  /// Its route answers with a status and plain text.
  bool is_health_check() const { return path == "/grpc.health.v1.Health/Check"; }
};

std::span<const method> all_methods();
/// Null if there is none.
const method* find_method(std::string_view path);

}  // namespace waggle::grpc
