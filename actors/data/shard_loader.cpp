#include "actors/data/shard_loader.hpp"

#include <algorithm>
#include <deque>
#include <set>

#include "actors/data/live_rows.hpp"
#include "actors/data/segment_vectors.hpp"
#include "actors/data/update_scan.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "base/log.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/segment/block_cache.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/graph_checkpoint.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/segment/segment_file.hpp"
#include "storage/shard/manifest_codec.hpp"
#include "storage/shard/spill.hpp"
#include "storage/shard/view_damage.hpp"

namespace waggle {
namespace {
constexpr auto points = kv_family::points;

/// All live rows, ascending: of a shard without files one pass over its points instead of a look-up for each.
result<std::vector<row>> read_all_rows(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key,
                                       std::uint64_t count, const kv_snapshot* snapshot) {
  std::vector<row> rows;
  rows.reserve(count);
  result<void> bad;
  const auto [begin, end] = keys.range(key.collection, key.shard, 'P');
  auto scanned = kv.scan(
      points, begin, end,
      [&](std::string_view k, std::string_view value) {
        auto record = decode_point(tenant_keyspace::rest(k), value);
        if (!record) {
          bad = record.error();
          return false;
        }
        rows.push_back({record->seq, std::move(record->data)});
        return true;
      },
      snapshot, false);  // the store's cache would hold them a second time
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  if (rows.size() != count) {
    failure f(ec::corrupt_data);
    f.log_text = "the shard has " + std::to_string(rows.size()) + " points and counts " + std::to_string(count);
    return f;
  }
  std::ranges::sort(rows, {}, &row::seq);
  return rows;
}

/// Of the rows up to `last`, which came without: files don't say when a row ends.
result<void> note_ends(const kv_store& kv, const tenant_keyspace& keys, shard_core& core, seq_no last, const kv_snapshot* snapshot) {
  const auto key = core.config().key;
  const auto [begin, end] = keys.range(key.collection, key.shard, 'X');
  return kv.scan(
      points, begin, end,
      [&](std::string_view k, std::string_view) {
        const auto rest = tenant_keyspace::rest(k);
        const seq_no row(tenant_keyspace::read_be64(rest.substr(8)));
        if (row <= last) core.ends(row, static_cast<std::int64_t>(tenant_keyspace::read_be64(rest)));
        return true;
      },
      snapshot);
}

/// Marks the rows of files, which end at `held`, that the store no longer has.
result<void> mark_deleted_rows(const kv_store& kv, const tenant_keyspace& keys, shard_core& core, seq_no held,
                               const shard_counters& counters, const kv_snapshot* snapshot) {
  const auto key = core.config().key;
  const auto [begin, end] = keys.range(key.collection, key.shard, 'T');
  auto scanned = kv.scan(
      points, begin, end,
      [&](std::string_view k, std::string_view v) {
        core.tombstone(seq_no(tenant_keyspace::read_be64(tenant_keyspace::rest(k))), seq_no(tenant_keyspace::read_be64(v)));
        return true;
      },
      snapshot);
  // A fetched file may hold rows whose tombstones this node has dropped. The count shows that, unless files lack expired rows.
  if (!scanned || counters.last_seq == seq_no() || (counters.expiring == 0 && core.live_rows() == counters.points)) return scanned;
  const seq_range in_files{seq_no(1), held};
  std::vector<seq_no> live;
  const auto note = [&live](seq_no seq, std::string_view) {
    live.push_back(seq);
    return true;
  };
  scanned = scan_live_rows(kv, keys, key, in_files, snapshot, note);
  if (scanned) core.retain(in_files, live, counters.last_seq);
  return scanned;
}

/// What a restore has brought beside the points. They can do without it.
void take_carried_graph(const kv_store& kv, const tenant_keyspace& keys, shard_core& core, const kv_snapshot* snapshot) {
  const auto [begin, end] = keys.range(core.config().key.collection, core.config().key.shard, 'G');
  std::vector<std::string> pieces;
  const auto keep = [&pieces](std::string_view, std::string_view piece) {
    pieces.emplace_back(piece);
    return true;
  };
  if (kv.scan(points, begin, end, keep, snapshot) && !pieces.empty()) core.carry_graph(std::move(pieces));
}

/// Those that are not in the manifest.
void delete_files(const std::string& directory, const shard_manifest& manifest, bool keeps_checkpoints) {
  std::set<std::string> listed;
  for (const auto& ref : manifest.segments) listed.insert({ref.file, index_file_of(ref.file), payload_file_of(ref.file)});
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    const auto name = entry.path().filename().string();
    if (!listed.contains(name) && !(keeps_checkpoints && is_graph_checkpoint(name))) std::filesystem::remove(entry.path(), ignored);
  }
}

/// A load from one snapshot of the store. A step opens one file, or reads up to `load_bytes` of the rows that are in none.
class shard_load {
 public:
  shard_load(kv_store& kv, shard_config config, open_segments files, config_fitter fit)
      : kv_(kv), config_(std::move(config)), keys_(tenant_keyspace::of_verified_owner(config_.key.owner)), files_(std::move(files)), fit_(std::move(fit)) {}

