#pragma once
// Collects a record's payload from several places, so that no value displaces another. One thread at a time.
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle {
class json_value;
}

namespace waggle::ctl {

class payload_builder {
 public:
  /// Both must outlive the builder. A `text` that is not empty has the name `content` to itself.
  payload_builder(const reader_options& options, std::string_view text) : options_(options), text_(text) {}

  /// Adds a member if the options want it. If its name has another value already, it gets the prefix `source_`.
  void add(std::string_view name, std::string_view json);
  void add_members(const json_value& object);
  /// A JSON object, or "" if it has no members.
  std::string finish();
  /// A sentence for each member that got another name.
  const std::vector<std::string>& renamings() const { return renamings_; }

 private:
  const reader_options& options_;
  std::string_view text_;
  std::string out_;
  std::unordered_map<std::string, std::pair<std::size_t, std::size_t>> values_;  ///< offset and length in out_
  std::vector<std::string> renamings_;
};

}  // namespace waggle::ctl
