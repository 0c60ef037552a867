#pragma once
// The routes that move snapshots as files, and what they share with the other snapshot routes. On the handler's
// executor.
#include "net/rest/routes.hpp"

namespace waggle {
class snapshot_files;
}

namespace waggle::qdrant {

struct snapshot_file_services {
  snapshot_files* files;  ///< null without backup.enabled
};
using snapshot_file_context = rest::context_with<snapshot_file_services>;
extern const rest::route_group<snapshot_file_context> snapshot_file_routes;

rest::answer download_snapshot(snapshot_file_context& c);
rest::answer upload_snapshot(snapshot_file_context& c);

/// `take_options`, and a check of `wait`.
result<void> take_snapshot_options(rest::handler_context& c, const json_value& body = {});
result<void> check_snapshot_priority(std::optional<std::string_view> priority);
/// The envelope of `result`, with 202 for `wait=false`. The work is done in either case.
http_response snapshot_work_done(const http_request& request, std::string_view result);

}  // namespace waggle::qdrant
