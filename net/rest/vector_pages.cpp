// Paging through the points of a collection by id (contract rest.md §5).
#include <algorithm>
#include <map>

#include "actors/operations/point_reads.hpp"
#include "base/checksum.hpp"
#include "base/crypto.hpp"
#include "base/limits.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/point_pages.hpp"
#include "net/rest/search_decoders.hpp"
#include "net/rest/shapes.hpp"
#include "net/rest/vectorizer_prefix.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::rest {
namespace {

/// A cursor is the last id of its page, behind a sign of the collection that it belongs to.
constexpr std::size_t sign_bytes = 8;
std::string sign_of(const collection_record& record) {
  const auto digest = sha256({reinterpret_cast<const char*>(record.uuid.data()), record.uuid.size()});
  return std::string(reinterpret_cast<const char*>(digest.data()), sign_bytes);
}
std::string cursor_of(const collection_record& record, const std::string& last_id) {
  return base64url_encode(sign_of(record) + last_id);
}
/// "" for the first page.
result<std::string> id_of(const collection_record& record, std::string_view cursor) {
  if (cursor.empty()) return std::string();
  const auto text = base64url_decode(cursor);
  if (!text || text->size() <= sign_bytes || !text->starts_with(sign_of(record)))
    return failure::validation("cursor", "is not a `next_cursor` of this collection");
  return text->substr(sign_bytes);
}

void write_without_vector(json_writer& w, const point_record& p) {
  w.begin_object().member("id", p.data.id.str()).member("dimension", p.data.vector.size()).member_raw("data", "[]");
  if (p.data.expires_ms > 0) w.member("expires_at", p.data.expires_ms);
  w.member_raw("payload", p.data.payload.empty() ? std::string_view("{}") : p.data.payload).member("version", p.seq.value).end_object();
}

constexpr std::size_t cursor_page_bytes_max = 16u << 20;  ///< of stored points

failure page_too_large() {
  return failure(ec::payload_too_large, "The page would hold more than 256 MiB of points; lower `limit`, or page by cursor: send an empty `cursor` and no `offset`, "
                                        "then each `next_cursor` (in GraphQL, select `nextCursor`)");
}

answer_size size_of_page(const point_page& page, bool with_vectors) {
  answer_size size;
  for (const auto& p : page.points) {
    const auto& data = p.data;
    size.add_row(data.id.str().size() + (with_vectors ? 2 : 1) * data.payload.size(), with_vectors ? 2 * (data.vector.size() + data.sparse.values.size()) + point_vectors(data).named_bytes() / sizeof(float) : 0);
  }
  return size;
}

/// A page's size is known only once it is read, so a large one is read again after more memory has been reserved.
ops::reply<point_page> read_bounded_page(handler_context& c, const collection_reader& reader, const std::optional<filter>& accept,
                                         const page_request& request, std::size_t limit, std::size_t skipped, const std::string& after) {
  const bool by_cursor = request.may_end_early;
  const auto bytes_max = response_bytes_max;
  for (auto bytes = cursor_page_bytes_max;;) {
    auto page = co_await ops::list_points(c, reader, accept, limit, skipped, after, bytes, request.with_vectors);
    if (!page && page.error().code == ec::payload_too_large && by_cursor && limit > 1) {
      limit = (limit + 3) / 4;  // remote shards refuse to send so much
      continue;
    }
    if (!page || by_cursor || page->points.size() == limit || page->next_cursor.empty()) co_return page;
    if (bytes == bytes_max) co_return page_too_large();
    bytes = std::min(4 * bytes, bytes_max);
    if (const auto room = c.scope.reserve_answer(bytes / 2); !room) co_return room.error();
  }
}

/// A filtered page comes from segments, which do not know when their points expire.
ops::reply<void> read_expiries(handler_context& c, listed_page& page) {
  return c.db.read_disk(c.scope, [&page]() -> result<void> {
    std::vector<std::string> ids;
    std::map<std::string_view, point*> by_id;
    for (auto& one : page.points) {
      ids.push_back(one.data.id.str());
      by_id.emplace(one.data.id.str(), &one.data);
    }
    const auto take = [&by_id](const std::string& id, std::optional<point_record>& found) -> result<bool> {
      if (found) by_id.at(id)->expires_ms = found->data.expires_ms;
      return true;
    };
    return page.collection->get_each(ids, take, false);
  });
}

}  // namespace

result<void> page_request::read_filter(std::string_view text) {
  json_parser parser;
  const auto json = parser.parse(text);
  if (!json) return failure::validation("filter", "must be JSON");
  auto parsed = filter::parse(*json, &word_tokens);
  if (!parsed) return parsed.error();
  accept = std::move(*parsed);
  return {};
}

