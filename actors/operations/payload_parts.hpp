#pragma once
// Parts of payloads: which of them an answer shows, and changes that are smaller than a payload. Payloads are stored texts
// (storage/payload). Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/json/decoder.hpp"
#include "storage/payload/path.hpp"

namespace waggle::ops {

/// What `with_payload` asks for.
struct payload_selection {
  bool whole = false;
  std::optional<std::vector<payload_path>> only;  ///< these keys
  std::vector<payload_path> without;              ///< all but these
  bool is_unchanged() const { return whole && !only && without.empty(); }
  bool any() const { return whole || only || !without.empty(); }
};
constexpr std::size_t listed_keys_max = 256;  ///< each is looked for in every member of every payload
/// An array of keys; `field` names it in errors.
result<std::vector<payload_path>> read_keys(const json_value& list, std::string_view field);

/// The JSON object to show; "{}" for a point without payload.
std::string select_payload(std::string_view payload, const payload_selection& selection);
/// The payload without what the keys lead to. A key that ends in an index deletes nothing, as in Qdrant: a retry would delete the next element.
result<std::string> erase_keys(std::string_view payload, const std::vector<payload_path>& keys);
/// `object` merged into the payload, or into the object that the key leads to; objects on the way are made.
result<std::string> set_payload(std::string_view payload, const std::optional<payload_path>& key, const json_value& object,
                                std::size_t bytes_max);

}  // namespace waggle::ops
