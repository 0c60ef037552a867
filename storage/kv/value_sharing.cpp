#include "storage/kv/value_sharing.hpp"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <map>
#include <thread>
#include <utility>

#include "base/checksum.hpp"
#include "base/uuid.hpp"
#include "storage/kv/file_parity.hpp"
#include "storage/kv/kv_store_impl.hpp"
#include "storage/kv/reference_reader.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {

std::uint64_t size_or_zero(const std::filesystem::path& file) {
  std::error_code failed;
  const auto size = std::filesystem::file_size(file, failed);
  return failed ? 0 : size;
}

/// A shard's links, by what they are to its present files.
struct sorted_links {
  sorted_links(const linked_files& links, const std::string& shard, value_sharing::paths files)
      : of_file(files.size()) {
    for (const auto& link : links.between(shard, shard + '\0')) {
      const auto same = std::ranges::find_if(files, [&](const auto& file) {
        std::error_code missing;
        return std::filesystem::equivalent(file, links.path_of(link), missing);
      });
      if (links.is_retired(link))
        retired.push_back(link);
      else if (same == files.end() || of_file[same - files.begin()])
        stale.push_back(link);
      else
        of_file[same - files.begin()] = link;
    }
  }

  std::vector<std::optional<link_id>> of_file;
  std::vector<link_id> stale, retired;
};

/// Parity is written last, so it also says that the values refer to the file.
bool is_complete(const linked_files& links, const link_id& link) {
  return size_or_zero(links.parity_of(link)) == parity_stripe_bytes;
}

/// The records that may refer to a file: points, then those of snapshots.
result<void> scan_stored_points(rocks_database& in, const std::string& shard, const std::string& after,
                                kv_store::visitor visit) {
  value_reader plain(in.values.get());
  for (const char kind : {point_key_kind, snapshot_key_kind}) {
    const auto [begin, end] = erased_ranges::with_prefix(shard + kind);
    if (after >= end) continue;
    const auto upper = to_slice(end);
    rocksdb::ReadOptions read;
    read.fill_cache = false;
    read.iterate_upper_bound = &upper;
    const std::unique_ptr<rocksdb::Iterator> it(in.db->NewIterator(read, in.of(kv_family::points)));
    for (it->Seek(std::max(begin, after + '\0')); it->Valid(); it->Next()) {
      const auto stored = plain(kv_family::points, it->key().ToStringView(), it->value().ToStringView());
      if (!stored) return stored.error();
      if (!visit(it->key().ToStringView(), *stored)) return {};
    }
    if (!it->status().ok()) return to_failure(it->status(), "scan");
  }
  return {};
}

result<void> scan_references(rocks_database& in, const std::string& shard, const std::string& after,
                             function_ref<bool(std::string_view key, const value_reference&)> visit) {
  return scan_stored_points(in, shard, after, [&visit](std::string_view key, std::string_view stored) {
    const auto reference = value_reference::decode(stored);
    return !reference || visit(key, *reference);
  });
}

/// Makes each of a shard's points refer to the present files, or to none. Likewise a snapshot's references; its whole
/// records stay a second copy.
class reference_writer {
 public:
  reference_writer(rocks_database& in, const std::string& shard, const sorted_links& links,
                   const value_sharing::locator& locate, std::uint64_t growth_max)
      : reader_(in, kv_family::points), shard_(shard), links_(links), locate_(locate), growth_left_(growth_max) {
    for (const auto& link : links.stale) stale_.insert(link.number);
  }

  bool operator()(std::string_view key, std::string_view stored, std::string& changed) {
    if (!key.starts_with(shard_) || !(is_point_key(key) || is_value_reference(kv_family::points, key, stored)))
      return false;
    // An overwritten value may refer to a file that is rightly gone.
    const auto before = value_reference::decode(stored);
    if (before && !stale_.contains(before->file)) return false;
    const auto value = reader_(key, stored);
    if (!value) {
      // Each attempt reads all over the file. It stays linked for as long as a value needs it.
      constexpr int failures_max = 1000;
      if (before && ++failures_ >= failures_max) stale_.erase(before->file);
      return false;
    }
    const auto place = locate_(*value);
    const auto extents = matching_extents(*value, place);
    if (extents.empty() && !before) return false;
    changed = extents.empty() ? std::string(*value)
                              : value_reference::encode(links_.of_file[place.file]->number, extents, *value);
    const auto growth = changed.size() - std::min(changed.size(), stored.size());
    if (growth > growth_left_) return false;
    growth_left_ -= growth;
    return true;
  }

