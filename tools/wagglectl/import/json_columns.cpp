#include "tools/wagglectl/import/json_columns.hpp"

#include <algorithm>

#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/json_scanner.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t json_columns_max = 256;

/// The name of the member that a column gives each record. A name that an option has stays.
std::string member_name(std::string_view column, const reader_options& options) {
  constexpr std::pair<std::string_view, std::string_view> singulars[] = {
      {"ids", "id"},         {"documents", "text"},     {"texts", "text"},       {"embeddings", "embedding"},
      {"vectors", "vector"}, {"metadatas", "metadata"}, {"payloads", "payload"}, {"uris", "uri"}};
  const bool given = column == options.id_field || column == options.text_field || column == options.vector_field;
  for (const auto& [plural, singular] : singulars)
    if (!given && lower_ascii(column) == plural) return std::string(singular);
  return std::string(column);
}

bool is_vector_column(std::string_view name, const reader_options& options) {
  return ends_like_a_vector(name) || (!name.empty() && name == options.vector_field);
}

failure cut_off_table() { return {ec::parse_error, "The source ends before its object is closed"}; }

/// The byte that `in` stands at, behind blanks and commas.
result<char> next_byte(buffered_input& in) {
  const auto next = skip_json_gap(in);
  if (!next) return next.error();
  if (*next < 0) return cut_off_table();
  return static_cast<char>(*next);
}

/// `in` stands behind the list's bracket.
result<std::uint64_t> skip_list(buffered_input& in, std::string& scratch) {
  for (std::uint64_t length = 0;; ++length) {
    const auto next = next_byte(in);
    if (!next) return next.error();
    if (*next == ']') {
      in.consume(1);
      return length;
    }
    if (const auto read = read_json_value(in, scratch); !read) return cut_off_table();
  }
}
}  // namespace

bool looks_like_json_columns(std::string_view sample, bool whole, const reader_options& options) {
  const auto object = sole_json_object(sample, whole);
  if (!object) return false;
  bool has_ids = false, ends_in_ids = false, has_single_value = false;
  bool has_column = false;         // that no record would have
  bool has_likely_column = false;  // that is one beside ids
  for (const auto& member : scan_json_members(sample, *object)) {
    const std::string name = member_name(member.name, options);
    const bool is_id = name == options.id_field || lower_ascii(name) == "id";
    const bool is_text = name == options.text_field || names_a_text(name);
    const char first = json_content_at(sample, member.at);
    const char item = first == '[' ? json_content_at(sample, member.at + 1) : '\0';
    const bool is_number = item == '-' || (item >= '0' && item <= '9');
    // One id, one text or one vector makes the object a record.
    if ((is_id || is_text) && first != '[' && first != 'n') return false;
    if (is_number && (is_vector_column(name, options) || name == "data" || name == "values")) return false;
    has_ids = has_ids || (is_id && first == '[');
    ends_in_ids = !whole && is_id && first == '[';
    has_single_value = has_single_value || (first != '[' && first != 'n');
    has_column =
        has_column || (name == options.text_field && item == '"') || (is_vector_column(name, options) && item == '[');
    has_likely_column = has_likely_column || ((is_text || is_vector_column(name, options)) && item == '"') ||
                        member.name == "metadatas";
  }
  return has_ids ? has_column || has_likely_column || ends_in_ids : has_column && !has_single_value;
}

