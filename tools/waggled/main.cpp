// waggled: one node. Reads the configuration, runs until SIGTERM or SIGINT, drains, exits 0.
#include <signal.h>
#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <iostream>
#include <optional>

#include "actors/runtime/thread_pool.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "base/log.hpp"
#include "config/config.hpp"
#include "storage/segment/segment.hpp"
#include "tools/wagglectl/completion.hpp"
#include "tools/wagglectl/unlock.hpp"
#include "tools/waggled/descriptor_limit.hpp"
#include "tools/waggled/node.hpp"
#include "tools/waggled/providers.hpp"
#include "tools/waggled/reload.hpp"
#include "tools/waggled/start_checks.hpp"
#include "tools/waggled/version.hpp"

namespace {
using namespace waggle;

struct arguments {
  std::string config_file;
  std::string data_dir, host, port;
  std::string root_user, root_password_file;
  std::vector<std::string> set;
  std::string completion;
  bool check = false;
};

int report(const config_problems& problems) {
  for (const auto& p : problems.list) std::cerr << to_string(p) << '\n';
  return config_exit_code;
}

config_sources sources_of(const arguments& a, std::vector<std::string>& bad) {
  config_sources s;
  if (!a.config_file.empty()) {
    s.file = a.config_file;
    s.file_required = true;
  }
  s.environment = system_environment();
  const auto put = [&](const char* key, const std::string& value) {
    if (!value.empty()) s.command_line.emplace_back(key, value);
  };
  put("data_dir", a.data_dir);
  put("server.host", a.host);
  put("server.port", a.port);
  put("auth.root_user", a.root_user);
  put("auth.root_password_file", a.root_password_file);
  for (const auto& pair : a.set) {
    const auto equals = pair.find('=');
    if (equals == pair.npos)
      bad.push_back(pair);
    else
      s.command_line.emplace_back(pair.substr(0, equals), pair.substr(equals + 1));
  }
  return s;
}

/// This thread has opened the store: what it took for that, only it can give back.
int next_of(const sigset_t& signals) {
  const timespec rest{std::chrono::seconds(spare_memory_kept).count(), 0};
  int s = 0;
  while ((s = sigtimedwait(&signals, nullptr, &rest)) < 0) give_back_spare_memory();
  return s;
}

/// One life of the node; the process's exit code. None: it begins another one, with the state that was copied to it.
/// `chosen` gets the port on which it listens.
std::optional<int> live(settings& chosen, std::vector<embedding_provider> providers, sigset_t& signals, config& loaded,
                        const config_sources& sources) {
  node n(chosen, keeping_of(loaded), std::move(providers), loaded.text("qdrant.grpc_listen"), loaded.text("cluster.join_secret"));
  const auto started = n.start();
  int s = 0;
  if (started) {
    log_event(log_level::info, "node", "listening",
              {{"host", chosen.server.host}, {"port", n.port()}, {"data_dir", chosen.data_dir}, {"version", waggle_version}});
    for (s = next_of(signals); (s == SIGHUP || s == SIGUSR2) && !n.wants_restart(); s = next_of(signals))
      if (s == SIGHUP) reload_config(n, loaded, sources);
  }
  if (n.wants_restart() && s != SIGTERM && s != SIGINT) {
    const auto port = started ? n.port() : chosen.server.port;
    n.stop();
    chosen.server.port = port;
    return std::nullopt;
  }
  if (started) {
    log_event(log_level::info, "node", "draining");
    // Who asks again does not want to wait: the second signal ends the process, which loses nothing that was answered.
    for (const int end : {SIGTERM, SIGINT}) signal(end, SIG_DFL);
    for (const int other : {SIGHUP, SIGUSR2}) sigdelset(&signals, other);
    pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
  } else {
    const auto& f = started.error();
    const auto& why = f.log_text.empty() ? f.message : f.log_text;
    log_event(log_level::error, "node", "can't start", {{"why", why}});
    std::cerr << "waggled: can't start: " + why + '\n';  // one write: the log's thread writes there too
  }
  const bool stopped = started || told_to_stop();
  n.stop();
  return stopped ? 0 : 1;
}

int run(config loaded, const config_sources& sources) {
  // Every thread, the log's too, inherits the mask; this one waits for the signals. Threads that libraries begin before main
  // inherit nothing: what they get, they pass on.
  static const auto waits = pthread_self();
  sigset_t signals;
  sigemptyset(&signals);
  for (const int s : {SIGTERM, SIGINT, SIGHUP, SIGUSR2}) sigaddset(&signals, s);
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  for (const int s : {SIGTERM, SIGINT, SIGHUP, SIGUSR2}) signal(s, [](int got) { pthread_kill(waits, got); });
  signal(SIGPIPE, SIG_IGN);

  raise_descriptor_limit();
  const auto settings = loaded.settings();
  log_options log;
  parse_log_level(settings.logging.level, log.level);
  log.format = settings.logging.format == "json" ? log_format::json : log_format::text;
  log_start(log);
  for (const auto& w : loaded.warnings()) log_event(log_level::warn, "config", to_string(w));

  auto providers = read_providers(loaded);
  if (!providers) {
    std::cerr << "waggled: " << providers.error().message << '\n';
    return config_exit_code;
  }
  if (loaded.flag("tenancy.encryption.enabled"))
    if (const auto open = ctl::unlock_data(loaded, settings.data_dir); !open) {
      const auto& why = open.error().log_text.empty() ? open.error().message : open.error().log_text;
      log_event(log_level::error, "node", "can't start", {{"why", why}});
      std::cerr << "waggled: can't start: " + why + '\n';
      log_stop();
      return 1;
    }
  if (loaded.flag("search.memory_lock")) lock_segments_in_memory();
  std::optional<int> code;
  // Clients find it where it was, also when any port would do at first.
  for (auto port = settings.server.port; !code;) {
    auto chosen = loaded.settings();
    chosen.server.port = port;
    code = live(chosen, *providers, signals, loaded, sources);
    port = chosen.server.port;
  }
  if (*code == 0) log_event(log_level::info, "node", "stopped");
  log_stop();
  return *code;
}

int print_completion(const CLI::App& app, const std::string& shell) {
  ctl::command_spec spec{.name = "waggled", .help = app.get_description()};
  for (const auto* option : app.get_options())
    for (const auto& name : option->get_lnames())
      spec.options.push_back({.name = "--" + name,
                              .help = option->get_description(),
                              .takes_value = option->get_type_size() != 0,
                              .takes_file = name == "config" || name == "data-dir" || name == "root-password-file"});
  const auto script = ctl::completion_script(spec, shell);
  if (!script) {
    std::cerr << "waggled: " << script.error().message << '\n';
    return static_cast<int>(script.error().code);
  }
  std::cout << *script;
  return 0;
}
}  // namespace

