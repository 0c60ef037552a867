#pragma once
// How a model is told whether a text is a query or a document (ADR 0114). Pure values; any thread.
#include <cstddef>
#include <cstdint>
#include <string>

namespace waggle {

enum class embedding_role : std::uint8_t { none, query, document };

/// What one call to a provider adds to its texts.
struct embedding_use {
  std::string prefix;
  embedding_role members = embedding_role::none;  ///< which of the provider's `query_body` and `document_body` is sent
  bool untruncated = false;                       ///< also sends its `no_truncation_body`
};

/// A collection keeps those that its provider had when it was created.
struct embedding_roles {
  static constexpr std::size_t prefix_bytes_max = 1024;

  std::string query_prefix, document_prefix;
  /// The members themselves always come from the provider, because a tenant can upload a collection's notes.
  bool has_members = false;

  embedding_use of(embedding_role role) const {
    return {role == embedding_role::query ? query_prefix : document_prefix, has_members ? role : embedding_role::none};
  }
  bool operator==(const embedding_roles&) const = default;
};

}  // namespace waggle
