#include "storage/shard/sketch_excerpts.hpp"

#include <algorithm>
#include <boost/scope_exit.hpp>

#include "base/work_limit.hpp"
#include "storage/index/row_filter.hpp"

namespace waggle {
namespace {

constexpr std::size_t rows_between_checks = 16384;

auto entry_of(auto& entries, const sketch_excerpts::matches& of) {
  return std::ranges::find_if(entries, [&](const auto& e) { return !e.of.owner_before(of) && !of.owner_before(e.of); });
}

}  // namespace

std::shared_ptr<const sketch_excerpt> sketch_excerpts::find(const matches& of) const {
  const std::lock_guard hold(mutex_);
  const auto found = entry_of(entries_, of);
  if (found == entries_.end()) return nullptr;
  found->used = ++clock_;
  return found->excerpt;
}

void sketch_excerpts::count_scan(const matches& of, const row_distances& codes) {
  if (!is_due(of)) return;
  std::shared_ptr<const sketch_excerpt> made;
  // Also when the work limit ends it: the next scan tries again, maybe with more time.
  BOOST_SCOPE_EXIT_ALL(&) { keep(of, std::move(made)); };
  std::vector<std::uint32_t> rows;
  rows.reserve(of->count);
  row_filter(of->bits()).for_each(rows_max_, [&](std::uint32_t row) {
    if (rows.size() % rows_between_checks == 0) work_limit::check();
    rows.push_back(row);
  });
  row_sketch sketch(codes.sketched()->whole(), rows);
  made = std::make_shared<const sketch_excerpt>(sketch_excerpt{std::move(rows), std::move(sketch)});
}

bool sketch_excerpts::is_due(const matches& of) {
  const std::lock_guard hold(mutex_);
  std::erase_if(entries_, [](const entry& e) { return e.of.expired(); });
  auto own = entry_of(entries_, of);
  if (own == entries_.end()) own = entries_.insert(own, {of, ++clock_});
  if (own->rows != 0 || ++own->scans < scans_min) return false;
  // Only those make room that nobody has used while these scans were counted: filters that take turns don't push each other out.
  std::size_t rows = of->count;
  for (const auto& e : entries_) rows += e.rows;
  for (auto& e : entries_) {
    if (rows <= rows_max_ || !e.excerpt || e.used > own->counted_since) continue;
    rows -= e.rows;
    e = {e.of, clock_};
  }
  if (rows > rows_max_)
    *own = {of, clock_};
  else
    own->rows = of->count;
  return own->rows != 0;
}

void sketch_excerpts::keep(const matches& of, std::shared_ptr<const sketch_excerpt> made) {
  const std::lock_guard hold(mutex_);
  auto& own = *entry_of(entries_, of);
  if (!made) own.rows = 0;
  own.excerpt = std::move(made);
}

std::size_t sketch_excerpts::bytes() const {
  const std::lock_guard hold(mutex_);
  std::size_t bytes = 0;
  for (const auto& e : entries_) bytes += e.excerpt ? e.rows * sizeof(std::uint32_t) + e.excerpt->sketch.bytes() : 0;
  return bytes;
}

}  // namespace waggle
