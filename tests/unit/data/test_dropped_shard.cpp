// A shard of a collection that is deleted or replaced, while somebody searches it.
#include <doctest/doctest.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_future.hpp>
#include <caf/send.hpp>
#include <chrono>
#include <filesystem>
#include <thread>

#include "actors/data/shard_state.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/replication/group_state.hpp"
#include "actors/runtime/ask.hpp"
#include "base/uuid.hpp"
#include "storage/kv/kv_store.hpp"

using namespace waggle;

namespace {
template <class Reply, class Request>
result<Reply> answer_of(runtime& rt, const shard_actor& shard, Request request) {
  auto asking = ask<Reply>(rt, shard, std::move(request), limits::ask_deadline_ms_max);
  return boost::asio::co_spawn(rt.context(0), std::move(asking), boost::asio::use_future).get();
}
}  // namespace

TEST_CASE("shard: who searches a collection that goes sees it as it was") {
  const auto directory = std::filesystem::temp_directory_path() / ("waggle-shard-" + new_uuid_v4());
  kv_store::options options;
  options.directory = directory / "kv";
  {
    auto kv = kv_store::open(options);
    REQUIRE(kv.has_value());
    const system_clock time;
    account_board accounts;
    index_figures index;
    runtime_options few;
    few.workers = 2;
    runtime rt(few);
    build_pool builds(rt);
    node_services node{{**kv, time, directory, accounts}, rt, builds, index};
    auto group = spawn_replication_group(node, group_id{}, std::make_shared<group_status>());
    rt.adopt(group);
    auto record = std::make_shared<collection_record>();
    record->config.dimension = 2;
    const auto shard = spawn_shard(node, group, record, shard_id{});
    const auto cell = answer_of<std::shared_ptr<const view_cell>>(rt, shard, wake_shard{context_mint::standalone()});
    REQUIRE(cell.has_value());
    const auto before = (*cell)->view();
    REQUIRE(before);
    caf::anon_send(shard, drop_shard{});
    CHECK(answer_of<bool>(rt, shard, is_at_rest{}).error().code == ec::tenant_unavailable);  // it has ended
    CHECK((*cell)->view() == before);
    // The shard itself is still referred to, as by a build that waits, and keeps nothing.
    for (int looks = 0; looks < 1000 && cell->use_count() > 1; ++looks) std::this_thread::sleep_for(std::chrono::milliseconds(5));
    CHECK(cell->use_count() == 1);
    group = nullptr;
    rt.stop();  // the group reads the memory budget of `node`
  }
  std::filesystem::remove_all(directory);
}
