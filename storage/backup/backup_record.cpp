#include "storage/backup/backup_record.hpp"

#include <array>

#include "storage/json/record_reader.hpp"

namespace waggle {
namespace {
constexpr std::array<std::string_view, 4> statuses = {"active", "creating", "failed", "corrupt"};
constexpr std::array<std::string_view, 3> remotes = {"", "pending", "stored"};
}  // namespace

void write_backup_members(json_writer& w, const backup_record& b) {
  w.member("id", b.id).member("user_id", to_string(b.user)).member("name", b.name).key("description");
  if (b.description)
    w.value(*b.description);
  else
    w.null();
  w.member("created_at", format_rfc3339(b.created_ms)).member("collections", b.collections).member("vector_count", b.vectors);
  w.member("size_bytes", b.bytes).member("size", b.bytes).member("format_version", b.file_version).key("checksum");
  if (b.checksum.empty())
    w.null();
  else
    w.value(b.checksum);
  w.member("compressed", b.compressed).member("status", name_of(b.status)).member("format", b.native ? "native" : "json");
  w.member("kind", b.base_id.empty() ? "full" : "incremental").member("lsn", b.lsn);
  if (!b.base_id.empty()) w.member("base_id", b.base_id).member("from_lsn", b.from_lsn);
  if (!b.lost_points.empty()) {
    w.key("lost_points").begin_object();
    for (const auto& [collection, count] : b.lost_points) w.member(collection, count);
    w.end_object();
  }
  if (b.remote != backup_remote::none) w.member("remote", remotes[static_cast<std::size_t>(b.remote)]);
}

std::string_view name_of(backup_status status) { return statuses[static_cast<std::size_t>(status)]; }

std::string backups_space(const tenant_id& user) { return std::string(backups_space_prefix) + to_string(user); }

void write_backup(json_writer& w, const backup_record& backup) {
  w.begin_object();
  write_backup_members(w, backup);
  if (!backup.warnings.empty()) w.member("warnings", backup.warnings);
  w.end_object();
}

std::string meta_json_of(const backup_record& backup) {
  std::string compact, out;
  json_writer w(compact);
  write_backup(w, backup);
  std::size_t depth = 0;
  const auto new_line = [&] { out.append("\n").append(2 * depth, ' '); };
  bool quoted = false;
  for (std::size_t i = 0; i < compact.size(); ++i) {
    const char c = compact[i];
    if (quoted) {
      out += c;
      if (c == '\\') out += compact[++i];
      quoted = c != '"';
      continue;
    }
    quoted = c == '"';
    const bool opens = c == '{' || c == '[', closes = c == '}' || c == ']';
    if (closes) {
      --depth;
      new_line();
    }
    out += c;
    if (c == ':') out += ' ';
    if (opens) ++depth;
    if (opens || c == ',') new_line();
  }
  return out += '\n';
}

failure told(failure why, ec as) {
  if (info(why.code).name != info(ec::internal_error).name) return why;
  failure out(as);
  if (!why.details.empty()) out.message += ": " + why.message;
  out.details = std::move(why.details);
  out.log_text = std::move(why.log_text);
  return out;
}

std::string encode_backup(const backup_record& backup) {
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_backup_members(w, backup);
  w.member("created_ms", backup.created_ms).key("nodes").begin_array();
  for (const auto node : backup.nodes) w.value(node);
  w.end_array().end_object();
  return out;
}

result<backup_record> decode_backup(std::string_view json) {
  record_reader r(json);
  backup_record b;
  b.id = r.text("id");
  b.user = r.tenant("user_id");
  b.name = r.text("name");
  if (!r["description"].missing()) b.description = r.text("description");
  b.created_ms = r.number<std::int64_t>("created_ms");
  b.collections = r.texts(r["collections"]);
  b.vectors = r.number<std::uint64_t>("vector_count");
  b.bytes = r.number<std::uint64_t>("size_bytes");
  b.checksum = r.text_or_none("checksum");
  b.compressed = r.flag("compressed");
  b.status = r.one_of<backup_status>("status", statuses);
  b.lsn = r.number<std::uint64_t>("lsn");
  b.native = r.text_or_none("format") == "native";
  b.base_id = r.text_or_none("base_id");
  b.from_lsn = r.number<std::uint64_t>("from_lsn");
  if (const auto remote = std::ranges::find(remotes, r.text_or_none("remote")); remote != remotes.end())
    b.remote = static_cast<backup_remote>(remote - remotes.begin());
  if (const auto lost = r["lost_points"]; lost.is_object())
    for (const auto [name, value] : lost.as_object())
      if (std::uint64_t count = 0; json_value(value).get_uint64(count)) b.lost_points[std::string(name)] = count;
  const auto nodes = r["nodes"];
  std::array<std::uint8_t, 16> id;
  if (!parse_uuid(b.id, id) || !nodes.is_array()) r.fail();
  if (nodes.is_array())
    for (const auto one : nodes.as_array())
      if (std::uint64_t node = 0; json_value(one).get_uint64(node)) b.nodes.push_back(node);
  return r.finish(std::move(b), "a backup");
}

}  // namespace waggle
