#include "net/rest/request_budget.hpp"

#include <algorithm>
#include <string>

#include "base/clock.hpp"
#include "base/text_out.hpp"

namespace waggle::rest {
namespace {
constexpr int memory_wait_ms_max = 10'000;
/// The node's budget sends no event when it has freed memory.
constexpr std::int64_t memory_retry_us = 100'000;
constexpr std::size_t stage_bytes_min = 8U << 20;
/// The store and the process itself take so much of a smaller budget that an ordinary batch would never find room in
/// it. There the pools alone bound input.
constexpr std::uint64_t awaited_budget_bytes_min = 128U << 20;
/// So much may exceed even the smallest budget, for one response at a time.
constexpr std::uint64_t lone_response_bytes = 64U << 20;
/// Below `http_options::buffered_body_bytes_max`, which refuses every caller alike.
constexpr std::size_t body_stage_bytes_max = 640U << 20;
}  // namespace

class request_budget::reservation final : public request_memory {
 public:
  reservation(request_budget& budget, const http_request& request)
      : budget_(budget),
        deadline_us_(request.deadline_steady_us),
        wait_left_us_(
            std::min<std::int64_t>(memory_wait_ms_max * 1000, (deadline_us_ - request.arrived_steady_us) / 2)),
        input_(budget.node_, memory_use::requests),
        output_(budget.node_, memory_use::responses) {
    owner_.bytes.fill(0xff);
  }
  ~reservation() override {
    set(budget_.body_, body_, 0);
    reservation::handled(0);
  }

  void set_owner(const tenant_id& tenant) override {
    owner_ = tenant;
    set(budget_.body_, body_, body_.bytes);
  }

  boost::asio::awaitable<result<void>> reserve_body(std::size_t bytes, std::size_t expected) override {
    return reserve(budget_.body_, body_, bytes, expected);
  }
  boost::asio::awaitable<result<void>> reserve_forwarding(std::size_t bytes) override {
    return reserve(budget_.forwarding_, forwarding_, bytes, bytes);
  }
  boost::asio::awaitable<result<void>> reserve_decoding(std::size_t bytes) override {
    // The default budget leaves a third of the memory free, and a lone request may use most of that too.
    constexpr std::uint64_t always_possible = 900U << 20;
    if (bytes > std::max(budget_.node_.limit() / 3 * 4, always_possible))
      co_return failure(ec::payload_too_large,
                        "The request needs more than the node's memory budget (tenancy.memory_budget_mb); send smaller "
                        "batches or shorter texts");
    co_return co_await reserve(budget_.decoding_, decoding_, bytes, bytes);
  }

  result<void> reserve_answer(std::size_t bytes) override {
    // The response, and either the rows that it is made from or one copy of it.
    const auto needed = 2 * bytes, before = response_.bytes;
    if (bytes <= free_bytes || needed <= before) return {};
    constexpr std::uint64_t always_possible = 256U << 20;
    if (needed > std::max(budget_.node_.limit(), always_possible))
      return failure(
          ec::payload_too_large,
          "The answer needs more than the node's memory budget (tenancy.memory_budget_mb); ask for fewer points");
    if (!budget_.response_.pool.try_grow(response_, owner_, needed, needed)) return refuse(budget_.response_);
    if (output_.try_resize(needed)) return {};
    // The collection that is being read may itself fill the budget, and then no retry would find room.
    const bool alone = budget_.node_.used(memory_use::responses) < output_.bytes() + memory_budget::small_bytes;
    if (alone && needed <= std::max(budget_.node_.limit() / 4, lone_response_bytes)) {
      output_.resize(needed);
      return {};
    }
    set(budget_.response_, response_, before);
    return budget_.node_.refuse("the response");
  }

  void handled(std::size_t response_bytes) override {
    input_.resize(body_.bytes);
    output_.resize(response_bytes > free_bytes ? response_bytes : 0);
    set(budget_.forwarding_, forwarding_, 0);
    set(budget_.decoding_, decoding_, 0);
    set(budget_.response_, response_, output_.bytes());
  }

  bool blocks_others() const override {
    return budget_.body_.pool.blocks_others(body_) || budget_.response_.pool.blocks_others(response_);
  }

