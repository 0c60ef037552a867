#pragma once
// The results of searches as the native routes' JSON. Each function reserves its memory, and fails like `answer_fits`.
// Any thread.
#include <string>
#include <string_view>

#include "actors/operations/searches.hpp"
#include "base/text_out.hpp"

namespace waggle::rest {

/// A JSON object, also for a point that has no payload.
inline std::string_view payload_json(const found_row& point) {
  return point.row.payload.empty() ? "{}" : point.row.payload;
}

/// The member `scores`, if the hit was fused or reranked.
void write_stage_scores(json_writer& w, const ops::stage_scores& scores);
/// An array of hits. `written` is what `w` writes to.
result<void> write_hits(call_context& scope, std::string& written, json_writer& w, const ops::search_result& found,
                        const ops::search_request& request, bool distances);

/// Of POST /collections/{name}/query.
result<std::string> write_query(call_context& scope, const ops::search_result& found,
                                const ops::search_request& request, std::int64_t duration_us);
/// Of a search by vector, by text, by both or by file.
result<std::string> write_search(call_context& scope, const ops::search_result& found,
                                 const ops::search_request& request, std::int64_t duration_us);
result<std::string> write_explain(call_context& scope, const ops::search_result& found,
                                  const ops::search_request& request, std::int64_t duration_us);

enum class batch_form : std::uint8_t {
  query,       ///< of /query/batch
  compatible,  ///< of /batch_search
};

/// The response to a batch of searches, written as the results arrive. Its arguments outlive it.
class batch_response {
 public:
  batch_response(call_context& scope, const std::string& collection, const ops::search_batch& batch, batch_form form)
      : scope_(scope), collection_(collection), batch_(batch), form_(form) {
    rows_.begin_array();
  }
  batch_response(const batch_response&) = delete;

  result<void> add(std::size_t index, const result<ops::search_result>& found);
  std::string finish(std::int64_t duration_us);

 private:
  call_context& scope_;
  const std::string& collection_;
  const ops::search_batch& batch_;
  batch_form form_;
  std::string text_;
  json_writer rows_{text_};
  std::vector<std::string> errors_;
};

struct discovery_notes {
  std::string metadata = "{}";  ///< JSON
  std::string_view ignored_option;
  bool shows_query_used = false;
};
discovery_notes notes_of_expansion(const ops::expanded_result& found);
/// Of the multi-collection, intelligent, semantic and contextual searches.
result<std::string> write_discovery(call_context& scope, const ops::collection_hits& hits, const discovery_notes& notes,
                                    std::int64_t duration_us);

}  // namespace waggle::rest
