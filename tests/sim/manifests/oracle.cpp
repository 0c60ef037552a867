#include "oracle.hpp"

#include "tests/sim/timeline.hpp"

namespace waggle::sim::manifests {

std::string oracle::add(entry change, std::string suffix) {
  requests_.push_back({std::move(change), std::move(suffix)});
  return std::to_string(requests_.size() - 1);
}

const entry& oracle::decode(std::string_view bytes) const {
  return requests_.at(std::stoull(std::string(bytes))).change;
}

void oracle::applied(std::uint64_t index, std::string_view bytes, bool accepted) {
  if (index <= newest()) {
    const auto known = history_.find(index);
    if (known == history_.end() || known->second.bytes != bytes || known->second.accepted != accepted)
      throw violation("replicas disagree about entry " + std::to_string(index));
    return;
  }
  auto after = at(newest());
  if (accepted) carry_out(requests_.at(std::stoull(std::string(bytes))), after);
  history_[index] = {std::string(bytes), accepted, std::move(after)};
}

void oracle::carry_out(const request& asked, shards& all) {
  const auto& change = asked.change;
  auto held = *all.at(change.shard);
  switch (change.what) {
    case operation::upsert: held[change.id] = {0, change.vector, change.payload}; break;
    case operation::erase: held.erase(change.id); break;
    case operation::set_vector: held.at(change.id).vector = change.vector; break;
    case operation::patch_payload: held.at(change.id).payload += asked.suffix; break;
    case operation::fork:
    case operation::snapshot:
      all[++last_shard_] = all[change.shard];
      versions_[last_shard_] = versions_[change.shard];
      sources_[last_shard_] = change.shard;
      return;
    case operation::restore: all.at(sources_.at(change.shard)) = all[change.shard]; return;
    case operation::drop: all.erase(change.shard); return;
    case operation::seal:
    case operation::merge:
    case operation::fold_payloads: return;
  }
  const auto version = ++versions_[change.shard];
  if (change.what != operation::erase) held[change.id].version = version;
  all[change.shard] = std::make_shared<points>(std::move(held));
}

}  // namespace waggle::sim::manifests