 private:
  /// Linear in the worst case, unlike string_view::find. Preparing a long needle is slow, so its start is tried first.
  static const char* find_bytes(std::string_view all, std::string_view part) {
    const auto find = [all](std::string_view needle) {
      return static_cast<const char*>(::memmem(all.data(), all.size(), needle.data(), needle.size()));
    };
    const auto* start = find(part.substr(0, 16));
    return !start || std::string_view(start, all.data() + all.size()).starts_with(part) ? start : find(part);
  }

  std::vector<value_reference::extent> matching_extents(std::string_view value, const value_sharing::location& place) {
    std::vector<value_reference::extent> extents;
    std::size_t end = 0;
    for (const auto [offset, size] : place.ranges) {
      if (size < value_sharing::range_bytes_min || size > value.size() - end) continue;
      bytes_.resize(size);
      if (const auto whole = reader_.read(*links_.of_file[place.file], offset, bytes_); !whole || !*whole) continue;
      const auto* found = find_bytes(value.substr(end), bytes_);
      if (!found) continue;
      extents.push_back({static_cast<std::uint64_t>(found - value.data()), size, offset, crc32c(bytes_)});
      end = extents.back().position + size;
    }
    return extents;
  }

  reference_reader reader_;
  const std::string& shard_;
  const sorted_links& links_;
  const value_sharing::locator& locate_;
  std::uint64_t growth_left_;
  std::set<std::uint64_t> stale_;
  int failures_ = 0;
  std::string bytes_;
};

/// For a compaction, which sees values as they lie in the database.
value_rewrite under_tenant_keys(tenant_values* values, const std::string& shard, reference_writer& writer) {
  const auto owner = values != nullptr ? tenant_values::owner_of(kv_family::points, shard) : std::nullopt;
  if (!owner) return std::ref(writer);
  return [values, owner = *owner, &shard, &writer, room = std::string()](std::string_view key, std::string_view sealed,
                                                                         std::string& changed) mutable {
    if (!key.starts_with(shard)) return false;
    const auto stored = values->open(owner, sealed, room);
    return stored && writer(key, *stored, changed) && values->reseal(owner, sealed, changed);
  };
}

}  // namespace

bool value_sharing::can_be_shared(const std::filesystem::path& file) { return opened_link::can_link(file); }

result<std::shared_ptr<rocks_database>> value_sharing::database_of(std::string_view key) const {
  auto from = store_.find(kv_family::points, key, nullptr);
  if (!from) return from.error();
  return std::move(from->base);
}

std::set<std::string> value_sharing::shards_with_links() const {
  std::set<std::string> shards;
  const auto add = [&shards](const std::filesystem::path& directory) {
    for (auto& link : linked_files::list(directory)) shards.insert(std::move(link.shard));
  };
  add(store_.opts.directory);
  std::error_code failed;
  for (std::filesystem::directory_iterator it(store_.opts.tenants_root, failed), end; !failed && it != end;
       it.increment(failed))
    if (tenant_id owner; parse_uuid(it->path().filename().string(), owner.bytes)) add(it->path() / "kv");
  return shards;
}

result<value_sharing::difference> value_sharing::compare(const std::string& shard, paths files) const {
  const auto base = database_of(shard);
  if (!base) return base.error();
  difference out;
  if (!*base) return out;
  const auto& links = (*base)->links;
  const sorted_links known(links, shard, files);
  for (std::size_t i = 0; i < files.size(); ++i)
    if (!known.of_file[i] || !is_complete(links, *known.of_file[i])) out.unshared_bytes += size_or_zero(files[i]);
  for (const auto& link : known.stale) out.stale_bytes += size_or_zero(links.path_of(link)) + parity_stripe_bytes;
  out.has_retired = !known.retired.empty();
  return out;
}

