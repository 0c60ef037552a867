#include "actors/tenancy/tenant_keeper.hpp"

#include <limits>
#include <utility>

#include "actors/jobs/job_output.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/crypto.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "storage/apply/annex.hpp"
#include "storage/kv/tenant_route.hpp"
#include "storage/log/operation.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds beat_every{1000};
constexpr int changes_max = 5;  ///< of one record at the same time

result<void> unless_leaving(const tenant_standing& standing) {
  return standing.state == tenant_state::deleting ? failure(ec::tenant_not_found) : result<void>();
}

/// What was removed, as it is signed. The audit log has its hash, the receipt.
std::string certificate_of(const tenant_id& tenant, const tenant_standing& s, std::string_view node_id, bool shredded, bool backups_erased,
                           std::optional<bool> archive_erased) {
  std::string text;
  json_writer w(text);
  w.begin_object().member("tenant_id", to_string(tenant)).member("deleted_at", format_rfc3339(s.since_ms))
      .member("generation", s.deletions).member("collections_deleted", s.erased.collections)
      .member("vectors_deleted", s.erased.vectors).member("bytes_freed", s.erased.bytes).member("node_id", node_id);
  if (shredded) w.member("erase_mode", "crypto_shred");
  if (archive_erased) w.member("archive", *archive_erased ? "erased" : "pending");
  w.member("backups", backups_erased ? "erased" : "kept");
  w.key("remains").begin_array().value("usage_totals").value("audit_records").value("cluster_backups");
  if (!backups_erased) w.value("backups").value("exports");
  w.end_array().end_object();
  return text;
}

/// Nobody gets in from here on.
void begin_deleting(tenant_standing& s, std::int64_t now_ms) {
  if (s.state == tenant_state::deleting) return;
  s.state = tenant_state::deleting;
  s.since_ms = now_ms;
  s.limits.reset();
  s.name.clear();
  s.created_ms = 0;
  s.creation.clear();
  s.erased = {};
}

result<void> unless_over(const tenant_standing& s, std::uint64_t before) {
  return s.state == tenant_state::deleting && s.deletions == before ? result<void>() : failure(ec::tenant_not_found);
}
}  // namespace

// ---- standings --------------------------------------------------------------------------------------------------------

tenant_keeper::reply<tenant_standing> tenant_keeper::change(tenant_id tenant,
                                                            std::function<result<void>(tenant_standing&)> edit) {
  if (tenant.is_nil()) co_return failure(ec::tenant_not_found);
  for (int attempt = 0; attempt < changes_max; ++attempt) {
    auto known = with_.standings.find(tenant);
    auto& standing = known.standing;
    if (auto may = edit(standing); !may) co_return may.error();
    put_record_op put{std::string(standings_space), to_string(tenant), encode_standing(standing), known.version};
    std::vector<operation> changes{std::move(put)};
    const auto written = co_await with_.records.write(std::move(changes), false);
    if (written) co_return standing;
    if (written.error().code != ec::conflict) co_return written.error();
  }
  co_return failure(ec::conflict);
}

tenant_keeper::reply<void> tenant_keeper::suspend(tenant_id tenant) {
  auto edit = [now = with_.node.time.unix_ms()](tenant_standing& s) -> result<void> {
    if (auto may = unless_leaving(s); !may) return may;
    if (s.state != tenant_state::suspended) s.since_ms = now;
    s.state = tenant_state::suspended;
    return {};
  };
  const auto changed = co_await change(tenant, std::move(edit));
  if (!changed) co_return changed.error();
  co_return result<void>();
}

tenant_keeper::reply<void> tenant_keeper::resume(tenant_id tenant) {
  // Nothing to resume is no change: HiveHub says it of tenants that were never suspended here.
  const auto known = with_.standings.find(tenant).standing;
  if (known.state != tenant_state::suspended && known.delete_at_ms == 0) co_return unless_leaving(known);
  auto edit = [now = with_.node.time.unix_ms()](tenant_standing& s) -> result<void> {
    if (auto may = unless_leaving(s); !may) return may;
    s.state = tenant_state::active;
    s.since_ms = now;
    s.delete_at_ms = 0;
    s.delete_backups = false;
    return {};
  };
  const auto changed = co_await change(tenant, std::move(edit));
  if (!changed) co_return changed.error();
  co_return result<void>();
}

