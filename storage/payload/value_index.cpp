#include "storage/payload/value_index.hpp"

#include <algorithm>
#include <chrono>
#include <limits>
#include <optional>
#include <thread>
#include <utility>
#include <variant>

#include "base/time_slice.hpp"

namespace waggle {
namespace {

constexpr std::size_t keys_max = 32;  // of a segment
// What one search spends on collecting.
constexpr std::chrono::milliseconds share_of_search{100};
// What is collected of a declared index before another thread may have the core.
constexpr std::chrono::microseconds declared_at_once{100};
constexpr std::chrono::milliseconds look_again{5};
constexpr std::size_t all_text = std::numeric_limits<std::size_t>::max();
// Filters whose rows are kept: a bit for each row of the segment and each filter.
constexpr std::size_t kept_filters_max = 16;
constexpr std::size_t kept_text_max = 1024;

}  // namespace

struct value_index::key {
  payload_path path;
  tokenizer words = nullptr;
  std::optional<value_collector> collector;  ///< until it is done
  bool at_work = false;                      ///< somebody's: theirs alone
  column values;                             ///< null: not yet, or never
};

/// Walks a filter's conditions with the rows of all at once, as `question` in filter.cpp does for one row.
class value_index::selection {
 public:
  selection(const value_index& index, collecting missing) : index_(index), missing_(missing) {}

  selected_rows of(const filter_clauses& clauses) {
    selected_rows out = all(true);
    for (const auto& c : clauses.must) narrow(out, std::visit(*this, c));
    for (const auto& c : clauses.must_not) {
      selected_rows refused = std::visit(*this, c);
      out.exact &= refused.exact;
      if (refused.exact) subtract(out.bits, refused.bits);
    }
    if (!clauses.should.empty()) {
      selected_rows any = none();
      for (const auto& c : clauses.should) {
        const selected_rows one = std::visit(*this, c);
        any.exact &= one.exact;
        unite(any.bits, one.bits);
      }
      narrow(out, any);
    }
    out.exact &= clauses.min_count == 0;
    return out;
  }

  selected_rows operator()(const value_condition& c) {
    selected_rows out = none();
    const auto* test = std::get_if<has_words>(&c.test);
    const auto values = test && (test->across_values || ++word_tests_ > word_tests_on_values_max || knows_words(c.path, test->tokens)) ? nullptr : index_.column_of(c.path, c.test, missing_);
    if (values) return values->select(c.test, out.bits) ? std::move(out) : all(false);
    const auto words = test ? index_.column_of(c.path, c.test, missing_, test->tokens) : nullptr;
    if (!words) return all(false);
    out.exact = words->select_words(*test, out.bits);
    return out;
  }
  selected_rows operator()(const group_condition& c) { return of(*c.clauses); }
  /// Of others nothing is known before a row is asked.
  template <class Condition>
  selected_rows operator()(const Condition&) {
    return all(false);
  }

 private:
  /// Then the key's strings need not be collected.
  bool knows_words(const payload_path& path, tokenizer words) const {
    const std::lock_guard hold(index_.mutex_);
    const key* known = index_.find(path, words);
    return known && known->values;
  }
  selected_rows none() const { return {row_bits((index_.rows_ + 63) / 64), 0, true}; }
  selected_rows all(bool exact) const {
    selected_rows out{row_bits((index_.rows_ + 63) / 64, ~std::uint64_t{0}), 0, exact};
    if (index_.rows_ % 64 != 0) out.bits.back() = (std::uint64_t{1} << (index_.rows_ % 64)) - 1;
    return out;
  }
  static void narrow(selected_rows& out, const selected_rows& by) {
    out.exact &= by.exact;
    intersect(out.bits, by.bits);
  }

  /// Each splits all distinct values again. Further ones use the column of words, which splits them once.
  static constexpr std::size_t word_tests_on_values_max = 8;

