// The simulator: whole clusters on virtual time, one seed after another. `--help` says how to ask.
#include <CLI/CLI.hpp>
#include <chrono>
#include <cstdio>
#include <map>

#include "base/log.hpp"
#include "world.hpp"

namespace {
using namespace waggle::sim;

const std::map<std::string, mutant> mutants = {
    {"no-fsync", mutant::no_fsync},         {"early-answer", mutant::early_answer}, {"no-fence", mutant::no_fence},
    {"no-owner-check", mutant::no_owner_check}, {"double-apply", mutant::double_apply},
    {"own-group", mutant::own_group}, {"no-witness", mutant::no_witness},
    {"own-timeout-lease", mutant::own_timeout_lease}, {"second-vote", mutant::second_vote},
    {"shown-steps", mutant::shown_steps}, {"no-zones", mutant::no_zones}, {"misplaced-members", mutant::misplaced_members}};

double seconds_since(std::chrono::steady_clock::time_point began) {
  return std::chrono::duration<double>(std::chrono::steady_clock::now() - began).count();
}

/// Why the run failed; "" when nothing did.
std::string fault_of(const run_options& options, run_result& result) {
  try {
    result = options.zones || options.with == mutant::no_zones ? run_zone_world(options) : run_world(options);
    return "";
  } catch (const violation& v) {
    return v.what();
  }
}
}  // namespace

int main(int argc, char** argv) {
  run_options options;
  double seconds = 0;
  bool twice = false, verbose = false;
  CLI::App app{"Runs clusters of Waggle's own replicas on simulated time, disks and wires, and holds every answer against the log"};
  app.add_option("--seed", options.seed, "the first run's; it replays that run exactly");
  app.add_option("--operations", options.operations, "clients' operations per run");
  app.add_option("--seconds", seconds, "go on with the next seeds for so long (0: one run)");
  app.add_option("--mutant", options.with, "with this fault: succeeds when it is found")->transform(CLI::CheckedTransformer(mutants));
  app.add_flag("--zones", options.zones, "thirty nodes in three zones, one of which is lost");
  app.add_flag("--twice", twice, "run each seed twice: both must end alike; without failing disks");
  app.add_flag("--verbose", verbose, "the nodes' log, and a line for each run");
  CLI11_PARSE(app, argc, argv);
  if (verbose) waggle::log_start({});
  options.disks_fail = !twice;
  const auto began = std::chrono::steady_clock::now();
  run_result all;
  int runs = 0;
  do {
    run_result one, again;
    const auto fault = fault_of(options, one);
    if (!fault.empty()) {
      std::printf("seed %llu: %s\n", static_cast<unsigned long long>(options.seed), fault.c_str());
      return options.with == mutant::none ? 1 : 0;
    }
    if (twice && (!fault_of(options, again).empty() || again.history != one.history)) {
      std::printf("seed %llu does not replay\n", static_cast<unsigned long long>(options.seed));
      return 1;
    }
    if (verbose)
      std::printf("seed %llu: %lld operations, %lld unanswered, %lld faults, %.1f s\n", static_cast<unsigned long long>(options.seed),
                  static_cast<long long>(one.operations), static_cast<long long>(one.unanswered), static_cast<long long>(one.faults),
                  static_cast<double>(one.virtual_ms) / 1000);
    all.operations += one.operations;
    all.unanswered += one.unanswered;
    all.faults += one.faults;
    all.moves += one.moves;
    all.staged += one.staged;
    all.keepalives += one.keepalives;
    all.virtual_ms += one.virtual_ms;
    ++runs;
    ++options.seed;
  } while (seconds_since(began) < seconds);
  std::printf("%d runs, %lld operations (%lld unanswered), %lld faults, %lld staged writes, %lld tenants moved, %lld keepalives, %.0f simulated seconds in %.1f s: no violation\n", runs,
              static_cast<long long>(all.operations), static_cast<long long>(all.unanswered), static_cast<long long>(all.faults), static_cast<long long>(all.staged),
              static_cast<long long>(all.moves), static_cast<long long>(all.keepalives), static_cast<double>(all.virtual_ms) / 1000, seconds_since(began));
  return options.with == mutant::none ? 0 : 1;
}
