#pragma once
// The payload indexes that clients have declared for a collection: keys whose values a segment collects before it is searched. Pure; any thread.
#include <string>
#include <string_view>
#include <vector>

#include "storage/payload/tokenizer.hpp"

namespace waggle {

struct declared_index {
  std::string key;            ///< a `payload_path`
  tokenizer words = nullptr;  ///< of a text or uuid index: it has the words of the key's strings, and not those
  bool operator==(const declared_index&) const = default;
};

}  // namespace waggle
