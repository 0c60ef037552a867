#pragma once
// The files of a database as RocksDB sees them, when what is on the disk is ciphertext (storage/seal says which are). Inside of storage/kv
// only.
//
//   page 0: magic, nonce, zeros │ AES-256-CTR by position in the file
//
// RocksDB's own checksums find damage. Nothing here tells a changed file from a damaged one.
#include <rocksdb/env.h>

#include <filesystem>
#include <memory>

#include "base/error.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {

inline constexpr std::string_view encrypted_env_magic{"WGLCTR_1", 8};

/// For files under this key. Outlives the database that is opened with it.
std::unique_ptr<rocksdb::Env> encrypted_env(const secret_key& key);

/// For the database in `directory`; null: its files are in clear. A new database of a tenant gets a key. CONFLICT: there is a key beside the
/// database, and nobody has said what opens it. CORRUPT_DATA: the key is gone or damaged.
result<std::unique_ptr<rocksdb::Env>> env_of(const std::filesystem::path& directory);

}  // namespace waggle
