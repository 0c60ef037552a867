#include "actors/metering/plan_record.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>

#include "base/text_out.hpp"
#include "storage/json/record_reader.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t plan_record_version = 1;

constexpr auto stored_quotas = std::to_array<std::pair<std::string_view, said_limit hub_quota::*>>({
    {"collection_count", &hub_quota::collections},
    {"vector_count", &hub_quota::points},
    {"storage_bytes", &hub_quota::bytes},
    {"node_count", &hub_quota::nodes},
    {"relationship_count", &hub_quota::relationships},
    {"graph_storage_bytes", &hub_quota::graph_bytes},
    {"requests_per_month", &hub_quota::per_month},
});
}  // namespace

std::vector<std::string> quotas_set_in(const hub_quota& said) {
  std::vector<std::string> names;
  for (const auto& [name, limit] : stored_quotas)
    if ((said.*limit).said) names.emplace_back(name);
  return names;
}

hub_quota only_set_by_hub(hub_quota stored, const plan_record& record) {
  if (!record.set_by_hub) return stored;
  for (const auto& [name, limit] : stored_quotas)
    if (std::ranges::count(*record.set_by_hub, name) == 0) stored.*limit = {};
  return stored;
}

std::string encode_plan_record(const plan_record& record) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("version", plan_record_version).member("plan", record.plan);
  if (record.set_by_hub) w.member("set_by_hub", *record.set_by_hub);
  w.end_object();
  return out;
}

result<plan_record> decode_plan_record(std::string_view json) {
  record_reader in(json);
  if (in.number<std::uint64_t>("version") != plan_record_version) in.fail();
  plan_record record;
  record.plan = in.text("plan");
  if (!in["set_by_hub"].missing()) record.set_by_hub = in.texts(in["set_by_hub"]);
  return in.finish(std::move(record), "a tenant's plan");
}

}  // namespace waggle
