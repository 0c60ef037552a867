#pragma once
// The searches of Vectorizer's SDKs as typed requests. Faults go to `fields`. Pure; any thread.
#include "net/rest/search_decoders.hpp"

namespace waggle::vectorizer {

class search_reader {
 public:
  search_reader(rest::decoder& fields, std::size_t limit_max) : fields_(fields), limit_max_(limit_max) {}

  ops::search_request by_vector();
  ops::search_request by_text();
  ops::search_request by_file();
  ops::search_request hybrid();
  ops::search_request semantic();
  ops::search_request contextual();
  ops::multi_search multi_collection();
  ops::expanded_search intelligent();
  ops::search_batch batch();

 private:
  /// Hits must match both `filter` and the payload values of `context`.
  void read_options(ops::search_request& request, std::string_view limit, json_value context = {});
  ops::search_request read_text(std::string_view limit, json_value context = {});
  ops::search_batch read_plain_texts(json_value texts);

  rest::decoder& fields_;
  std::size_t limit_max_;
};

/// Go's `BatchSearch` sends plain texts with common options, and reads a list of hits for each.
bool has_plain_texts(json_value queries);

}  // namespace waggle::vectorizer
