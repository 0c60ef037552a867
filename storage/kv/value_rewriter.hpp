#pragma once
// A compaction filter that lets one manual compaction change how values are stored. They keep their sequence numbers,
// so it cannot undo a concurrent write, and snapshots may see either form. Inside of storage/kv only; any thread.
#include <rocksdb/compaction_filter.h>

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "base/function_ref.hpp"

namespace waggle {

/// True if it has set `changed`. Called on RocksDB's threads, one call at a time, also for keys beside the range and
/// for values that were overwritten.
using value_rewrite = std::function<bool(std::string_view key, std::string_view stored, std::string& changed)>;

class value_rewriter final : public rocksdb::CompactionFilterFactory {
 public:
  /// Around every manual compaction, so that none but this one uses `rewrite`, which may be null.
  rocksdb::Status compact_with(const value_rewrite* rewrite, function_ref<rocksdb::Status()> compact) {
    const std::lock_guard alone(compacting_);
    set(rewrite);
    auto status = compact();
    set(nullptr);
    return status;
  }

  /// Not "waggle.value_rewriter": after a rollback, release 0.3.0 would take the store for one of 0.2.0.
  const char* Name() const override { return "waggle.vector_references"; }
  std::unique_ptr<rocksdb::CompactionFilter> CreateCompactionFilter(
      const rocksdb::CompactionFilter::Context& context) override {
    return context.is_manual_compaction ? std::make_unique<filter>(*this) : nullptr;
  }

 private:
  struct filter final : rocksdb::CompactionFilter {
    explicit filter(value_rewriter& owner) : of(owner) {}
    const char* Name() const override { return of.Name(); }
    bool Filter(int, const rocksdb::Slice& key, const rocksdb::Slice& stored, std::string* changed,
                bool* is_changed) const override {
      const std::lock_guard lock(of.mutex_);
      *is_changed = of.rewrite_ != nullptr && (*of.rewrite_)(key.ToStringView(), stored.ToStringView(), *changed);
      return false;
    }
    value_rewriter& of;
  };

  void set(const value_rewrite* rewrite) {
    const std::lock_guard lock(mutex_);
    rewrite_ = rewrite;
  }

  std::mutex compacting_, mutex_;
  const value_rewrite* rewrite_ = nullptr;
};

}  // namespace waggle
