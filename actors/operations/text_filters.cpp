#include "actors/operations/text_filters.hpp"

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/versions/version_edits.hpp"
#include "base/text_out.hpp"
#include "storage/payload/filter_walk.hpp"

namespace waggle::ops {
namespace {

void write_with_chunks(json_writer& w, json_value json, const chunks_by_text& texts, bool is_id_list) {
  if (json.is_object()) {
    w.begin_object();
    for (const auto member : json.as_object()) {
      w.key(member.key);
      write_with_chunks(w, json_value(member.value), texts, member.key == "has_id");
    }
    w.end_object();
  } else if (json.is_array()) {
    w.begin_array();
    for (const auto element : json.as_array()) write_with_chunks(w, json_value(element), texts, is_id_list);
    w.end_array();
  } else {
    const auto literal = json.to_text();
    w.raw(literal);
    const auto text = is_id_list ? texts.find(json.is_string() ? std::string(json.as_string()) : literal) : texts.end();
    if (text == texts.end()) return;
    for (const auto& chunk : text->second) w.value(chunk);
  }
}

result<void> add_pending_chunks(const collection_reader& reader, const std::vector<std::string>& ids,
                                chunks_by_text& texts) {
  const auto unpublished = unpublished_among(reader, ids);
  if (!unpublished) return unpublished.error();
  for (const auto& id : *unpublished) {
    const auto stored = documents::read_document(reader, id);
    if (!stored) return stored.error();
    for (const auto& chunk : documents::pending_points(*stored)) texts[id].push_back(chunk.id.str());
  }
  return {};
}

result<void> expand_filter(const collection_reader& reader, const std::vector<std::string>& ids, filter& accept) {
  auto texts = texts_among(reader, ids);
  if (!texts) return texts.error();
  if (auto added = add_pending_chunks(reader, ids, *texts); !added) return added;
  if (texts->empty()) return {};
  json_parser parser;
  const auto given = parser.parse(accept.json());
  if (!given) return given.error();
  std::string json;
  json_writer w(json);
  write_with_chunks(w, *given, *texts, false);
  const auto wider = parser.parse(json);
  auto expanded = wider ? filter::parse(*wider, accept.context()) : wider.error();
  if (!expanded) return expanded.error();
  accept = std::move(*expanded);
  return {};
}

}  // namespace

reply<void> add_chunk_ids(context& c, const collection_reader& reader, filter& accept) {
  std::vector<std::string> ids;
  each_condition(accept, [&ids](const filter_condition& condition, const enclosing_paths& /*around*/) {
    if (const auto* listed = std::get_if<id_condition>(&condition))
      ids.insert(ids.end(), listed->ids.begin(), listed->ids.end());
  });
  if (ids.empty()) co_return result<void>();
  auto reading = c.db.read_disk(c.scope, [&] { return expand_filter(reader, ids, accept); });
  co_return co_await std::move(reading);
}

}  // namespace waggle::ops
