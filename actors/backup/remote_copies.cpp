#include "actors/backup/remote_copies.hpp"

#include "actors/backup/backup_arrival.hpp"
#include "actors/runtime/jobs.hpp"

namespace waggle {

remote_copies::reply<s3_credentials> remote_copies::credentials(const bucket_settings& config) {
  if (config.credentials_file.empty()) co_return config.credentials;
  auto read = [&config] { return read_s3_credentials(config.credentials_file, config.profile); };
  co_return co_await run_blocking(rt_, std::move(read));
}

std::string remote_copies::key_of(const std::filesystem::path& file, const tenant_id& user) const {
  return bucket_.prefix() + to_string(user) + "/" + file.filename().string();
}

remote_copies::reply<void> remote_copies::put(backup_record backup, const std::atomic<bool>& stop) {
  const auto file = folder_.file(backup);
  bucket::source read = [this, &file](std::uint64_t offset, std::size_t length) -> reply<bucket::part> {
    auto look = [&file, offset, length]() -> result<bucket::part> {
      const auto in = file_input::open(file);
      if (!in) return in.error();
      auto bytes = in->read(offset, length);
      if (!bytes) return bytes.error();
      if (bytes->size() != length) return failure(ec::backup_corrupt, "The file of a backup is shorter than it was");
      return bucket::make_part(std::move(*bytes));
    };
    co_return co_await run_blocking(rt_, std::move(look));
  };
  auto key = key_of(file, backup.user);
  const auto sent = co_await bucket_.put(std::move(key), backup.bytes, std::move(read), stop);
  if (!sent) co_return sent;
  backup.remote = backup_remote::stored;
  co_return co_await bucket_.put_small(key_of(folder_.meta(backup.user, backup.id), backup.user), meta_json_of(backup));
}

remote_copies::reply<void> remote_copies::fetch(backup_record backup) {
  const auto key = key_of(folder_.file(backup), backup.user);
  piece_source next = [this, &key](std::uint64_t offset) -> reply<std::string> {
    auto piece = co_await bucket_.get(key, offset, bucket_.part_bytes());
    if (!piece) co_return piece.error();
    if (!*piece) co_return failure(ec::backup_corrupt, "The backup is not in the bucket");
    co_return std::move(**piece);
  };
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
