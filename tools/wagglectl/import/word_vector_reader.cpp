#include "tools/wagglectl/import/word_vector_reader.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <vector>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
/// Removes the last word of `line`, which is trimmed, and gives it.
std::string_view take_last_word(std::string_view& line) {
  const auto start = line.find_last_of(" \t") + 1;
  const auto word = line.substr(start);
  line = trimmed(line.substr(0, start));
  return word;
}

bool is_fraction(std::string_view word) { return word.find('.') != word.npos && parse_component(word).has_value(); }

std::optional<std::uint64_t> as_count(std::string_view word) {
  std::uint64_t count = 0;
  const auto [end, error] = std::from_chars(word.begin(), word.end(), count);
  return error == std::errc{} && end == word.end() ? std::optional(count) : std::nullopt;
}

struct sampled_line {
  std::string_view word;    ///< what stands before the numbers; at least the first word
  std::size_t numbers = 0;  ///< behind it
  bool fractional = false;
};

sampled_line sample_line(std::string_view text) {
  sampled_line line{text};
  // Tabs between the numbers make a table, whose columns need names.
  if (std::ranges::count(text, '\t') > 1) return line;
  for (;;) {
    const auto last = take_last_word(text);
    if (text.empty() || !parse_component(last)) return line;
    line = {text, line.numbers + 1, line.fractional || last.find_first_of(".,") != last.npos};
  }
}

struct vector_text {
  std::optional<std::uint64_t> promised;
  std::size_t components = 0;
  bool has_words = true;
  std::size_t lines = 0;
  std::size_t fitting = 0;
  bool fractional = false;
  bool delimited = true;  ///< each word has a separator in it, as the first cells of a table would
};

vector_text sample_vector_text(std::string_view text, bool whole) {
  constexpr std::size_t lines_max = 100;
  if (!whole) text = text.substr(0, text.rfind('\n') + 1);
  std::vector<sampled_line> lines;
  std::map<std::size_t, std::size_t> by_numbers;
  const auto first_line = trimmed(text.substr(0, text.find('\n')));
  while (!text.empty() && lines.size() < lines_max) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (!trimmed(line).empty()) ++by_numbers[lines.emplace_back(sample_line(trimmed(line))).numbers];
  }
  vector_text out;
  std::size_t most = 0;
  for (const auto& [numbers, count] : by_numbers)
    if (numbers > 0 && count >= most) {
      most = count;
      out.components = numbers;
    }
  auto counts = first_line;
  if (as_count(take_last_word(counts)) == out.components && out.components > 1) out.promised = as_count(counts);
  if (out.promised) lines.erase(lines.begin());
  bool only_numbers = true;
  bool begins_with_fraction = false;
  for (const auto& line : lines) {
    if (line.numbers != out.components) continue;
    ++out.fitting;
    // A header such as `id 0 1 2` has no fraction.
    out.fractional = out.fitting == 1 ? line.fractional || out.promised : out.fractional;
    out.delimited = out.delimited && line.word.size() > 1 && line.word.find_first_of(",;|") != line.word.npos;
    only_numbers = only_numbers && parse_component(line.word);
    begins_with_fraction = begins_with_fraction || is_fraction(line.word);
  }
  out.lines = lines.size();
  out.has_words = out.promised || !only_numbers || !begins_with_fraction;
  if (!out.has_words) ++out.components;
  return out;
}
}  // namespace

vector_lines count_vector_lines(std::string_view head, bool whole) {
  constexpr std::size_t telling_dimension = 16;
  const auto text = sample_vector_text(head, whole);
  if (text.fitting == 0 || !text.fractional || text.delimited) return vector_lines::few;
  const bool telling = text.promised || text.components >= telling_dimension;
  if (text.fitting == text.lines && (telling || (text.lines > 1 && text.components > 2))) return vector_lines::all;
  return telling && 2 * text.fitting >= text.lines ? vector_lines::most : vector_lines::few;
}

result<void> word_vector_reader::open() {
  bool whole = false;
  const auto sample = peek_sample(whole);
  if (!sample) return sample.error();
  const auto text = sample_vector_text(without_bom(*sample), whole);
  if (text.fitting == 0)
    return failure(ec::parse_error,
                   "No line of the source is a word and its numbers, separated by spaces; see --format");
  components_ = text.components;
  has_words_ = text.has_words;
  promised_ = text.promised;
  layout_.counts_lines = true;
  layout_.vector = "the numbers of each line";
  if (has_words_) layout_.id = layout_.text = "the word";
  in_.consume(sample->size() - without_bom(*sample).size());
  if (!promised_) return {};
  ++consumed_;
  const auto header = in_.read_line(line_, 0);
  return header ? result<void>() : header.error();
}

read_event word_vector_reader::read(import_record& out) {
  for (;;) {
    const auto status = in_.read_line(line_, record_bytes_max);
    if (status && *status == buffered_input::line_status::end) break;
    position_ = ++consumed_;
    if (!status) return fail(status.error().message);
    if (*status == buffered_input::line_status::too_long) return reject("it is over " + format_bytes(record_bytes_max));
    if (!trimmed(line_).empty()) return convert(out);
  }
  if (promised_ && consumed_ - 1 < *promised_)
    warn("the file ends here, but its first line promises " + std::to_string(*promised_) + " words");
  return read_event::end;
}

read_event word_vector_reader::convert(import_record& out) {
  const auto misfit = [this] {
    return reject(std::string("it is not ") + (has_words_ ? "a word and " : "") + std::to_string(components_) +
                  " numbers");
  };
  // From the end, because a few of GloVe's words have spaces.
  auto rest = trimmed(line_);
  out.vector.resize(components_);
  for (std::size_t i = components_; i-- > 0;) {
    const auto component = parse_component(take_last_word(rest));
    if (!component) return misfit();
    out.vector[i] = *component;
  }
  if (!has_words_) return rest.empty() ? read_event::record : misfit();
  auto before = rest;
  const auto last = take_last_word(before);
  if (rest.empty() || (!before.empty() && is_fraction(last))) return misfit();
  out.id = out.text = rest;
  out.has_text = true;
  return read_event::record;
}

}  // namespace waggle::ctl
