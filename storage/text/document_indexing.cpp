#include "storage/text/document_indexing.hpp"

#include <array>

namespace waggle {
namespace {

/// Delays words, so that the cache misses of their lists overlap.
class word_batch {
 public:
  word_batch(growing_words& words, std::uint32_t row) : words_(words), row_(row) {}

  void add(std::string_view word, std::uint64_t hash) {
    if (count_ == hashes_.size() || word.size() > bytes_.size() - starts_[count_]) flush();
    if (word.size() > bytes_.size()) {
      words_.add(row_, word, hash);
      return;
    }
    hashes_[count_] = hash;
    starts_[count_ + 1] = starts_[count_] + word.copy(bytes_.data() + starts_[count_], word.size());
    ++count_;
  }

  void flush() {
    words_.prefetch(std::span(hashes_).first(count_));
    for (std::size_t i = 0; i < count_; ++i)
      words_.add(row_, {bytes_.data() + starts_[i], starts_[i + 1] - starts_[i]}, hashes_[i]);
    count_ = 0;
  }

 private:
  static constexpr std::size_t words_max = 128;
  growing_words& words_;
  std::uint32_t row_;
  std::size_t count_ = 0;
  std::array<std::uint64_t, words_max> hashes_{};
  std::array<std::size_t, words_max + 1> starts_{};
  std::array<char, 8 * words_max> bytes_{};
};

}  // namespace

document_terms index_document(std::string_view utf8, const text_analysis& analysis, std::uint32_t row,
                              memory_postings& terms, growing_words& words) {
  word_batch batch(words, row);
  const auto keep = [&batch](std::string_view word, std::uint64_t hash) { batch.add(word, hash); };
  auto document = analyze_document(utf8, keep, analysis);
  batch.flush();
  terms.prefetch(document.terms, &term_frequency::term);
  add_document(terms, row, document);
  return document;
}

}  // namespace waggle
