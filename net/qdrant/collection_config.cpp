#include "net/qdrant/collection_config.hpp"

#include <algorithm>
#include <array>

#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/qdrant/index_params.hpp"
#include "net/qdrant/members.hpp"
#include "net/qdrant/strict_config.hpp"
#include "net/qdrant/vector_params.hpp"
#include "storage/json/schema_request.hpp"
#include "storage/payload/payload.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle::qdrant {
namespace {

/// Kept and shown again: they tune what works otherwise here.
constexpr std::array<std::string_view, 8> kept = {"hnsw_config", "quantization_config", "optimizers_config", "wal_config", "on_disk_payload", "payload",
                                                  "id_tracker", "rescoring_strategy"};

/// The settings of a collection. Clients put them at the top of the body, in `config`, or in the `params` of either.
class collection_body {
 public:
  explicit collection_body(const json_value& body) : places_{body["config"], body["config"]["params"], body, body["params"]} {}

  json_value operator[](std::string_view name) const {
    const auto value = place_of(name)[name];
    if (name != "quantization_config" || !value.missing()) return value;
    // Qdrant takes this name too. Vectorizer's clients use it for a form of their own, which 0.1.0 ignores.
    const auto other = place_of("quantization")["quantization"];
    const auto has = [&other](std::string_view kind) { return other[kind].is_object(); };
    const bool disabled = other.is_string() && other.as_string() == "Disabled";
    return disabled || std::ranges::any_of(std::array{"scalar", "product", "binary", "turbo"}, has) ? other : value;
  }
  /// Faults go to `faults`.
  std::optional<std::uint64_t> number(std::string_view name, std::uint64_t most, rest::decoder& faults) const {
    if ((*this)[name].missing()) return std::nullopt;
    if (std::uint64_t given = 0; (*this)[name].get_uint64(given) && given == 0) faults.refuse(unprocessable(name, "must be at least 1"));
    rest::decoder d(place_of(name));
    const auto value = d.optional_integer({name}, 1, most);
    if (d.failed()) faults.refuse(d.fault());
    return value;
  }

  /// The checks that creation and update have in common.
  result<void> check() const {
    for (const auto& place : places_) {
      if (!place.is_object()) continue;
      if (auto checked = check_members(place, request_kind::settings); !checked) return checked;
      rest::decoder d(place);
      for (const auto object : {"hnsw_config", "optimizers_config", "wal_config", "metadata", "params", "strict_mode_config", "sparse_vectors"}) static_cast<void>(d.object({object}));
      static_cast<void>(d.optional_boolean({"on_disk_payload"}));
      if (d.optional_text({"sharding_method"}).value_or("auto") != "auto") d.refuse("sharding_method", "must be auto; custom sharding is not supported");
      if (d.failed()) return d.fault();
    }
    return {};
  }

