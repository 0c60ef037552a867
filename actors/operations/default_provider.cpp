#include "actors/operations/default_provider.hpp"

#include "actors/operations/vector_source.hpp"
#include "storage/format_gate.hpp"

namespace waggle::ops {

std::string default_provider(const context& c, std::optional<std::size_t> own_dimension) {
  const auto& providers = c.db.providers();
  const auto& configured = c.config.collections.embedding_provider;
  if (configured.empty() && !own_dimension)
    for (const auto& one : providers.list(0))
      if (providers.is_remote(one.name)) return one.name;
  const auto dimension = providers.dimension(configured, own_dimension.value_or(0));
  if (dimension && own_dimension.value_or(*dimension) == *dimension) return configured;
  // Release 0.2.0 cannot read such a collection, and a model may have taken the name.
  std::string none(no_provider);
  if (!c.db.all_speak(format_gate::release_0_3) || providers.is_remote(none)) return "bm25";
  return none;
}

}  // namespace waggle::ops
