#pragma once
// One apply batch: writes collect here and are read back at once, so that many log entries share one key-value batch. What one
// entry wrote can be taken back.
// Owned by the state machine; one thread.
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_batch.hpp"

namespace waggle {

class write_overlay {
 public:
  /// `at`: reads are of that moment.
  explicit write_overlay(const kv_store& kv, const kv_snapshot* at = nullptr) : kv_(kv), at_(at) {}

  result<std::optional<std::string>> get(kv_family family, const std::string& key) const;
  void put(kv_family family, std::string key, std::string value);
  /// A point record as a reference to vectors that are not lost. Nothing may read it before the batch is written.
  void put_reference(std::string key, std::string value) { change(kv_family::points, std::move(key), std::move(value)); }
  /// What this batch puts there in the family `points`, or null.
  const std::string* pending_point(std::string_view key) const;
  void erase(kv_family family, std::string key);
  void erase_range(kv_family family, const std::string& begin, const std::string& end);
  /// Keys in [begin, end) in order, as this batch would leave them. `visit` must not write to the overlay.
  result<void> scan(kv_family family, const std::string& begin, const std::string& end,
                    const std::function<void(std::string_view key, std::string_view value)>& visit) const;

  /// The same until `visit` returns false. For bulk work: it does not fill the block cache.
  result<void> scan_while(kv_family family, const std::string& begin, const std::string& end, kv_visitor visit) const {
    return merged_scan(family, begin, end, visit, false);
  }

  /// From here on `roll_back` leads back to here.
  void mark();
  void roll_back();
  /// The keys of the point records with lost vectors that were put since then.
  const std::vector<std::string>& references_since_mark() const { return references_; }
  /// Everything written, for the store.
  kv_batch batch() const;
  /// The same by database.
  struct parts {
    std::map<tenant_id, kv_batch> own;
    kv_batch shared;
  };
  parts by_database() const;
  std::size_t changed_keys() const { return points_.size() + meta_.size(); }
  bool tenants_apart() const;

 private:
  using changes = std::map<std::string, std::optional<std::string>, std::less<>>;
  changes& of(kv_family family) { return family == kv_family::points ? points_ : meta_; }
  const changes& of(kv_family family) const { return family == kv_family::points ? points_ : meta_; }
  result<void> merged_scan(kv_family family, const std::string& begin, const std::string& end, kv_visitor visit, bool cached) const;
  bool range_erased(kv_family family, std::string_view key) const;

  void change(kv_family family, std::string key, std::optional<std::string> value);
  /// Adds every write to what `to(family, key)` gives.
  template <class To>
  void write_to(To to) const;

  struct undone {
    kv_family family;
    std::string key;
    std::optional<std::optional<std::string>> before;  ///< none: the batch had nothing about the key
  };
  const kv_store& kv_;
  const kv_snapshot* const at_;
  changes points_;
  changes meta_;
  struct erased_range {
    kv_family family;
    std::string begin, end;
  };
  std::vector<erased_range> erased_;  ///< before every single change: what lies in one was put after it
  std::vector<undone> undo_;          ///< since the mark
  std::vector<std::string> references_;
  std::size_t erased_at_mark_ = 0;
};

}  // namespace waggle