  /// False when `out` is final.
  bool step() {
    if (!std::exchange(begun_, true))
      out.status = begin();
    else if (next_file_ < stored_.segments.size())
      open_file(stored_.segments[next_file_++]);
    else if (covered_ < out.loaded_to)
      cover(seq_no(out.loaded_to.value + 1), out.loaded_to);
    else if (!covering_.empty() || scan_)
      scan_for_updates();
    else if (!gaps_.empty())
      out.status = read_gap();
    else
      out.status = finish();
    return out.status && !out.core;
  }

  loaded_shard out;

 private:
  static constexpr std::uint64_t row_overhead = 256;  ///< heap bytes beside a row's logical ones
  struct unsealed_rows {
    seq_range range;
    std::vector<row> rows;
    std::vector<seq_no> lost = {};  ///< those without their vectors
  };

  std::size_t step_bytes() const { return std::min(config_.bounds.load_bytes, config_.bounds.seal_bytes); }

  result<void> begin() {
    snapshot_ = kv_.snapshot(config_.key.owner);
    if (auto whole = check_not_restoring(kv_, snapshot_.get(), keys_, config_.key.collection); !whole) return whole;
    const auto tier = read_tier(write_overlay(kv_, snapshot_.get()), config_.key.owner, config_.key.collection);
    if (!tier || tier->object) return tier ? failure(ec::not_ready, failure_reason::collection_offloaded) : tier.error();
    auto stored = read_stored_shard(kv_, keys_, config_.key, snapshot_.get());
    if (!stored) return stored.error();
    stored_ = std::move(*stored);
    std::ranges::sort(stored_.segments, {}, &segment_ref::range);
    const auto& counters = stored_.counters;
    if (fit_) fit_(config_, counters);
    out.loaded_to = counters.last_seq;
    const bool small = counters.bytes + counters.points * row_overhead < step_bytes();
    if (!stored_.segments.empty() || !small || out.loaded_to == seq_no()) return {};
    auto rows = read_all_rows(kv_, keys_, config_.key, counters.points, snapshot_.get());
    if (!rows) return rows.error().code == ec::corrupt_data ? result<void>() : rows.error();  // `read_gap` salvages what it can
    covered_ = out.loaded_to;
    unsealed_.push_back({{seq_no(1), covered_}, std::move(*rows)});
    return {};
  }

  result<std::shared_ptr<segment>> open_cold(const std::string& path) const {
    const auto& c = config_;
    std::error_code missing;
    if (!c.cold_blocks || c.blocks || c.cold_blocks->is_suspect(path) || std::filesystem::file_size(path, missing) < c.bounds.cold_bytes_min)
      return failure(ec::not_found);
    const auto file = open_cold_segment_file(path, c.cold_blocks);
    return file ? open_segment(*file, c.key, c.measure, c.dimension, c.vectors_as, c.spaces) : file.error();
  }