result<void> value_sharing::share(const std::string& shard, paths files, const locator& locate,
                                  std::atomic<bool>& stop) {
  const auto base = database_of(shard);
  if (!base) return base.error();
  if (!*base) return {};
  auto& in = **base;
  const std::lock_guard alone(in.links.maintenance);
  sorted_links known(in.links, shard, files);
  std::map<link_id, std::pair<rocksdb::Env*, std::string>> parities;
  for (std::size_t i = 0; i < files.size(); ++i) {
    const auto link = known.of_file[i] ? result<link_id>(*known.of_file[i]) : in.links.add(shard, files[i]);
    if (!link) return link.error();
    known.of_file[i] = *link;
    if (is_complete(in.links, *link)) continue;
    reference_reader reader(in, kv_family::points);
    const auto file = reader.file_of(*link);
    if (!file || !*file) return file ? failure(ec::not_found) : file.error();
    auto parity = compute_parity((*file)->file(), [&stop](std::uint64_t) { return !stop; });
    if (!parity) return parity.error();
    parities[*link] = {&(*file)->env(), std::move(*parity)};
  }
  if (auto synced = in.links.sync(); !synced) return synced;
  // A compaction leaves an eighth of the free space alone.
  std::error_code unknown;
  reference_writer writer(in, shard, known, locate,
                          std::filesystem::space(store_.opts.directory, unknown).available / 16);
  // RocksDB chooses the levels to compact when it begins, and an automatic compaction may move values below them.
  constexpr int rewrites_max = 7;  // its levels
  bool missed = true;
  std::string changed;
  const auto find_missed = [&](std::string_view key, std::string_view stored) {
    missed = writer(key, stored, changed);
    return !missed && !stop;
  };
  const auto rewrite = under_tenant_keys(in.values.get(), shard, writer);
  for (int i = 0; i < rewrites_max && std::exchange(missed, false); ++i) {
    if (auto done = store_.rewrite(in, erased_ranges::with_prefix(shard), rewrite, stop); !done) return done;
    if (auto scanned = scan_stored_points(in, shard, "", find_missed); !scanned) return scanned;
  }
  for (const auto& [link, parity] : parities)
    if (const auto s = rocksdb::WriteStringToFile(parity.first, parity.second, in.links.parity_of(link).string(), true);
        !s.ok())
      return to_failure(s, "write parity");
  return in.links.sync();
}

result<void> value_sharing::release(rocks_database& in, const std::string& shard, paths files) {
  const std::lock_guard alone(in.links.maintenance);
  sorted_links known(in.links, shard, files);
  auto& unused = known.stale;
  const std::unique_ptr<linked_files, decltype([](linked_files* links) { links->end_recall(); })> recalling(&in.links);
  std::erase_if(unused, [&in](const link_id& link) { return !in.links.recall(link); });
  const auto note = [&unused](std::string_view, const value_reference& reference) {
    std::erase_if(unused, [&](const link_id& link) { return link.number == reference.file; });
    return !unused.empty();
  };
  if (!unused.empty())
    if (auto scanned = scan_references(in, shard, "", note); !scanned) return scanned;
  if (!unused.empty()) {
    // A crash must not bring back a value whose deletion the scan has seen.
    if (store_.parts.watch->failed()) return store_.parts.watch->why();
    if (auto synced = store_.sync(in); !synced) return synced;
  }
  for (const auto& link : unused) in.links.retire(link);
  for (const auto& link : known.retired) in.links.remove(link);
  // Most reads end within moments. A snapshot is left to a later call.
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(200);
  for (const auto& link : unused)
    while (!in.links.remove(link) && std::chrono::steady_clock::now() < until)
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
  return {};
}

result<void> value_sharing::release(const std::string& shard, paths files) {
  const auto base = database_of(shard);
  if (!base) return base.error();
  return *base ? release(**base, shard, files) : result<void>();
}

