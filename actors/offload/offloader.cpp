#include "actors/offload/offloader.hpp"

#include "actors/data/disk_mode.hpp"
#include "actors/jobs/job_output.hpp"
#include "actors/offload/fetched_collection.hpp"
#include "actors/offload/object_transfer.hpp"
#include "base/crypto.hpp"
#include "base/log.hpp"
#include "storage/offload/object_plan.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/segment/paged_copy.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {
namespace {
constexpr std::int64_t offload_call_us = std::int64_t{1000} * limits::ask_deadline_ms_max;

object_id new_object_id() {
  object_id id;
  std::ranges::copy(random_bytes(id.bytes.size()), id.bytes.begin());
  return id;
}

failure files_have_changed() { return failure(ec::conflict, "The collection's files were merged meanwhile"); }

/// It has no name, and goes with its reader.
result<file_reader> copy_with_trailer(const node_services& node, const segment& file, const shard_config& config,
                                      const std::atomic<bool>& stop) {
  const auto directory = fetched_collection::new_directory(node, config.key.owner);
  const auto path = (directory / "paged").string();
  std::error_code ignored;
  // A tenant's directory is not brought back. The parent may be removed while it is empty.
  for (bool again = true; again;) {
    std::filesystem::create_directory(directory.parent_path(), ignored);
    again = !ignored && !std::filesystem::create_directory(directory, ignored) &&
            ignored == std::errc::no_such_file_or_directory;
  }
  const auto written = write_paged_copy(file, path, config.indexes, stop);
  auto reader = written ? file_reader::open(path) : written.error();
  std::filesystem::remove_all(directory, ignored);
  std::filesystem::remove(directory.parent_path(), ignored);
  return reader;
}
}  // namespace

struct offloader::object_content {
  /// Adds a shard as the snapshot has it. A file that does not open is left out, and its points become keys.
  /// CONFLICT if a build has replaced one.
  result<void> add_shard(const node_services& node, const kv_snapshot* at, const tenant_keyspace& keys,
                         const shard_config& config, object_index& to, std::uint64_t& room,
                         const std::atomic<bool>& stop) {
    const auto& key = config.key;
    auto stored = read_stored_shard(node.kv, keys, key, at);
    if (!stored) return stored.error();
    auto& shard = to.shards.emplace_back();
    shard.last_seq = stored->counters.last_seq;
    std::ranges::sort(stored->segments, {}, &segment_ref::range);
    shard_files open;
    for (const auto& ref : stored->segments) {
      const auto path = (shard_directory(node, key) / ref.file).string();
      auto reader = file_reader::open(path);
      auto file =
          open_segment(path, key, config.measure, config.dimension, config.vectors_as, config.spaces, config.blocks);
      if (!reader || !file) {
        const auto now = read_stored_shard(node.kv, keys, key, nullptr);
        if (now && std::ranges::count(now->segments, ref) == 0) return files_have_changed();
        continue;
      }
      if ((*file)->header().range != ref.range) continue;
      if (!shard.files.empty() && ref.range.first <= shard.files.back().ref.range.last) continue;
      const bool lacks_trailer = is_paged && !(*file)->header().has_trailer;
      auto copy = lacks_trailer ? copy_with_trailer(node, **file, config, stop) : failure(ec::not_found);
      if (lacks_trailer && !copy) {
        if (copy.error().code != ec::storage_full) return copy.error();
        log_event(log_level::warn, "offload",
                  "the disk is full, so a collection's first search will wait for all of it",
                  {{"tenant", to_string(key.owner)}, {"collection", to_string(key.collection)}});
      }
      auto& sent = copy ? *copy : *reader;
      auto opening = is_paged ? extents_read_by_opening(sent) : std::vector<file_extent>();
      if (!opening) return opening.error();
      shard.files.push_back({ref, sent.size(), std::move(*opening)});
      files.push_back(std::move(sent));
      open.push_back(std::move(*file));
    }
    return index_shard(node.kv, at, keys, key, open, to, room, stop);
  }