std::string listed_page::cursor() const { return next_cursor.empty() ? "" : cursor_of(collection->record(), next_cursor); }

answer list_lost_points(handler_context& c) {
  static constexpr std::uint64_t ids_default = 1000, ids_max = 10'000;
  const auto limit = query_number(c.http(), "limit", ids_default, 1);
  if (!limit) co_return limit.error();
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  const auto after = id_of(record, c.http().parameter("cursor").value_or(""));
  if (!after) co_return after.error();
  auto work = c.db.read_disk(c.scope, [&] { return (*reader)->lost_points(*after, std::min(*limit, ids_max)); });
  const auto page = co_await std::move(work);
  if (!page) co_return page.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("ids", page->ids);
  if (!page->verified_to.empty()) w.member("next_cursor", cursor_of(record, page->verified_to));
  w.end_object();
  co_return json_response(std::move(out));
}

ops::reply<listed_page> read_page(handler_context& c, const std::string& name, const page_request& request) {
  if (request.limit > limits::list_page_items_max && !request.may_end_early)
    co_return limit_out_of_range("limit", limits::list_page_items_max, "send an empty `cursor` and no `offset`, then each `next_cursor`");
  const auto limit = std::min<std::uint64_t>(request.limit, limits::list_page_items_max);
  constexpr std::uint64_t skipped_max = std::uint64_t{1} << 40;  // more points than a node holds
  const auto skipped = std::min(request.offset, skipped_max);
  auto accept = request.accept;
  constexpr std::size_t filtered_skipped_max = 100'000;
  if (accept && skipped > filtered_skipped_max) co_return failure::validation("offset", "must be at most 100000 with a filter; page with `cursor` instead");
  auto reader = co_await c.db.open(c.scope, name, accept.has_value());
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  if (accept) accept = accept->for_vector(record.schema()->vector_name());
  const auto after = id_of(record, request.cursor);
  if (!after) co_return after.error();
  auto page = co_await read_bounded_page(c, **reader, accept, request, limit, skipped, *after);
  if (!page) co_return page.error();
  listed_page listed{std::move(*page), *reader};
  co_return listed;
}

answer list_vectors(handler_context& c) {
  const auto& http = c.http();
  const auto asked = query_number(http, "limit", page_request().limit, 1);
  const auto offset = query_number(http, "offset", 0);
  if (!asked) co_return asked.error();
  if (!offset) co_return offset.error();
  const auto limit = std::min<std::uint64_t>(*asked, limits::list_page_items_max);
  page_request request{*asked, *offset, std::string(http.parameter("cursor").value_or(""))};
  request.with_vectors = http.parameter("include_vectors") != "false";
  request.may_end_early = !request.cursor.empty() || (http.parameter("cursor") && !http.parameter("offset"));
  if (const auto text = http.parameter("filter"))
    if (const auto read = request.read_filter(*text); !read) co_return read.error();
  auto page = co_await read_page(c, c.scope.path_value(0), request);
  if (!page) co_return page.error();
  const bool shows_expiry = !is_below_vectorizer(http);
  if (shows_expiry && request.accept)
    if (const auto read = co_await read_expiries(c, *page); !read) co_return read.error();
  const auto& record = page->collection->record();
  std::string out;
  auto size = size_of_page(*page, request.with_vectors);
  size.least = 0;  // the loop decides between a shorter page and a refusal
  const auto written_max = (request.with_vectors ? 2 : 1) * response_bytes_max;  // `write_vector` shows each value under two names
  // Growing would copy the text. Pages that stay unwritten take no memory.
  if (size.likely > ops::answer_bytes_max) out.reserve(std::min(size.likely, written_max) * 5 / 4);
  if (const auto room = size.reserve(c.scope, out); !room) co_return room.error();
  json_writer w(out);
  w.begin_object().key("vectors").begin_array();
  std::size_t shown = 0;
  std::string last_id;
  for (; shown < page->points.size() && out.size() < written_max; ++shown) {
    auto p = std::move(page->points[shown]);  // freed as the text grows
    if (!shows_expiry) p.data.expires_ms = 0;
    last_id = p.data.id.str();
    if (request.with_vectors)
      write_vector(w, p, record.config);
    else
      write_without_vector(w, p);
  }
  if (shown < page->points.size()) {
    if (!request.may_end_early) co_return page_too_large();
    page->next_cursor = last_id;
  }
  w.end_array().member("total", page->total).member("limit", limit).member("offset", request.offset);
  if (!page->next_cursor.empty()) w.member("next_cursor", cursor_of(record, page->next_cursor));
  w.member("message", std::to_string(shown) + " of " + std::to_string(page->total) + " vectors");
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
