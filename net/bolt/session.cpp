#include "net/bolt/session.hpp"

#include <algorithm>
#include <utility>

#include "base/text_out.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::bolt {
namespace {

constexpr std::string_view default_database = "neo4j";
/// Every read sees all acknowledged writes, so a bookmark has nothing to say.
constexpr std::string_view bookmark = "waggle:1";
constexpr std::int64_t routing_ttl_seconds = 300;
constexpr int commit_attempts_max = 2;

refusal invalid(std::string message) { return {status::invalid_request, "BAD_REQUEST", std::move(message)}; }

refusal malformed_message(const malformed& why) {
  return {status::invalid_format, "PARSE_ERROR", std::string("The message is malformed: ") + why.what()};
}

refusal too_large(std::string_view what, std::size_t bytes_max) {
  return {status::invalid_request, "PAYLOAD_TOO_LARGE",
          std::string(what) + " is larger than " + format_bytes(bytes_max)};
}

refusal overdue() { return {status::timed_out, "DEADLINE_EXCEEDED", "The transaction has exceeded its timeout"}; }

std::optional<refusal> check(const transaction_options& options) {
  if (options.impersonates)
    return refusal{status::forbidden, "FORBIDDEN", "Impersonation is not supported; log on with the tenant's API key"};
  const auto is = [&options](std::string_view name) {
    return graph_query::equal_ignoring_case(options.database, name);
  };
  if (is("") || is(default_database) || is("waggle")) return {};
  return refusal{status::database_not_found, "VALIDATION_ERROR",
                 "There is no database '" + std::string(options.database) +
                     "'. A tenant has one graph; name neo4j, waggle or no database"};
}

bool is_visible_ascii(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](char c) { return c > ' ' && c < 0x7f; });
}

}  // namespace

// ---- reading

auto session::advance(std::string_view& input, std::int64_t now_ms) -> step {
  now_ms_ = now_ms;
  for (;;) {
    if (call_ != call::none) return step::call;
    if (state_ == state::closed) return step::close;
    if (out_.size() >= result_stream::slice_bytes) return step::write;
    if (pull_ && !transaction_.id.empty() && now_ms_ - transaction_.used_ms >= options_.keep_alive_ms) {
      start(call::keep_alive, "POST", "/cypher/transactions", false);
      request_.target += "/keep-alive";
    } else if (pull_) {
      if (!continue_pull()) return step::write;
    } else if (!(state_ == state::handshake ? read_handshake(input) : read_message(input))) {
      return step::read;
    }
  }
}

bool session::has_reset(std::string_view input) {
  for (chunk_reader ahead; !input.empty(); ahead.skip(input)) {
    std::string head;
    if (ahead.read(input, head, message_head_bytes) == chunk_reader::progress::complete &&
        head.size() == message_head_bytes && static_cast<request_tag>(head.back()) == request_tag::reset)
      return true;
  }
  return false;
}

bool session::read_handshake(std::string_view& input) {
  const auto piece = input.substr(0, handshake_bytes - message_.size());
  message_ += piece;
  input.remove_prefix(piece.size());
  if (!handshake_magic.starts_with(std::string_view(message_).substr(0, handshake_magic.size()))) {
    close();
    return true;
  }
  if (message_.size() < handshake_bytes) return false;
  const auto minor = choose_minor_version(message_);
  message_.clear();
  minor_version_ = minor.value_or(0);
  out_.append({0, 0, static_cast<char>(minor_version_), static_cast<char>(minor ? major_version : 0)});
  state_ = minor ? state::hello : state::closed;
  return true;
}

bool session::read_message(std::string_view& input) {
  if (skips_message_ && !chunks_.skip(input)) return false;
  skips_message_ = false;
  const auto progress =
      chunks_.read(input, message_, authenticated_ ? options_.small_message_bytes_max : options_.logon_bytes_max);
  if (progress == chunk_reader::progress::needs_input) return false;
  try {
    dispatch(progress == chunk_reader::progress::complete);
  } catch (const malformed& why) {
    if (state_ == state::failed) close();
    if (state_ != state::closed) fail(malformed_message(why));
  }
  skips_message_ = chunks_.is_inside_message();
  if (call_ == call::none || !request_.has_body) message_.clear();
  return true;
}

