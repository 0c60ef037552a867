#pragma once
// The named arrays of an .npz or HDF5 file as records: a matrix gives the vectors, and arrays with one item for each of
// its rows give ids, texts and payload fields. One thread at a time.
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/stored_array.hpp"

namespace waggle::ctl {

class sparse_matrix;

struct array_set {
  std::vector<std::unique_ptr<stored_array>> arrays;
  std::string distance;  ///< the attribute of that name, which ann-benchmarks' files have
};

class array_set_reader final : public record_reader {
 public:
  /// `in` is not read.
  array_set_reader(buffered_input& in, reader_options options, array_set set)
      : record_reader(in, std::move(options)), set_(std::move(set)) {}
  result<void> open() override;
  result<void> resume_at(std::uint64_t offset, std::uint64_t consumed) override;
  std::optional<std::uint64_t> total() const override { return matrix_->info().shape[0]; }

 private:
  result<void> choose_matrix();
  result<void> choose_sparse_matrix();
  void choose_copied_text();
  result<void> choose_text_fields();
  read_event read_vector(std::uint64_t row, import_record& out);
  /// The array that the user named, or else the one called `word` or its plural; null if there is none.
  result<stored_array*> choose_items(const std::string& word, const std::string& name, bool given) const;
  bool has_item_per_row(const array_info& info) const;
  std::string all_arrays() const;
  void describe_benchmark();
  read_event read(import_record& out) override;

  array_set set_;
  stored_array* matrix_ = nullptr;
  sparse_matrix* sparse_ = nullptr;  ///< the matrix, if it is sparse
  stored_array* ids_ = nullptr;
  stored_array* texts_ = nullptr;
  std::vector<stored_array*> payload_;
  stored_array* copied_text_ = nullptr;  ///< the one of those that is also `content`
};

}  // namespace waggle::ctl
