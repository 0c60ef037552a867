#include "tools/wagglectl/cli.hpp"

#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <fstream>
#include <iostream>

#include "base/limits.hpp"
#include "tools/wagglectl/accounts.hpp"
#include "tools/wagglectl/backups.hpp"
#include "tools/wagglectl/cluster.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/completion.hpp"
#include "tools/wagglectl/dry_run.hpp"
#include "tools/wagglectl/duration_option.hpp"
#include "tools/wagglectl/fork_command.hpp"
#include "tools/wagglectl/founding.hpp"
#include "tools/wagglectl/graph/graph_commands.hpp"
#include "tools/wagglectl/help.hpp"
#include "tools/wagglectl/import_arguments.hpp"
#include "tools/wagglectl/migrate.hpp"
#include "tools/wagglectl/moves.hpp"
#include "tools/wagglectl/number_options.hpp"
#include "tools/wagglectl/point_commands.hpp"
#include "tools/wagglectl/deleted_collections.hpp"
#include "tools/wagglectl/reembed_command.hpp"
#include "tools/wagglectl/tenancy.hpp"
#include "tools/wagglectl/tenant_arguments.hpp"
#include "tools/wagglectl/tenant_billing.hpp"
#include "tools/wagglectl/tenant_copies.hpp"
#include "tools/wagglectl/tenant_names.hpp"
#include "tools/wagglectl/upgrade.hpp"
#include "tools/wagglectl/usage_command.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t token_bytes_max = 8192;

/// Every value that the command line can set, and the parser bound to them.
struct command_line {
  CLI::App app{"Operates a Waggle vector database node.", "wagglectl"};
  global_options global;
  create_options create;
  std::optional<reembed_command> reembed;
  std::optional<deleted_collection_commands> deleted;
  std::optional<fork_command> fork;
  std::optional<point_commands> points;
  doctor_options doctor;
  import_options import;
  audit_verify_options audit_verify;
  audit_tail_options audit_tail;
  key_options key;
  std::string key_id;
  hub_key_options hub_key;
  std::optional<usage_command> usage;
  ip_lists_options ip_lists;
  tenant_quota_options quota;
  std::string tenant_id;
  std::string collection;
  std::string listed_tenant;
  std::string shell;
  std::string output = "table";
  CLI::App* status = nullptr;
  CLI::App *compact = nullptr, *scrub = nullptr;
  CLI::App* upgrade = nullptr;
  CLI::App* collections = nullptr;
  CLI::App* list = nullptr;
  CLI::App* create_command = nullptr;
  CLI::App* show = nullptr;
  CLI::App* lost = nullptr;
  CLI::App* snapshots = nullptr;
  CLI::App* remove_snapshot = nullptr;
  std::string snapshot_id;
  CLI::App* import_command = nullptr;
  CLI::App* doctor_command = nullptr;
  CLI::App* audit_verify_command = nullptr;
  CLI::App* audit_tail_command = nullptr;
  CLI::App* keys_create = nullptr;
  CLI::App* keys_list = nullptr;
  CLI::App* keys_revoke = nullptr;
  CLI::App* keys_rotate = nullptr;
  CLI::App* hub_keys_create = nullptr;
  CLI::App* hub_keys_list = nullptr;
  CLI::App* hub_keys_show = nullptr;
  CLI::App* hub_keys_revoke = nullptr;
  CLI::App* ip_lists_command = nullptr;
  CLI::App* tenant_list = nullptr;
  CLI::App* tenant_show = nullptr;
  CLI::App* tenant_quota = nullptr;
  CLI::App* tenant_cleanup = nullptr;
  bool keep_backups = false;
  std::vector<CLI::App*> tenant_acts;
  std::optional<tenant_billing_commands> tenant_billing;
  std::optional<tenant_copy_commands> tenant_copies;
  std::optional<tenant_name_commands> tenant_names;
  std::optional<tenancy_commands> tenancy;
  migrate_options migrate;
  CLI::App* migrate_scan = nullptr;
  CLI::App* migrate_plan = nullptr;
  CLI::App* migrate_status = nullptr;
  std::vector<CLI::App*> migrate_acts;
  bool new_tenant = false;
  std::optional<account_commands> accounts;
  std::optional<cluster_commands> cluster;
  std::optional<move_commands> moves;
  std::optional<graph_commands> graph;
  std::optional<backup_commands> backups;
  std::optional<founding_commands> founding;
  std::uint32_t watch_seconds = 0;
  CLI::App* version = nullptr;
  CLI::App* mcp = nullptr;
  std::string mcp_tools;
  CLI::App* completion = nullptr;

