#include "storage/text/document_sections.hpp"

#include <algorithm>
#include <optional>
#include <string>

#include "base/work_limit.hpp"

namespace waggle {
namespace {

struct text_line {
  std::string_view text;  ///< without white space at its end
  std::size_t next = 0;
  bool ends_page = false;
};

text_line line_at(std::string_view document, std::size_t begin) {
  auto end = std::min(document.find_first_of("\n\r\f", begin), document.size());
  if (document.substr(end).starts_with("\r\n")) ++end;
  auto text = document.substr(begin, end - begin);
  text = text.substr(0, text.find_last_not_of(white_space) + 1);
  return {text, std::min(end + 1, document.size()), end < document.size() && document[end] == '\f'};
}

std::size_t run_of_first(std::string_view text) {
  return text.empty() ? 0 : std::min(text.find_first_not_of(text.front()), text.size());
}

bool is_adornment(std::string_view line) {
  return line.size() >= 3 && std::string_view("=-~^*\"#+").find(line.front()) != std::string_view::npos &&
         run_of_first(line) == line.size();
}

/// In AsciiDoc, such as `[source,sh]` above a block of code.
bool is_attribute_list(std::string_view line) { return line.starts_with('[') && line.find(']') == line.size() - 1; }

class section_finder {
 public:
  section_finder(std::string_view document, text_syntax syntax)
      : document_(document), is_markdown_(syntax == text_syntax::markdown) {}

  std::vector<document_section> run() {
    auto at = is_markdown_ ? front_matter_of(document_).end : 0;
    if (trim_space(document_.substr(at)).empty()) at = 0;
    sections_.push_back({0, at, at, {}});
    // The last one takes the rest, which bounds the memory for a text of nothing but headings.
    constexpr std::size_t sections_max = 100'000;
    while (at < document_.size() && sections_.size() < sections_max) at = take(at);
    return std::move(sections_);
  }

 private:
  struct heading {
    std::size_t level = 0;
    std::string_view title;
    text_line last;
  };

  /// Returns where the next line begins.
  std::size_t take(std::size_t begin) {
    auto line = line_at(document_, begin);
    const bool is_blank = line.text.empty();
    const auto found = is_blank || in_comment_ || !fence_.empty() ? std::nullopt : heading_at(line);
    if (!is_blank) {
      const bool is_subheading = found && !has_body_ && !open_.empty() && found->level > open_.back().level;
      if ((has_body_ || has_heading_) && (on_new_page_ || (found && !is_subheading))) begin_section(begin);
      on_new_page_ = false;
    }
    if (found) {
      enter(*found);
      line = found->last;
    } else if (!is_blank) {
      has_body_ = true;
      if (is_markdown_) follow_blocks(trim_space(line.text));
    }
    follows_attributes_ = is_attribute_list(line.text);
    follows_gap_ = is_blank || found || line.ends_page;
    on_new_page_ = on_new_page_ || line.ends_page;
    if (line.ends_page) fence_ = {};
    return line.next;
  }

  void begin_section(std::size_t begin) {
    work_limit::check();
    auto headings = sections_.back().headings;
    sections_.push_back({begin, begin, begin, std::move(headings)});
    has_body_ = has_heading_ = false;
  }

  void enter(const heading& found) {
    while (!open_.empty() && open_.back().level >= found.level) open_.pop_back();
    open_.push_back(found);
    auto& section = sections_.back();
    section.headings.clear();
    for (const auto& one : open_) section.headings.push_back(one.title);
    section.body = found.last.next;
    has_heading_ = true;
  }

  void follow_blocks(std::string_view line) {
    const auto marks = line.substr(0, run_of_first(line));
    if (!fence_.empty()) {
      if (line == marks && marks.starts_with(fence_)) fence_ = {};
    } else if (in_comment_ || line.starts_with("<!--")) {
      in_comment_ = line.find("-->") == line.npos;
    } else if (marks.starts_with("~~~") || (marks.starts_with("```") && line.find('`', marks.size()) == line.npos) ||
               (follows_attributes_ && line == marks && marks.starts_with("----"))) {
      fence_ = marks;
    }
  }

