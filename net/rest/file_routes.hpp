#pragma once
// The routes that put a file as a document (ADR 0115).
#include "net/rest/document_routes.hpp"

namespace waggle {
class file_extractor;
}

namespace waggle::rest {

struct file_services {
  embedding_jobs& embedding;
  file_extractor& extractor;
  std::size_t body_bytes_max;
};
using file_context = context_with<file_services>;
extern const route_group<file_context> file_routes;

}  // namespace waggle::rest
