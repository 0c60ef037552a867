#include "actors/data/shard_memory.hpp"

#include <algorithm>
#include <utility>

#include "actors/data/collection_reader.hpp"
#include "actors/data/view_cell.hpp"
#include "storage/apply/records.hpp"
#include "storage/index/four_bit_codes.hpp"
#include "storage/log/operation.hpp"
#include "storage/shard/row_run.hpp"

#ifdef __SANITIZE_THREAD__
extern "C" void AnnotateIgnoreReadsBegin(const char* file, int line);
extern "C" void AnnotateIgnoreReadsEnd(const char* file, int line);
#endif

namespace waggle {
namespace {

/// ThreadSanitizer takes this load on the reclaimer's thread for a race (tests/support/tsan.supp). To match the
/// suppression it reads the program's symbols, which stops the publishing worker for longer than an election timeout.
std::shared_ptr<const shard_view> view_to_measure(const view_cell& cell) {
#ifdef __SANITIZE_THREAD__
  AnnotateIgnoreReadsBegin(__FILE__, __LINE__);
  auto view = cell.view();
  AnnotateIgnoreReadsEnd(__FILE__, __LINE__);
  return view;
#else
  return cell.view();
#endif
}

std::uint64_t code_bytes_per_row(encoding vectors_as, std::uint64_t dimension) {
  constexpr std::uint64_t bookkeeping = 64;
  const bool compact = vectors_as == encoding::binary || vectors_as == encoding::pq;
  const bool has_four_bits = vectors_as == encoding::none && dimension >= four_bit_codes::dimension_min;
  return bookkeeping + (has_four_bits ? dimension / 2 : 0) + (compact ? dimension / 4 : dimension + dimension / 8);
}

/// A cold segment is charged what it will take when it is warm, or the budget would admit loads that have no room.
std::uint64_t bytes_of_warming(const segment& file) {
  const auto codes = [](const segment& part) {
    return part.rows() * code_bytes_per_row(part.vectors_as(), part.vectors().dimension);
  };
  auto bytes = codes(file) + (file.mapping().shows_file() ? 0 : file.mapping().bytes().size());
  for (const auto& space : file.spaces()) bytes += codes(*space);
  return bytes;
}

}  // namespace

bool shard_memory::measure(memory_budget& budget, const view_cell& cell) {
  const auto view = cell.view();
  std::uint64_t bytes = 0, rows = 0, staying = 0;
  for (const auto& part : view->parts()) {
    if (part.rows->file()) continue;
    (part.stays_in_memory ? staying : bytes) += part.rows->bytes().total();
    rows += part.stays_in_memory ? 0 : part.live;
  }
  std::unique_lock hold(lock_);
  const bool first = !std::exchange(measured_, true);
  if (first) {
    unsealed_ = memory_charge(budget, memory_use::unsealed);
    indexes_ = memory_charge(budget, memory_use::indexes);
  }
  unsealed_.resize(bytes);
  unsealed_rows_ = rows;
  staying_bytes_ = staying;
  hold.unlock();
  measure_indexes(cell);
  return first;
}

void shard_memory::measure_indexes(const view_cell& cell) {
  const std::lock_guard hold(lock_);  // before the view is taken, or an older one could be charged last
  const auto view = view_to_measure(cell);
  std::uint64_t bytes = staying_bytes_;
  for (const auto& part : view->parts())
    if (const auto* file = part.rows->file())
      bytes += part.rows->bytes().total() - file->evictable_bytes() + (file->is_cold() ? bytes_of_warming(*file) : 0);
  for (const auto& part : view->parts()) bytes += part.rows->shared_index_bytes();
  indexes_.resize(bytes);
}

shard_memory::usage shard_memory::now() const {
  const std::lock_guard hold(lock_);
  return {unsealed_.bytes(), unsealed_rows_, indexes_.bytes()};
}

std::uint64_t added_row_bytes(const std::vector<operation>& ops, std::uint64_t dimension) {
  const auto vector_bytes = dimension * sizeof(float);
  std::uint64_t bytes = 0;
  const auto add_points = [&](const std::vector<point>& written) {
    for (const auto& one : written)
      bytes += vector_bytes + one.payload.size() + 2 * sizeof(float) * one.sparse.indices.size() +
               point_vectors(one).named_bytes();
  };
  for (const auto& op : ops) {
    if (const auto* upsert = std::get_if<upsert_points_op>(&op)) add_points(upsert->points);
    if (const auto* text = std::get_if<replace_text_op>(&op)) add_points(text->points);
    if (const auto* document = std::get_if<document_op>(&op)) add_points(document->chunks);
    if (const auto* patch = std::get_if<patch_payloads_op>(&op))
      bytes += patch->ids.size() * (vector_bytes + patch->patch.size());
    if (const auto* copy = std::get_if<copy_points_op>(&op)) bytes += copy->ids.size() * vector_bytes;
    if (const auto* update = std::get_if<update_point_op>(&op)) {
      bytes += vector_bytes + point_vectors(false, update->named).named_bytes();
      if (update->replacement) bytes += logical_bytes(*update->replacement);
    }
  }
  return bytes;
}

std::uint64_t build_bytes_per_row(const shard_config& config, bool encrypted) {
  // The bottom layer has 2m links a row, and the builder has scratch space beside them.
  const std::uint64_t graph = 3 * sizeof(std::uint32_t) * config.hnsw.m;
  const std::uint64_t float_bytes = encrypted && !writes_paged_files(config) ? sizeof(float) : 0;
  const auto codes = config.vectors_as == encoding::none ? encoding::none : encoding::sq8;
  auto bytes = graph + code_bytes_per_row(codes, config.dimension) + float_bytes * config.dimension;
  constexpr std::uint64_t row_of_space = 48;
  for (const auto& space : config.spaces) {
    const std::uint64_t dimension = space.layout.dimension;
    bytes += row_of_space + code_bytes_per_row(encoding::none, dimension) + float_bytes * dimension;
  }
  return bytes;
}

std::uint64_t estimate_code_bytes(const collection_config& config, std::uint64_t points) {
  auto codes = code_bytes_per_row(encoding_of(config.quantization).value_or(encoding::none), config.dimension);
  for (const auto& space : config.vectors.named)
    codes += code_bytes_per_row(encoding_of(space.quantization).value_or(encoding::none), space.layout.dimension);
  return points * codes;
}

std::uint64_t estimate_load_bytes(const collection_config& config, std::uint64_t points, std::uint64_t bytes,
                                  bool encrypted) {
  const std::uint64_t segment_bytes = bytes / std::max<std::uint64_t>(points, 1) * limits::seal_rows;
  const std::uint64_t unsealed = std::min<std::uint64_t>(segment_bytes, limits::seal_bytes) * config.shard_count;
  return estimate_code_bytes(config, points) + (encrypted ? bytes : std::min(bytes, unsealed));
}

}  // namespace waggle
