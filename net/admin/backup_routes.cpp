// Users' backups (contract backup.md §2).
#include <algorithm>

#include "actors/backup/backup_service.hpp"
#include "actors/data/collection_summary.hpp"
#include "base/crypto.hpp"
#include "config/settings.hpp"
#include "net/admin/file_download.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/requests.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::rest {
using namespace backup_requests;

namespace {
constexpr std::size_t name_characters_max = 128, description_bytes_max = 4096;

boost::asio::awaitable<result<backup_record>> find_backup(tenant_backup_context& c, std::string id) {
  auto backup = co_await c.backups->catalog.find(c.scope.who().tenant(), std::move(id));
  if (backup && !may_use(c, backup->collections)) co_return failure(ec::backup_not_found);
  co_return backup;
}
boost::asio::awaitable<result<backup_record>> backup_of_path(tenant_backup_context& c, ec otherwise) {
  if (auto own = check_user(c, c.http().parameter("user_id")); !own) co_return own.error();
  auto backup = co_await find_backup(c, c.scope.path_value(0));
  if (!backup) co_return told(backup.error(), otherwise);
  co_return backup;
}

/// Those that the key does not see.
boost::asio::awaitable<result<spared_backups>> out_of_reach(tenant_backup_context& c) {
  spared_backups spared;
  if (!c.scope.is_limited()) co_return spared;
  const auto all = co_await c.backups->catalog.list(c.scope.who().tenant());
  if (!all) co_return all.error();
  for (const auto& one : *all)
    if (!may_use(c, one.collections)) spared.insert(one.id);
  co_return spared;
}

std::size_t characters_in(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, [](char c) { return (static_cast<unsigned char>(c) & 0xc0) != 0x80; }));
}
result<void> check_name(std::string_view name) {
  const bool control = std::ranges::any_of(name, [](char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; });
  const bool good = !name.empty() && !control && characters_in(name) <= name_characters_max;
  return good ? result<void>() : failure::validation("name", "must be 1 to 128 characters, without control characters");
}

/// `format`, `mode` and `base_id`. Only a native backup can be incremental.
backup_kind read_kind(decoder& d) {
  backup_kind kind;
  const auto format = d.optional_text({"format"}), mode = d.optional_text({"mode"});
  kind.base_id = d.optional_text({"base_id"}).value_or("");
  kind.incremental = mode == "incremental";
  kind.native = format == "native" || (!format && kind.incremental);
  if (format && format != "json" && format != "native") d.refuse("format", "must be json or native");
  if (mode && mode != "full" && mode != "incremental") d.refuse("mode", "must be full or incremental");
  if (kind.incremental && !kind.native) d.refuse("format", "must be native for an incremental backup");
  if (!kind.base_id.empty() && !kind.incremental) d.refuse("base_id", "is accepted only with mode incremental");
  return kind;
}

http_response one_backup(std::string_view message, const backup_record& backup) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("message", message).key("backup");
  write_backup(w, backup);
  w.end_object();
  return json_response(std::move(out));
}

/// `{"data": base64}`, as SDKs send it, or the file itself.
result<std::string> file_in(http_request& http) {
  auto& body = http.body;
  constexpr std::string_view sdk = "\"data\"";
  const auto first = std::string_view(body).substr(0, 64).find('"');
  if (!body.starts_with('{') || first == std::string::npos || body.compare(first, sdk.size(), sdk) != 0) return std::move(body);
  auto json = body_json::parse(http);
  if (!json) return json.error();
  decoder d(json->root());
  const auto text = d.text({"data"});
  if (d.failed()) return d.fault();
  auto bytes = base64_decode(text);
  if (!bytes) return failure::validation("data", "must be base64");
  return std::move(*bytes);
}

result<upload_piece> piece_in(http_request& http) {
  upload_piece piece;
  piece.key = http.parameter("upload").value_or("");
  if (piece.key.empty()) {
    auto all = file_in(http);
    if (!all) return all.error();
    piece.bytes = std::move(*all);
    piece.size = piece.bytes.size();
    return piece;
  }
  if (piece.key.size() > name_characters_max) return failure::validation("upload", "must be at most 128 characters");
  const auto offset = query_number(http, "offset", 0), size = query_number(http, "size", 0, 1);
  if (!offset) return offset.error();
  if (!size) return size.error();
  if (*offset > *size || http.body.size() > *size - *offset) return failure::validation("size", "is less than offset plus the length of the body");
  piece.offset = *offset;
  piece.size = *size;
  piece.bytes = std::move(http.body);
  return piece;
}