tenant_keeper::reply<void> tenant_keeper::limit(tenant_id tenant, limits_edit rewrite) {
  auto edit = [&rewrite](tenant_standing& s) -> result<void> {
    if (auto may = unless_leaving(s); !may) return may;
    const auto limits = rewrite(s.limits);
    if (!limits) return limits.error();
    s.limits = *limits;
    return {};
  };
  const auto changed = co_await change(tenant, std::move(edit));
  if (!changed) co_return changed.error();
  co_return result<void>();
}

// ---- sleep ------------------------------------------------------------------------------------------------------------

tenant_keeper::reply<bool> tenant_keeper::hibernate(tenant_id tenant) {
  hibernate_tenant message{tenant};
  co_return co_await tell_directory(std::move(message));
}

tenant_keeper::reply<void> tenant_keeper::wake(tenant_id tenant) {
  wake_tenant message{tenant};
  const auto awake = co_await tell_directory(std::move(message));
  if (!awake) co_return awake.error();
  co_return result<void>();
}

tenant_keeper::reply<std::vector<bool>> tenant_keeper::awake(std::vector<tenant_id> tenants) {
  which_are_awake message{std::make_shared<const std::vector<tenant_id>>(std::move(tenants))};
  co_return co_await ask<std::vector<bool>>(with_.node.rt, with_.directory, std::move(message), limits::ask_deadline_ms_max);
}

// ---- erasure ----------------------------------------------------------------------------------------------------------

tenant_keeper::reply<tenant_standing> tenant_keeper::erase(tenant_id tenant, bool delete_backups, std::string request_key, int deadline_ms) {
  const auto until_us = with_.node.time.steady_us() + std::int64_t{1000} * deadline_ms;
  if (tenant.is_nil()) co_return failure(ec::tenant_not_found);
  const auto standing = with_.standings.find(tenant);
  if (standing.version == 0) {
    const auto account = co_await with_.roll.account(tenant);
    if (!account) co_return account.error();
    if (!*account) co_return failure(ec::tenant_not_found);
  }
  const auto request = request_key.empty() ? request_key : sha256_hex(request_key + (delete_backups ? " with backups" : ""));
  auto decide = [&request, delete_backups, now = with_.node.time.unix_ms()](tenant_standing& s) -> result<void> {
    if (!request.empty() && s.request == request) return {};
    const bool decided = s.state == tenant_state::deleting || s.delete_at_ms > 0;
    s.delete_backups = delete_backups || (decided && s.delete_backups);
    if (!decided || !request.empty()) s.request = request;
    s.delete_at_ms = now;
    begin_deleting(s, now);
    return {};
  };
  const auto decided = co_await change(tenant, std::move(decide));
  if (!decided || decided->state != tenant_state::deleting) co_return decided;
  if (with_.groups.leads(tenant)) {
    const auto job = with_.jobs.join_or_run({job_class::erasure, tenant}, erasure_);
    const auto own = co_await output_of<tenant_standing>(job, wait_time(until_us - with_.node.time.steady_us()));
    const bool handed_over = !own && own.error().code == ec::shutting_down && !with_.groups.leads(tenant);
    if (own ? own->deletions > decided->deletions : !handed_over && own.error().code != ec::tenant_not_found) co_return own;
  }
  co_return co_await wait_for_erasure(tenant, decided->deletions, until_us);
}

tenant_keeper::reply<tenant_standing> tenant_keeper::wait_for_erasure(tenant_id tenant, std::uint64_t before, std::int64_t until_us) {
  tenant_standing now;
  auto erased = with_.standings.changed.wait([&] { return (now = with_.standings.find(tenant).standing).deletions > before; },
                                             wait_time(until_us - with_.node.time.steady_us()));
  if (const bool in_time = co_await std::move(erased); !in_time) co_return failure(ec::deadline_exceeded);
  auto as_it_is = [](tenant_standing&) { return result<void>(); };  // who writes it waits until all nodes show it
  static_cast<void>(co_await change(tenant, std::move(as_it_is)));
  co_return now;
}

