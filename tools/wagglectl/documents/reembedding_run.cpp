#include "tools/wagglectl/documents/reembedding_run.hpp"

#include <chrono>
#include <csignal>
#include <ostream>
#include <utility>

#include "base/text_out.hpp"
#include "tools/wagglectl/documents/stall_watch.hpp"
#include "tools/wagglectl/import/import_ledger.hpp"
#include "tools/wagglectl/import/interruption.hpp"
#include "tools/wagglectl/import/target_collection.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

/// A request works for a while, and then waits for its last call of the model.
client_options with_time_for_model(client_options options) {
  options.timeout_ms += 60'000;
  return options;
}

class reembedding_progress {
 public:
  explicit reembedding_progress(console& io) : io_(io) {}

  void show(const json_value& answer) {
    const auto copied = number_of(answer["copied"]), total = number_of(answer["total"]);
    const double done = copied >= total ? 1.0 : static_cast<double>(copied) / static_cast<double>(total);
    const auto now = std::chrono::steady_clock::now();
    // An earlier run may have done a part.
    if (!first_) first_.emplace(now, done);
    auto line = progress_bar(io_, done) + std::to_string(copied) + " of " + std::to_string(total) + " done";
    if (const auto chunks = number_of(answer["chunks_to_embed"]); chunks > 0)
      line = (done < 1 ? line : "All copied") + ", " + std::to_string(chunks) + " chunks to embed";
    if (const double gained = done - first_->second; gained > 0 && done < 1)
      line += ", " + format_seconds(std::chrono::duration<double>(now - first_->first).count() * (1 - done) / gained) +
              " left";
    line_open_ = io_.err_is_terminal;
    io_.err << (line_open_ ? "\r" + line + "\x1b[K" : line + "\n") << std::flush;
  }

  void end_line() {
    if (std::exchange(line_open_, false)) io_.err << '\n';
  }

 private:
  console& io_;
  std::optional<std::pair<std::chrono::steady_clock::time_point, double>> first_;
  bool line_open_ = false;
};

class reembedding_run {
 public:
  reembedding_run(command_context& context, const std::string& collection, const std::string& provider,
                  const retry_policy& policy)
      : context_(context),
        collection_(collection),
        provider_(provider),
        ledger_(context.io, {}, {}),
        sender_({context.where, with_time_for_model(context.client)}, policy,
                [this](int ms) { return ledger_.pause(ms); }),
        stall_(policy.retries_max),
        progress_(context.io) {}

  outcome<exit_code> run() {
    if (auto agreed = check_collection(); !agreed) return agreed.error();
    if (context_.global.dry_run) {
      context_.io.out << "would embed " << change() << '\n';
      return exit_code::ok;
    }
    interruption signals([this] { ledger_.stop({exit_code::interrupted, "Interrupted"}); });
    const auto last = repeat();
    progress_.end_line();
    if (!last && signals.signal() != 0)
      return stopped({signals.signal() == SIGINT ? exit_code::interrupted : exit_code::terminated, "Interrupted"});
    if (!last) return stopped(last.error());
    context_.io.out << (context_.json() ? last->to_text() : "embedded " + change()) << '\n';
    return exit_code::ok;
  }

 private:
  std::string change() const {
    return printable(in_quotes(collection_) + " again with the provider " + in_quotes(provider_));
  }

  outcome<void> check_collection() {
    auto api = context_.api();
    const auto found = api.get("/collections/" + encode_segment(collection_));
    if (!found) return found.error();
    const auto source = text_of((*found)["vector_source"]);
    replacement_ = std::string(text_of((*found)["name"])) + "-reembedding";
    const bool may_be_own = source == "client" || source == "automatic";
    if (!may_be_own && (provider_ != no_provider || source == "none")) return {};
    const auto question = std::string(provider_ == no_provider ? "Delete" : "Replace") + " the vectors of the " +
                          shown((*found)["vector_count"]) + " points in " + printable(in_quotes(collection_)) +
                          (may_be_own ? " (the node cannot make your own again)" : "");
    return confirm(context_.io, question, context_.global.yes || context_.global.dry_run);
  }

  /// The answer is valid until the next one.
  outcome<json_value> step(const std::string& cursor) {
    http_request request;
    request.method = "POST";
    request.target = "/collections/" + encode_segment(collection_) + "/reembed";
    request.repeatable = true;
    json_writer body(request.body);
    body.begin_object().member("embedding_provider", provider_);
    if (!cursor.empty()) body.member("cursor", cursor);
    body.end_object();
    std::uint32_t retries = 0;
    const auto response = sender_.deliver(request, retries);
    if (!response) return response.error();
    if (response->status != 200) return failure_of(*response);
    const auto answer = parser_.parse(response->body);
    const auto state = answer ? text_of((*answer)["state"]) : "";
    if (state != "running" && state != "completed")
      return command_failure(exit_code::failed, "The node's answer has no known state");
    return *answer;
  }

  outcome<json_value> repeat() {
    for (std::string cursor;;) {
      auto answer = step(cursor);
      if (!answer) return answer;
      const bool is_complete = text_of((*answer)["state"]) == "completed";
      if (!is_complete || context_.io.err_is_terminal) progress_.show(*answer);
      if (is_complete) return answer;
      has_begun_ = true;
      cursor = text_of((*answer)["cursor"]);
      replacement_ = text_of((*answer)["replacement"]);
      if (const auto why = ledger_.failure()) return *why;
      if (stall_.begins(text_of((*answer)["stalled"]))) {
        progress_.end_line();
        context_.io.err << "waiting for the model: " << printable(stall_.reason()) << '\n';
      }
      if (stall_.has_lasted()) return command_failure(exit_code::failed, stall_.reason());
    }
  }

  /// Whether the node has, or may have, a replacement that this command would go on with.
  bool has_replacement(exit_code code) const {
    if (has_begun_ || code == exit_code::unreachable) return true;
    if (code == exit_code::conflict || code == exit_code::auth) return false;
    auto api = context_.api();
    const auto found = api.get("/collections/" + encode_segment(replacement_));
    return found ? text_of((*found)["embedding_provider"]) == provider_ : found.error().code != exit_code::not_found;
  }

  command_failure stopped(command_failure why) const {
    if (!has_replacement(why.code)) return why;
    why.remedy.append(why.remedy.empty() ? "" : "; ").append("the same command continues where it stopped, and ");
    why.remedy.append("`wagglectl collections delete ").append(replacement_).append("` cancels");
    return why;
  }

  command_context& context_;
  const std::string &collection_, &provider_;
  import_ledger ledger_;  ///< only for its pauses, which a signal ends
  batch_sender sender_;
  stall_watch stall_;
  reembedding_progress progress_;
  json_parser parser_;
  std::string replacement_;
  bool has_begun_ = false;
};

}  // namespace

outcome<exit_code> run_reembedding(command_context& context, const std::string& collection, const std::string& provider,
                                   const retry_policy& policy) {
  return reembedding_run(context, collection, provider, policy).run();
}

}  // namespace waggle::ctl
