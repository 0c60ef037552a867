#include "net/embedding/provider_error.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <vector>

#include "base/json.hpp"

namespace waggle {
namespace {
constexpr std::string_view error_vocabulary =
    " a access account allowed an and api are argument array at authentication authorization available bad balance"
    " batch be been billing body busy bytes can cannot characters check content context could credit credits"
    " current day deactivated denied deployment deprecated details dimension dimensions disabled do documents does"
    " empty encoding endpoint error exceed exceeded exceeds exhausted exist expected expired failed field filter"
    " first for forbidden format found gateway given got has have header however in incorrect input inputs"
    " insufficient internal invalid is it items json key large length less limit list load loaded loading long"
    " longer many max maximum memory method min minute missing model more most must no not of on or organization"
    " out output overloaded parameter payload payment per permission permitted plan please policy project provided"
    " pulling query quota rate reached reduce region request requested requests required resource retry revoked"
    " server service size string subscription support supported than the this timeout to token tokens too truncate"
    " try type unauthorized unavailable unknown unrecognized unsupported upstream valid validation value was with"
    " you your ";

/// Removes the first word from `text` and returns it in lower case; "" at the end.
std::string take_word(std::string_view& text) {
  const auto is_letter = [](unsigned char c) { return c >= 0x80 || c == '_' || std::isalnum(c) != 0; };
  const auto begin = std::ranges::find_if(text, is_letter), end = std::find_if_not(begin, text.end(), is_letter);
  std::string word(begin, end);
  for (auto& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  text = {end, text.end()};
  return word;
}

/// Also a code that is made of such words, as `insufficient_quota` is.
bool is_error_word(std::string word) {
  std::ranges::replace(word, '_', ' ');
  std::string_view rest = word;
  for (auto part = take_word(rest); !part.empty(); part = take_word(rest))
    if (error_vocabulary.find(" " + part + " ") == std::string_view::npos) return false;
  return true;
}

bool is_small_number(std::string_view word) {
  return word.size() <= 7 && word.find_first_not_of("0123456789") == std::string_view::npos;
}

std::string explanation_in(std::string_view body) {
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return std::string(body);
  const auto error = (*root)["error"];
  std::string text;
  for (const auto& part : {error["code"].is_string() ? error["code"] : error["type"], error["message"], error,
                           (*root)["message"], (*root)["detail"]})
    if (part.is_string()) text.append(part.as_string()).push_back(' ');
  return text;
}

class redacted_words {
 public:
  explicit redacted_words(std::string_view text) {
    constexpr std::size_t words_max = 60;
    bool follows_known = false;
    for (auto word = take_word(text); !word.empty() && words_.size() < words_max; word = take_word(text)) {
      const bool known = is_error_word(word);
      shown_.push_back(known || (follows_known && is_small_number(word)));
      follows_known = known;
      places_.emplace(word, words_.size());
      words_.push_back(std::move(word));
    }
  }

  /// Hides two words in a row that `input` has too, its numbers, and an input of one word.
  void hide_quotes_of(std::string_view input) {
    std::string previous;
    for (auto word = take_word(input); !word.empty();) {
      auto next = take_word(input);
      for (auto [place, end] = places_.equal_range(word); place != end; ++place) {
        const auto i = place->second;
        if (is_small_number(word) || (previous.empty() && next.empty())) shown_[i] = false;
        if (i > 0 && words_[i - 1] == previous) shown_[i - 1] = shown_[i] = false;
      }
      previous = std::move(word);
      word = std::move(next);
    }
  }

  std::string text() const {
    std::string out;
    for (std::size_t i = 0; i < words_.size(); ++i)
      if (i == 0 || shown_[i] || shown_[i - 1]) out.append(i == 0 ? "" : " ").append(shown_[i] ? words_[i] : "***");
    return out;
  }

 private:
  std::vector<std::string> words_;
  std::vector<bool> shown_;
  std::multimap<std::string, std::size_t> places_;
};
}  // namespace

bool is_transient_refusal(int status, std::string_view body) {
  if (status != 429) return status == 408 || status == 409 || status == 425 || status >= 500;
  // An account without credit gets the same status as one that is too fast.
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return true;
  const auto lacks_credit = [](const json_value& v) { return v.is_string() && v.as_string() == "insufficient_quota"; };
  return !lacks_credit((*root)["error"]["code"]) && !lacks_credit((*root)["error"]["type"]);
}

failure as_permanent(failure why) {
  // The SDKs, released ones too, raise an error rather than wait for more than a minute.
  why.retry_after_seconds = 120;
  why.extra_members = R"("retryable":false)";
  return why;
}

std::string loggable_reason(std::string_view body, std::string_view api_key, std::string_view query,
                            std::span<const std::string> texts) {
  constexpr std::size_t read_bytes_max = 1024;
  redacted_words words(explanation_in(body).substr(0, read_bytes_max));
  words.hide_quotes_of(api_key);
  words.hide_quotes_of(query);
  for (const auto& text : texts) words.hide_quotes_of(text);
  return words.text();
}

}  // namespace waggle