  result<std::string> read(std::uint64_t offset, std::size_t length) const {
    std::string out = offset < index.size() ? index.substr(offset, length) : std::string();
    offset -= std::min<std::uint64_t>(offset, index.size());
    for (const auto& file : files) {
      if (offset < file.size() && out.size() < length) {
        const auto part = file.read(offset, std::min<std::uint64_t>(length - out.size(), file.size() - offset));
        if (!part) return part;
        out += *part;
      }
      offset -= std::min(offset, file.size());
    }
    return out;
  }

  bool is_paged = false;  ///< its files are to be searched in place
  std::string index;
  std::vector<file_reader> files;  ///< open, so that a merge cannot take them away
  std::uint64_t bytes = 0;
  memory_charge charge;
};

job_handle offloader::start(const tenant_id& owner, std::int64_t expiry_margin_ms) {
  return with_.jobs.join_or_run({job_class::offload, owner}, [this, expiry_margin_ms](durable_job& job) {
    return offload_all(job, expiry_margin_ms);
  });
}

offload_reply<void> offloader::offload_all(durable_job& job, std::int64_t expiry_margin_ms) {
  const auto owner = job.slot.owner;
  const auto who = co_await with_.grants.grant(owner);
  if (!who) co_return who.error();
  const auto tiers = co_await survey_tiers(with_, owner, work_class::maintenance, expiry_margin_ms);
  if (!tiers) co_return tiers.error();
  result<bool> outcome = false;
  for (const auto& one : *tiers) {
    if (const bool goes_on = co_await job.checkpoint(); !goes_on) co_return failure(ec::shutting_down);
    if (!one.can_be_offloaded()) {
      if (outcome && !one.record.offloaded() && one.counters.points != 0) outcome = true;
      continue;
    }
    const auto done = co_await offload(*who, one);
    with_.note("offload", owner, done);
    if (done || done.error().code == ec::collection_not_found) continue;
    if (outcome) outcome = done.error();
    if (done.error().code == ec::not_ready) break;  // the others would fail in the same way
  }
  co_return set_output(job, std::move(outcome));
}

offload_reply<void> offloader::offload(tenant_context who, const collection_tier& which) {
  // More than this is cheaper to search as a segment. After a seal, parent counts and deletes may need more.
  const std::uint64_t unsealed_bytes_max = which.counters.bytes < 2 * in_place_bytes_min ? 16U << 20 : 2U << 20;
  const auto owner = who.tenant();
  result<object_content> content = failure(ec::payload_too_large);
  if (!which.awaits_build) content = co_await gather(who, which, unsealed_bytes_max);
  if (!content && content.error().code == ec::payload_too_large) {
    const auto sealed = co_await seal(who, which.record.config.name);
    if (!sealed) co_return sealed;
    content = co_await gather(who, which, std::max(unsealed_bytes_max, with_.node.memory->limit() / 8));
  }
  if (!content && content.error().code == ec::payload_too_large)
    co_return with_.node.memory->refuse("the index of an offloaded collection");
  if (!content) co_return content.error();
  offload_op begin{offload_op::step::begin_upload, new_object_id(), which.record.id};
  const auto id = begin.object;
  auto done = co_await with_.enter(owner, std::move(begin));
  if (!done) co_return done;
  auto object = co_await upload(which, id, std::move(*content));
  if (object)
    done = co_await commit(who, which.record, std::move(*object));
  else
    done = object.error();
  // It is refused if the commit has happened after all.
  if (!done) static_cast<void>(co_await with_.enter(owner, offload_op::step::abandon, id));
  // Whatever has failed, the new leader's abandoning it may be the cause.
  if (!done && !with_.leads(owner)) done = failure(ec::conflict, failure_reason::collection_offloaded);
  co_return done;
}

