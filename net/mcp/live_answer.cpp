#include "net/mcp/live_answer.hpp"

#include <boost/asio/post.hpp>

#include "actors/runtime/tenant_strand.hpp"
#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "net/mcp/desk.hpp"

namespace waggle::mcp {
namespace {
constexpr std::chrono::milliseconds is_long{1000};
constexpr std::chrono::milliseconds sign_of_life_every{15'000};
constexpr std::int64_t notification_every_us = 10'000;

std::string token_of(const message& asked) {
  const auto token = asked.params["_meta"]["progressToken"];
  return token.is_string() || token.is_integer() ? token.to_text() : std::string();
}

std::string progress(std::string_view token, std::size_t part, std::size_t parts) {
  std::string out;
  json_writer(out).begin_object().member("jsonrpc", "2.0").member("method", "notifications/progress").key("params").begin_object()
      .member_raw("progressToken", token).member("progress", part).member("total", parts).end_object().end_object();
  return out;
}
}  // namespace

http_response head_of_events() {
  http_response head;
  head.content_type = "text/event-stream";
  head.headers.push_back({"X-Accel-Buffering", "no"});
  return head;
}

live_answer::live_answer(const turn& t, const boost::asio::any_io_executor& here)
    : turn_(t), progress_token_(token_of(t.asked)), timer_(here), self_(std::make_shared<live_answer*>(this)) {
  if (!t.session.empty()) running_.emplace(t.c.state.calls, running_calls::name_of(t.session, t.asked.id), *this);
  t.c.scope.set_watcher(this);
  look_later(is_long);
}

live_answer::~live_answer() {
  turn_.c.scope.set_watcher(nullptr);
  *self_ = nullptr;
  if (number_ > 0) turn_.c.state.events.end(turn_.session, number_);
}

void live_answer::look_later(std::chrono::milliseconds in) {
  timer_.expires_after(in);
  timer_.async_wait([self = self_](const boost::system::error_code& code) {
    auto* me = *self;
    if (code || !me || me->refused_) return;
    if (me->stream_)
      me->stream_->send(sign_of_life);
    else
      me->begin();
    me->look_later(sign_of_life_every);
  });
}

void live_answer::begin() {
  auto head = head_of_events();
  auto& events = turn_.c.state.events;
  if (!turn_.session.empty()) {
    number_ = events.open(turn_.session);
    // Older clients would take it for a message.
    if (turn_.rev.name >= "2025-11-25") head.body = events.add_first(turn_.session, number_);
  }
  auto begun = rest::open_stream::begin(turn_.c, std::move(head), std::nullopt, [this](rest::open_stream::news what) {
    // Clients with sessions say when they no longer want an answer; losing the connection says nothing.
    if (what == rest::open_stream::news::client_gone && turn_.rev.stateless()) stop();
  });
  refused_ = !begun;
  if (begun) stream_ = std::move(*begun);
}

void live_answer::send(std::string_view message) {
  stream_->send(number_ > 0 ? turn_.c.state.events.add(turn_.session, number_, message) : write_event(message));
}

void live_answer::reached(std::size_t part, std::size_t parts) {
  if (progress_token_.empty() || parts < 2) return;
  if (!running_strand()) return report(part, parts);
  boost::asio::post(timer_.get_executor(), [self = self_, part, parts] {
    if (*self) (*self)->report(part, parts);
  });
}

void live_answer::report(std::size_t part, std::size_t parts) {
  if (refused_ || (reached_ && part <= *reached_)) return;
  const auto now_us = system_clock().steady_us();
  if (reached_ && now_us - told_us_ < notification_every_us) return;
  if (!stream_) begin();
  if (!stream_) return;
  reached_ = part;
  told_us_ = now_us;
  send(progress(progress_token_, part, parts));
}

std::string live_answer::last_event(std::string_view message) {
  if (stopped()) return {};
  return number_ > 0 ? turn_.c.state.events.add(turn_.session, number_, message) : write_event(message);
}

}  // namespace waggle::mcp
