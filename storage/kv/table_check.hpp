#pragma once
// Reads RocksDB's table files without their database. Blocking; any thread.
#include <rocksdb/convenience.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/table.h>

#include <string>
#include <vector>

namespace waggle {

/// With a block cache of its own, so that every block comes from the file.
inline rocksdb::Status verify_table_file(rocksdb::Env& env, const std::string& path) {
  rocksdb::BlockBasedTableOptions table;
  // The partitions of a filter are read only if they are to be pinned.
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.metadata_cache_options.partition_pinning = rocksdb::PinningTier::kAll;
  rocksdb::Options options;
  options.env = &env;
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return rocksdb::VerifySstFileChecksum(options, rocksdb::EnvOptions(), path);
}

/// RocksDB blames its MANIFEST for a table whose own error names no file. Returns the error with that table's name.
inline rocksdb::Status with_damaged_table(rocksdb::Env& env, const std::string& directory,
                                          const rocksdb::Status& of_opening) {
  const auto said = of_opening.ToString();
  std::vector<std::string> names;
  if (!of_opening.IsCorruption() || said.contains(".sst") || !env.GetChildren(directory, &names).ok())
    return of_opening;
  const auto folder = directory + "/";
  for (const auto& name : names) {
    if (!name.ends_with(".sst")) continue;
    // A table that a crash has left unfinished fails too, but with another error.
    if (const auto own = verify_table_file(env, folder + name); own.IsCorruption() && said.contains(own.ToString()))
      return rocksdb::Status::Corruption(own.getState(), folder + name);
  }
  return of_opening;
}

}  // namespace waggle
