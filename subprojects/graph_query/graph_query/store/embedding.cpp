#include "graph_query/store/embedding.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstring>
#include <limits>
#include <utility>

#include "base/uuid.hpp"
#include "graph_query/budget.hpp"
#include "graph_query/limits.hpp"

namespace waggle::graph_query {
namespace {

template <class Float>
std::string packed_as(const value_list& items) {
  std::string bytes(items.size() * sizeof(Float), '\0');
  for (std::size_t i = 0; i < items.size(); ++i) {
    const auto number = static_cast<Float>(items[i].as_number());
    std::memcpy(&bytes[i * sizeof number], &number, sizeof number);
  }
  return bytes;
}

template <class Float>
void unpack_into(std::vector<double>& out, const std::string& bytes) {
  for (std::size_t i = 0; i < out.size(); ++i) {
    Float number = 0;
    std::memcpy(&number, &bytes[i * sizeof number], sizeof number);
    out[i] = number;
  }
}

}  // namespace

std::shared_ptr<const std::string> embedding::packed() const {
  budget::spend_on_bytes(shape.bytes());
  if (const std::lock_guard guard(lock_); packed_) return packed_;
  return std::make_shared<std::string>(source_());
}

void embedding::leave_to(source from) const {
  const std::lock_guard guard(lock_);
  if (is_held_ || source_) return;
  source_ = std::move(from);
  packed_.reset();
}

void embedding::hold() const {
  auto numbers = packed();
  const std::lock_guard guard(lock_);
  packed_ = std::move(numbers);
  is_held_ = true;
}

bool can_be_embedding(const value& v) {
  if (!v.is(value_type::list)) return false;
  const auto& items = v.as_list();
  return items.size() >= embedding::size_min && items.size() <= limits::vector_dimensions &&
         std::ranges::all_of(items,
                             [](const value& x) { return x.is(value_type::floating) && std::isfinite(x.as_number()); });
}

value as_embedding(const value& list) {
  const auto& items = list.as_list();
  budget::spend_on_bytes(items.size() * sizeof(value));
  const bool is_single = std::ranges::all_of(items, [](const value& item) {
    const auto number = item.as_number();
    return std::abs(number) <= std::numeric_limits<float>::max() && static_cast<float>(number) == number;
  });
  const auto random = random_uuid_v4();
  std::array<std::uint64_t, 2> halves{};
  std::memcpy(halves.data(), random.data(), sizeof halves);
  const embedding::layout shape{halves[0] ^ halves[1], static_cast<std::uint32_t>(items.size()), is_single};
  return value::of(std::make_shared<embedding>(shape, is_single ? packed_as<float>(items) : packed_as<double>(items)));
}

value readable(const value& stored) {
  if (!stored.is(value_type::embedding)) return stored;
  std::vector<double> numbers;
  read_numbers(stored, numbers);
  value_list items(numbers.size());
  std::ranges::transform(numbers, items.begin(), [](double x) { return value::floating(x); });
  return value::list(std::move(items));
}

bool read_numbers(const value& stored, std::vector<double>& out) {
  if (stored.is(value_type::embedding)) {
    const auto& e = stored.as_embedding();
    out.resize(e.shape.size);
    (e.shape.is_single ? unpack_into<float> : unpack_into<double>)(out, *e.packed());
    return true;
  }
  if (!stored.is(value_type::list)) return false;
  budget::spend_on_bytes(stored.as_list().size() * sizeof(value));
  out.clear();
  for (const auto& item : stored.as_list()) {
    if (!item.is_in(types::number)) return false;
    out.push_back(item.as_number());
  }
  return true;
}

}  // namespace waggle::graph_query
