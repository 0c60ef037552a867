#include "storage/kv/store_scrub.hpp"

#include <chrono>
#include <set>
#include <thread>
#include <tuple>
#include <vector>

#include "base/checksum.hpp"
#include "storage/kv/file_parity.hpp"
#include "storage/kv/kv_store_impl.hpp"
#include "storage/kv/reference_reader.hpp"
#include "storage/kv/store_damage.hpp"
#include "storage/kv/table_check.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {

std::set<std::string> live_tables(rocks_database& in) {
  std::vector<rocksdb::LiveFileMetaData> files;
  in.db->GetLiveFilesMetaData(&files);
  std::set<std::string> paths;
  for (const auto& file : files) paths.insert(file.directory + "/" + file.relative_filename);
  return paths;
}

result<std::string> parity_of_file(rocksdb::Env& env, const std::filesystem::path& path,
                                   function_ref<bool(std::uint64_t)> pace) {
  std::unique_ptr<rocksdb::RandomAccessFile> file;
  if (const auto s = env.NewRandomAccessFile(path, &file, rocksdb::EnvOptions()); !s.ok()) return to_failure(s, "open");
  return compute_parity(*file, pace);
}

bool file_holds(rocksdb::Env& env, const std::filesystem::path& path, const std::string& expected) {
  std::string stored;
  return rocksdb::ReadFileToString(&env, path, &stored).ok() && stored == expected;
}

/// Compares a linked file with the checksums in its references, and writes back what a read can restore.
class link_patcher {
 public:
  link_patcher(rocks_database& in, const link_id& link) : in_(in), link_(link), reader_(in, kv_family::points) {
    std::error_code unknown;
    const auto path = in.links.path_of(link);
    may_patch_ = !guard_of(path) && std::filesystem::exists(path, unknown);
  }

  result<void> run(function_ref<bool(std::uint64_t)> pace) {
    constexpr std::uint64_t lost_max = 1000;  // each attempt reads all over the file
    const auto range = erased_ranges::with_prefix(link_.shard + point_key_kind);
    const auto& [begin, end] = range;
    const auto upper = to_slice(end);
    rocksdb::ReadOptions read;
    read.fill_cache = false;
    read.iterate_upper_bound = &upper;
    const std::unique_ptr<rocksdb::Iterator> it(in_.db->NewIterator(read, in_.of(kv_family::points)));
    value_reader plain(in_.values.get());
    for (it->Seek(begin); it->Valid() && lost < lost_max; it->Next()) {
      if (!pace(0)) return failure(ec::shutting_down);
      const auto stored = plain(kv_family::points, it->key().ToStringView(), it->value().ToStringView());
      if (!stored) return stored.error();
      if (auto checked = check(it->key().ToStringView(), *stored); !checked) return checked;
    }
    if (!it->status().ok()) return to_failure(it->status(), "scan");
    return {};
  }

  std::uint64_t references = 0, patched = 0, unpatched = 0, lost = 0;

 private:
  result<void> check(std::string_view key, std::string_view stored) {
    const auto reference = value_reference::decode(stored);
    if (!reference || reference->file != link_.number) return {};
    ++references;
    for (const auto& extent : reference->extents) {
      bytes_.resize(extent.size);
      const auto whole = reader_.read(link_, extent.offset, bytes_);
      if (!whole) return whole.error();
      if (*whole && crc32c(bytes_) == extent.crc) continue;
      // The read reports the damage, which starts the repair from segments or from other replicas.
      const auto value = reader_(key, stored);
      if (!value)
        ++lost;
      else if (may_patch_ && in_.links.patch(link_, extent.offset, value->substr(extent.position, extent.size)))
        ++patched;
      else
        ++unpatched;
    }
    return {};
  }

  rocks_database& in_;
  const link_id& link_;
  reference_reader reader_;
  bool may_patch_ = false;
  std::string bytes_;
};

scrub_finding finding_in(const link_id& link, const std::filesystem::path& file, std::string problem,
                         scrub_outcome outcome) {
  collection_id collection;
  for (const char byte : link.shard.substr(sizeof(tenant_id), sizeof collection))
    collection.value = collection.value << 8U | static_cast<std::uint8_t>(byte);
  return {file, tenant_route::owner_of(kv_family::points, link.shard), collection, std::move(problem), outcome};
}
}  // namespace

result<std::shared_ptr<rocks_database>> store_scrub::database() const {
  if (owner_ && !store_.tenants) return failure(ec::not_found);
  auto base = owner_ ? store_.tenants->use(*owner_, tenant_databases::absent::stay) : store_.use();
  if (base && !*base) return owner_ ? failure(ec::not_found) : store_is_closed();
  return base;
}

