#include "actors/operations/queries.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/empty_results.hpp"
#include "actors/operations/execution.hpp"
#include "actors/operations/inference.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/query_stages.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/payload/uuid.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/vector_codec.hpp"

namespace waggle::ops {
namespace {

void scale_to_unit_length(std::span<float> vector) {
  double squares = 0;
  for (const float v : vector) squares += static_cast<double>(v) * v;
  if (squares == 0) return;
  const double length = std::sqrt(squares);
  for (float& v : vector) v = static_cast<float>(v / length);
}

/// Vectors of the points that the examples name, from one collection. Qdrant stores those of a cosine collection with
/// unit length, and leaves the vectors of a request as they are; an average shows the difference. As there, an unknown
/// point is reported before an unknown vector.
result<void> look_up(const collection_reader& reader, const result<const vector_target*>& target,
                     const std::vector<example*>& examples) {
  std::vector<std::string> ids;
  ids.reserve(examples.size());
  for (const auto* e : examples) ids.push_back(e->id->str());
  const auto stored = stored_ids(reader, ids);
  if (!stored) return stored.error();
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = (*stored)[i].front();
  auto next = examples.begin();
  std::size_t floats = 0;
  return reader.get_each(ids, [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
    if (!found) {
      auto text = get_point_or_text(reader, id);
      if (!text) return text.error();
      found = std::move(*text);
    }
    if (!found) return failure(ec::vector_not_found, "No point with id " + id + " found");
    if (!target) return target.error();
    const auto& from = **target;
    const auto row = fields_of(found->seq, found->data);
    const auto stored_vector = from.of(row);
    if (!stored_vector)
      return failure::validation("query",
                                 "Vector with name \"" + from.space.name + "\" for point " + id + " is missing");
    auto vector = stored_vector->copy();
    const auto& layout = vector.layout;
    if (layout.measure == metric::cosine && layout.stored_as != datatype::uint8)
      for (std::size_t at = 0; at < vector.values.size(); at += layout.dimension)
        scale_to_unit_length(std::span(vector.values).subspan(at, layout.dimension));
    floats += vector.values.size();
    if (floats > held_floats_max) return failure::validation("searches", "use too many example vectors; send fewer");
    **next++ = {std::move(found->data.id), std::move(vector)};
    return true;
  });
}

/// Sets the step's target. A step without examples needs none, but must not name an unknown one.
result<void> choose_target(query_step& step, const open_collection& in) {
  for (const auto* list : {&step.positive, &step.negative})
    for (const auto& e : *list) {
      if (step.using_name.empty()) step.using_name = e.vector.name;
      if (!e.vector.name.empty() && e.vector.name != step.using_name)
        return failure::validation("using", "names a different vector than the query does");
    }
  if (step.needs_vectors() || !step.using_name.empty()) {
    const auto target = in.vectors.for_query(step.using_name, "using");
    if (!target) return target.error();
    step.target = **target;
  }
  if (step.asks_idf && !step.target.space.idf)
    return failure::validation("params.idf", "needs a sparse vector with the `idf` modifier");
  return {};
}

/// Qdrant compares a uint8 vector with a query of that type.
result<void> fit_examples(query_step& step) {
  const auto& space = step.target.space;
  for (auto* list : {&step.positive, &step.negative})
    for (auto& e : *list) {
      if (auto fits = rest::fit_vector(space, e.vector, "vector"); !fits) return fits;
      if (space.layout.stored_as == datatype::uint8) vector_codec::round_to(datatype::uint8, e.vector.values);
    }
  return {};
}

/// From here on every step has its target, and every example a vector that fits it.
reply<void> resolve(context& c, const open_collection& in, std::span<query_request> queries) {
  // By collection, where "" is this one, and by the vector's name.
  std::map<std::pair<std::string, std::string>, std::vector<example*>> named;
  std::vector<pending_vector> documents;
  std::size_t floats = 0;
  result<void> fine;
  for (auto& q : queries)
    each_step(q.root, [&](query_step& step) {
      if (step.order) step.order->follow_index(in.filters());
      if (auto chosen = choose_target(step, in); !chosen) fine = std::move(chosen);
      if (step.lookup_from == in.config().name || step.lookup_from == in.name) {
        if (const auto known = in.vectors.for_query(step.lookup_name, "lookup_from.vector");
            !known && !step.lookup_name.empty())
          fine = known.error();
        step.lookup_from.reset();
      }
      const auto& name = step.lookup_name.empty() && !step.lookup_from ? step.using_name : step.lookup_name;
      if (step.lookup_from) named.try_emplace({*step.lookup_from, name});  // it must exist, even if no id is of it
      for (auto* list : {&step.positive, &step.negative})
        for (auto& e : *list) {
          floats += std::max<std::size_t>(e.vector.values.size(), step.target.space.layout.dimension);
          if (e.id) named[{step.lookup_from.value_or(""), name}].push_back(&e);
          if (e.text) documents.push_back({&*e.text, &step.target, &e.vector});
        }
    });
  if (!fine) co_return fine.error();
  if (floats > held_floats_max)  // each example has its own copy
    co_return failure::validation("searches", "use too many example vectors; send fewer");
  if (!named.empty() && named.begin()->first.first.empty())
    if (const auto whole = co_await wait_for_rewrite(c, in); !whole) co_return whole;
  for (auto& entry : named) {
    result<open_collection> from = in;
    if (!entry.first.first.empty()) from = co_await open(c, entry.first.first, false);
    if (!from) co_return from.error();
    if (entry.second.empty()) continue;
    const auto target = from->vectors.for_query(entry.first.second, "lookup_from.vector");
    auto work = c.db.read_disk(c.scope, [&] { return look_up(*from->reader, target, entry.second); });
    auto done = co_await std::move(work);
    if (!done) co_return done.error();
  }
  if (!documents.empty()) fine = co_await embed_queries(c, in.reader->record(), documents);
  for (auto& q : queries)
    each_step(q.root, [&fine](query_step& step) {
      if (fine) fine = fit_examples(step);
    });
  co_return fine;
}

/// Of a point, a pair or a value in an answer, without ids and data.
constexpr std::size_t entry_bytes = 40;

/// About what the points take in an answer.
std::size_t weight_of(const query_result& found, const open_collection& in, const selection& show) {
  std::size_t bytes = 0;
  found.each_point([&](const scored_point& p, const point_group*) {
    bytes += entry_bytes + p.row.id.size() + (show.payload.any() ? p.row.payload.size() : 0) +
             (show.vector ? 12 * in.config().dimension + 3 * p.row.vectors.named_bytes() : 0);
  });
  return bytes;
}

result<void> reserve_response(call_context& scope, std::size_t bytes) {
  if (bytes <= answer_bytes_max) return scope.reserve_answer(bytes);
  return failure(ec::payload_too_large,
                 "The response would be larger than 128 MiB; ask for fewer points, or omit vectors or payloads");
}

/// The stored id of each. Several spellings of a UUID give its point once.
result<std::vector<std::string>> ids_to_read(const collection_reader& reader, const std::vector<std::string>& asked) {
  const auto stored = stored_ids(reader, asked);
  if (!stored) return stored.error();
  std::map<std::string_view, std::string_view> asked_as;
  std::vector<std::string> ids;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const auto& id = (*stored)[i].front();
    if (asked_as.emplace(id, asked[i]).first->second == asked[i]) ids.push_back(id);
  }
  return ids;
}

/// Like `collection_reader::get_each`, but a chunked text is found too.
result<void> each_point_or_text(const collection_reader& reader, const std::vector<std::string>& stored,
                                const collection_reader::point_taker& take) {
  const auto texts = texts_among(reader, stored);
  if (!texts) return texts.error();
  return reader.get_each(stored, [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
    if (texts->contains(id)) {
      auto whole = get_point_or_text(reader, id);
      if (!whole) return whole.error();
      found = std::move(*whole);
    }
    return take(id, found);
  });
}

/// Fills in the groups' `lookup`. `bytes` is the size of the answer without them.
result<void> join_groups(call_context& scope, const group_lookup& lookup, std::vector<point_group>& groups,
                         std::size_t bytes) {
  std::vector<std::string> ids;
  std::vector<point_group*> joined;
  json_parser parser;
  for (auto& group : groups) {
    const auto value = parser.parse(group.id);
    const auto id = value ? rest::read_id(*value, "group_by") : value.error();
    if (!id) continue;  // no point can have it
    ids.push_back(id->str());
    joined.push_back(&group);
  }
  const auto stored = stored_ids(*lookup.from.reader, ids);
  if (!stored) return stored.error();
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = (*stored)[i].front();
  auto next = joined.begin();
  const auto join = [&](const std::string&, std::optional<point_record>& found) -> result<bool> {
    auto& group = **next++;
    // The string "7" does not name the point 7.
    if (!found || found->data.id.integer() == group.id.starts_with('"')) return true;
    auto text = lookup.encode(*found);
    if (!text) return text.error();
    bytes += text->size();
    if (const auto room = reserve_response(scope, bytes); !room) return room.error();
    group.lookup = std::move(*text);
    return true;
  };
  return each_point_or_text(*lookup.from.reader, ids, join);
}

/// A scroll lists a point once for each of its values. The first `limit` entries all belong to the first `limit`
/// points.
std::vector<scored_point> once_per_value(const std::vector<scored_point>& points, const ordering& order,
                                         std::size_t limit) {
  using entry = std::pair<long double, const scored_point*>;
  const auto before = [&](const entry& a, const entry& b) {
    return a.first != b.first ? order.before(a.first, b.first) : place_of(a.second->row) < place_of(b.second->row);
  };
  std::set<entry, decltype(before)> first(before);
  for (const auto& one : points) {
    work_limit::check();
    for (const auto value : order.values(one.row.payload)) {
      first.emplace(value, &one);
      if (first.size() > limit) first.erase(std::prev(first.end()));
    }
  }
  std::vector<scored_point> entries;
  for (const auto& [value, one] : first) entries.emplace_back(*one).order_value = order_text(value);
  return entries;
}

result<std::string> encode_facet(call_context& scope, const encoder<std::vector<facet_count>>& encode,
                                 const std::vector<facet_count>& values) {
  std::size_t bytes = 0;
  for (const auto& one : values) bytes += entry_bytes + one.value.size();
  if (const auto room = reserve_response(scope, bytes); !room) return room.error();
  return encode(values);
}

result<scored_points> points_of_page(shard_view::views views, const page& p, std::size_t limit) {
  if (p.order && shard_view::line_of(views) == nullptr) return ordered_points(views, *p.order, p.accept, limit, true);
  query_step step;
  step.what = p.order ? query_step::kind::order : query_step::kind::by_id;
  step.order = p.order;
  step.from = p.offset;
  step.accept = p.accept;
  step.limit = limit;
  auto rows = query_run(views, {.vectors = p.show.vector}).run(step);
  if (rows && p.order) *rows = once_per_value(*rows, *p.order, limit);
  return rows;
}

/// For an empty result. Under a declared index, values of other types do not count, as in Qdrant.
result<void> check_order(const open_collection& in, const std::optional<ordering>& order, const filter& accept) {
  if (!order || order->type != index_type::none) return {};
  return check_orderable(in.reader->views(), *order, accept, in.filters());
}

result<void> check_orders(const open_collection& in, query_step& root) {
  result<void> fine;
  each_step(root, [&](const query_step& step) {
    if (fine) fine = check_order(in, step.order, step.accept);
  });
  return fine;
}

}  // namespace

