#pragma once
// How full-text indexes split text into terms. The library has no analyzer of its own. Any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"

namespace waggle::graph_query {

class text_analyzers {
 public:
  enum class role : std::uint8_t { document, query };

  virtual ~text_analyzers() = default;

  virtual std::vector<std::string> names() const = 0;
  virtual std::string default_name() const = 0;
  /// In the order of the text. The same input always gives the same terms. `visit` may throw.
  virtual void terms(std::string_view analyzer, std::string_view text, role use,
                     function_ref<void(std::string_view term)> visit) const = 0;
};

}  // namespace waggle::graph_query
