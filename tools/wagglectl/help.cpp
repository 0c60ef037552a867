#include "tools/wagglectl/help.hpp"

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace waggle::ctl {
namespace {
/// Replaces CLI11's validator notation, such as `INT:INT in [1 - 9]`, in --help and thus in the man page.
class plain_formatter : public CLI::Formatter {
 public:
  std::string make_option_opts(const CLI::Option* option) const override {
    using CLI::detail::find_and_replace;
    auto text = CLI::Formatter::make_option_opts(option);
    const std::vector<std::pair<std::string, std::string>> wordings = {
        {":INT in [", " ("},         {":FLOAT in [", " ("}, {" - ", " to "}, {"]", ")"},
        {":POSITIVE", " (above 0)"}, {":DAY", ""},          {"TEXT:{", "{"}, {"UINT", "INT"}};
    for (const auto& [notation, plain] : wordings) text = find_and_replace(text, notation, plain);
    const auto preset = option->get_default_str();
    return preset.empty() ? text : find_and_replace(text, "=" + preset, " (default " + preset + ")");
  }
};

/// The words that IsMember would take, read back from the option's description so that both cannot differ.
std::vector<std::string> member_values(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const auto open = type.find('{');
  const auto close = type.find('}');
  std::vector<std::string> out;
  if (open == std::string::npos || close == std::string::npos) return out;
  for (auto& word : CLI::detail::split(type.substr(open + 1, close - open - 1), ',')) out.push_back(word);
  return out;
}

}  // namespace

void use_plain_help(CLI::App& app) { app.formatter(std::make_shared<plain_formatter>()); }

command_spec describe(const CLI::App& app) {
  command_spec out{app.get_name(), app.get_description(), {}, {}, false, {}};
  for (const auto* option : app.get_options()) {
    if (option->get_positional()) {
      out.argument_values = member_values(*option);
      out.takes_file = option->get_type_name() == "FILE";
    }
    if (option->get_lnames().empty()) continue;
    const bool value = option->get_items_expected_max() > 0;
    out.options.push_back({"--" + option->get_lnames().front(), option->get_description(), value,
                           value && option->get_type_name() == "FILE",
                           value ? member_values(*option) : std::vector<std::string>()});
  }
  for (const auto* child : app.get_subcommands([](const CLI::App*) { return true; }))
    out.commands.push_back(describe(*child));
  return out;
}

}  // namespace waggle::ctl
