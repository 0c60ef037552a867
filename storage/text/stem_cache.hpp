#pragma once
// Recent stems, because Snowball costs many times as much as the rest of a word's analysis. One for each thread.
// Entries hold the word itself and not its hash, so no text can change the stems of another.
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

#include "storage/stable_hash.hpp"

namespace waggle {

class stem_cache {
 public:
  /// What `stemmer(word)` returns. Valid while `word` is, and until the next call.
  template <class Stemmer>
  std::string_view stem(std::string_view word, Stemmer stemmer) {
    if (word.empty() || word.size() > word_bytes_max) return stemmer(word);
    const entry wanted = entry_of(word);
    auto& ways = sets_[finish_hash(wanted.head + 31 * wanted.tail) % set_count].ways;
    for (std::size_t i = 0; i < ways.size(); ++i) {
      const entry found = ways[i];
      if (found.head != wanted.head || (found.tail & key_mask) != wanted.tail) continue;
      if (i != 0) std::swap(ways[i - 1], ways[i]);
      return spell(word, found.tail >> kept_shift & 15, static_cast<char>(found.tail >> letter_shift));
    }
    const std::string_view made = stemmer(word);
    const auto kept = static_cast<std::uint64_t>(std::ranges::mismatch(word, made).in1 - word.begin());
    const std::uint64_t letter = kept < made.size() ? static_cast<unsigned char>(made[kept]) : 0;
    if (made.size() == kept + (letter != 0 ? 1 : 0)) {
      std::copy_backward(ways.begin(), ways.end() - 1, ways.end());
      ways.front() = {wanted.head, wanted.tail | kept << kept_shift | letter << letter_shift};
    }
    return made;
  }

 private:
  /// Nearly every stem is a prefix of its word and at most one more letter. From the lowest bit: 14 bytes of the word,
  /// four bits each for its size and the prefix's, and the letter or 0.
  struct entry {
    std::uint64_t head = 0, tail = 0;
  };
  struct alignas(64) set {
    std::array<entry, 4> ways;
  };
  static constexpr std::size_t word_bytes_max = 14, set_count = 8192;
  static constexpr int size_shift = 48, kept_shift = 52, letter_shift = 56;
  static constexpr std::uint64_t key_mask = (std::uint64_t{1} << kept_shift) - 1;

  static entry entry_of(std::string_view word) {
    entry made{0, std::uint64_t{word.size()} << size_shift};
    const auto byte = [word](std::size_t i) { return std::uint64_t{static_cast<unsigned char>(word[i])} << i % 8 * 8; };
    for (std::size_t i = 0; i < std::min<std::size_t>(word.size(), 8); ++i) made.head |= byte(i);
    for (std::size_t i = 8; i < word.size(); ++i) made.tail |= byte(i);
    return made;
  }

  std::string_view spell(std::string_view word, std::size_t kept, char letter) {
    if (letter == 0) return word.substr(0, kept);
    std::memmove(spelled_.data(), word.data(), kept);
    spelled_[kept] = letter;
    return {spelled_.data(), kept + 1};
  }

  std::vector<set> sets_ = std::vector<set>(set_count);
  std::array<char, 16> spelled_{};
};

}  // namespace waggle
