#include "tools/wagglectl/tenancy.hpp"

#include <CLI/CLI.hpp>
#include <filesystem>
#include <ostream>

#include "base/text_out.hpp"
#include "cluster/control/node_secrets.hpp"
#include "storage/apply/layout_convert.hpp"
#include "storage/kv/encrypt_database.hpp"
#include "storage/kv/format_version.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/seal/key_ring.hpp"
#include "storage/seal/stored_file.hpp"
#include "tools/wagglectl/decrypt.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/unlock.hpp"

namespace waggle::ctl {
namespace {
namespace fs = std::filesystem;

command_failure failed(const failure& why) {
  const auto code = why.code == ec::conflict       ? exit_code::conflict
                    : why.code == ec::corrupt_data ? exit_code::failed
                                                   : exit_code::usage;
  auto text = why.log_text.empty() ? why.message : why.log_text;
  if (text.find("lock file") != text.npos) text = "The store can't be opened; stop the node first (" + text + ")";
  return command_failure(code, printable(text));
}

/// Whether the store can be encrypted: nobody uses it, and each tenant has files of its own.
outcome<void> look_at_clear(const std::string& data_dir) {
  const auto kv = open_as_it_lies(data_dir);
  if (!kv) return failed(kv.error());
  if ((*kv)->has_tenant_databases()) return outcome<void>();
  return command_failure(exit_code::conflict, "Tenants share one database in '" + data_dir + "'", "First run 'wagglectl tenancy convert --to storage'");
}

/// Files of an index are made again from the points, by who needs them first.
void remove_segments(const fs::path& tenant) {
  constexpr std::size_t collection_name = 16;  // hexadecimal digits
  std::error_code ignored;
  std::vector<fs::path> found;
  for (const auto& entry : fs::directory_iterator(tenant, ignored))
    if (entry.path().filename().string().size() == collection_name) found.push_back(entry.path());
  for (const auto& path : found) fs::remove_all(path, ignored);
}

/// The node's own database comes last: until then no node starts with the rest.
result<std::uint64_t> encrypt_all(const fs::path& data_dir, const fs::path& backups) {
  std::uint64_t bytes = 0;
  std::error_code unknown;
  const auto add = [&bytes](const result<std::uint64_t>& done) {
    if (done) bytes += *done;
    return done.has_value();
  };
  for (const auto& entry : fs::directory_iterator(data_dir, unknown)) {
    tenant_id owner;
    if (!parse_uuid(entry.path().filename().string(), owner.bytes)) continue;
    remove_segments(entry.path());
    if (const auto done = encrypt_database(entry.path() / "kv"); !add(done)) return done;
  }
  std::vector<fs::path> files;
  for (const auto& entry : fs::recursive_directory_iterator(backups, unknown))
    if (entry.is_regular_file(unknown)) files.push_back(entry.path());
  for (const auto& file : files)
    if (const auto done = stored_file::encrypt(file); !done) return done.error();
  if (const auto secrets = encrypt_node_secrets(data_dir); !secrets) return secrets.error();
  const auto done = encrypt_database(shared_directory(data_dir));
  return add(done) ? result<std::uint64_t>(bytes) : done;
}

}  // namespace

outcome<exit_code> run_tenancy_convert(command_context& context, const convert_options& options) {
  const auto to = options.to == "storage" ? tenant_layout::apart : tenant_layout::together;
  std::error_code unknown;
  const bool needs_cluster = to == tenant_layout::together && fs::exists(key_ring::file_in(fs::path(options.data_dir) / "_node"), unknown);
  if (const auto open = unlock_stopped(options.data_dir); !open) return open.error();
  const auto step = [&context](const tenant_id& owner, std::uint64_t keys) {
    context.io.err << to_string(owner) << ": " << keys << " keys\n";
  };
  const auto done = convert_layout(options.data_dir, group_id{}, to, step);
  if (!done) return failed(done.error());
  if (context.json()) {
    std::string text;
    json_writer w(text);
    w.begin_object().member("layout", options.to).member("was_so", done->was_so).member("tenants", done->tenants);
    w.member("keys", done->keys).end_object();
    context.io.out << text << '\n';
  } else if (done->was_so) {
    context.io.out << "Nothing to do: it is '" << options.to << "' already\n";
  } else {
    context.io.out << "Converted " << done->tenants << " tenants, " << done->keys << " keys; now set hub.tenant_isolation: "
                   << options.to << (needs_cluster ? " and cluster.listen" : "") << '\n';
  }
  return exit_code::ok;
}

tenancy_commands::tenancy_commands(CLI::App& app) {
  auto* tenancy = app.add_subcommand("tenancy", "Manage a node's storage layout and encryption at rest");
  tenancy->require_subcommand(1);
  convert_ = tenancy->add_subcommand("convert", "Convert a stopped node between a shared store and one store per tenant");
  convert_->add_option("--to", options_.to, "Target layout: storage (one store per tenant) or collection (a shared store)")->required()->check(CLI::IsMember({"storage", "collection"}));
  encrypt_ = tenancy->add_subcommand("encrypt", "Encrypt a stopped node's data, using the configured master key");
  for (auto* command : {convert_, encrypt_}) command->add_option("--data-dir", options_.data_dir, "The node's data directory (default ./data)")->type_name("FILE");
  rotate_key_ = tenancy->add_subcommand("rotate-key", "Make a running node rewrap its data keys with a new master key");
  decrypt_ = tenancy->add_subcommand("decrypt", "Print an encrypted file, using the configured master key");
  decrypt_->add_option("file", file_, "A file from a cluster backup or a bucket, or a secret in a data directory")->required()->type_name("FILE");
}

bool tenancy_commands::parsed() const { return convert_->parsed() || encrypt_->parsed() || rotate_key_->parsed() || decrypt_->parsed(); }

outcome<exit_code> tenancy_commands::run(command_context& context) const {
  if (convert_->parsed()) return run_tenancy_convert(context, options_);
  if (decrypt_->parsed()) return run_decrypt(context, file_);
  return encrypt_->parsed() ? encrypt(context) : rotate_key(context);
}

outcome<exit_code> tenancy_commands::encrypt(command_context& context) const {
  const auto& data_dir = options_.data_dir;
  const auto node = config_of_node(data_dir);
  if (!node) return node.error();
  if (node->text("tenancy.encryption.key_file").empty() && node->text("tenancy.encryption.key_command").empty())
    return command_failure(exit_code::usage, "No master key is configured", "Configure it as for the node: WAGGLE_TENANCY__ENCRYPTION__KEY_FILE, or config.yml");
  load_format_version(data_dir);
  std::error_code unknown;
  if (!fs::exists(key_ring::file_in(fs::path(data_dir) / "_node"), unknown))  // else it was begun
    if (const auto fit = look_at_clear(data_dir); !fit) return fit.error();
  if (context.global.dry_run) {
    context.io.out << "would encrypt the data in " << printable(data_dir) << '\n';
    return exit_code::ok;
  }
  if (const auto open = unlock_data(*node, data_dir, true); !open) return failed(open.error());
  const auto bytes = encrypt_all(data_dir, node->settings().backup.directory);
  if (!bytes) return failed(bytes.error());
  if (context.json()) {
    std::string text;
    json_writer(text).begin_object().member("encrypted_bytes", *bytes).member("was_so", *bytes == 0).end_object();
    context.io.out << text << '\n';
  } else if (*bytes == 0) {
    context.io.out << "Nothing to do: it is encrypted already\n";
  } else {
    context.io.out << "Encrypted " << *bytes << " bytes; now set tenancy.encryption.enabled: true\n";
  }
  return exit_code::ok;
}

outcome<exit_code> tenancy_commands::rotate_key(command_context& context) const {
  if (context.global.dry_run) {
    context.io.out << "would make the node rewrap its data keys with the configured master key\n";
    return exit_code::ok;
  }
  auto api = context.api();
  const auto root = api.post("/cluster/encryption/rotate", "{}");
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  context.io.out << "Data keys: " << (*root)["data_keys"].to_text() << ", wrapped with " << printable((*root)["key_id"].as_string()) << " in place of "
                 << printable((*root)["previous_key_id"].as_string()) << "\n";
  return exit_code::ok;
}

}  // namespace waggle::ctl
