// Figures about views. Searches are in vector_search.cpp, text_search.cpp and sparse_search.cpp; pages and counts in listing.cpp.
#include "storage/shard/shard_view.hpp"

#include "storage/shard/row_run.hpp"
#include "storage/shard/scatter.hpp"

namespace waggle {

file_figures shard_view::files(views shards) {
  if (const auto* line = line_of(shards)) return scatter::files(*line);
  file_figures all;
  for (const auto& view : shards)
    for (const auto& part : view->parts()) {
      ++all.runs;
      const auto* file = part.rows->is_sealed() ? part.rows->file() : nullptr;
      // The codes of a paged file need not be the collection's. It counts as none of them, or as all while it is outdated.
      if (file && file->paged()) all.encodings |= part.outdated ? ~std::uint64_t{0} : 0;
      if (file && !file->paged()) all.encodings |= std::uint64_t{1} << static_cast<unsigned>(file->vectors_as());
      const auto has_graph = [](const auto& space) { return space->graph() != nullptr; };
      if (!file || !(file->graph() || std::ranges::any_of(file->spaces(), has_graph))) continue;
      ++all.graphs;
      all.rows_in_graphs += part.live;
    }
  return all;
}

}  // namespace waggle
