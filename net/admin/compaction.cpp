// An operator's compaction of the store of the node that is asked.
#include "actors/tenancy/disk_reclaimer.hpp"
#include "base/text_out.hpp"
#include "net/admin/handlers.hpp"

namespace waggle::rest {
namespace {
http_response compaction_response(const disk_reclaimer::report& report) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("running", report.running).member("finished", report.finished);
  w.member("bytes_before", report.bytes_before).member("bytes_after", report.bytes_after).key("error");
  if (report.error.empty())
    w.null();
  else
    w.value(report.error);
  w.end_object();
  return json_response(std::move(out));
}
}  // namespace

answer start_compaction(store_context& c) { co_return compaction_response(c.reclaimer.compact_all()); }

answer compaction_status(store_context& c) { co_return compaction_response(c.reclaimer.status()); }

}  // namespace waggle::rest