int main(int argc, char** argv) {
  ::umask(S_IRWXG | S_IRWXO);
  arguments a;
  CLI::App app{"waggled: a node of the Waggle vector database"};
  app.set_version_flag("--version", std::string("waggled ") + waggle_version + " (" + waggle_commit + ")");
  app.add_option("--config", a.config_file, "YAML configuration file (default ./config.yml if present)");
  app.add_option("--data-dir", a.data_dir, "Data directory (default ./data)");
  app.add_option("--host", a.host, "Address to listen on (default 127.0.0.1)");
  app.add_option("--port", a.port, "Port to listen on (default 15002; 0 picks a free port)");
  app.add_option("--root-user", a.root_user, "Name of the administrator created at the first start (default root)");
  app.add_option("--root-password-file", a.root_password_file, "File with that administrator's password (default: a random password)");
  app.add_option("--set", a.set, "Set any configuration key, as KEY=VALUE")->take_all();
  app.add_flag("--check-config", a.check, "Validate and print the configuration, then exit");
  app.add_option("--completion", a.completion, "Print a completion script for bash, zsh or fish");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : 2;
  }
  if (!a.completion.empty()) return print_completion(app, a.completion);
  std::vector<std::string> bad;
  const auto sources = sources_of(a, bad);
  if (!bad.empty()) {
    std::cerr << "waggled: --set takes path=value, not '" << bad.front() << "'\n";
    return 2;
  }
  // Threads that libraries start inherit its slices.
  rank_this_thread(thread_rank::normal);
  auto loaded = config::load(sources);
  if (!loaded) return report(loaded.error());
  if (a.check) {
    if (const auto providers = read_providers(*loaded); !providers) {
      std::cerr << "waggled: " << providers.error().message << '\n';
      return config_exit_code;
    }
    if (const auto usable = check_key_material(loaded->settings()); !usable) {
      std::cerr << "waggled: " << (usable.error().log_text.empty() ? usable.error().message : usable.error().log_text) << '\n';
      return config_exit_code;
    }
    for (const auto& w : loaded->warnings()) std::cerr << "warning: " << to_string(w) << '\n';
    std::cout << loaded->dump();
    return 0;
  }
  return run(std::move(*loaded), sources);
}