 private:
  json_value place_of(std::string_view name) const {
    const auto found = std::ranges::find_if(places_, [name](const json_value& place) { return !place[name].missing(); });
    return found == places_.end() ? json_value() : *found;
  }
  std::array<json_value, 4> places_;
};

/// The strict mode settings after `asked`, in which null removes a limit.
result<std::string> merged_strict_mode(const collection_notes& notes, const json_value& asked) {
  const auto before = notes.params.find(std::string(strict_mode_member));
  auto merged = merge_patch(before == notes.params.end() ? "" : before->second, asked);
  if (!merged || merged->empty()) return merged;
  json_parser parser;
  const auto root = parser.parse(*merged);
  if (!root) return root.error();
  if (auto fine = check_strict_mode_config(*root); !fine) return fine.error();
  return merged;
}

/// `own` with what was asked for in its place.
std::string with_asked(const std::string& own, const std::map<std::string, std::string>& params, const std::string& name) {
  const auto asked = params.find(name);
  if (asked == params.end()) return own;
  json_parser parser;
  const auto over = parser.parse(asked->second);
  if (!over || !over->is_object()) return own;
  // Clients send null for what they leave to the server, and then require the member in its answer.
  std::string set;
  json_writer w(set);
  w.begin_object();
  for (const auto member : over->as_object())
    if (const json_value value(member.value); !value.is_null()) w.member_raw(member.key, value.to_text());
  w.end_object();
  const auto patch = parser.parse(set);
  auto merged = patch ? merge_patch(own, *patch) : result<std::string>(own);
  return merged ? std::move(*merged) : own;
}

void write_config(json_writer& w, const collection_config& config, const collection_config& inherited, const collection_notes& notes) {
  json_parser parser;
  const auto on_disk = notes.params.find("on_disk_payload");
  w.key("config").begin_object().key("params").begin_object();
  write_vectors(w, config, notes);
  for (const auto* part : {"payload", "id_tracker"})
    if (const auto memory = noted_json(parser, notes, part)["memory"]; memory.is_string())
      w.key(part).begin_object().member("memory", memory.as_string()).end_object();
  w.member("shard_number", config.shard_count).member("replication_factor", config.replication_factor);
  w.member("write_consistency_factor", config.write_consistency_factor);
  w.member_raw("on_disk_payload", on_disk == notes.params.end() ? "true" : on_disk->second).end_object();
  std::string graph, optimizer;
  json_writer(graph).begin_object().member("full_scan_threshold", limits::graph_rows_min).member("max_indexing_threads", 0).member("on_disk", false).end_object();
  // Segments come as they are needed, and what was answered is on disk.
  json_writer(optimizer).begin_object().member("deleted_threshold", build_bounds().dead_percent_max / 100.0)
      .member("vacuum_min_vector_number", 1000)  // a hint with Qdrant's default; clients before 1.18 require it
      .member("default_segment_number", 0).member("indexing_threshold", limits::graph_rows_min).member("flush_interval_sec", 0).end_object();
  // What graphs are built with is the collection's own, however it was asked for.
  std::string built;
  json_writer(built).begin_object().member("m", inherited.hnsw.m).member("ef_construct", inherited.hnsw.ef_construction).end_object();
  graph = with_asked(graph, notes.params, "hnsw_config");
  const auto in_force = parser.parse(built);
  const auto shown = in_force ? merge_patch(graph, *in_force) : result<std::string>(graph);
  w.member_raw("hnsw_config", shown ? *shown : graph);
  w.member_raw("optimizer_config", with_asked(optimizer, notes.params, "optimizers_config"));
  // A hint, but clients need these members, and pass them on when they migrate a collection. The values are Qdrant's defaults.
  w.member_raw("wal_config", with_asked(R"({"wal_capacity_mb":32,"wal_segments_ahead":0})", notes.params, "wal_config"));
  w.member_raw("quantization_config", shown_quantization(inherited.quantization, noted_json(parser, notes, "quantization_config")));
  if (const auto strict = notes.params.find(std::string(strict_mode_member)); strict != notes.params.end())
    w.member_raw(strict_mode_member, strict->second);
  if (const auto how = noted_json(parser, notes, "rescoring_strategy"); how.is_string() && how.as_string().starts_with("by_"))
    w.member("rescoring_strategy", how.as_string());
  if (!notes.metadata.empty()) w.member_raw("metadata", notes.metadata);
  w.end_object();
}

}  // namespace

