#pragma once
// What an import understood before it sends anything, as text and as JSON. Pure values; any thread.
#include <cstddef>
#include <iosfwd>
#include <string>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

struct import_summary {
  std::string format;
  std::size_t files = 1;
  source_layout layout;       ///< with the notes of the whole import
  std::string generated_ids;  ///< how ids are made where the layout has none
  std::size_t dimension = 0;  ///< of the source's first vector; 0 = it has none
  bool embeds_texts = true;
  std::string collection;  ///< its state
};

void print_summary(std::ostream& out, const import_summary& summary);
void write_summary(json_writer& out, const import_summary& summary);

}  // namespace waggle::ctl