  command_line() {
    use_plain_help(app);
    app.set_version_flag("--version", "wagglectl " WAGGLE_VERSION);
    app.set_help_flag("--help,-h", "Show this help");
    app.require_subcommand(1);
    app.fallthrough();
    app.footer(
        "Exit codes: 0 success, 1 failure or a failed check, 2 invalid usage, 3 node unreachable, 4 not authorised, 5 not found, 6 "
        "conflict, 130 and 143 an import was interrupted.\n"
        "Environment: WAGGLE_ENDPOINT, WAGGLE_TOKEN.");
    add_global();
    status = app.add_subcommand("status", "Show the node's health, version and totals");
    status->add_option("--watch", watch_seconds, "Repeat at this interval until interrupted: seconds, or a duration such as 1m")
        ->transform(as_seconds())->check(CLI::Range(1, 3600));
    add_collections();
    compact = app.add_subcommand("compact", "Compact the node's store, to free the disk space of deleted and overwritten data");
    scrub = app.add_subcommand("scrub", "Verify the files of every node, and repair what is damaged");
    scrub->add_flag("--no-wait")->description("Return once the scrub has started");
    import_command = add_import_command(app, import);
    points.emplace(app);
    graph.emplace(app);
    doctor_command = app.add_subcommand("doctor", "Check the node and this machine, and suggest fixes");
    doctor_command->add_option("--data-dir", doctor.data_dir, "Check the disk that holds this directory")->type_name("FILE");
    doctor_command->add_option("--config", doctor.config_file, "The node's configuration file, to probe HiveHub (default ./config.yml if present)")->type_name("FILE");
    doctor_command->add_option("--fsync-samples", doctor.fsync_samples, "Number of writes used to measure fsync latency (default 200)")
        ->check(CLI::Range(10, 100000));
    add_audit();
    add_keys();
    accounts.emplace(app);
    upgrade = add_upgrade_commands(app);
    add_hub();
    add_tenant();
    add_migrate();
    cluster.emplace(app);
    moves.emplace(app);
    backups.emplace(app);
    founding.emplace(app);
    usage.emplace(app);
    tenancy.emplace(app);
    version = app.add_subcommand("version", "Show the version of wagglectl and of the node");
    mcp = app.add_subcommand("mcp", "Serve MCP on standard input and output, for agents on this machine");
    mcp->add_option("--tools", mcp_tools, "Tools to list: core has eight (default all)")->check(CLI::IsMember({"core", "all"}));
    completion = app.add_subcommand("completion", "Print a completion script for a shell");
    completion->add_option("shell", shell, "bash, zsh or fish")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh", "fish"}));
    add_tenant_arguments(app);
    require_decimal_integers(app);
  }

