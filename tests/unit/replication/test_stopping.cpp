// The group of a node that stops: its pools take no more work, and that is no failure of the store.
#include <doctest/doctest.h>

#include <caf/send.hpp>
#include <chrono>
#include <filesystem>
#include <mutex>
#include <thread>

#include "actors/protocol/account_board.hpp"
#include "actors/replication/group_state.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/log/operation.hpp"

using namespace waggle;

namespace {

class stopping_node {
 public:
  stopping_node() {
    kv_store::options options;
    options.directory = directory_ / "kv";
    auto opened = kv_store::open(options);
    REQUIRE(opened.has_value());
    kv_ = std::move(*opened);
    runtime_options few;
    few.workers = 2;
    rt_ = std::make_unique<runtime>(few);
    builds_ = std::make_unique<build_pool>(*rt_);
    services_.reset(new node_services{{*kv_, time_, directory_, accounts_}, *rt_, *builds_, index_});
    services_->write_queue_max = limits::write_queue_entries_all_max;
    group_ = spawn_replication_group(*services_, group_id{}, status_);
    rt_->adopt(group_);
    REQUIRE(comes([this] { return status_->ready.load(); }));
  }
  ~stopping_node() {
    group_ = nullptr;
    builds_.reset();
    rt_.reset();
    services_.reset();
    kv_.reset();
    std::filesystem::remove_all(directory_);
  }
  /// Many more than one log write takes.
  void write(int entries) {
    log_entry entry;
    entry.parts.push_back({shard_id{}, {count_reads_op{}}});
    const auto bytes = std::make_shared<std::string>(encode_entry(entry));
    for (int i = 0; i < entries; ++i) caf::anon_send(group_, propose{tenant_id{}, std::make_shared<std::string>(*bytes), false});
  }
  /// Generous: reaching the end means that something was lost, not that the machine is slow.
  template <class Condition>
  static bool comes(Condition condition) {
    for (int waited = 0; waited < 60'000; ++waited) {
      if (condition()) return true;
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return false;
  }
  group_status& status() { return *status_; }
  runtime& rt() { return *rt_; }

 private:
  const std::filesystem::path directory_ = std::filesystem::temp_directory_path() / ("waggle-group-" + new_uuid_v4());
  system_clock time_;
  std::unique_ptr<kv_store> kv_;
  index_figures index_;
  account_board accounts_;
  std::unique_ptr<runtime> rt_;
  std::unique_ptr<build_pool> builds_;
  std::unique_ptr<node_services> services_;
  std::shared_ptr<group_status> status_ = std::make_shared<group_status>();
  replication_group_actor group_;
};

}  // namespace

TEST_CASE("group: writes that are under way when the node stops are no failure of the store") {
  std::mutex lock;
  std::string said;
  log_options options;
  options.sink = [&](std::string_view line) {
    const std::lock_guard guard(lock);
    said.append(line).append("\n");
  };
  log_start(options);
  {
    stopping_node node;
    const auto before = node.status().batches.load();
    node.write(30'000);
    REQUIRE(stopping_node::comes([&] { return node.status().batches > before; }));
    CHECK(node.rt().stop().actors_left == 0);
    CHECK(node.status().waiting > 0);  // or nothing was tested
    CHECK_FALSE(node.status().failed);
  }
  log_stop();
  CHECK(said == "");
}
