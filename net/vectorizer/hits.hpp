#pragma once
// The hits of a search, as Vectorizer's SDKs read them. One response; one thread at a time.
#include <string>
#include <string_view>
#include <vector>

#include "actors/operations/searches.hpp"
#include "base/text_out.hpp"

namespace waggle::vectorizer {

/// A response that holds hits. Their memory is reserved as it grows. Errors: as `rest::answer_fits`.
class search_response {
 public:
  explicit search_response(call_context& scope) : scope_(scope) { out_.begin_object(); }
  search_response(const search_response&) = delete;
  search_response& operator=(const search_response&) = delete;

  /// For everything but hits. The response's object is open.
  json_writer& out() { return out_; }
  /// An array of hits with their vectors.
  result<void> write_points(const ops::scored_points& found, const collection_config& config);
  /// The members `results` and `total_results` of a search that returns texts.
  result<void> write_texts(const ops::collection_hits& found);
  std::string finish();

 private:
  void begin_hit(const ops::scored_point& hit, bool content_required);

  call_context& scope_;
  std::string text_;
  json_writer out_{text_};
  json_parser payloads_;
};

}  // namespace waggle::vectorizer
