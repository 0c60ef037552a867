#include "storage/backup/backup_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "base/text_out.hpp"
#include "storage/kv/directory.hpp"
#include "storage/seal/stored_file.hpp"

namespace waggle {
namespace {
constexpr int owner_only = 0600;
constexpr std::size_t step_bytes = 1u << 20;
constexpr std::uint64_t disk_step_bytes = 4u << 20;

failure failed(std::string_view what) {
  failure f(errno == ENOSPC || errno == EDQUOT ? ec::storage_full : ec::io_error);
  f.log_text = std::string(what) + ": " + std::strerror(errno);
  return f;
}

}  // namespace

result<void> backup_folder::prepare(const tenant_id& user) const {
  std::error_code why;
  bool fresh = false;
  for (const auto& directory : {root_, of(user)}) {
    fresh = std::filesystem::create_directories(directory, why) || fresh;
    if (!why) std::filesystem::permissions(directory, std::filesystem::perms::owner_all, why);
    if (!why) continue;
    errno = why.value();
    return failed("the directory of backups can't be made");
  }
  return fresh ? sync_directory(root_) : result<void>();
}

result<void> backup_folder::publish(const std::filesystem::path& part, const backup_record& backup) const {
  const auto about = meta(backup.user, backup.id);
  auto fresh = about;
  fresh += ".part";
  auto out = file_output::create(fresh);
  if (!out) return out.error();
  if (auto written = out->write(meta_json_of(backup)); !written) return written;
  if (auto synced = out->finish(); !synced) return synced;
  for (const auto& [from, to] : {std::pair(part, file(backup)), std::pair(fresh, about)})
    if (std::rename(from.c_str(), to.c_str()) != 0) return failed("a backup can't be renamed");
  return sync_directory(about.parent_path());
}

result<void> backup_folder::remove(const tenant_id& user, std::string_view id) const {
  backup_record json, native;
  json.user = native.user = user;
  json.id = native.id = id;
  native.native = true;
  for (const auto& path : {meta(user, id), file(json), file(native), part(user, id)}) {
    stored_file::destroy_key(path);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT) return failed("a backup can't be deleted");
  }
  ::rmdir(of(user).c_str());  // if it was the last
  return {};
}

void backup_folder::drop(const std::filesystem::path& file) {
  stored_file::destroy_key(file);
  ::unlink(file.c_str());
}

result<void> backup_folder::remove_parts(const tenant_id& user) const {
  std::error_code why;
  for (const auto& file : std::filesystem::directory_iterator(of(user), why)) {
    if (file.path().extension() != ".part") continue;
    stored_file::destroy_key(file.path());
    if (::unlink(file.path().c_str()) != 0 && errno != ENOENT) return failed("a part can't be deleted");
  }
  ::rmdir(of(user).c_str());  // if it was the last
  return {};
}

result<file_output> file_output::create(const std::filesystem::path& path) {
  const int fd = ::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, owner_only);
  if (fd < 0) return failed("a file can't be made");
  file_output out(fd);
  auto sealed = stored_file::begin(path);
  if (!sealed) return sealed.error();
  if (!*sealed) return out;
  if (auto written = out.put((*sealed)->head); !written) return written.error();
  out.cipher_ = std::move((*sealed)->cipher);
  return out;
}

failure only_received(std::uint64_t bytes) {
  failure gap(ec::conflict, "Earlier bytes of the upload are missing; resume at the offset in details.received");
  json_writer(gap.details).begin_object().member("received", bytes).end_object();
  return gap;
}

