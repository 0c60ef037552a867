#include "tools/wagglectl/graph/graph_writer.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <ostream>
#include <utility>

#include "base/checksum.hpp"
#include "base/hex.hpp"
#include "base/text_out.hpp"
#include "base/uuid.hpp"
#include "tools/wagglectl/import/import_state.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
constexpr std::uint64_t graph_state_version = 1;
/// Another writer may add as many entities as a small batch has, but hardly exactly as many as a large one.
constexpr std::uint64_t telling_batch_records = 100;

command_failure records_changed() {
  return {exit_code::conflict, "The records differ from those that the interrupted import has sent",
          "give the same files and options, or begin again with --restart"};
}

/// Whether the response shows that the batch is not in the graph. A 401 says nothing of an earlier attempt.
bool is_refusal(const http_response& response, bool first_attempt) {
  if (response.status < 400 || response.status > 499) return false;
  return first_attempt || response.status == 400 || response.status == 409 ||
         error_code_of(response) == "QUOTA_EXCEEDED";
}
}  // namespace

std::string graph_import_state::to_json() const {
  std::string text;
  json_writer w(text);
  w.begin_object().member("version", graph_state_version).member("run_id", run_id).member("nodes", done.nodes);
  w.member("relationships", done.relationships).member("digest", done_digest).member("pending", pending);
  w.member("pending_digest", pending_digest).member("count_before", count_before).end_object();
  return text + '\n';
}

outcome<std::optional<graph_import_state>> graph_import_state::load(const std::string& path) {
  if (std::error_code error; !std::filesystem::exists(path, error) && !error)
    return std::optional<graph_import_state>();
  std::ifstream in(path, std::ios::binary);
  json_parser parser;
  const auto parsed = parser.parse(std::string(std::istreambuf_iterator<char>(in), {}));
  const auto root = parsed ? *parsed : json_value();
  graph_import_state state;
  state.run_id = text_of(root["run_id"]);
  state.done_digest = text_of(root["digest"]);
  state.pending_digest = text_of(root["pending_digest"]);
  if (number_of(root["version"]) == graph_state_version && !state.run_id.empty() &&
      root["nodes"].get_uint64(state.done.nodes) && root["relationships"].get_uint64(state.done.relationships) &&
      root["pending"].get_uint64(state.pending) && root["count_before"].get_uint64(state.count_before))
    return std::optional(state);
  return command_failure(exit_code::failed, "Cannot read the state file " + path, "begin again with --restart");
}

graph_writer::graph_writer(console& io, graph_client& graph, std::string state_file, graph_import_state state,
                           std::uint32_t batch_records, std::uint64_t total)
    : io_(io),
      graph_(graph),
      state_file_(std::move(state_file)),
      state_(std::move(state)),
      batch_records_(batch_records),
      total_(total) {}

outcome<void> graph_writer::begin(graph_batch batch) {
  if (auto sent = flush(); !sent) return sent;
  batch_ = std::move(batch);
  return {};
}

outcome<void> graph_writer::add(const graph_record& record) {
  const auto item = ingest_item(record);
  const auto digest = sha256(digest_ + batch_->conversions() + item);
  digest_.assign(digest.begin(), digest.end());
  if (++seen_ <= state_.done.total()) {
    if (seen_ == state_.done.total() && to_hex(digest_) != state_.done_digest) return records_changed();
    return {};
  }
  batch_->add(item, record.place);
  // A pending request is rebuilt as it was, whatever --batch says now.
  const bool full = batch_->places().size() >= (state_.pending > 0 ? state_.pending : batch_records_);
  return full || batch_->bytes() >= batch_body_bytes_max ? flush() : outcome<void>();
}

outcome<void> graph_writer::finish() {
  if (auto sent = flush(); !sent) return sent;
  if (seen_ < state_.done.total() + state_.pending) return records_changed();
  return {};
}

outcome<std::uint64_t> graph_writer::count_in_graph() {
  auto size = graph_.size();
  if (!size) return size.error();
  return size->counts.of(batch_->kind());
}

