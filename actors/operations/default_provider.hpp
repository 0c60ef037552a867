#pragma once
// The embedding provider of a collection whose request names none (ADR 0117).
#include <optional>
#include <string>

#include "actors/operations/context.hpp"

namespace waggle::ops {

/// `collections.defaults.embedding_provider`, else the first model by name, else `none`. A client that brings vectors
/// of `own_dimension` gets only a configured provider of that dimension, because they may come from any model.
std::string default_provider(const context& c, std::optional<std::size_t> own_dimension = std::nullopt);

}  // namespace waggle::ops
