#include "tools/wagglectl/import/import_summary.hpp"

#include <algorithm>
#include <ostream>
#include <utility>
#include <vector>

#include "tools/wagglectl/console.hpp"

namespace waggle::ctl {

void print_summary(std::ostream& out, const import_summary& summary) {
  constexpr std::size_t fields_max = 40;
  const source_layout& layout = summary.layout;
  std::string format = summary.format + (layout.dialect.empty() ? "" : ", " + layout.dialect);
  if (summary.files > 1) format += "; " + std::to_string(summary.files) + " files";
  std::string vector = layout.vector;
  if (vector.empty())
    vector = summary.embeds_texts ? "none; the node embeds the text" : "none; the text is found by its words";
  if (summary.dimension != 0) vector += ", dimension " + std::to_string(summary.dimension);
  std::string payload;
  for (std::size_t i = 0; i < std::min(layout.payload.size(), fields_max); ++i)
    payload += (i == 0 ? "" : ", ") + layout.payload[i].first + " (" + layout.payload[i].second + ")";
  if (layout.payload.size() > fields_max)
    payload += " and " + std::to_string(layout.payload.size() - fields_max) + " more";
  std::vector<std::pair<std::string, std::string>> rows{{"format", format},
                                                        {"id", layout.id.empty() ? summary.generated_ids : layout.id},
                                                        {"vector", vector},
                                                        {"text", layout.text.empty() ? "none" : layout.text},
                                                        {"payload", payload.empty() ? "none" : payload},
                                                        {"collection", summary.collection}};
  for (const auto& note : layout.notes) rows.emplace_back("note", note);
  for (auto& row : rows) row.second = printable(row.second);
  print_pairs(out, rows);
  out.flush();
}

void write_summary(json_writer& out, const import_summary& summary) {
  const source_layout& layout = summary.layout;
  const auto role = [&out](const char* name, const std::string& value) {
    out.key(name);
    value.empty() ? out.null() : out.value(value);
  };
  out.begin_object().member("format", summary.format).member("dialect", layout.dialect).member("files", summary.files);
  role("id", layout.id);
  role("vector", layout.vector);
  out.member("dimension", summary.dimension);
  role("text", layout.text);
  out.key("payload").begin_object();
  for (const auto& [name, type] : layout.payload) out.member(name, type);
  out.end_object().member("collection", summary.collection).member("notes", layout.notes).end_object();
}

}  // namespace waggle::ctl