bool session::is_allowed(request_tag tag) const {
  if (tag == request_tag::goodbye) return true;
  if (state_ == state::hello) return tag == request_tag::hello;
  if (state_ == state::logon) return tag == request_tag::logon;
  switch (tag) {
    case request_tag::reset: return true;
    case request_tag::run: return transaction_.is_explicit || results_.empty();
    case request_tag::pull:
    case request_tag::discard: return !results_.empty();
    case request_tag::commit:
    case request_tag::rollback: return transaction_.is_explicit;
    case request_tag::begin:
    case request_tag::route:
    case request_tag::telemetry:
    case request_tag::logoff: return !transaction_.is_explicit && results_.empty();
    default: return false;
  }
}

void session::dispatch(bool is_whole) {
  const auto& kind = kind_of(message_, minor_version_);
  const auto fields = std::string_view(message_).substr(message_head_bytes);
  if (state_ == state::failed && kind.tag != request_tag::reset && kind.tag != request_tag::goodbye) {
    reply_.clear();
    wire_writer(reply_).structure(reply_tag::ignored, 0);
    return send_reply();
  }
  if (!is_allowed(kind.tag)) {
    fail(invalid(std::string(kind.name) + " is not allowed in the connection's present state"));
    return close();
  }
  if (!is_whole && kind.tag != request_tag::run) return fail(too_large(kind.name, message_.size() - 1));
  switch (kind.tag) {
    case request_tag::hello: return hello(fields);
    case request_tag::logon: return logon(fields);
    case request_tag::route: return route(fields);
    case request_tag::run: return start_run(is_whole);
    case request_tag::pull: return start_pull(fields, false);
    case request_tag::discard: return start_pull(fields, true);
    case request_tag::commit: return commit();
    case request_tag::goodbye: return close();
    case request_tag::reset:
    case request_tag::rollback: state_ = state::ready; return roll_back();
    case request_tag::begin:
      if (const auto refused = begin(read_transaction_options(fields))) return fail(*refused);
      transaction_.is_explicit = true;
      return succeed();
    case request_tag::logoff:
      authenticated_ = false;
      authorization_.clear();
      state_ = state::logon;
      return succeed();
    case request_tag::telemetry: wire_reader(fields).integer("api"); return succeed();
  }
}

// ---- authentication and routing

void session::hello(std::string_view fields) {
  // With a timeout, that driver starts a goroutine for each read, and loses up to 60 % of its rate. Its TCP keepalive
  // finds a dead path.
  hints_timeout_ = !is_from_go_driver(fields);
  if (minor_version_ == 0) return logon(fields);
  read_credentials(fields);  // only to check the form
  state_ = state::logon;
  greet();
}

void session::greet() {
  auto w = success(3);
  w.string("server").string(options_.agent).string("connection_id").string(options_.connection_id);
  w.string("hints").map(hints_timeout_ ? 1 : 0);
  if (hints_timeout_) w.string("connection.recv_timeout_seconds").integer(receive_timeout_seconds);
  send_reply();
}

/// The key is good if it may run a statement.
void session::logon(std::string_view fields) {
  const auto [scheme, secret] = read_credentials(fields);
  if (scheme != "none" && scheme != "basic" && scheme != "bearer")
    return fail({status::unauthorized, "AUTH_INVALID_FORMAT",
                 "The authentication scheme must be basic, with the API key as the password, or bearer"});
  // What no header can carry is no key. The routes still decide, because a node may need none.
  if (scheme != "none") authorization_.assign("Bearer ").append(is_visible_ascii(secret) ? secret : "-");
  message_.clear();
  wire_writer(message_).map(2).string("query").string("RETURN 1").string("read_only").boolean(true);
  start(call::logon, "POST", "/cypher", true);
}

void session::logged_on() {
  authenticated_ = true;
  if (std::exchange(state_, state::ready) == state::hello) return greet();
  succeed();
}

/// Any node serves any request, so one address has every role.
void session::route(std::string_view fields) {
  auto [address, options] = read_routing_request(fields);
  const auto database = options.database.empty() ? default_database : options.database;
  if (graph_query::equal_ignoring_case(database, "system")) options.database = {};  // drivers verify credentials there
  if (const auto refused = check(options)) return fail(*refused);
  if (!options_.advertised_address.empty()) address = options_.advertised_address;
  if (address.empty()) address = options_.local_address;
  auto w = success(1);
  w.string("rt").map(3).string("ttl").integer(routing_ttl_seconds).string("db").string(database);
  w.string("servers").list(3);
  for (const auto* role : {"ROUTE", "READ", "WRITE"})
    w.map(2).string("role").string(role).string("addresses").list(1).string(address);
  send_reply();
}

