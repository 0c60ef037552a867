#include "net/hub/sdk_vector_limit.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace waggle::hub_sdk {
namespace {

std::uint64_t listed_vectors(const collection_list& listed) {
  std::uint64_t sum = 0;
  for (const auto& one : listed.collections) sum += one.vectors;
  return sum;
}

}  // namespace

const registration& telling_record(const collection_list& listed) {
  const auto worth = [sum = listed_vectors(listed)](const registration& one) {
    return std::pair(one.vectors != sum, one.vectors);
  };
  return *std::ranges::max_element(listed.collections, {}, worth);
}

limit_scope scope_shown(const collection_list& listed, std::uint64_t current) {
  const auto own = telling_record(listed).vectors, sum = listed_vectors(listed);
  if (own == sum) return limit_scope::unknown;
  if (current == own) return limit_scope::collection;
  return current == sum ? limit_scope::user : limit_scope::unknown;
}

void set_vector_limits(hub_quota& limits, const vector_allowance& allowed, const collection_list& listed,
                       limit_scope scope) {
  if (scope != limit_scope::collection) {
    limits.points = {true, allowed.can_insert ? allowed.most : std::min(allowed.most, allowed.current)};
    limits.collection_points = {};
    return;
  }
  constexpr std::uint64_t largest = std::numeric_limits<std::int64_t>::max();
  const auto collections = std::max<std::uint64_t>(listed.limit, 1);
  const auto in_all = allowed.most > largest / collections ? largest : allowed.most * collections;
  // A full collection says nothing about the others. A refusal for any other reason is about the user.
  const bool blocked = !allowed.can_insert && allowed.current < allowed.most;
  limits.points = {true, blocked ? listed_vectors(listed) : in_all};
  limits.collection_points = {true, allowed.most};
}

}  // namespace waggle::hub_sdk
