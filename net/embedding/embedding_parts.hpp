#pragma once
// The texts of one batch on their way to a model. With `embedding_use::untruncated`, one that exceeds its window is
// embedded in parts, and gets the mean of their vectors. Pure; one thread at a time.
#include <span>
#include <string>
#include <vector>

#include "net/embedding/embeddings.hpp"

namespace waggle {

class embedding_parts {
 public:
  /// The provider outlives it, and so do the texts until it `is_done`.
  embedding_parts(const embedding_provider& provider, std::span<const std::string> texts, const embedding_use& use);

  /// Whether a refusal of this call leaves something smaller to try.
  static bool can_divide(std::span<const std::string> sent, const embedding_use& use);

  bool is_done() const { return open_.empty(); }
  std::vector<std::string> next_call() const;
  void accept(std::string answer);
  /// After a refusal of the next call, if it `can_divide`.
  void divide();
  /// One vector for each text.
  result<embedder::vectors> decode() const;

 private:
  struct part {
    std::size_t owner = 0;  ///< the place of its text
    std::string_view text;
  };
  using call = std::vector<part>;
  struct answered_call {
    std::vector<std::pair<std::size_t, std::size_t>> parts;  ///< their owners and bytes
    std::string answer;
  };

  /// They come before the calls that are open.
  void add_calls(const call& parts);

  const embedding_provider* provider_;
  std::size_t texts_;
  std::vector<call> open_;  ///< the next one is the last
  std::vector<answered_call> answered_;
};

}  // namespace waggle
