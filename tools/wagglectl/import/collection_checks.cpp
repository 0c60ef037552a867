#include "tools/wagglectl/import/collection_checks.hpp"

#include "tools/wagglectl/import/text_values.hpp"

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
                             const std::string& source_metric, std::vector<std::string>& warnings) {
  const std::string name = in_quotes(options.collection);
  if (!options.embedding_provider.empty() && options.embedding_provider != facts.embedding_provider)
    return command_failure(exit_code::conflict,
                           name + " has the embedding provider " + in_quotes(facts.embedding_provider),
                           "omit --embedding-provider, or import into a new collection");
  if (!options.language.empty() && options.language != facts.language)
    return command_failure(exit_code::conflict, name + " has the language " + in_quotes(facts.language),
                           "omit --language, or reindex the collection with another text_analysis");
  const std::string& wanted = options.metric.empty() ? source_metric : options.metric;
  if (!wanted.empty() && !facts.metric.empty() && wanted != facts.metric)
    warnings.push_back(name + " keeps its metric " + facts.metric + ", although " +
                       (options.metric.empty() ? "the source" : "--metric") + " says " + wanted +
                       "; only a new collection can have another");
  return {};
}

}  // namespace waggle::ctl
