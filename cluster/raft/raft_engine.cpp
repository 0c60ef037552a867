#include "cluster/raft/raft_engine.hpp"

#include <algorithm>
#include <climits>
#include <span>
#include <utility>

#include "cluster/raft/member_codec.hpp"

namespace waggle {
namespace {
raft_event event_of(raft_event_type type) { return {.type = type}; }

/// The library frees the batch of entries that it does not pass on, and never reads it. Their data lies elsewhere.
void give_batch(std::span<raft_entry> entries) {
  void* batch = entries.empty() ? nullptr : raft_malloc(1);
  for (auto& entry : entries) entry.batch = batch;
}
}  // namespace

raft_engine::raft_engine(const raft_options& options, const clock& time)
    : options_(options), time_(time), random_(static_cast<unsigned>(options.seed ^ (options.seed >> 32U))) {}

raft_engine::~raft_engine() {
  if (open_) raft_close(&raft_, nullptr);
}

void raft_engine::start(raft_loaded_state state) {
  const auto hard = state.hard;
  if (state.snapshot) snapshot_ = {state.snapshot->index, state.snapshot->term};
  log_.load(std::move(state));
  restart(hard);
}

void raft_engine::restart(const raft_hard_state& hard) {
  if (open_) raft_close(&raft_, nullptr);
  raft_ = {};
  const int code = raft_init(&raft_, nullptr, nullptr, options_.self_id, options_.address.c_str());
  open_ = code == 0;
  require(code);
  if (!open_) return;
  raft_.tracer = nullptr;  // the default one formats every event, into a buffer that all threads share
  raft_seed(&raft_, raft_random(&random_, 0, INT_MAX));
  raft_set_election_timeout(&raft_, options_.election_timeout_ms);
  raft_set_heartbeat_timeout(&raft_, options_.heartbeat_ms);
  raft_set_install_snapshot_timeout(&raft_, options_.election_timeout_ms);
  raft_set_max_inflight_entries(&raft_, UINT_MAX);  // raft_replicator limits bytes instead
  raft_set_pre_vote(&raft_, true);

  std::vector<raft_entry> entries;
  for (auto index = log_.first_index(); index <= log_.last_index(); ++index) {
    const auto& entry = log_.at(index);
    entries.push_back({entry.term,
                       static_cast<raft_entry_type>(entry.type),
                       {const_cast<char*>(entry.data.data()), entry.data.size()},
                       nullptr});
  }
  raft_snapshot_metadata metadata{};
  if (snapshot_.index != 0) metadata = metadata_at(snapshot_);
  auto event = event_of(RAFT_START);
  event.start = {hard.term,          hard.voted_for, snapshot_.index != 0 ? &metadata : nullptr,
                 log_.first_index(), entries.data(), static_cast<unsigned>(entries.size())};
  stored_ = log_.last_index();
  require(step(event));
  commit_configuration(committed());
}

int raft_engine::step(raft_event event, std::vector<std::string>* submitted) {
  event.time = static_cast<raft_time>(time_.steady_us() / 1000);
  raft_update update{};
  if (const int code = raft_step(&raft_, &event, &update); code != 0) return code;
  if ((update.flags & (RAFT_UPDATE_ENTRIES)) != 0) take_entries(update, submitted);
  committed_ = std::max<std::uint64_t>(committed_, raft_commit_index(&raft_));
  const std::span messages(update.messages.batch, update.messages.n);
  output_.messages.insert(output_.messages.end(), messages.begin(), messages.end());
  return 0;
}

void raft_engine::require(int code) {
  if (code == RAFT_SHUTDOWN)
    output_.contradicted = true;
  else if (code != 0)
    output_.error = code;
}

void raft_engine::take_entries(const raft_update& update, std::vector<std::string>* submitted) {
  const std::uint64_t first = update.entries.index;
  if (first <= log_.last_index()) {
    log_.truncate_from(first);
    stored_ = std::min(stored_, first - 1);
    output_.truncated = true;
  }
  if (output_.append_from == 0 || first < output_.append_from) output_.append_from = first;
  for (unsigned i = 0; i < update.entries.n; ++i) {
    const auto& entry = update.entries.batch[i];
    auto data = submitted != nullptr ? std::move((*submitted)[i])
                                     : std::string(static_cast<const char*>(entry.buf.base), entry.buf.len);
    if (data.capacity() > data.size() + data.size() / 8) data.shrink_to_fit();  // the log's limit counts sizes
    log_.push({entry.term, static_cast<raft_record_type>(entry.type), std::move(data)});
  }
  raft_free(update.entries.batch[0].batch);
}

raft_output raft_engine::take_output() { return std::exchange(output_, {}); }

// ---- messages

void raft_engine::receive(const raft_message& message) {
  if (message.type == RAFT_APPEND_ENTRIES) {
    receive_entries(message);
    return;
  }
  // In any other state, the library reads a candidate's fields from a union that holds something else.
  if (message.type == RAFT_REQUEST_VOTE_RESULT && ::raft_state(&raft_) != RAFT_CANDIDATE) return;
  auto copy = message;
  auto event = event_of(RAFT_RECEIVE);
  event.receive.message = &copy;
  const auto sent_before = output_.messages.size();
  require(step(event));
  if (message.type != RAFT_REQUEST_VOTE || output_.messages.size() == sent_before) return;
  // A refused pre-vote echoes the candidate's term, so that the candidate would never learn of a newer one.
  auto& vote = output_.messages.back().request_vote_result;
  if (!vote.vote_granted) vote.term = std::max<raft_term>(vote.term, term());
}

void raft_engine::grant_vote(const raft_message& request) {
  const auto& vote = request.request_vote;
  if (!vote.pre_vote) restart({vote.term, request.server_id});
  constexpr unsigned char version_with_pre_vote = 2;
  output_.messages.push_back({.type = RAFT_REQUEST_VOTE_RESULT,
                              .server_id = request.server_id,
                              .server_address = "",
                              .request_vote_result = {version_with_pre_vote, vote.term, true, vote.pre_vote}});
}

/// The library takes a configuration for the first new entry of its message, and keeps only one that is uncommitted.
/// So each configuration begins a piece of its own, after the one before it is declared committed: a leader proposes a
/// change only then.
void raft_engine::receive_entries(raft_message message) {
  auto& append = message.append_entries;
  if (leads() && append.term == term()) {  // a node has forgotten its vote; the library only asserts that none does
    output_.contradicted = true;
    return;
  }
  skip_compacted(append);
  std::span rest(append.entries, append.n_entries);
  const bool splits = options_.without != raft_safeguard::configuration_at_its_index;
  while (true) {
    std::size_t count = std::min<std::size_t>(rest.size(), 1);
    while (count < rest.size() && (rest[count].type != RAFT_CHANGE || !splits)) ++count;
    if (count > 0 && rest[0].type == RAFT_CHANGE && append.term >= term() &&
        term_at(append.prev_log_index) == append.prev_log_term)
      commit_configuration(append.prev_log_index);
    append.entries = rest.data();
    append.n_entries = static_cast<unsigned>(count);
    if (!receive_piece(message) || count == rest.size()) return;
    append.prev_log_index += count;
    append.prev_log_term = rest[count - 1].term;
    rest = rest.subspan(count);
  }
}

/// True when the log now has its entries.
bool raft_engine::receive_piece(raft_message message) {
  auto& append = message.append_entries;
  const bool stale = append.term < term();
  // Otherwise a short message would lower the library's commit index.
  append.leader_commit = std::min(append.leader_commit, append.prev_log_index + append.n_entries);
  give_batch({append.entries, append.n_entries});
  auto event = event_of(RAFT_RECEIVE);
  event.receive.message = &message;
  const auto sent_before = output_.messages.size();
  const int code = step(event);
  require(code);
  if (code != 0) return false;
  if (output_.messages.size() == sent_before) return true;
  // The answer to an earlier term has an uninitialized index, and reads as an acknowledgement if it rejects index 0.
  // A rejection tells the whole length of the log, by which a leader finds a follower that has installed a snapshot.
  auto& answer = output_.messages.back().append_entries_result;
  if (answer.rejected != 0)
    answer.last_log_index = log_.last_index();
  else if (stale)
    answer.last_log_index = 0;
  return answer.rejected == 0 && !stale;
}

/// A leader does not know that this follower has replaced its log by a later snapshot, and probes backwards.
void raft_engine::skip_compacted(raft_append_entries& append) const {
  const bool log_begins_after_snapshot = log_.first_index() == snapshot_.index + 1;
  if (log_begins_after_snapshot && append.term == snapshot_.term && append.prev_log_index < snapshot_.index) {
    // The snapshot ends in an entry of that leader, so the message becomes a heartbeat after it.
    append.prev_log_index = snapshot_.index;
    append.prev_log_term = snapshot_.term;
    append.n_entries = 0;
  } else if (append.prev_log_index == 0 && log_.first_index() > 1) {
    append.n_entries = 0;  // the library would append entry 1 to any log
  }
}

void raft_engine::note_contact(std::uint64_t peer) {
  receive({.type = RAFT_APPEND_ENTRIES_RESULT,
           .server_id = peer,
           .server_address = "",
           .append_entries_result = {.term = term()}});
}

// ---- timers

void raft_engine::tick() { require(step(event_of(RAFT_TIMEOUT))); }

void raft_engine::beat() {
  raft_set_heartbeat_timeout(&raft_, 0);
  tick();
  raft_set_heartbeat_timeout(&raft_, options_.heartbeat_ms);
}

void raft_engine::campaign() {
  raft_set_election_timeout(&raft_, 1);
  tick();
  raft_set_election_timeout(&raft_, options_.election_timeout_ms);
}

void raft_engine::forget_leader() {
  const auto sent_before = output_.messages.size();
  campaign();
  output_.messages.resize(sent_before);
}

// ---- the log

int raft_engine::submit(raft_record_type type, std::vector<std::string> entries) {
  std::vector<raft_entry> views;
  views.reserve(entries.size());
  for (auto& data : entries)
    views.push_back({term(), static_cast<raft_entry_type>(type), {data.data(), data.size()}, nullptr});
  give_batch(views);
  auto event = event_of(RAFT_SUBMIT);
  event.submit = {views.data(), static_cast<unsigned>(views.size())};
  const int code = step(event, &entries);
  if (code != 0) raft_free(views[0].batch);
  return code;
}

void raft_engine::persisted(std::uint64_t index) {
  if (index <= stored_) return;
  stored_ = index;
  auto event = event_of(RAFT_PERSISTED_ENTRIES);
  event.persisted_entries.index = index;
  require(step(event));
}

void raft_engine::commit_configuration(std::uint64_t index) {
  const auto& configuration = log_.configuration_at(index);
  if (configuration.index == 0) return;
  auto event = event_of(RAFT_CONFIGURATION);
  event.configuration = {configuration.index, {}};
  to_craft(configuration.members, event.configuration.conf);
  require(step(event));
}

void raft_engine::trim_to(std::uint64_t index) {
  // After a restart, the library may know this snapshot already, and takes none twice.
  if (index != snapshot_.index) {
    snapshot_ = {index, log_.term_of(index)};
    auto event = event_of(RAFT_SNAPSHOT);
    event.snapshot = {metadata_at(snapshot_), 0};
    require(step(event));
  }
  log_.trim_to(index);
}

/// The library takes over its configuration.
raft_snapshot_metadata raft_engine::metadata_at(position end) const {
  const auto& configuration = log_.configuration_at(end.index);
  raft_snapshot_metadata metadata{end.index, end.term, {}, configuration.index};
  to_craft(configuration.members, metadata.configuration);
  return metadata;
}

std::uint64_t raft_engine::term_at(std::uint64_t index) const {
  return index == snapshot_.index ? snapshot_.term : log_.term_of(index);
}

std::uint64_t raft_engine::committed() const { return std::min(committed_, stored_); }

// ---- a leader's peers

int raft_engine::transfer(std::uint64_t to) {
  auto event = event_of(RAFT_TRANSFER);
  event.transfer.server_id = to;
  return step(event);
}

void raft_engine::start_catch_up(std::uint64_t member) {
  auto event = event_of(RAFT_CATCH_UP);
  event.catch_up.server_id = member;
  require(step(event));
}

int raft_engine::catch_up_status(std::uint64_t member) const {
  int status = RAFT_CATCH_UP_NONE;
  raft_catch_up(&raft_, member, &status);
  return status;
}

std::uint64_t raft_engine::matched(std::uint64_t member) const {
  raft_index index = 0;
  raft_match_index(&raft_, member, &index);
  return index;
}

std::uint64_t raft_engine::leader() const {
  raft_id id = 0;
  const char* address = nullptr;
  raft_leader(&raft_, &id, &address);
  return id;
}

}  // namespace waggle
