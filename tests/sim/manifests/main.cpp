// Runs the model of shards as manifests, one seed after another.
#include <CLI/CLI.hpp>
#include <iostream>

#include "run.hpp"
#include "tests/sim/timeline.hpp"

int main(int argc, char** argv) {
  using namespace waggle::sim;
  using manifests::mutant;
  const std::map<std::string, mutant> mutants{
      {"no-file-sync", mutant::no_file_sync},           {"no-store-sync", mutant::no_store_sync},
      {"unverified-file", mutant::unverified_file},     {"trusts-leader", mutant::trusts_leader},
      {"forgets-snapshots", mutant::forgets_snapshots}, {"early-install", mutant::early_install},
      {"recipes-stay-home", mutant::recipes_stay_home}, {"unguarded-patch", mutant::unguarded_patch}};
  std::uint64_t first = 1, runs = 1;
  auto with = mutant::none;
  CLI::App app{"Runs a model of shards as manifests on Waggle's Raft core, with lost files and failovers"};
  app.add_option("--seed", first, "the first run's; it replays that run exactly");
  app.add_option("--runs", runs, "how many seeds; from 20 on, each kind of event must occur");
  app.add_option("--mutant", with, "with this fault: succeeds when it is found")
      ->transform(CLI::CheckedTransformer(mutants));
  CLI11_PARSE(app, argc, argv);

  manifests::tally events;
  for (auto seed = first; seed < first + runs; ++seed) {
    try {
      manifests::run(seed, with, events);
    } catch (const violation& found) {
      std::cout << "seed " << seed << ": " << found.what() << '\n';
      return with == mutant::none ? 1 : 0;
    }
  }
  for (const auto& [name, count] : events) std::cout << count << ' ' << name << '\n';
  constexpr std::ptrdiff_t kinds_of_event = 16;
  if (runs >= 20 && std::ranges::count_if(events, [](const auto& one) { return one.second > 0; }) != kinds_of_event) {
    std::cout << "some kind of event never occurred\n";
    return 1;
  }
  std::cout << runs << " runs: no violation\n";
  return with == mutant::none ? 0 : 1;
}
