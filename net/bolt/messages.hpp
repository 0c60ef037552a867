#pragma once
// The handshake and the messages of Bolt 5.0 to 5.4. Readers throw `malformed`, and return views of the message. Pure;
// any thread.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "net/bolt/wire.hpp"

namespace waggle::bolt {

inline constexpr std::string_view handshake_magic = "\x60\x60\xb0\x17";
inline constexpr std::size_t handshake_bytes = 20;
inline constexpr int major_version = 5;

/// The minor version for the first of the client's four proposals that has one in common with ours.
std::optional<int> choose_minor_version(std::string_view handshake);

enum class request_tag : std::uint8_t {
  hello = 0x01,
  goodbye = 0x02,
  reset = 0x0f,
  run = 0x10,
  begin = 0x11,
  commit = 0x12,
  rollback = 0x13,
  discard = 0x2f,
  pull = 0x3f,
  telemetry = 0x54,
  route = 0x66,
  logon = 0x6a,
  logoff = 0x6b,
};

namespace reply_tag {
inline constexpr std::uint8_t success = 0x70;
inline constexpr std::uint8_t record = 0x71;
inline constexpr std::uint8_t ignored = 0x7e;
inline constexpr std::uint8_t failure = 0x7f;
}  // namespace reply_tag

/// A structure's marker and its tag.
inline constexpr std::size_t message_head_bytes = 2;

struct request_kind {
  request_tag tag;
  std::string_view name;
  int fields;
  int since_minor_version;
};

/// From the message's head alone.
const request_kind& kind_of(std::string_view message, int minor_version);

// Each of these takes the bytes after the message's head. Unknown keys are ignored, as the protocol requires.

struct credentials {
  std::string_view scheme = "none";
  std::string_view secret;
};
credentials read_credentials(std::string_view fields);
/// Of HELLO.
bool is_from_go_driver(std::string_view fields);

struct transaction_options {
  std::string_view database;
  bool impersonates = false;
  bool read_only = false;
  std::int64_t timeout_ms = 0;  ///< 0: none
};
/// Of BEGIN, or the last field of RUN or ROUTE.
transaction_options read_transaction_options(std::string_view fields);

struct row_request {
  std::int64_t rows = 0;
  std::int64_t qid = -1;  ///< -1: of the last RUN
};
/// Of PULL and DISCARD.
row_request read_row_request(std::string_view fields);

struct routing_request {
  std::string_view address;  ///< that the driver was given
  transaction_options options;
};
routing_request read_routing_request(std::string_view fields);

/// Turns a RUN into the body of a Cypher route, in place. Its parameters are passed over, but not decoded.
class run_message {
 public:
  explicit run_message(std::string& message);
  /// Does a bounded part of the search for the parameters' end. True once it is found.
  bool scan() { return parameters_.skip_some(64 * 1024); }
  /// After the scan.
  std::string_view options() const { return parameters_.rest(); }
  /// Ends its use. `members` are so many more entries of the body's map.
  void into_body(std::size_t count, std::string_view members);

 private:
  std::string& message_;
  wire_reader parameters_;
  std::size_t parameters_at_ = 0;
};

}  // namespace waggle::bolt
