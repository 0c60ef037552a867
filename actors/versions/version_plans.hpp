#pragma once
// The operations that take a document from one state to the next (ADR 0113). Pure; any thread.
//
//   put ─▶ every chunk has a vector? ─ yes ─────────────────────────────▶ published
//                  └ no ─▶ staged ─▶ steps store vectors ─▶ the last step ─┘
//                                         └ a text is refused ─▶ failed
#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "actors/versions/stored_document.hpp"
#include "storage/log/document_operation.hpp"
#include "storage/model_usage.hpp"

namespace waggle::documents {

/// What is put. The chunks refer to its text.
struct new_version {
  version_info info;
  std::vector<chunk_draft> chunks;
};

/// `stage`: 0 or a `chunk_stage`.
point point_of(std::string id, std::string payload, const std::vector<float>* vector, std::int64_t stage);
/// Of what the routes for points and texts have stored under a document's id; "" if there is nothing.
std::string digest_of_other_points(std::span<const stored_chunk> current);

/// Gives the chunks without a vector that of a stored chunk with the same text for the model. They refer to it.
void reuse_vectors(std::span<chunk_draft> chunks, std::span<const stored_chunk> stored);

/// Publishes the version, or stages it if a chunk has no vector. It writes only what differs. `expires`: the
/// collection has a TTL, which a put renews.
document_op plan_put(const stored_document& stored, const new_version& version, bool expires);

/// The chunks of the pending version, in order. Empty if some that it keeps have been changed or deleted.
std::vector<chunk_draft> pending_chunks(const stored_document& stored);
/// The chunks whose ids its next version keeps.
std::vector<numbered_chunk> numbered_chunks(const stored_document& stored);
/// The staged chunks that need the model. The head is the last.
std::vector<const stored_chunk*> waiting_chunks(const stored_document& stored);
/// Whether a point was written under the document's id while its pending version waited.
bool is_overtaken(const stored_document& stored);

/// What a model has made of some texts, by their hashes.
struct model_results {
  struct embedded {
    std::vector<float> vector;
    std::size_t text_bytes = 0;
  };
  std::map<std::string, embedded> vectors;
  std::set<std::string> refused;
};

struct step_plan {
  document_op op;
  embedded_sizes metered;  ///< by item
};
/// Stores what `results` has for the document, and publishes or fails it if that decides it. `metered`: the hashes
/// that earlier steps pay for; it gets this one's. None if there is nothing to write.
std::optional<step_plan> plan_step(const stored_document& stored, const model_results& results,
                                   std::set<std::string>& metered, bool expires);

}  // namespace waggle::documents
