// Finding keys in the table: by path, by alias, by section, by likeness.
#include "config/keys.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "base/nearest_name.hpp"
#include "config/map_keys.hpp"

namespace waggle {
namespace {
struct key_index {
  std::map<std::string_view, const key_spec*> by_path;
  std::set<std::string, std::less<>> sections;
  std::set<std::string, std::less<>> names;  ///< paths, aliases, secret files, sections

  key_index() {
    for (const auto& key : config_keys()) {
      by_path.emplace(key.path, &key);
      add_name(std::string(key.path));
      if (key.kind == value_kind::secret || key.kind == value_kind::secret_list)
        add_name(std::string(key.path) + "_file");
      if (key.alias.empty()) continue;
      by_path.emplace(key.alias, &key);
      add_name(std::string(key.alias));
    }
    for (const auto& key : config_map_keys()) names.emplace(split_map_path(key.path)->map);
  }
  void add_name(std::string name) {
    for (auto dot = name.find('.'); dot != std::string::npos; dot = name.find('.', dot + 1)) {
      sections.insert(name.substr(0, dot));
      names.insert(name.substr(0, dot));
    }
    names.insert(std::move(name));
  }
};

const key_index& index() {
  static const key_index made;
  return made;
}

std::string_view last_part(std::string_view path) {
  const auto dot = path.rfind('.');
  return dot == std::string_view::npos ? path : path.substr(dot + 1);
}
}  // namespace

const key_spec* find_config_key(std::string_view path) {
  const auto it = index().by_path.find(path);
  return it == index().by_path.end() ? find_map_key(path) : it->second;
}

bool holds_path(const key_spec& key) {
  const auto word = key.path.substr(key.path.find_last_of("._") + 1);
  return key.kind == value_kind::text && (word == "dir" || word == "file" || word == "path");
}

bool is_config_section(std::string_view path) {
  if (const auto in_map = split_map_path(path)) return path == in_map->entry() && is_entry_name(in_map->name);
  return index().sections.contains(path) || is_config_map(path);
}

const key_spec* find_secret_of_file(std::string_view path) {
  if (!path.ends_with("_file")) return nullptr;
  const auto* key = find_config_key(path.substr(0, path.size() - 5));
  return key && (key->kind == value_kind::secret || key->kind == value_kind::secret_list) ? key : nullptr;
}

std::string nearest_config_path(std::string_view path) {
  if (path.size() > 128) return {};
  constexpr std::size_t near = 2;  // more edits turn one setting into another
  std::string best;
  std::size_t best_distance = near + 1;
  for (const auto& name : index().names)
    if (const auto d = edit_distance(path, name); d < best_distance) best = name, best_distance = d;
  if (const auto in_map = split_map_path(path))
    for (const auto& key : keys_of_entry(*in_map))
      if (const auto d = edit_distance(path, key.path); d < best_distance) best = key.path, best_distance = d;
  // "port" is two edits from "bolt", but means server.port.
  const bool is_bare = path.find('.') == std::string_view::npos;
  if (!best.empty() && (!is_bare || best_distance < 2)) return best;
  // In a section that exists, the same word elsewhere is another setting.
  if (!is_bare && is_config_section(path.substr(0, path.rfind('.')))) return best;
  for (const auto& name : index().names)
    if (last_part(name) == last_part(path)) return name;
  return best;
}

std::string unknown_key_message(std::string_view path, bool as_variable) {
  if (const auto in_map = split_map_path(path); in_map && !is_entry_name(in_map->name))
    return "'" + std::string(in_map->name) + "' cannot be an entry of " + std::string(in_map->map) + ": " + std::string(entry_name_rule);
  const std::string removal = "remove it, and see the changelog's upgrade steps if an earlier release accepted it";
  const auto near = nearest_config_path(path);
  if (near.empty()) return "unknown key; " + removal;
  return "unknown key; did you mean " + near + "?" + (as_variable ? " (" + environment_name(near) + ")" : "") + " If not, " + removal;
}

std::string environment_name(std::string_view path) {
  std::string name = "WAGGLE_";
  for (const char c : path) {
    if (c == '.')
      name += "__";
    else
      name += c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
  }
  return name;
}

bool is_vectorizer_only(std::string_view path) {
  // From the 3.5 example configuration. `security.*` and `api.rest.enabled` are not here: dropping them silently would
  // open what their author wanted closed.
  static constexpr std::string_view known[] = {"rpc",
                                               "file_watcher",
                                               "server.mcp_port",
                                               "logging.log_requests",
                                               "logging.log_responses",
                                               "logging.log_errors",
                                               "logging.correlation_id_enabled",
                                               "gpu",
                                               "monitoring",
                                               "cluster.discovery",
                                               "cluster.timeout_ms",
                                               "cluster.retry_count",
                                               "cluster.servers",
                                               "cluster.memory",
                                               "embedding",
                                               "collections.defaults.embedding",
                                               "collections.defaults.index",
                                               "transmutation",
                                               "summarization",
                                               "normalization",
                                               "performance",
                                               "workspace",
                                               "api.rest.cors_enabled",
                                               "api.rest.timeout_seconds",
                                               "api.mcp",
                                               "api.grpc",
                                               "auth.api_key_length",
                                               "storage",
                                               "replication",
                                               "backpressure.enabled",
                                               "backpressure.max_concurrent_vocab_builds",
                                               "backpressure.upsert_queue_hard_limit",
                                               "backpressure.read_path_isolated_runtime",
                                               "backpressure.log_rate_limit_per_5s"};
  for (const auto& name : known)
    if (path == name || (path.starts_with(name) && path.size() > name.size() && path[name.size()] == '.')) return true;
  return false;
}

}  // namespace waggle
