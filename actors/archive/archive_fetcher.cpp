#include "actors/archive/archive_fetcher.hpp"

#include "base/log.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "storage/apply/scratch_tenant.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
std::filesystem::path scratch_root(const std::filesystem::path& data_dir) {
  return data_dir / "_node" / "from_archive";
}

result<std::shared_ptr<kv_store>> open_scratch_store(const std::filesystem::path& data_dir) {
  kv_store::options options;
  options.directory = scratch_root(data_dir) / new_uuid_v4();
  options.fsync = false;
  options.block_cache_bytes = 4U << 20;
  options.write_buffer_bytes = 16U << 20;
  auto opened = kv_store::open(options);
  if (!opened) return opened.error();
  return std::shared_ptr<kv_store>(opened->release(), [directory = options.directory](kv_store* store) {
    std::default_delete<kv_store>()(store);
    std::error_code until_next_start;
    std::filesystem::remove_all(directory, until_next_start);
  });
}

/// Names the way out.
failure with_remedy(failure why, const state_tree& tree, const std::vector<timeline_cut>& cuts, std::int64_t bad_ms) {
  if (const auto intact_ms = tree.last_intact_ms(cuts, bad_ms))
    why.message += "; the last earlier state is of " + format_rfc3339(*intact_ms);
  return why;
}
}  // namespace

void archive_fetcher::remove_scratch_stores(const std::filesystem::path& data_dir) {
  std::error_code until_next_start;
  std::filesystem::remove_all(scratch_root(data_dir), until_next_start);
}

archive_reply<std::vector<batch_name>> archive_fetcher::pick_batches(timeline_cut cut) {
  std::vector<batch_name> needed;
  std::map<group_id, batch_picker> pickers;
  std::string after;
  for (bool has_more = true; has_more;) {
    const auto page = co_await with_.list_page(batch_name::prefix(cut.timeline), after);
    if (!page) co_return page.error();
    has_more = page->has_more;
    for (const auto& one : page->objects) {
      const auto batch = batch_name::parse(after = one.key);
      if (!batch) continue;
      auto& picker = pickers.try_emplace(batch->group, cut.until_ms).first->second;
      if (picker.needs(*batch)) needed.push_back(*batch);
      if (picker.done()) after = batch_name::prefix(cut.timeline, batch->group) + "a";  // behind all digits
    }
  }
  co_return needed;
}

archive_reply<std::shared_ptr<const archive_fetcher::batch_index>> archive_fetcher::read_batches(timeline_cut cut) {
  constexpr std::size_t indexes_max = 4;
  const auto turn = co_await reading_.acquire();
  if (const auto known = indexes_.find(cut); known != indexes_.end()) co_return known->second;
  const auto batches = co_await pick_batches(cut);
  if (!batches) co_return batches.error();
  const auto index = std::make_shared<batch_index>();
  auto read = [this, &index](const batch_name& batch) -> archive_reply<void> {
    const auto object = batch.text();
    const auto header = co_await with_.get(object, 0, batch.header_bytes);
    if (!header) co_return header.error();
    const auto parts = decode_batch_header(header->value_or(""));
    if (!parts) {
      index->damaged.push_back(object);
      co_return result<void>();
    }
    auto offset = batch.header_bytes;
    for (const auto& part : *parts) {
      index->parts.emplace(part.name.stream, stored_chunk{part.name, object, offset, part.bytes});
      offset += part.bytes;
    }
    co_return result<void>();
  };
  if (const auto done = co_await for_each_in_lanes(*batches, std::move(read)); !done) co_return done.error();
  for (const auto& object : index->damaged)
    log_event(log_level::error, "archive", "a batch is damaged; its changes may be lost", {{"object", object}});
  if (indexes_.size() == indexes_max) indexes_.erase(indexes_.begin());
  co_return indexes_[cut] = index;
}

archive_reply<std::optional<archive_fetcher::found_state>> archive_fetcher::find(
    stream_name name, const std::vector<timeline_cut>& cuts) {
  auto tree = co_await with_.list_checkpoints(name);
  if (!tree) co_return tree.error();
  for (const auto& cut : cuts) {
    if (!name.stream.is_control) {
      const auto batches = co_await read_batches(cut);
      if (!batches) co_return batches.error();
      for (auto [one, last] = (*batches)->parts.equal_range(name); one != last; ++one) tree->add(one->second);
    }
    const auto state = tree->newest(cut);
    if (!state) continue;
    auto chunks = tree->chunks_of(state->timeline, state->sequence);
    if (!chunks) co_return with_remedy(chunks.error(), *tree, cuts, state->time_ms);
    found_state found{name, *state, std::move(*chunks)};
    co_return found;
  }
  co_return std::nullopt;
}

/// An annex's id depends on the groups of the cluster that made it, so earlier timelines may have others.
archive_reply<std::optional<archive_fetcher::found_state>> archive_fetcher::find_annex(
    tenant_id owner, group_id group, const std::vector<timeline_cut>& cuts) {
  constexpr std::size_t first_uuid_digits = 8;
  auto prefix = std::string(stream_keys_folder).append(annex_stream_prefix);
  prefix += to_string(annex_of(owner, group, {})).substr(0, first_uuid_digits);
  const auto listed = co_await with_.list_all(std::move(prefix));
  if (!listed) co_return listed.error();
  std::optional<found_state> newest;
  for (const auto& one : *listed) {
    const auto name = stream_name::parse(std::string_view(one.key).substr(stream_keys_folder.size()));
    if (!name || !is_annex_of(name->stream.owner, owner, group) || with_.is_erased(*name)) continue;
    auto found = co_await find(*name, cuts);
    if (!found) co_return found;
    if (*found && (!newest || (*found)->state > newest->state)) newest = std::move(*found);
  }
  co_return newest;
}

