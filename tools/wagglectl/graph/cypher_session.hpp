#pragma once
// Sends Cypher statements to a node, each by itself or within an explicit transaction. One thread at a time.
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/json.hpp"
#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

/// Names and their values as JSON.
using cypher_parameters = std::map<std::string, std::string>;

class cypher_session {
 public:
  cypher_session(const command_context& context, bool read_only);

  /// The node's response, valid until the next call. A failure rolls an open transaction back.
  outcome<json_value> run(std::string_view statement, const cypher_parameters& parameters);
  /// Runs a statement read-only and outside the transaction.
  outcome<json_value> evaluate(std::string_view statement, const cypher_parameters& parameters);

  struct position {
    std::uint64_t line = 0;  ///< 0 = unknown
    std::uint64_t column = 0;
  };
  /// Of the last failure, within its statement.
  position error_position() const { return error_position_; }

  /// After `failed`, statements are refused until a commit or a rollback, so that none of them commits by itself.
  enum class transaction : std::uint8_t { none, open, failed };
  transaction state() const { return state_; }
  outcome<void> begin();
  outcome<void> commit();
  outcome<void> rollback();

 private:
  outcome<json_value> query(const std::string& target, std::string_view statement, const cypher_parameters& parameters,
                            bool read_only);
  outcome<json_value> call(const char* method, const std::string& target, std::string body);
  std::string transaction_path() const;

  endpoint where_;
  client_options options_;
  int deadline_ms_;
  bool read_only_;
  std::optional<http_client> client_;
  std::chrono::steady_clock::time_point last_response_;
  json_parser parser_;
  position error_position_;
  bool outcome_unknown_ = false;  ///< of the last request
  transaction state_ = transaction::none;
  std::string transaction_id_;  ///< "" until the transaction's first statement
};

}  // namespace waggle::ctl
