#pragma once
// The routes for documents and their backlog (ADR 0113).
#include "net/rest/routes.hpp"

namespace waggle {
class embedding_jobs;
}

namespace waggle::rest {

struct document_services {
  embedding_jobs& embedding;
};
using document_context = context_with<document_services>;
extern const route_group<document_context> document_routes;

}  // namespace waggle::rest
