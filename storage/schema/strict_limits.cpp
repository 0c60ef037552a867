#include "storage/schema/strict_limits.hpp"

namespace waggle {
namespace {

strict_limits::by_vector<std::uint64_t> read_lengths(const json_value& vectors, std::string_view member) {
  strict_limits::by_vector<std::uint64_t> out;
  if (!vectors.is_object()) return out;
  for (const auto [name, limits] : vectors.as_object())
    if (std::uint64_t most = 0; json_value(limits)[member].get_uint64(most)) out.emplace(name, most);
  return out;
}

strict_limits::graphs read_graphs(const json_value& hnsw, strict_limits::graphs inherited) {
  if (hnsw["m"].is_number()) inherited.global = hnsw["m"].as_double() != 0;
  if (hnsw["payload_m"].is_number()) inherited.by_value = hnsw["payload_m"].as_double() > 0;
  return inherited;
}

void read_all_graphs(const json_value& params, strict_limits& out) {
  out.inherited_graphs = read_graphs(params["hnsw_config"], {});
  out.default_graphs = read_graphs(params["vectors.hnsw_config"], out.inherited_graphs);
  constexpr std::string_view prefix = "named.", suffix = ".hnsw_config";
  for (const auto [key, value] : params.as_object()) {
    if (!key.starts_with(prefix) || !key.substr(prefix.size()).ends_with(suffix)) continue;
    const auto name = key.substr(prefix.size(), key.size() - prefix.size() - suffix.size());
    out.named_graphs.emplace(name, read_graphs(json_value(value), out.inherited_graphs));
  }
}

}  // namespace

std::shared_ptr<const strict_limits> strict_limits::read(const json_value& params) {
  const auto config = params[strict_mode_member];
  const auto flag = [&config](std::string_view name, bool otherwise) {
    return config[name].is_bool() ? config[name].as_bool() : otherwise;
  };
  const auto count = [&config](std::string_view name) {
    std::uint64_t value = 0;
    return config[name].get_uint64(value) ? value : 0;
  };
  if (!flag("enabled", false)) return nullptr;
  strict_limits out;
  for (auto* one : {&out.unindexed_reads, &out.unindexed_writes, &out.exact}) one->granted = flag(one->setting, true);
  out.requires_tenant_filter = flag("require_tenant_filter", false);
  for (auto* one :
       {&out.results, &out.timeout, &out.ef, &out.oversampling, &out.search_batch, &out.write_batch, &out.conditions,
        &out.condition_size, &out.points, &out.indexes, &out.vector_bytes, &out.payload_bytes})
    if (const auto value = config[one->setting]; value.is_number())
      *one = {one->setting, value.as_double(), value.to_text()};
  out.reads_per_minute = count("read_rate_limit");
  out.writes_per_minute = count("write_rate_limit");
  out.multivector_lengths = read_lengths(config["multivector_config"], "max_vectors");
  out.sparse_lengths = read_lengths(config["sparse_config"], "max_length");
  read_all_graphs(params, out);
  return std::make_shared<const strict_limits>(std::move(out));
}

}  // namespace waggle
