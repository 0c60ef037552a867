#pragma once
// Errors as Neo4j's status codes. Drivers choose the exception's class by the code, and run a transaction again if the
// code is a TransientError. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace waggle::bolt {

namespace status {
inline constexpr std::string_view invalid_request = "Neo.ClientError.Request.Invalid";
inline constexpr std::string_view invalid_format = "Neo.ClientError.Request.InvalidFormat";
inline constexpr std::string_view unauthorized = "Neo.ClientError.Security.Unauthorized";
inline constexpr std::string_view forbidden = "Neo.ClientError.Security.Forbidden";
inline constexpr std::string_view database_not_found = "Neo.ClientError.Database.DatabaseNotFound";
inline constexpr std::string_view timed_out = "Neo.ClientError.Transaction.TransactionTimedOut";
inline constexpr std::string_view commit_failed = "Neo.DatabaseError.Transaction.TransactionCommitFailed";
inline constexpr std::string_view unknown_error = "Neo.DatabaseError.General.UnknownError";
}  // namespace status

/// The contents of a FAILURE.
struct refusal {
  std::string_view status;
  /// As in the errors of REST.
  std::string waggle_code;
  std::string message;
  /// More metadata: keys, and their packed values.
  std::vector<std::pair<std::string_view, std::string>> details = {};
  /// The node has rolled the transaction back, or does not know it.
  bool ended_transaction = false;

  /// The write may have happened, so the driver must not repeat it.
  void mark_outcome_unknown();
  /// The message, without framing.
  std::string packed() const;
};

/// Of a route's error response.
refusal refusal_of(int http_status, std::string_view json);

}  // namespace waggle::bolt
