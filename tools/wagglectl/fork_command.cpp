#include "tools/wagglectl/fork_command.hpp"

#include <CLI/CLI.hpp>
#include <iostream>

#include "base/names.hpp"
#include "base/text_out.hpp"

namespace waggle::ctl {

fork_command::fork_command(CLI::App& collections)
    : command_(collections.add_subcommand("fork", "Copy a collection; the copy shares its files")) {
  command_->add_option("name", source_, "Name of the collection")->required();
  command_->add_option("new_name", new_name_, "Name of the copy")->required();
  command_->fallthrough();
}

bool fork_command::parsed() const { return command_->parsed(); }

outcome<exit_code> fork_command::run(command_context& context) const {
  if (source_.empty()) return command_failure(exit_code::usage, "The collection's name is empty");
  if (const auto name = collection_name::parse(new_name_.substr(new_name_.find(':') + 1)); !name)
    return command_failure(exit_code::usage, name.error().message);
  const auto target = "/collections/" + encode_segment(source_);
  std::string body;
  json_writer(body).begin_object().member("new_name", new_name_).end_object();
  auto api = context.api();
  const auto root = context.global.dry_run ? api.get(target) : api.post(target + "/fork", std::move(body));
  if (!root) return root.error();
  if (context.global.dry_run && api.get("/collections/" + encode_segment(new_name_)))
    return command_failure(exit_code::failed, "A collection or alias '" + printable(new_name_) + "' already exists");
  std::uint64_t vectors = 0;
  (*root)["vector_count"].get_uint64(vectors);
  const auto what =
      "'" + printable(source_) + "' with " + std::to_string(vectors) + " vectors as '" + printable(new_name_) + "'";
  if (context.global.dry_run)
    context.io.out << "would fork " << what << ", if the quota allows it\n";
  else
    context.io.out << (context.json() ? root->to_text() : "forked " + what) << '\n';
  return exit_code::ok;
}

}  // namespace waggle::ctl
