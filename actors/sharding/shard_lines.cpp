#include "actors/sharding/shard_lines.hpp"

#include <future>

#include "actors/runtime/ask.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/codec.hpp"
#include "storage/apply/lost_points.hpp"

namespace waggle {
namespace {
using kind = shard_call::kind;
constexpr std::int64_t pinned_call_us_max = 30'000'000;

result<std::vector<std::string>> bodies_of(std::vector<result<shard_reply>>& replies) {
  std::vector<std::string> all;
  for (auto& one : replies) {
    if (!one) return one.error();
    all.push_back(std::move(one->body));
  }
  return all;
}
}  // namespace

class shard_lines::request_line final : public shard_line {
 public:
  request_line(shard_lines& lines, call_context& scope, const collection_record& of)
      : shard_line(of.config.shard_count), lines_(lines), scope_(scope), of_{.owner = of.owner, .id = of.id, .spread = of.spread} {}

  shard_key collection() const override { return {of_.owner, of_.id, shard_id(0)}; }

  result<std::vector<std::string>> ask(shard_topic topic, std::vector<question> questions) const override {
    const auto age_ms = scope_.only_reads() ? scope_.max_staleness_ms() : std::optional<std::int64_t>();
    if (!age_ms) return age_ms.error();
    if (scope_.deadline_ms() <= 0) return failure(ec::deadline_exceeded);
    std::vector<shard_call> calls;
    for (auto& [shard, text] : questions) {
      auto& call = calls.emplace_back(call_to(kind::ask, of_, shard.value));
      call.topic = topic;
      call.body = std::move(text);
      call.age_ms = *age_ms;
    }
    auto all = call_within_allowance(calls);
    if (!all) return all.error();
    if (topic == shard_topic::rows || topic == shard_topic::qdrant)
      if (const auto asked = ask_damaged_again(calls, *all); !asked) return asked.error();
    return bodies_of(*all);
  }

 private:
  /// Replaces the refusals of shards that have lost vectors by their partial answers, if the call may use those.
  result<void> ask_damaged_again(const std::vector<shard_call>& calls, replies& all) const {
    std::uint64_t lost = 0;
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (all[i] || all[i].error().code != ec::precondition_failed) continue;
      if (!scope_.goes_on_without(0)) return vectors_are_lost();
      auto call = calls[i];
      call.body.insert(0, 1, static_cast<char>(std::exchange(call.topic, shard_topic::partial)));
      auto again = call_within_allowance({call});
      all[i] = again ? std::move(again->front()) : again.error();
      if (!all[i]) return all[i].error();
      lost += byte_reader(all[i]->body).fixed<std::uint64_t>();
      all[i]->body.erase(0, sizeof lost);
      scope_.goes_on_without(lost);
    }
    return {};
  }

  result<replies> call_within_allowance(const std::vector<shard_call>& calls) const {
    // The shards share an allowance. Those that need more are asked again, once a larger one is reserved (ADR 0067).
    replies all(calls.size(), failure(ec::payload_too_large));
    std::size_t received = 0;
    constexpr std::size_t allowances[] = {16u << 20, 96u << 20, 256u << 20};
    for (const auto allowance : allowances) {
      std::vector<std::size_t> open;
      for (std::size_t i = 0; i < all.size(); ++i)
        if (!all[i] && all[i].error().code == ec::payload_too_large) open.push_back(i);
      if (open.empty()) break;
      if (allowance != allowances[0] && scope_.only_reads())
        if (const auto room = scope_.reserve_answer(received + allowance); !room) return room.error();
      std::vector<shard_call> round;
      for (const auto i : open) round.emplace_back(calls[i]).reply_bytes_max = allowance / open.size();
      auto asking = [&to = lines_.calls_, round = std::move(round), until_us = scope_.deadline_us()]() mutable { return to.call_all(std::move(round), until_us); };
      auto answered = lines_.wait_for(std::move(asking), open.size());
      for (std::size_t n = 0; n < open.size(); ++n) {
        if (answered[n]) received += answered[n]->body.size();
        all[open[n]] = std::move(answered[n]);
      }
    }
    if (scope_.only_reads())
      if (const auto room = scope_.reserve_answer(received); !room) return room.error();
    for (const auto& one : all)
      if (one && one->staleness_ms) scope_.saw_staleness(*one->staleness_ms);
    return all;
  }

  shard_lines& lines_;
  call_context& scope_;
  const collection_record of_;  ///< only its place: the notes may be large
};