tenant_keeper::reply<void> tenant_keeper::erase_at(tenant_id tenant, std::int64_t unix_ms, bool delete_backups) {
  auto edit = [unix_ms, delete_backups, now = with_.node.time.unix_ms()](tenant_standing& s) -> result<void> {
    s.delete_at_ms = unix_ms;
    s.delete_backups = s.delete_backups || delete_backups;
    if (s.state == tenant_state::deleting) return {};  // it broke off
    if (s.state != tenant_state::suspended) s.since_ms = now;
    s.state = tenant_state::suspended;
    return {};
  };
  const auto changed = co_await change(tenant, std::move(edit));
  if (!changed) co_return changed.error();
  if (unix_ms <= with_.node.time.unix_ms() && with_.groups.leads(tenant)) with_.jobs.join_or_run({job_class::erasure, tenant}, erasure_);
  co_return result<void>();
}

tenant_keeper::reply<void> tenant_keeper::run_erasure(durable_job& job) {
  const auto tenant = job.slot.owner;
  const auto before = with_.standings.find(tenant).standing.deletions;
  // Refused if an attempt threw while the tenant was barred. That is undone below, and the next scan resumes the erasure.
  const auto who = co_await with_.grants.grant(tenant);
  result<tenant_standing> outcome = who ? failure(ec::conflict) : who.error();
  for (int attempt = 0; who && attempt < changes_max && !outcome && outcome.error().code == ec::conflict; ++attempt)
    outcome = co_await carry_out(job, *who, before);
  if (!outcome) {
    admit_tenant admit{tenant};  // another node may finish it; until then the door keeps everybody out
    static_cast<void>(co_await tell_directory(std::move(admit)));
  }
  if (!outcome && outcome.error().code != ec::tenant_not_found && !job.stopped())
    log_event(log_level::error, "tenants", "a tenant's erasure did not finish; whoever leads the tenant goes on with it",
              {{"tenant", to_string(tenant)}, {"why", outcome.error().log_text + outcome.error().message}});
  co_return set_output(job, std::move(outcome));
}

tenant_keeper::reply<tenant_standing> tenant_keeper::carry_out(durable_job& job, tenant_context who, std::uint64_t before) {
  const auto tenant = who.tenant();
  if (const bool going = co_await job.checkpoint(); !going) co_return failure(ec::shutting_down);
  auto fence = [before, now = with_.node.time.unix_ms()](tenant_standing& s) {
    if (const auto due = std::exchange(s.delete_at_ms, 0); due > 0 && due <= now) begin_deleting(s, now);
    return unless_over(s, before);
  };
  auto standing = co_await change(tenant, std::move(fence));
  if (!standing) co_return standing.error();
  bar_tenant bar{tenant};
  if (const auto barred = co_await tell_directory(std::move(bar)); !barred) co_return barred.error();
  co_await with_.reads.flush(tenant);
  if (const auto going = unless_over(with_.standings.find(tenant).standing, before); !going) co_return going.error();
  if (end_access_)
    if (const auto ended = co_await end_access_(tenant); !ended) co_return ended.error();

  std::shared_ptr<void> no_backups;  // a restore would bring back what goes now
  bool done_with_backups = standing->delete_backups;
  if (end_backups_) {
    const backup_count record = std::bind_front(&tenant_keeper::record_erased_backups, this, tenant, before);
    auto ended = co_await end_backups_(who, standing->delete_backups, record);
    while (!ended && ended.error().code == ec::conflict && !job.stopped()) ended = co_await end_backups_(who, standing->delete_backups, record);
    if (!ended) co_return ended.error();
    no_backups = std::move(*ended);
  }

  if (job.stopped()) co_return failure(ec::shutting_down);
  const auto account = co_await with_.roll.account(tenant);
  if (!account) co_return account.error();
  // On record before it happens: a second attempt finds nothing to count. Once that is written, the account is known to be of this erasure.
  const auto held = account->value_or(tenant_record{});
  auto note = [&held, before](tenant_standing& s) {
    if (held.now.has_data()) s.erased = {held.now.collections, held.now.points, held.now.bytes - held.backup_bytes, s.erased.backups};
    return unless_over(s, before);
  };
  if (standing = co_await change(tenant, std::move(note)); !standing) co_return standing.error();
  // Whoever begins to spread a collection from here on takes new ids, and the entry of the erasure is refused.
  if (held.annexes != 0)
    if (const auto gone = co_await erase_annexes(who, held.annexes); !gone) co_return gone.error();
  auto erased = co_await enter_erasure(tenant, held.last_collection);
  if (!erased && erased.error().code == ec::tenant_unavailable) {
    if (const auto gone = co_await drop_unusable(who); !gone) co_return gone.error();
    done_with_backups = done_with_backups && !end_backups_;  // its account could not say so
    erased = co_await enter_erasure(tenant, held.last_collection);
  }
  if (!erased) co_return erased.error();
  end_tenant end{tenant};
  if (const auto ended = co_await tell_directory(std::move(end)); !ended) co_return ended.error();
  auto removed = co_await remove_from_disk(who, erased->index);
  // Somebody still reads it, as a backup of the whole cluster does.
  while (!removed && removed.error().code == ec::not_ready && !job.stopped()) removed = co_await remove_from_disk(who, erased->index);
  if (removed && done_with_backups) removed = co_await remove_exports(tenant, std::numeric_limits<std::int64_t>::max());
  if (removed && with_.node.peers) removed = co_await note_cleaned(tenant, standing->deletions + 1);
  if (!removed) co_return removed.error();
  // Their keys are gone, so a bucket that is down holds up nothing: the objects are deleted later.
  if (delete_objects_) static_cast<void>(co_await delete_objects_(tenant));
  std::optional<bool> archive_erased;
  if (erase_archived_) archive_erased = co_await erase_archived_(tenant, before);
  // Until it is `deleted` the door keeps everybody out.
  admit_tenant admit{tenant};
  if (const auto admitted = co_await tell_directory(std::move(admit)); !admitted) co_return admitted.error();
  no_backups.reset();
  co_return co_await finish_erasure(tenant, before, done_with_backups, archive_erased);
}

