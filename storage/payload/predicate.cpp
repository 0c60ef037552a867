#include "storage/payload/predicate.hpp"

#include <algorithm>
#include <cstring>

namespace waggle {

std::optional<json_integer> json_integer::read(const json_value& value) {
  if (!value.is_integer()) return {};
  if (std::int64_t v = 0; value.get_int64(v)) return json_integer{v < 0, static_cast<std::uint64_t>(v)};
  std::uint64_t v = 0;
  value.get_uint64(v);
  return json_integer{false, v};
}

bool value_set::insert(const json_value& value) {
  if (value.is_string())
    strings_.emplace_back(value.as_string());
  else if (const auto integer = json_integer::read(value))
    integers_.push_back(*integer);
  else if (value.is_bool())
    has_[value.as_bool()] = true;
  else
    return false;
  texts_.push_back(value.to_text());
  return true;
}

void value_set::seal() {
  std::sort(strings_.begin(), strings_.end());
  std::sort(integers_.begin(), integers_.end());
}

bool value_set::contains(const json_value& value) const {
  if (value.is_string()) return std::binary_search(strings_.begin(), strings_.end(), value.as_string(), std::less<>{});
  if (const auto integer = whole_floats_ ? json_integer::read_whole(value) : json_integer::read(value))
    return std::binary_search(integers_.begin(), integers_.end(), *integer);
  return value.is_bool() && has_[value.as_bool()];
}

namespace {

/// Calls `visit` with the position of each of the test's words that matches the token, until it returns true.
template <class Visit>
bool any_matching_word(const has_words& test, std::string_view token, Visit visit) {
  auto at = test.words.begin();
  for (auto size = test.tokens.matches_prefixes() ? 1 : token.size(); size <= token.size();) {
    const auto start = token.substr(0, size);
    at = std::lower_bound(at, test.words.end(), start);
    if (at == test.words.end() || !at->starts_with(start)) return false;
    // No shorter prefix of the token is listed than the one it shares with this word: that would sort before it.
    const auto shared = static_cast<std::size_t>(std::ranges::mismatch(token, *at).in1 - token.begin());
    if (shared == at->size() && visit(static_cast<std::size_t>(at - test.words.begin()))) return true;
    size = shared + 1;
  }
  return false;
}

}  // namespace

bool has_words::progress::add(const std::vector<std::string>& found) {
  const auto completes = [this](std::size_t word) {
    if (seen_[word]) return false;
    seen_[word] = true;
    return --missing_ == 0;
  };
  return std::ranges::any_of(found, [&](const auto& token) { return any_matching_word(test_, token, completes); });
}

bool has_words::holds(const json_value& value) const { return value.is_string() && holds_for(tokens(value.as_string())); }

bool has_words::holds_for(const std::vector<std::string>& found) const {
  if (words.empty() && how != mode::except) return false;
  if (how == mode::every) {
    // Most strings lack the first word, which is cheaper to find out than to track them all.
    if (!tokens.matches_prefixes() && std::ranges::find(found, words.front()) == found.end()) return false;
    return progress(*this).add(found);
  }
  if (how == mode::phrase) {
    const auto* incomplete = tokens.matches_prefixes() ? &words.back() : nullptr;
    const auto same = [&](const std::string& token, const std::string& word) { return &word == incomplete ? token.starts_with(word) : token == word; };
    return std::search(found.begin(), found.end(), words.begin(), words.end(), same) != found.end();
  }
  const auto listed = [this](const std::string& token) { return any_matching_word(*this, token, [](std::size_t) { return true; }); };
  return how == mode::any ? std::ranges::any_of(found, listed) : !std::ranges::all_of(found, listed);
}

bool has_substring::holds(const json_value& value) const {
  if (!value.is_string()) return false;
  const auto stored = value.as_string();
  // Unlike string_view::find, memmem is not quadratic on repetitive text.
  return std::ranges::any_of(any_of, [&](const std::string& part) { return memmem(stored.data(), stored.size(), part.data(), part.size()) != nullptr; });
}

bool has_text::holds(const json_value& value) const {
  if (!value.is_string()) return false;
  const auto stored = value.as_string();
  switch (how) {
    case mode::exact: return stored == text;
    case mode::prefix: return stored.starts_with(text);
    case mode::suffix: return stored.ends_with(text);
    case mode::contains: return stored.find(text) != stored.npos;
  }
  return false;
}

long double exact_number(const json_value& value) {
  if (std::int64_t v = 0; value.is_integer() && value.get_int64(v)) return static_cast<long double>(v);
  if (std::uint64_t v = 0; value.is_integer() && value.get_uint64(v)) return static_cast<long double>(v);
  return value.as_double();
}

bool in_number_range::holds(const json_value& value) const {
  return value.is_number() && range.hold(exact_number(value)) && (!only_whole || json_integer::read_whole(value));
}

bool in_time_range::holds(const json_value& value) const {
  if (!value.is_string()) return false;
  const auto at = parse_instant(value.as_string());
  return at && range.hold(*at);
}

}  // namespace waggle
