#pragma once
// What a graph import asks of a node, with retries. One thread at a time.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "tools/wagglectl/graph/graph_source.hpp"
#include "tools/wagglectl/import/batch_sender.hpp"

namespace waggle::ctl {

struct graph_counts {
  std::uint64_t nodes = 0;
  std::uint64_t relationships = 0;

  std::uint64_t& of(entity_kind kind) { return kind == entity_kind::node ? nodes : relationships; }
  std::uint64_t total() const { return nodes + relationships; }
  /// Such as "1 node and 2 relationships".
  std::string text() const;
};

struct graph_size {
  graph_counts counts;
  graph_counts limits{UINT64_MAX, UINT64_MAX};
};

class graph_client {
 public:
  explicit graph_client(batch_sender sender) : sender_(std::move(sender)) {}

  outcome<graph_size> size();
  /// Those of the external ids, which are JSON, that a node has.
  outcome<std::unordered_set<std::string>> existing(const std::vector<std::string_view>& ids);
  /// Whether the ends of each of these relationships are joined by one of its type.
  outcome<bool> has_all(const std::vector<graph_record>& relationships);
  /// The last response, whatever its status. `retries` counts the attempts before it.
  outcome<http_response> write(const std::string& target, const std::string& body, const std::string& request_id,
                               std::uint32_t& retries);
  /// Runs a statement that may be repeated. The response is valid until the next call.
  outcome<json_value> execute(std::string_view statement);

 private:
  outcome<json_value> read(http_request request);
  /// The first column of the result.
  outcome<std::vector<json_value>> query(std::string_view statement, const std::string& rows);

  batch_sender sender_;
  json_parser parser_;
};

}  // namespace waggle::ctl