/// /ingest creates the constraint on `_id` when it needs it, and Cypher does not.
outcome<void> graph_writer::ensure_id_constraint() {
  if (has_id_constraint_ || batch_->conversions().empty()) return {};
  std::uint32_t retries = 0;
  const auto response = graph_.write("/ingest", R"({"nodes":[]})", new_uuid_v4(), retries);
  if (!response) return response.error();
  if (response->status != 200) return failure_of(*response);
  has_id_constraint_ = true;
  return {};
}

outcome<void> graph_writer::flush() {
  if (!batch_ || batch_->places().empty()) return {};
  if (auto ready = ensure_id_constraint(); !ready) return ready;
  const auto count = count_in_graph();
  if (!count) return count.error();
  if (state_.pending > 0) {
    if (to_hex(digest_) != state_.pending_digest) return records_changed();
    if (auto sent = resend(*count); !sent) return sent;
  } else {
    auto next = state_;
    next.pending = batch_->places().size();
    next.pending_digest = to_hex(digest_);
    next.count_before = *count;
    if (const auto saved = save_state_text(state_file_, next.to_json()); !saved)
      return command_failure(exit_code::failed, saved.error().message);
    state_ = std::move(next);
    if (auto sent = send(false); !sent) return sent;
  }
  state_.done.of(batch_->kind()) += std::exchange(state_.pending, 0);
  state_.done_digest = state_.pending_digest;
  batch_->clear();
  show_progress();
  return {};
}

/// The node remembers request ids only for a while, so the graph's count is consulted as well.
outcome<void> graph_writer::resend(std::uint64_t count) {
  if (state_.pending >= telling_batch_records && count == state_.count_before + state_.pending) return {};
  if (auto sent = send(true); !sent) return sent;
  if (count == state_.count_before) return {};
  if (const auto after = count_in_graph(); !after || *after != count)
    warnings_.push_back(batch_->blamed_by("") +
                        ": the graph has changed since these records were first sent; if the node had written them "
                        "and has forgotten the request, they are now in the graph twice");
  return {};
}

outcome<void> graph_writer::send(bool was_pending) {
  const auto body = batch_->body();
  std::uint32_t retries = 0;
  const auto response =
      graph_.write(batch_->target(), body, derive_request_id(state_.run_id, state_.done.total(), body), retries);
  ++requests_;
  retries_ += retries;
  if (!response) return response.error();
  if (response->status == 200) {
    if (batch_->confirmed_by(response->body)) return {};
    return command_failure(exit_code::failed, "The response does not account for " + batch_->blamed_by(""));
  }
  if (is_refusal(*response, retries == 0 && !was_pending)) {
    state_.pending = 0;
    // The node may remember the refusal under the request's id.
    state_.run_id = new_uuid_v4();
  }
  auto failed = failure_of(*response);
  failed.message = batch_->blamed_by(response->body) + ": " + failed.message;
  return failed;
}

void graph_writer::show_progress() {
  constexpr auto log_interval = std::chrono::seconds(10);
  const auto now = std::chrono::steady_clock::now();
  if (!io_.err_is_terminal && now - progress_shown_ < log_interval) return;
  progress_shown_ = now;
  line_open_ = io_.err_is_terminal;
  io_.err << (line_open_ ? "\r" : "") << state_.done.total() * 100 / std::max(total_, state_.done.total()) << "%  "
          << state_.done.text() << (line_open_ ? "\x1b[K" : "\n") << std::flush;
}

void graph_writer::close(bool finished) {
  if (line_open_) io_.err << "\r\x1b[K";
  std::error_code ignored;
  if (finished || state_.done.total() + state_.pending == 0)
    std::filesystem::remove(state_file_, ignored);
  else
    // If this fails, the file still names the last request as pending, which is safe.
    static_cast<void>(save_state_text(state_file_, state_.to_json()));
}

}  // namespace waggle::ctl
