#include "storage/segment/written_vectors.hpp"

#include <algorithm>
#include <utility>

#include "base/time_slice.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/segment/segment_writer.hpp"

namespace waggle {
namespace {

template <class T>
std::span<char> room_of(std::span<T> values) {
  return {reinterpret_cast<char*>(values.data()), values.size_bytes()};
}

}  // namespace

std::uint64_t build_cache_bytes(std::uint64_t vector_bytes) {
  constexpr std::uint64_t bytes_max = std::uint64_t{8} << 20;
  return std::min(vector_bytes / 8, bytes_max);
}

result<std::unique_ptr<written_vectors>> written_vectors::open(durable_file& file, std::uint64_t container_at,
                                                               const section_table& table, const segment_header& header,
                                                               bool on_disk) {
  if (auto flushed = file.flush(); !flushed) return flushed.error();
  std::unique_ptr<written_vectors> out(new written_vectors(file));
  const auto copy = [&]<class T>(section kind, std::vector<T>& to) -> result<void> {
    const auto* entry = table.find(kind);
    if (entry == nullptr) return {};
    to.resize(header.rows);
    return file.read(container_at + entry->offset, room_of(std::span(to)));
  };
  if (auto copied = copy(section::seqs, out->seqs_); !copied) return copied.error();
  if (auto copied = copy(section::inverse_norms, out->inverse_norms_); !copied) return copied.error();
  out->rows_at_ = container_at + table.find(section::vectors)->offset;
  out->block_ = {nullptr, header.rows, header.dimension,
                 out->inverse_norms_.empty() ? nullptr : out->inverse_norms_.data(), header.measure};
  if (auto bound = out->bind_rows(on_disk); !bound) return bound.error();
  return out;
}

result<void> written_vectors::bind_rows(bool on_disk) {
  auto mapping = file_.map();
  if (!mapping) return mapping.error();
  block_.data = reinterpret_cast<const float*>(mapping_.emplace(std::move(*mapping)).bytes().data() + rows_at_);
  if (mapping_->shows_file()) return {};

  const auto row_bytes = block_.dimension * sizeof(float);
  if (on_disk) {
    cached_rows_.assign(build_cache_bytes(block_.count * row_bytes) / row_bytes + 1, no_row);
    floats_.resize(cached_rows_.size() * block_.dimension);
    block_.reader = this;
    return {};
  }
  constexpr std::size_t rows_per_slice = 256;
  floats_.resize(block_.count * block_.dimension);
  for (std::size_t first = 0; first < block_.count; first += rows_per_slice) {
    end_slice_if_over();
    decrypt(first, std::min(rows_per_slice, block_.count - first), &floats_[first * block_.dimension]);
  }
  block_.data = floats_.data();
  return check();
}

result<void> written_vectors::check() const { return mapping_ ? mapping_->check() : result<void>(); }

void written_vectors::decrypt(std::size_t first, std::size_t count, float* out) const {
  const std::span to(out, count * block_.dimension);
  if (file_.read(rows_at_ + first * block_.dimension * sizeof(float), room_of(to))) return;
  std::ranges::fill(to, 0.0F);
  if (mapping_) mapping_->guard().mark_damaged();
}

// A build compares the rows of one neighbourhood many times, and then leaves it.
void written_vectors::read_cached(std::uint32_t row, float* out) const {
  const auto slot = row % cached_rows_.size();
  float* cached = &floats_[slot * block_.dimension];
  const std::lock_guard lock(slot_locks_[slot % slot_locks_.size()]);
  if (std::exchange(cached_rows_[slot], row) != row) decrypt(row, 1, cached);
  std::copy_n(cached, block_.dimension, out);
}

void written_vectors::read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const {
  const auto first = static_cast<std::size_t>(block.data - block_.data) / block_.dimension;
  if (rows == nullptr) return decrypt(first, count, out);
  for (std::size_t i = 0; i < count; ++i)
    read_cached(static_cast<std::uint32_t>(first + rows[i]), out + i * block_.dimension);
}

}  // namespace waggle
