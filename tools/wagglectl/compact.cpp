// `wagglectl compact`: starts a compaction of the node's store and waits for it.
#include <chrono>
#include <ostream>
#include <thread>

#include "base/text_out.hpp"
#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {

outcome<exit_code> run_compact(command_context& context) {
  if (context.global.dry_run) {
    context.io.out << "would compact the node's store\n";
    return exit_code::ok;
  }
  auto api = context.api();
  const auto begun = api.post("/cluster/compaction", "{}");
  if (!begun) return begun.error();
  const auto earlier = number_of((*begun)["finished"]);
  for (;;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
    const auto polled = api.get("/cluster/compaction");
    if (!polled) return polled.error();
    const auto report = *polled;
    if (number_of(report["finished"]) <= earlier) {
      if (report["running"].as_bool()) continue;
      return command_failure(exit_code::failed, "The node restarted, or another node answered",
                             "Run it again, with one node's --endpoint");
    }
    if (report["error"].is_string()) return command_failure(exit_code::failed, shown(report["error"]));
    if (context.json())
      context.io.out << report.to_text() << '\n';
    else
      context.io.out << "Compacted the store from " << format_bytes(number_of(report["bytes_before"])) << " to "
                     << format_bytes(number_of(report["bytes_after"])) << '\n';
    return exit_code::ok;
  }
}

}  // namespace waggle::ctl