  result<std::shared_ptr<const segment>> open(const segment_ref& ref) {
    if (const auto known = files_.find(ref.file); known != files_.end()) return known->second;
    if (const auto known = unreadable_.find(ref.file); known != unreadable_.end()) return known->second;
    const auto path = config_.directory + "/" + ref.file;
    auto file = open_cold(path);
    if (!file) file = open_segment(path, config_.key, config_.measure, config_.dimension, config_.vectors_as, config_.spaces, config_.blocks);
    if (!file) return unreadable_[ref.file] = file.error();
    return files_[ref.file] = std::move(*file);
  }

  /// `shard_core::open` rejects the same files.
  void open_file(const segment_ref& ref) {
    const auto file = open(ref);
    if (!file || (*file)->header().range != ref.range || ref.range.first <= covered_) return;
    cover(ref.range.first, ref.range.last);
    covering_[ref.file] = *file;
  }

  void scan_for_updates() {
    if (!scan_) scan_.emplace(kv_, snapshot_.get(), keys_, config_, stored_.counters.points, std::exchange(covering_, {}), gaps_);
    if (scan_->step()) return;
    gaps_ = scan_->gaps_left();
    updates_ = std::move(scan_->found);
    scan_.reset();
  }

  void cover(seq_no first, seq_no last) {
    if (first.value > covered_.value + 1) gaps_.push_back({seq_no(covered_.value + 1), seq_no(first.value - 1)});
    covered_ = last;
  }

  result<void> read_gap() {
    if (config_.bounds.load_bytes < config_.bounds.seal_bytes) pause_keeping_pages();
    unsealed_rows read{gaps_.front(), {}};
    std::uint64_t bytes = 0;
    const auto take = [&](row one) {
      bytes += logical_bytes(one.data) + row_overhead;
      if (bytes >= step_bytes()) read.range.last = one.seq;
      read.rows.push_back(std::move(one));
      return bytes < step_bytes();
    };
    if (auto scanned = read_live_rows(kv_, keys_, config_.key, gaps_.front(), snapshot_.get(), take, &read.lost); !scanned) return scanned;
    gaps_.front().first = seq_no(read.range.last.value + 1);
    if (gaps_.front().first > gaps_.front().last) gaps_.pop_front();
    if (read.rows.empty() || (read.lost.empty() && unsealed_bytes_ + bytes >= step_bytes() && spill(read))) return {};
    unsealed_bytes_ += bytes;
    unsealed_.push_back(std::move(read));
    return {};
  }

  /// False, as on a full disk: the rows stay in memory, because searches must go on.
  bool spill(unsealed_rows& read) {
    if (!make_shard_directory(kv_, config_.key, config_.directory)) return false;
    auto ref = write_spill(config_, read.range, read.rows);
    if (!ref) return false;
    // It may replace a damaged file of the same name.
    unreadable_.erase(ref->file);
    std::erase(stored_.segments, *ref);
    if (!open(*ref)) return false;
    spills_.push_back(std::move(*ref));
    return true;
  }

