#include "storage/text/analysis_settings.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text_out.hpp"
#include "storage/text/stopwords.hpp"
#include "storage/text/text_fields.hpp"

namespace waggle {
namespace {

constexpr std::array<std::string_view, 3> tokenizer_names{"basic", "standard", "code"};
constexpr std::size_t stop_words_max = 1000, stop_word_bytes_max = 64;

failure invalid_setting(std::string_view name, std::string_view reason) {
  return failure::validation("text_analysis." + std::string(name), reason);
}

std::string_view setting_text(const json_value& value, std::string_view otherwise) {
  if (value.missing()) return otherwise;
  return value.is_string() ? value.as_string() : "";
}

result<void> add_listed_stop_words(const text_analysis& analysis, function_ref<void(std::string_view)> add) {
  const auto lists = stopword_lists();
  const auto found = std::ranges::find(lists, std::string_view(analysis.language), &stopword_list::language);
  if (found == lists.end())
    return invalid_setting("stop_words", "has no built-in list for " + analysis.language + "; give an array of words");
  scan_normalized_words(found->words, analysis, add);
  return {};
}

result<void> read_stop_words(const json_value& setting, text_analysis& analysis) {
  if (setting.missing() || (setting.is_bool() && !setting.as_bool())) return {};
  std::vector<std::string> words;
  auto add = [&words](std::string_view word) { words.emplace_back(word); };
  if (setting.is_bool()) {
    if (auto added = add_listed_stop_words(analysis, add); !added) return added;
  } else if (!setting.is_array() || setting.size() > stop_words_max) {
    return invalid_setting("stop_words", "must be true, false or an array of at most 1000 words");
  } else {
    for (const auto element : setting.as_array()) {
      const auto word = setting_text(json_value(element), "");
      const auto before = words.size();
      if (word.size() <= stop_word_bytes_max) scan_normalized_words(word, analysis, add);
      if (words.size() != before + 1)
        return invalid_setting("stop_words[" + std::to_string(before) + "]", "must be one word of at most 64 bytes");
    }
  }
  std::ranges::sort(words);
  analysis.stop_words = std::make_shared<const std::vector<std::string>>(std::move(words));
  return {};
}

result<void> read_text_fields(const json_value& setting, text_analysis& analysis) {
  if (setting.missing()) return {};
  auto invalid = invalid_setting("fields", R"(must give payload keys whole weights from 1 that add up to at most 32, )"
                                           R"(such as {"title": 3, "content": 1})");
  if (!setting.is_object()) return invalid;
  std::vector<text_field> fields;
  for (const auto member : setting.as_object()) {
    std::uint64_t weight = 0;
    if (!json_value(member.value).get_uint64(weight) || weight > UINT8_MAX) return invalid;
    fields.push_back({std::string(member.key), static_cast<std::uint8_t>(weight)});
  }
  std::ranges::sort(fields);
  if (!are_valid_text_fields(fields)) return invalid;
  if (fields != std::vector<text_field>{{"content", 1}})
    analysis.fields = std::make_shared<const std::vector<text_field>>(std::move(fields));
  return {};
}

}  // namespace

result<text_analysis> read_text_analysis(const json_value& settings) {
  if (!settings.is_object())
    return failure::validation("text_analysis", R"(must be an object, such as {"language": "german"})");
  constexpr std::array<std::string_view, 5> known{"language", "tokenizer", "accent_folding", "stop_words", "fields"};
  for (const auto member : settings.as_object())
    if (std::ranges::find(known, member.key) == known.end())
      return failure::validation("text_analysis",
                                 "takes only language, tokenizer, accent_folding, stop_words and fields");
  text_analysis analysis;
  analysis.language = setting_text(settings["language"], "english");
  if (std::ranges::count(text_languages(), analysis.language) == 0) {
    std::string reason = "must be one of";
    for (const auto& name : text_languages()) reason.append(" ").append(name).append(",");
    return invalid_setting("language", reason + " which suits any other language");
  }
  const auto tokenizer = std::ranges::find(tokenizer_names, setting_text(settings["tokenizer"], "standard"));
  if (tokenizer == tokenizer_names.end()) return invalid_setting("tokenizer", "must be standard, code or basic");
  analysis.tokenizer = static_cast<text_tokenizer>(tokenizer - tokenizer_names.begin());
  const auto folding = settings["accent_folding"];
  if (!folding.missing() && !folding.is_bool()) return invalid_setting("accent_folding", "must be true or false");
  analysis.accent_folding = folding.missing() || folding.as_bool();
  if (const auto read = read_stop_words(settings["stop_words"], analysis); !read) return read.error();
  if (const auto read = read_text_fields(settings["fields"], analysis); !read) return read.error();
  return analysis;
}

std::string complete_text_analysis(const json_value& settings) {
  const bool given = !settings.missing();
  const auto folding = settings["accent_folding"], stop_words = settings["stop_words"];
  std::string out;
  json_writer w(out);
  w.begin_object().member("language", setting_text(settings["language"], "english"));
  w.member("tokenizer", setting_text(settings["tokenizer"], given ? "standard" : "basic"));
  w.member("accent_folding", folding.is_bool() ? folding.as_bool() : given);
  w.member_raw("stop_words", stop_words.missing() ? "false" : stop_words.to_text());
  if (const auto fields = settings["fields"]; !fields.missing()) w.member_raw("fields", fields.to_text());
  w.end_object();
  return out;
}

}  // namespace waggle
