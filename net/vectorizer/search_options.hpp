#pragma once
// The limit, threshold and filters of a search, as Vectorizer's SDKs send them. One request; one thread at a time.
#include <deque>

#include "actors/operations/search_options.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::vectorizer {

/// Options point into their reader, so it must outlive them.
class options_reader {
 public:
  explicit options_reader(std::size_t limit_max) : limit_max_(limit_max) {}

  /// Faults go to `fields`. Hits must match both `filter` and the payload values of `context`.
  ops::search_options read(rest::decoder& fields, rest::aliases limit, json_value context = {});

 private:
  std::size_t limit_max_;
  std::deque<json_parser> translated_filters_;
};

}  // namespace waggle::vectorizer