tenant_keeper::reply<tenant_standing> tenant_keeper::finish_erasure(tenant_id tenant, std::uint64_t before, bool done_with_backups,
                                                                    std::optional<bool> archive_erased) {
  auto finish = [this, tenant, before, done_with_backups, archive_erased, now = with_.node.time.unix_ms()](tenant_standing& s) -> result<void> {
    if (auto going = unless_over(s, before); !going) return going;
    const bool with_backups = std::exchange(s.delete_backups, false);
    if (with_backups && !done_with_backups) return failure(ec::conflict);  // that was not known when it began
    s.state = tenant_state::deleted;
    s.since_ms = now;
    s.delete_at_ms = 0;
    ++s.deletions;
    s.certificate = certificate_of(tenant, s, with_.node_id, shreds(), with_backups, archive_erased);
    s.receipt = "sha256:" + sha256_hex(s.certificate);
    return {};
  };
  const auto standing = co_await change(tenant, std::move(finish));
  if (!standing) co_return standing.error();
  if (is_annex(tenant)) co_return standing;
  log_event(log_level::warn, "tenants", "a tenant was erased",
            {{"tenant", to_string(tenant)}, {"collections", standing->erased.collections},
             {"vectors", standing->erased.vectors}, {"receipt", standing->receipt}});
  tell_(tenant, *standing);
  co_return standing;
}

tenant_keeper::reply<void> tenant_keeper::record_erased_backups(tenant_id tenant, std::uint64_t before, std::size_t count) {
  auto note = [before, count](tenant_standing& s) {
    s.erased.backups = std::max<std::uint64_t>(s.erased.backups, count);  // a second attempt finds only the rest
    return unless_over(s, before);
  };
  const auto changed = co_await change(tenant, std::move(note));
  if (!changed) co_return changed.error();
  co_return result<void>();
}

tenant_keeper::reply<void> tenant_keeper::erase_annexes(tenant_context who, std::uint64_t in_groups) {
  result<void> done = co_await drop_shards_(who);
  std::vector<tenant_id> annexes;
  for (const auto& group : with_.groups)
    if (done && (in_groups >> group.id.value & 1) != 0) annexes.push_back(annex_of(who.tenant(), group.id, with_.groups.hashed()));
  const auto erase_one = [&](tenant_id annex) -> boost::asio::awaitable<void> {
    std::string no_key;
    const auto erased = co_await erase(annex, false, std::move(no_key), limits::ask_deadline_ms_max);
    if (!erased && erased.error().code != ec::tenant_not_found) done = erased.error();
  };
  co_await for_each_at_once(annexes, erase_one);
  co_return done;
}

tenant_keeper::reply<write_outcome> tenant_keeper::enter_erasure(tenant_id tenant, collection_id last) {
  log_entry entry;
  entry.owner = tenant;
  if (with_.node.peers) entry.collection = collection_id(last.value + 1);
  entry.parts.push_back({shard_id{}, {erase_tenant_op{}}});
  return with_.book.enter(std::move(entry), false);
}

