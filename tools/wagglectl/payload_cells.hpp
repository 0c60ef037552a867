#pragma once
// The payloads of search results as cells of a table, in which the text comes before the cut. One thread at a time.
#include <optional>
#include <string>
#include <utility>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

class payload_cells {
 public:
  /// `collection_path` is asked for its text fields only if a payload without a `content` is too long.
  payload_cells(command_context& context, std::string collection_path)
      : context_(context), collection_path_(std::move(collection_path)) {}

  std::string cell_of(const json_value& payload);

 private:
  const weighted_fields& text_fields();

  command_context& context_;
  const std::string collection_path_;
  std::optional<weighted_fields> text_fields_;  ///< the heaviest first
};

}  // namespace waggle::ctl
