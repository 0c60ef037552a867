#include "tools/wagglectl/reembed_command.hpp"

#include <CLI/CLI.hpp>

#include "tools/wagglectl/documents/reembedding_run.hpp"

namespace waggle::ctl {

reembed_command::reembed_command(CLI::App& collections)
    : command_(
          collections.add_subcommand("reembed", "Embed a collection again with another model, while searches go on")) {
  command_->fallthrough();
  command_->add_option("name", collection_, "Name of the collection")->required();
  command_->add_option("--embedding-provider", provider_, "Provider with the new model, or none to keep no vectors")
      ->required();
  command_->add_option("--retries", retries_, "Maximum retries per request (default 10)")->check(CLI::Range(0, 1000));
}

bool reembed_command::parsed() const { return command_->parsed(); }

outcome<exit_code> reembed_command::run(command_context& context, retry_policy policy) const {
  policy.retries_max = retries_;
  return run_reembedding(context, collection_, provider_, policy);
}

}  // namespace waggle::ctl
