#pragma once
// A page of a collection's points by id, for every protocol (vector_pages.cpp). The handler's executor.
#include "actors/data/collection_reader.hpp"
#include "net/rest/handler.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::rest {

struct page_request {
  std::uint64_t limit = 10, offset = 0;
  std::string cursor = {};
  std::optional<filter> accept = {};
  bool with_vectors = true;
  /// The request shows that its client follows `next_cursor`. Any other would miss the rest of a short page (ADR 0067).
  bool may_end_early = false;

  /// Sets `accept`.
  result<void> read_filter(std::string_view text);
};

struct listed_page : point_page {
  ops::reader_ptr collection;
  /// What a client sends for the next page; empty after the last.
  std::string cursor() const;
};
ops::reply<listed_page> read_page(handler_context& c, const std::string& name, const page_request& request);

}  // namespace waggle::rest
