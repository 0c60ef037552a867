#include "tools/wagglectl/dry_run.hpp"

#include <CLI/CLI.hpp>
#include <set>
#include <string_view>

namespace waggle::ctl {
namespace {
/// Whether the command changes nothing under --dry-run. A new command is refused until it is listed here.
bool safe_in_dry_run(const CLI::App& command, const std::string& path) {
  static const std::set<std::string_view> read_only = {"accounts list",
                                                       "archive status",
                                                       "audit tail",
                                                       "audit verify",
                                                       "backup jobs",
                                                       "backup list",
                                                       "backup restore-points",
                                                       "backup show",
                                                       "backup verify",
                                                       "cluster backup list",
                                                       "cluster backup show",
                                                       "collections",
                                                       "collections deleted",
                                                       "collections list",
                                                       "collections show",
                                                       "collections snapshots",
                                                       "completion",
                                                       "doctor",
                                                       "graph stats",
                                                       "hub keys list",
                                                       "hub keys show",
                                                       "keys list",
                                                       "members",
                                                       "migrate scan",
                                                       "migrate status",
                                                       "query",
                                                       "shards",
                                                       "status",
                                                       "tenancy decrypt",
                                                       "tenant list",
                                                       "tenant show",
                                                       "tenant tiers",
                                                       "upgrade status",
                                                       "usage",
                                                       "version"};
  static const std::set<std::string_view> read_only_without_options = {"backup job", "backup schedule"};
  static const std::set<std::string_view> with_preview = {"accounts settle",
                                                          "cluster backup create",
                                                          "cluster backup delete",
                                                          "cluster backup verify",
                                                          "cluster restore",
                                                          "collections create",
                                                          "collections delete",
                                                          "collections delete-snapshot",
                                                          "collections fork",
                                                          "collections purge",
                                                          "collections reembed",
                                                          "collections restore",
                                                          "graph import",
                                                          "hub keys create",
                                                          "hub keys revoke",
                                                          "import",
                                                          "keys create",
                                                          "keys revoke",
                                                          "keys rotate",
                                                          "migrate execute",
                                                          "migrate finish",
                                                          "migrate plan",
                                                          "migrate rollback",
                                                          "rebalance",
                                                          "recover",
                                                          "remove",
                                                          "tenancy encrypt",
                                                          "compact",
                                                          "scrub",
                                                          "tenancy rotate-key",
                                                          "tenant cleanup",
                                                          "tenant clone",
                                                          "tenant create",
                                                          "tenant export",
                                                          "tenant hibernate",
                                                          "tenant ip-lists",
                                                          "tenant offload",
                                                          "tenant onload",
                                                          "tenant project",
                                                          "tenant quota",
                                                          "tenant reconcile",
                                                          "tenant rename",
                                                          "tenant resume",
                                                          "tenant suspend",
                                                          "tenant transfer",
                                                          "tenant wake"};
  if (read_only_without_options.contains(path))
    return command.get_options([](const CLI::Option* o) { return o->nonpositional() && !o->empty(); }).empty();
  return read_only.contains(path) || with_preview.contains(path);
}

}  // namespace

outcome<void> check_dry_run(const CLI::App& command, const std::string& path) {
  // Like dispatch, this asks parsed(): CLI11's own list of given commands omits those that follow `--`.
  const auto given = command.get_subcommands([](const CLI::App* child) { return child->parsed(); });
  if (given.empty() && !safe_in_dry_run(command, path))
    return command_failure(exit_code::usage, "'" + path + "' does not support --dry-run; nothing was done",
                           "omit --dry-run only if you want to make the change");
  for (const auto* child : given)
    if (auto safe = check_dry_run(*child, (path.empty() ? path : path + " ") + child->get_name()); !safe) return safe;
  return {};
}

}  // namespace waggle::ctl
