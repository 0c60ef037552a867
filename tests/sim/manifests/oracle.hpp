#pragma once
// What the shards must hold after each entry: plain maps that are copied whole, with no segment or file.
#include <memory>

#include "part_store.hpp"

namespace waggle::sim::manifests {

class oracle {
 public:
  using shards = std::map<std::uint64_t, std::shared_ptr<const points>>;

  /// Returns the bytes to propose. `suffix` is what a patch means to append to the payload.
  std::string add(entry change, std::string suffix = {});
  const entry& decode(std::string_view bytes) const;
  /// Throws a violation unless all replicas have the same entry and outcome at `index`.
  void applied(std::uint64_t index, std::string_view bytes, bool accepted);
  const shards& at(std::uint64_t index) const { return history_.at(index).after; }
  std::uint64_t newest() const { return history_.rbegin()->first; }

 private:
  struct request {
    entry change;
    std::string suffix;
  };
  struct step {
    std::string bytes;
    bool accepted = false;
    shards after;
  };
  void carry_out(const request& asked, shards& all);

  std::vector<request> requests_;
  std::map<std::uint64_t, step> history_{{0, {"", false, {{1, std::make_shared<points>()}}}}};
  std::map<std::uint64_t, std::uint64_t> versions_, sources_;  ///< by shard
  std::uint64_t last_shard_ = 1;
};

}  // namespace waggle::sim::manifests