  std::optional<heading> heading_at(const text_line& line) {
    constexpr std::size_t title_bytes_max = 200;
    auto found = is_markdown_ ? marked_heading(line) : std::nullopt;
    if (!found && follows_gap_) found = underlined_heading(line);
    if (found && (found->title.empty() || found->title.size() > title_bytes_max)) found.reset();
    return found;
  }

  std::optional<heading> marked_heading(const text_line& line) const {
    constexpr std::size_t levels = 6;
    const auto text = line.text;
    const auto marks = run_of_first(text);
    const bool is_marked = text.front() == '#' || (text.front() == '=' && follows_gap_);
    if (!is_marked || marks > levels || marks == text.size() || (text[marks] != ' ' && text[marks] != '\t'))
      return std::nullopt;
    auto title = text.substr(marks);
    // Closing marks stand apart, unlike the one of "C#".
    if (const auto last = title.find_last_not_of(text.front()); title[last] == ' ') title = title.substr(0, last);
    return heading{marks, trim_space(title), line};
  }

  /// A style has the level of its first appearance, unless the text has only Markdown's two.
  std::optional<heading> underlined_heading(const text_line& first) {
    const bool is_overlined = is_adornment(first.text);
    if (is_markdown_ && is_attribute_list(first.text)) return std::nullopt;
    if (first.ends_page || (!is_overlined && first.text.front() <= ' ')) return std::nullopt;
    const auto title = is_overlined ? line_at(document_, first.next) : first;
    const auto under = line_at(document_, title.next);
    if (title.ends_page || !is_adornment(under.text) || is_adornment(title.text)) return std::nullopt;
    if (is_overlined && under.text != first.text) return std::nullopt;
    if (is_markdown_ && under.text.front() == '~') return std::nullopt;  // a fence
    const auto style = std::string(is_overlined ? 2 : 1, under.text.front());
    const auto known = static_cast<std::size_t>(std::ranges::find(styles_, style) - styles_.begin());
    if (known == styles_.size()) styles_.push_back(style);
    const auto is_setext = [](const std::string& one) { return one == "=" || one == "-"; };
    const auto above = is_markdown_ && std::ranges::all_of(styles_, is_setext) ? std::size_t{style == "-"} : known;
    return heading{above + 1, trim_space(title.text), under};
  }

  const std::string_view document_;
  const bool is_markdown_;
  std::vector<document_section> sections_;
  std::vector<heading> open_;
  std::vector<std::string> styles_;
  std::string_view fence_;                       ///< the marks that opened it
  bool has_body_ = false, has_heading_ = false;  ///< the last section
  bool follows_gap_ = true, on_new_page_ = false;
  bool follows_attributes_ = false, in_comment_ = false;
};

}  // namespace

std::string_view trim_space(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(white_space) + 1);
  return text.substr(std::min(text.find_first_not_of(white_space), text.size()));
}

front_matter front_matter_of(std::string_view document) {
  const auto fence = line_at(document.substr(0, front_matter_bytes_max), 0);
  const bool is_toml = fence.text == "+++";
  if (!is_toml && fence.text != "---") return {};
  // Otherwise the dashes are a rule above the text.
  bool has_member = is_toml;
  for (auto at = fence.next; at < std::min(front_matter_bytes_max, document.size());) {
    const auto line = line_at(document, at);
    if (has_member && (line.text == fence.text || (!is_toml && line.text == "...")))
      return {document.substr(fence.next, at - fence.next), line.next, is_toml};
    if (line.next > front_matter_bytes_max) break;
    if (!has_member && !line.text.starts_with('#')) {
      has_member = line.text.contains(':');
      if (!has_member) break;
    }
    at = line.next;
  }
  return {};
}

std::vector<document_section> sections_of(std::string_view document, text_syntax syntax) {
  return section_finder(document, syntax).run();
}

}  // namespace waggle
