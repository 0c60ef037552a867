// PackStream and Bolt's state machine. The first byte selects what the rest is: a value, the bytes of a connection, or
// the messages of one that has logged on, each after its size in one byte. The second seeds the routes' responses.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "fuzz.hpp"
#include "graph_query/store/memory_graph.hpp"
#include "net/bolt/packstream.hpp"
#include "net/bolt/session.hpp"

using namespace waggle;
using namespace waggle::bolt;
using fuzz::require;

namespace {

void check_value(std::string_view bytes) {
  const auto decoded = unpack(bytes);
  if (!decoded) return require(decoded.error().code == ec::validation_error, "a refusal blames the request");
  const graph_query::memory_graph empty;
  std::string once, twice;
  pack(once, empty, *decoded);
  const auto again = unpack(once);
  require(again.has_value(), "what is packed can be unpacked");
  pack(twice, empty, *again);
  require(once == twice, "packing is stable");
}

bool is_one_value(std::string_view bytes) {
  try {
    return wire_reader(bytes).skip().size() == bytes.size();
  } catch (const malformed&) {
    return false;
  }
}

session_options small_limits() {
  session_options options;
  options.logon_bytes_max = 64;
  options.small_message_bytes_max = 96;
  options.run_bytes_max = 192;
  options.open_results_max = 3;
  return options;
}

/// A connection to routes that fail now and then.
class simulation {
 public:
  simulation(std::string_view input, std::size_t piece_bytes, std::uint8_t seed)
      : input_(input), piece_bytes_(piece_bytes), random_(seed) {}

  /// What was sent to the client and to the routes.
  std::pair<std::string, std::string> run() {
    for (;;) {
      const auto step = session_.advance(piece_, now_ms_);
      sent_ += std::exchange(session_.output(), {});
      if (step == session::step::close) break;
      if (step == session::step::call) serve();
      if (step == session::step::read && !refill()) session_.close();
      require(session_.body().size() <= 2 * small_limits().run_bytes_max, "messages are bounded");
      require(session_.results().size() <= small_limits().open_results_max, "open results are bounded");
    }
    require(!in_transaction_, "a closed connection leaves no transaction open");
    return {sent_, requests_};
  }

 private:
  bool refill() {
    require(piece_.empty(), "more input is asked for only when it is used up");
    piece_ = input_.substr(0, piece_bytes_);
    input_.remove_prefix(piece_.size());
    return !piece_.empty();
  }

  std::uint32_t draw(std::uint32_t choices) {
    random_ = random_ * 1664525 + 1013904223;
    return (random_ >> 16) % choices;
  }

  bool read_body() {
    for (;;) {
      const auto step = session_.read_body(piece_, now_ms_);
      if (step == session::body_step::yield || (step == session::body_step::read && refill())) continue;
      return step == session::body_step::complete;
    }
  }

  route_response rows() {
    route_response response{200, {}};
    const auto count = draw(4);
    wire_writer w(response.body);
    w.map(4).string("columns").list(1).string("a").string("type").string(draw(2) == 0 ? "r" : "w");
    w.string("transaction_id").string("t").string("row_count").integer(count);
    for (std::uint32_t i = 0; i < count; ++i) w.list(1).integer(i);
    return response;
  }

  void serve() {
    const auto request = session_.request();
    requests_ += request.target + request.request_id;
    require(session_.is_authenticated() || session_.body().find("RETURN 1") != std::string::npos,
            "only the key is checked before a logon");
    require(session_.authorization().find_first_of("\r\n") == std::string::npos, "a key is one header");
    const bool names_transaction = request.target.starts_with("/cypher/transactions/");
    require(names_transaction == in_transaction_, "requests go to the open transaction, and only to that");
    route_response response{503, R"({"code":"NO_QUORUM"})"};
    const auto fate = draw(12);
    if (fate == 0 && names_transaction) {
      response = {404, R"({"code":"TRANSACTION_NOT_FOUND"})"};
      in_transaction_ = false;
    } else if (fate > 1 && (!request.body_follows || read_body())) {
      require(!request.has_body || is_one_value(session_.body()), "a body is well-formed");
      requests_ += session_.body();
      response = rows();
      in_transaction_ = request.target != "/cypher" && request.has_body;
    }
    if (request.method == "DELETE") in_transaction_ = false;
    session_.complete(std::move(response), now_ms_ += draw(8));
  }

  session session_{small_limits()};
  std::string_view input_, piece_;
  std::size_t piece_bytes_;
  std::uint32_t random_;
  std::int64_t now_ms_ = 0;
  bool in_transaction_ = false;
  std::string sent_, requests_;
};

void check_connection(std::string_view bytes, std::uint8_t seed) {
  const auto whole = simulation(bytes, bytes.size(), seed).run();
  require(simulation(bytes, 1 + seed % 7, seed).run() == whole, "the same happens however the bytes are split");
  auto replies = std::string_view(whole.first).substr(std::min<std::size_t>(4, whole.first.size()));
  for (chunk_reader chunks; !replies.empty();) {
    std::string reply;
    require(chunks.read(replies, reply, 1 << 20) == chunk_reader::progress::complete && is_one_value(reply),
            "a reply is well-formed");
  }
}

std::string after_logon(std::string_view messages) {
  std::string bytes(handshake_magic);
  bytes.append({0, 0, 4, 5}).resize(handshake_bytes);
  append_message(bytes, "\xb1\x01\xa0");
  append_message(bytes, "\xb1\x6a\xa0");
  while (!messages.empty()) {
    const auto size = fuzz::take_choice(messages);
    const auto message = messages.substr(0, size);
    append_message(bytes, message);
    messages.remove_prefix(message.size());
  }
  return bytes;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto input = fuzz::view(data, size);
  const auto mode = fuzz::take_choice(input) % 3;
  const auto seed = fuzz::take_choice(input);
  if (mode == 0) check_value(input);
  if (mode == 1) check_connection(input, seed);
  if (mode == 2) check_connection(after_logon(input), seed);
  return 0;
}
