#pragma once
// Loads a shard as its actor does, and waits for it.
#include <doctest/doctest.h>

#include <future>

#include "actors/data/shard_loader.hpp"
#include "actors/protocol/account_board.hpp"

namespace waggle {

inline loaded_shard load_shard(kv_store& kv, shard_config config) {
  account_board accounts;
  index_figures index;
  runtime_options few;
  few.workers = 1;
  runtime rt(few);
  build_pool builds(rt);
  node_services node{{kv, system_clock(), {}, accounts}, rt, builds, index};
  std::promise<loaded_shard> loaded;
  auto waiting = loaded.get_future();
  const auto done = [&loaded](loaded_shard shard) { loaded.set_value(std::move(shard)); };
  REQUIRE(start_load(node, std::move(config), {}, {}, done).has_value());
  waiting.wait();
  rt.stop();
  return waiting.get();
}

}  // namespace waggle
