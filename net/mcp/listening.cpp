// Streams for news that no request waits for: GET in the revisions with sessions, subscriptions/listen in the stateless one. The only
// news is that a key may call other tools than before. Each stream looks once a second whether its sender may still be here, and what
// it may do: so it ends with its key, as a request would.
#include <atomic>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "net/mcp/desk.hpp"
#include "net/mcp/refusal.hpp"
#include "net/mcp/turn.hpp"
#include "net/rest/open_stream.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::mcp {
namespace {
constexpr std::chrono::milliseconds look_every{1000};
constexpr std::chrono::milliseconds look_for_events_every{50};
constexpr std::int64_t sign_of_life_every_us = 15'000'000;
constexpr std::string_view subscription_key = "io.modelcontextprotocol/subscriptionId";

std::int64_t now_us() { return system_clock().steady_us(); }

/// Waits, until there is nothing left to wait for.
class patience {
 public:
  explicit patience(const boost::asio::any_io_executor& here) : timer_(here) {}
  std::function<void(rest::open_stream::news)> ends() {
    return [this](rest::open_stream::news) {
      over_ = true;
      timer_.cancel();
    };
  }
  /// False when it is over.
  boost::asio::awaitable<bool> wait(std::chrono::milliseconds time) {
    boost::system::error_code ignored;
    timer_.expires_after(time);
    if (!over_) co_await timer_.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
    co_return !over_;
  }

 private:
  boost::asio::steady_timer timer_;
  bool over_ = false;
};

/// The tools that the sender may call now; nothing when it may no longer be here.
boost::asio::awaitable<std::optional<std::uint64_t>> tools_now(endpoint_context& c, std::uint64_t before) {
  const auto who = co_await c.routes.who_now(c);
  if (who) co_return digest_of_tools(c, *with_rights_of_mcp(*who, c.config.mcp));
  // That it can't be known now is no refusal.
  if (info(who.error().code).http_status >= 500) co_return before;
  co_return std::nullopt;
}

/// `known`: the tools that the client knows of. `changed`: what it is told when they are others; "" = nothing.
boost::asio::awaitable<void> tell_changes(endpoint_context& c, rest::open_stream& stream, patience& p, std::atomic<std::uint64_t>& known,
                                          std::string changed, std::function<bool()> goes_on) {
  auto said_us = now_us();
  do {
    const auto now = co_await tools_now(c, known);
    if (!now || !goes_on()) co_return;
    if (*now != known && !changed.empty()) {
      stream.send(changed);
      said_us = now_us();
      known = *now;
    } else if (now_us() - said_us > sign_of_life_every_us) {
      stream.send(sign_of_life);
      said_us = now_us();
    }
  } while (co_await p.wait(look_every));
}

/// A notification, or what a request to listen is answered in the end, names the request.
std::string about_subscription(const turn& t, std::string_view method, std::string_view more) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("jsonrpc", "2.0").member("method", method).key("params").begin_object().key("_meta").begin_object();
  w.member_raw(subscription_key, t.asked.id).end_object();
  if (!more.empty()) w.member_raw("notifications", more);
  w.end_object().end_object();
  return write_event(out);
}

std::string end_of_subscription(const turn& t) {
  std::string out;
  json_writer(out).begin_object().member("resultType", "complete").key("_meta").begin_object().member_raw(subscription_key, t.asked.id)
      .member_raw("io.modelcontextprotocol/serverInfo", implementation(t.c)).end_object().end_object();
  return write_event(write_result(t.asked.id, out));
}

}  // namespace

rpc_answer listen(const turn& t) {
  const auto wanted = t.asked.params["notifications"];
  if (!wanted.is_object()) co_return bad_params("notifications: must be an object");
  if (!t.takes_events) co_return rpc_error{rpc_code::invalid_request, "Accept must allow text/event-stream", R"("code":"NOT_ACCEPTABLE")", 406};
  const auto tools = wanted["toolsListChanged"];
  const bool about_tools = tools.is_bool() && tools.as_bool();
  auto& c = t.c;
  patience p(co_await boost::asio::this_coro::executor);
  auto head = head_of_events();
  head.body = about_subscription(t, "notifications/subscriptions/acknowledged", about_tools ? R"({"toolsListChanged":true})" : "{}");
  const auto stream = rest::open_stream::listen(c, std::move(head), p.ends());
  if (!stream) co_return error_of(stream.error(), c.http().correlation_id, t.asked.method);
  std::atomic<std::uint64_t> known = digest_of_tools(c, *c.who);
  auto changed = about_tools ? about_subscription(t, "notifications/tools/list_changed", {}) : std::string();
  std::function<bool()> always = [] { return true; };
  co_await tell_changes(c, **stream, p, known, std::move(changed), std::move(always));
  co_return end_of_subscription(t);
}

rest::answer listen_to_session(endpoint_context& c, std::string session) {
  auto& sessions = c.state.sessions;
  const auto& tenant = c.scope.who().tenant();
  const auto notes = sessions.notes(tenant, session);
  if (!notes) co_return failure(ec::not_ready, "The session has just ended");
  patience p(co_await boost::asio::this_coro::executor);
  // Before the head is sent: a client that has it may ask for the next stream, which another thread serves.
  const auto me = ++notes->asked;
  const auto stream = rest::open_stream::listen(c, head_of_events(), p.ends());
  if (!stream) co_return stream.error();
  if (notes->tools == 0) notes->tools = digest_of_tools(c, *c.who);
  // A message goes to one stream only: the newest, because the client may have lost the others without a word.
  for (auto newest = notes->listener.load(); newest < me && !notes->listener.compare_exchange_weak(newest, me);) {}
  std::function<bool()> goes_on = [&, owner = owner_of(*c.who)] {
    return notes->listener == me && sessions.use(tenant, session, owner, system_clock().unix_ms() / 1000, limits_of(c));
  };
  std::string changed = write_event(R"({"jsonrpc":"2.0","method":"notifications/tools/list_changed"})");
  co_await tell_changes(c, **stream, p, notes->tools, std::move(changed), std::move(goes_on));
  co_return http_response{};
}

rest::answer resume(endpoint_context& c, std::string session, std::string last) {
  const auto& events = c.state.events;
  auto missed = events.after(session, last);
  if (!missed) co_return failure(ec::bad_request, "Last-Event-ID: the events after this id are no longer kept");
  patience p(co_await boost::asio::this_coro::executor);
  const auto stream = rest::open_stream::begin(c, head_of_events(), std::nullopt, p.ends());
  if (!stream) co_return stream.error();
  constexpr std::size_t piece_bytes = 64 * 1024;
  for (auto said_us = now_us(); missed; missed = events.after(session, missed->last)) {
    if (missed->events.empty() && now_us() - said_us > sign_of_life_every_us) missed->events = sign_of_life;
    if (!missed->events.empty()) said_us = now_us();
    for (std::string_view rest = missed->events; !rest.empty(); rest.remove_prefix(std::min(rest.size(), piece_bytes))) {
      (*stream)->send(rest.substr(0, piece_bytes));
      if (!co_await (*stream)->taken()) co_return http_response{};
    }
    if (missed->ended || !co_await p.wait(look_for_events_every)) break;
  }
  co_return http_response{};
}

}  // namespace waggle::mcp