 private:
  void add_global() {
    app.add_option("--endpoint", global.endpoint, "URL of the node (default: WAGGLE_ENDPOINT, or http://127.0.0.1:15002)")->type_name("URL");
    app.add_option("--token-file", global.token_file, "File with an API key or token (default: the value of WAGGLE_TOKEN)")
        ->type_name("FILE");
    app.add_option("--user", global.user, "Log in as this local user")->excludes("--token-file");
    app.add_option("--password-file", global.password_file, "File with the user's password")
        ->type_name("FILE")
        ->needs("--user");
    app.add_option("--ca-cert", global.ca_cert, "PEM file with the CA certificate to trust for HTTPS")->type_name("FILE");
    app.add_option("--output", output, "Output format (default table); csv is for cypher and usage")->check(CLI::IsMember({"table", "json", "csv"}));
    app.add_option("--timeout", global.timeout_seconds, "Time to wait for a response: seconds, or a duration such as 5m (default 30)")
        ->transform(as_seconds())->check(CLI::Range(1, 3600));
    app.add_flag("--yes", global.yes, "Skip confirmation prompts");
    app.add_flag("--new-tenant", new_tenant, "Do not check that a tenant UUID is known");
    app.add_flag("--dry-run", global.dry_run, "Preview changes without making them; a command that cannot do so is refused");
  }
  void add_collections() {
    collections = app.add_subcommand("collections", "List, show, create and delete collections");
    collections->require_subcommand(0, 1);
    collections->fallthrough();
    list = collections->add_subcommand("list", "List collections (the default command)");
    list->add_option("--tenant", listed_tenant, "List this tenant's collections, as an operator")->type_name("UUID");
    show = collections->add_subcommand("show", "Describe a collection");
    show->add_option("name", collection, "Name of the collection")->required();
    deleted.emplace(*collections);
    fork.emplace(*collections);
    create_command = collections->add_subcommand("create", "Create a collection");
    create_command->add_option("name", create.name, "Name of the collection")->required();
    create_command->add_option("--dimension", create.dimension, "Dimension of your own vectors (default: the embedding provider's, or the node's)")
        ->check(CLI::Range(1, static_cast<int>(limits::dimension_max)));
    create_command->add_option("--metric", create.metric, "Distance metric (default cosine)")
        ->check(CLI::IsMember({"cosine", "euclidean", "dot", "manhattan"}));
    create_command->add_option("--description", create.description, "Description of the collection");
    create_command->add_option("--embedding-provider", create.embedding_provider, "Provider that embeds its texts, or none: keyword search only, or with --dimension your own vectors (default: the node's model, or none with --dimension)");
    create_command->add_option("--language", create.language, "Language of its texts (default english)");
    add_text_field_option(*create_command, "Payload key to search by words, such as title^3 with a weight; repeatable (default content)",
                          [this](const weighted_fields& fields, bool) { create.text_fields = fields; });
    create_command->add_option("--quantization", create.quantization, "How to compress the vectors held in memory")
        ->check(CLI::IsMember({"none", "sq8", "pq", "binary"}));
    create_command->add_flag("--on-disk", create.on_disk, "Keep its vectors and payloads on disk");
    reembed.emplace(*collections);
    lost = collections->add_subcommand("lost", "List the ids of the points whose vectors are damaged on disk");
    snapshots = collections->add_subcommand("snapshots", "List a collection's snapshots");
    remove_snapshot = collections->add_subcommand("delete-snapshot", "Delete a snapshot and free its storage");
    for (auto* command : {lost, snapshots, remove_snapshot}) command->add_option("name", collection, "Name of the collection")->required();
    for (auto* command : {lost, snapshots, remove_snapshot})
      command->add_option("--tenant", listed_tenant, "Act for this tenant, as an operator")->type_name("UUID");
    remove_snapshot->add_option("id", snapshot_id, "Id of the snapshot")->required();
    for (auto* command : {list, show, create_command, lost, snapshots, remove_snapshot}) command->fallthrough();
  }
  void add_audit() {
    auto* audit = app.add_subcommand("audit", "Read and verify the audit log");
    audit->require_subcommand(1);
    audit->fallthrough();
    audit_verify_command = audit->add_subcommand("verify", "Check the audit files for altered, missing, inserted or reordered records");
    auto* c = audit_verify_command;
    auto* directory = c->add_option("--dir", audit_verify.directory, "Directory of the audit files (default data/_node/audit)")->type_name("FILE");
    c->add_option("--file", audit_verify.file, "Verify only this file")->type_name("FILE")->excludes(directory);
    c->add_option("--anchor", audit_verify.anchor, "Head hash from an earlier run that the log must contain; detects truncation");
    c->add_option("--public-key", audit_verify.public_key, "PEM file with the public key that verifies the signed checkpoints")->type_name("FILE");
    const CLI::Validator is_day(
        [](const std::string& text) {
          constexpr std::string_view shape = "0000-00-00";
          bool good = text.size() == shape.size();
          for (std::size_t i = 0; good && i < shape.size(); ++i)
            good = shape[i] == '-' ? text[i] == '-' : text[i] >= '0' && text[i] <= '9';
          return good ? std::string() : "must be a day, as 2026-01-31";
        },
        "DAY");
    c->add_option("--from", audit_verify.from, "First day to verify, as YYYY-MM-DD in UTC; earlier records are trusted")->check(is_day)->excludes("--file");
    c->add_option("--to", audit_verify.to, "Last day to verify, as YYYY-MM-DD in UTC")->check(is_day)->excludes("--file");
    audit_tail_command = audit->add_subcommand("tail", "Show the latest audit records, newest last; operators see all tenants");
    auto* t = audit_tail_command;
    t->add_option("--limit", audit_tail.limit, "Number of records to show (default 20)")->check(CLI::Range(1, 100000));
    t->add_option("--tenant", audit_tail.tenant, "Show only this tenant's records")->type_name("UUID");
    t->add_option("--actor", audit_tail.actor, "Show only records of this key, user or actor type");
    t->add_option("--action", audit_tail.action, "Show only records of this action or function");
    t->add_option("--from", audit_tail.from, "Start time in UTC, such as 2026-01-31 or 2026-01-31T12:00:00Z");
    t->add_option("--to", audit_tail.to, "End time in UTC (exclusive)");
    for (auto* command : {c, t}) command->fallthrough();
  }
  void add_keys() {
    auto* keys = app.add_subcommand("keys", "Create, list, revoke and rotate local API keys");
    keys->require_subcommand(1);
    keys->fallthrough();
    keys_create = keys->add_subcommand("create", "Create an API key and print its secret once");
    auto* c = keys_create;
    c->add_option("name", key.name, "Name of the key")->required();
    c->add_option("--permission", key.permissions, "Comma-separated permissions, such as read, write, delete, READ_WRITE or ADMIN")
        ->delimiter(',');
    c->add_option("--function", key.functions, "Restrict the key to these comma-separated functions")->delimiter(',');
    c->add_option("--collection", key.collections, "Restrict the key to these comma-separated collections")->delimiter(',');
    c->add_option("--tenant", key.tenant, "Tenant that the key is bound to")->type_name("UUID");
    c->add_flag("--operator", key.as_operator, "Let the key act for every tenant")->excludes("--tenant");
    c->add_option("--expires-in", key.expires_in_seconds, "Lifetime of the key: seconds, or a duration such as 30d (default: as long as the caller's)")
        ->transform(as_seconds())->check(CLI::PositiveNumber);
    c->add_option("--kind", key.kind, "Type of the key (default api)")->check(CLI::IsMember({"api", "mcp"}));
    keys_list = keys->add_subcommand("list", "List API keys without their secrets");
    keys_revoke = keys->add_subcommand("revoke", "Revoke a key immediately, with the keys that it created");
    keys_revoke->add_option("id", key_id, "Id of the key")->required();
    keys_rotate = keys->add_subcommand("rotate", "Replace a key; the old key stays valid for a grace period");
    keys_rotate->add_option("id", key_id, "Id of the key")->required();
    for (auto* command : {keys_create, keys_list, keys_revoke, keys_rotate}) command->fallthrough();
  }
  void add_hub() {
    auto* hub = app.add_subcommand("hub", "Call HiveHub with the node's configuration");
    hub->require_subcommand(1);
    hub->fallthrough();
    auto* keys = hub->add_subcommand("keys", "Create, list, show and revoke tenants' API keys at HiveHub");
    keys->require_subcommand(1);
    keys->fallthrough();
    hub_keys_create = keys->add_subcommand("create", "Create an API key and print its secret once");
    auto* c = hub_keys_create;
    c->add_option("name", hub_key.name, "Name of the key")->required();
    c->add_option("--tenant", hub_key.tenant, "Tenant that owns the key; required unless hub.protocol is sdk")->type_name("UUID");
    c->add_option("--permission", hub_key.permissions, "Comma-separated HiveHub permissions (default READ_ONLY)")->delimiter(',');
    c->add_option("--function", hub_key.functions, "Restrict the key to these comma-separated functions")->delimiter(',');
    c->add_option("--expires-in", hub_key.expires_in_seconds, "Lifetime of the key: seconds, or a duration such as 30d (default: never expires)")
        ->transform(as_seconds())->check(CLI::PositiveNumber);
    hub_keys_list = keys->add_subcommand("list", "List API keys without their secrets");
    hub_keys_list->add_option("--tenant", hub_key.tenant, "List only this tenant's keys")->type_name("UUID");
    hub_keys_show = keys->add_subcommand("show", "Describe a key");
    hub_keys_revoke = keys->add_subcommand("revoke", "Revoke a key at HiveHub and evict it from the node's cache");
    for (auto* command : {hub_keys_show, hub_keys_revoke}) command->add_option("id", hub_key.id, "Id of the key")->required();
    for (auto* command : {c, hub_keys_list, hub_keys_show, hub_keys_revoke}) {
      command->add_option("--config", hub_key.config_file, "The node's configuration file (default ./config.yml if present)")->type_name("FILE");
      command->fallthrough();
    }
  }
  void add_tenant() {
    auto* tenant = app.add_subcommand("tenant", "Manage tenants");
    tenant->require_subcommand(1)->fallthrough();
    tenant_names.emplace(*tenant);
    auto* c = ip_lists_command = tenant->add_subcommand("ip-lists", "Show or set a tenant's IP rules");
    c->add_option("tenant", ip_lists.tenant, "Name or UUID of the tenant")->required();
    c->add_option("--allow", ip_lists.allow, "Allow only these comma-separated addresses and networks")->delimiter(',');
    c->add_option("--block", ip_lists.block, "Block these comma-separated addresses and networks")->delimiter(',');
    c->add_flag("--clear", ip_lists.clear, "Remove the lists that this command does not name");
    tenant_list = tenant->add_subcommand("list", "List tenants and their usage");
    tenant_show = tenant->add_subcommand("show", "Describe a tenant");
    tenant_cleanup = tenant->add_subcommand("cleanup", "Erase a tenant and its data");
    auto* keep = tenant_cleanup->add_flag("--keep-backups", keep_backups, "Keep the tenant's backups and exports");
    tenant_cleanup->add_flag("--delete-backups")->description("Delete them, which is the default")->excludes(keep);
    for (auto* command : {tenant_show, tenant_cleanup}) command->add_option("tenant", tenant_id, "Name or UUID of the tenant")->required();
    const std::pair<const char*, const char*> acts[] = {{"suspend", "Reject a tenant's requests and keep its data"},
                                                        {"resume", "End a tenant's suspension"},
                                                        {"hibernate", "Unload a tenant from memory until its next request"},
                                                        {"wake", "Load a hibernated tenant"},
                                                        {"offload", "Move a tenant's collections to the bucket until its next request"},
                                                        {"onload", "Move a tenant's collections back from the bucket"},
                                                        {"tiers", "List a tenant's collections on disk and in the bucket"}};
    for (const auto& [name, help] : acts) {
      tenant_acts.push_back(tenant->add_subcommand(name, help)->fallthrough());
      tenant_acts.back()->add_option("tenant", tenant_id, "Name or UUID of the tenant")->required();
    }
    auto* q = tenant_quota = tenant->add_subcommand("quota", "Show a tenant's limits, or override those that are named");
    q->add_option("tenant", quota.tenant, "Name or UUID of the tenant")->required();
    add_limit_options(*q, quota.limits);
    q->add_option("--expires-at", quota.expires_at, "When the overrides expire, such as 2026-01-31T12:00:00Z, or never");
    q->add_flag("--clear", quota.clear, "Remove the overrides that this command does not name");
    for (auto* command : {c, tenant_list, tenant_show, tenant_cleanup, q}) command->fallthrough();
    tenant_copies.emplace(*tenant);
    tenant_billing.emplace(*tenant);
  }
  void add_migrate() {
    auto* all = app.add_subcommand("migrate", "Assign collections from standalone mode to tenants in multi-tenant mode");
    all->require_subcommand(1);
    all->fallthrough();
    migrate_scan = all->add_subcommand("scan", "List the collections that have no owner");
    migrate_plan = all->add_subcommand("plan", "Create a plan that assigns unowned collections to tenants");
    migrate_plan->add_option("--default-owner", migrate.default_owner, "Owner of the collections that --map does not name")
        ->required()->type_name("UUID");
    migrate_plan->add_option("--map", migrate.owners, "Owners of individual collections, as comma-separated pairs")->delimiter(',')->type_name("NAME=UUID");
    migrate_status = all->add_subcommand("status", "Show a plan's progress");
    const std::pair<const char*, const char*> acts[] = {{"execute", "Copy the collections to their owners, and check the copies"},
                                                        {"rollback", "Undo a plan by deleting the copies"},
                                                        {"finish", "Complete a plan by deleting the original collections"}};
    for (const auto& [name, help] : acts) migrate_acts.push_back(all->add_subcommand(name, help));
    auto with_plan = migrate_acts;
    with_plan.push_back(migrate_status);
    for (auto* command : with_plan) command->add_option("plan", migrate.plan, "Id of the plan")->required();
    with_plan.insert(with_plan.end(), {migrate_scan, migrate_plan});
    for (auto* command : with_plan) command->fallthrough();
  }};

