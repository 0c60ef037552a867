#include "actors/backup/encrypted_bucket.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "storage/seal/guard.hpp"
#include "storage/seal/portable_file.hpp"

namespace waggle {
namespace {
/// A range of the object, which is the header followed by the ciphertext.
result<std::string> encrypted_range(const stored_file::fresh& file, const object_store::source& plaintext,
                                    std::uint64_t offset, std::size_t length) {
  const auto header_bytes_before = std::min<std::uint64_t>(offset, file.head.size());
  const auto header = file.head.substr(header_bytes_before, length);
  const auto position = offset - header_bytes_before;
  auto bytes = plaintext(position, length - header.size());
  if (!bytes) return bytes;
  if (!file.cipher.apply(position, bytes->data(), bytes->size())) return failure(ec::internal_error);
  bytes->insert(0, header);
  return bytes;
}
}  // namespace

encrypted_bucket::reply<std::optional<backup_keys>> encrypted_bucket::load_keys() {
  const auto guard = guard_of(directory_);
  if (!guard) co_return std::nullopt;
  auto load = [&guard]() -> result<std::optional<backup_keys>> { return std::optional(guard->keys->of_backups()); };
  co_return co_await run_blocking(rt_, load);
}

encrypted_bucket::reply<void> encrypted_bucket::put(std::string key, std::uint64_t bytes, object_store::source from,
                                                    const std::atomic<bool>& stop) {
  const auto keys = co_await load_keys();
  if (!keys) co_return keys.error();
  if (!*keys) co_return co_await bucket_.put(std::move(key), bytes, std::move(from), stop);
  const auto file = portable_file::begin(**keys);
  object_store::source encrypted = [&file, &from](std::uint64_t offset, std::size_t length) {
    return encrypted_range(file, from, offset, length);
  };
  co_return co_await bucket_.put(std::move(key), file.head.size() + bytes, std::move(encrypted), stop);
}

encrypted_bucket::reply<void> encrypted_bucket::put_small(std::string key, std::string content) {
  const auto keys = co_await load_keys();
  if (!keys) co_return keys.error();
  if (*keys) {
    const auto file = portable_file::begin(**keys);
    if (!file.cipher.apply(0, content.data(), content.size())) co_return failure(ec::internal_error);
    content.insert(0, file.head);
  }
  co_return co_await bucket_.put_small(std::move(key), std::move(content));
}

encrypted_bucket::reply<position_cipher> encrypted_bucket::open(std::string header) {
  auto loaded = co_await load_keys();
  if (!loaded) co_return loaded.error();
  if (!*loaded) co_return portable_file::wrong_key(header, "");
  auto& keys = **loaded;
  const auto id = portable_file::key_id(header);
  // A node that joined after a rotation finds its link only in the bucket.
  if (!id.empty() && !keys.all().contains(id)) {
    key_links links;
    for (const auto& known : keys.all()) {
      const auto name = key_link_name(id, known.first);
      auto object = link_object(name);
      const auto link = co_await bucket_.get(std::move(object), 0);
      // Without the permission to list the bucket, a missing object is an error.
      if (link && *link) links.emplace(name, **link);
    }
    keys.follow(links);
  }
  co_return portable_file::open(keys, header);
}

encrypted_bucket::reply<std::string> encrypted_bucket::get(download& object, std::uint64_t offset) {
  const auto stored_at = offset + (object.cipher ? stored_file::head_bytes : 0);
  auto part = co_await bucket_.get(object.key, stored_at);
  if (!part) co_return part.error();
  if (!*part) co_return failure(ec::backup_corrupt, "The backup is missing from the S3 bucket");
  auto& bytes = **part;
  if (stored_at == 0 && portable_file::is_encrypted(bytes)) {
    auto header = bytes.substr(0, stored_file::head_bytes);
    const auto cipher = co_await open(std::move(header));
    if (!cipher) co_return cipher.error();
    object.cipher = *cipher;
    bytes.erase(0, stored_file::head_bytes);
  }
  if (!object.cipher) co_return std::move(bytes);
  auto decrypt = [&object, &bytes, offset]() -> result<std::string> {
    if (!object.cipher->apply(offset, bytes.data(), bytes.size())) return failure(ec::internal_error);
    return std::move(bytes);
  };
  co_return co_await run_blocking(rt_, decrypt);
}

std::string encrypted_bucket::link_object(const std::string& name) const {
  return bucket_.prefix().append(key_links_directory).append("/").append(name);
}

encrypted_bucket::reply<void> encrypted_bucket::put_key_links() {
  const auto keys = co_await load_keys();
  if (!keys) co_return keys.error();
  if (!*keys) co_return result<void>();
  const auto links = (*keys)->links_from(**keys);
  for (const auto& link : links) {
    auto object = link_object(link.first);
    const auto sent = co_await bucket_.put_small(std::move(object), link.second);
    if (!sent) co_return sent;
  }
  co_return result<void>();
}

}  // namespace waggle
