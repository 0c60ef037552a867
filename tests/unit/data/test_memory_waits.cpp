// How a collection's writes, loads and unloads wait, and how each wait ends.
#include <doctest/doctest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>
#include <caf/send.hpp>
#include <filesystem>
#include <functional>
#include <string>

#include "actors/data/collection_state.hpp"
#include "actors/data/write_throttle.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/replication/group_state.hpp"
#include "actors/runtime/ask.hpp"
#include "base/uuid.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

using namespace waggle;

namespace {
constexpr std::uint64_t one_mib = 1U << 20;
using shared_reader = std::shared_ptr<const collection_reader>;

struct frozen_clock final : waggle::clock {
  std::int64_t unix_ms() const override { return 1'800'000'000'000; }
  std::int64_t steady_us() const override { return 1'000'000; }
};

/// Runs `test(node, collection)` on an empty collection under a budget of 32 MiB.
void with_collection(const waggle::clock& time,
                     const std::function<void(node_services&, const collection_actor&)>& test) {
  const auto directory = std::filesystem::temp_directory_path() / ("waggle-waits-" + new_uuid_v4());
  kv_store::options options;
  options.directory = directory / "kv";
  {
    auto kv = kv_store::open(options);
    REQUIRE(kv.has_value());
    account_board accounts;
    index_figures index;
    runtime_options few;
    few.workers = 2;
    runtime rt(few);
    build_pool builds(rt);
    node_services node{{**kv, time, directory, accounts}, rt, builds, index};
    node.memory = std::make_shared<memory_budget>(32 * one_mib);
    {
      const auto group = spawn_replication_group(node, group_id{}, std::make_shared<group_status>());
      rt.adopt(group);
      auto record = std::make_shared<collection_record>();
      record->config.dimension = 2;
      const auto collection = spawn_collection(node, group, record);
      rt.adopt(collection);
      test(node, collection);
    }
    rt.stop();
  }
  std::filesystem::remove_all(directory);
}

result<shared_reader> reader_of(node_services& node, const collection_actor& collection, std::int64_t deadline_us = 0) {
  const open_reader request{context_mint::standalone(), true, deadline_us};
  auto asking = ask<shared_reader>(node.rt, collection, request, limits::ask_deadline_ms_max);
  return boost::asio::co_spawn(node.rt.context(0), std::move(asking), boost::asio::use_future).get();
}
}  // namespace

TEST_CASE("write throttle: a write is refused at half of its time, and goes on as soon as there is room") {
  memory_budget budget(32 * one_mib);
  memory_charge others(budget, memory_use::indexes, 32 * one_mib);
  write_throttle throttle(budget);
  const shard_memory::usage held;
  std::string outcomes;
  const auto note = [&outcomes](const failure* why) { outcomes.append(why ? info(why->code).name : "ok").append(";"); };
  CHECK(throttle.admits(0, held));
  CHECK_FALSE(throttle.admits(one_mib, held));
  throttle.delay(one_mib, 0, 1000, note);
  throttle.delay(one_mib, 0, 30'000'000, note);
  throttle.recheck(held, 499);
  CHECK(outcomes.empty());
  throttle.recheck(held, 500);
  CHECK(outcomes == "QUEUE_FULL;");
  others.resize(0);
  throttle.recheck(held, 501);
  CHECK(outcomes == "QUEUE_FULL;ok;");
  CHECK(throttle.empty());
}

TEST_CASE("collection: a request that runs out of time while its load waits for memory gets 429") {
  const frozen_clock frozen{};  // so the load's own wait never ends
  with_collection(frozen, [](node_services& node, const collection_actor& collection) {
    const memory_charge others(*node.memory, memory_use::indexes, 32 * one_mib);
    shard_counters counters;
    counters.points = 1000;
    counters.bytes = 8 * one_mib;
    kv_batch batch;
    const tenant_keyspace keys(context_mint::standalone());
    batch.put(kv_family::points, keys.counters(collection_id{}, shard_id{}), encode_counters(counters));
    CHECK(node.kv.write(batch, kv_sync::yes).has_value());
    const auto refused = reader_of(node, collection, node.time.steady_us() + 1);
    CHECK(refused.error().code == ec::queue_full);
    CHECK(refused.error().retry_after_seconds > 0);
  });
}

TEST_CASE("collection: it is unloaded only when no reader is left") {
  const system_clock time;
  with_collection(time, [](node_services& node, const collection_actor& collection) {
    const auto unload_and_open = [&] {
      caf::anon_send(collection, reclaim_memory{tenant_id{}, collection_id{}, reclaim_memory::action::unload});
      return reader_of(node, collection).value()->views();
    };
    auto reader = reader_of(node, collection).value();
    const auto before = reader->views();
    CHECK((unload_and_open() == before));
    CHECK(node.memory->unloads.load() == 0);
    reader.reset();
    const auto after = unload_and_open();
    CHECK(after.size() == 1);
    CHECK((after != before));
    CHECK(node.memory->unloads.load() == 1);
  });
}
