#include "storage/kv/encrypted_env.hpp"

#include <rocksdb/env_encryption.h>

#include <algorithm>
#include <cstring>

#include "base/crypto.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
constexpr std::string_view magic = encrypted_env_magic;
/// One page and one block of any file system: it is on the disk as a whole or not at all.
constexpr std::size_t prefix_bytes = 4096;

class stream : public rocksdb::BlockAccessCipherStream {
 public:
  explicit stream(position_cipher cipher) : cipher_(std::move(cipher)) {}
  size_t BlockSize() override { return 16; }
  rocksdb::Status Encrypt(std::uint64_t position, char* data, std::size_t size) override {
    return cipher_.apply(position, data, size) ? rocksdb::Status::OK() : rocksdb::Status::IOError("the cipher refuses");
  }
  rocksdb::Status Decrypt(std::uint64_t position, char* data, std::size_t size) override { return Encrypt(position, data, size); }

 protected:
  // For the base's own loop over blocks, which the two above stand in for.
  void AllocateScratch(std::string&) override {}
  rocksdb::Status EncryptBlock(std::uint64_t block, char* data, char*) override { return Encrypt(block * BlockSize(), data, BlockSize()); }
  rocksdb::Status DecryptBlock(std::uint64_t block, char* data, char*) override { return Encrypt(block * BlockSize(), data, BlockSize()); }

 private:
  const position_cipher cipher_;
};

/// After a power cut, a file system can leave zeros at the end of a WAL. RocksDB skips zeros, but decryption would turn them into noise.
/// The ciphertext of the last record may end in zeros too, so the tail begins at the first record header that lies within the zeros.
class wal_stream final : public stream {
 public:
  using stream::stream;
  /// RocksDB reads a WAL in order, one block at a time. Each block begins with a record header.
  rocksdb::Status Decrypt(std::uint64_t position, char* data, std::size_t size) override {
    constexpr std::size_t header_bytes = 7, length_offset = 4;  // checksum, 16-bit length, type
    const std::size_t zeros_from = std::string_view(data, size).find_last_not_of('\0') + 1;
    if (in_tail_) return zeros_from == 0 ? rocksdb::Status::OK() : rocksdb::Status::Corruption("the WAL has a hole");
    if (auto status = stream::Decrypt(position, data, size); !status.ok()) return status;
    for (std::size_t at = 0; at + header_bytes <= size;) {
      if (at >= zeros_from) {
        std::memset(data + at, 0, size - at);
        in_tail_ = true;
        break;
      }
      std::uint16_t length = 0;
      std::memcpy(&length, data + at + length_offset, sizeof length);
      at += header_bytes + length;
    }
    return rocksdb::Status::OK();
  }

 private:
  bool in_tail_ = false;
};

/// Of a file whose first page never reached the disk. Nothing in it was synced, so nothing was acknowledged: it reads as zeros, which is what
/// RocksDB expects behind the end of a log.
class nothing final : public rocksdb::BlockAccessCipherStream {
 public:
  size_t BlockSize() override { return 16; }
  rocksdb::Status Encrypt(std::uint64_t, char*, std::size_t) override { return rocksdb::Status::Corruption("the file has no head"); }
  rocksdb::Status Decrypt(std::uint64_t, char* data, std::size_t size) override {
    std::memset(data, 0, size);
    return rocksdb::Status::OK();
  }

 protected:
  void AllocateScratch(std::string&) override {}
  rocksdb::Status EncryptBlock(std::uint64_t, char* data, char*) override { return Encrypt(0, data, BlockSize()); }
  rocksdb::Status DecryptBlock(std::uint64_t, char* data, char*) override { return Decrypt(0, data, BlockSize()); }
};

class provider final : public rocksdb::EncryptionProvider {
 public:
  explicit provider(const secret_key& key) : key_(key.derive("files of a database")) {}
  const char* Name() const override { return "waggle.aes_256_ctr"; }
  std::size_t GetPrefixLength() const override { return prefix_bytes; }
  rocksdb::Status AddCipher(const std::string&, const char*, std::size_t, bool) override {
    return rocksdb::Status::NotSupported("a database has one key");
  }

  rocksdb::Status CreateNewPrefix(const std::string&, char* prefix, std::size_t size) const override {
    const auto nonce = random_bytes(position_cipher::nonce_size);
    std::memset(prefix, 0, size);
    std::copy(magic.begin(), magic.end(), prefix);
    std::copy(nonce.begin(), nonce.end(), prefix + magic.size());
    return rocksdb::Status::OK();
  }

  rocksdb::Status CreateCipherStream(const std::string& file, const rocksdb::EnvOptions&, rocksdb::Slice& prefix,
                                     std::unique_ptr<rocksdb::BlockAccessCipherStream>* out) override {
    const std::string_view head(prefix.data(), prefix.size());
    if (head.size() < prefix_bytes || head.find_first_not_of('\0') == head.npos) {
      *out = std::make_unique<nothing>();
      return rocksdb::Status::OK();
    }
    if (!head.starts_with(magic)) return rocksdb::Status::Corruption("not encrypted, or damaged", file);
    position_cipher cipher(key_, head.substr(magic.size(), position_cipher::nonce_size));
    if (file.ends_with(".log"))
      *out = std::make_unique<wal_stream>(std::move(cipher));
    else
      *out = std::make_unique<stream>(std::move(cipher));
    return rocksdb::Status::OK();
  }

 private:
  const secret_key key_;
};

/// RocksDB's own encrypted file system takes a file that is shorter than its head for a mistake of its caller, and ends the process. It may be
/// one that was damaged, and is that database's trouble.
class sizes_of_anything final : public rocksdb::FileSystemWrapper {
 public:
  using FileSystemWrapper::FileSystemWrapper;
  const char* Name() const override { return "waggle.encrypted"; }
  rocksdb::IOStatus GetFileSize(const std::string& file, const rocksdb::IOOptions& options, std::uint64_t* size,
                                rocksdb::IODebugContext* context) override {
    auto found = rocksdb::FileSystem::Default()->GetFileSize(file, options, size, context);
    if (found.ok()) *size -= std::min<std::uint64_t>(*size, prefix_bytes);
    return found;
  }
};

failure locked(const std::filesystem::path& directory) {
  failure f(ec::conflict, "the data in '" + directory.string() + "' is encrypted; configure its master key in tenancy.encryption");
  f.log_text = f.message;
  return f;
}
}  // namespace

std::unique_ptr<rocksdb::Env> encrypted_env(const secret_key& key) {
  const auto files = rocksdb::NewEncryptedFS(rocksdb::FileSystem::Default(), std::make_shared<provider>(key));
  return rocksdb::NewCompositeEnv(std::make_shared<sizes_of_anything>(files));
}

result<std::unique_ptr<rocksdb::Env>> env_of(const std::filesystem::path& directory) {
  std::error_code unknown;
  const auto guard = guard_of(directory);
  if (!guard) {
    if (std::filesystem::exists(key_ring::file_in(directory.parent_path()), unknown)) return locked(directory);
    return std::unique_ptr<rocksdb::Env>();
  }
  if (key_ring::is_clear(directory)) {
    failure f(ec::corrupt_data);
    f.log_text = directory.string() + " is in clear, and must be encrypted";
    return f;
  }
  const bool fresh = !guard->owner.is_nil() && !std::filesystem::exists(directory / "CURRENT", unknown);
  const auto key = fresh ? guard->keys->make(guard->owner) : guard->keys->key_of(guard->owner);
  if (!key) return key.error();
  return encrypted_env(*key);
}

}  // namespace waggle