result<file_output> file_output::resume(const std::filesystem::path& path, std::uint64_t offset) {
  if (offset == 0) return create(path);
  file_output out(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (out.fd_ < 0) return only_received(0);
  const auto there = file_input::open(path);
  if (!there) return there.error();
  if (there->bytes() < offset) return only_received(there->bytes());
  out.cipher_ = there->cipher();
  out.at_ = offset;
  const auto end = static_cast<off_t>(offset + (out.cipher_ ? stored_file::head_bytes : 0));
  if (::ftruncate(out.fd_, end) != 0 || ::lseek(out.fd_, end, SEEK_SET) != end) return failed("a file can't be cut");
  return out;
}

file_output::~file_output() {
  if (fd_ >= 0) ::close(fd_);
}

result<void> file_output::write(std::string_view bytes) {
  if (!cipher_) return put(bytes);
  std::string sealed;
  for (; !bytes.empty(); bytes.remove_prefix(sealed.size())) {
    sealed = bytes.substr(0, step_bytes);
    if (!cipher_->apply(at_, sealed.data(), sealed.size())) return failure(ec::internal_error);
    if (auto written = put(sealed); !written) return written;
    at_ += sealed.size();
  }
  return {};
}

result<void> file_output::put(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto n = ::write(fd_, bytes.data(), bytes.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed("a file can't be written");
    bytes.remove_prefix(static_cast<std::size_t>(n));
    waiting_ += static_cast<std::uint64_t>(n);
  }
  // The disk may begin while the rest is made. Whether it did, `finish` finds out.
  if (waiting_ >= disk_step_bytes && ::sync_file_range(fd_, 0, 0, SYNC_FILE_RANGE_WRITE) == 0) waiting_ = 0;
  return {};
}

result<void> file_output::finish() {
  if (::fsync(fd_) != 0) return failed("a file can't be synced");
  if (::close(std::exchange(fd_, -1)) != 0) return failed("a file can't be closed");
  return {};
}

packed_output::packed_output(file_output out, int level)
    : out_(std::move(out)), packer_(level > 0 ? std::make_unique<gzip_packer>(level) : nullptr) {}

result<std::unique_ptr<packed_output>> packed_output::create(const std::filesystem::path& path, int level) {
  auto out = file_output::create(path);
  if (!out) return out.error();
  return std::unique_ptr<packed_output>(new packed_output(std::move(*out), level));
}

result<void> packed_output::put(std::string_view bytes) {
  hash_.add(bytes);
  bytes_ += bytes.size();
  return out_.write(bytes);
}

result<void> packed_output::write(std::string_view text) {
  if (!packer_) return put(text);
  packed_.clear();
  packer_->feed(text, packed_);
  return put(packed_);
}

result<file_facts> packed_output::finish() {
  if (packer_) {
    packed_.clear();
    packer_->finish(packed_);
    if (auto written = put(packed_); !written) return written.error();
  }
  if (auto synced = out_.finish(); !synced) return synced.error();
  return file_facts{bytes_, hash_.take_hex()};
}

result<file_input> file_input::open(const std::filesystem::path& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return failed("a backup's file can't be opened");
  struct stat found {};
  if (::fstat(fd, &found) != 0) {
    ::close(fd);
    return failed("a backup's file can't be looked at");
  }
  file_input in(fd, static_cast<std::uint64_t>(found.st_size));
  const auto first = in.read_stored(0, stored_file::head_bytes);
  if (!first) return first.error();
  auto sealed = stored_file::look(path, *first);
  if (!sealed) return sealed.error();
  in.cipher_ = std::move(*sealed);
  if (in.cipher_) in.bytes_ -= stored_file::head_bytes;
  return in;
}

file_input::~file_input() {
  if (fd_ >= 0) ::close(fd_);
}

result<std::string> file_input::read(std::uint64_t offset, std::size_t length) const {
  auto bytes = read_stored(offset + (cipher_ ? stored_file::head_bytes : 0), length);
  if (bytes && cipher_ && !cipher_->apply(offset, bytes->data(), bytes->size())) return failure(ec::internal_error);
  return bytes;
}

result<std::string> file_input::read_stored(std::uint64_t offset, std::size_t length) const {
  std::string bytes(length, '\0');
  std::size_t have = 0;
  while (have < length) {
    const auto n = ::pread(fd_, bytes.data() + have, length - have, static_cast<off_t>(offset + have));
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return failed("a backup's file can't be read");
    if (n == 0) break;
    have += static_cast<std::size_t>(n);
  }
  bytes.resize(have);
  return bytes;
}

result<file_facts> facts_of(const std::filesystem::path& path, const work_watch& watch) {
  constexpr std::size_t read_bytes = 128u << 10;
  const auto in = file_input::open(path);
  if (!in) return in.error();
  sha256_stream hash;
  file_facts facts;
  while (true) {
    const auto piece = in->read(facts.bytes, read_bytes);
    if (!piece) return piece.error();
    if (piece->empty()) break;
    if (watch.stopped()) return failure(ec::shutting_down);
    watch.give_way();
    hash.add(*piece);
    facts.bytes += piece->size();
  }
  facts.sha256 = hash.take_hex();
  return facts;
}

}  // namespace waggle