 private:
  void set(stage& in, byte_pool::claim& held, std::size_t bytes) {
    const bool had_some = held.bytes != 0;
    in.pool.resize(held, owner_, bytes);
    if (had_some) in.released.notify();
  }

  static failure refuse(stage& in) {
    in.refused.add(1);
    failure why(ec::concurrency_limit, "Too many bytes are in flight: this tenant has used its share of the node's " +
                                           format_bytes(in.pool.capacity()) + " of " + std::string(in.name) +
                                           " memory (tenancy.memory_budget_mb); retry, or send fewer requests at once");
    why.retry_after_seconds = 1;
    return why;
  }

  bool try_reserve(stage& in, byte_pool::claim& held, std::size_t bytes, std::size_t expected) {
    const bool unforeseen = &held == &decoding_ && held.bytes != 0;
    if (!in.pool.try_grow(held, owner_, bytes, expected, unforeseen)) return false;
    const auto total = body_.bytes + forwarding_.bytes + decoding_.bytes;
    // The claim stays while the node frees memory, so the request keeps its turn.
    if (&held != &body_ && budget_.node_.limit() >= awaited_budget_bytes_min) return input_.try_resize(total);
    // Only their pool bounds bodies: half-read ones that waited for the node's budget would wait for each other.
    input_.resize(total);
    return true;
  }

  boost::asio::awaitable<result<void>> reserve(stage& in, byte_pool::claim& held, std::size_t bytes,
                                               std::size_t expected) {
    bool granted = try_reserve(in, held, bytes, expected);
    if (granted) co_return result<void>();
    budget_.waiting_.add(1);
    const auto began_us = system_clock().steady_us();
    const auto until_us = std::min(began_us + wait_left_us_, deadline_us_);
    while (!granted && system_clock().steady_us() < until_us) {
      auto waiting =
          in.released.wait([&] { return try_reserve(in, held, bytes, expected); }, wait_time(memory_retry_us));
      granted = co_await std::move(waiting);
    }
    wait_left_us_ -= system_clock().steady_us() - began_us;
    budget_.waiting_.add(-1);
    if (granted) co_return result<void>();
    if (held.bytes < bytes) co_return refuse(in);
    co_return budget_.node_.refuse("the request body");
  }

  request_budget& budget_;
  const std::int64_t deadline_us_;
  std::int64_t wait_left_us_;
  tenant_id owner_;
  byte_pool::claim body_, forwarding_, decoding_, response_;
  memory_charge input_, output_;
};

request_budget::stage::stage(std::string_view label, std::size_t capacity, metric_registry& metrics)
    : name(label),
      pool(std::max(capacity, stage_bytes_min)),
      refused(metrics
                  .family(metric_kind::counter, "waggle_http_memory_refusals_total",
                          "Requests refused because their tenant had used its share of the bytes in flight", {"stage"})
                  .counter({label})) {}

request_budget::request_budget(memory_budget& node, metric_registry& metrics)
    : node_(node),
      waiting_(metrics.gauge("waggle_http_memory_waiting", "Requests that wait for memory")),
      body_("body", std::min<std::size_t>(node.limit() / 4, body_stage_bytes_max), metrics),
      forwarding_("forwarding", node.limit() / 8, metrics),
      decoding_("decoding", node.limit() / 4, metrics),
      response_("response", node.limit() / 4, metrics) {}

std::shared_ptr<request_memory> request_budget::open(const http_request& request) {
  return std::make_shared<reservation>(*this, request);
}

std::size_t decoding_bytes(std::string_view body) {
  // The parser's memory grows with the number of values. Samples spare the worker a pass over the whole body.
  constexpr std::size_t samples = 64, sample_bytes = 128;
  std::size_t commas = 0;
  for (std::size_t i = 0; i < samples; ++i)
    commas += static_cast<std::size_t>(std::ranges::count(body.substr(body.size() / samples * i, sample_bytes), ','));
  return decoding_bytes(body.size(), body.size() * commas / (samples * sample_bytes));
}

std::size_t decoding_bytes(std::size_t body_bytes, std::size_t values) {
  constexpr std::size_t bytes_per_value = 32;
  return std::max(6 * body_bytes, 3 * body_bytes + bytes_per_value * values);
}

}  // namespace waggle::rest
