#pragma once
// .npy: a 2-D array, one row per record; its numbers become float32.
#include "tools/wagglectl/import/npy_array.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

class npy_reader final : public record_reader {
 public:
  using record_reader::record_reader;
  result<void> open() override;
  result<void> resume_at(std::uint64_t offset, std::uint64_t consumed) override;
  std::optional<std::uint64_t> total() const override { return array_.info().shape[0]; }

 private:
  read_event read(import_record& out) override;
  npy_array array_{in_, ""};
};

}  // namespace waggle::ctl
