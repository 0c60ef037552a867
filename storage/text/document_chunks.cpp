#include "storage/text/document_chunks.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>
#include <unordered_map>

#include "base/work_limit.hpp"
#include "storage/text/heading_text.hpp"
#include "storage/text/token_estimate.hpp"

namespace waggle {
namespace {

constexpr std::string_view heading_separator = " > ", heading_end = "\n\n";

bool is_white(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

std::size_t skip_white(std::string_view text, std::size_t at) {
  return std::min(text.find_first_not_of(white_space, at), text.size());
}

/// Where a chunk ends whose last word ends at `at`. The next line's indentation belongs to the next chunk.
std::size_t end_behind(std::string_view section, std::size_t at) {
  const auto next = skip_white(section, at);
  const auto line_end = section.substr(at, next - at).find_last_of("\n\f");
  return next == section.size() || line_end == std::string_view::npos ? next : at + line_end + 1;
}

enum class boundary : std::uint8_t { word, line, sentence, paragraph };

/// Those that need no white space behind them.
bool ends_wide_sentence(std::string_view before) {
  constexpr std::array<std::string_view, 5> marks = {"\u3002", "\uFF01", "\uFF1F", "\uFF0E", "\uFF61"};
  return std::ranges::any_of(marks, [before](std::string_view mark) { return before.ends_with(mark); });
}

bool ends_sentence(std::string_view before, char next) {
  constexpr std::size_t closers_max = 3;
  for (std::size_t i = 0; i < closers_max && before.size() > 1; ++i)
    if (std::string_view("\"')]*_").find(before.back()) != std::string_view::npos) before.remove_suffix(1);
  const bool has_mark = before.ends_with('.') || before.ends_with('!') || before.ends_with('?') ||
                        before.ends_with("\u0964") || ends_wide_sentence(before);
  return has_mark && (next < 'a' || next > 'z');
}

/// Whether the last line of `before` is a row of a table. A longer one fits no chunk.
bool ends_in_row(std::string_view before) {
  constexpr std::size_t row_bytes_max = 2048;
  const auto near = before.substr(before.size() - std::min(before.size(), row_bytes_max));
  const auto* line_end = static_cast<const char*>(::memrchr(near.data(), '\n', near.size()));
  if (line_end == nullptr) return near.size() == before.size() && near.starts_with('|');
  return line_end[1] == '|';
}

/// What lies behind the text that ends at `at`, which is not 0; none inside a word or inside white space.
std::optional<boundary> boundary_at(std::string_view section, std::size_t at) {
  if (is_white(section[at - 1])) return std::nullopt;
  const auto before = section.substr(0, at);
  const auto next = skip_white(section, at);
  if (next == section.size()) return boundary::paragraph;
  if (next == at && !ends_wide_sentence(before)) return std::nullopt;
  const auto line_ends = std::ranges::count(section.substr(at, next - at), '\n');
  if (line_ends > 1) return boundary::paragraph;
  const bool is_sentence = next == at || ends_sentence(before, section[next]);
  if (!is_sentence && line_ends == 0) return boundary::word;
  // A row is a table's sentence, whatever its cells end with.
  if (ends_in_row(before)) return line_ends == 1 ? boundary::sentence : boundary::word;
  return is_sentence ? boundary::sentence : boundary::line;
}

/// The last boundary of the highest kind that fills a third of the window.
std::size_t best_boundary(std::string_view section, std::size_t body, std::size_t limit) {
  std::optional<boundary> best;
  auto chosen = limit;
  for (auto at = limit; at > body && best != boundary::paragraph; --at) {
    if (best && at - body < (limit - body) / 3) break;
    if (const auto kind = boundary_at(section, at); kind > best) {
      best = kind;
      chosen = at;
    }
  }
  return chosen;
}

/// Finds the chunks of the previous version in the new text.
class earlier_chunks {
 public:
  earlier_chunks(std::span<const std::string_view> contents, std::size_t key_bytes) : key_bytes_(key_bytes) {
    for (const auto content : contents) {
      const auto text = trim_space(content);
      if (text.size() >= key_bytes) by_beginning_.try_emplace(text.substr(0, key_bytes), texts_.size());
      texts_.push_back(text);
    }
  }

  /// The end of one that begins at `begin` and ends at a boundary after `body`, by `limit`. A short one counts only as
  /// the successor of the last, because it may occur by chance.
  std::optional<std::size_t> take(std::string_view section, std::size_t begin, std::size_t body, std::size_t limit) {
    for (const auto place : {next_, place_of(section, begin)}) {
      if (!stands_at(place, section, begin)) continue;
      const auto end = begin + texts_[place].size();
      if (end <= body || end > limit || (end < limit && !boundary_at(section, end))) continue;
      next_ = place + 1;
      return end;
    }
    return std::nullopt;
  }

  /// The first boundary in the window behind which one begins.
  std::optional<std::size_t> next_begin(std::string_view section, std::size_t body, std::size_t limit) const {
    if (by_beginning_.empty()) return std::nullopt;
    for (auto at = body + 1; at <= limit; ++at) {
      if (!boundary_at(section, at)) continue;
      if (const auto next = skip_white(section, at); stands_at(place_of(section, next), section, next)) return at;
    }
    return std::nullopt;
  }

  /// A chunk has taken the place of one.
  void skip() { ++next_; }

 private:
  std::size_t place_of(std::string_view section, std::size_t begin) const {
    const auto found = by_beginning_.find(section.substr(begin, key_bytes_));
    return found == by_beginning_.end() ? texts_.size() : found->second;
  }
  bool stands_at(std::size_t place, std::string_view section, std::size_t begin) const {
    return place < texts_.size() && section.substr(begin).starts_with(texts_[place]);
  }

  const std::size_t key_bytes_;
  std::vector<std::string_view> texts_;
  std::unordered_map<std::string_view, std::size_t> by_beginning_;
  std::size_t next_ = 0;
};

/// Follows the tables of a section, line by line.
class table_headers {
 public:
  table_headers(std::string_view section, std::size_t begin) : section_(section), next_(begin) {}

  /// The header row of the table in whose body `at` lies, if any. `at` must not decrease.
  std::string_view header_at(std::size_t at) {
    while (next_ <= at && next_ < section_.size()) {
      const auto end = std::min(section_.find('\n', next_), section_.size());
      const auto line = trim_space(section_.substr(next_, end - next_));
      if (!line.starts_with('|'))
        header_ = {};
      else if (header_.empty() && previous_.starts_with('|') && is_delimiter(line))
        header_ = previous_;
      previous_ = line;
      next_ = end + 1;
    }
    return header_;
  }

 private:
  static bool is_delimiter(std::string_view row) {
    return row.find_first_not_of("|-: \t") == std::string_view::npos && row.contains('-');
  }

  const std::string_view section_;
  std::size_t next_;
  std::string_view previous_, header_;
};

/// As much of `text` as fits into one of so many parts of a chunk.
std::string_view share_of(std::string_view text, chunk_limits limits, std::size_t parts) {
  return trim_space(text.substr(0, fitting_prefix(text, limits.tokens / parts, limits.bytes / parts)));
}

struct heading_path {
  std::string text;
  bool is_whole = true;
  std::string outermost = {};  ///< of those in `text`
};

/// The innermost headings that fit into a third of a chunk.
heading_path path_of(std::span<const std::string_view> headings, text_syntax syntax, chunk_limits limits) {
  heading_path path;
  for (auto heading = headings.rbegin(); heading != headings.rend(); ++heading) {
    auto title = syntax == text_syntax::markdown ? heading_text(*heading) : std::string(*heading);
    const auto longer = path.text.empty() ? title : title + std::string(heading_separator) + path.text;
    const auto fitting = share_of(longer, limits, 3);
    path.is_whole = fitting.size() == longer.size();
    if (path.is_whole || path.text.empty()) path.text = fitting;
    if (!path.is_whole) break;
    path.outermost = std::move(title);
  }
  return path;
}

class chunk_cutter {
 public:
  chunk_cutter(text_syntax syntax, chunk_limits limits, std::span<const std::string_view> earlier, document_names names)
      : syntax_(syntax), limits_(limits), earlier_(earlier, std::min(limits.bytes / 4, key_bytes_max)), names_(names) {}

  /// `section` is the document up to the end of `part`.
  void cut(std::string_view section, const document_section& part, std::vector<document_chunk>& chunks) {
    const auto path = path_of(part.headings, syntax_, limits_);
    const auto place = place_of(path);
    // A heading that the path lacks is read as a part of the text.
    auto body = path.is_whole ? part.body : part.text;
    table_headers tables(section, body);
    for (auto begin = part.begin; begin < section.size() && chunks.size() <= limits_.chunks;) {
      work_limit::check();
      body = skip_white(section, std::max(body, begin));
      auto context = place;
      if (const auto header = share_of(tables.header_at(body), limits_, 3); !header.empty())
        context.append(context.empty() ? "" : "\n").append(header);
      const auto end = end_of_chunk(section, begin, body, room_beside(context));
      chunks.push_back({section.substr(begin, end - begin), body - begin, path.text, std::move(context)});
      begin = end;
    }
  }

 private:
  static constexpr std::size_t key_bytes_max = 128;

  std::string place_of(const heading_path& path) const {
    constexpr std::size_t name_parts = 8;
    const auto title = names_.title == path.outermost ? std::string_view() : names_.title;
    std::string place;
    for (const auto part : {share_of(names_.file, limits_, name_parts), share_of(title, limits_, name_parts),
                            std::string_view(path.text)})
      if (!part.empty()) place.append(place.empty() ? "" : heading_separator).append(part);
    return place;
  }

  /// At least a quarter of the chunk, and one code point.
  chunk_limits room_beside(std::string_view context) const {
    if (context.empty()) return limits_;
    constexpr chunk_limits least{8, 5};
    const auto rest = [](std::size_t limit, std::size_t used, std::size_t floor) {
      return std::max({limit - std::min(limit, used), limit / 4, floor});
    };
    return {rest(limits_.bytes, context.size() + heading_end.size(), least.bytes),
            rest(limits_.tokens, estimate_tokens(context) + 1, least.tokens)};
  }

  std::size_t end_of_chunk(std::string_view section, std::size_t begin, std::size_t body, chunk_limits room) {
    const auto limit = body + fitting_prefix(section.substr(body), room.tokens, room.bytes);
    auto last = earlier_.take(section, skip_white(section, begin), body, limit);
    if (!last) {
      earlier_.skip();
      last = earlier_.next_begin(section, body, limit);
    }
    if (!last) last = skip_white(section, limit) == section.size() ? limit : best_boundary(section, body, limit);
    return end_behind(section, *last);
  }

  const text_syntax syntax_;
  const chunk_limits limits_;
  earlier_chunks earlier_;
  const document_names names_;
};

}  // namespace

std::string document_chunk::model_input() const {
  const auto text = trim_space(content.substr(std::min(body, content.size())));
  auto input = context.empty() ? heading : context;
  if (!input.empty() && !text.empty()) input.append(heading_end);
  return input.append(text);
}

std::vector<document_chunk> cut_document(std::string_view text, text_syntax syntax, chunk_limits limits,
                                         std::span<const std::string_view> earlier, document_names names) {
  // Beside its heading, a chunk has room for at least one code point.
  constexpr chunk_limits least{16, 8};
  limits = {std::max(limits.bytes, least.bytes), std::max(limits.tokens, least.tokens), limits.chunks};
  std::vector<document_chunk> chunks;
  if (trim_space(text).empty()) return chunks;
  chunk_cutter cutter(syntax, limits, earlier, names);
  const auto sections = sections_of(text, syntax);
  for (std::size_t i = 0; i < sections.size() && chunks.size() <= limits.chunks; ++i) {
    const auto end = i + 1 < sections.size() ? sections[i + 1].begin : text.size();
    cutter.cut(text.substr(0, end), sections[i], chunks);
  }
  return chunks;
}

}  // namespace waggle
