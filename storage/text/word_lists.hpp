#pragma once
// The words of a segment's texts as they are written, in the order of their bytes, each with the rows that have it:
// what `bee*` is looked up in. Flat bytes behind the postings, which know stems by their hashes only. The builder
// belongs to the thread that seals; the lists are immutable and may be read by any thread while their bytes live.
//
// Layout, little endian, no alignment required:
//   u64 words
//   places    u64[words + 1]  into entries; word w is [places[w], places[w+1])
//   entries   varint size · the word as word_tokens has it · a list as in postings.hpp
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "base/error.hpp"
#include "storage/text/postings.hpp"

namespace waggle {

class word_lists_builder {
 public:
  /// Rows don't descend; a word as often as its row has it.
  void add(std::uint32_t row, std::string_view word);
  /// To add many rows of one word, behind all rows before. It must get a document.
  growing_postings& list_of(std::string_view word);
  /// Empty if there was no word. The builder is empty afterwards.
  std::string finish();

 private:
  struct entry {
    growing_postings list;  // without `row`
    std::uint32_t row = 0, count = 0;
    void flush();
  };
  entry& entry_of(std::string_view word);
  struct hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view word) const { return std::hash<std::string_view>()(word); }
  };
  std::unordered_map<std::string, entry, hash, std::equal_to<>> words_;
};

class word_lists {
 public:
  using ptr = std::shared_ptr<const word_lists>;

  /// Checks everything once. Errors: corrupt_data. The bytes must outlive the lists.
  static result<ptr> open(std::string_view bytes, std::uint32_t rows);
  /// Of lists that stay on disk. `reader` outlives them; their cursors are valid only while `f` runs.
  static result<ptr> open_paged(std::string_view unread, const list_reader& reader);
  /// With the bytes of a builder, which it keeps.
  static ptr made(std::string bytes, std::uint32_t rows);
  /// Of texts without lists. They are made when a search first asks: whoever asks works at it until his work_limit, the
  /// next one goes on from there.
  using text_of_row = std::function<std::optional<std::string>(std::uint32_t row)>;
  static ptr later(std::uint32_t rows, text_of_row text);

  /// f(posting_cursor) for each word that begins so, ascending. May call work_limit::check.
  template <class F>
  void for_each(std::string_view beginning, F&& f) const {
    if (reader_) return for_each_paged(beginning, [&f](std::string_view, const posting_cursor& list) { f(list); });
    const auto& all = unread_ ? complete() : *this;
    for (auto w = all.first_from(beginning); w < all.words_ && all.word_at(w).starts_with(beginning); ++w)
      f(posting_cursor(all.list_at(w)));
  }
  /// False for those of `later`.
  bool stored() const { return !unread_; }
  /// f(word, posting_cursor) for every stored word.
  template <class F>
  void for_each_list(F&& f) const {
    if (reader_) return for_each_paged({}, f);
    for (std::uint64_t w = 0; w < words_; ++w) f(word_at(w), posting_cursor(list_at(w)));
  }
  /// Bytes of memory beside those of a file.
  std::size_t own_bytes() const;

 private:
  struct unread;
  const word_lists& complete() const;
  void for_each_paged(std::string_view beginning, const std::function<void(std::string_view, posting_cursor)>& visit) const;
  bool read(std::string_view bytes, std::uint32_t rows);
  std::uint64_t place_at(std::uint64_t word) const;
  std::string_view entry_at(std::uint64_t word) const;
  std::string_view word_at(std::uint64_t word) const;
  std::string_view list_at(std::uint64_t word) const;
  std::uint64_t first_from(std::string_view beginning) const;

  std::shared_ptr<unread> unread_;  ///< null but for `later`
  std::string own_;
  std::uint64_t words_ = 0;
  const char* places_ = nullptr;
  const char* entries_ = nullptr;
  std::uint64_t entry_bytes_ = 0;
  const list_reader* reader_ = nullptr;  ///< set: the entries are on disk
};

}  // namespace waggle
