#pragma once
// A text or Markdown file as one record, with its path as the id. The node cuts a long text into chunks.
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

class document_reader final : public record_reader {
 public:
  using record_reader::record_reader;
  result<void> open() override;

 private:
  read_event read(import_record& out) override;
};

}  // namespace waggle::ctl
