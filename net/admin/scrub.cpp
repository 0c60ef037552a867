// An operator's scrub of the node that is asked, or of another member.
#include "actors/tenancy/scrubber.hpp"
#include "net/admin/handlers.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
answer scrub_response(scrub_context& c, bool begin) {
  std::uint64_t member = 0;
  if (const auto named = c.http().parameter("node")) {
    for (const auto& line : lines_of(c.node))
      if (std::to_string(line.who.id) == *named) member = line.who.id;
    if (member == 0) co_return failure(ec::node_not_found);
  }
  auto status = co_await c.scrubs.ask_member(member, begin);
  if (!status) co_return status.error();
  co_return json_response(std::move(*status));
}
}  // namespace

answer start_scrub(scrub_context& c) { return scrub_response(c, true); }

answer scrub_status(scrub_context& c) { return scrub_response(c, false); }

}  // namespace waggle::rest