  result<void> finish() {
    const auto key = config_.key;
    const auto& counters = stored_.counters;
    auto refs = stored_.segments;
    refs.insert(refs.end(), spills_.begin(), spills_.end());
    auto opened = shard_core::open(config_, std::move(refs), [this](const segment_ref& ref) { return open(ref); });
    auto& core = opened.core;
    out.rejected = opened.rejected.size();
    for (const auto& r : opened.rejected)
      log_event(log_level::warn, "shard", "segment file failed verification; its points are read again",
                {{"tenant", to_string(key.owner)}, {"collection", to_string(key.collection)}, {"file", r.ref.file},
                 {"why", r.why.log_text}});
    if (auto laid = core.lay_over(std::move(updates_)); !laid) return laid;
    const auto held = core.last_seq();
    for (auto& part : unsealed_)
      if (auto added = add_rows(core, held, std::move(part)); !added) return added;
    if (held != seq_no()) {
      if (auto read = note_ends(kv_, keys_, core, held, snapshot_.get()); !read) return read;
      if (auto read = mark_deleted_rows(kv_, keys_, core, held, counters, snapshot_.get()); !read) return read;
    }
    if (stored_.segments.empty() && core.live_rows() != counters.points) return corrupt_segment("rows", "differ from the shard's count");
    if (counters.points >= config_.bounds.graph_rows_min && !core.has_incomplete_runs()) take_carried_graph(kv_, keys_, core, snapshot_.get());
    // After a failure the next load spills again.
    if (!spills_.empty()) record_manifest(kv_, {key, config_.directory, core.manifest(), std::nullopt, nullptr, true});
    if (!has_broken_link(kv_.damage(), key)) delete_files(config_.directory, core.manifest(), true);
    out.core = std::make_unique<shard_core>(std::move(core));
    return {};
  }

  static result<void> add_rows(shard_core& core, seq_no held, unsealed_rows part) {
    if (!part.lost.empty()) return core.restore_incomplete(part.range, std::move(part.rows), part.lost);
    const auto newer = std::ranges::upper_bound(part.rows, held, {}, &row::seq);
    if (newer != part.rows.begin()) {
      std::vector<row> older(std::make_move_iterator(part.rows.begin()), std::make_move_iterator(newer));
      if (auto done = core.restore_rows({part.range.first, std::min(part.range.last, held)}, std::move(older)); !done) return done;
    }
    for (auto it = newer; it != part.rows.end(); ++it) {
      row one = std::move(*it);  // freed as soon as the core has its copy
      if (auto done = core.insert(std::move(one)); !done) return done;
    }
    return {};
  }

  kv_store& kv_;
  shard_config config_;
  const tenant_keyspace keys_;
  open_segments files_;
  const config_fitter fit_;
  std::map<std::string, failure> unreadable_;
  bool begun_ = false;
  std::shared_ptr<kv_snapshot> snapshot_;
  stored_shard stored_;
  std::size_t next_file_ = 0;
  seq_no covered_;  ///< by files or by `gaps_`
  std::deque<seq_range> gaps_;
  open_segments covering_;
  std::optional<update_scan> scan_;
  payload_updates updates_;
  std::vector<segment_ref> spills_;
  std::vector<unsealed_rows> unsealed_;
  std::uint64_t unsealed_bytes_ = 0;
};

struct running_load {
  node_services& node;
  shard_key key;
  std::stop_token unwanted;
  std::function<void(loaded_shard)> done;
  std::unique_ptr<shard_load> load;
  std::shared_ptr<void> files_lock = nullptr;
};

/// Queues again after each turn, so that tenants' loads take turns.
void continue_load(const std::shared_ptr<running_load>& run) {
  static constexpr std::chrono::milliseconds turn{20};
  const auto until = std::chrono::steady_clock::now() + turn;
  // Few, because a load competes with requests.
  const spare_cores helpers(std::min<std::size_t>(run->node.rt.workers(), 4));
  for (bool more = true; more;) {
    if (run->unwanted.stop_requested() || run->node.rt.stopping()) return;
    if (!run->files_lock) run->files_lock = run->node.segments->lock_files(run->key, turn);
    more = !run->files_lock || run->load->step();
    if (more && std::chrono::steady_clock::now() >= until && run->node.rt.submit(work_class::bulk, run->key.owner, [run] { continue_load(run); })) return;
  }
  auto loaded = std::move(run->load->out);
  run->load.reset();
  run->files_lock.reset();
  run->done(std::move(loaded));
}
}  // namespace

