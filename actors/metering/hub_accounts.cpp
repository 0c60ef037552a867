#include "actors/metering/hub_accounts.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "actors/protocol/hub_account_records.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/text_out.hpp"
#include "storage/format_gate.hpp"
#include "storage/json/record_reader.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::array<std::string_view, 3> scope_words = {"unknown", "user", "collection"};
constexpr std::array<std::string_view, 3> meaning_words = {"unknown", "totals", "increments"};

bool may_keep_accounts() { return format_gate::allows(format_gate::release_0_4); }

std::string account_key(const tenant_id& user, std::string_view rest) {
  return to_string(user).append("/").append(rest);
}

put_record_op put_account(std::string name, std::string value) {
  return {std::string(hub_accounts_space), std::move(name), std::move(value), std::nullopt};
}

erase_record_op erase_account(std::string name) { return {std::string(hub_accounts_space), std::move(name)}; }

std::string encode_claim(const record_claim& claim) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("vacated_ms", claim.vacated_ms);
  w.member("vectors_before", claim.before.vectors).member("bytes_before", claim.before.bytes);
  w.member("vectors_after", claim.after.vectors).member("bytes_after", claim.after.bytes).end_object();
  return out;
}

result<record_claim> decode_claim(std::string_view json) {
  record_reader in(json);
  const auto count = [&in](std::string_view name) { return in.number<std::uint64_t>(name); };
  const record_claim claim{in.number<std::int64_t>("vacated_ms"),
                           {count("vectors_before"), count("bytes_before")},
                           {count("vectors_after"), count("bytes_after")}};
  return in.finish(claim, "a claim to a record at HiveHub");
}

/// What this node has seen for itself wins over the record.
template <class Meaning>
void adopt_meaning(std::atomic<Meaning>& known, const std::array<std::string_view, 3>& words, std::string_view word) {
  auto unknown = Meaning::unknown;
  if (const auto* found = std::ranges::find(words, word); found != words.end())
    known.compare_exchange_strong(unknown, static_cast<Meaning>(found - words.begin()));
}

}  // namespace

hub_accounts::hub_accounts(runtime& rt, ledger& book, node_records& records, const clock& time)
    : rt_(rt), book_(book), records_(records), time_(time), tasks_(rt, "hub_accounts") {}

hub_accounts::reply<std::vector<record_change>> hub_accounts::read(std::string key_prefix) {
  auto work = [this, &key_prefix] { return records_.read_prefix(hub_accounts_space, key_prefix); };
  co_return co_await run_blocking(rt_, std::move(work));
}

hub_accounts::reply<void> hub_accounts::write(operation change) {
  std::vector<operation> changes;
  changes.push_back(std::move(change));
  co_return co_await records_.write(std::move(changes), false);
}

boost::asio::awaitable<hub_meanings> hub_accounts::meanings() {
  // The other meanings need formats that release 0.3.0 lacks.
  if (!may_keep_accounts()) co_return hub_meanings{limit_scope::user, usage_meaning::totals};
  if (vector_limit_ == limit_scope::unknown || vector_usage_ == usage_meaning::unknown) {
    auto reading = read("meaning/");
    const auto stored = co_await std::move(reading);
    for (const auto& one : stored ? *stored : std::vector<record_change>()) {
      if (one.key == "meaning/vector_limit") adopt_meaning(vector_limit_, scope_words, one.value.value_or(""));
      if (one.key == "meaning/vector_usage") adopt_meaning(vector_usage_, meaning_words, one.value.value_or(""));
    }
  }
  co_return hub_meanings{vector_limit_, vector_usage_};
}

/// What is not stored is observed again.
task_group::task hub_accounts::store_meaning(std::string name, std::string word) {
  operation put = put_account("meaning/" + name, std::move(word));
  static_cast<void>(co_await write(std::move(put)));
}

void hub_accounts::learn(limit_scope scope) {
  if (may_keep_accounts() && vector_limit_.exchange(scope) != scope)
    tasks_.spawn(store_meaning("vector_limit", std::string(scope_words.at(static_cast<std::size_t>(scope)))));
}

void hub_accounts::learn(usage_meaning meaning) {
  const std::lock_guard guard(lock_);
  if (may_keep_accounts() && vector_usage_ != usage_meaning::totals && vector_usage_.exchange(meaning) != meaning)
    tasks_.spawn(store_meaning("vector_usage", std::string(meaning_words.at(static_cast<std::size_t>(meaning)))));
}

hub_accounts::reply<hub_accounts::stored_projects> hub_accounts::projects_on_record(tenant_id user) {
  auto reading = read(account_key(user, "project/"));
  const auto records = co_await std::move(reading);
  if (!records) co_return records.error();
  stored_projects found;
  for (const auto& one : *records)
    if (hub_uuid id{}; parse_uuid(one.value.value_or(""), id))
      (one.key.ends_with("/chosen") ? found.chosen : found.noted) = id;
  co_return found;
}

hub_accounts::reply<std::vector<hub_uuid>> hub_accounts::projects(tenant_id user) {
  const auto stored = co_await projects_on_record(user);
  if (!stored) co_return stored.error();
  std::vector<hub_uuid> all;
  const auto add = [&all](const std::optional<hub_uuid>& id) {
    if (id && std::ranges::find(all, *id) == all.end()) all.push_back(*id);
  };
  add(stored->chosen);
  const std::lock_guard guard(lock_);
  if (const auto recent = noted_.find(user); recent != noted_.end()) std::ranges::for_each(recent->second, add);
  add(stored->noted);
  co_return all;
}