// ---- statements

/// No node knows of the transaction before its first statement.
std::optional<refusal> session::begin(const transaction_options& options) {
  if (auto refused = check(options)) return refused;
  transaction_ = {};
  transaction_.read_only = options.read_only;
  transaction_.database = options.database.empty() ? default_database : options.database;
  if (options.timeout_ms > 0) transaction_.deadline_ms = now_ms_ + options.timeout_ms;
  return std::nullopt;
}

void session::start_run(bool is_whole) {
  if (results_.size() >= options_.open_results_max)
    return fail(invalid("A transaction can have " + std::to_string(options_.open_results_max) +
                        " open results; consume or discard one first"));
  if (is_whole) {
    auto progress = finish_run();
    while (progress == body_step::yield) progress = finish_run();
    if (progress != body_step::complete) return fail(*std::exchange(refused_body_, std::nullopt));
  }
  start(call::run, "POST", transaction_.is_explicit ? "/cypher/transactions" : "/cypher", true);
  request_.body_follows = !is_whole;
}

auto session::read_body(std::string_view& input, std::int64_t now_ms) -> body_step {
  now_ms_ = now_ms;
  if (run_) return finish_run();
  const auto progress = chunks_.read(input, message_, options_.run_bytes_max);
  if (progress == chunk_reader::progress::needs_input) return body_step::read;
  if (progress == chunk_reader::progress::complete) return finish_run();
  refused_body_ = too_large("RUN", options_.run_bytes_max);
  refused_body_->message += "; send smaller batches";
  return body_step::too_large;
}

auto session::finish_run() -> body_step {
  try {
    if (!run_) run_.emplace(message_);
    if (!run_->scan()) return body_step::yield;
    if (run_->options().size() > options_.small_message_bytes_max) throw malformed("the options of RUN are too large");
    const auto options = read_transaction_options(run_->options());
    refused_body_ = transaction_.is_explicit ? check(options) : begin(options);
  } catch (const malformed& why) {
    refused_body_ = malformed_message(why);
  }
  if (!refused_body_ && is_overdue()) refused_body_ = overdue();
  if (!refused_body_) write_body();
  run_.reset();
  return refused_body_ ? body_step::refused : body_step::complete;
}

void session::write_body() {
  std::string members;
  std::size_t count = 0;
  const auto member = [&](std::string_view name) {
    ++count;
    return wire_writer(members).string(name);
  };
  const bool is_first = transaction_.id.empty();
  if (transaction_.read_only && is_first) member("read_only").boolean(true);
  if (const auto deadline_ms = transaction_.deadline_ms) {
    member("timeout_ms").integer(*deadline_ms - now_ms_);
    if (transaction_.is_explicit && is_first) member("transaction_timeout_ms").integer(*deadline_ms - now_ms_);
  }
  run_->into_body(count, members);
}

void session::open_result(route_response response) {
  revoked_.reset();
  const auto qid = ++transaction_.last_qid;
  const auto& summary = results_.emplace_back(qid, std::move(response.body), std::move(response.memory)).summary();
  transaction_.has_written |= summary.type != "r";
  if (transaction_.is_explicit && transaction_.id.empty()) {
    if (summary.transaction_id.empty()) throw malformed("the response lacks transaction_id");
    transaction_.id = summary.transaction_id;
  }
  auto w = success(transaction_.is_explicit ? 3 : 2);
  w.string("fields").raw(summary.packed_columns).string("t_first").integer(summary.execution_ms);
  if (transaction_.is_explicit) w.string("qid").integer(qid);
  send_reply();
}

void session::start_pull(std::string_view fields, bool discards) {
  if (revoked_) return fail(*revoked_);
  const auto wanted = read_row_request(fields);
  const auto qid = wanted.qid == -1 ? transaction_.last_qid : wanted.qid;
  const auto from = std::find_if(results_.begin(), results_.end(), [&](const auto& r) { return r.qid() == qid; });
  if (from == results_.end()) return fail(invalid("No result with qid " + std::to_string(qid) + " is open"));
  pull_ = {from, wanted.rows, discards};
}

