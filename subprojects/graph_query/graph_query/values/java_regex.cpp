#include "graph_query/values/java_regex.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>
#include <vector>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {
namespace {

constexpr auto java_properties = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"Lower", "[:lower:]"}, {"Upper", "[:upper:]"},       {"ASCII", "[:ascii:]"},    {"Alpha", "[:alpha:]"},
    {"Digit", "[:digit:]"}, {"Alnum", "[:alnum:]"},       {"Punct", "[:punct:]"},    {"Graph", "[:graph:]"},
    {"Print", "[:print:]"}, {"Blank", "[:blank:]"},       {"Cntrl", "[:cntrl:]"},    {"XDigit", "[:xdigit:]"},
    {"Space", "[:space:]"}, {"javaLowerCase", "Ll"},      {"javaUpperCase", "Lu"},   {"javaLetter", "L"},
    {"javaDigit", "Nd"},    {"javaLetterOrDigit", "Xan"}, {"javaWhitespace", "Xsp"}, {"IsLetter", "L"},
    {"IsDigit", "Nd"},      {"IsPunctuation", "P"},
});

class regex_translator {
 public:
  explicit regex_translator(std::string_view pattern) : rest_(pattern) {}

  std::string translate() {
    std::string out;
    while (!rest_.empty()) {
      if (rest_[0] == '\\') {
        out += escape(false);
      } else if (rest_.starts_with("(?")) {
        out += group_opening();
      } else if (rest_[0] == '[') {
        out += class_in_either_syntax();
      } else {
        out += take(1);
      }
    }
    return unicode_classes_ ? "(*UCP)" + out : out;
  }

 private:
  std::string_view take(std::size_t count) {
    budget::spend();
    const auto taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  std::string_view take_through(std::string_view end) {
    const auto at = rest_.find(end);
    return take(at == std::string_view::npos ? at : at + end.size());
  }

  std::string group_opening() {
    if (rest_.starts_with("(?#")) return std::string(take_through(")"));
    std::string out(take(2));
    const auto length = rest_.find_first_not_of("idmsuxU-");
    if (length == std::string_view::npos || (rest_[length] != ')' && rest_[length] != ':')) return out;
    bool is_off = false;
    for (const char flag : take(length)) {
      is_off = is_off || flag == '-';
      unicode_classes_ = unicode_classes_ || (flag == 'U' && !is_off);
      // PCRE2 always folds the case of all Unicode, and ends lines as with d.
      if (flag != 'u' && flag != 'U' && flag != 'd') out += flag;
    }
    return out;
  }

  std::string escape(bool in_class) {
    constexpr std::size_t unicode_length = 6;
    if (rest_.starts_with("\\Q")) return std::string(take_through("\\E"));
    if (rest_.starts_with("\\u") && rest_.size() >= unicode_length)
      return "\\x{" + std::string(take(unicode_length).substr(2)) + "}";
    if (!rest_.starts_with("\\p{") && !rest_.starts_with("\\P{")) return std::string(take(2));
    const auto written = take_through("}");
    if (!written.ends_with('}')) return std::string(written);
    auto name = written.substr(3, written.size() - 4);
    const auto* known = std::ranges::find(java_properties, name, [](const auto& entry) { return entry.first; });
    if (known != java_properties.end()) {
      name = known->second;
    } else if (name.starts_with("Is")) {
      name.remove_prefix(2);
    }
    if (!name.starts_with("[:")) return std::string(written.substr(0, 3)).append(name) + "}";
    const auto posix = (written[1] == 'P' ? "[:^" : "[:") + std::string(name.substr(2));
    return in_class ? posix : "[" + posix + "]";
  }

  /// In `[[]` the inner bracket opens nothing, which only PCRE2 allows.
  std::string class_in_either_syntax() {
    const auto start = rest_;
    if (auto nested = character_class(0)) return std::move(*nested);
    rest_ = start;
    std::string out(take(rest_.starts_with("[^") ? 3 : 2));
    while (!rest_.empty() && rest_[0] != ']') out += take(rest_[0] == '\\' ? 2 : 1);
    return out;
  }

  /// Something that matches one character. Empty if the class is never closed.
  std::optional<std::string> character_class(std::size_t depth) {
    constexpr std::size_t depth_max = 16;
    const bool negated = take(rest_.starts_with("[^") ? 2 : 1).size() == 2;
    std::string members(rest_.starts_with(']') ? take(1) : "");
    std::string alternatives;
    std::string required;
    const auto take_union = [&] {
      if (members.starts_with('^')) members.insert(0, "\\");
      const auto own = members.empty() ? "" : "|[" + std::exchange(members, {}) + "]";
      return "(?:(?!)" + own + std::exchange(alternatives, {}) + ")";
    };
    while (!rest_.starts_with(']')) {
      if (rest_.empty() || depth == depth_max) return std::nullopt;
      if (rest_[0] == '\\') {
        members += escape(true);
      } else if (rest_.starts_with("[:") && rest_.find(":]") == rest_.find(']') - 1) {
        members += take_through(":]");
      } else if (rest_[0] == '[') {
        const auto inner = character_class(depth + 1);
        if (!inner) return std::nullopt;
        alternatives += "|" + *inner;
      } else if (rest_.starts_with("&&") && !rest_.starts_with("&&]") && !(members.empty() && alternatives.empty())) {
        take(2);
        required += "(?=" + take_union() + ")";
      } else {
        members += take(1);
      }
    }
    take(1);
    if (required.empty() && alternatives.empty()) return (negated ? "[^" : "[") + members + "]";
    const auto matched = "(?:" + required + take_union() + ")";
    return negated ? "(?:(?!" + matched + ")[\\s\\S])" : matched;
  }

  std::string_view rest_;
  bool unicode_classes_ = false;
};

}  // namespace

std::string java_to_pcre(std::string_view pattern) { return regex_translator(pattern).translate(); }

}  // namespace waggle::graph_query
