// What is done with all that a tenant has: POST /hub/tenant/{id}/migrate (contract tenancy.md §8).
#include "actors/client/tenant_roll.hpp"
#include "actors/tenancy/standing_book.hpp"
#include "actors/transfer/tenant_copies.hpp"
#include "actors/transfer/tenant_migration.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/new_owner.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/shapes.hpp"
#include "storage/format_gate.hpp"

namespace waggle::rest {
namespace {

/// `move_storage` of the contract has a route of its own.
result<copy_wish> read_wish(decoder& d) {
  const auto type = d.text({"migration_type"});
  const auto target = d.optional_text({"target_tenant_id"});
  const bool delete_source = d.boolean({"delete_source"}, false);
  const auto format = export_format_of(d.optional_text({"format"}).value_or("backup"));
  const auto directory = d.optional_text({"export_path"});
  copy_wish wish;
  wish.overwrite = d.boolean({"overwrite"}, false);
  if (d.failed()) return d.fault();
  if (wish.overwrite && (type != name_of(copy_kind::clone) || delete_source))
    return failure::validation("overwrite", "is accepted only for a clone that keeps its source");
  if (type == name_of(copy_kind::files)) {
    wish.kind = copy_kind::files;
    if (!format) return failure::validation("format", "must be backup, jsonl, npy or fvecs");
    wish.format = *format;
    wish.directory = directory.value_or("");
    if (directory && !export_folder::is_name(*directory))
      return failure::validation("export_path", "must be a name of 1 to 100 letters, digits, '-', '_' and '.': the directory is below tenancy.export_dir");
    if (delete_source) return failure::validation("delete_source", "is not accepted for exports; secure the exported files first, then erase the tenant");
    return wish;
  }
  if (type == name_of(copy_kind::transfer_ownership))
    wish.kind = copy_kind::transfer_ownership;
  else if (type != name_of(copy_kind::clone))
    return failure::validation("migration_type", "must be clone, transfer_ownership or export; tenants are moved by POST /cluster/tenants/{id}/move");
  wish.delete_source = wish.kind == copy_kind::transfer_ownership || delete_source;
  if (!target) return failure::validation("target_tenant_id", "is required: the tenant that receives the collections");
  const auto to = read_tenant_id(*target);
  if (!to) return to.error();
  wish.target = *to;
  return wish;
}

struct amounts {
  std::size_t collections = 0, left = 0;
  std::uint64_t vectors = 0;
};

std::string sentence(const copy_wish& wish, const amounts& sum, bool dry_run) {
  const auto [done, would] = wish.kind == copy_kind::files ? std::pair("Exported ", "Would export ")
                             : wish.delete_source          ? std::pair("Transferred ", "Would transfer ")
                                                           : std::pair("Cloned ", "Would clone ");
  std::string text = dry_run ? would : done;
  text += std::to_string(sum.collections) + " collections with " + std::to_string(sum.vectors) + " vectors";
  if (sum.left > 0) text += "; " + std::to_string(sum.left) + (dry_run ? " would be left out" : " were left out");
  return text;
}

/// `dry_run`: what would become of them.
http_response answer_about(const transfer_context& c, const copy_job& job, bool dry_run) {
  amounts sum;
  std::string list;
  json_writer rows(list);
  rows.begin_array();
  for (const auto& move : job.moves) {
    const bool good = move.status == (dry_run ? move_status::pending : move_status::completed);
    ++(good ? sum.collections : sum.left);
    if (good) sum.vectors += move.points;
    rows.begin_object().member("name", move.name).member("status", name_of(move.status)).member("vectors", move.points);
    write_text_or_null(rows, "error", move.error);
    rows.end_object();
  }
  rows.end_array();
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", sum.left == 0).member("tenant_id", to_string(job.from)).member("migration_type", name_of(job.wish.kind));
  if (job.wish.kind != copy_kind::files)
    w.member("target_tenant_id", to_string(job.wish.target));
  else if (dry_run || sum.collections > 0 || job.moves.empty())
    w.member("export_path", c.copies->directory_of(job).string()).member("export_name", job.directory).member("node_id", c.node.node_id);
  w.member("collections_migrated", sum.collections).member("vectors_migrated", sum.vectors).member("message", sentence(job.wish, sum, dry_run));
  w.member("dry_run", dry_run).member("job_id", job.id).member_raw("collections", list).end_object();
  return json_response(std::move(out));
}

}  // namespace

answer tenant_migrate(transfer_context& c) {
  if (!c.copies) co_return failure(ec::cluster_mode_disabled);
  const auto from = read_tenant_id(c.scope.path_value(0));
  if (!from) co_return from.error();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto wish = read_wish(d);
  if (!wish) co_return wish.error();
  const bool dry_run = d.boolean({"dry_run"}, false);
  if (d.failed()) co_return d.fault();
  if (wish->overwrite && !c.db.all_speak(format_gate::release_0_4)) co_return format_gate::not_finalized("A clone that overwrites");
  const auto account = co_await c.roll.account(*from);
  if (!account) co_return account.error();
  if (!*account || c.standings.state_of(*from) == tenant_state::deleting) co_return failure(ec::tenant_not_found);
  if (wish->kind != copy_kind::files) {
    if (wish->target == *from) co_return failure::validation("target_tenant_id", "must differ from the source tenant");
    // The source may be suspended: then nobody writes to it.
    if (const auto may = co_await check_new_owner(c, wish->target); !may) co_return may.error();
  }
  if (dry_run) {
    const auto planned = co_await c.copies->plan(*from, *wish);
    if (!planned) co_return planned.error();
    co_return answer_about(c, *planned, true);
  }
  const auto done = co_await c.copies->run(*from, *wish, c.scope.deadline_ms() - 100);
  if (!done) co_return done.error();
  co_return answer_about(c, *done, false);
}

answer set_owner(transfer_context& c) {
  if (const auto given = body_json::parse(c.http()); given && given->root()["owner_id"].missing())
    co_return failure::validation("owner_id", "is required: PATCH transfers a collection to another tenant; change its settings with PUT /collections/{name}");
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto text = fields.text({"owner_id"});
  if (fields.failed()) co_return fields.fault();
  const auto owner = read_tenant_id(text);
  if (!owner) co_return owner.error();
  if (!c.who->tenant) co_return failure(ec::tenant_required);
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  if (record.owner == *owner) co_return failure::validation("owner_id", "already owns the collection");
  if (const auto may = co_await check_new_owner(c, *owner); !may) co_return may.error();
  collection_move move;
  move.source = record.id;
  move.name = record.config.name;
  move.owner = *owner;
  move.from = record.owner;
  const auto given = co_await c.migration.hand_over(std::move(move), c.scope.deadline_ms());
  if (!given) co_return given.error();
  std::string out;
  json_writer w(out);
  write_collection(w, *given);
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
