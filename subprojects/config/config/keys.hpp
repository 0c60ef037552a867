#pragma once
// Every key of the contract (config.md §2) in one declarative table: the only place that knows a key's type, default,
// range, unit, aliases and environment names. Constant; any thread.
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "config/types.hpp"

namespace waggle {

struct key_spec {
  std::string_view path;
  value_kind kind = value_kind::text;
  std::string_view fallback;   ///< default as text; lists "a,b"; with `nullable` and empty: no value
  std::string_view unit = {};  ///< of size ("MiB") and duration ("s"): what a bare number means
  std::int64_t min = 0;
  std::int64_t max = std::numeric_limits<std::int64_t>::max();
  std::string_view choices = {};  ///< "a|b"
  std::string_view alias = {};    ///< a second path of the same key (seed 001 names)
  std::string_view env = {};      ///< more environment names, separated by spaces
  bool reload = false;    ///< SIGHUP applies a change
  bool nullable = false;  ///< null is a value: off, unlimited, or derived
  /// Smallest number of bytes of a secret (of each, in a list).
  int secret_bytes_min = 1;
  bool unlimited = false;  ///< a number may also be the word `unlimited`
};

/// In the order of the contract.
std::span<const key_spec> config_keys();
/// The keys that each entry of a map has (map_keys.hpp).
std::span<const key_spec> config_map_keys();
/// By path or alias, also in a map's entry; nullptr when unknown.
const key_spec* find_config_key(std::string_view path);
/// True when the value is a file or a directory. The name of the key tells.
bool holds_path(const key_spec& key);
/// True when some key lies below `path`.
bool is_config_section(std::string_view path);
/// The secret whose "<path>_file" this is; nullptr otherwise.
const key_spec* find_secret_of_file(std::string_view path);
/// The known path nearest to `path` by edit distance, or a key with the same last part; "" when nothing is near.
std::string nearest_config_path(std::string_view path);
/// What to do about a `path` that is no key. `as_variable`: the suggestion is also spelled as a variable.
std::string unknown_key_message(std::string_view path, bool as_variable = false);
/// The variable that sets `path`: "hub.retries" → "WAGGLE_HUB__RETRIES".
std::string environment_name(std::string_view path);
/// Keys of Vectorizer 3.5 that have no meaning here and protect nothing: warnings under compat.vectorizer_config.
bool is_vectorizer_only(std::string_view path);

}  // namespace waggle
