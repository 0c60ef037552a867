#include "tools/wagglectl/import/vector_notations.hpp"

#include <algorithm>
#include <bit>
#include <cctype>
#include <charconv>
#include <cmath>
#include <limits>

#include "base/json.hpp"
#include "base/limits.hpp"
#include "base/packed_floats.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
failure bad_vector(std::string why) { return {ec::parse_error, std::move(why)}; }

std::string_view without_padding(std::string_view text) { return text.substr(0, text.find_last_not_of('=') + 1); }

/// Bytes of another type or order give exponents from all over the range. Models do leave a few components near zero.
bool has_usual_magnitudes(const std::vector<float>& vector) {
  float greatest = 0;
  std::size_t tiny = 0;
  for (const float component : vector) {
    if (!std::isfinite(component)) return false;
    greatest = std::max(greatest, std::abs(component));
    if (component != 0 && std::abs(component) < 1e-8F) ++tiny;
  }
  return greatest == 0 || (greatest >= 1e-3F && greatest <= 1e6F && 10 * tiny <= vector.size());
}

bool add_entry(std::string_view index_text, std::uint32_t first_index, double value, sparse_entries& out) {
  std::uint32_t index = 0;
  const auto [end, error] = std::from_chars(index_text.begin(), index_text.end(), index);
  if (error != std::errc{} || end != index_text.end() || index < first_index) return false;
  out.emplace_back(index - first_index, static_cast<float>(value));
  return true;
}

bool add_entry(const json_value& index, const json_value& value, sparse_entries& out) {
  const double number = index.is_number() ? index.as_double() : -1;
  if (!value.is_number() || number < 0 || number > std::numeric_limits<std::uint32_t>::max()) return false;
  out.emplace_back(static_cast<std::uint32_t>(number), static_cast<float>(value.as_double()));
  return number == std::trunc(number);
}

bool read_sparsevec(std::string_view text, sparse_entries& out) {
  if (!looks_like_sparsevec(text)) return false;
  text = trimmed(text);
  text = trimmed(text.substr(1, text.rfind('}') - 1));
  while (!text.empty()) {
    const auto entry = text.substr(0, text.find(','));
    const auto colon = entry.find(':');
    if (colon == entry.npos) return false;
    const auto value = parse_component(entry.substr(colon + 1));
    if (!value || !add_entry(trimmed(entry.substr(0, colon)), 1, *value, out)) return false;
    text.remove_prefix(std::min(entry.size() + 1, text.size()));
  }
  return true;
}

bool read_parallel_lists(const json_value& indices, const json_value& values, sparse_entries& out) {
  if (!values.is_array() || indices.size() != values.size()) return false;
  auto value = values.as_array().begin();
  for (const auto index : indices.as_array()) {
    if (!add_entry(json_value(index), json_value(*value), out)) return false;
    ++value;
  }
  return true;
}

bool read_index_map(const json_value& map, sparse_entries& out) {
  for (const auto member : map.as_object()) {
    const json_value value(member.value);
    // Parquet has a null for each index that only other rows have.
    if (value.is_null()) continue;
    if (!value.is_number() || !add_entry(member.key, 0, value.as_double(), out)) return false;
  }
  return true;
}

bool read_index_pairs(const json_value& pairs, sparse_entries& out) {
  for (const auto element : pairs.as_array()) {
    const json_value pair(element);
    if (!pair.is_array() || pair.size() != 2) return false;
    auto part = pair.as_array().begin();
    const json_value index(*part);
    if (!add_entry(index, json_value(*++part), out)) return false;
  }
  return true;
}
}  // namespace

bool looks_like_base64(std::string_view text) {
  constexpr std::size_t digits_min = 11;
  text = without_padding(trimmed(text));
  return text.size() >= digits_min &&
         std::ranges::all_of(text, [](unsigned char c) { return std::isalnum(c) != 0 || c == '+' || c == '/'; });
}