result<std::vector<json_columns::column>> json_columns::find_columns(buffered_input& in) {
  const auto head = in.peek(3);
  if (!head) return head.error();
  in.consume(head->size() - without_bom(*head).size());
  if (const auto brace = next_byte(in); !brace) return brace.error();
  in.consume(1);
  std::vector<column> columns;
  for (auto next = next_byte(in); !next || *next != '}'; next = next_byte(in)) {
    if (!next) return next.error();
    const auto name = read_json_key(in);
    if (!name) return failure(ec::parse_error, "The source is damaged: " + name.error().message);
    if (columns.size() + left_out_.size() == json_columns_max)
      return failure(ec::validation_error, "The source is one object with more than " +
                                               std::to_string(json_columns_max) +
                                               " members; write one object for each record");
    if (next = next_byte(in); !next) return next.error();
    if (*next != '[') {
      if (const auto read = read_json_value(in, value_); !read) return cut_off_table();
      if (trimmed(value_) != "null") left_out_.push_back(*name);
      continue;
    }
    in.consume(1);
    const std::uint64_t offset = in.offset();
    const auto length = skip_list(in, value_);
    if (!length) return length.error();
    // Chroma lists there which columns it was asked for.
    if (*name != "included") columns.push_back({*name, offset, *length});
  }
  in.consume(1);
  const auto rest = skip_json_gap(in);
  if (!rest) return rest.error();
  if (*rest >= 0)
    return failure(ec::parse_error, "More text follows the object with the columns; give each object a file");
  return columns;
}

result<void> json_columns::drop_other_lists(std::vector<column>& columns, const reader_options& options) {
  const column* first = nullptr;
  for (const auto& one : columns) {
    const std::string name = member_name(one.name, options);
    if (one.length == 0 || (!names_a_role(name, options) && !is_vector_column(name, options))) continue;
    if (first == nullptr) first = &one;
    if (one.length != first->length)
      return failure(ec::validation_error, "The columns differ in length: " + in_quotes(first->name) + " has " +
                                               std::to_string(first->length) + " values, and " + in_quotes(one.name) +
                                               " has " + std::to_string(one.length) + "; export them again");
  }
  rows_ = first == nullptr ? 0 : first->length;
  for (const auto& one : columns)
    if (one.length != rows_ && one.length != 0) left_out_.push_back(one.name);
  std::erase_if(columns, [this](const column& one) { return one.length != rows_; });
  if (!left_out_.empty()) notes_.push_back("left out, for they have no value for each record: " + name_list(left_out_));
  return {};
}

result<void> json_columns::open(const reader_options& options) {
  auto source = options.reopen();
  if (!source) return source.error();
  buffered_input in(**source);
  auto columns = find_columns(in);
  if (!columns) return columns.error();
  if (auto dropped = drop_other_lists(*columns, options); !dropped) return dropped;
  std::vector<std::string> names;
  names.reserve(columns->size());
  for (const auto& one : *columns) names.push_back(one.name);
  std::string renamed;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const column& one = (*columns)[i];
    if (std::string name = member_name(one.name, options); std::ranges::count(names, name) == 0) {
      renamed += (renamed.empty() ? "" : ", ") + in_quotes(one.name) + " as " + in_quotes(name);
      names[i] = std::move(name);
    }
    auto again = options.reopen();
    if (!again) return again.error();
    // The name is still escaped as in the source.
    auto& place = cursors_.emplace_back("\"" + names[i] + "\":", std::move(*again));
    if (const auto there = place.in.skip_to(one.offset); !there) return there.error();
  }
  if (!renamed.empty()) notes_.insert(notes_.begin(), "each record has its value of " + renamed);
  return {};
}

result<void> json_columns::next_row() {
  row_ = "{";
  row_given_ = 0;
  for (auto& place : cursors_) {
    if (const auto next = next_byte(place.in); !next) return next.error();
    const auto fits = read_json_value(place.in, value_);
    if (!fits) return fits.error();
    if (*fits && trimmed(value_) == "null") continue;
    // A line of this length is rejected, as is a value that is too long.
    if (!*fits) row_.resize(record_bytes_max + 1, ' ');
    if (row_.size() > record_bytes_max) continue;
    std::ranges::replace_if(value_, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    row_.append(row_.size() > 1 ? "," : "").append(place.key).append(value_);
  }
  row_ += "}\n";
  ++rows_read_;
  return {};
}

result<std::size_t> json_columns::read(char* into, std::size_t capacity) {
  if (row_given_ == row_.size() && rows_read_ < rows_)
    if (auto made = next_row(); !made) return made.error();
  const std::size_t n = row_.copy(into, capacity, row_given_);
  row_given_ += n;
  return n;
}

}  // namespace waggle::ctl
