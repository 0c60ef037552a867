#include "actors/operations/derived_texts.hpp"

#include <algorithm>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/vector_source.hpp"
#include "base/checksum.hpp"
#include "base/joined_content.hpp"
#include "base/text_out.hpp"
#include "storage/payload/payload.hpp"
#include "storage/text/document_sections.hpp"
#include "storage/text/text_fields.hpp"

namespace waggle::ops {
namespace {

std::string join_fields(std::string_view payload, std::span<const text_field> fields) {
  std::string text;
  for (const auto& field : fields) {
    std::string_view separator = "\n\n";
    for (const auto& part : field_texts(payload, {&field, 1})) {
      if (trim_space(part).empty()) continue;
      text.append(text.empty() ? "" : separator).append(part);
      separator = "\n";
    }
  }
  return text;
}

/// The collection does not record the order in which the fields were joined, but the content shows it.
std::vector<text_field> in_joined_order(std::vector<text_field> fields, std::string_view stored) {
  std::erase_if(fields, [](const text_field& field) { return field.key == "content"; });
  const auto content = "\n\n" + content_in(stored) + "\n\n";
  std::ranges::stable_sort(fields, {}, [&](const text_field& field) {
    const auto text = join_fields(stored, {&field, 1});
    return text.empty() ? std::string::npos : content.find("\n\n" + text + "\n\n");
  });
  return fields;
}

}  // namespace

std::optional<std::string> rejoined_content(const collection_record& collection, std::string_view stored,
                                            std::string_view edited) {
  const auto named = collection.schema()->analysis().fields;
  if (!named || !has_joined_content(stored)) return std::nullopt;
  const auto fields = in_joined_order(*named, stored);
  if (join_fields(stored, fields) != content_in(stored)) return std::nullopt;
  return join_fields(edited, fields);
}

result<std::string> with_joined_content(std::string_view payload, std::string_view text,
                                        std::size_t payload_bytes_max) {
  std::string members;
  json_writer w(members);
  w.begin_object().member("content", text).member(joined_content_mark, std::uint64_t{crc32c(text)}).end_object();
  json_parser parser;
  const auto parsed = parser.parse(members);
  if (!parsed) return parsed.error();
  return merge_set(payload, *parsed, payload_bytes_max);
}

result<void> check_text_kept(const collection_record& collection, std::string_view id, std::string_view stored,
                             std::string_view edited) {
  if (!has_model(collection) && stored.find(joined_content_mark) == std::string_view::npos) return {};
  const auto before = content_in(stored), after = content_in(edited);
  if (before.empty() || after.empty()) return {};
  const auto advice = "'" + std::string(id) + "'; update the point with PUT /collections/{name}/vectors/{id}";
  if (after != before && has_model(collection))
    return failure::validation("content", "is what the collection's model has embedded for " + advice);
  if (after == before && rejoined_content(collection, stored, edited).value_or(before) != before)
    return failure::validation("payload", "changes a text field that is joined into the content of " + advice);
  return {};
}

}  // namespace waggle::ops
