#include "tools/mock-hub/sdk_operations.hpp"

#include <algorithm>

#include "base/ids.hpp"
#include "base/text_out.hpp"
#include "tools/mock-hub/shapes.hpp"

namespace waggle::mock::sdk {
namespace {

struct invocation {
  hub_records& records;
  std::string id;  ///< from the path
  const std::map<std::string, std::string>& query;
  json::object body;
  unix_ms now;
  const meanings& meant;
};

std::int64_t required_count(const json::object& body, std::string_view name) {
  const auto count = number_or(body, name, -1);
  if (count < 0) throw refusal(400, std::string(name) + " must be an unsigned integer");
  return count;
}

const user& existing_user(const invocation& c, const std::string& id) {
  const auto found = c.records.state.users().find(id);
  if (found == c.records.state.users().end() || found->second.status == "deleted") throw refusal(404, "User not found");
  return found->second;
}

const user& collection_owner(const invocation& c) {
  const auto owner = c.records.usage.owner_of(c.id);
  if (!owner) throw refusal(404, "Collection not found");
  return existing_user(c, *owner);
}

/// The SDK's types cannot say "unlimited".
std::int64_t limit_of(const user& who, const std::string& name) {
  const auto found = who.limits.find(name);
  return found != who.limits.end() && found->second.value_or(-1) >= 0 ? *found->second : std::int64_t{UINT32_MAX};
}

bool has_project(const user& who, const std::string& project) {
  return std::ranges::find(who.projects, project) != who.projects.end();
}

const user& project_owner(const invocation& c, const std::string& project) {
  if (c.meant.projects != "checked") return existing_user(c, project);
  for (const auto& [id, who] : c.records.state.users())
    if (has_project(who, project)) return existing_user(c, id);
  throw refusal(404, "Project not found");
}

/// Of a call about a collection.
json::object vector_quota(const invocation& c, const user& who) {
  const auto most = limit_of(who, "vector_count");
  const auto current = c.meant.vector_limit == "collection"
                           ? c.records.usage.of(collection_owner(c).id).collections.at(c.id).vector_count
                           : c.records.usage.of(who.id).gauges["vector_count"];
  return {{"max_vectors", most}, {"current_vectors", current}, {"can_insert", current < most}};
}

json::object user_collections(const invocation& c) {
  const auto& who = existing_user(c, c.id);
  auto list = collections_body(c.records.usage.of(who.id));
  for (auto& item : list) {
    auto& one = item.as_object();
    one.erase("storage_bytes");
    const auto& project = c.records.usage.of(who.id).collections.at(required_text(one, "collection_id")).project;
    one["project_id"] = project.empty() ? who.id : project;
    one["project_name"] = who.name;
  }
  return {{"user_id", who.id},
          {"collections", list},
          {"total_collections", list.size()},
          {"plan", who.plan},
          {"collection_limit", limit_of(who, "collection_count")}};
}

json::object register_collection(const invocation& c) {
  const auto& who = existing_user(c, c.id);
  collection_usage fresh;
  fresh.name = required_text(c.body, "collection_name");
  fresh.dimension = required_count(c.body, "dimension");
  fresh.created_at = c.now;
  if (fresh.dimension == 0) throw refusal(400, "dimension must be positive");
  fresh.project = required_text(c.body, "project_id");
  if (std::array<std::uint8_t, 16> project{}; !parse_uuid(fresh.project, project))
    throw refusal(400, "project_id must be a UUID");
  if (c.meant.projects == "checked" && !has_project(who, fresh.project)) throw refusal(404, "Project not found");
  auto& usage = c.records.usage.of(who.id);
  for (const auto& [id, known] : usage.collections)
    if (known.name == fresh.name) return {{"collection_id", id}, {"collection_name", known.name}, {"created", false}};
  if (usage.gauges["collection_count"] >= limit_of(who, "collection_count"))
    throw refusal(429, "Collection limit reached");
  const auto id = c.records.state.draw_uuid();
  usage.collections[id] = fresh;
  ++usage.gauges["collection_count"];
  return {{"collection_id", id}, {"collection_name", fresh.name}, {"created", true}};
}

json::object validation(const invocation& c) {
  if (!c.query.contains("user_id")) throw refusal(400, "user_id is missing");
  const auto& who = existing_user(c, c.query.at("user_id"));
  return {{"valid", collection_owner(c).id == who.id},
          {"user_id", who.id},
          {"collection_id", c.id},
          {"quota", vector_quota(c, who)},
          {"plan", who.plan}};
}

json::object put_usage(const invocation& c) {
  const auto& who = collection_owner(c);
  auto vectors = required_count(c.body, "vector_count"), bytes = required_count(c.body, "storage_bytes");
  auto& usage = c.records.usage.of(who.id);
  auto& collection = usage.collections.at(c.id);
  if (c.meant.vector_usage == "increments") {
    vectors += collection.vector_count;
    bytes += collection.storage_bytes;
  }
  usage.gauges["vector_count"] += vectors - std::exchange(collection.vector_count, vectors);
  usage.gauges["storage_bytes"] += bytes - std::exchange(collection.storage_bytes, bytes);
  ++usage.reports;
  return {{"success", true}, {"updated", true}, {"quota", vector_quota(c, who)}};
}

json::object quota_check(const invocation& c) {
  const auto& who = project_owner(c, required_text(c.body, "project_id"));
  const std::string name =
      required_text(c.body, "operation") == "create_collection" ? "collection_count" : "vector_count";
  const auto most = limit_of(who, name);
  // The request names no collection.
  const bool counts = name != "vector_count" || c.meant.vector_limit == "user";
  const auto remaining = std::max<std::int64_t>(0, most - (counts ? c.records.usage.of(who.id).gauges[name] : 0));
  return {{"allowed", number_or(c.body, "estimated_size", 1) <= remaining}, {"remaining", remaining}, {"limit", most}};
}

json::object database(const invocation& c) {
  const auto& who = existing_user(c, c.id);
  auto used = c.records.usage.of(who.id).gauges;
  const json::object quota{{"max_nodes", limit_of(who, "node_count")},
                           {"current_nodes", used["node_count"]},
                           {"max_relationships", limit_of(who, "relationship_count")},
                           {"current_relationships", used["relationship_count"]},
                           {"storage_limit_mb", limit_of(who, "graph_storage_mb")},
                           {"storage_used_mb", used["graph_storage_bytes"] >> 20}};
  const json::object credits{{"available", 0}, {"total", 0}, {"used", 0}};
  return {{"database_name", "user_" + who.id}, {"quota", quota}, {"credits", credits}};
}

json::object put_graph_usage(const invocation& c) {
  auto& usage = c.records.usage.of(existing_user(c, c.id).id);
  const counters figures{{"node_count", required_count(c.body, "nodes_created")},
                         {"relationship_count", required_count(c.body, "relationships_created")},
                         {"graph_storage_bytes", required_count(c.body, "storage_bytes")},
                         {"credits_used", required_count(c.body, "credits_used")}};
  for (const auto& [name, figure] : figures) {
    const bool adds =
        c.meant.graph_usage == "increments" || (c.meant.graph_usage == "mixed" && name != "graph_storage_bytes");
    usage.gauges[name] = figure + (adds ? usage.gauges[name] : 0);
  }
  ++usage.reports;
  return {};
}

void require_one_of(const std::string& word, std::initializer_list<std::string_view> variants) {
  if (std::find(variants.begin(), variants.end(), word) == variants.end())
    throw refusal(400, "unknown variant " + word);
}

json::object generate_key(const invocation& c) {
  const auto service = required_text(c.body, "service");
  require_one_of(service, {"vectorizer", "nexus", "synap", "lesstokens"});
  const auto permissions = find_texts(c.body, "permissions");
  if (!permissions) throw refusal(400, "permissions is missing");
  for (const auto& one : *permissions) require_one_of(one, {"read", "write", "delete", "admin"});
  json::object key{{"service", service},
                   {"name", required_text(c.body, "name")},
                   {"permissions", to_json(*permissions)},
                   {"created_at", format_rfc3339(c.now)}};
  if (const auto expires = find_text(c.body, "expires_at")) key["expires_at"] = format_rfc3339(parse_rfc3339(*expires));
  const auto id = c.records.state.draw_uuid();
  auto& stored = c.records.sdk_keys[id] = key;
  stored["id"] = id;
  stored["active"] = true;
  key["success"] = true;
  key["access_key_id"] = id;
  key["access_key"] = "hh_test_" + c.records.state.draw_hex32();
  return key;
}

json::object list_keys(const invocation& c) {
  json::object out;
  auto& keys = out["keys"].emplace_array();
  for (const auto& [id, key] : c.records.sdk_keys)
    if (!c.query.contains("service") || c.query.at("service") == required_text(key, "service")) keys.emplace_back(key);
  return out;
}

json::object get_key(const invocation& c) {
  if (!c.records.sdk_keys.contains(c.id)) throw refusal(404, "Access key not found");
  return c.records.sdk_keys.at(c.id);
}

json::object revoke_key(const invocation& c) {
  if (!get_key(c).at("active").as_bool()) throw refusal(400, "Access key already revoked");
  c.records.sdk_keys.at(c.id)["active"] = false;
  return {{"success", true}, {"message", "Access key revoked"}};
}

struct sdk_route {
  std::string_view operation, method, path;
  json::object (*handler)(const invocation&);
  int status = 200;
};

constexpr sdk_route sdk_routes[] = {
    {"list_collections", "GET", "/api/internal/vectorizer/users/{id}/collections", user_collections},
    {"create_collection", "POST", "/api/internal/vectorizer/users/{id}/collections", register_collection, 201},
    {"validate_collection", "GET", "/api/internal/vectorizer/collections/{id}/validate", validation},
    {"report_usage", "PUT", "/api/internal/vectorizer/collections/{id}/usage", put_usage},
    {"check_quota", "POST", "/api/internal/vectorizer/quota", quota_check},
    {"get_database", "GET", "/api/internal/nexus/users/{id}/database", database},
    {"report_graph_usage", "PUT", "/api/internal/nexus/users/{id}/usage", put_graph_usage},
    {"manage_keys", "POST", "/api/internal/access-keys/generate", generate_key, 201},
    {"manage_keys", "GET", "/api/internal/access-keys", list_keys},
    {"manage_keys", "GET", "/api/internal/access-keys/{id}", get_key},
    {"manage_keys", "DELETE", "/api/internal/access-keys/{id}", revoke_key},
};

}  // namespace

std::optional<route_match> find_route(std::string_view method, std::string_view path) {
  for (const auto& one : sdk_routes)
    if (auto parameters = match_path(one.path, path); parameters && one.method == method)
      return route_match{std::string(one.operation), std::move(*parameters), true, method != "GET"};
  return std::nullopt;
}

bool is_operation(std::string_view name) {
  return std::ranges::any_of(sdk_routes, [name](const sdk_route& one) { return one.operation == name; });
}

answer serve(hub_records& records, const request& call, unix_ms now, const meanings& meant) {
  for (const auto& one : sdk_routes)
    if (auto parameters = match_path(one.path, call.path); parameters && one.method == call.method) {
      answer out;
      out.status = one.status;
      out.body = one.handler({records, (*parameters)["id"], call.query, parse_object(call.body), now, meant});
      return out;
    }
  throw refusal(404, "there is no such path");
}

}  // namespace waggle::mock::sdk