  const value_index& index_;
  const collecting missing_;
  std::size_t word_tests_ = 0;
};

value_index::value_index(std::uint32_t rows, payload_of_row payload, std::size_t bytes_max)
    : rows_(rows), payload_(std::move(payload)), bytes_max_(std::min<std::size_t>(bytes_max, 1u << 31)) {}

value_index::~value_index() = default;

value_index::selected value_index::select(const filter& accept, collecting missing) const {
  const auto* clauses = accept.clauses();
  if (!clauses || rows_ == 0) return nullptr;
  if (auto known = kept(clauses->text)) return known;
  selected_rows out = selection(*this, missing).of(*clauses);
  out.count = count_bits(out.bits);
  if (!out.exact && out.count == rows_) return nullptr;
  auto rows = std::make_shared<const selected_rows>(std::move(out));
  // Others may become exact, when more values have been collected.
  if (rows->exact) keep(clauses->text, rows);
  return rows;
}

value_index::selected value_index::kept(std::string_view text) const {
  const std::lock_guard hold(kept_mutex_);
  const auto found = std::ranges::find(kept_, text, &kept_filter::text);
  if (found == kept_.end()) return nullptr;
  std::rotate(kept_.begin(), found, found + 1);
  return kept_.front().rows;
}

void value_index::keep(std::string_view text, const selected& rows) const {
  if (text.size() > kept_text_max) return;
  kept_filter added{std::string(text), rows};
  const std::lock_guard hold(kept_mutex_);
  // Another search may have had the same filter.
  if (std::ranges::find(kept_, text, &kept_filter::text) != kept_.end()) return;
  if (kept_.size() == kept_filters_max) {
    kept_bytes_ -= kept_.back().bytes();
    kept_.pop_back();
  }
  kept_bytes_ += added.bytes();
  kept_.insert(kept_.begin(), std::move(added));
}

bool value_index::declare(const std::vector<declared_index>& indexes, const std::atomic<bool>& cancel) const {
  std::unique_lock hold(mutex_);
  for (const auto& before : std::exchange(declared_, {})) {
    const auto path = payload_path::parse(before.key, "field_name");
    const key* gone = path && std::ranges::count(indexes, before) == 0 ? find(*path, before.words) : nullptr;
    if (!gone || gone->at_work) continue;
    if (gone->values) bytes_ -= gone->values->bytes();
    std::erase_if(keys_, [gone](const auto& k) { return k.get() == gone; });
  }
  for (const auto& index : indexes) {
    const auto path = payload_path::parse(index.key, "field_name");
    for (bool more = path.has_value(), a_search_has_it = false; more;) {
      if (cancel) return false;
      hold.unlock();
      if (a_search_has_it) std::this_thread::sleep_for(look_again);
      collected(*path, index.words, all_text, declared_at_once);
      end_slice_if_over();
      hold.lock();
      const key* mine = find(*path, index.words);
      more = mine && mine->collector;
      a_search_has_it = mine && mine->at_work;
    }
  }
  declared_ = indexes;
  return true;
}

bool value_index::has_declared(const std::vector<declared_index>& indexes) const {
  const std::lock_guard hold(mutex_);
  return declared_ == indexes;
}

value_index::key* value_index::find(const payload_path& path, tokenizer words) const {
  const auto known = std::ranges::find_if(keys_, [&](const auto& k) { return k->path == path && k->words == words; });
  return known == keys_.end() ? nullptr : known->get();
}

value_index::column value_index::column_of(const payload_path& path, const predicate& test, collecting missing, tokenizer words) const {
  const std::chrono::milliseconds at_most = missing == collecting::all ? std::chrono::hours(1) : share_of_search;  // `work_limit` still applies
  const auto values = collected(path, words, words || value_column::is_looked_up(test) ? all_text : value_column::asked_text_max, at_most);
  return values && (words || values->can_tell(test)) ? values : nullptr;
}

value_index::column value_index::collected(const payload_path& path, tokenizer words, std::size_t text_max, std::chrono::microseconds at_most) const {
  key* mine = nullptr;
  {
    const std::lock_guard hold(mutex_);
    mine = find(path, words);
    if (!mine) {
      if (keys_.size() == keys_max) return nullptr;
      mine = keys_.emplace_back(std::make_unique<key>()).get();
      mine->path = path;
      mine->words = words;
      mine->collector.emplace(path, words, rows_, payload_, bytes_max_ - std::min(bytes_max_, bytes()));
    }
    if (mine->values) return mine->values;
    if (!mine->collector || mine->at_work || mine->collector->text_bytes() > text_max) return nullptr;
    mine->at_work = true;
  }
  const auto leave = [this](key* k) {
    const std::lock_guard hold(mutex_);
    k->at_work = false;
  };
  const std::unique_ptr<key, decltype(leave)> at_work(mine, leave);
  const auto how = mine->collector->go_on(std::chrono::steady_clock::now() + at_most, text_max);
  if (how == value_collector::state::going_on) return nullptr;
  const auto made = how == value_collector::state::complete ? std::make_shared<const value_column>(mine->collector->take()) : nullptr;
  const std::lock_guard hold(mutex_);
  mine->collector.reset();
  mine->values = made;
  if (made) bytes_ += made->bytes();
  return made;
}

}  // namespace waggle
