#include "actors/backup/suspended_job.hpp"

#include <vector>

#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t suspension_version = 1;

std::string string_in(const json_value& json) { return std::string(json.is_string() ? json.as_string() : ""); }
bool flag_in(const json_value& json) { return json.is_bool() && json.as_bool(); }

std::optional<std::vector<std::string>> strings_in(const json_value& json) {
  if (!json.is_array()) return std::nullopt;
  std::vector<std::string> all;
  for (const auto item : json.as_array()) all.push_back(string_in(json_value(item)));
  return all;
}

// The bindings make a new option a compile error here.
void write_request(json_writer& w, const backup_wish& request) {
  const auto& [name, description, collections, request_key, kind, spared, resumed_id, skip_lost] = request;
  const auto& [native, incremental, base_id] = kind;
  w.key("backup").begin_object().member("name", name).member("native", native).member("incremental", incremental);
  if (description) w.member("description", *description);
  if (collections) w.member("collections", *collections);
  if (skip_lost) w.member("skip_lost", true);
  w.member("base_id", base_id).member("spared", std::vector(spared.begin(), spared.end())).end_object();
}

void write_request(json_writer& w, const restore_wish& request) {
  const auto& [backup_id, lsn, suffix, overwrite, collections, rename, graph_as, aliases, archive_ms] = request;
  w.key("restore").begin_object().member("backup_id", backup_id).member("lsn", lsn).member("suffix", suffix);
  if (collections) w.member("collections", *collections);
  w.member("graph_as", graph_as);
  if (archive_ms != 0) w.member("archive_ms", archive_ms);
  w.member("overwrite", overwrite).member("aliases", aliases).key("rename").begin_object();
  for (const auto& [from, to] : rename) w.member(from, to);
  w.end_object().end_object();
}

backup_wish read_backup_request(const json_value& json) {
  backup_wish request;
  request.name = string_in(json["name"]);
  if (json["description"].is_string()) request.description = string_in(json["description"]);
  request.collections = strings_in(json["collections"]);
  request.kind = {flag_in(json["native"]), flag_in(json["incremental"]), string_in(json["base_id"])};
  request.skip_lost = flag_in(json["skip_lost"]);
  if (const auto spared = strings_in(json["spared"])) request.spared.insert(spared->begin(), spared->end());
  return request;
}

std::optional<restore_wish> read_restore_request(const json_value& json) {
  restore_wish request;
  const auto rename = json["rename"];
  if (!json["lsn"].get_uint64(request.lsn) || !rename.is_object()) return std::nullopt;
  request.backup_id = string_in(json["backup_id"]);
  request.suffix = string_in(json["suffix"]);
  request.overwrite = flag_in(json["overwrite"]);
  request.collections = strings_in(json["collections"]);
  for (const auto member : rename.as_object()) request.rename.emplace(member.key, string_in(json_value(member.value)));
  request.graph_as = string_in(json["graph_as"]);
  request.aliases = flag_in(json["aliases"]);
  if (!json["archive_ms"].missing() && !json["archive_ms"].get_int64(request.archive_ms)) return std::nullopt;
  return request;
}
}  // namespace

std::string encode_suspended_job(const suspended_job& job) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("suspended", suspension_version).member("id", job.id);
  w.member("begun_ms", job.begun_ms).member("awaited", job.awaited);
  std::visit([&w](const auto& request) { write_request(w, request); }, job.request);
  w.end_object();
  return out;
}

std::optional<suspended_job> decode_suspended_job(std::string_view record) {
  json_parser parser;
  const auto root = parser.parse(record);
  suspended_job job;
  std::uint64_t version = 0;
  if (!root || !(*root)["suspended"].get_uint64(version) || version != suspension_version ||
      !(*root)["begun_ms"].get_int64(job.begun_ms))
    return std::nullopt;
  job.id = string_in((*root)["id"]);
  job.awaited = flag_in((*root)["awaited"]);
  if ((*root)["backup"].is_object())
    job.request = read_backup_request((*root)["backup"]);
  else if (const auto restore = read_restore_request((*root)["restore"]))
    job.request = *restore;
  else
    return std::nullopt;
  return job;
}

}  // namespace waggle
