#include "actors/data/disk_mode.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "actors/data/shard_memory.hpp"
#include "base/log.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/seal/guard.hpp"
#include "storage/segment/segment_file.hpp"

namespace waggle {
namespace {

/// Without codes a search would read too many vectors. A user's choice of codes stands until memory is short.
void quantize_for_disk(std::string& quantization, bool chosen) {
  if (quantization == "none" || (chosen && quantization == "sq8")) quantization = "binary";
}

collection_config config_on_disk(collection_config config, bool chosen) {
  if (config.measure != metric::manhattan) quantize_for_disk(config.quantization, chosen);
  for (auto& space : config.vectors.named)
    if (space.layout.kind == vector_kind::dense && space.layout.measure != metric::manhattan)
      quantize_for_disk(space.quantization, chosen);
  return config;
}

bool choice_frees_memory(const collection_record& of, bool encrypted) {
  // Paging moves ids and links from the mapping to the heap, which outweighs the smaller codes of shorter vectors.
  constexpr std::uint64_t dimensions_min = 256;
  const bool is_asked = of.schema()->on_disk();
  if (encrypted && !is_asked) return true;
  const auto before = is_asked ? config_on_disk(of.config, false) : of.config, after = config_on_disk(of.config, true);
  std::uint64_t dimensions = before.quantization != after.quantization ? before.dimension : 0;
  for (const auto& space : after.vectors.named)
    if (before.vectors.find(space.name)->quantization != space.quantization) dimensions += space.layout.dimension;
  return dimensions >= dimensions_min;
}

/// Of an encrypted collection's files that are decrypted as a whole until a build replaces them.
std::uint64_t unpaged_file_bytes(const std::filesystem::path& directory) {
  std::uint64_t total = 0;
  std::error_code failed, missing;
  for (std::filesystem::recursive_directory_iterator file(directory, failed), end; !failed && file != end;
       file.increment(failed)) {
    if (file->path().extension() != ".segment" || can_be_paged(file->path())) continue;
    if (const auto size = file->file_size(missing); !missing) total += size;
  }
  return total;
}

/// The rows of plain or paged files take no heap.
std::uint64_t estimate_plain_load(const node_services& node, const collection_record& of,
                                  const collection_config& config, const shard_counters& held) {
  const auto unsealed = held.bytes / std::max<std::uint64_t>(held.points, 1) * unsealed_points(node, of, held.points);
  return std::min(estimate_load_bytes(config, held.points, held.bytes, false),
                  estimate_code_bytes(config, held.points) + unsealed);
}

}  // namespace

disk_mode::disk_mode(const node_services& node) : node_(node), encrypted_(guard_of(node.data_dir).has_value()) {}

bool disk_mode::can_shrink(const collection_record& of) const {
  return !chosen_ && choice_frees_memory(of, encrypted_);
}

bool disk_mode::choose(const collection_record& of) {
  if (!node_.blocks || !can_shrink(of)) return false;
  chosen_ = true;
  return true;
}

bool disk_mode::note_size(const collection_record& of, std::uint64_t points, std::uint64_t bytes) {
  const std::uint64_t shards = of.config.shard_count;
  return !chosen_ && outgrows_memory(of, points * shards, bytes * shards, encrypted_, *node_.memory) && choose(of);
}

bool disk_mode::is_outdated(const collection_record& of, const shard_core& core) {
  return note_size(of, core.live_rows(), core.live_bytes()) || (!core.config().blocks && is_on(of));
}

bool disk_mode::is_on(const collection_record& of) const { return node_.blocks && (chosen_ || of.schema()->on_disk()); }

void disk_mode::apply(const collection_record& of, shard_config& config) const {
  const bool on_disk = is_on(of);
  auto wanted = on_disk ? config_on_disk(of.config, chosen_) : of.config;
  config.vectors_as = encoding_of(wanted.quantization).value_or(encoding::none);
  config.spaces = std::move(wanted.vectors.named);
  config.blocks = on_disk ? node_.blocks : nullptr;
}

void disk_mode::apply(const collection_record& of, shard_core& core) const {
  shard_config wanted;
  apply(of, wanted);
  if (chosen_ && !core.config().blocks)
    log_event(log_level::info, "shard", "memory is short; a collection's vectors and payloads move to disk",
              {{"tenant", to_string(of.owner)}, {"collection", to_string(of.id)}});
  core.set_encoding(wanted.vectors_as);
  core.set_spaces(std::move(wanted.spaces));
  core.set_block_cache(std::move(wanted.blocks));
}

config_fitter disk_mode::fitter(std::shared_ptr<const collection_record> of) const {
  return [mode = *this, of = std::move(of)](shard_config& config, const shard_counters& held) mutable {
    if (mode.note_size(*of, held.points, held.bytes)) mode.apply(*of, config);
  };
}

bool outgrows_memory(const collection_record& of, std::uint64_t points, std::uint64_t bytes, bool encrypted,
                     const memory_budget& budget) {
  const auto in_memory = estimate_code_bytes(of.config, points) + (encrypted ? bytes : 0);
  if (in_memory <= budget.limit() / 2 || !choice_frees_memory(of, encrypted)) return false;
  return !of.schema()->on_disk() || estimate_code_bytes(config_on_disk(of.config, false), points) > budget.limit() / 2;
}

std::uint64_t estimate_load(const node_services& node, const collection_record& of, const shard_counters& held) {
  const bool encrypted = guard_of(node.data_dir).has_value();
  const bool chosen = outgrows_memory(of, held.points, held.bytes, encrypted, *node.memory);
  if (!node.blocks || !(chosen || of.schema()->on_disk()))
    return encrypted ? estimate_load_bytes(of.config, held.points, held.bytes, true)
                     : estimate_plain_load(node, of, of.config, held);
  const auto bytes = estimate_plain_load(node, of, config_on_disk(of.config, chosen), held);
  if (!encrypted) return bytes;
  return bytes + unpaged_file_bytes(node.data_dir / to_string(of.owner) / to_string(of.id));
}

}  // namespace waggle