result<filter> open_collection::read_filter(const json_value& body) const {
  if (body["filter"].missing()) return filter();
  return filter::parse(body["filter"], filters());
}

reply<open_collection> open(context& c, std::string name, bool views) {
  auto reader = co_await c.db.open(c.scope, name, views);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  auto schema = record.schema();
  auto vectors = catalog_of(record.config, *schema);
  open_collection opened{std::move(*reader), std::move(name), std::move(vectors), std::move(schema)};
  co_return opened;
}

reply<void> wait_for_rewrite(context& c, const open_collection& in) {
  if (!in.reader->record().restoring()) co_return result<void>();
  const auto stored = co_await c.db.open(c.scope, in.name, false);
  if (!stored) co_return stored.error();
  const auto reloaded = co_await c.db.open(c.scope, in.name, true);
  if (!reloaded) co_return reloaded.error();
  co_return result<void>();
}

reply<void> reserve_steps(context& c, std::size_t steps) {
  // The body and its parser stay meanwhile, and a growing list holds its elements twice.
  return c.scope.reserve_input(6 * c.scope.input_bytes() + 2 * steps * sizeof(query_request));
}

reply<void> reserve_ids(context& c, std::size_t ids) {
  return c.scope.reserve_input(6 * c.scope.input_bytes() + ids * point_budget::point_bytes);
}

