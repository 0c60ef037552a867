#include "actors/offload/fetched_collection.hpp"

#include <algorithm>
#include <limits>

#include "actors/data/disk_mode.hpp"
#include "actors/data/shard_loader.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/offload/object_transfer.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/uuid.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/segment/segment.hpp"
#include "storage/segment/segment_verify.hpp"

namespace waggle {
namespace {
/// Its keys, and the rows that are made of them.
constexpr std::uint64_t heap_per_index_byte = 3;

const std::string& process_mark() {
  static const auto mark = new_uuid_v4() + "-";
  return mark;
}
}  // namespace

shard_config config_for_files(const node_services& node, const collection_record& of, const shard_counters& held,
                              shard_id shard) {
  shard_config config;
  config.key = {of.owner, of.id, shard};
  config.measure = of.config.measure;
  config.dimension = of.config.dimension;
  config.hnsw = of.config.hnsw;
  config.analysis = of.schema()->analysis();
  config.indexes = of.schema()->declared_indexes();
  disk_mode mode(node);
  mode.note_size(of, held.points / of.config.shard_count, held.bytes / of.config.shard_count);
  mode.apply(of, config);
  return config;
}

offload_reply<memory_charge> reserve_memory(offload_context& with, std::uint64_t bytes) {
  constexpr std::chrono::milliseconds pause(20);
  constexpr int attempts = 250;
  memory_charge charge(*with.node.memory, memory_use::loads);
  for (int attempt = 0; attempt < attempts; ++attempt) {
    if (charge.try_resize(bytes)) co_return std::move(charge);
    if (const bool goes_on = co_await with.tasks.sleep(pause); !goes_on) co_return failure(ec::shutting_down);
  }
  co_return with.node.memory->refuse("reading an offloaded collection");
}

offload_reply<std::shared_ptr<fetched_collection>> fetched_collection::fetch(offload_context& with, tenant_id owner,
                                                                             collection_id collection,
                                                                             object_descriptor object) {
  auto& node = with.node;
  const auto who = co_await with.grants.grant(owner);
  if (!who) co_return who.error();
  auto fetched = std::make_shared<fetched_collection>(node, *who, collection, object.index_bytes);
  auto estimate = [&]() -> result<std::uint64_t> {
    if (auto known = fetched->inspect(); !known) return known.error();
    return fetched->record_ ? estimate_load(node, *fetched->record_, fetched->held_) : object.bytes;
  };
  const auto loaded_bytes = co_await run_blocking(node.rt, owner, estimate);
  if (!loaded_bytes) co_return loaded_bytes.error();
  const auto kept_bytes = *loaded_bytes + (heap_per_index_byte - 1) * object.index_bytes;
  auto charge = co_await reserve_memory(with, kept_bytes + download_bytes(object));
  if (!charge) co_return charge.error();
  fetched->charge_ = std::move(*charge);
  object_sink sink = [&fetched](std::string_view bytes) { return fetched->append(bytes); };
  const auto arrived = co_await download_object(with, owner, object, std::move(sink));
  if (!arrived) co_return arrived.error();
  auto open = [&fetched] { return fetched->open_files(); };
  const auto opened = co_await run_in(node.rt, work_class::bulk, owner, open);
  if (!opened) co_return opened.error();
  fetched->charge_.resize(kept_bytes);
  co_return fetched;
}

std::filesystem::path fetched_collection::new_directory(const node_services& node, const tenant_id& owner) {
  static std::atomic<std::uint64_t> made = 0;
  return root(node.data_dir / to_string(owner)) / (process_mark() + std::to_string(made++));
}

bool fetched_collection::is_left_over(const std::filesystem::path& directory) {
  return !directory.filename().string().starts_with(process_mark());
}

fetched_collection::fetched_collection(node_services& node, const tenant_context& who, collection_id collection,
                                       std::uint64_t index_bytes)
    : node_(node),
      owner_(who.tenant()),
      keyspace_(who),
      collection_(collection),
      directory_(new_directory(node, owner_)),
      index_bytes_(index_bytes) {}

fetched_collection::~fetched_collection() {
  // If the node is stopping, its next start deletes them.
  static_cast<void>(node_.rt.submit(work_class::bulk, owner_, [directory = directory_] {
    std::error_code ignored;
    std::filesystem::remove_all(directory, ignored);
    std::filesystem::remove(directory.parent_path(), ignored);
  }));
}

result<void> fetched_collection::inspect() {
  const write_overlay store(node_.kv);
  const auto stored = store.get(kv_family::meta, keyspace_.collection_record(collection_));
  if (!stored) return stored.error();
  if (!*stored) {
    const auto account = known_account(store, owner_);
    if (!account) return account.error();
    const bool was_erased = !*account || (!(*account)->now.has_data() &&
                                          std::ranges::all_of((*account)->objects, &bucket_object::is_garbage));
    return was_erased ? failure(ec::collection_not_found) : result<void>();
  }
  auto record = decode_collection(**stored);
  if (!record) return record.error();
  const auto shared = std::make_shared<const collection_record>(*record);
  const auto summary = collection_reader(shared, node_.kv, node_.time, {}).summary();
  if (!summary) return summary.error();
  held_ = summary->counters;
  record_ = std::move(*record);
  return {};
}

result<void> fetched_collection::append(std::string_view bytes) {
  if (!index_) {
    const auto part = bytes.substr(0, index_bytes_ - encoded_index_.size());
    encoded_index_.reserve(index_bytes_);
    encoded_index_.append(part);
    bytes.remove_prefix(part.size());
    if (encoded_index_.size() < index_bytes_) return {};
    auto index = decode_object_index(std::exchange(encoded_index_, std::string()));
    if (!index) return index.error();
    index_ = std::move(*index);
    if (auto begun = next_file(); !begun) return begun;
  }
  while (!bytes.empty()) {
    if (!incoming_) return failure(ec::corrupt_data);
    const auto size = index_->shards[shard_].files[file_].bytes, before = incoming_->size();
    const auto part = bytes.substr(0, size - before);
    incoming_->append(part);
    if (incoming_->size() != before + part.size()) return incoming_->flush();  // reports the write that failed
    bytes.remove_prefix(part.size());
    if (incoming_->size() < size) continue;
    if (auto begun = next_file(); !begun) return begun;
  }
  return {};
}

result<void> fetched_collection::next_file() {
  if (incoming_) {
    if (auto written = incoming_->commit(); !written) return written;
    incoming_.reset();
    ++file_;
  }
  for (; shard_ < index_->shards.size(); ++shard_, file_ = 0) {
    const auto& files = index_->shards[shard_].files;
    if (file_ == files.size()) continue;
    // A file must not bring back an erased tenant's directory and key.
    if (auto known = inspect(); !known) return known;
    std::error_code failed;
    // Another one's destructor may remove the parent while it is empty.
    do {
      std::filesystem::create_directories(directory_of(shard_), failed);
    } while (failed == std::errc::no_such_file_or_directory);
    if (failed) return io_failure(failed.value(), "create", directory_of(shard_).string());
    incoming_ = std::make_unique<durable_file>(directory_of(shard_) / files[file_].ref.file);
    break;
  }
  return {};
}

result<void> fetched_collection::open_files() {
  if (!index_ || incoming_) return failure(ec::corrupt_data);
  const spare_cores helpers(std::min<std::size_t>(node_.rt.workers(), 4));
  shard_config config;
  config.blocks = node_.blocks;
  if (record_) config = config_for_files(node_, *record_, held_, shard_id());
  std::vector<shard_files> by_shard(index_->shards.size());
  for (std::uint32_t s = 0; s < by_shard.size(); ++s) {
    for (const auto& file : index_->shards[s].files) {
      auto opened = open_segment(directory_of(s) / file.ref.file, {owner_, collection_, shard_id(s)}, index_->measure,
                                 index_->dimension, config.vectors_as, config.spaces, config.blocks);
      if (!opened) return opened.error();
      files_.push_back(*opened);
      by_shard[s].push_back(std::move(*opened));
    }
  }
  keys_.emplace(keyspace_, collection_, std::move(*index_), std::move(by_shard));
  return {};
}

bool fetched_collection::is_damaged() const {
  return std::ranges::any_of(files_, [](const auto& file) { return file->damaged(); });
}

result<void> fetched_collection::verify_files(const std::atomic<bool>& stop) const {
  for (const auto& file : files_) {
    if (file->paged() == nullptr) continue;
    const auto goes_on = [&stop](std::uint64_t) { return !stop; };
    if (auto sound = verify_segment_file(file->mapping().path(), file->header().key, goes_on); !sound) return sound;
  }
  return {};
}

fetched_collection::cells fetched_collection::loaded() const {
  return node_.time.unix_ms() < good_until_ms_ ? cells(cells_.begin(), cells_.end()) : cells();
}

result<fetched_collection::cells> fetched_collection::load(const collection_record& record) {
  const std::lock_guard guard(load_lock_);
  if (auto current = loaded(); !current.empty()) return current;
  while (cores_.size() < keys_->index().shards.size()) {
    auto config = config_for_files(node_, record, held_, shard_id(static_cast<std::uint32_t>(cores_.size())));
    config.directory = directory_of(cores_.size());
    auto core = keys_->load(std::move(config));
    if (!core) return core.error();
    cores_.push_back(std::move(*core));
    cells_.push_back(std::make_shared<view_cell>());
  }
  auto until_ms = std::numeric_limits<std::int64_t>::max();
  for (std::size_t s = 0; s < cores_.size(); ++s) {
    cores_[s].hide_ended(node_.time.unix_ms());
    cells_[s]->publish(cores_[s].publish());
    cells_[s]->memory.measure(*node_.memory, *cells_[s]);
    until_ms = std::min(until_ms, cores_[s].next_end_ms());
  }
  charge_.resize((heap_per_index_byte - 1) * index_bytes_);  // the cells are charged for the rest
  good_until_ms_ = until_ms;
  return cells(cells_.begin(), cells_.end());
}

result<void> fetched_collection::install() const {
  const auto& shards = keys_->index().shards;
  for (std::uint32_t s = 0; s < shards.size(); ++s) {
    if (shards[s].files.empty()) continue;
    const shard_key key{owner_, collection_, shard_id(s)};
    const auto directory = shard_directory(node_, key);
    const auto locked = node_.segments->lock_files(key, std::chrono::seconds(1));
    if (auto made = make_shard_directory(node_.kv, key, directory); !made) return made;
    manifest_update update{key, directory, {}, std::nullopt, nullptr};
    delete_unlisted(directory, update.manifest);
    for (const auto& file : shards[s].files) {
      std::error_code failed;
      std::filesystem::create_hard_link(directory_of(s) / file.ref.file, directory / file.ref.file, failed);
      if (failed) std::filesystem::copy_file(directory_of(s) / file.ref.file, directory / file.ref.file, failed);
      if (failed) return io_failure(failed.value(), "link", directory / file.ref.file);
      update.manifest.segments.push_back(file.ref);
    }
    if (auto recorded = record_manifest(node_.kv, update); !recorded.status) return recorded.status;
  }
  return {};
}

}  // namespace waggle
