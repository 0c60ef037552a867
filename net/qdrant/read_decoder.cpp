#include "net/qdrant/read_decoder.hpp"

#include "base/time_slice.hpp"

namespace waggle::qdrant {
namespace {

std::size_t count_steps(const json_value& json) {
  if (json.is_object()) return 1 + count_steps(json["prefetch"]);
  std::size_t steps = 0;
  if (json.is_array())
    for (const auto element : json.as_array()) steps += count_steps(json_value(element));
  return steps;
}

result<filter> filter_in(const json_value& body, const read_schema& schema) {
  return body["filter"].missing() ? result<filter>() : filter::parse(body["filter"], schema.filters);
}

std::uint64_t limit_in(rest::decoder& fields) {
  std::uint64_t asked = 0;
  const auto limit = read_limit(fields);
  return fields.member({"limit"}).get_uint64(asked) ? asked : limit;
}

bool asks_exact(const json_value& body, bool otherwise) {
  return body["exact"].missing() ? otherwise : body["exact"].as_bool();
}

result<read_request> decode_searches(read_form form, const json_value& body, const read_schema& schema) {
  search_read read{{}, form.kind == read_kind::batch};
  const auto add = [&](const json_value& json) -> result<void> {
    auto query = read_query(json, form.query, schema.filters, schema.vectors);
    if (!query) return query.error();
    read.queries.push_back(std::move(*query));
    return {};
  };
  if (read.batch) {
    for (const auto element : body["searches"].as_array()) {
      end_slice_if_over();
      if (auto added = add(json_value(element)); !added) return added.error();
    }
  } else if (auto added = add(body); !added) {
    return added.error();
  }
  return read_request(std::move(read));
}

/// A collection's name, or {collection, with_payload?, with_vectors?}.
result<lookup_source> decode_lookup(const json_value& json) {
  const auto name = json.is_object() ? json["collection"] : json;
  if (!name.is_string())
    return failure::validation("with_lookup", "must be the name of a collection, or an object with `collection`");
  if (auto checked = check_members(json, request_kind::with_lookup); !checked) return checked.error();
  const auto select = [json](const vector_catalog& vectors) -> result<selection> {
    if (!json.is_object()) return selection{.payload = {.whole = true}};
    rest::decoder fields(json);
    auto show = read_selection(fields, vectors, true);
    if (fields.failed()) return fields.fault();
    return show;
  };
  return lookup_source{std::string(name.as_string()), select};
}

result<read_request> decode_groups(query_form form, const json_value& body, const read_schema& schema) {
  rest::decoder fields(body);
  const auto key = fields.text({"group_by"});
  const auto size = fields.integer({"group_size"}, 3, 1, group_read::size_max);
  if (fields.integer({"offset"}, 0, 0, points_max) != 0)
    fields.refuse("offset", "is not supported for groups; raise `limit` instead");
  if (fields.failed()) return fields.fault();
  auto groups = grouping_by(key, size);
  if (!groups) return groups.error();
  auto query = read_query(body, form, schema.filters, schema.vectors);
  if (!query) return query.error();
  group_read read{std::move(*query), std::move(*groups), std::nullopt};
  if (const auto asked = body["with_lookup"]; !asked.missing()) {
    auto lookup = decode_lookup(asked);
    if (!lookup) return lookup.error();
    read.lookup = std::move(*lookup);
  }
  return read_request(std::move(read));
}

result<read_request> decode_ids(const json_value& body, const read_schema& schema) {
  rest::decoder fields(body);
  id_read read{{}, read_selection(fields, schema.vectors, true)};
  if (fields.failed()) return fields.fault();
  for (const auto element : body["ids"].as_array())
    read.ids.push_back(rest::read_id(json_value(element), "ids")->str());
  return read_request(std::move(read));
}

result<read_request> decode_page(const json_value& body, const read_schema& schema) {
  page_read read;
  rest::decoder fields(body);
  read.limit = limit_in(fields);
  read.offset = fields.id({"offset"});
  read.show = read_selection(fields, schema.vectors, true);
  if (fields.failed()) return fields.fault();
  auto accept = filter_in(body, schema);
  if (!accept) return accept.error();
  read.accept = std::move(*accept);
  if (const auto asked = body["order_by"]; !asked.missing()) {
    auto order = ordering::parse(asked);
    if (!order) return order.error();
    read.order = std::move(*order);
  }
  if (auto checked = check_page(read); !checked) return checked.error();
  return read_request(std::move(read));
}

result<read_request> decode_counts(read_kind kind, const json_value& body, const read_schema& schema) {
  auto accept = filter_in(body, schema);
  if (!accept) return accept.error();
  if (kind == read_kind::count) return read_request(count_read{std::move(*accept), asks_exact(body, true)});
  rest::decoder fields(body);
  return read_request(facet_read{fields.text({"key"}), limit_in(fields), std::move(*accept), asks_exact(body, false)});
}

}  // namespace

request_kind kind_of(read_form form) {
  switch (form.kind) {
    case read_kind::batch: return request_kind::searches;
    case read_kind::by_id: return request_kind::retrieve;
    case read_kind::page: return request_kind::scroll;
    case read_kind::count: return request_kind::count;
    case read_kind::facet: return request_kind::facet;
    default: return kind_of(form.query);
  }
}

result<std::size_t> check_searches(read_form form, const json_value& body) {
  bool grouped = form.kind == read_kind::search && !body["group_by"].missing();
  std::size_t steps = 0;
  if (form.kind == read_kind::batch) {
    rest::decoder fields(body);
    const auto list = fields.array({"searches"});
    if (fields.failed()) return fields.fault();
    for (const auto element : list.as_array()) grouped = grouped || !json_value(element)["group_by"].missing();
    steps = count_steps(list);
  }
  if (grouped) return failure::validation("group_by", "would be ignored; use the route that ends in /groups");
  return steps;
}

result<void> check_read(read_form form, const json_value& body) {
  if (form.kind == read_kind::by_id) {
    rest::decoder fields(body);
    const auto list = fields.array({"ids"});
    if (fields.failed()) return fields.fault();
    for (const auto element : list.as_array())
      if (const auto id = rest::read_id(json_value(element), "ids"); !id) return id.error();
  } else if (form.kind == read_kind::facet) {
    rest::decoder fields(body);
    const auto key = fields.text({"key"});
    read_limit(fields);
    if (fields.failed()) return fields.fault();
    if (const auto path = payload_path::parse(key, "key"); !path) return path.error();
  }
  return {};
}

result<read_request> decode_read(read_form form, const json_value& body, const read_schema& schema) {
  switch (form.kind) {
    case read_kind::search:
    case read_kind::batch: return decode_searches(form, body, schema);
    case read_kind::groups: return decode_groups(form.query, body, schema);
    case read_kind::by_id: return decode_ids(body, schema);
    case read_kind::page: return decode_page(body, schema);
    default: return decode_counts(form.kind, body, schema);
  }
}

}  // namespace waggle::qdrant
