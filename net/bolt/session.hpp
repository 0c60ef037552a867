#pragma once
// The state machine of one Bolt connection: bytes in, bytes and requests to the Cypher routes out. It has no socket,
// clock or graph, and runs one request at a time. Owned by the connection; its thread.
#include <cstddef>
#include <cstdint>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "net/bolt/chunks.hpp"
#include "net/bolt/messages.hpp"
#include "net/bolt/result_stream.hpp"
#include "net/bolt/status.hpp"

namespace waggle::bolt {

/// Drivers give up a connection that is silent for so long while they wait for a reply.
inline constexpr std::int64_t receive_timeout_seconds = 120;

struct session_options {
  std::string agent;
  /// Unique among all connections of all nodes: the request ids of commits are made from it.
  std::string connection_id;
  /// For routing tables: this one if it is set, else the one that the driver names, else `local_address`.
  std::string advertised_address;
  std::string local_address;
  std::size_t logon_bytes_max = 16 * 1024;
  /// Only a RUN may be larger, and its rest is read when its route asks for it.
  std::size_t small_message_bytes_max = 64 * 1024;
  std::size_t run_bytes_max = std::size_t{100} << 20;
  std::size_t open_results_max = 100;
  /// While a transaction's results are pulled, its node is told so often that it is in use.
  std::int64_t keep_alive_ms = 10'000;
};

struct route_request {
  std::string_view method;
  std::string target;
  /// Empty, or the same for every attempt at one commit.
  std::string request_id;
  bool has_body = false;
  /// The body is complete only after `session::read_body`.
  bool body_follows = false;
};

struct route_response {
  int status = 0;
  std::string body;
  /// Kept for as long as the body.
  std::shared_ptr<request_memory> memory = nullptr;
};

class session {
 public:
  enum class step : std::uint8_t {
    read,   ///< the input is used up; send the output, and wait for more
    write,  ///< send the output, and let other connections have a turn
    call,   ///< make `request()`, and then call `complete`
    close,  ///< send the output, and close
  };
  enum class body_step : std::uint8_t { read, yield, complete, too_large, refused };

  explicit session(session_options options) : options_(std::move(options)) {}

  /// Removes what it has read from `input`. `now_ms` is of a steady clock.
  step advance(std::string_view& input, std::int64_t now_ms);
  /// The caller removes what it has sent.
  std::string& output() { return out_; }

  const route_request& request() const { return request_; }
  /// The value of the Authorization header; empty for none.
  const std::string& authorization() const { return authorization_; }
  /// The request's body. Once that is complete, the caller may take it.
  std::string& body() { return message_; }
  body_step read_body(std::string_view& input, std::int64_t now_ms);
  void complete(route_response response, std::int64_t now_ms);

  /// The key has been revoked: open results give no further row. Not during a call.
  void revoke(const route_response& why);
  /// No more input is read. `advance` still asks for the rollback of an open transaction. Not during a call.
  void close();

  /// Whether the call is that of a RUN, or of a COMMIT. An empty chunk may be sent during both.
  bool is_running() const { return call_ == call::run; }
  bool is_committing() const { return call_ == call::commit; }
  /// Whether the input that follows a whole message has a RESET.
  static bool has_reset(std::string_view input);

  bool is_authenticated() const { return authenticated_; }
  bool is_inside_message() const { return chunks_.is_inside_message(); }
  /// Closing it would lose nothing.
  bool is_idle() const { return !transaction_.is_explicit && results_.empty() && !is_inside_message(); }
  const std::list<result_stream>& results() const { return results_; }

 private:
  enum class state : std::uint8_t { handshake, hello, logon, ready, failed, closed };
  enum class call : std::uint8_t { none, logon, run, keep_alive, commit, rollback };

  /// An explicit transaction, or that of an auto-commit statement.
  struct transaction {
    bool is_explicit = false, read_only = false, has_written = false;
    std::string id;  ///< empty while no node holds it
    std::string database;
    std::optional<std::int64_t> deadline_ms;
    std::int64_t last_qid = -1;
    std::int64_t used_ms = 0;  ///< when its node last heard of it
    int commit_attempts = 0;
  };

  bool read_handshake(std::string_view& input);
  bool read_message(std::string_view& input);
  void dispatch(bool is_whole);
  bool is_allowed(request_tag tag) const;

  void hello(std::string_view fields);
  void greet();
  void logon(std::string_view fields);
  void route(std::string_view fields);
  std::optional<refusal> begin(const transaction_options& options);
  void start_run(bool is_whole);
  body_step finish_run();
  void write_body();
  void start_pull(std::string_view fields, bool discards);
  bool continue_pull();
  void commit();
  void roll_back();
  void start(call what, std::string_view method, std::string_view path, bool has_body);

  void logged_on();
  void open_result(route_response response);
  void committed();
  void route_failed(call what, const route_response& response);
  bool is_overdue() const { return transaction_.deadline_ms && now_ms_ >= *transaction_.deadline_ms; }

  /// Begins a SUCCESS with so many entries, which `send_reply` sends.
  wire_writer success(std::size_t entries);
  void send_reply() { append_message(out_, reply_); }
  void succeed();
  void fail(const refusal& why);

  const session_options options_;
  state state_ = state::handshake;
  int minor_version_ = 0;
  bool authenticated_ = false, hints_timeout_ = true;
  std::string authorization_;
  std::int64_t now_ms_ = 0;

  chunk_reader chunks_;
  std::string message_, reply_, out_;
  bool skips_message_ = false;
  std::optional<run_message> run_;
  std::optional<refusal> refused_body_;
  std::optional<refusal> revoked_;  ///< until a statement is admitted again

  call call_ = call::none;
  route_request request_;
  std::uint64_t commits_ = 0;

  transaction transaction_;
  std::list<result_stream> results_;
  struct pull {
    std::list<result_stream>::iterator from;
    std::int64_t rows;
    bool discards;
  };
  std::optional<pull> pull_;
};

}  // namespace waggle::bolt
