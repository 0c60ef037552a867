#include "tools/wagglectl/backup_transfer.hpp"

#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "base/crypto.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {
constexpr std::uint64_t part_bytes = 16u << 20;

/// Without a name: nobody else reads it, and nothing is left of it.
std::fstream scratch_file() {
  std::error_code none;
  auto path = (std::filesystem::temp_directory_path(none) / "wagglectl-XXXXXX").string();
  const int made = ::mkstemp(path.data());
  std::fstream file(path, std::ios::binary | std::ios::in | std::ios::out);
  if (made >= 0) ::close(made), ::unlink(path.c_str());
  return file;
}
}  // namespace

std::string backups_target(const std::string& user, const std::string& rest) {
  return "/hub/backups" + rest + (user.empty() ? "" : "?user_id=" + encode_segment(user));
}

outcome<std::uint64_t> download_file(node_api& api, const std::string& target, std::uint64_t size, std::string_view checksum, std::ostream& out) {
  sha256_stream hash;
  for (std::uint64_t have = 0; have < size && out;) {
    http_request part;
    part.target = target;
    part.repeatable = true;
    part.headers.emplace_back("Range", "bytes=" + std::to_string(have) + "-" + std::to_string(std::min(size, have + part_bytes) - 1));
    const auto response = api.raw(part);
    if (!response) return response.error();
    if (response->status != 206) return failure_of(*response);
    hash.add(response->body);
    out << response->body;
    have += response->body.size();
  }
  if (out.flush() && hash.take_hex() != checksum)
    return command_failure(exit_code::failed, "The downloaded file does not match its checksum");
  return size;
}

outcome<std::uint64_t> download_backup(command_context& context, const std::string& user, const std::string& id, std::ostream& out) {
  auto api = context.api();
  const auto root = api.get(backups_target(user, "/" + encode_segment(id)));
  if (!root) return root.error();
  std::uint64_t size = 0;
  static_cast<void>((*root)["backup"]["size_bytes"].get_uint64(size));
  const std::string checksum(text_of((*root)["backup"]["checksum"]));
  return download_file(api, backups_target(user, "/" + encode_segment(id) + "/download"), size, checksum, out);
}

outcome<json_value> upload_backup(backup_work& work, const std::string& user, std::istream& in, const std::string& name) {
  sha256_stream hash;
  std::uint64_t size = 0;
  for (std::string piece(1u << 20, '\0'); in.read(piece.data(), static_cast<std::streamsize>(piece.size())) || in.gcount() > 0;) {
    const auto read = static_cast<std::size_t>(in.gcount());
    hash.add(std::string_view(piece).substr(0, read));
    size += read;
  }
  if (!in.eof() || size == 0) return command_failure(exit_code::usage, "The backup's file can't be read, or is empty");
  in.clear();
  auto where = backups_target(user, "/upload");
  where += (user.empty() ? "?" : "&") + ("checksum=" + hash.take_hex());
  if (!name.empty()) where += "&name=" + encode_segment(name);
  const auto job = work.upload(where, in, size);
  return job ? work.wait() : job;
}

outcome<void> copy_backup(command_context& context, const std::string& user, const std::string& id, const std::string& to_user,
                          std::vector<std::string>& made) {
  auto api = context.api();
  const auto root = api.get(backups_target(user, "/" + encode_segment(id)));
  if (!root) return root.error();
  if (const std::string base(text_of((*root)["backup"]["base_id"])); !base.empty())
    if (auto copied = copy_backup(context, user, base, to_user, made); !copied) return copied;
  auto file = scratch_file();
  if (const auto came = download_backup(context, user, id, file); !came) return came.error();
  if (!file.seekg(0)) return command_failure(exit_code::failed, "There is no room for the backup's file", "set TMPDIR");
  backup_work work(context, to_user);
  const auto job = upload_backup(work, to_user, file, "drill");
  if (!job) return job.error();
  if (text_of((*job)["state"]) != "completed") return command_failure(exit_code::failed, printable(text_of((*job)["error"]["message"])));
  made.emplace_back(text_of((*job)["backup"]["id"]));
  return {};
}

}  // namespace waggle::ctl
