#include "storage/text/begun_lists.hpp"

#include <algorithm>
#include <limits>

#include "base/work_limit.hpp"
#include "storage/text/row_sums.hpp"
#include "storage/text/word_lists.hpp"

namespace waggle {
namespace {

/// Adds up by row how often words are used: few of them without looking at all rows.
class use_counts {
 public:
  explicit use_counts(std::uint32_t rows) : rows_(rows) {}

  void add(std::uint32_t row, std::uint32_t count) {
    if (many_) return many_->add(row, count);
    few_.push_back({row, count});
    if (few_.size() <= rows_ / rows_for_each) return;
    many_.emplace(rows_);
    for (const auto& use : few_) many_->add(use.row, use.count);
    few_ = {};
  }

  /// f(row, count), rows ascending.
  template <class F>
  void drain(F&& f) {
    constexpr std::uint64_t most = std::numeric_limits<std::uint32_t>::max();  // a damaged file may have more
    const auto tell = [&](std::uint32_t row, std::uint64_t count) {
      f(row, static_cast<std::uint32_t>(std::min(count, most)));
    };
    if (many_) return many_->drain(tell);
    std::sort(few_.begin(), few_.end(), [](const use& a, const use& b) { return a.row < b.row; });
    for (std::size_t i = 0; i < few_.size();) {
      const auto row = few_[i].row;
      std::uint64_t count = 0;
      for (; i < few_.size() && few_[i].row == row; ++i) count += few_[i].count;
      tell(row, count);
    }
  }

 private:
  static constexpr std::uint32_t rows_for_each = 128;  // to sort one takes as long as to clear so many sums
  struct use {
    std::uint32_t row, count;
  };
  std::uint32_t rows_;
  std::vector<use> few_;
  std::optional<row_sums<std::uint64_t>> many_;
};

}  // namespace

begun_lists::begun_lists(std::span<const bm25_source> sources, const query_terms& query, std::size_t kept_bytes_max)
    : sources_(sources),
      beginnings_(query.beginnings),
      first_term_(query.terms.size() - query.beginnings.size()),
      lists_(sources.size() * query.beginnings.size()),
      kept_bytes_max_(kept_bytes_max) {}

posting_cursor begun_lists::find(std::size_t source, std::size_t term) {
  const auto which = term - first_term_;
  auto& found = lists_[source * beginnings_.size() + which];
  if (!found) {
    if (bytes_ > kept_bytes_max_) forget_others(source);
    found = read(sources_[source], beginnings_[which]);
    bytes_ += found->bytes();
  }
  return {found->documents, found->blocks};
}

void begun_lists::forget_others(std::size_t source) {
  bytes_ = 0;
  for (std::size_t i = 0; i < lists_.size(); ++i) {
    if (i / beginnings_.size() != source) lists_[i].reset();
    if (lists_[i]) bytes_ += lists_[i]->bytes();
  }
}

begun_lists::list begun_lists::read(const bm25_source& source, std::string_view beginning) {
  work_limit::check();
  list out;
  if (source.postings && source.postings->words()) {
    use_counts counts(source.postings->rows());
    source.postings->words()->for_each(beginning, [&](posting_cursor word) {
      work_limit::check();
      for (; !word.done() && word.row() < source.postings->rows(); word.advance()) counts.add(word.row(), word.count());
    });
    counts.drain([&](std::uint32_t row, std::uint32_t count) { out.add(row, count, source.postings->length(row)); });
  } else if (source.memory_words) {
    use_counts counts(source.memory_rows);
    source.memory_words->for_each(beginning, source.memory_rows,
                                  [&](std::uint32_t row, std::uint32_t count) { counts.add(row, count); });
    counts.drain([&](std::uint32_t row, std::uint32_t count) { out.add(row, count, source.memory_terms(row).length); });
  }
  out.close();
  return out;
}

void begun_lists::list::add(std::uint32_t row, std::uint32_t count, std::uint32_t length) {
  if (documents.documents % posting_block::documents == 0) blocks.emplace_back().offset = documents.bytes.size();
  documents.add(row, count);
  blocks.back().add(row, count, length);
}

void begun_lists::list::close() {
  if (blocks.size() == 1) blocks.clear();
  documents.bytes.shrink_to_fit();
  blocks.shrink_to_fit();
}

}  // namespace waggle
