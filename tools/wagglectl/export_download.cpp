#include "tools/wagglectl/export_download.hpp"

#include <cstdint>
#include <ostream>
#include <system_error>

#include "base/fsync_directory.hpp"
#include "tools/wagglectl/backup_transfer.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/private_file.hpp"

namespace waggle::ctl {
namespace {

/// Saves one of the two files that describe an export, and returns its text.
outcome<std::string> save_description(command_context& context, node_api& api, const std::string& route,
                                      const std::filesystem::path& file) {
  http_request request;
  request.target = route + "/" + file.filename().string();
  request.repeatable = true;
  const auto response = api.raw(request);
  if (!response) return response.error();
  if (response->status != 200) return failure_of(*response);
  const auto saved = save_private_file(context, file.string(), [&](std::ostream& out) -> outcome<std::uint64_t> {
    out << response->body;
    return response->body.size();
  });
  if (!saved) return saved.error();
  return response->body;
}

outcome<void> save_exported_files(command_context& context, node_api& api, const std::string& route,
                                  std::string_view job, const std::filesystem::path& directory) {
  const auto text = save_description(context, api, route, directory / "manifest.json");
  if (!text) return text.error();
  json_parser parser;
  const auto manifest = parser.parse(*text);
  if (!manifest || text_of((*manifest)["job_id"]) != job || !(*manifest)["files"].is_array())
    return command_failure(exit_code::failed, "The node sent the manifest of another export");
  for (const auto item : (*manifest)["files"].as_array()) {
    const json_value file(item);
    const std::string name(text_of(file["name"]));
    std::uint64_t size = 0;
    if (name.empty() || name.find('/') != std::string::npos || !file["size_bytes"].get_uint64(size))
      return command_failure(exit_code::failed, "The export's manifest is malformed");
    const auto saved = save_private_file(context, (directory / name).string(), [&](std::ostream& out) {
      return download_file(api, route + "/" + encode_segment(name), size, text_of(file["sha256"]), out);
    });
    if (!saved) return saved.error();
  }
  if (const auto sums = save_description(context, api, route, directory / "SHA256SUMS"); !sums) return sums.error();
  if (!fsync_directory(directory.c_str()) || !fsync_directory((directory / "..").c_str()))
    return command_failure(exit_code::failed, printable(directory.string()) + " cannot be synced");
  return {};
}

}  // namespace

outcome<void> prepare_export_directory(const std::filesystem::path& directory) {
  std::error_code failed;
  if (std::filesystem::create_directory(directory, failed))
    std::filesystem::permissions(directory, std::filesystem::perms::owner_all, failed);
  if (failed)
    return command_failure(exit_code::usage,
                           "Cannot create " + printable(directory.string()) + ": " + failed.message());
  if (!std::filesystem::is_empty(directory, failed))
    return command_failure(exit_code::usage, printable(directory.string()) + " is not empty", "name a new directory");
  return {};
}

outcome<void> download_export(command_context& context, json_value exported, const std::filesystem::path& directory) {
  const auto route = "/hub/tenant/" + encode_segment(text_of(exported["tenant_id"])) + "/exports/" +
                     encode_segment(text_of(exported["export_name"]));
  auto api = context.api();
  if (const auto saved = save_exported_files(context, api, route, text_of(exported["job_id"]), directory); !saved) {
    auto why = saved.error();
    why.remedy = "the export stays on the node, as " + route;
    return why;
  }
  if (const auto deleted = api.del(route); !deleted) {
    auto why = deleted.error();
    why.remedy = "the download is complete; delete the node's copy with DELETE " + route;
    return why;
  }
  return {};
}

}  // namespace waggle::ctl
