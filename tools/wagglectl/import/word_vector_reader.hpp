#pragma once
// The text format of GloVe, word2vec and fastText: a word and its components on each line, separated by spaces, and
// perhaps a first line with the number of words and the dimension. Without words, it is what numpy.savetxt writes.
// One thread at a time.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

/// How many of the first lines of a text are such vectors. `most` needs a dimension that no prose has.
enum class vector_lines : std::uint8_t { few, most, all };
vector_lines count_vector_lines(std::string_view head, bool whole);

class word_vector_reader final : public record_reader {
 public:
  using record_reader::record_reader;
  result<void> open() override;

 private:
  read_event read(import_record& out) override;
  read_event convert(import_record& out);

  std::size_t components_ = 0;
  bool has_words_ = true;
  std::optional<std::uint64_t> promised_;  ///< words, by the first line
  std::string line_;
};

}  // namespace waggle::ctl