result<void> start_load(node_services& node, shard_config config, open_segments files, std::stop_token unwanted,
                        std::function<void(loaded_shard)> done, config_fitter fit) {
  const auto key = config.key;
  auto load = std::make_unique<shard_load>(node.kv, std::move(config), std::move(files), std::move(fit));
  auto run = std::make_shared<running_load>(running_load{node, key, std::move(unwanted), std::move(done), std::move(load)});
  return node.rt.submit(work_class::bulk, key.owner, [run = std::move(run)] { continue_load(run); });
}

void report_damaged_files(const node_services& node, const shard_key& key, const shard_view& view) {
  for (const auto& file : damaged_files(view)) {
    log_event(log_level::warn, "shard", "a loaded segment file is damaged; the shard is reloaded",
              {{"tenant", to_string(key.owner)}, {"collection", to_string(key.collection)}, {"file", file}});
    if (node.blocks) node.blocks->suspect(file);
  }
}

result<stored_shard> read_stored_shard(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, const kv_snapshot* at) {
  stored_shard out;
  std::string bytes;
  const auto listed = kv.get(points, keys.manifest(key.collection, key.shard), bytes, at);
  if (!listed) return listed.error();
  if (*listed) out.segments = decode_segment_list(bytes);
  const auto counted = kv.get(points, keys.counters(key.collection, key.shard), bytes, at);
  if (!counted) return counted.error();
  if (!*counted) return out;
  const auto counters = decode_counters(bytes);
  if (!counters) return counters.error();
  out.counters = *counters;
  return out;
}

void delete_unlisted(const std::string& directory, const shard_manifest& manifest) { delete_files(directory, manifest, false); }

result<std::uint64_t> rows_awaiting_build(const node_services& node, const collection_record& of, shard_id shard, const shard_counters& counters) {
  const build_bounds bounds;
  if (counters.points == 0 || (counters.points < bounds.graph_rows_min && counters.bytes < bounds.seal_bytes)) return std::uint64_t{0};
  const auto keys = tenant_keyspace::of_verified_owner(of.owner);
  std::string manifest;
  const auto found = node.kv.get(points, keys.manifest(of.id, shard), manifest);
  if (!found) return found.error();
  const auto directory = shard_directory(node, {of.owner, of.id, shard});
  std::uint64_t waiting = 0, sealed_to = 0;
  for (const auto& ref : *found ? decode_segment_list(manifest) : std::vector<segment_ref>()) {
    const auto rows = ref.range.last.value - ref.range.first.value + 1;
    const bool outdated = rows >= bounds.graph_rows_min && ref.file.find("-m") != ref.file.npos && !ref.file.ends_with(segment_ending(of.config.hnsw));
    if (std::error_code ignored; outdated || !std::filesystem::exists(directory / ref.file, ignored)) waiting += rows;
    sealed_to = std::max({sealed_to, ref.range.last.value, last_updated_version(directory / ref.file).value});
  }
  // Newer rows are built once they fill a segment. Deletes and overwritten rows have sequence numbers too, so the live ones are counted.
  const auto full = std::min<std::uint64_t>(bounds.seal_rows, bounds.seal_bytes / (counters.bytes / counters.points + 1) + 1);
  if (counters.points >= full && counters.last_seq.value >= sealed_to + full) {
    std::uint64_t live = 0;
    const auto end = tenant_keyspace::after_prefix(keys.change(of.id, shard, counters.last_seq));
    const auto scanned = node.kv.scan(points, keys.change(of.id, shard, seq_no(sealed_to + 1)), end,
                                      [&](std::string_view, std::string_view change) { return (live += change.starts_with('+')) < full; });
    if (!scanned) return scanned.error();
    if (live == full) waiting += counters.last_seq.value - sealed_to;
  }
  return std::min(waiting, counters.points);
}

