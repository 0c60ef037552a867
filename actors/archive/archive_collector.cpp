#include "actors/archive/archive_collector.hpp"

#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/apply/scratch_tenant.hpp"

namespace waggle {

archive_collector::archive_collector(const archive_context& with, archive_ownership& ownership, stream_keys& keys,
                                     archive_uploader& uploader)
    : with_(with),
      ownership_(ownership),
      keys_(keys),
      uploader_(uploader),
      repairs_(with.metrics.counter("waggle_archive_repairs_total",
                                    "Tenants that were uploaded again because the archive had lost an object")) {}

boost::asio::awaitable<void> archive_collector::run() {
  constexpr std::int64_t day_us = 86'400'000'000, first_us = 3'600'000'000, retry_us = 60'000'000;
  constexpr std::chrono::milliseconds look_every(500);
  const auto period_us = std::min(day_us, 1000 * with_.retention_ms / 7);
  auto due_us = with_.node.time.steady_us() + std::min(first_us, period_us);
  std::int64_t not_before_us = 0;
  std::uint64_t tended_terms = 0;
  while (co_await with_.tasks.sleep(look_every)) {
    // An erasure that an earlier leader could not finish does not wait for the next pass.
    std::uint64_t terms = with_.registry.timeline();
    for (const auto& group : with_.groups) terms += with_.groups.leads(group) ? group.status->term.load() : 0;
    const auto now_us = with_.node.time.steady_us();
    if (!ownership_.own_document() || with_.registry.restores_control() || now_us < not_before_us ||
        (now_us < due_us && terms == tended_terms))
      continue;
    const auto found = co_await ownership_.check();
    result<void> done = found.why;
    if (const auto owner = ownership_.own_document(); owner && now_us >= due_us) {
      done = co_await collect(*owner);
      if (done) due_us = with_.node.time.steady_us() + period_us;
    } else if (owner) {
      const auto tended = co_await tend_keys();
      done = tended ? result<void>() : tended.error();
    }
    if (done) tended_terms = terms;
    if (done || with_.tasks.cancelled()) continue;
    not_before_us = with_.node.time.steady_us() + std::min(retry_us, period_us);
    log_event(log_level::warn, "archive", "the archive's upkeep failed, and is repeated",
              {{"why", done.error().message}, {"detail", done.error().log_text}});
  }
}

archive_reply<void> archive_collector::remove_all(std::vector<std::string> objects) {
  auto remove = [this](const std::string& name) { return with_.remove(name); };
  co_return co_await for_each_in_lanes(objects, std::move(remove));
}

archive_reply<void> archive_collector::erase_stream(stream_name name) {
  if (const auto destroyed = co_await keys_.destroy(name); !destroyed) co_return destroyed;
  const auto listed = co_await with_.list_all(name.checkpoints_prefix());
  if (!listed) co_return listed.error();
  std::vector<std::string> objects;
  for (const auto& one : *listed) objects.push_back(one.key);
  co_return co_await remove_all(std::move(objects));
}

archive_reply<void> archive_collector::erase(stream_name name) {
  // The annexes of this cluster are erased like tenants. Those of a cluster before a restore are found by their ids.
  auto prefix = std::string(stream_keys_folder).append(annex_stream_prefix);
  const auto annexes = co_await with_.list_all(std::move(prefix));
  if (!annexes) co_return annexes.error();
  for (const auto& one : *annexes) {
    const auto annex = stream_name::parse(std::string_view(one.key).substr(stream_keys_folder.size()));
    bool is_own = false;
    for (std::uint32_t group = 0; annex && group < replication_groups_max; ++group)
      is_own = is_own || is_annex_of(annex->stream.owner, name.stream.owner, group_id(group));
    if (is_own)
      if (const auto erased = co_await erase_stream(*annex); !erased) co_return erased;
  }
  co_return co_await erase_stream(name);
}

archive_reply<std::set<stream_name>> archive_collector::tend_keys() {
  if (const auto linked = co_await keys_.publish_links(); !linked) co_return linked.error();
  std::string prefix(stream_keys_folder);
  const auto listed = co_await with_.list_all(std::move(prefix));
  if (!listed) co_return listed.error();
  std::set<stream_name> kept;
  for (const auto& one : *listed) {
    const auto name = stream_name::parse(std::string_view(one.key).substr(stream_keys_folder.size()));
    if (!name || !with_.leads(name->stream)) continue;
    result<void> done;
    if (with_.is_erased(*name)) {
      done = co_await erase_stream(*name);
    } else {
      kept.insert(*name);
      if (is_unwrapped_stream_key(one.bytes)) done = co_await keys_.wrap(*name);
    }
    if (!done && done.error().code != ec::backup_corrupt) co_return done.error();
  }
  co_return kept;
}

archive_reply<bool> archive_collector::collect_stream(stream_name name, const state_tree& tree,
                                                      const owner_document& owner) {
  if (with_.is_erased(name)) {
    const auto erased = co_await erase_stream(name);
    co_return erased ? result<bool>(false) : erased.error();
  }
  auto read = [this, name]() -> result<std::pair<archive_mark, std::uint64_t>> {
    const auto taken = with_.snapshot_of(name.stream);
    if (!taken) return taken.error();
    const auto mark = with_.is_current(taken->mark(), name) ? taken->mark() : std::nullopt;
    return std::pair(mark.value_or(archive_mark()), taken->logical_bytes());
  };
  const auto stored = co_await with_.run(std::move(read));
  // A tenant that cannot be read here may need all that the archive has.
  if (!stored || (!name.stream.is_control && with_.registry.pending(name.stream.owner))) co_return true;
  const auto [mark, logical_bytes] = *stored;
  const auto& timeline = owner.timelines.back();
  // A restore has given its shards to their tenant.
  if (is_annex(name.stream.owner) && mark.timeline == 0 && !tree.has_timeline(timeline.number) &&
      timeline.began_ms <= owner.earliest_ms) {
    const auto erased = co_await erase_stream(name);
    co_return erased ? result<bool>(false) : erased.error();
  }
  const bool is_intact = tree.chunks_of(mark.timeline, mark.sequence).has_value();
  const bool is_uploading = uploader_.is_uploading(name.stream);
  for (const auto& chunk : tree.garbage(owner.timelines, owner.earliest_ms, mark.sequence)) {
    // An upload that has lasted for the whole window is of a state after the mark, or of a base after the mark's.
    const auto& state = chunk.name.state;
    const bool may_be_uploading =
        state.timeline == timeline.number && state.sequence > (state.parent == 0 ? mark.base.sequence : mark.sequence);
    if (!is_intact || (is_uploading && may_be_uploading)) continue;
    if (const auto removed = co_await with_.remove(chunk.object()); !removed) co_return removed.error();
  }
  if (is_intact && mark.sequence != 0 && !is_uploading && needs_base(mark, logical_bytes, with_.node.time.unix_ms()))
    uploader_.ask_for_checkpoint(name.stream);
  co_return is_intact;
}

/// The pass may have listed the stream before its last checkpoint, so this looks again, at the mark first.
archive_reply<void> archive_collector::repair(stream_name name) {
  auto read = [this, name]() -> archive_mark {
    const auto taken = with_.snapshot_of(name.stream);
    return taken && with_.is_current(taken->mark(), name) ? taken->mark().value_or(archive_mark()) : archive_mark();
  };
  const auto mark = co_await with_.run(std::move(read));
  if (!mark || mark->sequence == 0 || with_.is_erased(name)) co_return result<void>();
  const auto tree = co_await with_.list_checkpoints(name);
  if (!tree) co_return tree.error();
  const auto key = co_await keys_.find(name);
  if (!key && key.error().code != ec::backup_corrupt) co_return key.error();
  if (key && *key && tree->chunks_of(mark->timeline, mark->sequence)) co_return result<void>();
  log_event(log_level::error, "archive", "the archive has lost an object; its stream is uploaded again",
            {{"stream", name.text()}});
  repairs_.add();
  archive_step step{.what = archive_step::kind::begin, .mark = *mark};
  if (const auto begun = co_await with_.enter(name.stream, std::move(step)); !begun) co_return begun;
  uploader_.ask_for_checkpoint(name.stream);
  co_return result<void>();
}

archive_reply<void> archive_collector::collect(owner_document owner) {
  const auto with_key = co_await tend_keys();
  if (!with_key) co_return with_key.error();
  auto find_led = [this]() -> result<std::set<stream_name>> {
    std::set<stream_name> led;
    const auto add = [&](const tenant_id& tenant, const tenant_record&) {
      if (with_.leads({tenant})) led.insert(with_.name_of({tenant}));
      return true;
    };
    if (auto visited = visit_accounts(with_.node.kv, std::nullopt, add, true); !visited) return visited.error();
    if (with_.leads(control_stream)) led.insert({control_stream});
    return led;
  };
  auto doubtful = co_await with_.run(std::move(find_led));
  if (!doubtful) co_return doubtful.error();
  std::map<stream_name, state_tree> trees;
  std::string after;
  for (bool has_more = true; has_more;) {
    std::string prefix(checkpoints_folder);
    const auto page = co_await with_.list_page(std::move(prefix), after);
    if (!page || with_.tasks.cancelled()) co_return page ? failure(ec::shutting_down) : page.error();
    has_more = page->has_more;
    for (const auto& one : page->objects)
      if (const auto chunk = chunk_name::parse(after = one.key); chunk && with_.leads(chunk->stream.stream))
        trees[chunk->stream].add({.name = *chunk, .bytes = one.bytes});
    // The last stream of a page may go on in the next.
    const auto is_listed = [&](const auto& one) {
      return !has_more || !after.starts_with(one.first.checkpoints_prefix());
    };
    for (const auto& one : trees) {
      if (!is_listed(one)) continue;
      const auto is_intact = co_await collect_stream(one.first, one.second, owner);
      if (!is_intact) co_return is_intact.error();
      if (*is_intact && with_key->contains(one.first)) doubtful->erase(one.first);
    }
    std::erase_if(trees, is_listed);
  }
  for (const auto& name : *doubtful)
    if (const auto repaired = co_await repair(name); !repaired) co_return repaired;
  if (with_.registry.pending_count() != 0) co_return result<void>();
  co_return co_await collect_batches(owner);
}

archive_reply<void> archive_collector::collect_batches(const owner_document& owner) {
  for (std::size_t i = 0; i < owner.timelines.size(); ++i) {
    const auto* next = i + 1 < owner.timelines.size() ? &owner.timelines[i + 1] : nullptr;
    if (next != nullptr && !with_.leads(control_stream)) continue;
    const bool is_over = next != nullptr && next->began_ms <= owner.earliest_ms;
    const auto edge_ms = std::min(owner.earliest_ms, next != nullptr ? next->from_ms : newest_time);
    std::map<group_id, batch_picker> pickers;
    std::string after;
    for (bool has_more = true; has_more;) {
      const auto page = co_await with_.list_page(batch_name::prefix(owner.timelines[i].number), after);
      if (!page || with_.tasks.cancelled()) co_return page ? failure(ec::shutting_down) : page.error();
      has_more = page->has_more;
      std::vector<std::string> unneeded;
      for (const auto& one : page->objects) {
        const auto batch = batch_name::parse(after = one.key);
        const auto* group = batch ? with_.groups.find(batch->group) : nullptr;
        if (!batch || (next == nullptr && (group == nullptr || !with_.groups.leads(*group)))) continue;
        auto& picker = pickers.try_emplace(batch->group, edge_ms).first->second;
        picker.needs(*batch);
        if (is_over || picker.done()) unneeded.push_back(one.key);
      }
      if (const auto removed = co_await remove_all(std::move(unneeded)); !removed) co_return removed;
    }
  }
  co_return result<void>();
}

}  // namespace waggle
