#include "tools/wagglectl/deleted_collections.hpp"

#include <CLI/CLI.hpp>
#include <iostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {
namespace {

std::uint64_t whole_number(json_value value) {
  std::uint64_t number = 0;
  value.get_uint64(number);
  return number;
}

}  // namespace

deleted_collection_commands::deleted_collection_commands(CLI::App& collections)
    : delete_(collections.add_subcommand("delete", "Delete a collection and its points")),
      list_(collections.add_subcommand("deleted", "List the deleted collections that can be restored")),
      restore_(collections.add_subcommand("restore", "Restore a deleted collection")),
      purge_(collections.add_subcommand("purge", "Remove a deleted collection for good")) {
  delete_->add_option("name", name_, "Name of the collection")->required();
  delete_->add_flag("--purge", without_undo_, "Leave no copy that can be restored; its snapshots stay");
  for (auto* command : {restore_, purge_}) command->add_option("name", name_, "Name that it had")->required();
  restore_->add_option("--id", id_, "Which of several with that name (default: the last deleted)");
  restore_->add_option("--as", new_name_, "Restore it under this name");
  purge_->add_option("--id", id_, "Which of several with that name (default: all)");
  for (auto* command : {delete_, list_, restore_, purge_}) command->fallthrough();
}

bool deleted_collection_commands::parsed() const {
  return delete_->parsed() || list_->parsed() || restore_->parsed() || purge_->parsed();
}

outcome<exit_code> deleted_collection_commands::run(command_context& context) const {
  if (delete_->parsed()) return run_collections_delete(context, name_, without_undo_);
  // As from an unset shell variable: a purge would take it for all.
  if (id_.empty() && restore_->count("--id") + purge_->count("--id") > 0)
    return command_failure(exit_code::usage, "--id is empty; `wagglectl collections deleted` shows the ids");
  return list_->parsed() ? list(context) : restore_->parsed() ? restore(context) : purge(context);
}

std::string deleted_collection_commands::target() const { return "/deleted_collections/" + encode_segment(name_); }

outcome<exit_code> deleted_collection_commands::list(command_context& context) const {
  auto api = context.api();
  const auto root = api.get("/deleted_collections");
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  const auto listed = (*root)["collections"];
  if (!listed.is_array()) return command_failure(exit_code::failed, "The node's response has no list of collections");
  std::vector<std::vector<std::string>> rows;
  for (const auto item : listed.as_array()) {
    const json_value one(item);
    const auto cell = [&one](const char* member) { return printable(std::string(text_of(one[member]))); };
    rows.push_back({cell("name"), cell("id"), std::to_string(whole_number(one["vector_count"])),
                    format_bytes(whole_number(one["size_bytes"])), cell("deleted_at"), cell("purge_at")});
  }
  print_table(context.io.out, {"NAME", "ID", "VECTORS", "SIZE", "DELETED", "KEPT UNTIL"}, rows);
  return exit_code::ok;
}

outcome<std::string> deleted_collection_commands::describe(command_context& context, bool only_newest) const {
  auto api = context.api();
  const auto root = api.get("/deleted_collections");
  if (!root) return root.error();
  std::uint64_t count = 0, vectors = 0;
  if (const auto listed = (*root)["collections"]; listed.is_array()) {
    for (const auto item : listed.as_array()) {
      const json_value one(item);
      if (text_of(one["name"]) != name_ || (!id_.empty() && text_of(one["id"]) != id_)) continue;
      vectors += whole_number(one["vector_count"]);
      if (++count == 1 && only_newest) break;
    }
  }
  const auto name = "'" + printable(name_) + "'";
  if (count == 0) {
    return command_failure(exit_code::not_found, "There is no deleted collection " + name +
                                                     (id_.empty() ? "" : " with id " + printable(id_)) +
                                                     "; `wagglectl collections deleted` lists them");
  }
  return (count == 1 ? "the deleted collection " : std::to_string(count) + " deleted collections ") + name + " with " +
         std::to_string(vectors) + " vectors";
}

outcome<exit_code> deleted_collection_commands::restore(command_context& context) const {
  if (context.global.dry_run) {
    const auto what = describe(context, true);
    if (!what) return what.error();
    const auto& name = new_name_.empty() ? name_ : new_name_;
    context.io.out << "would restore " << *what << " as '" << printable(name)
                   << "', if that name and the quota are free\n";
    return exit_code::ok;
  }
  std::string body;
  json_writer w(body);
  w.begin_object();
  if (!id_.empty()) w.member("id", id_);
  if (restore_->count("--as") > 0) w.member("new_name", new_name_);
  w.end_object();
  auto api = context.api();
  const auto root = api.post(target() + "/restore", std::move(body));
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
  } else {
    context.io.out << "restored '" << printable(std::string(text_of((*root)["collection"]))) << "' with "
                   << whole_number((*root)["vector_count"]) << " vectors\n";
  }
  return exit_code::ok;
}

outcome<exit_code> deleted_collection_commands::purge(command_context& context) const {
  const auto what = describe(context, false);
  if (!what) return what.error();
  if (context.global.dry_run) {
    context.io.out << "would purge " << *what << '\n';
    return exit_code::ok;
  }
  if (auto agreed = confirm(context.io, "Purge " + *what, context.global.yes); !agreed) return agreed.error();
  auto api = context.api();
  const auto root = api.del(target() + (id_.empty() ? "" : "?id=" + encode_segment(id_)));
  if (!root) return root.error();
  context.io.out << (context.json() ? root->to_text() : "purged " + *what) << '\n';
  return exit_code::ok;
}

}  // namespace waggle::ctl
