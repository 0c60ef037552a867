#pragma once
// What the hits of a search do not show of their stored payloads. Pure; any thread.
#include <memory>
#include <string>

#include "actors/operations/query_result.hpp"
#include "actors/versions/chunk_metadata.hpp"
#include "base/json.hpp"

namespace waggle::ops {

inline void hide_document_source(found_row& hit) {
  struct shown_row {
    std::shared_ptr<const row_run> owner;
    std::string payload;
  };
  auto payload = documents::without_source(hit.row.id, hit.row.payload);
  if (!payload) return;
  const auto bytes = payload->size();
  payload->resize(bytes + json_parser::padding);  // as behind every row's payload
  const auto shown = std::make_shared<const shown_row>(shown_row{hit.owner, std::move(*payload)});
  hit.row.payload = std::string_view(shown->payload).substr(0, bytes);
  hit.owner = std::shared_ptr<const row_run>(shown, shown->owner.get());
}

/// A document's `source` is often a path on the importer's machine, and hits travel on to end users and models.
inline void hide_document_sources(query_result& found) {
  for (auto& hit : found.points) hide_document_source(hit);
  for (auto& chunk : found.neighbours) hide_document_source(chunk);
  for (auto& group : found.groups)
    for (auto& hit : group.hits) hide_document_source(hit);
}

}  // namespace waggle::ops