result<wanted_collection> read_collection(json_value json, std::string name, const collection_default_settings& defaults) {
  const collection_body body(json);
  if (auto checked = body.check(); !checked) return checked.error();
  wanted_collection wanted;
  auto& config = wanted.config;
  config.name = std::move(name);
  config.hnsw = {defaults.hnsw_m, defaults.hnsw_ef_construction, defaults.hnsw_ef_search};
  config.quantization = defaults.quantization;
  if (auto read = read_quantization(body["quantization_config"], config.quantization); !read) return read.error();
  if (auto read = read_graph(body["hnsw_config"], config.hnsw); !read) return read.error();
  if (auto read = read_vector_config(body["vectors"], body["sparse_vectors"], !body["quantization_config"].missing(), wanted); !read) return read.error();
  rest::decoder d(json);
  config.shard_count = static_cast<std::uint32_t>(body.number("shard_number", 64, d).value_or(1));
  config.replication_factor = static_cast<std::uint32_t>(body.number("replication_factor", 16, d).value_or(1));
  config.write_consistency_factor = static_cast<std::uint32_t>(body.number("write_consistency_factor", 16, d).value_or(1));
  if (d.failed()) return d.fault();
  for (const auto member : kept)
    if (!body[member].missing()) wanted.notes.params[std::string(member)] = body[member].to_text();
  if (const auto strict = body[strict_mode_member]; !strict.missing()) {
    auto merged = merged_strict_mode(wanted.notes, strict);
    if (!merged) return merged.error();
    if (!merged->empty()) wanted.notes.params[std::string(strict_mode_member)] = std::move(*merged);
  }
  if (!body["metadata"].missing()) wanted.notes.metadata = body["metadata"].to_text();
  return wanted;
}

result<collection_change> read_change(const json_value& json, const collection_config& config, const collection_notes& notes) {
  const collection_body body(json);
  if (auto checked = body.check(); !checked) return checked.error();
  rest::decoder d(json);
  collection_change change{config.hnsw, config.quantization, body.number("replication_factor", 16, d), {}, body["metadata"]};
  if (const auto factor = body.number("write_consistency_factor", 16, d); factor && *factor != config.write_consistency_factor)
    d.refuse(unsupported("params.write_consistency_factor", "cannot be changed; pass write_concern with each write"));
  if (d.failed()) return d.fault();
  const index_changes indexes{body["hnsw_config"], body["quantization_config"], body["vectors"], body["sparse_vectors"]};
  if (auto read = read_vector_changes(indexes, config, notes, change); !read) return read.error();
  for (const auto member : kept)
    if (!body[member].missing()) change.params[std::string(member)] = body[member];
  if (const auto strict = body[strict_mode_member]; !strict.missing()) {
    if (const auto merged = merged_strict_mode(notes, strict); !merged) return merged.error();
    change.params[std::string(strict_mode_member)] = strict;
  }
  return change;
}

std::string write_collection_info(const collection_summary& summary, const collection_notes& notes, const collection_state& state,
                                  const collection_default_settings& defaults) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", summary.degraded ? "red" : summary.indexing ? "yellow" : "green").key("optimizer_status");
  if (summary.build_errors > 0)
    w.begin_object().member("error", std::to_string(summary.build_errors) + " segment builds failed").end_object();
  else
    w.value("ok");
  w.member("indexed_vectors_count", state.indexed_points).member("points_count", summary.counters.points);
  w.member("segments_count", state.segments);
  const auto& config = summary.record.config;
  write_warnings(w, config, notes);
  write_config(w, config, as_inherited(config, notes, defaults), notes);
  w.key("payload_schema").begin_object();
  for (const auto& [key, schema] : notes.indexes) {
    json_parser parser;
    const auto root = parser.parse(schema);
    const bool detailed = root && root->is_object();
    const auto points = state.points_with.find(key);
    w.key(key).begin_object().member_raw("data_type", detailed ? (*root)["type"].to_text() : schema);
    // Qdrant's clients reject `params` with options that they do not know.
    const bool extended = detailed && (!(*root)["language"].missing() || (*root)["tokenizer"].to_text() == R"("code")");
    if (detailed) w.member_raw(extended ? "waggle_params" : "params", schema);
    w.member("points", points == state.points_with.end() ? 0 : points->second).end_object();
  }
  w.end_object().end_object();
  return out;
}

}  // namespace waggle::qdrant
