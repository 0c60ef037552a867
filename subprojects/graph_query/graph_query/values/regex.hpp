#pragma once
// A regular expression in Java's syntax, run by PCRE2. Matching spends the thread's budget. One thread.
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"

namespace waggle::graph_query {

class regex {
 public:
  explicit regex(std::string_view pattern);
  ~regex();
  regex(const regex&) = delete;
  regex& operator=(const regex&) = delete;

  const std::string& pattern() const { return pattern_; }
  /// Whether it matches the whole text.
  bool matches(std::string_view text);
  /// Visits the whole match and its groups, until `visit` returns false. A group that took no part has no data.
  void for_each_match(std::string_view text, function_ref<bool(std::span<const std::string_view>)> visit);

 private:
  struct matcher;
  bool search(std::string_view text, std::size_t from, std::uint32_t options);
  std::string pattern_;
  std::unique_ptr<matcher> matcher_;
};

class regex_cache {
 public:
  /// Valid until the next call.
  regex& compiled(const std::string& pattern);

 private:
  std::vector<std::unique_ptr<regex>> known_;
};

}  // namespace waggle::graph_query