reply<std::vector<std::string>> query(context& c, const open_collection& in, std::span<query_request> queries,
                                      const encoder<scored_points, selection>& encode) {
  auto resolved = co_await resolve(c, in, queries);
  if (!resolved) co_return resolved.error();
  std::vector<std::string> answers;
  std::size_t answered = 0;
  const selection* show = nullptr;
  const auto take = [&](query_result& found) -> result<void> {
    if (found.points.empty())
      if (auto fine = check_orders(in, queries[answers.size() - 1].root); !fine) return fine;
    if (auto fits = reserve_response(c.scope, answered + weight_of(found, in, *show)); !fits) return fits;
    read_shown_vectors(found, *show);
    auto text = encode(found.points, *show);
    if (!text) return text.error();
    answers.back() = std::move(*text);
    return {};
  };
  const result_sink sink = std::cref(take);
  std::vector<query_request*> plans;
  plans.reserve(queries.size());
  for (auto& plan : queries) plans.push_back(&plan);
  batch_execution execution(c, *in.reader, std::move(plans));
  for (std::size_t index = 0; index < queries.size(); ++index) {
    show = &queries[index].show;
    answers.emplace_back();
    if (const auto done = co_await execution.execute(index, sink); !done) co_return done.error();
    answered += answers.back().size();
  }
  co_return answers;
}