archive_reply<void> archive_fetcher::download(const found_state& from, kv_store& into, const std::atomic<bool>& stop) {
  constexpr std::uint64_t window_bytes = 16U << 20;
  const auto key = co_await keys_.find(from.name);
  if (!key) co_return key.error();
  if (!*key) co_return damaged_object(from.name.key_object());
  for (std::span rest(from.chunks); !rest.empty();) {
    if (stop) co_return failure(ec::shutting_down);
    std::size_t count = 0;
    for (std::uint64_t bytes = 0; count < rest.size() && bytes < window_bytes; ++count) bytes += rest[count].bytes;
    const auto window = rest.first(count);
    rest = rest.subspan(count);
    std::vector<std::string> sealed(count);
    auto get = [this, &sealed, window](const stored_chunk& chunk) -> archive_reply<void> {
      auto bytes = co_await with_.get(chunk.object(), chunk.offset, chunk.bytes);
      if (!bytes) co_return bytes.error();
      sealed[static_cast<std::size_t>(&chunk - window.data())] = std::move(*bytes).value_or("");
      co_return result<void>();
    };
    if (const auto got = co_await for_each_in_lanes(window, std::move(get)); !got) co_return got;
    auto write = [&]() -> result<void> {
      for (std::size_t i = 0; i < count; ++i) {
        const auto& chunk = window[i];
        const auto changes = open_object(**key, chunk.name.text(), sealed[i]);
        if (!changes) {
          state_tree chain;
          for (const auto& one : from.chunks) chain.add(one);
          return with_remedy(damaged_object(chunk.object()), chain, {{from.state.timeline}}, chunk.name.state.time_ms);
        }
        if (auto applied = apply_chunk(into, from.name.stream.owner, *changes); !applied) return applied;
      }
      return {};
    };
    if (const auto written = co_await with_.run(std::move(write)); !written) co_return written;
  }
  co_return result<void>();
}

archive_reply<std::optional<std::int64_t>> archive_fetcher::gather(const found_state& home, kv_store& scratch,
                                                                   const std::vector<timeline_cut>& cuts,
                                                                   const std::atomic<bool>& stop) {
  const auto owner = home.name.stream.owner;
  auto find_groups = [&scratch, owner] { return groups_of_shards(scratch, owner); };
  const auto groups = co_await with_.run(std::move(find_groups));
  if (!groups) co_return groups.error();
  std::map<group_id, archived_annex> annexes;
  auto latest_ms = home.state.time_ms;
  for (const auto group : *groups) {
    const auto annex = co_await find_annex(owner, group, cuts);
    if (!annex) co_return annex.error();
    if (!*annex) continue;
    if (const auto got = co_await download(**annex, scratch, stop); !got) co_return got.error();
    annexes[group] = {(*annex)->name.stream.owner, (*annex)->state.time_ms};
    latest_ms = std::max(latest_ms, (*annex)->state.time_ms);
  }
  auto join = [&] { return gather_shards(scratch, owner, annexes, home.state.time_ms); };
  const auto fits = co_await with_.run(std::move(join));
  if (!fits) co_return fits.error();
  co_return *fits ? std::nullopt : std::optional(latest_ms);
}

archive_reply<fetched_stream> archive_fetcher::fetch(stream_name name, std::vector<timeline_cut> cuts,
                                                     const std::atomic<bool>& stop) {
  // A cutover that some groups have archived and others not is left out. A longer gap is damage.
  const auto gap_ms_max = 3 * with_.interval_ms;
  for (std::optional<std::int64_t> first_misfit_ms;;) {
    auto open = [this] { return open_scratch_store(with_.node.data_dir); };
    const auto scratch = co_await with_.run(std::move(open));
    if (!scratch) co_return scratch.error();
    const auto found = co_await find(name, cuts);
    if (!found) co_return found.error();
    fetched_stream fetched{*scratch, std::nullopt};
    if (!*found) co_return fetched;
    if (const auto got = co_await download(**found, **scratch, stop); !got) co_return got.error();
    fetched.time_ms = (*found)->state.time_ms;
    if (name.stream.is_control) co_return fetched;
    const auto misfit_ms = co_await gather(**found, **scratch, cuts, stop);
    if (!misfit_ms) co_return misfit_ms.error();
    if (!*misfit_ms) co_return fetched;
    first_misfit_ms = first_misfit_ms.value_or(**misfit_ms);
    if (*first_misfit_ms - **misfit_ms > gap_ms_max)
      co_return failure(ec::backup_corrupt, "The archive lacks a shard of a distributed collection at " +
                                                format_rfc3339(**misfit_ms) + "; choose an earlier time");
    for (auto& cut : cuts) cut.until_ms = std::min(cut.until_ms, **misfit_ms - 1);
  }
}

}  // namespace waggle
