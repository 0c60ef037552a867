#include "graph_query/values/regex.hpp"

#define PCRE2_CODE_UNIT_WIDTH 8
#include <pcre2.h>

#include <array>
#include <cstdint>
#include <exception>
#include <new>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/error.hpp"
#include "graph_query/limits.hpp"
#include "graph_query/values/java_regex.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

template <class T>
using pcre_ptr = std::unique_ptr<T, void (*)(T*)>;

PCRE2_SPTR code_units(std::string_view text) { return reinterpret_cast<PCRE2_SPTR>(text.empty() ? "" : text.data()); }

std::string pcre_message(int code) {
  std::array<PCRE2_UCHAR, 256> buffer{};
  pcre2_get_error_message(code, buffer.data(), buffer.size());
  return reinterpret_cast<const char*>(buffer.data());
}

}  // namespace

struct regex::matcher {
  /// PCRE2 calls this before each item of the pattern, and an item may read the whole text. No exception may pass
  /// through its frames.
  static int before_item(pcre2_callout_block* block, void* self) {
    try {
      budget::spend(1 + block->subject_length / 1024);
      return 0;
    } catch (...) {
      static_cast<matcher*>(self)->stopped = std::current_exception();
      return PCRE2_ERROR_CALLOUT;
    }
  }

  pcre_ptr<pcre2_code> code{nullptr, pcre2_code_free};
  pcre_ptr<pcre2_match_context> settings{pcre2_match_context_create(nullptr), pcre2_match_context_free};
  pcre_ptr<pcre2_match_data> scratch{nullptr, pcre2_match_data_free};
  std::exception_ptr stopped;
};

regex::regex(std::string_view pattern) : matcher_(std::make_unique<matcher>()) {
  if (pattern.size() > limits::regex_bytes)
    fail(errors::too_large, "A regular expression has at most {} bytes", limits::regex_bytes);
  if (!matcher_->settings) throw std::bad_alloc();
  pattern_ = pattern;
  budget::spend(100 + 10 * pattern.size());
  constexpr auto options = PCRE2_UTF | PCRE2_NEVER_BACKSLASH_C | PCRE2_AUTO_CALLOUT;
  const auto translated = java_to_pcre(pattern);
  int status = 0;
  PCRE2_SIZE at = 0;
  matcher_->code.reset(pcre2_compile(code_units(translated), translated.size(), options, &status, &at, nullptr));
  if (!matcher_->code)
    fail(errors::invalid_argument, "Invalid regular expression ({}): {}", pcre_message(status), pattern);
  matcher_->scratch.reset(pcre2_match_data_create_from_pattern(matcher_->code.get(), nullptr));
  if (!matcher_->scratch) throw std::bad_alloc();
  pcre2_set_callout(matcher_->settings.get(), matcher::before_item, matcher_.get());
  pcre2_set_match_limit(matcher_->settings.get(), UINT32_MAX);
  pcre2_set_heap_limit(matcher_->settings.get(), limits::regex_heap_kib);
}

regex::~regex() = default;

bool regex::search(std::string_view text, std::size_t from, std::uint32_t options) {
  auto& m = *matcher_;
  const int status =
      pcre2_match(m.code.get(), code_units(text), text.size(), from, options, m.scratch.get(), m.settings.get());
  if (m.stopped) std::rethrow_exception(std::exchange(m.stopped, nullptr));
  if (status < PCRE2_ERROR_NOMATCH)
    fail(errors::too_large, "Matching was given up ({}); simplify the regular expression {}", pcre_message(status),
         pattern_);
  return status >= 0;
}

bool regex::matches(std::string_view text) { return search(text, 0, PCRE2_ANCHORED | PCRE2_ENDANCHORED); }

void regex::for_each_match(std::string_view text, function_ref<bool(std::span<const std::string_view>)> visit) {
  auto* found = matcher_->scratch.get();
  std::vector<std::string_view> groups(pcre2_get_ovector_count(found));
  const std::span bounds(pcre2_get_ovector_pointer(found), 2 * groups.size());
  // The first search checks the encoding of the whole text.
  for (std::size_t from = 0; search(text, from, from == 0 ? 0 : PCRE2_NO_UTF_CHECK);) {
    budget::spend(groups.size());
    for (std::size_t i = 0; i < groups.size(); ++i) {
      const auto start = bounds[2 * i];
      groups[i] = start == PCRE2_UNSET ? std::string_view() : text.substr(start, bounds[2 * i + 1] - start);
    }
    if (!visit(groups) || (groups[0].empty() && bounds[1] == text.size())) return;
    from = bounds[1] + (groups[0].empty() ? byte_offset(text.substr(bounds[1]), 1) : 0);
  }
}

regex& regex_cache::compiled(const std::string& pattern) {
  constexpr std::size_t cached_max = 8;
  for (const auto& known : known_)
    if (known->pattern() == pattern) return *known;
  if (known_.size() == cached_max) known_.pop_back();
  return *known_.emplace_back(std::make_unique<regex>(pattern));
}

}  // namespace waggle::graph_query
