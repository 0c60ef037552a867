#include "actors/operations/default_provider.hpp"

#include "actors/operations/vector_source.hpp"

namespace waggle::ops {

std::string default_provider(const context& c, std::optional<std::size_t> own_dimension) {
  const auto& providers = c.db.providers();
  const auto& configured = c.config.collections.embedding_provider;
  if (configured.empty() && !own_dimension)
    for (const auto& one : providers.list(0))
      if (providers.is_remote(one.name)) return one.name;
  const auto dimension = providers.dimension(configured, own_dimension.value_or(0));
  if (dimension && own_dimension.value_or(*dimension) == *dimension) return configured;
  // A model may have taken the name.
  std::string none(no_provider);
  if (providers.is_remote(none)) return "bm25";
  return none;
}

}  // namespace waggle::ops
