#pragma once
// The answer to a tool call while the tool works. When the tool says how far it is and the client wants to know, or when it takes
// long, the answer becomes a stream of events; else it is one JSON object, as ever. Lives in the handler; the connection's thread,
// but for `stop` and `reached`.
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <optional>

#include "net/mcp/running_calls.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/open_stream.hpp"

namespace waggle::mcp {

class live_answer final : public work_watcher {
 public:
  live_answer(const turn& t, const boost::asio::any_io_executor& here);
  ~live_answer();
  live_answer(const live_answer&) = delete;
  live_answer& operator=(const live_answer&) = delete;

  void reached(std::size_t part, std::size_t parts) override;
  /// What is sent last is an event, too; or nothing, when nobody wants it any more.
  bool is_stream() const { return stream_ || stopped(); }
  std::string last_event(std::string_view message);

 private:
  void begin();
  void report(std::size_t part, std::size_t parts);
  void send(std::string_view message);
  void look_later(std::chrono::milliseconds in);

  const turn& turn_;
  const std::string progress_token_;  ///< JSON; "" = the client does not ask
  boost::asio::steady_timer timer_;
  const std::shared_ptr<live_answer*> self_;  ///< for the timer, which may come late: null when this is gone
  std::optional<running_calls::entry> running_;
  std::unique_ptr<rest::open_stream> stream_;
  bool refused_ = false;      ///< no stream could be had
  std::uint64_t number_ = 0;  ///< of the stream in its session; 0: nobody can go on with it
  std::optional<std::size_t> reached_;
  std::int64_t told_us_ = 0;
};

}  // namespace waggle::mcp
