// `wagglectl collections list|show|create|delete|snapshots|delete-snapshot`.
#include <iostream>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/import/target_collection.hpp"

namespace waggle::ctl {
namespace {
std::string collection_cell(json_value value) {
  return printable(value.is_string() ? std::string(value.as_string()) : value.present() ? value.to_text() : "-");
}
/// A name the node would refuse is a usage error here; "user_…:docs" (operator scope) passes, the node judges it.
outcome<void> check_name(const std::string& name) {
  const auto colon = name.find(':');
  const auto bare = collection_name::parse(colon == std::string::npos ? name : name.substr(colon + 1));
  if (!bare) return command_failure(exit_code::usage, bare.error().message);
  return {};
}
std::string target_of(const std::string& name) { return "/collections/" + encode_segment(name); }

void print_collection(std::ostream& out, json_value c) {
  std::vector<std::pair<std::string, std::string>> rows;
  for (const char* name : {"name", "full_name", "collection_id", "owner_id", "description", "status", "dimension",
                           "metric", "embedding_provider", "provider_model", "vector_source", "text_analysis", "vector_count", "document_count"})
    if (!c[name].missing()) rows.emplace_back(name, collection_cell(c[name]));
  std::uint64_t bytes = 0;
  if (c["size_bytes"].get_uint64(bytes)) rows.emplace_back("size", format_bytes(bytes));
  for (const char* name : {"quantization", "on_disk", "hnsw", "indexing_status", "replication_factor", "created_at", "updated_at"})
    if (!c[name].missing()) rows.emplace_back(name, collection_cell(c[name]));
  print_pairs(out, rows);
}

std::string tenant_query(const std::string& tenant) { return tenant.empty() ? "" : "?user_id=" + encode_segment(tenant); }

bool lists_snapshot(json_value root, std::string_view id) {
  for (const auto* member : {"snapshots", "incomplete"})
    if (const auto list = root[member]; list.is_array())
      for (const auto item : list.as_array())
        if (const auto found = json_value(item)["id"]; found.is_string() && found.as_string() == id) return true;
  return false;
}
}  // namespace

outcome<exit_code> run_collections_list(command_context& context, const std::string& tenant) {
  auto api = context.api();
  auto root = api.get("/collections" + tenant_query(tenant));
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  const auto list = (*root)["collections"];
  if (!list.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of collections");
  std::vector<std::vector<std::string>> rows;
  for (const auto item : list.as_array()) {
    const json_value c(item);
    std::uint64_t bytes = 0;
    c["size_bytes"].get_uint64(bytes);
    rows.push_back({collection_cell(c["name"]), collection_cell(c["vector_count"]), collection_cell(c["dimension"]), collection_cell(c["metric"]),
                    format_bytes(bytes), collection_cell(c["status"])});
  }
  print_table(context.io.out, {"NAME", "VECTORS", "DIMENSION", "METRIC", "SIZE", "STATUS"}, rows);
  return exit_code::ok;
}

outcome<exit_code> run_collections_show(command_context& context, const std::string& name) {
  if (auto valid = check_name(name); !valid) return valid.error();
  auto api = context.api();
  auto root = api.get(target_of(name));
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else
    print_collection(context.io.out, *root);
  return exit_code::ok;
}

outcome<exit_code> run_collections_create(command_context& context, const create_options& options) {
  if (auto valid = check_name(options.name); !valid) return valid.error();
  std::string body;
  json_writer w(body);
  w.begin_object().member("name", options.name);
  if (options.dimension != 0) w.member("dimension", options.dimension);
  w.member("metric", options.metric);
  if (!options.embedding_provider.empty()) w.member("embedding_provider", options.embedding_provider);
  if (const auto analysis = wanted_analysis(options.language, options.text_fields); !analysis.empty()) w.member_raw("text_analysis", analysis);
  if (!options.description.empty()) w.member("description", options.description);
  if (!options.quantization.empty())
    w.key("quantization").begin_object().member("type", options.quantization).end_object();
  if (options.on_disk) w.member("on_disk", true);
  w.end_object();
  if (context.global.dry_run) {
    context.io.out << "would send POST /collections " << body << '\n';
    return exit_code::ok;
  }
  auto api = context.api();
  auto root = api.post("/collections", std::move(body));
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else
    context.io.out << "created '" << options.name << "'\n";
  return exit_code::ok;
}

outcome<exit_code> run_collections_delete(command_context& context, const std::string& name, bool purge) {
  if (auto valid = check_name(name); !valid) return valid.error();
  auto api = context.api();
  // Asked first, so that the question can say what is at stake and a wrong name is no question at all.
  auto found = api.get(target_of(name));
  if (!found) return found.error();
  const std::string stake = "'" + printable(name) + "' with " + collection_cell((*found)["vector_count"]) + " vectors" + (purge ? ", without undo" : "");
  if (context.global.dry_run) {
    context.io.out << "would delete " << stake << '\n';
    return exit_code::ok;
  }
  if (auto agreed = confirm(context.io, "Delete " + stake, context.global.yes); !agreed) return agreed.error();
  auto root = api.del(target_of(name) + (purge ? "?purge=true" : ""));
  if (!root) return root.error();
  if (context.json())
    context.io.out << root->to_text() << '\n';
  else
    context.io.out << "deleted " << stake << '\n';
  if (std::uint64_t seconds = 0; !context.json() && (*root)["restorable_seconds"].get_uint64(seconds) && seconds > 0)
    context.io.err << "`wagglectl collections restore` can undo this\n";
  return exit_code::ok;
}

outcome<exit_code> run_collections_lost(command_context& context, const std::string& tenant, const std::string& name) {
  if (auto valid = check_name(name); !valid) return valid.error();
  auto api = context.api();
  const auto target = target_of(name) + "/lost_points" + tenant_query(tenant) + (tenant.empty() ? "?cursor=" : "&cursor=");
  std::vector<std::string> ids;
  std::string cursor;
  do {
    const auto page = api.get(target + cursor);
    if (!page) return page.error();
    const auto listed = (*page)["ids"];
    if (!listed.is_array()) return command_failure(exit_code::failed, "The node's response has no list of ids");
    for (const auto id : listed.as_array()) ids.emplace_back(text_of(json_value(id)));
    cursor = text_of((*page)["next_cursor"]);
  } while (!cursor.empty());
  if (context.json()) {
    std::string out;
    json_writer(out).begin_object().member("ids", ids).end_object();
    context.io.out << out << '\n';
    return exit_code::ok;
  }
  for (const auto& id : ids) context.io.out << printable(id) << '\n';
  context.io.err << "lost points: " << ids.size() << '\n';
  return exit_code::ok;
}

outcome<exit_code> run_snapshots_list(command_context& context, const std::string& tenant, const std::string& name) {
  if (auto valid = check_name(name); !valid) return valid.error();
  auto api = context.api();
  auto root = api.get(target_of(name) + "/snapshots" + tenant_query(tenant));
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto& [member, status] : {std::pair{"snapshots", "completed"}, std::pair{"incomplete", "incomplete"}}) {
    const auto list = (*root)[member];
    if (!list.is_array()) continue;
    for (const auto item : list.as_array()) {
      const json_value one(item);
      std::uint64_t bytes = 0;
      const auto size = one["size_bytes"].get_uint64(bytes) ? format_bytes(bytes) : "-";
      rows.push_back({collection_cell(one["id"]), collection_cell(one["created_at"]), collection_cell(one["points"]), size, status});
    }
  }
  print_table(context.io.out, {"ID", "CREATED", "POINTS", "SIZE", "STATUS"}, rows);
  return exit_code::ok;
}

outcome<exit_code> run_snapshots_delete(command_context& context, const std::string& tenant, const std::string& name, const std::string& id) {
  if (auto valid = check_name(name); !valid) return valid.error();
  const std::string stake = "snapshot " + printable(id) + " of '" + printable(name) + "'";
  if (id.empty()) return command_failure(exit_code::usage, "the snapshot id is empty");
  auto api = context.api();
  if (context.global.dry_run) {
    const auto listed = api.get(target_of(name) + "/snapshots" + tenant_query(tenant));
    if (!listed) return listed.error();
    if (!lists_snapshot(*listed, id)) return command_failure(exit_code::not_found, "there is no " + stake);
    context.io.out << "would delete " << stake << '\n';
    return exit_code::ok;
  }
  if (auto agreed = confirm(context.io, "Delete " + stake, context.global.yes); !agreed) return agreed.error();
  auto root = api.del(target_of(name) + "/snapshots/" + encode_segment(id) + tenant_query(tenant));
  if (!root) return root.error();
  context.io.out << (context.json() ? root->to_text() : "deleted " + stake) << '\n';
  return exit_code::ok;
}

}  // namespace waggle::ctl
