// What the tools of core_table.cpp do. Their results go into a model's context, so they are short.
#include <array>
#include <set>

#include "actors/operations/point_reads.hpp"
#include "actors/operations/searches.hpp"
#include "actors/operations/vector_source.hpp"
#include "base/time_slice.hpp"
#include "net/mcp/tool_result.hpp"
#include "net/mcp/tool_run.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/point_pages.hpp"
#include "net/rest/point_writes.hpp"
#include "net/rest/search_decoders.hpp"
#include "net/rest/search_responses.hpp"
#include "storage/json/point_request.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::mcp {
namespace {

constexpr std::size_t hit_value_bytes_max = 2048;  ///< a chunk of the default size is shown whole
constexpr std::size_t listed_value_bytes_max = 200;

/// The configured default first.
std::vector<std::string> models_of(const rest::handler_context& c) {
  std::vector<std::string> names;
  for (const auto& one : c.db.providers().list(0))
    if (c.db.providers().is_remote(one.name))
      names.insert(one.name == c.config.collections.embedding_provider ? names.begin() : names.end(), one.name);
  return names;
}

void write_brief(json_writer& w, const collection_summary& one) {
  const auto& config = one.record.config;
  w.member("collection", config.name);
  if (!config.description.empty()) w.member("description", config.description);
  w.member("points", one.counters.points).member("dimension", config.dimension).key("model");
  if (!ops::has_model(one.record)) {
    w.null();
  } else {
    w.value(config.embedding_provider);
  }
}

tool_reply core_list_collections(tool_run& run) {
  const auto all = co_await run.c.db.list(run.c.scope);
  if (!all) co_return all.error();
  result_writer out;
  auto& w = out.json().key("collections").begin_array();
  for (const auto& one : *all) {
    if (!out.has_room()) break;
    write_brief(w.begin_object(), one);
    w.end_object();
  }
  w.end_array().member("models", models_of(run.c));
  co_return out.take();
}

tool_reply core_create_collection(tool_run& run) {
  const auto made = co_await rest::create_collection_from(run.c, run.arguments);
  if (!made) co_return made.error();
  result_writer out;
  write_brief(out.json(), *made);
  if (!ops::has_model(made->record))
    out.json().member("note", "Without a model, a search by text matches words, not meaning");
  co_return out.take();
}

/// The route's own error names `embedding`, which this tool does not offer.
result<void> check_text_or_vector(const json_value& points) {
  std::size_t index = 0;
  for (const auto element : points.as_array()) {
    end_slice_if_over();
    const json_value one(element);
    if (one.is_object() &&
        rest::decoder(one).member({"text", "vector", "embedding", "data", "named_vectors"}).missing())
      return rest::about_point(failure::validation("points", "each needs a `text` or a `vector`"), index,
                               points.size());
    ++index;
  }
  return {};
}

tool_reply core_upsert_points(tool_run& run) {
  if (const auto valid = check_text_or_vector(run.arguments["points"]); !valid) co_return valid.error();
  // A mistyped name must not become a new collection, least of all one without a model.
  if (const auto there = co_await run.c.db.open(run.c.scope, run.collection, false); !there) co_return there.error();
  const auto done = co_await rest::write_points(run.c, rest::write_form::points, run.collection, run.arguments);
  if (!done) co_return done.error();
  result_writer out;
  auto& w = out.json().member("inserted", done->inserted).member("updated", done->updated).key("ids").begin_array();
  for (const auto& item : done->items) w.value(item.id);
  w.end_array();
  co_return out.take();
}

std::string deletion_error(const ops::batch_item& item) {
  return item.code == ec::vector_not_found ? "Point '" + item.id + "' not found" : item.error;
}

std::string deletion_report(tool_run& run, const ops::write_result& done) {
  result_writer out;
  auto& w = out.json().key("errors").begin_array();
  std::size_t deleted = 0;
  for (const auto& item : done.items) {
    run.c.scope.saw_batch_item(item.code);
    if (item.code == ec::ok) {
      ++deleted;
    } else {
      w.value(deletion_error(item));
    }
  }
  w.end_array().member("deleted", deleted);
  if (deleted == 0) run.nothing_done = failure(done.items.at(0).code, deletion_error(done.items.at(0)));
  return out.take();
}

tool_reply core_delete_points(tool_run& run) {
  const auto done = co_await rest::write_points(run.c, rest::write_form::deletions, run.collection, run.arguments);
  if (!done) co_return done.error();
  co_return deletion_report(run, *done);
}

std::string query_report(const ops::search_result& found, const ops::search_request& request) {
  result_writer out;
  auto& w = out.json().key("results").begin_array();
  found.each_point([&](const ops::scored_point& hit, const ops::point_group* group) {
    if (!out.has_room()) return;
    end_slice_if_over();
    w.begin_object().member("id", hit.row.id).member("score", hit.score);
    rest::write_stage_scores(w, hit.stages);
    if (group != nullptr) w.member_raw("group", group->id);
    if (request.show.payload.any())
      write_short_payload(w, ops::select_payload(hit.row.payload, request.show.payload), hit_value_bytes_max);
    w.end_object();
  });
  w.end_array().member("mode", ops::name_of(found.mode));
  if (found.size() == 0 && found.mode == ops::search_mode::keyword)
    w.member("note",
             "Only words were matched, not meaning, and only in payload.content, where a point's `text` is stored; "
             "try other words, or list_points");
  return out.take();
}

tool_reply core_query(tool_run& run) {
  const auto request = rest::read_query(run.arguments, run.c.config.limits.search_limit_max);
  if (!request) co_return request.error();
  if (const auto may = rest::authorize_query(run.c, *request); !may) co_return may.error();
  const ops::encoder<ops::search_result> encode = [&request](const ops::search_result& found) -> result<std::string> {
    return query_report(found, *request);
  };
  co_return co_await ops::search(run.c, run.collection, *request, encode);
}

tool_reply core_get_point(tool_run& run) {
  const auto id = rest::read_point_id(run.arguments);
  if (!id) co_return id.error();
  const auto found = co_await ops::get_point(run.c, run.collection, *id);
  if (!found) co_return found.error();
  const auto& data = found->record.data;
  result_writer out;
  auto& w = out.json().member("id", data.id.str()).member_raw("payload", payload_text(data.payload));
  if (!found->chunk_ids.empty()) w.member("chunk_ids", found->chunk_ids);
  if (const auto wanted = run.arguments["with_vector"]; wanted.present() && wanted.as_bool()) {
    w.member("vector", std::span<const float>(data.vector));
    rest::write_named_vectors(w, point_vectors(data), &found->collection->record().config.vectors);
  }
  co_return out.take();
}

std::vector<std::string> payload_keys_of(const point_page& page) {
  constexpr std::size_t keys_max = 100;
  std::set<std::string> keys;
  json_parser parser;
  for (const auto& one : page.points) {
    end_slice_if_over();
    const auto payload = parser.parse(payload_text(one.data.payload));
    if (!payload || !payload->is_object()) continue;
    for (const auto member : payload->as_object())
      if (keys.size() < keys_max && member.key.size() <= listed_value_bytes_max) keys.emplace(member.key);
  }
  return {keys.begin(), keys.end()};
}

result<std::string> page_report(const rest::listed_page& page) {
  result_writer out;
  auto& w = out.json().key("points").begin_array();
  for (const auto& one : page.points) {
    end_slice_if_over();
    write_short_payload(w.begin_object().member("id", one.data.id.str()), one.data.payload, listed_value_bytes_max);
    w.end_object();
  }
  w.end_array().member("total", page.total).member("payload_keys", payload_keys_of(page));
  if (const auto cursor = page.cursor(); !cursor.empty()) w.member("next_cursor", cursor);
  return out.take();
}

result<rest::page_request> read_listing(rest::json_members arguments) {
  auto accept = rest::read_filter(arguments);
  if (!accept) return accept.error();
  rest::decoder fields(arguments);
  return rest::page_request{.limit = fields.optional_integer({"limit"}).value(),
                            .cursor = fields.optional_text({"cursor"}).value_or(""),
                            .accept = std::move(*accept),
                            .with_vectors = false,
                            .may_end_early = true};
}

tool_reply core_list_points(tool_run& run) {
  const auto request = read_listing(run.arguments);
  if (!request) co_return request.error();
  const auto page = co_await rest::read_page(run.c, run.collection, *request);
  if (!page) co_return page.error();
  auto writing = run.c.db.compute(run.c.scope, [&page] { return page_report(*page); });
  co_return co_await std::move(writing);
}

constexpr auto core_runners = std::to_array<tool_runner>({
    {"search", core_query},
    {"list_collections", core_list_collections},
    {"create_collection", core_create_collection},
    {"upsert_points", core_upsert_points},
    {"delete_points", core_delete_points},
    {"get_point", core_get_point},
    {"list_points", core_list_points},
});

}  // namespace

std::span<const tool_runner> core_tools() { return core_runners; }

}  // namespace waggle::mcp