outcome<std::string> read_credential(const std::string& option, const std::string& file, console& io) {
  struct stat info {};
  std::ifstream in(file, std::ios::binary);
  if (!in || ::stat(file.c_str(), &info) != 0)
    return command_failure(exit_code::usage, "Cannot read " + option + " " + file);
  if ((info.st_mode & (S_IRGRP | S_IROTH)) != 0)
    io.err << "warning: others can read " << printable(file) << "; restrict it with chmod 600\n";
  std::string token(token_bytes_max + 1, '\0');
  in.read(token.data(), static_cast<std::streamsize>(token.size()));
  token.resize(static_cast<std::size_t>(in.gcount()));
  while (!token.empty() && (token.back() == '\n' || token.back() == '\r' || token.back() == ' ')) token.pop_back();
  if (token.empty()) return command_failure(exit_code::usage, option + " " + file + " is empty");
  return token;
}

/// Endpoint and credential; the flag wins over the environment.
outcome<command_context> make_context(command_line& line, console& io, const environment& env) {
  auto& global = line.global;
  global.output = line.output == "json" ? output_form::json : line.output == "csv" ? output_form::csv : output_form::table;
  if (line.app.get_option("--endpoint")->empty())
    if (auto value = env("WAGGLE_ENDPOINT"); value && !value->empty()) global.endpoint = *value;
  auto where = parse_endpoint(global.endpoint);
  if (!where) return where.error();
  if (!global.token_file.empty()) {
    auto token = read_credential("--token-file", global.token_file, io);
    if (!token) return token.error();
    global.token = *token;
  } else if (auto value = env("WAGGLE_TOKEN")) {
    global.token = *value;
  }
  for (const unsigned char c : global.token)
    if (c <= 0x20 || c >= 0x7f || global.token.size() > token_bytes_max)
      return command_failure(exit_code::usage,
                             "The credential contains invalid characters, or is too long");
  if (!(global.token.empty() && global.user.empty()) && !where->tls && !where->loopback())
    io.err << "warning: the credential goes to " << where->text() << " unencrypted; use https\n";
  command_context context{io, global, *where, {global.token, global.ca_cert, global.timeout_seconds * 1000}};
  if (global.user.empty()) return context;
  if (global.password_file.empty()) return command_failure(exit_code::usage, "--user needs --password-file");
  const auto password = read_credential("--password-file", global.password_file, io);
  if (!password) return password.error();
  context.client.token.clear();
  auto token = log_in(*where, context.client, global.user, *password);
  if (!token) return token.error();
  context.client.token = std::move(*token);
  return context;
}

