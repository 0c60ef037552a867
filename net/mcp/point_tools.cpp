// The full set's tools that read and write points.
#include <array>

#include "actors/operations/point_reads.hpp"
#include "net/http/error_body.hpp"
#include "net/mcp/tool_run.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/point_writes.hpp"
#include "net/rest/shapes.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::mcp {
namespace {

using rest::write_form;

/// How a batch tool names things. Without an `operation`, it shows only a count.
struct batch_wording {
  std::string_view operation, done, id = "id";
};

void write_batch_items(result_writer& out, const ops::write_result& batch, std::string_view id_member) {
  auto& w = out.json().key("results").begin_array();
  for (std::size_t i = 0; i < batch.items.size() && out.has_room(); ++i) {
    const auto& item = batch.items[i];
    w.begin_object().member("index", i);
    if (!item.id.empty()) w.member(id_member, item.id);
    if (!item.point_ids.empty()) w.member("vector_ids", item.point_ids);
    w.member("status", item.code == ec::ok ? "ok" : "error");
    if (item.code != ec::ok) w.member("error", item.error).member("error_type", error_type_of(item.code));
    w.end_object();
  }
  w.end_array();
}

std::string batch_report(tool_run& run, const ops::write_result& batch, const batch_wording& words, std::int64_t ms) {
  std::vector<std::string_view> errors;
  for (const auto& item : batch.items) {
    run.c.scope.saw_batch_item(item.code);
    if (item.code != ec::ok) errors.emplace_back(item.error);
  }
  const auto count = batch.items.size();
  const auto failed = errors.size();
  if (failed > 0 && failed == count) run.nothing_done = batch_failure(batch.items.front().error, failed);
  result_writer out;
  auto& w = out.json();
  if (words.operation.empty()) {
    w.member("status", words.done).member("collection", run.collection).member("count", count - failed);
    return out.take();
  }
  w.member("collection", run.collection).member("success", failed == 0).member("operation", words.operation);
  w.member("count", count).member(words.done, batch.done).member("failed", failed).member("total_operations", count);
  w.member("successful_operations", count - failed).member("failed_operations", failed);
  w.member("duration_ms", ms).member("errors", errors);
  rest::write_created(w, batch);
  write_batch_items(out, batch, words.id);
  return out.take();
}

tool_reply batch_tool(tool_run& run, write_form form, batch_wording words) {
  const rest::stopwatch watch;
  const auto done = co_await rest::write_points(run.c, form, run.collection, run.arguments);
  if (!done) co_return done.error();
  co_return batch_report(run, *done, words, watch.ms());
}

tool_reply insert_texts_tool(tool_run& run) {
  return batch_tool(run, write_form::texts_or_strings, {"insert", "inserted", "client_id"});
}
tool_reply insert_vectors_tool(tool_run& run) { return batch_tool(run, write_form::vectors, {"insert", "inserted"}); }
tool_reply batch_update_tool(tool_run& run) { return batch_tool(run, write_form::updates, {"update", "updated"}); }
tool_reply batch_delete_tool(tool_run& run) { return batch_tool(run, write_form::deletions, {"delete", "deleted"}); }
tool_reply delete_vector_tool(tool_run& run) { return batch_tool(run, write_form::deletions, {"", "deleted"}); }

tool_reply insert_text_tool(tool_run& run) {
  const auto done = co_await rest::write_points(run.c, write_form::text, run.collection, run.arguments);
  if (!done) co_return done.error();
  const auto& ids = done->items.front().point_ids;
  result_writer out;
  auto& w = out.json().member("status", "inserted");
  if (!ids.empty()) w.member("vector_id", ids.front());
  w.member("vector_ids", ids).member("collection", run.collection).member("encrypted", false);
  rest::write_created(w, *done);
  co_return out.take();
}

tool_reply update_vector_tool(tool_run& run) {
  const auto id = rest::read_point_id(run.arguments);
  if (!id) co_return id.error();
  const auto done = co_await rest::write_points(run.c, write_form::update, run.collection, run.arguments);
  if (!done) co_return done.error();
  const auto reader = co_await run.c.db.open(run.c.scope, run.collection, false);
  if (!reader) co_return reader.error();
  result_writer out;
  out.json().member("status", "updated").member("vector_id", *id).member("collection", (*reader)->record().config.name);
  co_return out.take();
}

std::string point_report(const ops::stored_point& found, rest::json_members arguments) {
  const auto& data = found.record.data;
  const auto& config = found.collection->record().config;
  result_writer out;
  auto& w = out.json().member("id", data.id.str());
  if (rest::decoder(arguments).boolean({"include_vectors"}, true)) {
    w.member("data", std::span<const float>(data.vector));
    rest::write_named_vectors(w, point_vectors(data), &config.vectors);
  }
  w.member_raw("payload", payload_text(data.payload)).member("collection", config.name);
  return out.take();
}

tool_reply get_vector_tool(tool_run& run) {
  const auto id = rest::read_point_id(run.arguments);
  if (!id) co_return id.error();
  const auto found = co_await ops::get_point(run.c, run.collection, *id);
  if (!found) co_return found.error();
  co_return point_report(*found, run.arguments);
}

constexpr auto point_runners = std::to_array<tool_runner>({
    {"insert_text", insert_text_tool},
    {"batch_insert_texts", insert_texts_tool},
    {"insert_vectors", insert_vectors_tool},
    {"update_vector", update_vector_tool},
    {"batch_update", batch_update_tool},
    {"batch_delete", batch_delete_tool},
    {"delete_vector", delete_vector_tool},
    {"get_vector", get_vector_tool},
});

}  // namespace

std::span<const tool_runner> point_tools() { return point_runners; }

}  // namespace waggle::mcp
