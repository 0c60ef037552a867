#pragma once
// The ids of a source may belong to the points of another, above all ids that are made from positions. This compares
// each batch with the points that it would replace, before it is sent. One thread at a time.
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/batch_sender.hpp"
#include "tools/wagglectl/import/target_collection.hpp"

namespace waggle::ctl {

class overwrite_guard {
 public:
  overwrite_guard(target_collection target, bool by_direction)
      : target_(std::move(target)), by_direction_(by_direction) {}

  void add(const import_record& record);
  /// Whether it holds a batch's worth, in records or in bytes.
  bool full(std::size_t records) const { return pending_.size() >= records || pending_bytes_ >= record_bytes_max; }
  /// Of the records since the last call, those whose generated ids would replace another point. It fails unless most of
  /// those that have a point are that point: otherwise the source is another file altogether. A record with an id of
  /// its own may be a new version, so it is only counted.
  outcome<std::vector<rejected_record>> check();
  std::vector<std::string> warnings() const;

 private:
  target_collection target_;
  bool by_direction_;
  std::vector<import_record> pending_;
  std::size_t pending_bytes_ = 0;
  id_overlap total_;  ///< `different` counts records with ids of their own
};

}  // namespace waggle::ctl
