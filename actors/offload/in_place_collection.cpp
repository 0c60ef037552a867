// The parts of `fetched_collection` that leave the segment files in the bucket (ADR 0123).
#include <utility>

#include "actors/offload/fetched_collection.hpp"
#include "actors/offload/object_transfer.hpp"
#include "actors/offload/remote_file.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {

offload_reply<std::shared_ptr<fetched_collection>> fetched_collection::open_in_place(offload_context& with,
                                                                                     tenant_id owner,
                                                                                     collection_id collection,
                                                                                     object_descriptor object) {
  // As downloaded, as read by the segment, and as decoded.
  constexpr std::uint64_t copies = 3;
  const auto who = co_await with.grants.grant(owner);
  if (!who) co_return who.error();
  auto opened = std::make_shared<fetched_collection>(with.node, *who, collection, object.index_bytes);
  auto charge = co_await reserve_memory(with, copies * object.index_bytes);
  if (!charge) co_return charge.error();
  std::vector<file_extent> extents(1, file_extent{0, object.index_bytes});
  auto got = co_await download_extents(with, owner, object, std::exchange(extents, {}));
  if (!got) co_return got.error();

  std::uint64_t heap = object.index_bytes;
  auto plan = [&]() -> result<void> {
    if (auto known = opened->inspect(); !known) return known;
    auto index = decode_object_index(got->front());
    if (!index) return index.error();
    if (!opened->record_ || !index->can_be_paged()) return failure(ec::conflict);
    auto offset = object.index_bytes;
    for (const auto& shard : index->shards) {
      for (const auto& file : shard.files) {
        opened->remote_files_.push_back(std::make_shared<remote_file>(with, owner, object, offset, file.bytes));
        for (const auto& extent : file.opening) {
          extents.push_back({offset + extent.offset, extent.size});
          heap += extent.size;
        }
        offset += file.bytes;
      }
    }
    opened->index_ = std::move(*index);
    return {};
  };
  const auto planned = co_await run_blocking(with.node.rt, owner, plan);
  if (!planned) co_return planned.error();
  charge->resize(0);
  charge = co_await reserve_memory(with, copies * heap);
  if (!charge) co_return charge.error();
  got = co_await download_extents(with, owner, object, std::move(extents));
  if (!got) co_return got.error();
  auto open = [&] { return opened->open_remote_files(std::move(*got)); };
  const auto done = co_await run_in(with.node.rt, work_class::bulk, owner, open);
  if (!done) co_return done.error();
  opened->charge_ = std::move(*charge);
  opened->charge_.resize(heap + object.index_bytes);
  co_return opened;
}

result<void> fetched_collection::open_remote_files(std::vector<std::string> extents) {
  const auto config = record_ ? config_for_files(node_, *record_, held_, shard_id()) : shard_config();
  auto index = std::exchange(index_, std::nullopt).value_or(object_index());
  std::vector<shard_files> by_shard(index.shards.size());
  auto next = extents.begin();
  for (std::uint32_t s = 0; s < by_shard.size(); ++s) {
    for (const auto& listed : index.shards[s].files) {
      const auto& source = remote_files_[files_.size()];
      std::map<std::uint64_t, std::string> prefetched;
      for (const auto& extent : listed.opening) prefetched[extent.offset] = std::move(*next++);
      source->set_prefetched(std::move(prefetched));
      const auto file = open_segment_file(source, directory_of(s) / listed.ref.file, node_.blocks);
      if (!file) return file.error();
      auto opened = open_segment(*file, {owner_, collection_, shard_id(s)}, index.measure, index.dimension,
                                 config.vectors_as, config.spaces);
      if (!opened) return opened.error();
      source->set_prefetched({});
      files_.push_back(*opened);
      by_shard[s].push_back(std::move(*opened));
    }
  }
  keys_.emplace(keyspace_, collection_, std::move(index), std::move(by_shard));
  return {};
}

void fetched_collection::read_from(const fetched_collection& whole) const {
  for (std::size_t i = 0; i < remote_files_.size(); ++i)
    if (auto local = file_reader::open(whole.files_[i]->mapping().path()))
      remote_files_[i]->switch_to(std::move(*local));
}

}  // namespace waggle