bool session::continue_pull() {
  const auto from = pull_->from;
  if (!from->pass(pull_->rows, pull_->discards ? nullptr : &out_)) return false;
  pull_.reset();
  if (from->has_rows()) {
    success(1).string("has_more").boolean(true);
  } else {
    const auto& summary = from->summary();
    const bool has_counters = !summary.packed_counters.empty();
    const bool has_profile = !summary.packed_profile.empty();
    auto w = success(3 + (has_counters ? 1 : 0) + (has_profile ? 1 : 0) + (transaction_.is_explicit ? 0 : 1));
    w.string("type").string(summary.type).string("t_last").integer(0).string("db").string(transaction_.database);
    if (has_counters) w.string("stats").raw(summary.packed_counters);
    if (has_profile) w.string("profile").raw(summary.packed_profile);
    if (!transaction_.is_explicit) w.string("bookmark").string(bookmark);
    results_.erase(from);
  }
  send_reply();
  return true;
}

// ---- the end of a transaction

void session::commit() {
  results_.clear();
  if (is_overdue()) return fail(overdue());
  if (transaction_.id.empty()) return committed();
  start(call::commit, "POST", "/cypher/transactions", false);
  request_.target += "/commit";
  request_.request_id = options_.connection_id + "." + std::to_string(++commits_);
}

void session::committed() {
  transaction_ = {};
  success(1).string("bookmark").string(bookmark);
  send_reply();
}

void session::roll_back() {
  pull_.reset();
  results_.clear();
  if (!transaction_.id.empty()) start(call::rollback, "DELETE", "/cypher/transactions", false);
  transaction_ = {};
  if (call_ == call::none && state_ != state::closed) succeed();
}

void session::revoke(const route_response& why) {
  revoked_ = refusal_of(why.status, why.body);
  // The output may end inside a row, where no FAILURE can follow.
  if (pull_) close();
}

void session::close() {
  state_ = state::closed;
  roll_back();
}

// ---- requests to the routes

void session::start(call what, std::string_view method, std::string_view path, bool has_body) {
  call_ = what;
  request_.method = method;
  request_.target = path;
  if (!transaction_.id.empty()) request_.target.append("/").append(transaction_.id);
  request_.request_id.clear();
  request_.has_body = has_body;
  request_.body_follows = false;
}

void session::complete(route_response response, std::int64_t now_ms) {
  now_ms_ = now_ms;
  const auto what = std::exchange(call_, call::none);
  run_.reset();
  if (message_.capacity() > 2 * options_.small_message_bytes_max) std::string().swap(message_);
  message_.clear();
  if (refused_body_) return fail(*std::exchange(refused_body_, std::nullopt));
  transaction_.used_ms = now_ms;
  // If the transaction has ended, its next statement or its commit says so.
  if (what == call::keep_alive) return;
  if (what == call::rollback) {
    // If that failed, the transaction expires. Nothing else can commit it.
    if (state_ != state::closed) succeed();
    return;
  }
  if (response.status != 200) return route_failed(what, response);
  if (what == call::logon) return logged_on();
  if (what == call::commit) return committed();
  try {
    open_result(std::move(response));
  } catch (const malformed& why) {
    fail({status::unknown_error, "INTERNAL_ERROR", std::string("The statement ran, but ") + why.what()});
  }
}

void session::route_failed(call what, const route_response& response) {
  auto why = refusal_of(response.status, response.body);
  const bool commits_write = what == call::commit && transaction_.has_written;
  if (commits_write && ++transaction_.commit_attempts < commit_attempts_max && response.status == 503) {
    call_ = call::commit;  // the next leader knows the request id if the commit reached the log
    return;
  }
  const bool auto_commits = what == call::run && !transaction_.is_explicit && !transaction_.read_only;
  if (why.ended_transaction) transaction_.id.clear();
  // Whatever a repetition is told, an earlier attempt may still take effect.
  if (((commits_write || auto_commits) && response.status >= 500) || transaction_.commit_attempts > 1)
    why.mark_outcome_unknown();
  else if (why.waggle_code == "TRANSACTION_NOT_FOUND" && is_overdue())
    why = overdue();
  fail(why);
}

// ---- replies

wire_writer session::success(std::size_t entries) {
  if (reply_.capacity() > chunk_bytes_max) std::string().swap(reply_);
  reply_.clear();
  return wire_writer(reply_).structure(reply_tag::success, 1).map(entries);
}

void session::succeed() {
  success(0);
  send_reply();
}

void session::fail(const refusal& why) {
  append_message(out_, why.packed());
  results_.clear();
  state_ = authenticated_ ? state::failed : state::closed;
}

}  // namespace waggle::bolt