reply<std::string> query_groups(context& c, const open_collection& in, query_request& request, const grouping& wanted,
                                const group_lookup* lookup, const encoder<std::vector<point_group>>& encode) {
  auto resolved = co_await resolve(c, in, std::span(&request, 1));
  if (!resolved) co_return resolved.error();
  request.groups = wanted;
  std::vector<point_group> groups;
  std::size_t bytes = 0;
  const result_sink keep = [&](query_result& found) -> result<void> {
    bytes = weight_of(found, in, request.show);
    if (auto fits = reserve_response(c.scope, bytes); !fits) return fits;
    read_shown_vectors(found, request.show);
    groups = std::move(found.groups);
    return {};
  };
  if (const auto done = co_await execute(c, *in.reader, request, keep); !done) co_return done.error();
  if (lookup != nullptr) {
    auto joining = c.db.read_disk(c.scope, [&] { return join_groups(c.scope, *lookup, groups, bytes); });
    if (const auto joined = co_await std::move(joining); !joined) co_return joined.error();
  }
  auto encoding = c.db.compute(c.scope, [&] { return encode(groups); });
  co_return co_await std::move(encoding);
}

reply<std::string> distances(context& c, const open_collection& in, const matrix_request& request,
                             const encoder<distance_matrix>& encode) {
  return c.db.compute(c.scope, [&]() -> result<std::string> {
    const auto views = in.reader->views();
    if (const auto usable = check_lost_vectors(c.scope, views); !usable) return usable.error();
    const auto matrix = sample_distances(views, request);
    if (!matrix) return matrix.error();
    std::size_t bytes = 0;
    for (const auto& entry : matrix->entries)
      bytes += entry_bytes + matrix->points[entry.row].row.id.size() + matrix->points[entry.column].row.id.size();
    if (const auto room = reserve_response(c.scope, bytes); !room) return room.error();
    auto out = encode(*matrix);
    c.scope.saw_results(matrix->entries.size(), 0);
    return out;
  });
}

