#pragma once
// The routes by which an operator sees the archive, restores a cluster from it, or takes it over.
#include "net/rest/routes.hpp"

namespace waggle {
class archive_service;
}  // namespace waggle

namespace waggle::rest {

struct archive_route_services {
  archive_service& archive;
};
using archive_route_context = context_with<archive_route_services>;
extern const route_group<archive_route_context> archive_routes;

}  // namespace waggle::rest