http_response piece_received(std::uint64_t have, std::uint64_t size) {
  std::string out;
  json_writer(out).begin_object().member("success", true).member("message", std::to_string(have) + " of " + std::to_string(size) + " bytes received")
      .member("received", have).end_object();
  return json_response(std::move(out));
}

answer job_of_backup(tenant_backup_context& c, const backup_record& made) {
  const auto job = co_await c.backups->journal.find_job(c.scope.who().tenant(), made.id);
  if (!job && job.error().code != ec::job_not_found) co_return job.error();
  co_return begun(job ? *job : job_made_of(made));  // it is not on record yet, or no longer
}

}  // namespace

result<void> backup_requests::check_user(tenant_backup_context& c, std::optional<std::string_view> text, ec otherwise) {
  if (!c.backups) return failure(ec::backup_disabled);
  if (!text) return {};
  tenant_id user;
  if (!parse_uuid(*text, user.bytes)) return failure(ec::invalid_user_id);
  return user == c.scope.who().tenant() ? result<void>() : failure(otherwise);
}

result<void> backup_requests::may_use(tenant_backup_context& c, const std::vector<std::string>& collections) {
  // It is not known yet what it is about.
  if (c.scope.is_limited() && collections.empty()) return failure(ec::backup_not_found);
  for (const auto& name : collections)
    if (auto may = c.scope.may_use(name); !may) return may;
  return {};
}

std::optional<std::vector<std::string>> backup_requests::read_names(tenant_backup_context& c, decoder& d) {
  if (d.member({"collections"}).missing()) return std::nullopt;
  std::vector<std::string> names;
  const auto list = d.array({"collections"});
  if (!d.failed())
    for (const auto element : list.as_array()) {
      const json_value one(element);
      if (!one.is_string()) {
        d.refuse("collections", "must be an array of names");
        break;
      }
      names.push_back(c.scope.bare_name(one.as_string()));
    }
  return names;
}

answer list_backups(tenant_backup_context& c) {
  if (auto own = check_user(c, c.http().parameter("user_id")); !own) co_return own.error();
  const auto all = co_await c.backups->catalog.list(c.scope.who().tenant());
  if (!all) co_return told(all.error(), ec::backup_list_error);
  std::string list;
  json_writer w(list);
  std::size_t count = 0;
  w.begin_array();
  for (const auto& backup : *all) {
    if (!may_use(c, backup.collections)) continue;
    write_backup(w, backup);
    ++count;
  }
  w.end_array();
  std::string out;
  json_writer(out).begin_object().member("success", true).member("message", "Found " + std::to_string(count) + " backups")
      .member_raw("backups", list).end_object();
  co_return json_response(std::move(out));
}

answer get_backup(tenant_backup_context& c) {
  const auto backup = co_await backup_of_path(c, ec::backup_list_error);
  if (!backup) co_return backup.error();
  co_return one_backup("Backup found", *backup);
}

answer create_backup(tenant_backup_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto user = d.optional_text({"user_id"});
  backup_wish wish;
  wish.name = d.text({"name"});
  wish.description = d.optional_text({"description"});
  wish.collections = read_names(c, d);
  wish.kind = read_kind(d);
  wish.skip_lost = d.boolean({"skip_lost"}, false);
  if (wish.skip_lost && wish.kind.incremental) d.refuse("skip_lost", "needs a full backup");
  wish.request_key = c.scope.request_key();
  if (const auto good = check_name(wish.name); !d.failed() && !good) d.refuse(good.error());
  if (wish.description && wish.description->size() > description_bytes_max) d.refuse("description", "must be at most 4096 bytes");
  if (d.failed()) co_return d.fault();
  if (auto own = check_user(c, user); !own) co_return own.error();
  auto names = wish.collections.value_or(std::vector<std::string>());
  if (!wish.collections) {
    const auto all = co_await c.db.list(c.scope);
    if (!all) co_return told(all.error(), ec::backup_create_error);
    for (const auto& one : *all) names.push_back(one.record.config.name);
  }
  if (auto may = may_use(c, names); !may) co_return may.error();
  if (c.scope.is_limited()) wish.collections = std::move(names);
  if (!wish.kind.base_id.empty())
    if (const auto base = co_await find_backup(c, wish.kind.base_id); !base) co_return told(base.error(), ec::backup_create_error);
  auto spared = co_await out_of_reach(c);
  if (!spared) co_return told(spared.error(), ec::backup_create_error);
  wish.spared = std::move(*spared);
  const auto& tenant = c.scope.who().tenant();
  const bool only_job = wants_job(c.http());
  const auto made = co_await c.backups->creator.create(tenant, std::move(wish), c.scope.deadline_ms() - 100, only_job);
  if (!made) co_return told(made.error(), ec::backup_create_error);
  if (only_job) co_return co_await job_of_backup(c, *made);
  const bool done = made->status == backup_status::active;
  co_return one_backup("Backup '" + made->name + (done ? "' created successfully" : "' is being created"), *made);
}

