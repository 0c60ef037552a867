// The door to libstemmer (Snowball).
#include <libstemmer.h>

#include <cstdio>
#include <cstdlib>
#include <memory>

#include "storage/text/analyzer.hpp"
#include "storage/text/stem_cache.hpp"

namespace waggle {
namespace {

constexpr std::size_t stemmed_bytes_max = 64;  // longer than any English word: base64, hashes, paths

struct delete_stemmer {
  void operator()(sb_stemmer* s) const { sb_stemmer_delete(s); }
};
using stemmer_ptr = std::unique_ptr<sb_stemmer, delete_stemmer>;

stemmer_ptr make_stemmer() {
  stemmer_ptr stemmer(sb_stemmer_new("english", "UTF_8"));
  if (!stemmer) {
    std::fputs("waggle: libstemmer has no English stemmer\n", stderr);
    std::abort();
  }
  return stemmer;
}

std::string_view run_snowball(std::string_view word) {
  thread_local const stemmer_ptr stemmer = make_stemmer();
  const auto* stem =
      sb_stemmer_stem(stemmer.get(), reinterpret_cast<const sb_symbol*>(word.data()), static_cast<int>(word.size()));
  const int length = sb_stemmer_length(stemmer.get());
  // Null means out of memory; an empty stem (of a lone apostrophe) would be a term of every such word.
  if (!stem || length <= 0) return word;
  return {reinterpret_cast<const char*>(stem), static_cast<std::size_t>(length)};
}

}  // namespace

std::string_view stem_english(std::string_view word) {
  if (word.size() > stemmed_bytes_max) return word;
  thread_local stem_cache cache;
  return cache.stem(word, run_snowball);
}

}  // namespace waggle