bool tenant_keeper::shreds() const { return guard_of(with_.node.data_dir).has_value(); }

tenant_keeper::reply<key_ring::rotation> tenant_keeper::change_operator_key() {
  const auto guard = guard_of(with_.node.data_dir);
  if (!guard) co_return failure(ec::conflict, "The data of this node is not encrypted: tenancy.encryption.enabled is false");
  auto work = [keys = guard->keys] { return keys->rotate(); };
  auto done = co_await run_in(with_.node.rt, work_class::maintenance, tenant_id{}, std::move(work));
  if (done)
    log_event(log_level::warn, "tenants", "the data keys are wrapped with the current master key",
              {{"before", done->before}, {"now", done->now}, {"keys", done->keys}});
  if (!done || !publish_key_links_) co_return done;
  const auto published = co_await publish_key_links_();
  if (!published) co_return published.error();
  co_return done;
}

/// No entry reaches a database that is damaged. It goes as it is; what is left is an account, which can be erased like any other.
tenant_keeper::reply<void> tenant_keeper::drop_unusable(tenant_context who) {
  const auto tenant = who.tenant();
  const request_id once;
  count_reads_op nothing;  // all that the log has about the tenant is before this
  const auto now = co_await with_.book.enter_reads(with_.groups.home_of(tenant).id, std::move(nothing), once);
  if (!now) co_return now.error();
  end_tenant end{tenant};
  if (const auto ended = co_await tell_directory(std::move(end)); !ended) co_return ended.error();
  co_return co_await remove_from_disk(who, now->index);
}

boost::asio::awaitable<void> tenant_keeper::exchange_state(group_id group, std::function<result<void>()> how, bool only_dismissed) {
  close_group close{group};
  const auto awake = co_await ask<std::vector<tenant_id>>(with_.node.rt, with_.directory, std::move(close), limits::ask_deadline_ms_max);
  if (awake)
    for (const auto& tenant : *awake) {
      end_tenant end{tenant};
      static_cast<void>(co_await tell_directory(std::move(end)));
    }
  auto done = std::make_shared<std::atomic<bool>>(false);
  auto once = [this, how = std::move(how), done]() -> result<void> {
    if (*done) return {};
    try {
      auto outcome = how();
      if (outcome) *done = true;
      exchanged_.notify();
      return outcome;
    } catch (const std::exception& thrown) {  // the group would wait for ever
      failure why(ec::io_error);
      why.log_text = thrown.what();
      return why;
    }
  };
  waggle::exchange_state exchange{std::make_shared<const std::function<result<void>()>>(std::move(once)), only_dismissed};
  const auto begun = co_await ask<bool>(with_.node.rt, with_.groups.find(group)->actor, std::move(exchange), limits::ask_deadline_ms_max);
  const bool refused = !begun && begun.error().code == ec::conflict;
  auto exchanged = exchanged_.wait([&] { return refused || *done || tasks_.cancelled(); }, no_timeout);
  co_await std::move(exchanged);
  with_.node.accounts.forget([&](const tenant_id& tenant) { return with_.groups.home_of(tenant).id == group; });
  reopen_group reopen{group};
  static_cast<void>(co_await tell_directory(std::move(reopen)));
}

// ---- the node's start and stop ----------------------------------------------------------------------------------------

result<void> tenant_keeper::open() {
  for (const auto space : {standings_space, name_locks_space}) {
    const auto list = with_.records.read(space);
    if (!list) return list.error();
    with_.standings.take(*list);
  }
  return {};
}

void tenant_keeper::start() {
  resume_purges();
  auto due = [this]() -> boost::asio::awaitable<std::vector<tenant_id>> {
    const auto now = with_.node.time.unix_ms();
    auto all = with_.standings.select([now](const auto& s) { return s.state == tenant_state::deleting || (s.delete_at_ms > 0 && s.delete_at_ms <= now); });
    std::erase_if(all, [this](const tenant_id& tenant) { return !with_.groups.leads(tenant); });
    co_return all;
  };
  with_.jobs.resume(job_class::erasure, beat_every, due, erasure_);
  if (with_.node.peers) tasks_.every(beat_every, [this] { return clean_up(); });
}

void tenant_keeper::stop() {
  tasks_.cancel();
  exchanged_.notify();
}

}  // namespace waggle
