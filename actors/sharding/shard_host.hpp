#pragma once
// Answers for the shards that lie on this node, in annexes. Searches are jobs of the tenant itself, so it has one share of the workers however many
// shards it has. Owned by the node; coroutines on any worker.
#include <map>
#include <mutex>

#include "actors/client/database.hpp"
#include "actors/client/ledger.hpp"
#include "actors/protocol/services.hpp"
#include "actors/sharding/shard_wire.hpp"
#include "base/clock.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

inline std::int64_t steady_now_us() { return system_clock().steady_us(); }

class shard_host {
 public:
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;
  /// For `shard_topic::qdrant`.
  using front_end = std::function<result<std::string>(shard_view::views shards, std::string_view question, std::size_t bytes_max)>;
  struct parts {
    node_services& node;
    database& db;
    ledger& book;
    const peer_rpc& lines;
    front_end qdrant;
  };
  explicit shard_host(parts with) : with_(std::move(with)) {}

  /// NOT_READY: this node may not answer for that group now, and has done nothing. COLLECTION_NOT_FOUND: there is no such shard.
  reply<shard_reply> answer(shard_call call, std::int64_t until_us);
  /// The same, from another node.
  reply<std::string> answer(std::string encoded);
  /// Pins that nobody has renewed for so long go.
  static constexpr std::int64_t pin_us_max = 60'000'000;
  void forget_old_pins();

 private:
  /// How old its data are, if this node does not lead.
  reply<std::optional<std::int64_t>> may_answer(const group_status& status, std::optional<std::int64_t> age_ms);
  reply<shard_reply> carry_out(shard_call& call, tenant_id annex, std::int64_t until_us);
  reply<shard_reply> write(shard_call& call, call_context& scope);
  reply<std::string> ask(const shard_call& call, call_context& scope);
  reply<shard_reply> use_pin(const shard_call& call, tenant_id annex);
  result<shard_account> account_of(const tenant_context& annex, collection_id shard, const kv_snapshot* at = nullptr) const;

  struct pinned {
    std::shared_ptr<const kv_snapshot> at;
    std::int64_t renewed_us = 0;
  };
  const parts with_;
  std::mutex lock_;
  std::map<std::uint64_t, pinned> pins_;
};

}  // namespace waggle
