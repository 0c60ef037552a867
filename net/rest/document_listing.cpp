#include "net/rest/document_listing.hpp"

#include <algorithm>
#include <array>

#include "base/crypto.hpp"
#include "base/work_limit.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/document_order.hpp"
#include "net/rest/point_pages.hpp"

namespace waggle::rest {
namespace {

using documents::document_page;
using documents::document_summary;

constexpr std::array<std::string_view, 3> status_names = {"ready", "pending", "failed"};
constexpr std::uint64_t documents_default = 100, documents_max = 1000;

std::string_view name_of(documents::document_status status) { return status_names[static_cast<std::size_t>(status)]; }

struct document_listing {
  page_request page;
  std::optional<std::string_view> source, status;
  std::optional<ordered_page> order = {};

  bool leaves_out(const document_summary& one) const {
    work_limit::check();
    return (source && one.info.source != *source) || (status && name_of(one.status) != *status) ||
           (page.accept && !page.accept->matches(one.id, one.info.metadata, false));
  }
};

result<document_listing> read_listing(const http_request& http) {
  const auto limit = query_number(http, "limit", documents_default, 1);
  if (!limit) return limit.error();
  const auto after = base64url_decode(http.parameter("cursor").value_or(""));
  if (!after) return failure::validation("cursor", "is not a `next_cursor` of this route");
  document_listing asked{
      {.limit = std::min(*limit, documents_max), .cursor = *after}, http.parameter("source"), http.parameter("status")};
  if (asked.status && std::ranges::count(status_names, *asked.status) == 0)
    return failure::validation("status", "must be ready, pending or failed");
  if (const auto text = http.parameter("filter"))
    if (const auto read = asked.page.read_filter(*text); !read) return read.error();
  const auto key = http.parameter("order_by"), direction = http.parameter("direction");
  if (direction && !key) return failure::validation("direction", "needs `order_by`");
  if (direction && direction != "asc" && direction != "desc")
    return failure::validation("direction", "must be asc or desc");
  if (!key && after->starts_with(ordered_page::cursor_mark))
    return failure::validation("cursor", "is of an ordered listing; repeat its `order_by` and `direction`");
  if (!key) return asked;
  auto order = ordered_page::begin(*key, direction == "desc", asked.page.limit, *after);
  if (!order) return order.error();
  asked.order = std::move(*order);
  return asked;
}

ops::reply<document_page> read_selected(document_context& c, const collection_reader& reader,
                                        const document_listing& asked, std::string after, std::size_t limit) {
  auto page = co_await documents::list_documents(c, reader, after, limit);
  if (!page) co_return page;
  auto selecting = c.db.compute(c.scope, [&]() -> result<document_page> {
    document_page selected{{}, page->next};
    for (const auto& one : page->documents)
      if (!asked.leaves_out(one)) selected.documents.push_back(one);
    return selected;
  });
  co_return co_await std::move(selecting);
}

/// A page that a filter has emptied is passed over, while there is time.
ops::reply<document_page> read_by_id(document_context& c, const collection_reader& reader,
                                     const document_listing& asked) {
  const auto enough_ms = c.scope.deadline_ms() * 3 / 4;
  auto page = co_await read_selected(c, reader, asked, asked.page.cursor, asked.page.limit);
  while (page && page->documents.empty() && !page->next.empty() && c.scope.deadline_ms() > enough_ms)
    page = co_await read_selected(c, reader, asked, page->next, asked.page.limit);
  co_return page;
}

ops::reply<document_page> read_in_order(document_context& c, const collection_reader& reader,
                                        const document_listing& asked, ordered_page order) {
  std::string after;
  do {
    const auto page = co_await read_selected(c, reader, asked, after, documents_max);
    if (!page) co_return page;
    auto ordering = c.db.compute(c.scope, [&]() -> result<void> {
      for (const auto& one : page->documents) order.offer(one);
      return c.scope.reserve_answer(order.bytes());
    });
    if (const auto offered = co_await std::move(ordering); !offered) co_return offered.error();
    after = page->next;
  } while (!after.empty());
  co_return std::move(order).finish();
}

}  // namespace

void write_summary(json_writer& w, const document_summary& one) {
  w.member("id", one.id).member("status", name_of(one.status)).member("searchable", one.searchable);
  w.member("hash", one.info.hash).member("chunks", one.chunks);
  if (!one.info.source.empty()) w.member("source", one.info.source);
  if (!one.error.empty()) w.member("error", one.error);
}

answer list_documents(document_context& c) {
  const auto asked = read_listing(c.http());
  if (!asked) co_return asked.error();
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  auto reading = asked->order ? read_in_order(c, **reader, *asked, *asked->order) : read_by_id(c, **reader, *asked);
  const auto page = co_await std::move(reading);
  if (!page) co_return page.error();
  const bool with_metadata = c.http().parameter("with_metadata") == "true";
  std::string out;
  json_writer w(out);
  w.begin_object().key("documents").begin_array();
  for (const auto& one : page->documents) {
    write_summary(w.begin_object(), one);
    if (with_metadata) w.member_raw("metadata", one.info.metadata.empty() ? "{}" : one.info.metadata);
    w.end_object();
    if (const auto room = c.scope.reserve_answer(out.size()); !room) co_return room.error();
  }
  w.end_array();
  if (!page->next.empty()) w.member("next_cursor", base64url_encode(page->next));
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