outcome<exit_code> dispatch(command_line& line, console& io, const environment& env, retry_policy policy) {
  if (line.output == "csv" && !line.graph->writes_csv() && (!line.usage->parsed() || line.usage->recounts()))
    return command_failure(exit_code::usage, "Only 'cypher', and 'usage' without --data-dir, support --output csv");
  if (line.global.dry_run)
    if (auto safe = check_dry_run(line.app); !safe) return safe.error();
  if (line.completion->parsed()) {
    auto script = completion_script(describe(line.app), line.shell);
    if (!script) return script.error();
    io.out << *script;
    return exit_code::ok;
  }
  auto context = make_context(line, io, env);
  if (!context) return context.error();
  if (line.usage->recounts()) return line.usage->run(*context);
  if (auto known = resolve_tenant_arguments(line.app, *context, !line.new_tenant); !known) return known.error();
  if (line.accounts->parsed()) return line.accounts->run(*context);
  if (line.upgrade->parsed()) return run_upgrade(*context, *line.upgrade);
  if (line.cluster->parsed()) return line.cluster->run(*context);
  if (line.graph->parsed()) return line.graph->run(*context, policy);
  if (line.moves->parsed()) return line.moves->run(*context);
  if (line.backups->parsed()) return line.backups->run(*context);
  if (line.founding->parsed()) return line.founding->run(*context);
  if (line.status->parsed()) return line.watch_seconds > 0 ? watch_status(*context, line.watch_seconds) : run_status(*context);
  if (line.compact->parsed()) return run_compact(*context);
  if (line.scrub->parsed()) return run_scrub(*context, !(*line.scrub)["--no-wait"]->as<bool>());
  if (line.version->parsed()) return run_version(*context);
  if (line.mcp->parsed()) return run_mcp(*context, line.mcp_tools);
  if (line.show->parsed()) return run_collections_show(*context, line.collection);
  if (line.create_command->parsed()) return run_collections_create(*context, line.create);
  if (line.reembed->parsed()) return line.reembed->run(*context, policy);
  if (line.lost->parsed()) return run_collections_lost(*context, line.listed_tenant, line.collection);
  if (line.snapshots->parsed()) return run_snapshots_list(*context, line.listed_tenant, line.collection);
  if (line.remove_snapshot->parsed()) return run_snapshots_delete(*context, line.listed_tenant, line.collection, line.snapshot_id);
  if (line.fork->parsed()) return line.fork->run(*context);
  if (line.deleted->parsed()) return line.deleted->run(*context);
  if (line.collections->parsed()) return run_collections_list(*context, line.listed_tenant);
  if (line.points->parsed()) return line.points->run(*context);
  if (line.audit_verify_command->parsed()) return run_audit_verify(*context, line.audit_verify);
  if (line.audit_tail_command->parsed()) return run_audit_tail(*context, line.audit_tail);
  if (line.keys_create->parsed()) return run_keys_create(*context, line.key);
  if (line.keys_list->parsed()) return run_keys_list(*context);
  if (line.keys_revoke->parsed()) return run_keys_revoke(*context, line.key_id);
  if (line.keys_rotate->parsed()) return run_keys_rotate(*context, line.key_id);
  if (line.hub_keys_create->parsed()) return run_hub_keys_create(*context, line.hub_key);
  if (line.hub_keys_list->parsed()) return run_hub_keys_list(*context, line.hub_key);
  if (line.hub_keys_show->parsed()) return run_hub_keys_show(*context, line.hub_key);
  if (line.hub_keys_revoke->parsed()) return run_hub_keys_revoke(*context, line.hub_key);
  if (line.ip_lists_command->parsed()) return run_ip_lists(*context, line.ip_lists);
  if (line.tenant_list->parsed()) return run_tenant_list(*context);
  if (line.tenant_show->parsed()) return run_tenant_show(*context, line.tenant_id);
  if (line.tenant_quota->parsed()) return run_tenant_quota(*context, line.quota);
  if (line.tenant_cleanup->parsed()) return run_tenant_cleanup(*context, line.tenant_id, !line.keep_backups);
  if (line.tenant_names->parsed()) return line.tenant_names->run(*context);
  if (line.tenant_billing->parsed()) return line.tenant_billing->run(*context);
  if (line.tenant_copies->parsed()) return line.tenant_copies->run(*context);
  for (const auto* act : line.tenant_acts)
    if (act->parsed()) return run_tenant_act(*context, line.tenant_id, act->get_name());
  if (line.migrate_scan->parsed()) return run_migrate_scan(*context);
  if (line.migrate_plan->parsed()) return run_migrate_plan(*context, line.migrate);
  if (line.migrate_status->parsed()) return run_migrate_status(*context, line.migrate.plan);
  for (const auto* act : line.migrate_acts)
    if (act->parsed()) return run_migrate_act(*context, line.migrate.plan, act->get_name());
  if (line.usage->parsed()) return line.usage->run(*context);
  if (line.tenancy->parsed()) return line.tenancy->run(*context);
  if (line.doctor_command->parsed()) return run_doctor(*context, line.doctor);
  policy.retries_max = line.import.retries;
  return run_import(*context, line.import, policy);
}

}  // namespace

