#include "tools/wagglectl/payload_cells.hpp"

#include <algorithm>

#include "base/text_out.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {

const weighted_fields& payload_cells::text_fields() {
  if (text_fields_) return *text_fields_;
  auto api = context_.api();
  // A key may search a collection that it may not describe.
  const auto collection = api.get(collection_path_);
  text_fields_ = fields_of_analysis(collection ? (*collection)["text_analysis"] : json_value());
  std::ranges::stable_sort(*text_fields_, std::greater(), &weighted_field::weight);
  return *text_fields_;
}

std::string payload_cells::cell_of(const json_value& payload) {
  constexpr std::size_t columns = 100;
  if (payload.missing()) return "";
  const auto stored = payload.to_text();
  if (stored.size() <= columns || !payload.is_object() || payload["content"].is_string())
    return printable(stored, columns);
  std::string reordered;
  json_writer writer(reordered);
  writer.begin_object();
  weighted_fields moved;
  for (const auto& field : text_fields()) {
    const auto text = text_at(payload, field.key);
    if (text.empty()) continue;
    writer.member(field.key, text);
    moved.push_back(field);
  }
  for (const auto member : payload.as_object())
    if (!has_field(moved, member.key)) writer.member_raw(member.key, json_value(member.value).to_text());
  writer.end_object();
  return printable(reordered, columns);
}

}  // namespace waggle::ctl