offload_reply<void> offloader::seal(tenant_context who, std::string name) {
  while (!with_.stopping && with_.leads(who.tenant())) {
    call_context scope(who, with_.node.time.steady_us() + offload_call_us);
    const auto sealed = co_await db_.flush(scope, name);
    if (!sealed) co_return sealed.error();
    if (*sealed) co_return result<void>();
  }
  co_return failure(ec::shutting_down);
}

offload_reply<offloader::object_content> offloader::gather(tenant_context who, const collection_tier& which,
                                                           std::uint64_t room) {
  auto& node = with_.node;
  const auto& record = which.record;
  auto estimate = [&] { return estimate_load(node, record, which.counters); };
  const auto file_heap = co_await run_blocking(node.rt, record.owner, estimate);
  if (!file_heap) co_return file_heap.error();
  auto charge = co_await reserve_memory(with_, *file_heap + 2 * std::min(room, which.counters.bytes));
  if (!charge) co_return charge.error();
  object_content content;
  auto fill = [&, room_at_first = room]() -> result<void> {
    room = room_at_first;
    content = {};
    content.is_paged = which.counters.bytes >= in_place_bytes_min;
    const auto at = node.kv.snapshot(record.owner);
    if (!at) return failure(ec::tenant_unavailable);
    object_index index;
    index.measure = record.config.measure;
    index.dimension = record.config.dimension;
    index.stored_as = record.config.vectors.default_stored_as;
    for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
      const auto config = config_for_files(node, record, which.counters, shard_id(s));
      if (auto added = content.add_shard(node, at.get(), tenant_keyspace(who), config, index, room, with_.stopping);
          !added)
        return added;
    }
    content.index = encode_object_index(index);
    content.bytes = content.index.size() + index.file_bytes();
    return {};
  };
  constexpr int attempts_max = 3;
  result<void> filled = files_have_changed();
  for (int attempt = 0; attempt < attempts_max && !filled && filled.error().code == ec::conflict; ++attempt)
    filled = co_await run_in(node.rt, work_class::backup, record.owner, fill);
  if (!filled) co_return filled.error();
  charge->resize(content.index.size());
  content.charge = std::move(*charge);
  co_return std::move(content);
}

offload_reply<object_descriptor> offloader::upload(const collection_tier& which, object_id id, object_content content) {
  object_store::source plaintext = [&content](std::uint64_t offset, std::size_t length) {
    return content.read(offset, length);
  };
  auto object =
      co_await upload_object(with_, which.record.owner, id, content.index.size(), content.bytes, std::move(plaintext));
  content = {};
  co_return object;
}

offload_reply<void> offloader::commit(tenant_context who, const collection_record& record, object_descriptor object) {
  const auto owner = who.tenant();
  auto& node = with_.node;
  // It will be the only copy, so it is read as a later request would read it.
  auto fetched = co_await fetched_collection::fetch(with_, owner, record.id, object);
  if (!fetched) co_return fetched.error();
  auto verify = [&]() -> result<void> {
    if (auto searchable = (*fetched)->load(record); !searchable) return searchable.error();
    if (auto sound = (*fetched)->verify_files(with_.stopping); !sound) return sound;
    return (*fetched)->keys().compare(node.kv, with_.stopping);
  };
  auto done = co_await run_in(node.rt, work_class::backup, owner, verify);
  if (!done) co_return done;
  offload_op op{
      offload_op::step::commit, object.id, {}, (*fetched)->keys().index().last_seqs(), encode_descriptor(object)};
  fetched->reset();
  // A write that arrives now waits, and onloads the collection. Behind the commit in the log, it would be refused.
  call_context scope(who, node.time.steady_us() + offload_call_us);
  const auto is_quiet = co_await db_.hold(scope, record.config.name, limits::ask_deadline_ms_max);
  if (!is_quiet) co_return is_quiet.error();
  done = failure(ec::conflict, "The collection was changed while it was uploaded");
  if (*is_quiet) done = co_await with_.enter(owner, std::move(op));
  if (!done) static_cast<void>(co_await db_.hold(scope, record.config.name, 0));
  co_return done;
}

}  // namespace waggle
