#include "actors/transfer/export_files.hpp"

#include <fstream>
#include <optional>
#include <string_view>
#include <system_error>

#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "storage/backup/export_folder.hpp"
#include "storage/kv/directory.hpp"

namespace waggle {
namespace {
enum class export_call : std::uint8_t { find, read, remove };
constexpr std::uint64_t export_read_bytes_max = 4U << 20;

std::string export_question(export_call call, const exported_file& file, std::uint64_t from = 0,
                            std::uint64_t bytes = 0) {
  std::string out;
  byte_writer w(out);
  w.fixed(static_cast<std::uint8_t>(call));
  w.text(to_string(file.tenant));
  w.text(file.directory);
  w.text(file.name);
  w.fixed(file.written);
  w.varint(from);
  w.varint(bytes);
  return out;
}

/// None for a name that is no plain file of the directory.
std::optional<std::uint64_t> size_of_exported(const std::filesystem::path& directory, std::string_view name) {
  if (name.find_first_of(std::string_view("/\0", 2)) != std::string_view::npos) return std::nullopt;
  std::error_code failed;
  if (!std::filesystem::is_regular_file(std::filesystem::symlink_status(directory / name, failed))) return std::nullopt;
  const auto size = std::filesystem::file_size(directory / name, failed);
  return failed ? std::nullopt : std::optional<std::uint64_t>(size);
}

/// The export disappears at once. What a crash leaves of it counts as unfinished, and is removed at the next start.
result<void> remove_export(const std::filesystem::path& directory) {
  const auto aside = directory.parent_path() / ("." + directory.filename().string() + ".part");
  std::error_code failed;
  std::filesystem::remove_all(aside, failed);
  if (!failed) std::filesystem::rename(directory, aside, failed);
  if (!failed) std::filesystem::remove_all(aside, failed);
  if (failed) return failure(ec::io_error, "The export cannot be deleted: " + failed.message());
  return sync_directory(directory.parent_path());
}

/// "" if this node has no such export.
result<std::string> answer_from_disk(const std::filesystem::path& root, std::string_view question) {
  byte_reader r(question);
  const auto call = static_cast<export_call>(r.fixed<std::uint8_t>());
  tenant_id tenant;
  const bool has_tenant = parse_uuid(r.text(), tenant.bytes);
  const auto export_name = r.text();
  const auto file = r.text();
  const auto expected = r.fixed<std::int64_t>();
  const auto from = r.varint();
  const auto bytes = r.varint();
  if (!r.done() || !has_tenant || call > export_call::remove || bytes > export_read_bytes_max)
    return failure(ec::bad_request);
  std::string out;
  if (!export_folder::is_name(export_name)) return out;
  const auto directory = root / to_string(tenant) / export_name;
  std::error_code absent;
  const std::int64_t written =
      std::filesystem::last_write_time(directory / "manifest.json", absent).time_since_epoch().count();
  if (absent) return out;
  const auto size = size_of_exported(directory, file);
  if (call == export_call::read) {
    if (!size || written != expected) return out;
    std::ifstream in(directory / file, std::ios::binary);
    out.resize(bytes);
    if (!in.seekg(static_cast<std::streamoff>(from)).read(out.data(), static_cast<std::streamsize>(bytes)))
      return failure(ec::io_error, "The exported file cannot be read");
    return out;
  }
  if (call == export_call::remove)
    if (auto removed = remove_export(directory); !removed) return removed.error();
  byte_writer w(out);
  w.fixed(written);
  w.varint(size ? *size + 1 : 0);
  return out;
}

failure no_such_export() { return {ec::backup_not_found, "The tenant has no export of that name"}; }
}  // namespace

export_files::reply<std::string> export_files::answer(std::string question) {
  auto work = [this, &question] { return answer_from_disk(root_, question); };
  co_return co_await run_blocking(rt_, std::move(work));
}

export_files::reply<std::string> export_files::ask(std::uint64_t node, std::string question) {
  if (peers_ == nullptr || node == peers_->self()) co_return co_await answer(std::move(question));
  if (peers_->reaches(node))
    if (auto told = co_await peers_->call(node, "exports", std::move(question))) co_return told;
  co_return failure(ec::not_ready,
                    "Node " + std::to_string(node) + ", which may have the export, is unreachable; retry");
}

export_files::reply<exported_file> export_files::find(exported_file wanted, std::vector<std::uint64_t> nodes) {
  result<exported_file> found = no_such_export();
  std::optional<std::int64_t> newest;
  for (const auto node : nodes) {
    const auto told = co_await ask(node, export_question(export_call::find, wanted));
    if (!told && !newest) found = told.error();
    if (!told || told->empty()) continue;
    byte_reader r(*told);
    const auto written = r.fixed<std::int64_t>();
    const auto size = r.varint();
    if (!r.done()) co_return failure(ec::corrupt_data);
    if (newest && written <= *newest) continue;
    newest = written;
    if (size == 0)
      found = failure(ec::backup_not_found, "The export has no such file; its manifest.json lists them");
    else
      found = exported_file{wanted.tenant, wanted.directory, wanted.name, node, size - 1, written};
  }
  co_return found;
}

export_files::reply<std::string> export_files::read(exported_file file, std::uint64_t from, std::uint64_t bytes) {
  auto told = co_await ask(file.node, export_question(export_call::read, file, from, bytes));
  if (told && told->size() != bytes) co_return failure(ec::conflict, "The export was deleted during the download");
  co_return told;
}

export_files::reply<void> export_files::remove(tenant_id tenant, std::string directory,
                                               std::vector<std::uint64_t> nodes) {
  const exported_file whole{tenant, std::move(directory), ""};
  result<void> outcome = no_such_export();
  for (const auto node : nodes) {
    const auto told = co_await ask(node, export_question(export_call::remove, whole));
    if (!told && !outcome) outcome = told.error();
    if (told && !told->empty()) outcome = result<void>();
  }
  co_return outcome;
}

}  // namespace waggle
