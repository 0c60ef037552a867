#pragma once
// The routes that move snapshots as files, and what they share with the other snapshot routes. On the handler's
// executor.
#include "net/rest/routes.hpp"

namespace waggle {
class snapshot_files;
struct snapshot_record;
}  // namespace waggle

namespace waggle::qdrant {

class snapshot_checksums;
std::shared_ptr<snapshot_checksums> make_snapshot_checksums();

struct snapshot_file_services {
  snapshot_files* files;  ///< null without backup.enabled
  std::shared_ptr<snapshot_checksums> checksums = make_snapshot_checksums();
};
using snapshot_file_context = rest::context_with<snapshot_file_services>;
extern const rest::route_group<snapshot_file_context> snapshot_file_routes;

rest::answer list_snapshots(snapshot_file_context& c);
rest::answer create_snapshot(snapshot_file_context& c);
rest::answer recover_snapshot(snapshot_file_context& c);
rest::answer download_snapshot(snapshot_file_context& c);
rest::answer upload_snapshot(snapshot_file_context& c);

/// Of the files of these snapshots of the path's collection. It reads at most `bytes_max` stored bytes, within half of
/// the time that is left; a checksum that is not known by then is "".
boost::asio::awaitable<std::vector<std::string>> checksums_of(snapshot_file_context& c,
                                                              std::span<const snapshot_record> snapshots,
                                                              std::uint64_t bytes_max);
/// In lower case.
result<std::string> read_checksum(std::string_view given);

/// `take_options`, and a check of `wait`.
result<void> take_snapshot_options(rest::handler_context& c, const json_value& body = {});
result<void> check_snapshot_priority(std::optional<std::string_view> priority);
/// The envelope of `result`, with 202 for `wait=false`. The work is done in either case.
http_response snapshot_work_done(const http_request& request, std::string_view result);

}  // namespace waggle::qdrant
