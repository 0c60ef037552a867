#include "net/qdrant/strict_request.hpp"

#include <algorithm>

#include "storage/payload/filter_walk.hpp"

namespace waggle::qdrant {
namespace {

std::uint64_t at_least_one(std::uint64_t tokens) { return std::max<std::uint64_t>(tokens, 1); }

std::uint64_t tokens_of(const filter& accept) {
  std::uint64_t conditions = 0;
  each_condition(accept, [&conditions](const filter_condition&, const enclosing_paths&) { ++conditions; });
  return conditions;
}

std::uint64_t tokens_of(const ops::query_step& step) {
  std::uint64_t vectors = 0;
  for (const auto* examples : {&step.positive, &step.negative})
    for (const auto& one : *examples) {
      const auto& layout = one.vector.layout;
      vectors += layout.kind == vector_kind::multi ? one.vector.values.size() / at_least_one(layout.dimension) : 1;
    }
  auto tokens = at_least_one(vectors) + tokens_of(step.asked.own);
  for (const auto& inner : step.prefetch) tokens += tokens_of(inner);
  return tokens;
}

std::uint64_t tokens_of(const strict_searches& request) {
  std::uint64_t tokens = 0;
  for (const auto& query : request.queries) tokens += tokens_of(query.root);
  return at_least_one(tokens);
}

std::uint64_t tokens_of(const strict_listing& request) { return 1 + tokens_of(request.accept); }
std::uint64_t tokens_of(const strict_lookup& request) { return at_least_one(request.ids); }

std::uint64_t tokens_of(const strict_writes& request) {
  std::uint64_t tokens = 0;
  for (const auto& write : request.writes)
    tokens += at_least_one(write.size()) + (write.target.matching ? tokens_of(*write.target.matching) : 0);
  return tokens;
}

}  // namespace

std::uint64_t rate_tokens(const strict_request& request) {
  return std::visit([](const auto& one) { return tokens_of(one); }, request);
}

}  // namespace waggle::qdrant
