#include "net/admin/exports.hpp"

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "actors/transfer/export_files.hpp"
#include "base/text_out.hpp"
#include "net/admin/file_download.hpp"
#include "net/admin/services.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
std::vector<std::uint64_t> member_ids(const node_state& node) {
  std::vector<std::uint64_t> ids;
  for (const auto& line : lines_of(node)) ids.push_back(line.who.id);
  return ids;
}

answer download_export(export_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  exported_file wanted{*tenant, c.scope.path_value(1), c.scope.path_value(2)};
  const auto file = co_await c.exports.find(std::move(wanted), member_ids(c.node));
  if (!file) co_return file.error();
  file_download download;
  download.name = file->name;
  download.bytes = file->bytes;
  download.version = std::to_string(file->written);
  download.read = [&](std::uint64_t from, std::uint64_t bytes) { return c.exports.read(*file, from, bytes); };
  co_return co_await send_file(c, std::move(download));
}

answer delete_export(export_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  const auto removed = co_await c.exports.remove(*tenant, c.scope.path_value(1), member_ids(c.node));
  if (!removed) co_return removed.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(*tenant)).member("export_name", c.scope.path_value(1));
  w.member("deleted", true).end_object();
  co_return json_response(std::move(out));
}
}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<export_context> export_routes = {
    {"GET", "/hub/tenant/{id}/exports/{export}/{file}", needs::node_operator, "tenant.export.download", download_export,
     "Download a file of an export", ""},
    {"DELETE", "/hub/tenant/{id}/exports/{export}", needs::node_operator, "tenant.export.delete", delete_export,
     "Delete an export", ""},
};

}  // namespace waggle::rest
