#include "config/raw_tree.hpp"

#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/mark.h>
#include <yaml-cpp/parser.h>

#include <algorithm>
#include <sstream>

namespace waggle {
namespace {
constexpr std::size_t depth_max = 32;

/// A carriage return alone ends a line (YAML 1.2, section 5.4), but not for yaml-cpp: a comment would swallow the rest of the file.
std::string with_line_feeds(std::string text) {
  // As in section 5.2, the first character tells UTF-8 from UTF-16 and UTF-32: it is ASCII or a byte order mark.
  const auto zero = [&text](std::size_t at) { return at < text.size() && text[at] == '\0'; };
  const bool big_endian = zero(0) || text.starts_with("\xFE\xFF");
  const bool wide = big_endian || zero(1) || text.starts_with("\xFF\xFE");
  const std::size_t width = (zero(0) && zero(1)) || (zero(2) && zero(3)) ? 4 : wide ? 2 : 1;
  const std::string padding(width - 1, '\0');
  const auto cr = big_endian ? padding + '\r' : '\r' + padding, lf = big_endian ? padding + '\n' : '\n' + padding;
  for (std::size_t at = 0; at + width <= text.size(); at += width)
    if (text.compare(at, width, cr) == 0 && text.compare(at + width, width, lf) != 0) text.replace(at, width, lf);
  return text;
}

constexpr std::string_view no_break_space = "\xC2\xA0";
constexpr std::string_view no_break_advice = "a no-break space (U+00A0) stands where YAML needs a space; replace it";

/// Where text that was copied from a web page has one: in the indentation, or behind the colon or the dash.
bool has_no_break_gap(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" -"), line.size()));
  if (line.starts_with(no_break_space)) return true;
  const auto colon = line.find_first_of(":#'\"");
  return colon != line.npos && line[colon] == ':' && line.substr(colon + 1).starts_with(no_break_space);
}

/// yaml-cpp reports an invisible character by what it breaks, which can be some lines later. Names the last one up to there.
void name_invisible_cause(const std::string& text, config_problem& problem) {
  std::istringstream lines(with_line_feeds(text));
  const int last = problem.line;
  std::string line;
  for (int number = 1; number <= last && std::getline(lines, line); ++number) {
    const auto content = line.find_first_not_of(" \t\r");
    if (content == line.npos || line[content] == '#') continue;
    const bool tab = line.find('\t') < content;
    if (!tab && !has_no_break_gap(line)) continue;
    problem.line = number;
    problem.message = "not valid YAML: " + std::string(tab ? "the line is indented with a tab; use spaces" : no_break_advice);
  }
}

/// Builds the tree from events. yaml-cpp's own nodes would merge duplicate keys and lose the lines of keys.
class tree_builder final : public YAML::EventHandler {
 public:
  tree_builder(std::string_view file, std::vector<config_problem>& problems) : file_(file), problems_(problems) {}
  raw_value take() { return std::move(root_); }

  void OnDocumentStart(const YAML::Mark&) override {}
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    raw_value v;
    v.line = mark.line + 1;
    refuse_anchor(mark, anchor);
    place(std::move(v));
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t) override {
    complain(mark, "aliases (*name) are not supported");
    raw_value v;
    v.line = mark.line + 1;
    place(std::move(v));
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& text) override {
    refuse_anchor(mark, anchor);
    if (tag != "?" && tag != "!" && !tag.empty()) complain(mark, "tags (" + tag + ") are not supported");
    if (tag == "?" && begins_line(mark) && has_no_break_gap(text)) complain(mark, std::string(no_break_advice));
    raw_value v;
    v.kind = raw_value::shape::scalar;
    v.text = text;
    v.quoted = tag == "!";
    v.line = mark.line + 1;
    place(std::move(v));
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                       YAML::EmitterStyle::value) override {
    refuse_anchor(mark, anchor);
    open(mark, raw_value::shape::sequence);
  }
  void OnSequenceEnd() override { close(); }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t anchor,
                  YAML::EmitterStyle::value) override {
    refuse_anchor(mark, anchor);
    open(mark, raw_value::shape::map);
  }
  void OnMapEnd() override { close(); }

 private:
  struct level {
    raw_value value;
    raw_value key;
    bool has_key = false;
  };

  void complain(const YAML::Mark& mark, std::string message) {
    problems_.push_back({std::string(file_), mark.line + 1, "", std::move(message)});
  }
  /// Whether a scalar stands where a key does, or where one was probably meant.
  bool begins_line(const YAML::Mark& mark) const {
    if (stack_.empty()) return true;
    const auto& top = stack_.back();
    return top.value.kind == raw_value::shape::map && (!top.has_key || top.key.line <= mark.line);
  }
  void refuse_anchor(const YAML::Mark& mark, YAML::anchor_t anchor) {
    if (anchor != 0) complain(mark, "anchors (&name) are not supported");
  }
  void open(const YAML::Mark& mark, raw_value::shape kind) {
    if (stack_.size() == depth_max) throw YAML::ParserException(mark, "nested too deeply");
    level next;
    next.value.kind = kind;
    next.value.line = mark.line + 1;
    stack_.push_back(std::move(next));
  }
  void close() {
    raw_value done = std::move(stack_.back().value);
    stack_.pop_back();
    place(std::move(done));
  }
  void place(raw_value v) {
    if (stack_.empty()) {
      root_ = std::move(v);
      return;
    }
    auto& top = stack_.back();
    if (top.value.kind == raw_value::shape::sequence) {
      top.value.items.push_back(std::move(v));
    } else if (!top.has_key) {
      if (v.kind != raw_value::shape::scalar)
        problems_.push_back({std::string(file_), v.line, "", "a key must be a plain word"});
      top.key = std::move(v);
      top.has_key = true;
    } else {
      top.value.members.emplace_back(std::move(top.key), std::move(v));
      top.has_key = false;
    }
  }

  std::string_view file_;
  std::vector<config_problem>& problems_;
  raw_value root_;
  std::vector<level> stack_;
};
}  // namespace

raw_value parse_yaml(const std::string& text, std::string_view file, std::vector<config_problem>& problems) {
  tree_builder builder(file, problems);
  try {
    std::istringstream in(with_line_feeds(text));
    YAML::Parser parser(in);
    if (!parser.HandleNextDocument(builder)) return {};
    auto root = builder.take();
    tree_builder second(file, problems);
    if (parser.HandleNextDocument(second))
      problems.push_back({std::string(file), second.take().line, "", "a configuration is one document"});
    return root;
  } catch (const YAML::Exception& e) {
    problems.push_back({std::string(file), e.mark.line + 1, "", "not valid YAML: " + e.msg});
    if (e.msg == YAML::ErrorMsg::MAP_VALUE || e.msg == YAML::ErrorMsg::END_OF_MAP || e.msg == YAML::ErrorMsg::TAB_IN_INDENTATION)
      name_invisible_cause(text, problems.back());
  } catch (const std::exception& e) {
    problems.push_back({std::string(file), 0, "", std::string("not valid YAML: ") + e.what()});
  }
  return {};
}

}  // namespace waggle
