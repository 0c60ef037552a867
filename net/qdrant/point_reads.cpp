#include "net/qdrant/point_reads.hpp"

#include <algorithm>

#include "net/qdrant/strict_admission.hpp"

namespace waggle::qdrant {
namespace {

failure too_many_bytes() {
  return failure(ec::payload_too_large, "The answer would be larger than 128 MiB; ask for fewer points");
}

strict_request as_strict(const search_read& read) { return strict_searches{read.queries, read.batch, nullptr}; }
strict_request as_strict(const group_read& read) { return strict_searches{{&read.query, 1}, false, &read.groups}; }
strict_request as_strict(const id_read& read) { return strict_lookup{read.ids.size()}; }
strict_request as_strict(const page_read& read) { return strict_listing{read.accept, read.limit, false}; }
strict_request as_strict(const count_read& read) { return strict_listing{read.accept, 0, read.exact}; }
strict_request as_strict(const facet_read& read) { return strict_listing{read.accept, read.limit, read.exact}; }

answer respond_to(handler_context& c, const open_collection& in, search_read& read, result_encoder& results) {
  const encoder<scored_points, selection> encode = [&](const scored_points& points, const selection& show) {
    return results.hits(points, {in.vectors, show});
  };
  auto lists = co_await ops::query(c, in, read.queries, encode);
  if (!lists) co_return lists.error();
  if (read.batch) co_return results.respond(c.http(), results.batch(*lists));
  co_return results.respond(c.http(), std::move(lists->front()));
}

result<group_lookup> lookup_in(const open_collection& from, const lookup_source& source, result_encoder& results) {
  auto show = source.select(from.vectors);
  if (!show) return show.error();
  return group_lookup{from, [&results, vectors = from.vectors, shown = std::move(*show)](const point_record& found) {
                        return results.lookup(fields_of(found.seq, found.data), {vectors, shown});
                      }};
}

answer respond_to(handler_context& c, const open_collection& in, group_read& read, result_encoder& results) {
  std::optional<group_lookup> lookup;
  if (read.lookup) {
    const auto from = co_await ops::open(c, read.lookup->collection, false);
    if (!from) co_return from.error();
    auto made = lookup_in(*from, *read.lookup, results);
    if (!made) co_return made.error();
    lookup = std::move(*made);
  }
  const encoder<std::vector<point_group>> encode = [&](const std::vector<point_group>& groups) {
    return results.groups(groups, {in.vectors, read.query.show});
  };
  const group_lookup* join = lookup ? &*lookup : nullptr;
  auto whole = co_await ops::query_groups(c, in, read.query, read.groups, join, encode);
  if (!whole) co_return whole.error();
  co_return results.respond(c.http(), std::move(*whole));
}

answer respond_to(handler_context& c, const open_collection& in, id_read& read, result_encoder& results) {
  if (const auto room = co_await ops::reserve_ids(c, read.ids.size()); !room) co_return room.error();
  std::string list;
  const point_sink add = [&](const point_record& found) -> result<void> {
    const auto bytes = results.add_record(list, fields_of(found.seq, found.data), {in.vectors, read.show}, {});
    if (!bytes) return bytes.error();
    if (*bytes > answer_bytes_max) return too_many_bytes();
    return c.scope.reserve_answer(*bytes);
  };
  if (const auto done = co_await ops::retrieve(c, in, read.ids, add); !done) co_return done.error();
  co_return results.respond(c.http(), results.records(std::move(list)));
}

/// A page by id says where the next begins, so it ends early rather than be too large. One by a value has no next.
result<std::string> encode_page(call_context& scope, const scored_points& rows, const page& asked,
                                const vector_catalog& vectors, result_encoder& results) {
  std::string list;
  list.reserve(expected_bytes(rows, asked.show));
  std::size_t shown = 0, bytes = 0;
  for (; shown < std::min(asked.limit, rows.size()) && bytes < answer_bytes_max; ++shown) {
    const auto added = results.add_record(list, rows[shown].row, {vectors, asked.show}, rows[shown].order_value);
    if (!added) return added.error();
    bytes = *added;
    if (const auto room = scope.reserve_answer(std::min(bytes, answer_bytes_max)); !room) return room.error();
  }
  if (asked.order && bytes >= answer_bytes_max) return too_many_bytes();
  return results.page(std::move(list), shown < rows.size() ? &rows[shown].row : nullptr);
}

answer respond_to(handler_context& c, const open_collection& in, page_read& read, result_encoder& results) {
  page asked{limit_to_run(read.limit), read.offset, read.order, read.accept, read.show};
  const encoder<scored_points> encode = [&](const scored_points& rows) {
    return encode_page(c.scope, rows, asked, in.vectors, results);
  };
  auto whole = co_await ops::scroll(c, in, asked, encode);
  // Remote shards refuse to send too much.
  while (!whole && whole.error().code == ec::payload_too_large && !asked.order && asked.limit > 1) {
    asked.limit = (asked.limit + 3) / 4;
    whole = co_await ops::scroll(c, in, asked, encode);
  }
  if (!whole) co_return whole.error();
  co_return results.respond(c.http(), std::move(*whole));
}

answer respond_to(handler_context& c, const open_collection& in, count_read& read, result_encoder& results) {
  const auto matches = co_await ops::count(c, in, read.accept);
  if (!matches) co_return matches.error();
  co_return results.respond(c.http(), results.count(*matches));
}

answer respond_to(handler_context& c, const open_collection& in, facet_read& read, result_encoder& results) {
  const encoder<std::vector<facet_count>> encode = [&results](const auto& values) { return results.facet(values); };
  auto whole = co_await ops::facet(c, in, read.key, read.accept, limit_to_run(read.limit), encode);
  if (!whole) co_return whole.error();
  co_return results.respond(c.http(), std::move(*whole));
}

answer if_admitted(handler_context& c, const open_collection& in, const read_request& request, std::uint64_t timeout_s,
                   answer reading) {
  const auto asked = std::visit([](const auto& read) { return as_strict(read); }, request);
  if (const auto admitted = co_await admit_strictly(c, in, asked, timeout_s); !admitted) co_return admitted.error();
  co_return co_await std::move(reading);
}

}  // namespace

answer run_read(handler_context& c, const open_collection& in, read_request& request, result_encoder& results,
                std::uint64_t timeout_s) {
  auto reading = std::visit([&](auto& read) { return respond_to(c, in, read, results); }, request);
  if (in.schema->strict()) return if_admitted(c, in, request, timeout_s, std::move(reading));
  return reading;
}

}  // namespace waggle::qdrant
