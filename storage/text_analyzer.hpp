#pragma once
// The interface between filters (storage/payload) and the analyzers of text indexes (storage/text).
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"

namespace waggle {

class json_value;

/// Turns text into the tokens of one text index. Immutable; any thread.
class text_analyzer {
 public:
  enum class input : std::uint8_t { document, query };

  virtual ~text_analyzer() = default;

  /// In text order, in the form in which they are compared.
  virtual std::vector<std::string> tokens(std::string_view utf8, input kind) const = 0;
  /// Whether a query token also matches the document tokens that start with it.
  virtual bool matches_prefixes() const = 0;
  /// Analyzers with equal schemas produce equal tokens.
  virtual std::string_view schema() const = 0;
};

/// Makes the analyzer for an index's `field_schema`, or names the option that is invalid or unsupported.
using analyzer_factory = result<std::shared_ptr<const text_analyzer>> (*)(const json_value& schema);

}  // namespace waggle