class shard_lines::pinned_line final : public shard_line {
 public:
  using pins = std::vector<std::pair<std::uint64_t, shard_call>>;
  pinned_line(shard_lines& lines, pins at_nodes) : shard_line(static_cast<std::uint32_t>(at_nodes.size())), lines_(lines), at_nodes_(std::move(at_nodes)) {}

  /// Each to its node, at once.
  static boost::asio::awaitable<replies> call_each(shard_calls& to, pins calls, std::int64_t within_us) {
    replies all(calls.size(), failure(ec::internal_error));
    const auto call_one = [&](const pins::value_type& one) -> boost::asio::awaitable<void> {
      auto answer = co_await to.call_at(one.first, one.second, steady_now_us() + within_us);
      all[static_cast<std::size_t>(&one - calls.data())] = std::move(answer);
    };
    co_await for_each_at_once(calls, call_one);
    co_return all;
  }

  result<std::vector<std::string>> ask(shard_topic topic, std::vector<question> questions) const override {
    if (topic != shard_topic::keys) return failure::internal("only keys are kept as they were");
    pins calls;
    for (auto& [shard, text] : questions) calls.emplace_back(at_nodes_[shard.value]).second.body = std::move(text);
    auto asking = [&to = lines_.calls_, calls = std::move(calls)]() mutable { return call_each(to, std::move(calls), pinned_call_us_max); };
    auto all = lines_.wait_for(std::move(asking), questions.size());
    return bodies_of(all);
  }

 private:
  shard_lines& lines_;
  const pins at_nodes_;
};

shard_lines::replies shard_lines::wait_for(std::function<boost::asio::awaitable<replies>()> asking, std::size_t count) {
  const auto told = std::make_shared<std::promise<replies>>();
  auto answer = told->get_future();
  auto run = [told, asking = std::move(asking)]() -> boost::asio::awaitable<void> {
    auto all = co_await asking();
    told->set_value(std::move(all));
  };
  if (fiber_pool::in_fiber()) {
    fiber_pool::await(std::move(run));
    return answer.get();
  }
  boost::asio::co_spawn(rt_.next_context(), std::move(run), [told](std::exception_ptr thrown) {
    if (thrown) told->set_exception(thrown);
  });
  while (answer.wait_for(std::chrono::milliseconds(100)) != std::future_status::ready)
    if (calls_.stopping()) return replies(count, failure(ec::shutting_down));
  return answer.get();
}

std::shared_ptr<const shard_line> shard_lines::line_to(call_context& scope, const collection_record& of) {
  return std::make_shared<const request_line>(*this, scope, of);
}

shard_lines::reply<void> shard_lines::run_as(tenant_id charged, call_context& scope, const std::function<void()>& work) {
  return fibers_.run(charged, std::chrono::milliseconds(scope.deadline_ms()), [&work]() -> result<void> {
    try {
      work();
      return {};
    } catch (const shards_failed& thrown) {
      return thrown.why;
    }
  });
}

result<std::shared_ptr<const shard_line>> shard_lines::pin(const collection_record& of) {
  std::vector<shard_call> calls;
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) calls.push_back(call_to(kind::pin, of, s));
  const auto all = wait_for([&to = calls_, calls] { return to.call_all(calls, steady_now_us() + pinned_call_us_max); }, calls.size());
  pinned_line::pins at_nodes;
  for (std::size_t s = 0; s < all.size(); ++s) {
    if (!all[s]) continue;
    auto& call = at_nodes.emplace_back(all[s]->node, call_to(kind::ask, of, s)).second;
    call.pin = all[s]->number;
  }
  const auto line = std::make_shared<const pinned_line>(*this, at_nodes);
  {
    const std::lock_guard guard(lock_);
    pins_.push_back({line, std::move(at_nodes), steady_now_us()});
  }
  if (const auto whole = unless_failed(all); !whole) return whole.error();
  return std::shared_ptr<const shard_line>(line);
}

boost::asio::awaitable<void> shard_lines::tend_pins() {
  pinned_line::pins calls;
  {
    const std::lock_guard guard(lock_);
    std::erase_if(pins_, [&, now_us = steady_now_us()](held_pins& one) {
      const bool over = one.line.expired();
      if (!over && now_us - one.renewed_us < shard_host::pin_us_max / 6) return false;
      one.renewed_us = now_us;
      for (const auto& pin : one.at_nodes) calls.emplace_back(pin).second.what = over ? kind::unpin : kind::renew;
      return over;
    });
  }
  constexpr std::int64_t within_us = 2'000'000;
  static_cast<void>(co_await pinned_line::call_each(calls_, std::move(calls), within_us));
}

}  // namespace waggle
