#include "net/grpc/message_reader.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "base/text_out.hpp"
#include "net/http/shard.hpp"

namespace waggle::grpc {
namespace {

/// The window of a large message, once there is a reservation for it.
constexpr std::size_t wide_window_bytes = 1 << 20;

failure not_one_message() { return failure(ec::bad_request, "A call must carry exactly one whole message"); }

}  // namespace

void message_reader::add(std::string_view bytes) {
  if (failed_) return;
  const auto of_prefix = bytes.substr(0, message_prefix_bytes - prefix_.size());
  prefix_ += of_prefix;
  bytes.remove_prefix(of_prefix.size());
  received_ += bytes.size();
  if (has_prefix() && received_ > announced_bytes()) return fail(not_one_message());
  buffered_ += bytes;
  if (began_us_ != 0) pace_.moved(bytes.size(), steady_now_us());
  wake();
}

void message_reader::end() {
  ended_ = true;
  wake();
}

void message_reader::fail(failure why) {
  if (!failed_) failed_ = std::move(why);
  std::string().swap(buffered_);
  wake();
}

void message_reader::wake() {
  if (waiting_) waiting_->cancel();
}

void message_reader::check_pace(std::int64_t now_us) {
  if (!waiting_) return;
  const std::int64_t stall_us = std::int64_t{options_.body_stall_timeout_ms} * 1000;
  const auto earned_us = static_cast<std::int64_t>(received_ * 1'000'000 / options_.bytes_per_second_min);
  if (now_us > std::min({waiting_since_us_ + stall_us, began_us_ + stall_us + earned_us, request_.deadline_steady_us}))
    fail(failure(ec::request_timeout, "The message did not arrive in time"));
  else if (pace_.is_behind(now_us) && request_.memory->blocks_others())
    fail(failure(ec::request_timeout,
                 "The message arrives at less than 1 MiB/s, and another request needs its memory; retry, or send "
                 "smaller batches"));
}

std::size_t message_reader::announced_bytes() const {
  std::size_t bytes = 0;
  for (const char c : std::string_view(prefix_).substr(1)) bytes = bytes << 8 | static_cast<unsigned char>(c);
  return bytes;
}

result<void> message_reader::check_prefix() const {
  if (is_compressed() && (prefix_.front() != 1 || coding_ == body_coding::identity))
    return failure(ec::bad_request, "The message is marked as compressed, but grpc-encoding names no compression");
  if (announced_bytes() > bytes_max_)
    return failure(ec::payload_too_large,
                   "The message is larger than " + format_bytes(bytes_max_) + "; send smaller batches");
  return {};
}

boost::asio::awaitable<result<void>> message_reader::read(sender from) {
  request_.unread = nullptr;
  bytes_max_ = from == sender::known ? options_.body_bytes_max : request_memory::free_bytes;
  began_us_ = steady_now_us();
  pace_.start(began_us_);
  while (!failed_) {
    if (has_prefix())
      if (const auto checked = check_prefix(); !checked) co_return checked;
    if (!buffered_.empty()) {
      auto taking = is_compressed() ? take_compressed() : take_plain();
      const auto taken = co_await std::move(taking);
      if (!taken) co_return taken;
    } else if (ended_) {
      co_return finish();
    } else {
      co_await wait_for_client();
    }
  }
  co_return *failed_;
}

result<void> message_reader::finish() {
  if (!has_prefix() || received_ != announced_bytes()) return not_one_message();
  return inflater_ ? inflater_->finish() : result<void>();
}

boost::asio::awaitable<void> message_reader::wait_for_client() {
  const auto here = co_await boost::asio::this_coro::executor;
  channel_.flush();
  if (failed_) co_return;
  waiting_.emplace(here, boost::asio::steady_timer::time_point::max());
  waiting_since_us_ = steady_now_us();
  boost::system::error_code cancelled;
  co_await waiting_->async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, cancelled));
  waiting_.reset();
}

/// The wait does not count against the client.
boost::asio::awaitable<result<void>> message_reader::reserve(std::size_t bytes, std::size_t message_bytes) {
  // The pipeline adds the JSON to this reservation. Without room for it, whole messages would wait for each other.
  const auto expected = message_bytes + std::min(2 * message_bytes + request_memory::free_bytes, bytes_max_);
  const auto asked_us = steady_now_us();
  const auto room = co_await request_.memory->reserve_body(bytes, expected);
  const auto waited_us = steady_now_us() - asked_us;
  began_us_ += waited_us;
  pace_.excuse(waited_us);
  reserved_ = bytes;
  co_return room;
}

boost::asio::awaitable<result<void>> message_reader::take_plain() {
  const auto announced = announced_bytes();
  const bool large = announced > request_memory::free_bytes;
  // The reservation also covers what the window lets the client send next.
  if (large && reserved_ < std::min(announced, received_ + wide_window_bytes)) {
    const auto room = co_await reserve(std::min(announced, received_ + 2 * wide_window_bytes), announced);
    if (!room) co_return room;
  }
  auto& body = request_.body;
  const auto bytes = buffered_.size();
  if (body.empty()) {
    body.swap(buffered_);
  } else {
    // Each step copies what has come, so there are few.
    if (body.size() + bytes > body.capacity()) body.reserve(std::min(announced, 8 * (body.size() + bytes)));
    body += std::exchange(buffered_, {});
  }
  if (ended_) co_return result<void>();
  channel_.http2().consume(id_, bytes);
  if (large && !std::exchange(widened_, true)) channel_.http2().widen_window(id_, wide_window_bytes);
  co_return result<void>();
}

/// In slices that cannot expand far beyond the reservation, and with a turn for others after each step.
boost::asio::awaitable<result<void>> message_reader::take_compressed() {
  constexpr std::size_t expansion_max = 1032, slice_bytes_min = 64, step_bytes = 256 * 1024;
  const auto here = co_await boost::asio::this_coro::executor;
  if (!inflater_) {
    inflater_.emplace().start(coding_);
    reserved_ = request_memory::free_bytes;
  }
  auto& body = request_.body;
  const auto compressed = std::exchange(buffered_, {});
  for (std::string_view rest = compressed; !rest.empty() && !failed_;) {
    const auto slice = rest.substr(0, std::max(slice_bytes_min, (reserved_ - body.size()) / expansion_max));
    rest.remove_prefix(slice.size());
    if (const auto fed = inflater_->feed(slice, body, bytes_max_); !fed) co_return fed;
    if (body.size() <= reserved_) continue;
    const auto wanted = body.size() + step_bytes;
    const auto room = co_await reserve(wanted, 2 * wanted);
    if (!room) co_return room;
    co_await boost::asio::post(here, boost::asio::use_awaitable);
  }
  channel_.http2().consume(id_, compressed.size());
  co_return result<void>();
}

}  // namespace waggle::grpc
