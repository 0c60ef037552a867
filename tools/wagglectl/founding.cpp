#include "tools/wagglectl/founding.hpp"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <filesystem>

#include "base/text_out.hpp"
#include "config/values.hpp"
#include "net/peers/join.hpp"
#include "tools/wagglectl/node_settings.hpp"
#include "tools/wagglectl/unlock.hpp"

namespace waggle::ctl {
namespace {
namespace fs = std::filesystem;
constexpr int patience_ms = 20'000;

command_failure told(const failure& why) {
  const auto code = why.code == ec::forbidden ? exit_code::auth : why.code == ec::not_ready ? exit_code::unreachable : exit_code::failed;
  return {code, printable(why.message.empty() ? why.log_text : why.message)};
}

std::string host_name() {
  char name[256] = {};
  return gethostname(name, sizeof name - 1) == 0 ? name : "node";
}

/// Where the node's own files will be. CONFLICT: it has some.
outcome<fs::path> fresh_directory(const config& loaded) {
  const auto node = loaded.settings();
  const auto directory = fs::path(node.data_dir) / "_node";
  std::error_code failed;
  if (fs::exists(directory / "peer.json", failed) || fs::exists(directory / "kv", failed))
    return command_failure(exit_code::conflict, "'" + node.data_dir + "' already holds a node's data");
  fs::create_directories(directory, failed);
  if (failed) return command_failure(exit_code::failed, "'" + directory.string() + "' can't be made: " + failed.message());
  if (loaded.flag("tenancy.encryption.enabled"))
    if (const auto open = unlock_data(loaded, node.data_dir); !open) return told(open.error());
  return directory;
}

outcome<exit_code> show(command_context& context, const settings& node, const peer_card& card, const std::string& address) {
  if (context.json()) {
    std::string text;
    json_writer(text).begin_object().member("data_dir", node.data_dir).member("node", card.member).member("address", address)
        .member("shards", card.groups.count).end_object();
    context.io.out << text << '\n';
  } else {
    context.io.out << "node " << card.member << " of a cluster with " << card.groups.count << " replication groups; start it:\n  waggled --data-dir " << node.data_dir
                   << " --set cluster.listen=" << address << '\n';
  }
  return exit_code::ok;
}
}  // namespace

founding_commands::founding_commands(CLI::App& app) {
  init_ = app.add_subcommand("init", "Prepare the data directory of a new cluster's first node");
  join_ = app.add_subcommand("join", "Add a node to a cluster before its first start");
  for (auto* command : {init_, join_}) {
    command->add_option("--config", config_file_, "The node's configuration file")->type_name("FILE");
    command->add_option("--data-dir", data_dir_, "The node's data directory, which must hold no data yet")->type_name("FILE");
    command->add_option("--listen", listen_, "Address at which the other nodes reach this node")->type_name("HOST:PORT");
  }
  join_->add_option("--peer", peers_, "Addresses of one or more cluster members")->required()->type_name("HOST:PORT");
  join_->add_option("--join-token-file", join_token_file_, "File with the join token from `token create`")->type_name("FILE")->required();
  join_->add_option("--node-id", node_id_, "Name of the new node (default: the host name)");
}

bool founding_commands::parsed() const { return init_->parsed() || join_->parsed(); }

outcome<exit_code> founding_commands::run(command_context& context) const {
  return init_->parsed() ? init(context) : join(context);
}

outcome<exit_code> founding_commands::init(command_context& context) const {
  const auto loaded = node_config(config_file_, {{"data_dir", data_dir_}, {"cluster.listen", listen_}});
  if (!loaded) return loaded.error();
  const auto node = loaded->settings();
  const auto directory = fresh_directory(*loaded);
  if (!directory) return directory.error();
  auto card = first_card();
  if (!card) return told(card.error());
  card->groups = {node.tenancy.isolation == "storage" ? 1 : node.cluster.groups, true};
  if (auto kept = save_card(*directory, *card); !kept) return told(kept.error());
  return show(context, node, *card, node.cluster.host + ":" + std::to_string(node.cluster.port));
}

outcome<exit_code> founding_commands::join(command_context& context) const {
  const auto loaded = node_config(config_file_, {{"data_dir", data_dir_}, {"cluster.listen", listen_}, {"cluster.node_id", node_id_}});
  if (!loaded) return loaded.error();
  const auto node = loaded->settings();
  const auto token = read_secret_file(join_token_file_);
  if (!token) return command_failure(exit_code::usage, "--join-token-file: " + printable(token.error().message));
  const auto directory = fresh_directory(*loaded);
  if (!directory) return directory.error();
  const auto& cluster = node.cluster;
  const auto address = cluster.advertise.empty() ? cluster.host + ":" + std::to_string(cluster.port) : cluster.advertise;
  const newcomer self{*token, cluster.node_id.empty() ? host_name() : cluster.node_id, address, WAGGLE_VERSION, mode_of(node)};
  const auto card = join_cluster(peers_, self, *directory, patience_ms, [] { return false; });
  if (!card) return told(card.error());
  return show(context, node, *card, address);
}

}  // namespace waggle::ctl
