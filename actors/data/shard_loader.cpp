#include "actors/data/shard_loader.hpp"

#include <algorithm>
#include <set>

#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/apply/records.hpp"
#include "storage/segment/file_io.hpp"

namespace waggle {
namespace {
constexpr auto points = kv_family::points;
constexpr std::uint8_t manifest_version = 1;

std::string encode_manifest(const shard_manifest& manifest) {
  std::string out;
  byte_writer w(out);
  w.fixed(manifest_version);
  w.varint(manifest.segments.size());
  for (const auto& ref : manifest.segments) {
    w.text(ref.file);
    w.varint(ref.range.first.value);
    w.varint(ref.range.last.value);
  }
  return out;
}

std::vector<segment_ref> decode_manifest(std::string_view bytes) {
  std::vector<segment_ref> refs;
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != manifest_version) return refs;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    segment_ref ref;
    ref.file = r.text();
    ref.range.first = seq_no(r.varint());
    ref.range.last = seq_no(r.varint());
    refs.push_back(std::move(ref));
  }
  // A manifest that can't be read costs a rebuild from points, nothing more.
  if (!r.done()) refs.clear();
  return refs;
}

/// Live rows whose seq lies in [first, last], ascending.
result<std::vector<row>> read_rows(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_no first,
                                   seq_no last, const kv_snapshot* snapshot) {
  std::vector<row> rows;
  result<void> bad;
  const auto begin = keys.change(key.collection, key.shard, first);
  const auto end = tenant_keyspace::after_prefix(keys.change(key.collection, key.shard, last));
  auto scanned = kv.scan(
      points, begin, end,
      [&](std::string_view change, std::string_view value) {
        if (value.empty() || value.front() != '+') return true;
        const auto id = value.substr(1);
        std::string bytes;
        auto found = kv.get(points, keys.point(key.collection, key.shard, id), bytes, snapshot);
        if (!found) {
          bad = found.error();
          return false;
        }
        const seq_no seq(tenant_keyspace::read_be64(tenant_keyspace::rest(change)));
        auto record = *found ? decode_point(id, bytes) : result<point_record>(failure(ec::corrupt_data));
        if (!record || record->seq != seq) {
          failure f(ec::corrupt_data);
          f.log_text = "the change index names a point version that is not there";
          bad = f;
          return false;
        }
        rows.push_back({seq, std::move(record->data)});
        return true;
      },
      snapshot);
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  return rows;
}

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
      snapshot);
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

void delete_unlisted(const std::string& directory, const shard_manifest& manifest) {
  std::set<std::string> listed;
  for (const auto& ref : manifest.segments) listed.insert(ref.file);
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored))
    if (!listed.contains(entry.path().filename().string())) std::filesystem::remove(entry.path(), ignored);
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

result<void> complete_from_store(kv_store& kv, const tenant_keyspace& keys, shard_core::opened& opened,
                                 loaded_shard& out, std::uint64_t count, const kv_snapshot* snapshot) {
  const auto key = opened.core.config().key;
  for (const auto& range : opened.missing) {
    auto rows = read_rows(kv, keys, key, range.first, range.last, snapshot);
    if (!rows) return rows.error();
    if (rows->empty()) continue;
    if (auto done = opened.core.restore_rows(range, std::move(*rows)); !done) return done;
  }
  const auto held = opened.core.last_seq();
  if (out.loaded_to > held) {
    auto rows = held == seq_no() ? read_all_rows(kv, keys, key, count, snapshot)
                                 : read_rows(kv, keys, key, seq_no(held.value + 1), out.loaded_to, snapshot);
    if (!rows) return rows.error();
    for (auto& r : *rows)
      if (auto done = opened.core.insert(std::move(r)); !done) return done;
  }
  if (held == seq_no()) return {};  // no file holds a dead row
  if (auto read = note_ends(kv, keys, opened.core, held, snapshot); !read) return read;
  const auto [begin, end] = keys.range(key.collection, key.shard, 'T');
  return kv.scan(
      points, begin, end,
      [&](std::string_view k, std::string_view v) {
        opened.core.tombstone(seq_no(tenant_keyspace::read_be64(tenant_keyspace::rest(k))),
                              seq_no(tenant_keyspace::read_be64(v)));
        return true;
      },
      snapshot);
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
}  // namespace

loaded_shard load_shard(kv_store& kv, shard_config config) {
  loaded_shard out;
  const auto keys = tenant_keyspace::of_verified_owner(config.key.owner);
  const auto key = config.key;
  const auto snapshot = kv.snapshot(key.owner);
  std::string bytes;
  std::vector<segment_ref> refs;
  auto found = kv.get(points, keys.manifest(key.collection, key.shard), bytes, snapshot.get());
  if (found && *found) refs = decode_manifest(bytes);
  if (found) found = kv.get(points, keys.counters(key.collection, key.shard), bytes, snapshot.get());
  if (!found) {
    out.status = found.error();
    return out;
  }
  std::uint64_t count = 0;
  if (*found) {
    auto counters = decode_counters(bytes);
    if (!counters) {
      out.status = counters.error();
      return out;
    }
    out.loaded_to = counters->last_seq;
    count = counters->points;
  }
  auto opened = shard_core::open(std::move(config), std::move(refs));
  out.rejected = opened.rejected.size();
  for (const auto& r : opened.rejected)
    log_event(log_level::warn, "shard", "segment file does not hold; its points are read again",
              {{"tenant", to_string(key.owner)}, {"collection", to_string(key.collection)}, {"file", r.ref.file},
               {"why", r.why.log_text}});
  if (auto done = complete_from_store(kv, keys, opened, out, count, snapshot.get()); !done) {
    out.status = done.error();
    return out;
  }
  if (count >= opened.core.config().bounds.graph_rows_min) take_carried_graph(kv, keys, opened.core, snapshot.get());
  delete_unlisted(opened.core.config().directory, opened.core.manifest());
  out.core = std::make_unique<shard_core>(std::move(opened.core));
  return out;
}

result<std::uint64_t> rows_awaiting_build(const node_services& node, const collection_record& of, shard_id shard, const shard_counters& counters) {
  const build_bounds bounds;
  if (counters.points == 0 || (counters.points < bounds.graph_rows_min && counters.bytes < bounds.seal_bytes)) return std::uint64_t{0};
  const auto keys = tenant_keyspace::of_verified_owner(of.owner);
  std::string manifest;
  const auto found = node.kv.get(points, keys.manifest(of.id, shard), manifest);
  if (!found) return found.error();
  const auto directory = shard_directory(node, {of.owner, of.id, shard});
  std::uint64_t waiting = 0, sealed_to = 0;
  for (const auto& ref : *found ? decode_manifest(manifest) : std::vector<segment_ref>()) {
    const auto rows = ref.range.last.value - ref.range.first.value + 1;
    const bool outdated = rows >= bounds.graph_rows_min && ref.file.find("-m") != ref.file.npos && !ref.file.ends_with(segment_ending(of.config.hnsw));
    if (std::error_code ignored; outdated || !std::filesystem::exists(directory / ref.file, ignored)) waiting += rows;
    sealed_to = std::max(sealed_to, ref.range.last.value);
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
  batch.put(points, keys.manifest(collection, shard), encode_manifest(update.manifest));
  const auto [graph_begin, graph_end] = keys.range(collection, shard, 'G');
  out.status = kv.scan(points, graph_begin, graph_end, [&batch](std::string_view piece, std::string_view) {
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
    std::filesystem::remove(std::filesystem::path(update.directory) / file, ignored);
    out.deleted.push_back(file);
  }
  return out;
}

}  // namespace waggle
