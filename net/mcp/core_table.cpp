// The tools of /mcp?tools=core. A model reads all of this text in every conversation, so a test bounds its size.
#include <algorithm>
#include <array>

#include "net/mcp/tool.hpp"

namespace waggle::mcp {
namespace {

constexpr std::string_view a_string = R"("type":"string")";
constexpr std::string_view a_name = R"("type":"string","minLength":1)";
constexpr argument in_collection{"collection", a_name, "Collection name", true};

// clang-format off
constexpr std::array core_create{
    argument{"collection", a_name, "Collection name", true, "name"},
    argument{"description", a_string, "What it holds"},
    argument{"model", a_string, "One of list_collections' models", false, "embedding_provider"},
    argument{"dimension", R"("type":"integer")", "Only for vectors of your own"}};
constexpr std::array core_upsert{in_collection,
    argument{"points", R"("type":"array","minItems":1,"items":{"type":"object","properties":{"id":{"type":["string","integer"]},)"
                       R"("text":{"type":"string"},"payload":{"type":"object"},"vector":{"type":"array","items":{"type":"number"}}}})",
             "Each has a text or a vector; payload holds fields to filter by", true}};
constexpr std::array core_search{in_collection,
    argument{"text", a_string, "A question or keywords", false, "", "query"},
    argument{"vector", R"("type":"array","items":{"type":"number"})", "A query vector of your own"},
    argument{"mode", R"("type":"string","enum":["keyword","semantic","hybrid"])", "For a text: hybrid if the collection has a model, else keyword"},
    argument{"filter", R"("type":"object")", R"(On the payload: {"must":[{"key":"kind","match":{"value":"a"}},{"key":"year","range":{"gte":2020}}]}; also should, must_not)"},
    argument{"limit", R"("type":"integer","minimum":1,"maximum":100,"default":5)", "Results, or groups"},
    argument{"offset", R"("type":"integer")", "How many to skip"},
    argument{"threshold", R"("type":"number")", "Lowest rerank score, or else vector score"},
    argument{"rerank", R"("type":["boolean","object"])", "true orders better, if the server has a reranker"},
    argument{"diversity", R"("type":"number")", "0 to 1; avoids similar results"},
    argument{"group_by", a_string, "A payload key; parent_id gives the best chunk of each document"},
    argument{"group_size", R"("type":"integer")", "Results per group, 1 by default"},
    argument{"with_payload", R"("type":["array","boolean"],"items":{"type":"string"})", "Payload keys to return"}};
constexpr std::array core_get{in_collection, argument{"id", R"("type":["string","integer"])", "Point id", true},
    argument{"with_vector", R"("type":"boolean")", "Also return its vectors"}};
constexpr std::array core_list{in_collection, argument{"filter", R"("type":"object")", "As in search"},
    argument{"limit", R"("type":"integer","minimum":1,"maximum":100,"default":10)", "Page size"},
    argument{"cursor", a_string, "next_cursor of the page before"}};
constexpr std::array core_delete{in_collection,
    argument{"ids", R"("type":"array","minItems":1,"items":{"type":["string","integer"]})", "Point ids", true, "", "id"}};
constexpr std::array core_drop{in_collection};

constexpr tool core(std::string_view function, tool t) {
  t.core_function = function;
  return t;
}

constexpr std::array core_table{
    core("list_collections", {"list_collections", "", "List the collections, with size and embedding model. Start here.",
         'R', false, true, "GET", "/collections", {}, {}}),
    core("search", {"search", "", "Find the best matches by meaning, keywords or both. Scores only order one result list.",
         'R', false, true, "POST", "/collections/{name}/query", core_search, {}}),
    core("get_vector", {"get_point", "", "Read a point's whole payload, which search and list_points may shorten.",
         'R', false, true, "POST", "/vector", core_get, {}}),
    core("list_vectors", {"list_points", "", "Browse or count points, and see their payload keys.",
         'R', false, true, "GET", "/collections/{name}/vectors", core_list, {}}),
    core("insert_vectors", {"upsert_points", "", "Store texts or vectors, searchable at once. An existing id is replaced. A long text becomes chunks id#0, id#1...",
         'W', true, false, "POST", "/collections/{name}/points", core_upsert, {}}),
    core("batch_delete", {"delete_points", "", "Delete points by id, a text with all its chunks.",
         'D', true, true, "POST", "/batch_delete", core_delete, {}}),
    core("create_collection", {"create_collection", "", "Create a collection. For texts a name is enough: it uses the server's embedding model, if there is one.",
         'C', false, true, "POST", "/collections", core_create, {}}),
    core("delete_collection", {"delete_collection", "", "Delete a collection and its points. No tool can undo this.",
         'C', true, true, "DELETE", "/collections/{name}", core_drop, {}}),
};
// clang-format on

}  // namespace

std::span<const tool> tools_of(tool_set set) { return set == tool_set::core ? core_table : tool_table(); }

const tool* find_tool(tool_set set, std::string_view name) {
  if (set == tool_set::core)
    if (const auto* found = std::ranges::find(core_table, name, &tool::name); found != core_table.end()) return found;
  return find_tool(name);
}

}  // namespace waggle::mcp
