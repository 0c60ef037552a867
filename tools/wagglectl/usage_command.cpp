#include "tools/wagglectl/usage_command.hpp"

#include <CLI/CLI.hpp>

#include "tools/wagglectl/usage_listing.hpp"

namespace waggle::ctl {

usage_command::usage_command(CLI::App& app)
    : command_(app.add_subcommand("usage", "Show usage by tenant and UTC day, or the reports sent to HiveHub")) {
  const CLI::Validator not_empty([](const std::string& text) { return text.empty() ? "must not be empty" : ""; }, "");
  command_->add_option("--tenant", options_.tenant, "Only this tenant (default: the key's own; for an operator, all)")
      ->check(not_empty);
  auto* from =
      command_->add_option("--from", from_, "The first day, such as 2027-01-01 (default: 30 days before --to)");
  auto* to = command_->add_option("--to", to_, "The last day (default: today)");
  for (auto* day : {from, to}) day->type_name("DAY")->check(not_empty);
  auto* reports = command_->add_flag("--reports", reports_, "List the reports as they were sent, with their outcome");
  command_
      ->add_option("--data-dir", options_.data_dir,
                   "Instead, recount this stopped node's data and compare it with the metered totals")
      ->type_name("FILE")
      ->excludes(from, to, reports);
}

bool usage_command::parsed() const { return command_->parsed(); }

bool usage_command::recounts() const { return command_->count("--data-dir") > 0; }

outcome<exit_code> usage_command::run(command_context& context) const {
  if (recounts()) return run_usage(context, options_);
  return run_usage_listing(context, {options_.tenant, from_, to_, reports_});
}

}  // namespace waggle::ctl
