#pragma once
// Keeps what is made from a point's text in step with its payload: a `content` that an import has joined from the text
// fields, and the model's vector of the content. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "storage/apply/fwd.hpp"

namespace waggle::ops {

/// The text fields of `edited`, joined as those of `stored` are in its content. None unless they are.
std::optional<std::string> rejoined_content(const collection_record& collection, std::string_view stored,
                                            std::string_view edited);
/// `payload` with `text` as a content that is marked as joined.
result<std::string> with_joined_content(std::string_view payload, std::string_view text, std::size_t payload_bytes_max);

/// For the writes that change only payloads: VALIDATION_ERROR if the point would keep a content or a vector of its
/// former text.
result<void> check_text_kept(const collection_record& collection, std::string_view id, std::string_view stored,
                             std::string_view edited);

}  // namespace waggle::ops