result<void> store_scrub::run(bool renews_log) {
  std::set<std::string> tables;
  std::vector<std::tuple<link_id, std::filesystem::path, std::filesystem::path>> links;
  result<void> status;
  const auto keep = [&status](const result<void>& step) {
    if (!step && step.error().code != ec::not_found) status = step;
    return step || step.error().code != ec::shutting_down;
  };
  if (const auto base = database()) {
    tables = live_tables(**base);
    const auto& files = (*base)->links;
    for (const auto& link : files.between("", "")) links.emplace_back(link, files.path_of(link), files.parity_of(link));
  } else if (owner_ && base.error().code == ec::tenant_unavailable) {
    to_.found({store_.opts.tenants_root / to_string(*owner_) / "kv", owner_, {}, base.error().log_text});
    return {};
  } else {
    keep(base.error());
    return status;
  }
  for (const auto& path : tables)
    if (!keep(verify_table(path))) return status;
  for (const auto& [link, file, parity] : links)
    if (!keep(verify_link(link, file, parity))) return status;
  // A flush may start a compaction, and one that meets a damaged table stops the database's writes.
  if (!renews_log || has_damaged_table_ || store_.parts.watch->failed()) return status;
  if (const auto base = database()) {
    const auto s = (*base)->flush();
    keep(owner_ ? store_.tenants->judge(*owner_, s, "flush") : store_.parts.watch->note(s, "flush"));
  }
  return status;
}

result<void> store_scrub::verify_table(const std::string& path) {
  std::error_code missing;
  const auto size = std::filesystem::file_size(path, missing);
  if (!to_.pace(missing ? 0 : size)) return failure(ec::shutting_down);
  const auto base = database();
  if (!base) return base.error();
  to_.begins_file();
  auto& registry = *store_.parts.damage;
  const auto s = verify_table_file(*(*base)->env, path);
  if (s.ok() || !live_tables(**base).contains(path)) {
    registry.clear_file(damage_kind::store, path);
    return {};
  }
  auto why = to_failure(s, "verify " + path);
  if (s.IsIOError() && !is_file_damage(why)) return why;
  why.code = ec::corrupt_data;  // a damaged footer may also read as a format that is not supported
  has_damaged_table_ = true;
  to_.found({path, owner_, {}, s.ToString()});
  if (owner_)
    registry.report({.kind = damage_kind::store, .tenant = owner_, .file = path, .detail = why.log_text});
  else
    report_store_damage(registry, store_.opts.directory, why);
  return {};
}

result<void> store_scrub::verify_link(const link_id& link, const std::filesystem::path& file,
                                      const std::filesystem::path& parity) {
  to_.begins_file();
  if (opened_link::can_link(file)) {  // else it is a copy that only the database can read
    auto& env = *rocksdb::Env::Default();
    if (const auto sum = parity_of_file(env, file, to_.pace); sum && file_holds(env, parity, *sum)) return {};
  }
  // A compaction may hold the lock for minutes.
  for (; to_.pace(0); std::this_thread::sleep_for(std::chrono::milliseconds(50))) {
    const auto base = database();
    if (!base) return base.error();
    const std::unique_lock alone((*base)->links.maintenance, std::try_to_lock);
    if (alone) return repair_link(**base, link);
  }
  return failure(ec::shutting_down);
}

result<void> store_scrub::repair_link(rocks_database& in, const link_id& link) const {
  const auto unpaced = [this](std::uint64_t) { return to_.pace(0); };
  const auto file = in.links.path_of(link), parity = in.links.parity_of(link);
  link_patcher vectors(in, link);
  if (auto checked = vectors.run(unpaced); !checked || vectors.references == 0) return checked;
  if (vectors.lost != 0)
    to_.found(finding_in(link, file, "vectors are damaged beyond what parity restores", scrub_outcome::damaged));
  else if (vectors.unpatched != 0)
    to_.found(finding_in(link, file, "the file is missing or cannot be patched", scrub_outcome::rebuilding));
  else if (vectors.patched != 0)
    to_.found(finding_in(link, file, "vectors were damaged", scrub_outcome::repaired));
  if (vectors.lost != 0 || vectors.unpatched != 0) return {};

  // All vectors are intact, so what still differs is the parity, or bytes that the store does not need.
  const auto opened = opened_link::open(in, link);
  if (!opened || !*opened) return opened ? failure(ec::not_found) : opened.error();
  const auto sum = compute_parity((*opened)->file(), unpaced);
  if (!sum) return sum.error();
  if (file_holds((*opened)->env(), parity, *sum)) return {};
  if (const auto s = rocksdb::WriteStringToFile(&(*opened)->env(), *sum, parity, true); !s.ok())
    return to_failure(s, "write parity");
  store_.parts.damage->note_repaired();
  to_.found(finding_in(link, parity, "the parity did not match its file", scrub_outcome::repaired));
  return in.links.sync();
}

}  // namespace waggle
