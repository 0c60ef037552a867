#include "actors/backup/remote_copies.hpp"

#include "actors/backup/backup_arrival.hpp"
#include "actors/backup/encrypted_bucket.hpp"

namespace waggle {

std::string remote_copies::key_of(const std::filesystem::path& file, const tenant_id& user) const {
  return bucket_.prefix() + to_string(user) + "/" + file.filename().string();
}

remote_copies::reply<void> remote_copies::put(backup_record backup, const std::atomic<bool>& stop) {
  const auto file = folder_.file(backup);
  object_store::source read = [&file](std::uint64_t offset, std::size_t length) -> result<std::string> {
    auto bytes = read_part_of(file, offset, length);
    if (bytes && bytes->size() != length) return failure(ec::backup_corrupt, "The backup's file is truncated");
    return bytes;
  };
  auto key = key_of(file, backup.user);
  encrypted_bucket objects(rt_, bucket_, folder_.root());
  const auto sent = co_await objects.put(std::move(key), backup.bytes, std::move(read), stop);
  if (!sent) co_return sent;
  backup.remote = backup_remote::stored;
  co_return co_await objects.put_small(key_of(folder_.meta(backup.user, backup.id), backup.user), meta_json_of(backup));
}

remote_copies::reply<void> remote_copies::fetch(backup_record backup) {
  encrypted_bucket objects(rt_, bucket_, folder_.root());
  encrypted_bucket::download object{key_of(folder_.file(backup), backup.user), std::nullopt};
  piece_source next = [&objects, &object](std::uint64_t offset) { return objects.get(object, offset); };
  co_return co_await take_file(rt_, folder_, std::move(backup), std::move(next));
}

remote_copies::reply<void> remote_copies::remove(backup_record backup) {
  for (const auto& file : {folder_.file(backup), folder_.meta(backup.user, backup.id)}) {
    auto key = key_of(file, backup.user);
    if (auto gone = co_await bucket_.remove(std::move(key)); !gone) co_return gone;
  }
  co_return result<void>();
}

}  // namespace waggle
