#include "net/qdrant/strict_mode.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include "base/limits.hpp"
#include "base/text_out.hpp"

namespace waggle::qdrant {
namespace {

enum class setting_type : std::uint8_t { flag, count, positive_count, number, by_vector, not_enforced };

struct strict_setting {
  std::string_view name;
  setting_type type;
  std::string_view instead = {};  ///< what to do if it is not enforced; by vector: the member that has the limit
};

constexpr auto strict_settings = std::to_array<strict_setting>({
    {"enabled", setting_type::flag},
    {"unindexed_filtering_retrieve", setting_type::flag},
    {"unindexed_filtering_update", setting_type::flag},
    {"search_allow_exact", setting_type::flag},
    {"max_query_limit", setting_type::positive_count},
    {"max_timeout", setting_type::positive_count},
    {"max_points_count", setting_type::positive_count},
    {"search_max_hnsw_ef", setting_type::count},
    {"upsert_max_batchsize", setting_type::count},
    {"search_max_batchsize", setting_type::count},
    {"max_collection_vector_size_bytes", setting_type::count},
    {"max_collection_payload_size_bytes", setting_type::count},
    {"filter_max_conditions", setting_type::count},
    {"condition_max_size", setting_type::count},
    {"max_payload_index_count", setting_type::count},
    {"search_max_oversampling", setting_type::number},
    {"read_rate_limit", setting_type::positive_count},
    {"write_rate_limit", setting_type::positive_count},
    {"max_resident_memory_percent", setting_type::not_enforced, "the node has one memory budget"},
    {"multivector_config", setting_type::by_vector, "max_vectors"},
    {"sparse_config", setting_type::by_vector, "max_length"},
});

bool is_true(const json_value& value) { return value.is_bool() && value.as_bool(); }
double number_or(const json_value& value, double otherwise) {
  return value.is_number() ? value.as_double() : otherwise;
}

std::string number_text(double value) {
  std::string text;
  constexpr double exact_integers = 9e15;
  if (std::abs(value) < exact_integers && value == std::floor(value))
    return std::to_string(static_cast<std::int64_t>(value));
  json_writer(text).value(value);
  return text;
}

/// Equal for equal paths, however they were quoted.
std::string identity_of(const payload_path& path) {
  std::string text;
  json_writer w(text);
  w.begin_array();
  for (const auto& step : path.steps()) w.value(static_cast<int>(step.kind)).value(step.name).value(step.index);
  w.end_array();
  return text;
}

result<void> check_complete(const filter_profile& profile) {
  if (profile.key_bytes <= strict_key_bytes_max) return {};
  return failure::validation("filter", "repeats more than 1 MiB of nested paths; use shorter keys or fewer conditions");
}

/// Clients look for Qdrant's key words in `cause`.
failure forbidden_by(std::string_view setting, const std::string& cause, std::string_view help) {
  auto refused = failure::validation(std::string(strict_mode_member) + "." + std::string(setting), cause);
  refused.message =
      cause + ". Help: " + std::string(help) + ". The collection's strict mode sets " + std::string(setting) + ".";
  return refused;
}

result<void> check_setting(const strict_setting& setting, const json_value& value, bool enabled) {
  const auto field = std::string(strict_mode_member) + "." + std::string(setting.name);
  std::uint64_t count = 0;
  switch (setting.type) {
    case setting_type::flag:
      return value.is_bool() ? result<void>() : failure::validation(field, "must be true or false");
    case setting_type::count:
      return value.get_uint64(count) ? result<void>() : failure::validation(field, "must be an integer from 0 on");
    case setting_type::positive_count:
      return value.get_uint64(count) && count > 0 ? result<void>()
                                                  : failure::validation(field, "must be an integer from 1 on");
    case setting_type::number:
      return value.is_number() ? result<void>() : failure::validation(field, "must be a number");
    case setting_type::by_vector:
      if (!value.is_object()) return failure::validation(field, "must be an object, by the vector's name");
      for (const auto member : value.as_object())
        if (const auto most = json_value(member.value)[setting.instead];
            !most.missing() && (!most.get_uint64(count) || count == 0))
          return failure::validation(field, std::string(setting.instead) + " must be an integer from 1 on");
      return {};
    case setting_type::not_enforced: break;
  }
  if (!enabled || (value.is_object() && value.size() == 0)) return {};
  return unsupported(field, "is not enforced; set it to null: " + std::string(setting.instead));
}

}  // namespace

result<void> check_strict_mode_config(const json_value& config) {
  if (config.missing()) return {};
  if (!config.is_object()) return failure::validation(strict_mode_member, "must be an object");
  const bool enabled = is_true(config["enabled"]);
  for (const auto member : config.as_object()) {
    const json_value value(member.value);
    if (value.is_null()) continue;
    const auto* setting = std::ranges::find(strict_settings, member.key, &strict_setting::name);
    if (setting != strict_settings.end()) {
      if (auto fine = check_setting(*setting, value, enabled); !fine) return fine;
    } else if (enabled) {
      return failure::validation(std::string(strict_mode_member) + "." + std::string(member.key),
                                 "is not a known limit; correct its name or set it to null");
    }
  }
  return {};
}

std::optional<strict_mode> strict_mode::of(std::string_view notes) {
  if (notes.find(strict_mode_member) == std::string_view::npos) return std::nullopt;
  strict_mode mode;
  mode.parser_ = std::make_shared<json_parser>();
  const auto root = mode.parser_->parse(notes);
  if (!root) return std::nullopt;
  mode.params_ = (*root)["params"];
  mode.config_ = mode.params_[strict_mode_member];
  if (!is_true(mode.config_["enabled"])) return std::nullopt;
  if (const auto indexes = (*root)["indexes"]; indexes.is_object())
    for (const auto index : indexes.as_object())
      if (auto key = payload_path::parse(index.key, "field_name"))
        mode.indexes_.emplace(identity_of(*key), json_value(index.value));
  return mode;
}

result<void> strict_mode::check(request_kind kind, const json_value& body) const {
  using enum request_kind;
  const auto size = [](const json_value& list) { return static_cast<double>(list.size()); };
  switch (kind) {
    case nested:
      if (const auto searches = body["searches"]; searches.is_array())
        for (const auto one : searches.as_array())
          if (auto fine = check(query, json_value(one)); !fine) return fine;
      return at_most("search_max_batchsize", "search batch size", size(body["searches"]));
    case upsert:
      if (auto fine = check_written(body); !fine) return fine;
      return at_most("upsert_max_batchsize", "upsert limit", size(body["points"]) + size(body["batch"]["ids"]));
    case update_vectors:
      if (auto fine = check_written(body); !fine) return fine;
      return at_most("upsert_max_batchsize", "update limit", size(body["points"]));
    case delete_points:
    case delete_vectors:
    case set_payload:
    case overwrite_payload:
    case delete_payload:
    case clear_payload: return check_filter(body["filter"], "unindexed_filtering_update");
    case search:
    case recommend:
    case query:
    case matrix:
    case scroll:
    case facet:
      if (auto fine = check_limit(body, kind); !fine) return fine;
      if (kind == facet)
        if (auto fine = check_exact(body["exact"]); !fine) return fine;
      return check_search(body);
    case count:
      // Counts are exact unless the request says otherwise.
      if (body["exact"].missing() || is_true(body["exact"]))
        if (forbids("search_allow_exact"))
          return forbidden_by("search_allow_exact", "Exact search disabled", "Set exact=false");
      return check_search(body);
    default: return {};
  }
}

result<void> strict_mode::check_written(const json_value& body) const {
  if (auto fine = check_filter(body["update_filter"], "unindexed_filtering_update"); !fine) return fine;
  if (config_["multivector_config"].size() + config_["sparse_config"].size() == 0) return {};
  result<void> fine;
  const auto check_vector = [&](std::string_view name, const json_value& vector) {
    const bool sparse = vector.is_object();
    const std::string_view setting = sparse ? "sparse_config" : "multivector_config";
    const bool single = !sparse && (vector.size() == 0 || !json_value(*vector.as_array().begin()).is_array());
    const auto length = single ? 1 : (sparse ? vector["indices"] : vector).size();
    std::uint64_t most = 0;
    if (!config_[setting][name][sparse ? "max_length" : "max_vectors"].get_uint64(most) || length <= most) return;
    fine = forbidden_by(setting,
                        (sparse ? "Sparse vector '" : "Multivector '") + std::string(name) + "' has a limit of " +
                            std::to_string(most) + (sparse ? " indices, but " : " vectors, but ") +
                            std::to_string(length) + " were provided!",
                        "Send fewer");
  };
  const auto by_name = [](const json_value& json, const auto& visit) {
    if (!json.is_object()) return visit("", json);
    for (const auto member : json.as_object()) visit(member.key, json_value(member.value));
  };
  if (const auto points = body["points"]; points.is_array())
    for (const auto one : points.as_array()) by_name(json_value(one)["vector"], check_vector);
  by_name(body["batch"]["vectors"], [&](std::string_view name, const json_value& column) {
    if (column.is_array())
      for (const auto one : column.as_array()) check_vector(name, json_value(one));
  });
  return fine;
}

result<void> strict_mode::check_limit(const json_value& body, request_kind kind) const {
  constexpr double group_size = 3, matrix_sample = 10, matrix_neighbours = 3;
  const bool matrix = kind == request_kind::matrix;
  double limit = number_or(body["limit"], matrix ? matrix_neighbours : limits::search_limit_default);
  if (matrix) limit *= number_or(body["sample"], matrix_sample);
  if (!body["group_by"].missing()) limit *= number_or(body["group_size"], group_size);
  return at_most("max_query_limit", "limit", limit);
}

result<void> strict_mode::check_search(const json_value& step) const {
  constexpr std::string_view unindexed = "unindexed_filtering_retrieve";
  const auto params = step["params"];
  if (auto fine = check_filter(step["filter"], unindexed); !fine) return fine;
  if (auto fine = check_filter(params["idf"]["corpus"], unindexed); !fine) return fine;
  if (auto fine = check_exact(params["exact"]); !fine) return fine;
  if (auto fine = at_most("search_max_hnsw_ef", "hnsw_ef", number_or(params["hnsw_ef"], 0)); !fine) return fine;
  const auto oversampling = number_or(params["quantization"]["oversampling"], 0);
  if (auto fine = at_most("search_max_oversampling", "oversampling", oversampling); !fine) return fine;
  if (forbids(unindexed)) {
    const auto in_formula = profile_formula(step["query"]["formula"]);
    if (auto fine = check_complete(in_formula); !fine) return fine;
    if (auto fine =
            check_indexes(in_formula.needs, unindexed, "Create an index for this key or change the formula expression");
        !fine)
      return fine;
    if (const auto key = step["group_by"]; key.is_string())
      if (auto fine = check_indexes({{std::string(key.as_string()), index_use::grouping}}, unindexed,
                                    "Create an index supporting `match` for this key");
          !fine)
        return fine;
  }
  const auto prefetch = step["prefetch"];
  if (prefetch.is_object()) return check(request_kind::query, prefetch);
  if (prefetch.is_array())
    for (const auto inner : prefetch.as_array())
      if (auto fine = check(request_kind::query, json_value(inner)); !fine) return fine;
  return {};
}

result<void> strict_mode::check_graph_use(const json_value& search, const ops::vector_catalog& vectors) const {
  if (!forbids("search_allow_exact")) return {};
  const auto inner = search["searches"].is_array() ? search["searches"] : search["prefetch"];
  if (inner.is_object()) return check_graph_use(inner, vectors);
  if (inner.is_array() && inner.size() > 0) {
    for (const auto one : inner.as_array())
      if (auto fine = check_graph_use(json_value(one), vectors); !fine) return fine;
    return {};
  }
  const auto query = search["query"];
  const auto has = [&search](std::string_view member) { return !search[member].missing(); };
  if (std::ranges::none_of(std::array{"query", "vector", "positive", "negative", "target", "context"}, has)) return {};
  if (!query["order_by"].missing() || !query["sample"].missing()) return {};
  const auto name = has("using") ? search["using"] : search["vector"]["name"];
  const auto target = vectors.for_query(name.is_string() ? name.as_string() : "", "using");
  if (!target || (*target)->space.layout.kind == vector_kind::sparse) return {};
  const auto& space = (*target)->space;
  const auto own = params_[(*target)->is_default ? "vectors.hnsw_config" : "named." + space.name + ".hnsw_config"];
  const auto setting = [&](std::string_view member, double otherwise) {
    return number_or(own[member], number_or(params_["hnsw_config"][member], otherwise));
  };
  if (setting("m", 1) != 0) return {};
  const auto indexed = [this](const index_need& need) { return check_indexes({need}, "", "").has_value(); };
  if (setting("payload_m", 0) > 0 && std::ranges::any_of(profile_filter(search["filter"]).needs, indexed)) return {};
  return forbidden_by("search_allow_exact", "Request is forbidden on '" + space.name + "', whose hnsw_config.m is 0",
                      "Raise m, or set payload_m and filter by an indexed key");
}

result<void> strict_mode::check_exact(const json_value& exact) const {
  if (!is_true(exact) || !forbids("search_allow_exact")) return {};
  return forbidden_by("search_allow_exact", "Exact search disabled", "Set exact=false");
}

result<void> strict_mode::check_filter(const json_value& filter, std::string_view allows_unindexed) const {
  const auto profile = profile_filter(filter);
  if (auto fine = check_complete(profile); !fine) return fine;
  if (forbids(allows_unindexed))
    if (auto fine = check_indexes(profile.needs, allows_unindexed, "Create an index for this key or change the filter");
        !fine)
      return fine;
  if (auto fine = at_most("filter_max_conditions", "Filter condition limit", static_cast<double>(profile.conditions));
      !fine)
    return fine;
  return at_most("condition_max_size", "Condition size limit", static_cast<double>(profile.longest_list));
}

result<void> strict_mode::check_indexes(const std::vector<index_need>& needs, std::string_view setting,
                                        std::string_view help) const {
  for (const auto& need : needs) {
    const auto key = payload_path::parse(need.key, "key");
    if (!key) continue;
    const auto index = indexes_.find(identity_of(*key));
    if (index != indexes_.end() && serves(index->second, need.use)) continue;
    return forbidden_by(setting,
                        "Index required but not found for \"" + need.key + "\" of one of the following types: [" +
                            std::string(types_serving(need.use)) + "]",
                        help);
  }
  return {};
}

result<void> strict_mode::check_timeout(std::uint64_t seconds) const {
  return at_most("max_timeout", "timeout", static_cast<double>(seconds));
}

result<void> strict_mode::check_new_index(const payload_path& key) const {
  constexpr std::string_view setting = "max_payload_index_count";
  std::uint64_t most = 0;
  const bool replaces = indexes_.contains(identity_of(key));
  if (replaces || !config_[setting].get_uint64(most) || indexes_.size() < most) return {};
  return forbidden_by(setting,
                      "Collection already has the maximum number of payload indices (" + std::to_string(most) + ")",
                      "Delete an index first");
}

std::optional<rate_limit> strict_mode::rate_for(request_kind kind) const {
  if (kind == request_kind::write) return std::nullopt;  // a batch: each of its operations counts
  rate_limit limit{changes_points(kind)};
  const auto setting = config_[limit.of_writes ? "write_rate_limit" : "read_rate_limit"];
  return setting.get_uint64(limit.per_minute) && limit.per_minute > 0 ? std::optional(limit) : std::nullopt;
}

bool strict_mode::limits_growth(request_kind kind) const {
  constexpr auto all = std::numeric_limits<std::uint64_t>::max();
  return !check_size(kind, {all, all, all});
}

result<void> strict_mode::check_size(request_kind kind, const collection_size& now) const {
  const auto below = [this](std::string_view setting, std::string_view what, std::uint64_t value) -> result<void> {
    std::uint64_t most = 0;
    if (!config_[setting].get_uint64(most) || value < most) return {};
    return forbidden_by(setting, "Max " + std::string(what) + " limit of " + std::to_string(most) + " reached!",
                        "Delete points or raise the limit");
  };
  const bool vectors = kind == request_kind::upsert || kind == request_kind::update_vectors;
  if (vectors) {
    if (auto fine = below("max_points_count", "points count", now.points); !fine) return fine;
    if (auto fine = below("max_collection_vector_size_bytes", "vector storage size", now.vector_bytes); !fine)
      return fine;
  }
  if (!vectors && kind != request_kind::set_payload && kind != request_kind::overwrite_payload) return {};
  return below("max_collection_payload_size_bytes", "payload storage size", now.payload_bytes);
}

result<void> strict_mode::at_most(std::string_view setting, std::string_view what, double value) const {
  const auto most = config_[setting];
  if (!most.is_number() || value <= most.as_double()) return {};
  return forbidden_by(
      setting, "Limit exceeded " + number_text(value) + " > " + most.to_text() + " for \"" + std::string(what) + "\"",

      setting == "max_query_limit" ? "Lower it in every step: a prefetch has a limit of 10 by default, and groups and "
                                     "matrices count all their points"
                                   : "Ask for less");
}

bool strict_mode::forbids(std::string_view setting) const {
  return config_[setting].is_bool() && !config_[setting].as_bool();
}

}  // namespace waggle::qdrant
