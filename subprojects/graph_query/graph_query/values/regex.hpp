#pragma once
// A regular expression in PCRE2's syntax, which is nearly Java's. Matching spends the thread's budget. One thread.
#include <memory>
#include <string>
#include <string_view>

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

 private:
  struct matcher;
  std::string pattern_;
  std::unique_ptr<matcher> matcher_;
};

}  // namespace waggle::graph_query
