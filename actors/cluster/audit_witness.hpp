#pragma once
// Where each node's audit log stands, kept by all nodes: nobody sees in a chain's own files that its tail was cut. Every few seconds a node
// looks whether its files still have what it said last, and says where they end now.
// Owned by the node; ends before the runtime does. `take` and `find` on any thread.
#include <boost/asio/awaitable.hpp>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "actors/client/node_records.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/text_out.hpp"
#include "metrics/metrics.hpp"
#include "storage/audit/audit_verify.hpp"

namespace waggle {

inline constexpr std::string_view audit_heads_space = "audit_heads";

/// What the nodes have said, as the log has it.
class audit_heads {
 public:
  struct entry {
    chain_mark mark;
    std::int64_t said_ms = 0;
    std::uint64_t losses = 0;   ///< how often its files no longer had what it had said
    chain_head lost;            ///< the last time
    std::uint64_t version = 0;  ///< of its record
  };
  /// Other spaces are left alone.
  void take(const std::vector<record_change>& changes);
  std::optional<entry> find(std::uint64_t member) const;
  /// The member `audit` of a node's description, if it has said anything.
  void describe(std::uint64_t member, json_writer& w) const;

 private:
  mutable std::mutex lock_;
  std::map<std::string, entry> said_;  ///< by the member's number
};

class audit_witness {
 public:
  struct parts {
    runtime& rt;
    node_records& records;
    const audit_heads& heads;
    const clock& time;
    std::uint64_t self;
    std::filesystem::path directory;
    int retain_days;
    std::function<chain_mark()> end;  ///< of what is on the disk
  };
  audit_witness(parts with, metric_registry& metrics);
  void start();
  void stop() { tasks_.cancel(); }

 private:
  boost::asio::awaitable<void> say();

  const parts with_;
  counter_cell& losses_;
  task_group tasks_{with_.rt, "audit_witness"};
};

}  // namespace waggle
