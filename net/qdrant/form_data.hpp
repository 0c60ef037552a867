#pragma once
// Reads a multipart/form-data body (RFC 7578) that carries one file. Pure; any thread.
#include <string_view>

#include "base/error.hpp"

namespace waggle::qdrant {

/// The content of the part `name`, as a view of `body`. VALIDATION_ERROR if the form is malformed or has any other
/// part.
result<std::string_view> only_form_part(std::string_view content_type, std::string_view body, std::string_view name);

}  // namespace waggle::qdrant