answer consolidate_backup(tenant_backup_context& c) {
  const auto top = co_await backup_of_path(c, ec::backup_create_error);
  if (!top) co_return top.error();
  const bool only_job = wants_job(c.http());
  std::string key(c.scope.request_key());
  auto spared = co_await out_of_reach(c);
  if (!spared) co_return told(spared.error(), ec::backup_create_error);
  const auto made = co_await c.backups->creator.consolidate(*top, std::move(key), std::move(*spared), c.scope.deadline_ms() - 100, only_job);
  if (!made) co_return told(made.error(), ec::backup_create_error);
  if (only_job) co_return co_await job_of_backup(c, *made);
  if (made->id == top->id) co_return one_backup("Backup " + top->id + " is already a full backup", *made);
  const bool done = made->status == backup_status::active;
  co_return one_backup("Backup " + made->id + (done ? " was consolidated from " : " is being consolidated from ") + top->id + (done ? " and its bases" : ""), *made);
}

answer delete_backup(tenant_backup_context& c) {
  const auto backup = co_await backup_of_path(c, ec::backup_delete_error);
  if (!backup) co_return backup.error();
  const auto gone = co_await c.backups->retention.remove(c.scope.who().tenant(), backup->id);
  if (!gone) co_return told(gone.error(), ec::backup_delete_error);
  std::string out;
  json_writer(out).begin_object().member("success", true).member("message", "Backup " + backup->id + " deleted successfully").end_object();
  co_return json_response(std::move(out));
}

answer download_backup(tenant_backup_context& c) {
  const auto backup = co_await backup_of_path(c, ec::backup_download_error);
  if (!backup) co_return backup.error();
  file_download file;
  file.name = backup->name + "_" + backup->id + (backup->native ? ".wgb" : ".backup.gz");
  file.bytes = backup->bytes;
  file.version = file.sha256 = backup->checksum;
  file.is_gzip = backup->compressed && !backup->native;
  file.read = [&](std::uint64_t from, std::uint64_t bytes) { return c.backups->files.read(*backup, from, bytes); };
  // A part relies on a recent check: it must not cost a hash of the whole.
  file.before_whole = [&] { c.backups->files.doubt(*backup); };
  auto sent = co_await send_file(c, std::move(file));
  if (!sent) co_return told(sent.error(), ec::backup_download_error);
  co_return sent;
}

