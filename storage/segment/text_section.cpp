#include "storage/segment/text_section.hpp"

#include <algorithm>

#include "base/time_slice.hpp"
#include "storage/index/graph_view.hpp"
#include "storage/segment/searched_text.hpp"
#include "storage/segment/segment_writer.hpp"
#include "storage/text/word_lists.hpp"

namespace waggle {
namespace {

class text_merger {
 public:
  text_merger(const text_analysis& analysis, const std::atomic<bool>& cancel) : analysis_(analysis), cancel_(cancel) {}

  void analyze(std::span<const picked_row> rows) {
    for (const auto& picked : rows) {
      if (cancel_) return;
      end_slice_if_over();
      const auto row = next_row_++;
      const auto content =
          searched_text(picked.source->partial_row(picked.number, row_parts::payload).payload, analysis_);
      if (!content) continue;
      const auto keep = [&](std::string_view word, std::uint64_t) { words_.add(row, word); };
      const auto document = analyze_document(*content, keep, analysis_);
      if (document.terms.empty()) continue;
      terms_.add(row, document);
      any_ = true;
    }
  }

  /// `rows` all belong to `index`.
  void copy(const indexed_text& index, std::span<const picked_row> rows) {
    places_.assign(std::size_t{rows.back().number} + 1, no_row);
    for (const auto& picked : rows) {
      const auto row = places_[picked.number] = next_row_++;
      if (index.file != nullptr)
        add_row(row, index.file->length(picked.number), index.file->fingerprint(picked.number));
      else if (const auto* document = picked.source->terms(picked.number))
        add_row(row, document->length, document->fingerprint);
    }
    if (index.file != nullptr) {
      index.file->for_each_list(
          [this](std::uint64_t term, const posting_cursor& list) { copy_list(terms_, term, list); });
      index.file->words()->for_each_list(
          [this](std::string_view word, const posting_cursor& list) { copy_list(words_, word, list); });
    } else if (index.terms != nullptr) {
      index.terms->for_each_list([this](std::uint64_t term, const auto& list) { copy_list(terms_, term, list); });
      index.words->for_each_list([this](std::string_view word, const auto& list) { copy_list(words_, word, list); });
    }
  }

  std::string finish() { return any_ && !cancel_ ? terms_.finish(words_.finish(), analysis_).bytes : std::string(); }

 private:
  void add_row(std::uint32_t row, std::uint32_t length, std::uint64_t fingerprint) {
    if (fingerprint == 0) return;
    terms_.add(row, {{}, length, fingerprint});
    any_ = true;
  }

  static std::uint32_t count_of(std::uint32_t count) { return count; }
  static std::uint32_t count_of(term_use use) { return use.count; }
  template <class Entry, class F>
  static void for_each_posting(const std::vector<Entry>& list, F f) {
    for (const auto& entry : list) f(entry.row, count_of(entry.item));
  }
  template <class F>
  static void for_each_posting(posting_cursor list, F f) {
    for (; !list.done(); list.advance()) f(list.row(), list.count());
  }

  /// A key that only dropped rows have leaves no trace.
  template <class Builder, class Key, class List>
  void copy_list(Builder& builder, Key key, const List& list) {
    if (cancel_) return;
    growing_postings* out = nullptr;
    for_each_posting(list, [&](std::uint32_t was, std::uint32_t count) {
      if (++postings_ % postings_between_slices == 0) end_slice_if_over();
      const auto row = was < places_.size() ? places_[was] : no_row;
      if (row == no_row) return;
      if (out == nullptr) out = &builder.list_of(key);
      // A file that is damaged meanwhile may repeat a key. The build is discarded then.
      if (out->documents == 0 || row > out->last_row) out->add(row, count);
    });
  }

  static constexpr std::size_t postings_between_slices = 512;
  const text_analysis& analysis_;
  const std::atomic<bool>& cancel_;
  postings_builder terms_;
  word_lists_builder words_;
  std::vector<std::uint32_t> places_;  ///< for each row of the present source its new number, or `no_row`
  std::uint32_t next_row_ = 0;
  std::size_t postings_ = 0;
  bool any_ = false;
};

}  // namespace

bool indexed_text::serves(const text_analysis& wanted) const {
  if (analysis == nullptr) return true;
  return analysis->indexes_like(wanted) && (file == nullptr || (file->words() != nullptr && file->words()->stored()));
}

std::string text_section(const segment_plan& plan, std::span<const picked_row> rows, const std::atomic<bool>& cancel) {
  text_merger merger(plan.analysis, cancel);
  while (!rows.empty()) {
    const auto* source = rows.front().source;
    const auto end = std::ranges::find_if(rows, [source](const picked_row& row) { return row.source != source; });
    const auto index = std::ranges::find(plan.texts, source, &indexed_text::rows);
    if (index != plan.texts.end() && index->serves(plan.analysis))
      merger.copy(*index, {rows.begin(), end});
    else
      merger.analyze({rows.begin(), end});
    rows = {end, rows.end()};
  }
  return merger.finish();
}

}  // namespace waggle
