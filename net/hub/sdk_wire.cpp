#include "net/hub/sdk_wire.hpp"

#include <algorithm>
#include <cctype>

#include "base/datetime.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "net/hub/hub_plan.hpp"
#include "net/hub/hub_wire.hpp"

namespace waggle::hub_sdk {
namespace {

std::string collections_path(const tenant_id& user) {
  return "/api/internal/vectorizer/users/" + to_string(user) + "/collections";
}
std::string collection_path(const uuid& id) { return "/api/internal/vectorizer/collections/" + format_uuid(id); }
std::string graph_path(const tenant_id& user) { return "/api/internal/nexus/users/" + to_string(user); }

failure unexpected(std::string_view type) {
  failure f(ec::io_error, "HiveHub's response is not the expected " + std::string(type));
  f.log_text = f.message;
  return f;
}

/// Invalid JSON gives a value without members.
json_value root_of(json_parser& parser, std::string_view body) {
  const auto root = parser.parse(body);
  return root ? *root : json_value();
}

bool read_uuid(const json_value& value, uuid& out) { return value.is_string() && parse_uuid(value.as_string(), out); }

bool is_about(const json_value& root, const tenant_id& user) {
  uuid id{};
  return read_uuid(root["user_id"], id) && id == user.bytes;
}

std::vector<std::string> permissions_named(std::string word) {
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (word == "read_only") return {"read"};
  if (word == "read_write") return {"read", "write", "delete"};
  if (word == "read" || word == "write" || word == "delete" || word == "admin") return {word};
  return {};
}

result<graph_totals> read_graph_figures(std::string_view body, std::string_view nodes, std::string_view relationships,
                                        std::string_view storage_mib) {
  json_parser parser;
  const auto quota = root_of(parser, body)["quota"];
  graph_totals figures;
  std::uint64_t mib = 0;
  if (!quota[nodes].get_uint64(figures.nodes) || !quota[relationships].get_uint64(figures.relationships) ||
      !quota[storage_mib].get_uint64(mib))
    return unexpected("DatabaseInfo");
  figures.bytes = std::min(mib, UINT64_MAX >> 20) << 20;
  return figures;
}

}  // namespace

std::vector<std::pair<std::string, std::string>> headers(std::string_view service_key) {
  // The crate sends no request ID. Our HTTP client uses its echo to recognise the response to an earlier request.
  return {{"X-Service-Key", std::string(service_key)},
          {"Content-Type", "application/json"},
          {"X-Request-Id", new_uuid_v7()}};
}

request list_collections(const tenant_id& user) { return {"GET", collections_path(user), ""}; }

request validate_collection(const uuid& collection, const tenant_id& user) {
  return {"GET", collection_path(collection) + "/validate?user_id=" + to_string(user), ""};
}

request create_collection(const tenant_id& user, const uuid& project, std::string_view name, std::uint32_t dimension) {
  request out{"POST", collections_path(user), ""};
  json_writer w(out.body);
  w.begin_object().member("collection_name", name).member("project_id", format_uuid(project));
  w.member("dimension", std::max(dimension, 1U)).end_object();  // HiveHub rejects 0
  return out;
}

request update_usage(const uuid& collection, const vector_totals& totals) {
  request out{"PUT", collection_path(collection) + "/usage", ""};
  json_writer w(out.body);
  w.begin_object().member("vector_count", totals.vectors).member("storage_bytes", totals.bytes).end_object();
  return out;
}

request check_quota(const uuid& project, std::string_view operation, std::uint64_t size) {
  return {"POST", "/api/internal/vectorizer/quota", check_quota_request(tenant_id{project}, operation, size)};
}

request get_database(const tenant_id& user) { return {"GET", graph_path(user) + "/database", ""}; }

request update_graph_usage(const tenant_id& user, const graph_totals& totals) {
  request out{"PUT", graph_path(user) + "/usage", ""};
  json_writer w(out.body);
  w.begin_object().member("nodes_created", totals.nodes).member("relationships_created", totals.relationships);
  w.member("storage_bytes", totals.bytes).member("credits_used", 0).end_object();
  return out;
}

result<std::string> generate_key_body(const hub_access_key& wanted, std::string_view service) {
  if (!wanted.user.empty() || wanted.functions)
    return failure(ec::validation_error, "With hub.protocol: sdk, HiveHub's keys have no tenant and no function list");
  std::vector<std::string> permissions;
  for (const auto& word : wanted.permissions) {
    const auto named = permissions_named(word);
    if (named.empty())
      return failure(ec::validation_error,
                     "HiveHub's SDK has no permission '" + word + "'; use read, write, delete or admin");
    for (const auto& one : named)
      if (std::find(permissions.begin(), permissions.end(), one) == permissions.end()) permissions.push_back(one);
  }
  std::string out;
  json_writer w(out);
  w.begin_object().member("service", service).member("name", wanted.name).member("permissions", permissions);
  if (!wanted.expires_at.empty()) w.member("expires_at", wanted.expires_at);
  w.end_object();
  return out;
}

result<collection_list> read_collections(std::string_view body, const tenant_id& user) {
  json_parser parser;
  const auto root = root_of(parser, body);
  collection_list list;
  if (!is_about(root, user) || !root["collections"].is_array() || !root["collection_limit"].get_uint64(list.limit))
    return unexpected("UserCollectionsResponse");
  list.plan = read_plan(body);
  const auto prefix = "user_" + to_string(user) + ":";
  for (const auto item : root["collections"].as_array()) {
    const json_value from(item);
    auto& one = list.collections.emplace_back();
    if (!read_uuid(from["collection_id"], one.id) || !read_uuid(from["project_id"], one.project) ||
        !from["collection_name"].is_string() || !from["vector_count"].get_uint64(one.vectors))
      return unexpected("Collection");
    one.name = from["collection_name"].as_string();
    const auto created = from["created_at"].is_string() ? parse_instant(from["created_at"].as_string()) : std::nullopt;
    if (created) one.created_ms = 1000 * created->unix_seconds;
    if (one.name.starts_with(prefix)) one.name.erase(0, prefix.size());
  }
  std::ranges::sort(list.collections, {}, &registration::id);
  return list;
}

result<std::optional<vector_allowance>> read_allowance(std::string_view body, const tenant_id& user) {
  json_parser parser;
  const auto root = root_of(parser, body);
  if (root["valid"].is_bool() && !root["valid"].as_bool()) return std::optional<vector_allowance>();
  const auto quota = root["quota"];
  vector_allowance allowed;
  if (!is_about(root, user) || !quota["max_vectors"].get_uint64(allowed.most) ||
      !quota["current_vectors"].get_uint64(allowed.current) || !quota["can_insert"].is_bool())
    return unexpected("CollectionValidation");
  allowed.can_insert = quota["can_insert"].as_bool();
  return std::optional(allowed);
}

result<uuid> read_created(std::string_view body) {
  json_parser parser;
  uuid id{};
  if (!read_uuid(root_of(parser, body)["collection_id"], id)) return unexpected("CreateCollectionResponse");
  return id;
}

result<bool> read_success(std::string_view body) {
  json_parser parser;
  const auto success = root_of(parser, body)["success"];
  if (!success.is_bool()) return unexpected("object with `success`");
  return success.as_bool();
}

result<graph_totals> read_graph_limits(std::string_view body) {
  return read_graph_figures(body, "max_nodes", "max_relationships", "storage_limit_mb");
}

result<graph_totals> read_graph_usage(std::string_view body) {
  return read_graph_figures(body, "current_nodes", "current_relationships", "storage_used_mb");
}

}  // namespace waggle::hub_sdk