answer verify_backup(tenant_backup_context& c) {
  const auto backup = co_await backup_of_path(c, ec::backup_download_error);
  if (!backup) co_return backup.error();
  const auto verdict = co_await c.backups->files.verify(*backup);
  if (!verdict) co_return told(verdict.error(), ec::backup_download_error);
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("verified", verdict->whole).member("checksum", backup->checksum);
  w.member("computed", verdict->computed).key("collections").begin_array();
  for (const auto& name : backup->collections) {
    const auto read = std::ranges::find_if(verdict->collections, [&name](const auto& one) { return one.config.name == name; });
    const bool ok = read != verdict->collections.end();
    w.begin_object().member("name", name).member("ok", ok).member("vectors", ok ? read->points : 0);
    if (ok && !read->merkle_root.empty()) w.member("merkle_root", read->merkle_root);
    w.end_object();
  }
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer restore_backup(tenant_backup_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto user = d.optional_text({"user_id"});
  restore_wish wish;
  const auto past = read_restore_point(d);
  const bool from_archive = d.boolean({"from_archive"}, false);
  if (from_archive && (!past || past->at_ms <= 0)) d.refuse("from_archive", "needs `at`");
  if (!past) wish.backup_id = d.text({"backup_id"});
  wish.suffix = d.optional_text({"target_suffix"}).value_or("");
  wish.aliases = !c.scope.is_limited();
  wish.overwrite = d.boolean({"overwrite"}, false);
  wish.collections = read_names(c, d);
  if (const auto copy = d.optional_text({"graph_as"})) {
    const auto name = collection_name::parse(c.scope.bare_name(*copy), "graph_as");
    if (!name) co_return name.error();
    if (c.scope.is_limited()) co_return failure(ec::forbidden, "A key that is limited to collections cannot restore the graph");
    wish.graph_as = name->str();
  }
  if (const auto rename = d.object({"rename"}); rename.present())
    for (const auto [from, to] : rename.as_object()) {
      const json_value value(to);
      const auto name = collection_name::parse(value.is_string() ? c.scope.bare_name(value.as_string()) : "", "rename");
      if (!name) d.refuse(name.error());
      if (name) wish.rename[c.scope.bare_name(from)] = name->str();
    }
  if (d.failed()) co_return d.fault();
  if (auto own = check_user(c, user); !own) co_return own.error();
  auto names = wish.collections;
  if (from_archive) {
    if (!c.who->may.operator_scope && !c.who->on_behalf) co_return failure(ec::forbidden, "Only an operator can restore from the archive");
    wish.archive_ms = past->at_ms.value_or(0);
  } else if (past) {
    if (const auto found = co_await find_in_past(c, *past, wish); !found) co_return told(found.error(), ec::backup_restore_error);
    names = wish.collections;
  } else {
    const auto backup = co_await find_backup(c, wish.backup_id);
    if (!backup) co_return told(backup.error(), ec::backup_restore_error);
    if (!names) names = backup->collections;
  }
  for (const auto& [from, to] : wish.rename)
    if (auto may = c.scope.may_use(to); !may) co_return may.error();
  if (names && !wish.suffix.empty())
    for (const auto& name : *names)
      if (auto may = c.scope.may_use(name + wish.suffix); !may && !wish.rename.contains(name)) co_return may.error();
  const auto& tenant = c.scope.who().tenant();
  if (wants_job(c.http())) {
    std::string key(c.scope.request_key());
    const auto job = co_await c.backups->restorer.begin_restore(tenant, std::move(wish), std::move(key), c.scope.deadline_ms() - 100);
    if (!job) co_return told(job.error(), ec::backup_restore_error);
    co_return begun(*job);
  }
  const auto done = co_await c.backups->restorer.restore(tenant, std::move(wish), c.scope.deadline_ms() - 100);
  if (!done) co_return told(done.error(), ec::backup_restore_error);
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", done->errors.empty()).member("message", sentence_of(*done)).key("restore_result");
  write_restore_report(w, *done);
  w.end_object();
  co_return json_response(std::move(out));
}

answer upload_backup(tenant_backup_context& c) {
  auto& http = c.http();
  if (auto own = check_user(c, http.parameter("user_id")); !own) co_return own.error();
  if (http.body.empty()) co_return failure(ec::invalid_request, "The request has no backup in its body");
  const std::string name(http.parameter("name").value_or("uploaded"));
  if (auto good = check_name(name); !good) co_return good.error();
  std::string checksum(http.parameter("checksum") ? *http.parameter("checksum") : http.header("X-Checksum-SHA256").value_or(""));
  std::ranges::transform(checksum, checksum.begin(), [](unsigned char letter) { return std::tolower(letter); });
  auto piece = piece_in(http);
  if (!piece) co_return piece.error();
  const auto have = piece->offset + piece->bytes.size(), size = piece->size;
  if (size > c.node_config.backup.upload_bytes_max) co_return failure(ec::payload_too_large, "The backup is larger than backup.max_upload_mb");
  auto spared = co_await out_of_reach(c);
  if (!spared) co_return told(spared.error(), ec::backup_upload_error);
  upload_wish wish{name, std::move(checksum), std::move(*spared)};
  const bool only_job = wants_job(http);
  const auto taken = co_await c.backups->uploads.upload(c.scope.who().tenant(), std::move(*piece), std::move(wish), c.scope.deadline_ms() - 100, only_job);
  if (!taken) co_return told(taken.error(), ec::backup_upload_error);
  if (!*taken) co_return piece_received(have, size);
  const auto& backup = **taken;
  if (only_job) co_return co_await job_of_backup(c, backup);
  const bool done = backup.status == backup_status::active;
  co_return one_backup("Backup '" + backup.name + (done ? "' uploaded successfully" : "' is being checked"), backup);
}

}  // namespace waggle::rest
