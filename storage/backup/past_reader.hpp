#pragma once
// A tenant's past as a backup that was never written: its collections at one position, as a stream of points. Blocking; one thread at a time.
#include "storage/backup/archive_reader.hpp"
#include "storage/backup/native_merkle.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

class past_reader final : public archive_reader {
 public:
  /// `hash`: with the Merkle root of each collection. `only`: the other collections are not read, and come without points.
  past_reader(std::shared_ptr<const tenant_view> view, bool hash, std::optional<std::vector<std::string>> only = std::nullopt)
      : view_(std::move(view)), hash_(hash), only_(std::move(only)) {}
  result<archive_part> next() override;

 private:
  archived_collection finish_collection();

  const std::shared_ptr<const tenant_view> view_;
  const bool hash_;
  const std::optional<std::vector<std::string>> only_;
  std::size_t at_ = 0;                 ///< the collection that is being read
  std::optional<point_cursor> points_;  ///< of it
  merkle_root root_;
  std::uint64_t count_ = 0, bytes_ = 0;
};

}  // namespace waggle