result<void> value_sharing::release_between(std::string_view begin, std::string_view end) {
  const auto base = database_of(begin);
  if (!base) return base.error();
  if (!*base) return {};
  for (const auto& link : (*base)->links.between(begin, end))
    if (auto released = release(**base, link.shard, {}); !released) return released;
  return {};
}

std::shared_ptr<const std::uint64_t> value_sharing::lend(const std::string& from, std::uint64_t file,
                                                         const std::string& to) {
  const auto base = database_of(to);
  auto link = base && *base ? (*base)->links.lend({from, file}, to) : nullptr;
  if (!link) return nullptr;
  // A tenant's database forgets its loans when it is closed, so the result keeps that open.
  const auto held =
      std::make_shared<std::pair<std::shared_ptr<rocks_database>, decltype(link)>>(*base, std::move(link));
  return {held, &held->second->number};
}

bool value_sharing::has_links(const std::string& shard) const {
  const auto base = database_of(shard);
  return base && *base && !(*base)->links.between(shard, shard + '\0').empty();
}

bool value_sharing::has_lost_vectors(const kv_store& kv, const tenant_id& owner, collection_id collection) {
  return kv.damage().has(damage_kind::lost_vectors, owner, collection);
}

void value_sharing::note_repaired(const std::string& shard) {
  if (const auto base = store_.look()) base->links.forget_damage(shard);
}

std::set<std::string> value_sharing::take_damaged() {
  const auto base = store_.look();
  return base ? base->links.take_damaged() : std::set<std::string>();
}

result<std::vector<std::string>> value_sharing::damaged_keys(const std::string& shard, const std::string& after) const {
  constexpr std::size_t page_bytes = 1U << 20;
  const auto base = store_.use();
  if (!base) return store_is_closed();
  reference_reader reader(*base, kv_family::points);
  std::vector<std::string> keys;
  std::string bytes;
  std::size_t total = 0;
  const auto check = [&](std::string_view key, const value_reference& reference) {
    const auto is_sound = [&](const value_reference::extent& extent) {
      bytes.resize(extent.size);
      const auto whole = reader.read({shard, reference.file}, extent.offset, bytes);
      return whole && *whole && crc32c(bytes) == extent.crc;
    };
    if (std::ranges::all_of(reference.extents, is_sound)) return true;
    keys.emplace_back(key);
    reference.expand(bytes);
    total += key.size() + bytes.size();
    return total < page_bytes;
  };
  if (auto scanned = scan_references(*base, shard, after, check); !scanned) return scanned.error();
  return keys;
}

// Without a sync: what a crash loses is noticed and repaired again.
result<bool> value_sharing::repair(const std::string& key, std::string_view copy) {
  const auto base = store_.use();
  if (!base) return store_is_closed();
  const std::lock_guard alone(base->links.maintenance);
  std::string found;
  const auto s = base->db->Get(rocksdb::ReadOptions(), base->of(kv_family::points), key, &found);
  if (!s.ok() && !s.IsNotFound()) return to_failure(s, "get");
  value_reader plain(base->values.get());
  const auto stored = plain(kv_family::points, key, found);
  if (!stored) return stored.error();
  const auto reference = value_reference::decode(*stored);
  if (!reference) return true;  // it was replaced or deleted meanwhile
  if (reference->file == value_reference::no_file) return false;
  // An encrypted file cannot be patched, so there the record gets its vectors back.
  const bool patches = !guard_of(store_.opts.directory);
  std::string whole;
  reference->expand(whole);
  for (const auto& extent : reference->extents) {
    const auto bytes = copy.substr(std::min<std::size_t>(extent.position, copy.size()), extent.size);
    if (bytes.size() != extent.size || crc32c(bytes) != extent.crc) return false;
    whole.replace(extent.position, extent.size, bytes);
    if (!patches) continue;
    const auto patched = base->links.patch({key.substr(0, shard_prefix_bytes), reference->file}, extent.offset, bytes);
    if (!patched) return patched.error();
  }
  return patches ? result<bool>(true) : store_.replace_if(kv_family::points, key, *stored, whole);
}

}  // namespace waggle
