#include "net/qdrant/strict_config.hpp"

#include <algorithm>
#include <array>

#include "net/qdrant/members.hpp"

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
    {"require_tenant_filter", setting_type::flag},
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

result<void> check_setting(const strict_setting& setting, const json_value& value, bool enabled) {
  const auto field = std::string("strict_mode_config.").append(setting.name);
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
      return failure::validation(std::string("strict_mode_config.").append(member.key),
                                 "is not a known limit; correct its name or set it to null");
    }
  }
  return {};
}

}  // namespace waggle::qdrant
