#include "tools/wagglectl/import/searched_texts.hpp"

#include <algorithm>

#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {
namespace {

bool any_has_text(const std::deque<source_event>& events, std::string_view key) {
  json_parser parser;
  return std::ranges::any_of(events, [&](const source_event& event) {
    if (event.what != read_event::record) return false;
    if (key == "content" && event.record.has_text) return true;
    const auto payload = parser.parse(event.record.payload);
    return payload && !text_at(*payload, key).empty();
  });
}

}  // namespace

weighted_fields guess_text_fields(const source_layout& layout, const std::deque<source_event>& first) {
  constexpr std::size_t fields_max = 8;
  weighted_fields fields;
  for (const auto& text : layout.payload_texts)
    if (text.evident && fields.size() < fields_max && !has_field(fields, text.key) && any_has_text(first, text.key))
      fields.push_back({text.key});
  // Texts that are written later go there.
  if (!fields.empty() && !has_field(fields, "content")) fields.push_back({"content"});
  return fields;
}

bool fills_content(const source_layout& layout, const weighted_fields& searched) {
  const auto needs_no_copy = [&searched](const payload_text& text) {
    return text.copied && has_field(searched, text.key);
  };
  return !layout.text.empty() && layout.text_fields.empty() &&
         std::ranges::none_of(layout.payload_texts, needs_no_copy);
}

void describe_searched_texts(const weighted_fields& searched, source_layout& layout) {
  std::vector<std::string> found, others;
  for (const auto& text : layout.payload_texts) {
    if (has_field(searched, text.key))
      found.push_back(text.path);
    else
      others.push_back(text.path);
  }
  if (!found.empty()) {
    const auto copied = fills_content(layout, searched) ? layout.text + ", " : "";
    layout.text =
        copied + name_list(found) + (found.size() == 1 ? " (a text field" : " (text fields") + " of the collection)";
  } else if (layout.text.empty() && !others.empty()) {
    layout.notes.push_back("keyword search does not look at " + name_list(others) +
                           "; choose the text, as with --text-field " + others.front());
  }
}

void check_named_texts(const source_layout& layout, const std::deque<source_event>& first,
                       std::vector<std::string>& warnings) {
  if (std::ranges::count(first, read_event::record, &source_event::what) == 0) return;
  for (const auto& field : layout.text_fields)
    if (!any_has_text(first, field.key))
      warnings.push_back("the first records have no text at " + in_quotes(field.key) +
                         " of their payloads; a column may need --column-type, as text or as json");
}

}  // namespace waggle::ctl
