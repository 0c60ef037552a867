#include "tools/wagglectl/import/collection_checks.hpp"

#include <algorithm>

#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {

std::string describe_collection(const std::string& name, const collection_facts& facts) {
  return in_quotes(name) + " has dimension " + std::to_string(facts.dimension) + ", the metric " + facts.metric +
         " and " + std::to_string(facts.points) + (facts.points == 1 ? " point" : " points");
}

command_failure no_such_collection(const std::string& name) {
  return {exit_code::not_found, "There is no collection '" + name + "'",
          "add --create, or make it with `wagglectl collections create`"};
}

outcome<void> check_settings(const import_options& options, const collection_facts& facts,
                             const std::string& source_metric) {
  const std::string name = in_quotes(options.collection);
  if (!options.embedding_provider.empty() && options.embedding_provider != facts.embedding_provider)
    return command_failure(exit_code::conflict,
                           name + " has the embedding provider " + in_quotes(facts.embedding_provider),
                           "omit --embedding-provider, or change it with `wagglectl collections reembed`");
  if (!options.language.empty() && options.language != facts.language)
    return command_failure(exit_code::conflict, name + " has the language " + in_quotes(facts.language),
                           "omit --language, or reindex the collection with another text_analysis");
  const std::string& wanted = options.metric.empty() ? source_metric : options.metric;
  if (!wanted.empty() && !facts.metric.empty() && wanted != facts.metric)
    return command_failure(exit_code::failed,
                           name + " has the metric " + facts.metric + ", but " +
                               (options.metric.empty() ? "the source" : "--metric") + " says " + wanted +
                               "; nothing was loaded",
                           "import into a new collection, or accept its metric with --metric " + facts.metric);
  return {};
}

void check_text_fields(const std::string& name, const collection_facts& facts, const weighted_fields& named,
                       std::vector<std::string>& warnings) {
  const auto& own = facts.text_fields;
  if (named.empty() ? has_field(own, "content") : std::ranges::is_permutation(named, own)) return;
  auto wanted = named.empty() ? own : named;
  if (named.empty()) wanted.push_back({"content"});
  warnings.push_back(in_quotes(name) + " keeps its text fields " + field_names(own) + ", although " +
                     (named.empty() ? "the text goes to 'content'" : "--text-field says " + field_names(named)) +
                     R"(; to change them, POST {"text_analysis":)" + analysis_with_fields(facts.text_analysis, wanted) +
                     "} to /collections/" + name + "/reindex");
}

}  // namespace waggle::ctl
