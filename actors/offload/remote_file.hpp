#pragma once
// A segment file inside an object of the bucket, as the source of a paged segment's blocks (ADR 0123). Any thread.
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "actors/offload/offload_context.hpp"
#include "storage/segment/byte_source.hpp"
#include "storage/segment/file_io.hpp"

namespace waggle {

class remote_file final : public byte_source {
 public:
  /// The file begins at `offset` in the object.
  remote_file(offload_context& with, const tenant_id& owner, object_descriptor object, std::uint64_t offset,
              std::uint64_t size);

  std::uint64_t size() const override { return size_; }
  /// Yields its scheduling slot while it waits for the bucket.
  bool read(std::span<const file_range> ranges) const override;

  /// Bytes that were downloaded beforehand, by their offset. Not while it is read.
  void set_prefetched(std::map<std::uint64_t, std::string> extents) { prefetched_ = std::move(extents); }
  /// From now on it is read from this copy.
  void switch_to(file_reader local);

 private:
  bool copy_prefetched(const file_range& range) const;
  std::shared_ptr<const file_reader> local() const;
  /// False if a local copy has come first.
  bool download(std::span<const file_range> ranges) const;

  offload_context& with_;
  const tenant_id owner_;
  const object_descriptor object_;
  const std::uint64_t offset_, size_;
  std::map<std::uint64_t, std::string> prefetched_;
  mutable std::mutex lock_;
  std::shared_ptr<const file_reader> local_;
};

}  // namespace waggle