bool read_base64_floats(std::string_view text, std::vector<float>& out) {
  constexpr std::size_t telling_dimension = 8;
  if (!looks_like_base64(text) || !read_packed_floats("f32:" + std::string(without_padding(trimmed(text))), out))
    return false;
  if (has_usual_magnitudes(out)) return true;
  // Java writes big-endian floats. Too few of them could fit by chance.
  for (float& component : out)
    component = std::bit_cast<float>(__builtin_bswap32(std::bit_cast<std::uint32_t>(component)));
  return out.size() >= telling_dimension && has_usual_magnitudes(out);
}

result<void> read_vector_text(std::string_view text, std::vector<float>& out) {
  auto parsed = parse_vector_text(text, out);
  if (parsed || !looks_like_base64(text)) return parsed;
  if (read_base64_floats(text, out)) return {};
  return bad_vector("is neither a list of numbers nor float32 in base64: " + in_quotes(text));
}

result<void> read_dense_vector(const json_value& value, std::vector<float>& out) {
  if (value.is_string()) return read_vector_text(value.as_string(), out);
  if (value.is_array())
    return read_floats(value, "vector", out) ? result<void>() : parse_vector_text(value.to_text(), out);
  sparse_entries entries;
  if (!read_sparse_entries(value, entries) || !has_every_index(entries)) return bad_vector("is not a list of numbers");
  out.clear();
  for (const auto& entry : entries) out.push_back(entry.second);
  return {};
}

result<std::size_t> append_multivector(std::string& out, const json_value& value) {
  if (!value.is_array() || value.size() == 0) return bad_vector("is not a list of vectors");
  std::size_t dimension = 0;
  std::vector<float> row;
  for (const auto element : value.as_array()) {
    if (!read_floats(json_value(element), "vector", row) || row.empty()) return bad_vector("is not a list of vectors");
    if (dimension != 0 && row.size() != dimension) return bad_vector("has rows of several lengths");
    out += dimension == 0 ? '[' : ',';
    append_floats(out, row);
    dimension = row.size();
  }
  out += ']';
  return dimension;
}

bool looks_like_sparsevec(std::string_view text) {
  text = trimmed(text);
  const auto digits_at = text.find_last_not_of("0123456789") + 1;
  return text.starts_with('{') && digits_at < text.size() && text.substr(0, digits_at).ends_with("}/");
}

result<void> read_sparse_entries(const json_value& value, sparse_entries& out) {
  out.clear();
  bool read = false;
  if (value.is_string())
    read = read_sparsevec(value.as_string(), out);
  else if (value["indices"].is_array())
    read = read_parallel_lists(value["indices"], value["values"], out);
  else if (value.is_object())
    read = read_index_map(value, out);
  else if (value.is_array())
    read = read_index_pairs(value, out);
  if (!read) return bad_vector("is not a sparse vector with one number for each index: " + in_quotes(value.to_text()));
  return settle_sparse_entries(out);
}

result<void> settle_sparse_entries(sparse_entries& entries) {
  if (entries.size() > limits::sparse_entries_max)
    return bad_vector("has more than " + std::to_string(limits::sparse_entries_max) + " entries");
  if (!std::ranges::all_of(entries, [](const auto& entry) { return std::isfinite(entry.second); }))
    return bad_vector("holds a NaN or an infinity");
  std::sort(entries.begin(), entries.end());
  for (std::size_t i = 1; i < entries.size(); ++i)
    if (entries[i].first == entries[i - 1].first) return bad_vector("has an index twice");
  return {};
}

bool has_every_index(const sparse_entries& entries) {
  return entries.size() > 1 && entries.back().first == entries.size() - 1;
}

void append_sparse_entries(std::string& out, const sparse_entries& entries) {
  json_writer writer(out);
  writer.begin_object().key("indices").begin_array();
  for (const auto& entry : entries) writer.value(entry.first);
  writer.end_array().key("values").begin_array();
  for (const auto& entry : entries) writer.value(entry.second);
  writer.end_array().end_object();
}

}  // namespace waggle::ctl
