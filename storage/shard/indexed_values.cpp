#include "storage/shard/indexed_values.hpp"

#include "storage/payload/column_cache.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle {

std::optional<indexed_values::found> indexed_values::at(const payload_path& key) {
  const auto blocks = run_ != nullptr ? run_->values().existing_columns(key) : nullptr;
  if (!blocks) return std::nullopt;
  if (!row_) row_ = run_->find(seq_, blocks->back().end);
  if (!row_) return std::nullopt;
  for (const auto& block : *blocks)
    if (*row_ < block.end)
      return found{block.values, block.values->cache().by_row(*block.values).of(static_cast<std::uint32_t>(*row_))};
  return std::nullopt;
}

}  // namespace waggle