std::uint64_t unsealed_points(const node_services& node, const collection_record& of, std::uint64_t points) {
  const auto keys = tenant_keyspace::of_verified_owner(of.owner);
  for (std::uint32_t shard = 0; shard < of.config.shard_count; ++shard) {
    const shard_key key{of.owner, of.id, shard_id(shard)};
    const auto stored = read_stored_shard(node.kv, keys, key, nullptr);
    if (!stored || stored->segments.empty()) continue;
    auto seqs = stored->counters.last_seq.value;
    for (const auto& ref : stored->segments)
      if (std::error_code unknown; std::filesystem::exists(shard_directory(node, key) / ref.file, unknown))
        seqs -= std::min(seqs, ref.range.last.value - ref.range.first.value + 1);
    // A fork's versions leap, so there the range says little about the newest rows.
    const seq_range newest{seq_no(stored->segments.back().range.last.value + 1), stored->counters.last_seq};
    if (seqs > stored->counters.points && newest.first <= newest.last) {
      std::uint64_t live = 0;
      if (scan_live_rows(node.kv, keys, key, newest, nullptr, [&live](seq_no, std::string_view) { return ++live > 0; }))
        seqs -= std::min(seqs, newest.last.value - newest.first.value + 1 - live);
    }
    points -= std::min(points, stored->counters.points - std::min(stored->counters.points, seqs));
  }
  return points;
}

result<void> make_shard_directory(const kv_store& kv, const shard_key& key, const std::filesystem::path& directory) {
  std::error_code failed;
  const bool is_new = std::filesystem::create_directories(directory, failed);
  if (failed) return io_failure(failed.value(), "create", directory.string());
  if (!is_new) return {};
  // Afterwards: who deletes a collection takes it out of the store first, and then removes its directory.
  std::string counters;
  const auto lives = kv.get(points, tenant_keyspace::of_verified_owner(key.owner).counters(key.collection, key.shard), counters);
  if (lives && *lives) return {};
  const auto of_collection = directory.parent_path();
  for (const auto& empty : {directory, of_collection, of_collection.parent_path()}) std::filesystem::remove(empty, failed);
  return lives ? failure(ec::shutting_down) : lives.error();
}

recorded_manifest record_manifest(kv_store& kv, const manifest_update& update) {
  recorded_manifest out;
  const auto keys = tenant_keyspace::of_verified_owner(update.key.owner);
  const auto collection = update.key.collection;
  const auto shard = update.key.shard;
  std::string counters;
  const auto lives = kv.get(points, keys.counters(collection, shard), counters);
  if (!lives || !*lives) {  // the collection was deleted while the file was built
    if (!lives) out.status = lives.error();
    return out;
  }
  kv_batch batch;
  batch.put(points, keys.manifest(collection, shard), encode_segment_list(update.manifest.segments));
  const auto [graph_begin, graph_end] = keys.range(collection, shard, 'G');
  out.status = kv.scan(points, graph_begin, graph_end, [&](std::string_view piece, std::string_view) {
    if (update.keeps_graph) return false;
    batch.erase(points, piece);
    return true;
  });
  if (!out.status) return out;
  if (update.rewritten) {
    // A tombstone is needed while some file holds its row.
    const auto kept = [&](std::uint64_t seq) {
      if (!update.built) return false;
      const auto seqs = update.built->seqs();
      return std::binary_search(seqs.begin(), seqs.end(), seq);
    };
    const auto begin = keys.tombstone(collection, shard, update.rewritten->first);
    const auto end = tenant_keyspace::after_prefix(keys.tombstone(collection, shard, update.rewritten->last));
    auto scanned = kv.scan(points, begin, end, [&](std::string_view k, std::string_view) {
      if (!kept(tenant_keyspace::read_be64(tenant_keyspace::rest(k)))) batch.erase(points, k);
      return true;
    });
    if (!scanned) {
      out.status = scanned.error();
      return out;
    }
  }
  out.status = kv.write(batch, kv_sync::yes);
  if (!out.status) return out;
  for (const auto& file : update.manifest.obsolete) {
    std::error_code ignored;
    for (const auto& name : {file, index_file_of(file), payload_file_of(file)}) std::filesystem::remove(std::filesystem::path(update.directory) / name, ignored);
    out.deleted.push_back(file);
  }
  return out;
}

}  // namespace waggle