void hub_accounts::note_project(const tenant_id& user, const hub_uuid& project) {
  // A user who works in several projects at once must not cause a write with every request.
  constexpr std::int64_t period_us = 300'000'000;
  constexpr std::size_t projects_per_period = 4;
  if (!may_keep_accounts()) return;
  const std::lock_guard guard(lock_);
  if (const auto now_us = time_.steady_us(); now_us - noted_since_us_ > period_us) {
    noted_ = {};
    noted_since_us_ = now_us;
  }
  auto& recent = noted_[user];
  if (recent.size() == projects_per_period || std::ranges::find(recent, project) != recent.end()) return;
  recent.insert(recent.begin(), project);
  tasks_.spawn(store_project(user, project));
}

task_group::task hub_accounts::store_project(tenant_id user, hub_uuid project) {
  const auto stored = co_await projects_on_record(user);
  if (stored && stored->noted == project) co_return;
  operation put = put_account(account_key(user, "project/noted"), format_uuid(project));
  if (const auto written = co_await write(std::move(put)); written) co_return;
  // The user's next request tries again.
  const std::lock_guard guard(lock_);
  noted_.erase(user);
}

hub_accounts::reply<void> hub_accounts::choose_project(tenant_id user, std::optional<hub_uuid> project) {
  if (!may_keep_accounts()) co_return format_gate::not_finalized("A tenant's project");
  const auto name = account_key(user, "project/chosen");
  operation change = project ? operation(put_account(name, format_uuid(*project))) : operation(erase_account(name));
  co_return co_await write(std::move(change));
}

hub_accounts::reply<hub_accounts::report_state> hub_accounts::state_of(tenant_id user) {
  const auto prefix = account_key(user, ""), claims_prefix = account_key(user, "claims/");
  const auto records = co_await read(prefix);
  if (!records) co_return records.error();
  report_state state;
  for (const auto& one : *records) {
    if (one.key == prefix + "reconcile") state.requested = reconciliation{one.value == "graph", one.version};
    if (!one.key.starts_with(claims_prefix)) continue;
    if (!state.claims) state.claims.emplace();
    hub_uuid id{};
    if (!parse_uuid(std::string_view(one.key).substr(claims_prefix.size()), id)) continue;
    const auto claim = decode_claim(one.value.value_or(""));
    if (!claim) co_return claim.error();
    state.claims->emplace(id, *claim);
  }
  co_return state;
}

hub_accounts::reply<void> hub_accounts::keep_claims(tenant_id user, report_state& state, const record_claims& claims) {
  if (!may_keep_accounts()) co_return result<void>();
  const auto prefix = account_key(user, "claims/");
  std::vector<operation> changes;
  if (!state.claims) changes.emplace_back(put_account(prefix, "{}"));
  for (const auto& [id, claim] : claims)
    if (!state.claims || !state.claims->contains(id) || state.claims->at(id) != claim)
      changes.emplace_back(put_account(prefix + format_uuid(id), encode_claim(claim)));
  if (changes.empty()) co_return result<void>();
  const auto written = co_await records_.write(std::move(changes), false);
  if (written) state.claims = claims;
  co_return written;
}

hub_accounts::reply<void> hub_accounts::request_reconciliation(tenant_id user, bool graph) {
  if (!may_keep_accounts()) co_return format_gate::not_finalized("Reconciling a tenant");
  operation put = put_account(account_key(user, "reconcile"), graph ? "graph" : "vectors");
  if (const auto written = co_await write(std::move(put)); !written) co_return written;
  // An empty line counts nothing, but advances the tenant's ledger. It also founds the account of a lost tenant.
  count_reads_op nothing;
  nothing.lines.push_back({.tenant = user});
  const request_id once;
  const auto entered = co_await book_.enter_reads(book_.groups().home_of(user).id, std::move(nothing), once);
  if (!entered) co_return entered.error();
  if (!entered->ids.empty()) co_return failure(ec::not_ready, "The tenant is being moved; retry");
  co_return result<void>();
}

hub_accounts::reply<void> hub_accounts::end_reconciliation(tenant_id user, reconciliation done) {
  // Only a put can name the version that it expects.
  auto unchanged = put_account(account_key(user, "reconcile"), "");
  unchanged.if_version = done.version;
  std::vector<operation> changes;
  changes.emplace_back(unchanged);
  changes.emplace_back(erase_account(unchanged.key));
  co_return co_await records_.write(std::move(changes), false);
}

hub_accounts::reply<lost_period> hub_accounts::last_restore() {
  auto reading = read("restore");
  const auto records = co_await std::move(reading);
  if (!records) co_return records.error();
  if (records->empty()) co_return lost_period{};
  const auto json = records->front().value.value_or("");
  record_reader in(json);
  const lost_period lost{in.number<std::int64_t>("backup_ms"), in.number<std::int64_t>("restored_ms")};
  co_return in.finish(lost, "the last cluster restore");
}

}  // namespace waggle