int run_cli(const std::vector<std::string>& arguments, console& io, const environment& env,
            retry_policy import_retries) {
  command_line line;
  try {
    // CLI11 takes the words from the back.
    line.app.parse(std::vector<std::string>(arguments.rbegin(), arguments.rend()));
  } catch (const CLI::ParseError& error) {
    // CLI11 says only that a command is missing when there is a word that is none.
    const auto unknown = line.app.remaining(true);
    if (line.app.get_subcommands().empty() && error.get_exit_code() != 0 && !unknown.empty()) {
      io.err << (unknown.front().starts_with('-') ? "Unknown option: " : "Unknown command: ")
             << printable(unknown.front()) << "\nRun with --help for more information.\n";
      return static_cast<int>(exit_code::usage);
    }
    const int code = line.app.exit(error, io.out, io.err);
    return code == 0 ? 0 : static_cast<int>(exit_code::usage);
  }
  const auto done = dispatch(line, io, env, import_retries);
  if (!done) print_failure(io.err, done.error());
  io.out.flush();
  const auto code = done ? *done : done.error().code;
  // Output that did not arrive (a full disk) must not look like success.
  return static_cast<int>(io.out.good() || code != exit_code::ok ? code : exit_code::failed);
}

int run_cli(const std::vector<std::string>& arguments, console& io, const environment& env) {
  return run_cli(arguments, io, env, retry_policy{});
}

}  // namespace waggle::ctl
