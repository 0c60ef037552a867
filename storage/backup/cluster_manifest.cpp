#include "storage/backup/cluster_manifest.hpp"

#include <algorithm>

#include "base/crypto.hpp"
#include "base/ids.hpp"
#include "storage/json/record_reader.hpp"

namespace waggle {
namespace {
constexpr std::string_view sum_begins = ",\"sha256\":\"", sum_ends = "\"}\n";

std::string sealed(std::string object) {
  const auto sum = sha256_hex(object);
  object.pop_back();
  return object.append(sum_begins).append(sum).append(sum_ends);
}
}  // namespace

failure damaged_file(std::string_view name) {
  failure why(ec::backup_corrupt, "The cluster backup's file " + std::string(name) + " is damaged or missing");
  json_writer(why.details).begin_object().member("file", name).end_object();
  return why;
}

std::uint64_t saved_tenant::points() const {
  std::uint64_t sum = 0;
  for (const auto& one : collections) sum += one.points;
  return sum;
}

std::uint64_t cluster_manifest::points() const {
  std::uint64_t sum = 0;
  for (const auto& one : tenants) sum += one.points();
  return sum;
}

std::uint64_t cluster_manifest::missing() const {
  return static_cast<std::uint64_t>(std::ranges::count_if(tenants, [](const auto& one) { return !one.problem.empty(); }));
}

std::uint64_t cluster_manifest::bytes() const {
  std::uint64_t sum = control.bytes;
  for (const auto& one : tenants) sum += one.file.bytes;
  return sum;
}

void write_saved_tenant(json_writer& w, const saved_tenant& t) {
  w.begin_object().member("tenant_id", to_string(t.tenant));
  if (t.has_file()) w.member("file", to_string(t.tenant) + ".wgb").member("size_bytes", t.file.bytes).member("sha256", t.file.sha256);
  if (!t.problem.empty()) w.member("error", t.problem);
  w.member("lsn", t.lsn).member("vector_count", t.points()).key("collections").begin_array();
  for (const auto& one : t.collections)
    w.begin_object().member("name", one.name).member("collection_id", format_uuid(one.uuid)).member("vector_count", one.points).end_object();
  const auto& a = t.account;
  w.end_array().key("usage").begin_object().member("month", a.month).member("month_requests", a.month_requests);
  w.member("requests", a.requests).member("searches", a.searches).member("cpu_us", a.cpu_us);
  w.member("bytes_in", a.bytes_in).member("bytes_out", a.bytes_out);
  if (a.total_cpu_us != 0) w.member("total_cpu_us", a.total_cpu_us);
  if (a.models.any())
    for (const auto& [name, value] : model_counters) w.member(name, a.models.*value);
  w.end_object().end_object();
}

result<saved_tenant> read_saved_tenant(json_value from) {
  record_reader in(from);
  saved_tenant out;
  out.tenant = in.tenant("tenant_id");
  out.file = {in.number<std::uint64_t>("size_bytes"), in.text_or_none("sha256")};
  out.problem = in.text_or_none("error");
  out.lsn = in.number<std::uint64_t>("lsn");
  const auto list = in["collections"];
  if (!list.is_array()) in.fail();
  if (in.ok())
    for (const auto element : list.as_array()) {
      record_reader one{json_value(element)};
      auto& collection = out.collections.emplace_back();
      collection.name = one.text("name");
      collection.points = one.number<std::uint64_t>("vector_count");
      if (!parse_uuid(one.text("collection_id"), collection.uuid) || !one.ok()) in.fail();
    }
  record_reader usage(in["usage"]);
  auto& a = out.account;
  a.month = static_cast<std::uint32_t>(usage.number<std::uint64_t>("month"));
  a.month_requests = usage.number<std::uint64_t>("month_requests");
  a.requests = usage.number<std::uint64_t>("requests");
  a.searches = usage.number<std::uint64_t>("searches");
  a.cpu_us = usage.number<std::uint64_t>("cpu_us");
  a.total_cpu_us = usage.number_or_none<std::uint64_t>("total_cpu_us").value_or(0);
  a.bytes_in = usage.number<std::uint64_t>("bytes_in");
  a.bytes_out = usage.number<std::uint64_t>("bytes_out");
  for (const auto& [name, value] : model_counters) a.models.*value = usage.number_or_none<std::uint64_t>(name).value_or(0);
  if (!usage.ok()) in.fail();
  return in.finish(std::move(out), "a tenant in a cluster backup");
}

std::string encode_manifest(const cluster_manifest& m) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("format", "waggle-cluster-backup").member("format_version", cluster_manifest::format_version);
  w.member("id", m.id).member("created_at", format_rfc3339(m.created_ms)).member("created_ms", m.created_ms);
  w.member("cluster", m.cluster).member("made_by", m.made_by);
  w.key("control").begin_object().member("file", "control.wgc").member("size_bytes", m.control.bytes).member("sha256", m.control.sha256);
  w.member("records", m.records).end_object().key("tenants").begin_array();
  for (const auto& tenant : m.tenants) write_saved_tenant(w, tenant);
  w.end_array().end_object();
  return sealed(std::move(out));
}

result<cluster_manifest> decode_manifest(std::string_view text) {
  constexpr std::string_view name = "manifest.json";
  const auto sum = text.rfind(sum_begins);
  if (sum == text.npos) return damaged_file(name);
  if (const auto object = std::string(text.substr(0, sum)) + "}"; sealed(object) != text) return damaged_file(name);
  record_reader in(text);
  cluster_manifest out;
  if (in.text("format") != "waggle-cluster-backup") return damaged_file(name);
  if (in.number<std::int64_t>("format_version") != cluster_manifest::format_version)
    return failure(ec::invalid_backup, "The cluster backup has a newer format version; upgrade the nodes");
  out.id = in.text("id");
  out.created_ms = in.number<std::int64_t>("created_ms");
  out.cluster = in.text("cluster");
  out.made_by = in.text("made_by");
  record_reader control(in["control"]);
  out.control = {control.number<std::uint64_t>("size_bytes"), control.text("sha256")};
  out.records = control.number<std::uint64_t>("records");
  const auto list = in["tenants"];
  if (!in.ok() || !control.ok() || !list.is_array()) return damaged_file(name);
  for (const auto element : list.as_array()) {
    auto one = read_saved_tenant(json_value(element));
    if (!one) return damaged_file(name);
    out.tenants.push_back(std::move(*one));
  }
  return out;
}

std::string encode_control(const std::vector<control_record>& records) {
  std::string out;
  for (const auto& one : records) {
    json_writer(out).begin_object().member("space", one.space).member("key", one.key).member("value", one.value).end_object();
    out += '\n';
  }
  return out;
}

result<std::vector<control_record>> decode_control(std::string_view text) {
  std::vector<control_record> records;
  json_parser parser;
  while (!text.empty()) {
    const auto line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    const auto parsed = parser.parse(line);
    if (!parsed) return damaged_file("control.wgc");
    record_reader in(*parsed);
    control_record one{in.text("space"), in.text("key"), in.text("value")};
    // A file says nothing of what belongs to the nodes.
    const bool known = std::find(control_spaces.begin(), control_spaces.end(), one.space) != control_spaces.end();
    if (!in.ok() || !known) return damaged_file("control.wgc");
    records.push_back(std::move(one));
  }
  return records;
}

}  // namespace waggle
