#include "tools/wagglectl/import/sparse_matrix.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <string_view>
#include <utility>

#include "base/limits.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::string_view csr_advice = "; save it with scipy.sparse.save_npz(file, matrix.tocsr())";

failure damaged_matrix(const std::string& part) {
  return {ec::parse_error, "the array " + in_quotes(part) + " does not fit the sparse matrix"};
}

void add_repeated_indices(sparse_entries& entries) {
  std::ranges::stable_sort(entries, {}, &sparse_entries::value_type::first);
  std::size_t kept = 0;
  for (const auto& one : entries) {
    if (kept > 0 && entries[kept - 1].first == one.first)
      entries[kept - 1].second += one.second;
    else
      entries[kept++] = one;
  }
  entries.resize(kept);
}
}  // namespace

result<std::unique_ptr<sparse_matrix>> sparse_matrix::take_from(std::vector<std::unique_ptr<stored_array>>& arrays) {
  const auto has = [&arrays](std::string_view name) {
    return std::ranges::any_of(arrays, [name](const auto& array) { return array->info().name == name; });
  };
  // The `data` of the format dia is a matrix too.
  const bool has_dense = std::ranges::any_of(
      arrays, [&has](const auto& array) { return array->info().is_matrix() && !(has("format") && has("offsets")); });
  if (has_dense || !has("data") || !has("shape") || !(has("indptr") || has("format")))
    return std::unique_ptr<sparse_matrix>();
  auto matrix = std::make_unique<sparse_matrix>();
  for (auto& array : arrays) {
    constexpr std::string_view names[] = {"format", "shape", "data", "indices", "indptr", "row", "col", "_is_array"};
    const std::string name = array->info().name;
    if (std::ranges::count(names, name) > 0) matrix->parts_[name] = std::move(array);
  }
  std::erase(arrays, nullptr);
  if (auto opened = matrix->open(); !opened)
    return failure(opened.error().code, "The sparse matrix cannot be read: " + opened.error().message);
  return matrix;
}

result<void> sparse_matrix::open() {
  std::string format = "csr";
  if (const auto stored = parts_.find("format"); stored != parts_.end()) {
    if (stored->second->info().kind != array_info::element::text) return damaged_matrix("format");
    auto text = stored->second->read_item(0);
    if (!text) return text.error();
    format = std::move(*text);
  }
  if (format != "csr" && format != "csc" && format != "coo")
    return failure(ec::validation_error, "it has the format " + in_quotes(format) + std::string(csr_advice));
  info_ = {"sparse", {}, array_info::element::number, format};
  for (const std::uint64_t axis : {0, 1}) {
    const auto length = index_at("shape", axis, std::uint64_t{1} << 32 | 1);
    if (!length) return length.error();
    info_.shape.push_back(*length);
  }
  const auto& data = parts_.at("data")->info();
  if (data.shape.size() != 1 || data.kind == array_info::element::text || data.kind == array_info::element::other)
    return damaged_matrix("data");
  entries_ = data.shape[0];
  by_rows_ = format == "csr";
  if (!by_rows_) return load_unordered(format == "csc");
  const auto starts = parts_.find("indptr");
  if (starts == parts_.end() || starts->second->info().shape != std::vector{info_.shape[0] + 1})
    return damaged_matrix("indptr");
  return {};
}

result<std::uint64_t> sparse_matrix::index_at(const std::string& part, std::uint64_t at, std::uint64_t end) {
  const auto array = parts_.find(part);
  if (array == parts_.end()) return damaged_matrix(part);
  const auto& info = array->second->info();
  if (info.kind != array_info::element::integer || info.shape.size() != 1 || at >= info.shape[0])
    return damaged_matrix(part);
  const auto text = array->second->read_item(at);
  if (!text) return text.error();
  std::uint64_t index = 0;
  if (std::from_chars(text->data(), text->data() + text->size(), index).ec != std::errc{} || index >= end)
    return damaged_matrix(part);
  return index;
}

result<float> sparse_matrix::value_at(std::uint64_t at) {
  const auto text = parts_.at("data")->read_item(at);
  if (!text) return text.error();
  if (*text == "true" || *text == "false") return *text == "true" ? 1.0F : 0.0F;
  return parse_component(*text).value_or(std::numeric_limits<float>::quiet_NaN());
}

result<void> sparse_matrix::load_unordered(bool by_columns) {
  if (entries_ > unordered_entries_max)
    return failure(ec::validation_error, "it is not stored by rows, and has more than " +
                                             std::to_string(unordered_entries_max) + " entries" +
                                             std::string(csr_advice));
  std::uint64_t columns_begun = 0, column_end = 0;
  for (std::uint64_t at = 0; at < entries_; ++at) {
    while (by_columns && at >= column_end) {
      const auto end = index_at("indptr", ++columns_begun, entries_ + 1);
      if (!end) return end.error();
      column_end = *end;
    }
    const auto row = index_at(by_columns ? "indices" : "row", at, info_.shape[0]);
    if (!row) return row.error();
    const auto column = by_columns ? result<std::uint64_t>(columns_begun - 1) : index_at("col", at, info_.shape[1]);
    if (!column) return column.error();
    const auto value = value_at(at);
    if (!value) return value.error();
    sorted_.push_back({static_cast<std::uint32_t>(*row), static_cast<std::uint32_t>(*column), *value});
  }
  std::ranges::sort(sorted_, {}, &entry::row);
  return {};
}

result<void> sparse_matrix::read_stored_row(std::uint64_t row, sparse_entries& out) {
  // An array cannot give an item twice, so the end of one row is kept as the start of the next.
  const auto begin =
      row > 0 && row == next_row_ ? result<std::uint64_t>(next_entry_) : index_at("indptr", row, entries_ + 1);
  if (!begin) return begin.error();
  const auto end = index_at("indptr", row + 1, entries_ + 1);
  if (!end) return end.error();
  if (*end < *begin) return damaged_matrix("indptr");
  next_row_ = row + 1;
  next_entry_ = *end;
  // One entry beyond the limit is enough to have the row rejected.
  for (std::uint64_t at = *begin; at < *end && out.size() <= limits::sparse_entries_max; ++at) {
    const auto column = index_at("indices", at, info_.shape[1]);
    if (!column) return column.error();
    const auto value = value_at(at);
    if (!value) return value.error();
    out.emplace_back(static_cast<std::uint32_t>(*column), *value);
  }
  return {};
}

result<void> sparse_matrix::read_entries(std::uint64_t row, sparse_entries& out) {
  out.clear();
  if (by_rows_)
    if (auto read = read_stored_row(row, out); !read) return read;
  // Not equal_range: clang 14, which builds the fuzzers, cannot compile libstdc++'s subrange.
  auto one = std::ranges::lower_bound(sorted_, static_cast<std::uint32_t>(row), {}, &entry::row);
  for (; one != sorted_.end() && one->row == row; ++one) out.emplace_back(one->column, one->value);
  if (out.size() <= limits::sparse_entries_max) add_repeated_indices(out);
  return {};
}

result<void> sparse_matrix::read_row(std::uint64_t /*row*/, std::vector<float>& /*out*/) {
  return failure(ec::internal_error, "a sparse matrix has no dense rows");
}

result<std::string> sparse_matrix::read_item(std::uint64_t /*row*/) {
  return failure(ec::internal_error, "a sparse matrix has two dimensions");
}

}  // namespace waggle::ctl