reply<std::string> scroll(context& c, const open_collection& in, page& p, const encoder<scored_points>& encode) {
  if (p.order) p.order->follow_index(in.filters());
  if (p.offset && canonical_uuid(p.offset->str())) {
    if (const auto whole = co_await wait_for_rewrite(c, in); !whole) co_return whole.error();
    auto finding = c.db.read_disk(c.scope, [&] { return ids_to_read(*in.reader, {p.offset->str()}); });
    const auto stored = co_await std::move(finding);
    if (!stored) co_return stored.error();
    p.offset = point_id::trusted(stored->front(), false);
  }
  auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
    const auto views = in.reader->views();
    if (const auto usable = check_lost_vectors(c.scope, views, p.show.vector, &p.accept); !usable)
      return usable.error();
    const memory_request reserve = [&c](std::size_t bytes) { return c.scope.reserve_answer(bytes); };
    const auto list = [&](std::size_t limit) { return points_of_page(views, p, limit); };
    auto rows = point_budget(views, &reserve).find_up_to(0, p.order ? p.limit : p.limit + 1, list);
    if (!rows) return rows.error();
    if (p.show.vector) read_vectors(*rows);
    if (rows->empty())
      if (const auto fine = check_order(in, p.order, p.accept); !fine) return fine.error();
    return encode(*rows);
  });
  co_return co_await std::move(work);
}

reply<std::size_t> count(context& c, const open_collection& in, const filter& accept) {
  return c.db.compute(c.scope, [&]() -> result<std::size_t> {
    const auto views = in.reader->views();
    if (const auto usable = check_lost_vectors(c.scope, views, false, &accept); !usable) return usable.error();
    return shard_view::count(views, accept.matches_all() ? nullptr : &accept);
  });
}

reply<std::string> facet(context& c, const open_collection& in, const std::string& key, const filter& accept,
                         std::size_t limit, const encoder<std::vector<facet_count>>& encode) {
  return c.db.compute(c.scope, [&, limit]() -> result<std::string> {
    const auto views = in.reader->views();
    if (const auto usable = check_lost_vectors(c.scope, views, false, &accept); !usable) return usable.error();
    const auto path = payload_path::parse(key, "key");
    if (!path) return path.error();
    const auto type = in.filters().type_for(*path, index_use::grouping);
    const auto finish = [&](const std::vector<facet_count>& values) -> result<std::string> {
      if (values.empty() && type == index_type::none)
        if (const auto fine = check_countable(views, key, accept, in.filters()); !fine) return fine.error();
      return encode_facet(c.scope, encode, most_frequent(values, limit));
    };
    if (shard_view::line_of(views) == nullptr) return finish(count_facet(views, *path, accept, type).values);
    const auto sums = count_values(views, key, accept, type);
    std::vector<facet_count> values;
    values.reserve(sums.size());
    for (const auto& [value, points] : sums) values.push_back({value, points});
    return finish(values);
  });
}

reply<void> retrieve(context& c, const open_collection& in, const std::vector<std::string>& ids,
                     const point_sink& sink) {
  return c.db.read_disk(c.scope, [&]() -> result<void> {
    const auto stored = ids_to_read(*in.reader, ids);
    if (!stored) return stored.error();
    return each_point_or_text(*in.reader, *stored, [&](const std::string&, auto& found) -> result<bool> {
      if (const auto taken = found ? sink(*found) : result<void>(); !taken) return taken.error();
      return true;
    });
  });
}

reply<std::optional<point_record>> retrieve_one(context& c, const open_collection& in, const std::string& id) {
  return c.db.read_disk(c.scope, [&]() -> result<std::optional<point_record>> {
    const auto stored = ids_to_read(*in.reader, {id});
    return stored ? get_point_or_text(*in.reader, stored->front()) : stored.error();
  });
}

}  // namespace waggle::ops
