#include "storage/segment/row_checksums.hpp"

#include <algorithm>
#include <array>
#include <functional>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/work_limit.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {
namespace {
constexpr std::size_t row_block_bytes = 4096, row_blocks_per_step = 256;
constexpr std::array key_sections{section::seqs, section::id_offsets, section::id_bytes, section::id_flags};

/// The hashes are never stored, so they need not be the same in another build.
template <class... Parts>
std::uint32_t hash_of_parts(std::uint64_t seed, const Parts&... parts) {
  const auto add = [&seed](const auto& part) {
    const auto bytes = std::as_bytes(std::span(part));
    if (!bytes.empty())
      seed = 31 * seed + std::hash<std::string_view>()({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
  };
  (add(parts), ...);
  return static_cast<std::uint32_t>(seed ^ (seed >> 32));
}

std::uint32_t hash_of_row(const row_fields& row) {
  return hash_of_parts(2 * row.seq.value + (row.integer_id ? 1 : 0), row.id, row.payload, row.sparse.indices,
                       row.sparse.values);
}

std::uint32_t hash_of_vector(std::span<const float> values, std::span<const std::uint32_t> indices = {}) {
  return hash_of_parts(0, values, indices);
}
}  // namespace

/// Verifies each block at most once.
class row_checksums::verifier {
 public:
  explicit verifier(const row_checksums& of) : of_(of), seen_(of.crcs_.size()) {}

  bool intact(std::string_view part) {
    if (part.empty()) return true;
    const auto at = static_cast<std::size_t>(part.data() - of_.covered_.data());
    for (auto block = at / row_block_bytes; block * row_block_bytes < at + part.size(); ++block) {
      if (seen_[block]) continue;
      if (++verified_ % row_blocks_per_step == 0) work_limit::check();
      if (crc32c(of_.covered_.substr(block * row_block_bytes, row_block_bytes)) != of_.crcs_[block]) return false;
      seen_[block] = true;
    }
    return true;
  }

  bool row_intact(std::size_t row) {
    return intact(of_.layout_.find(section::seqs)->substr(row * word, word)) &&
           text_intact(section::id_offsets, section::id_bytes, row) &&
           text_intact(section::payload_offsets, section::payload_bytes, row);
  }

 private:
  static constexpr std::size_t word = sizeof(std::uint64_t);

  bool text_intact(section offsets, section texts, std::size_t row) {
    const auto bounds = of_.layout_.find(offsets)->substr(row * word, 2 * word);
    const auto all = *of_.layout_.find(texts);
    byte_reader r(bounds);
    const auto first = r.fixed<std::uint64_t>(), end = r.fixed<std::uint64_t>();
    return intact(bounds) && first <= all.size() && intact(all.substr(first, end - first));
  }

  const row_checksums& of_;
  std::vector<bool> seen_;
  std::size_t verified_ = 0;
};

row_checksums::row_checksums(const segment& of, const segment_layout& layout, const segment* whole,
                             std::span<const std::uint32_t> rows_in_whole)
    : own_(of), layout_(layout), whole_(whole), rows_in_whole_(rows_in_whole) {
  hash_rows();
  const auto cover = [&](section kind) {
    const auto bytes = layout.find(kind);
    const auto end = bytes ? static_cast<std::size_t>(bytes->data() - layout.container.data()) + bytes->size() : 0;
    if (end > covered_.size()) covered_ = layout.container.substr(0, end);
  };
  std::ranges::for_each(key_sections, cover);
  cover(section::payload_offsets);
  cover(section::payload_bytes);
  crcs_.resize((covered_.size() + row_block_bytes - 1) / row_block_bytes);
  parallel_for(crcs_.size(), row_blocks_per_step, [this](std::size_t, std::size_t first, std::size_t end) {
    end_slice_if_over();
    for (; first < end; ++first) crcs_[first] = crc32c(covered_.substr(first * row_block_bytes, row_block_bytes));
  });
}

void row_checksums::hash_rows() {
  constexpr std::size_t rows_per_step = 512;
  if (whole_ == nullptr) row_hashes_.resize(own_.rows());
  if (whole_ != nullptr || own_.has_default_column()) vector_hashes_.resize(own_.rows());
  parallel_for(own_.rows(), rows_per_step, [this](std::size_t, std::size_t first, std::size_t end) {
    end_slice_if_over();
    for (; first < end; ++first) {
      if (whole_ != nullptr) {
        const auto vector = own_.vector_at(first);
        vector_hashes_[first] = hash_of_vector(vector.values, vector.indices);
        continue;
      }
      const auto row = own_.row(first);
      row_hashes_[first] = hash_of_row(row);
      if (!vector_hashes_.empty()) vector_hashes_[first] = hash_of_vector(row.vector);
    }
  });
}

bool row_checksums::row_intact(std::size_t number, const row_fields& row) const {
  if (whole_ != nullptr) return whole_->checksums().row_intact(rows_in_whole_[number], row);
  return hash_of_row(row) == row_hashes_[number];
}

bool row_checksums::vectors_intact(const row_fields& row) const {
  if (whole_ != nullptr) return whole_->checksums().vectors_intact(row);
  if (!vector_hashes_.empty()) {
    const auto number = own_.find(row.seq);
    if (!number || hash_of_vector(row.vector) != vector_hashes_[*number]) return false;
  }
  return std::ranges::all_of(own_.spaces(), [&row](const auto& space) {
    const auto number = space->find(row.seq);
    if (!number) return true;
    auto vector = space->vector_at(*number);
    if (is_default_space(vector.name, vector.layout)) vector.values = row.vector;  // it may be a copy
    return hash_of_vector(vector.values, vector.indices) == space->checksums().vector_hashes_[*number];
  });
}

bool row_checksums::all_intact() const {
  const std::uint64_t index_reads = index_reads_;
  if (!verifier(*this).intact(covered_)) return false;
  verified_index_reads_ = index_reads;
  return true;
}

bool row_checksums::keys_intact() const {
  verifier blocks(*this);
  return std::ranges::all_of(key_sections,
                             [&](section kind) { return blocks.intact(layout_.find(kind).value_or("")); });
}

bool row_checksums::rows_intact(std::span<const std::uint32_t> rows) const {
  verifier blocks(*this);
  return std::ranges::all_of(rows, [&blocks](std::uint32_t row) { return blocks.row_intact(row); });
}

}  // namespace waggle
