#include "storage/seal/key_ring.hpp"

#include <algorithm>
#include <fstream>

#include "base/crypto.hpp"
#include "storage/seal/key_file.hpp"

namespace waggle {
namespace {
namespace fs = std::filesystem;
constexpr std::string_view node_directory = "_node";

failure told(ec code, std::string message) {
  failure f(code, std::move(message));
  f.log_text = f.message;
  return f;
}

/// What a wrapped key is bound to: nobody can give one tenant another one's.
std::string bound_to(const tenant_id& owner) { return "waggle data key of " + (owner.is_nil() ? std::string("the node") : to_string(owner)); }
}  // namespace

key_ring::master key_ring::named(const secret_key& key) {
  return {key, master_key_id(key)};
}

fs::path key_ring::directory_of(const tenant_id& owner) const { return data_dir_ / (owner.is_nil() ? std::string(node_directory) : to_string(owner)); }

std::vector<key_ring::master> key_ring::masters() const {
  const std::lock_guard guard(masters_lock_);
  return masters_;
}

std::string key_ring::key_id() const { return masters().front().id; }

backup_keys key_ring::of_backups() const {
  backup_keys keys(masters().front().key);
  // Unreadable links must not stop new backups. `rotate` reports them.
  if (const auto links = read_key_links(directory_of({}))) keys.follow(*links);
  return keys;
}

bool key_ring::is_clear(const fs::path& database) {
  constexpr std::string_view begin = "MANIFEST-";
  char text[begin.size()] = {};
  std::ifstream(database / "CURRENT", std::ios::binary).read(text, sizeof text);
  return std::string_view(text, sizeof text) == begin;
}

std::error_code key_ring::remove_files(const fs::path& directory) {
  std::error_code failed;
  std::vector<fs::path> found;
  for (fs::directory_iterator entry(directory, failed), end; !failed && entry != end; entry.increment(failed))
    if (!entry->path().filename().string().starts_with("data.key")) found.push_back(entry->path());
  for (const auto& path : found)
    if (!failed) fs::remove_all(path, failed);
  std::error_code not_empty;
  fs::remove(directory, not_empty);
  return failed == std::errc::no_such_file_or_directory ? std::error_code() : failed;
}

result<std::shared_ptr<key_ring>> key_ring::open(const fs::path& data_dir, source from, bool over_clear) {
  auto key = from();
  if (!key) return key.error();
  const std::shared_ptr<key_ring> ring(new key_ring(data_dir, std::move(from), named(*key)));
  const auto directory = ring->directory_of({});
  std::error_code failed;
  const bool begun = has_key(directory);
  if (!over_clear && is_clear(directory / "kv"))
    return told(ec::conflict, begun ? "the data in '" + data_dir.string() + "' is not encrypted as a whole: repeat 'wagglectl tenancy encrypt'"
                                    : "the data in '" + data_dir.string() + "' is not encrypted: encrypt it with 'wagglectl tenancy encrypt', or set "
                                      "tenancy.encryption.enabled: false");
  if (!begun) {
    // A database that nobody can read must not get a key that does not fit.
    if (!over_clear && fs::exists(directory / "kv" / "CURRENT", failed))
      return told(ec::corrupt_data, file_in(directory).string() + " is missing, and the data can't be read without it");
    fs::create_directories(directory, failed);
    if (failed) return told(ec::io_error, directory.string() + " can't be made: " + failed.message());
    if (auto made = ring->make({}); !made) return made.error();
    return ring;
  }
  if (auto own = ring->key_of({}); !own) return own.error();
  return ring;
}

result<secret_key> key_ring::unwrap(const fs::path& file, const tenant_id& owner, const std::vector<master>& with) {
  const auto text = key_file::read(file);
  if (!text) return text.error();
  const auto all = key_file::decode(*text);
  if (!all) return key_file::unusable(ec::corrupt_data, file, "is damaged");
  for (const auto& wrapped : *all)
    for (const auto& m : with)
      if (m.id == wrapped.key_id) {
        auto opened = unseal(m.key.bytes(), wrapped.sealed, bound_to(owner));
        if (!opened || opened->size() != secret_key::size) return key_file::unusable(ec::corrupt_data, file, "is damaged");
        const secret_key key(*opened);
        wipe(*opened);
        return key;
      }
  return told(ec::conflict, file.string() + " is encrypted with the key " + all->front().key_id + ", not with " + with.front().id +
                                ", which tenancy.encryption gives");
}

result<secret_key> key_ring::key_of(const tenant_id& owner) const {
  auto key = read(owner, masters());
  // The operator's key may have changed between the two looks.
  if (!key && key.error().code == ec::conflict) key = read(owner, masters());
  if (key || owner.is_nil() || (key.error().code != ec::not_found && key.error().code != ec::conflict)) return key;
  auto damage = key.error();
  damage.code = ec::corrupt_data;  // the tenant's own trouble
  return damage;
}

result<secret_key> key_ring::make(const tenant_id& owner) {
  const std::lock_guard one(changing_);
  const auto with = masters();
  auto there = read(owner, with);
  if (there || there.error().code != ec::not_found) return there;
  const auto key = secret_key::random();
  const auto text = key_file::encode({{with.front().id, seal(with.front().key.bytes(), key.bytes(), bound_to(owner))}});
  auto made = result<void>(failure(ec::not_found));
  // The directory may be new, or just be removed by who cleans up after the tenant's former life.
  for (int attempt = 0; attempt < 3 && !made && made.error().code == ec::not_found; ++attempt) {
    std::error_code failed;
    fs::create_directories(directory_of(owner), failed);
    made = key_file::create(file_in(directory_of(owner)), text);
  }
  if (made && keeps_copies_) static_cast<void>(key_file::create(copy_in(directory_of(owner)), text));  // else at the next start
  if (made) return key;
  if (made.error().code == ec::conflict) return read(owner, with);
  return made.error();
}

result<void> key_ring::destroy(const tenant_id& owner) {
  const std::lock_guard one(changing_);
  if (owner.is_nil()) return told(ec::internal_error, "the node's key is never destroyed");
  if (auto gone = key_file::destroy(copy_in(directory_of(owner))); !gone) return gone;
  return key_file::destroy(file_in(directory_of(owner)));
}

result<std::vector<tenant_id>> key_ring::owners() const {
  std::vector<tenant_id> all;
  std::error_code failed;
  for (fs::directory_iterator entry(data_dir_, failed), end; !failed && entry != end; entry.increment(failed)) {
    tenant_id owner;
    if (parse_uuid(entry->path().filename().string(), owner.bytes) && !owner.is_nil() && has_key(entry->path())) all.push_back(owner);
  }
  if (failed) return told(ec::io_error, data_dir_.string() + " can't be read: " + failed.message());
  return all;
}

result<void> key_ring::wrap_all(const std::vector<tenant_id>& owners, const std::vector<master>& with) const {
  const auto known = masters();
  std::vector<std::pair<fs::path, std::string>> files;
  for (const auto& owner : owners) {
    const auto key = read(owner, known);
    // A damaged one stays as it is: its tenant is quarantined, and nothing here makes it better.
    if (!key && !owner.is_nil() && (key.error().code == ec::corrupt_data || key.error().code == ec::not_found || key.error().code == ec::conflict)) continue;
    if (!key) return key.error();
    std::vector<key_file::wrapping> wrapped;
    for (const auto& m : with) wrapped.push_back({m.id, seal(m.key.bytes(), key->bytes(), bound_to(owner))});
    files.emplace_back(file_in(directory_of(owner)), key_file::encode(wrapped));
    if (std::error_code unknown; fs::exists(copy_in(directory_of(owner)), unknown)) files.emplace_back(copy_in(directory_of(owner)), key_file::encode(wrapped));
  }
  return key_file::replace(files);
}

result<key_ring::rotation> key_ring::rotate() {
  const std::lock_guard alone(rotating_);
  const auto key = from_();  // may take its time
  if (!key) return key.error();
  const std::lock_guard one(changing_);
  const auto old = masters().front(), fresh = named(*key);
  const auto all = owners();
  if (!all) return all.error();
  const auto hold = [this](std::vector<master> now) {
    const std::lock_guard guard(masters_lock_);
    masters_ = std::move(now);
  };
  const std::vector<tenant_id> node{tenant_id{}};
  if (const auto links = read_key_links(directory_of({})); !links) return links.error();
  if (fresh.id != old.id) {
    // First, because after a crash the node may start with only the new key.
    if (auto linked = write_key_links(directory_of({}), of_backups().links_from(backup_keys(fresh.key))); !linked) return linked.error();
    hold({old, fresh});
    // A start looks at the node's file: it takes the fresh key only when all others do, and the old one only as long as they do.
    for (const auto* owners : {&*all, &node})
      if (auto both = wrap_all(*owners, {old, fresh}); !both) return both.error();
    hold({fresh, old});
  }
  for (const auto* owners : {&node, &*all})
    if (auto wrapped = wrap_all(*owners, {fresh}); !wrapped) return wrapped.error();
  hold({fresh});
  return rotation{old.id, fresh.id, all->size() + 1};
}

}  // namespace waggle
