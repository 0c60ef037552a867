#pragma once
// The words of texts in memory as they are written: what `bee*` is looked up in until the rows are sealed (word_lists).
// One writer adds; any thread reads the rows that it was told of, without a lock. Nothing is taken back.
#include <cstddef>
#include <cstdint>
#include <deque>
#include <span>
#include <string>
#include <string_view>

#include "storage/text/growing_lists.hpp"

namespace waggle {

class growing_words {
 public:
  /// Writer only. Rows don't descend; a word as often as its row has it. `hash`: its hash_term.
  void add(std::uint32_t row, std::string_view word, std::uint64_t hash) {
    const auto known = uses_.keys();
    ++uses_.of(hash, row);
    if (uses_.keys() == known) return;
    const auto& text = texts_.emplace_back(word);
    texts_bytes_ += sizeof text + (text.capacity() > std::string().capacity() ? text.capacity() + 1 : 0);
    words_.add(group_of(word), row, {&text, hash});
  }

  /// f(row, count) for each word that begins so and each row below `rows` that has it, in no order.
  template <class F>
  void for_each(std::string_view beginning, std::uint32_t rows, F&& f) const {
    const auto look = [&](std::uint32_t, const word& w) {
      if (std::string_view(*w.text).starts_with(beginning)) uses_.for_each(w.hash, rows, f);
    };
    words_.for_each(group_of(beginning), rows, look);
  }

  /// Once the writer has stopped: f(word, its rows and counts in ascending order) for every word.
  template <class F>
  void for_each_list(F&& f) const {
    std::vector<growing_lists<std::uint32_t>::entry> list;
    words_.for_each_list([&](std::uint64_t, const auto& group) {
      for (const auto& one : group) {
        uses_.read(one.item.hash, list);
        f(std::string_view(*one.item.text), list);
      }
    });
  }

  /// Writer only, before it adds the words with these hashes.
  void prefetch(std::span<const std::uint64_t> hashes) const { uses_.prefetch(hashes); }
  /// Writer only.
  std::size_t bytes() const { return uses_.bytes() + words_.bytes() + texts_bytes_; }

 private:
  struct word {
    const std::string* text = nullptr;
    std::uint64_t hash = 0;
  };
  static std::uint64_t group_of(std::string_view text) { return static_cast<unsigned char>(text.front()); }

  growing_lists<std::uint32_t> uses_;  // by hash: how often the row has it
  growing_lists<word> words_;          // by first byte
  std::deque<std::string> texts_;      // they don't move
  std::size_t texts_bytes_ = 0;
};

}  // namespace waggle
