#include "actors/archive/archive_service.hpp"

#include "base/text_out.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/scratch_tenant.hpp"
#include "storage/backup/tenant_view.hpp"
#include "storage/format_gate.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
using owner_state = archive_ownership::state;
constexpr std::chrono::seconds archive_patience{3};
}  // namespace

bool is_pending(const archive_registry& registry, const standing_book& standings, const tenant_id& tenant,
                std::int64_t now_ms) {
  const auto pending = registry.pending(tenant);
  if (!pending) return registry.restores_control();
  const auto standing = standings.find(tenant).standing;
  const bool is_due = standing.delete_at_ms > 0 && standing.delete_at_ms <= now_ms;
  return standing.deletions <= pending->generation && standing.state != tenant_state::deleting && !is_due;
}

archive_service::archive_service(archive_dependencies given) : with_(std::move(given)) {
  const auto gauge = [this](std::string_view name, std::string_view help, std::function<double()> read) {
    with_.metrics.family(metric_kind::gauge, name, help).sampled({}, std::move(read));
  };
  gauge("waggle_archive_enabled", "1 if this node has an archive", [this] { return is_configured() ? 1 : 0; });
  gauge("waggle_archive_age_seconds", "The archive has all changes of this node's tenants that are older",
        [this] { return uploader_.age_seconds(); });
  gauge("waggle_archive_pending_tenants", "Tenants that are not restored from the archive yet",
        [this] { return static_cast<double>(with_.registry.pending_count()); });
}

void archive_service::start() {
  archive_fetcher::remove_scratch_stores(with_.node.data_dir);
  if (!is_configured()) return with_.tasks.supervise([this] { return end_journals(); });
  with_.tasks.supervise([this] { return watch_emptiness(); });
  with_.tasks.supervise([this] { return uploader_.run(); });
  with_.tasks.supervise([this] { return collector_.run(); });
  with_.tasks.supervise([this] { return restorer_.run(); });
  if (with_.audit) with_.tasks.supervise([this] { return audit_.run(); });
}

void archive_service::stop() {
  if (ownership_.own_document()) {
    const auto until = std::chrono::steady_clock::now() + archive_patience;
    const auto audited = audit_.finish();
    uploader_.flush(archive_patience);
    if (with_.audit) audited.wait_until(until);
  }
  with_.tasks.cancel();
}

/// Without an archive nothing trims the journals of a cluster that had one.
boost::asio::awaitable<void> archive_service::end_journals() {
  constexpr std::chrono::seconds first_look(10), look_every(600);
  for (auto pause = first_look; co_await with_.tasks.sleep(pause); pause = look_every) {
    if (!with_.registry.claim()) continue;
    auto find = [this]() -> result<std::vector<archive_stream>> {
      std::vector<archive_stream> all{control_stream};
      const auto add = [&all](const tenant_id& owner, const tenant_record&) {
        all.push_back({owner});
        return true;
      };
      if (auto visited = visit_accounts(with_.node.kv, std::nullopt, add, true); !visited) return visited.error();
      // An idle stream keeps its mark, so that a start without the settings costs few uploads.
      std::erase_if(all, [this](const archive_stream& stream) {
        if (!with_.leads(stream)) return true;
        auto taken = with_.snapshot_of(stream);
        return !taken || !taken->select_changes() || taken->journal_bytes() == 0;
      });
      return all;
    };
    const auto marked = co_await with_.run(std::move(find));
    if (!marked) continue;
    for (const auto& stream : *marked) {
      archive_step step{.what = archive_step::kind::end};
      static_cast<void>(co_await with_.enter(stream, std::move(step)));
    }
  }
}

// ---- requests -------------------------------------------------------------------------------------------------------

boost::asio::awaitable<void> archive_service::watch_emptiness() {
  constexpr std::chrono::seconds look_every(1);
  while (may_be_empty_ && !with_.tasks.cancelled()) {
    if (ownership_.last().now != owner_state::own) {
      const auto occupant = co_await with_.roll.first_with_data();
      if (occupant && *occupant) may_be_empty_ = false;
    }
    if (ownership_.last().now == owner_state::own) may_be_empty_ = false;
    co_await with_.tasks.sleep(look_every);
  }
}

bool archive_service::awaits_restore() const {
  if (!may_be_empty_ || !is_configured() || !format_gate::allows(format_gate::release_0_4)) return false;
  const auto now = ownership_.last().now;
  return with_.groups.sum(&group_status::collections) == 0 &&
         (now == owner_state::foreign || (now == owner_state::unknown && with_.registry.timeline() == 0));
}

bool archive_service::holds_tenants() const {
  return with_.registry.pending_count() != 0 || with_.registry.restores_control() || awaits_restore();
}

bool archive_service::lacks_keys() const {
  return with_.registry.restores_control() || (awaits_restore() && !with_.registry.restore());
}

bool archive_service::holds(const tenant_id& tenant) const {
  return is_pending(with_.registry, with_.standings, tenant, with_.node.time.unix_ms());
}

archive_reply<void> archive_service::await_tenant(tenant_id tenant, wait_time patience) {
  auto& changed = with_.registry.changed;
  if (awaits_restore() && !with_.registry.restore()) {
    // A bucket that does not answer holds no request for long.
    auto checked = changed.wait([this] { return ownership_.last().now != owner_state::unknown; },
                                std::min<wait_time>(patience, archive_patience));
    if (const bool in_time = co_await std::move(checked); !in_time) may_be_empty_ = false;
    if (awaits_restore())
      co_return failure(ec::not_ready,
                        "This cluster is empty, and waits for an operator to restore it from its archive");
  }
  constexpr wait_time look_every = std::chrono::milliseconds(250);
  const auto until_us = with_.node.time.steady_us() + patience.count();
  while (holds(tenant)) {
    const auto pending = with_.registry.pending(tenant);
    if (pending && !pending->error.empty())
      co_return failure(ec::tenant_unavailable, "The tenant could not be restored from the archive; ask the operator");
    const wait_time left(until_us - with_.node.time.steady_us());
    if (left <= wait_time()) {
      failure later(ec::not_ready, "The tenant is being restored from the archive; retry");
      later.retry_after_seconds = 1;
      co_return later;
    }
    if (pending) restorer_.hurry(tenant);
    auto restored = changed.wait([this, tenant] { return !holds(tenant); }, std::min(left, look_every));
    co_await std::move(restored);
  }
  co_return result<void>();
}

boost::asio::awaitable<bool> archive_service::await_decisions() {
  const auto& registry = with_.registry;
  const auto is_archived = [&registry, index = registry.decision_index()] {
    return registry.archived_index() >= index;
  };
  // During an outage only the first decision waits.
  const auto archived = registry.archived_index();
  const bool is_stalled = stalled_at_ == archived || !check_usable();
  auto waiting = registry.changed.wait(is_archived, is_stalled ? wait_time() : archive_patience);
  const bool in_time = co_await std::move(waiting);
  if (!in_time) stalled_at_ = archived;
  co_return in_time;
}

// ---- operators ------------------------------------------------------------------------------------------------------

result<void> archive_service::check_usable() const {
  if (!is_configured()) return failure(ec::conflict, "This node has no archive; set archive.dir or archive.s3");
  return format_gate::allows(format_gate::release_0_4) ? result<void>() : format_gate::not_finalized("The archive");
}

archive_service::status archive_service::describe() const {
  status now{.state = "off", .location = with_.location, .restore = with_.registry.restore()};
  with_.registry.each_pending([&now](const tenant_id& tenant, const pending_tenant& one) {
    if (one.error.empty())
      ++now.tenants_left;
    else
      now.failed.emplace_back(tenant, one.error);
    return true;
  });
  if (!is_configured()) return now;
  const auto found = ownership_.last();
  if (found.newest) now.earliest_ms = found.newest->document.earliest_ms;
  now.age_seconds = uploader_.age_seconds();
  if (const auto usable = check_usable(); !usable) {
    now.state = "waiting";
    now.problem = usable.error().message;
  } else if (found.now == owner_state::own) {
    now.problem = with_.registry.restores_control() ? restorer_.problem() : uploader_.problem();
    now.state = now.problem.empty() ? "active" : "failing";
    if (now.problem.empty() && uploader_.is_catching_up()) {
      now.state = "waiting";
      now.problem = "The node is uploading the changes that it has taken over";
    }
  } else {
    now.problem = found.why.log_text.empty() ? found.why.message : found.why.log_text;
    now.state = found.now == owner_state::foreign       ? "foreign"
                : found.now == owner_state::unreachable ? "failing"
                                                        : "waiting";
  }
  return now;
}

std::string archive_service::fault() const {
  constexpr double late_seconds = 60;
  if (with_.registry.pending_count() != 0) return "Some tenants are not restored yet; run `wagglectl archive status`";
  if (!is_configured()) return {};
  const auto now = ownership_.last().now;
  if (now == owner_state::foreign) return "The archive belongs to another cluster; run `wagglectl archive status`";
  const bool is_late = uploader_.age_seconds() > late_seconds + 2e-3 * static_cast<double>(with_.interval_ms);
  return now == owner_state::unreachable || is_late ? "The archive is behind; run `wagglectl archive status`" : "";
}

archive_reply<void> archive_service::restore(std::optional<tenant_id> failed_tenant, std::int64_t at_ms) {
  if (const auto usable = check_usable(); !usable) co_return usable;
  if (failed_tenant) co_return co_await restorer_.retry(*failed_tenant, at_ms);
  co_return co_await restorer_.begin(at_ms);
}

archive_reply<void> archive_service::claim() {
  if (const auto usable = check_usable(); !usable) co_return usable;
  const auto found = co_await ownership_.check();
  if (found.has_vanished) {
    if (with_.registry.pending_count() != 0 || with_.registry.restores_control())
      co_return failure(ec::conflict, "The restore still needs the archive; bring that back first");
    if (const auto begun = co_await ownership_.begin_anew(); !begun) co_return begun;
    co_await ownership_.check();
    co_return result<void>();
  }
  if (found.now == owner_state::unreachable) co_return found.why;
  if (found.now != owner_state::foreign) co_return result<void>();
  // Its empty control plane would take the place of the archived one.
  const auto occupant = co_await with_.roll.first_with_data();
  if (!occupant) co_return occupant.error();
  if (!*occupant)
    co_return failure(ec::conflict,
                      "This cluster is empty; restore the archive with `wagglectl archive restore`, or configure "
                      "another location");
  const stream_name control{control_stream};
  if (const auto key = co_await keys_.find(control); !key && key.error().code != ec::backup_corrupt)
    co_return key.error();
  std::vector<operation> record{record_of(ownership_.claim_after(found.newest, newest_time))};
  if (const auto written = co_await with_.write_records(std::move(record)); !written) co_return written;
  auto owned = with_.registry.changed.wait([this] { return ownership_.own_document().has_value(); }, archive_patience);
  co_await std::move(owned);
  co_return result<void>();
}

archive_reply<std::shared_ptr<tenant_view>> archive_service::view(tenant_context who, std::int64_t at_ms,
                                                                  const std::atomic<bool>& stop) {
  if (const auto usable = check_usable(); !usable) co_return usable.error();
  const auto found = co_await ownership_.check();
  const auto owner = ownership_.own_document();
  if (!owner) co_return found.why;
  const auto now_ms = with_.node.time.unix_ms();
  if (const auto fits = check_restorable(*owner, at_ms, now_ms); !fits) co_return fits.error();
  archive_fetcher fetcher(with_, keys_);
  const archive_stream stream{who.tenant()};
  const auto fetched = co_await fetcher.fetch(with_.name_of(stream), cuts_at(owner->timelines, at_ms), stop);
  if (!fetched) co_return fetched.error();
  if (!fetched->time_ms) co_return failure::validation("at", "is before the tenant's first state in the archive");
  auto open = [this, scratch = fetched->store, who, now_ms]() -> result<std::shared_ptr<tenant_view>> {
    if (auto finished = finish_tasks(*scratch, who.tenant(), now_ms); !finished) return finished.error();
    scratch->read_offloaded_by(with_.node.kv.offloads());
    auto taken = tenant_view::take(*scratch, who, now_ms);
    if (!taken) return taken.error();
    struct view_of_scratch {
      std::shared_ptr<kv_store> store;
      tenant_view view;
    };
    const auto both = std::make_shared<view_of_scratch>(scratch, std::move(*taken));
    return std::shared_ptr<tenant_view>(both, &both->view);
  };
  co_return co_await with_.run(std::move(open));
}

archive_reply<std::vector<archived_audit_piece>> archive_service::read_audit(std::string after) {
  if (const auto usable = check_usable(); !usable) co_return usable.error();
  co_return co_await audit_.read(std::move(after));
}

// ---- other services -------------------------------------------------------------------------------------------------

/// The decision goes first: a restore that lacked it would take the tenant for one whose key is lost.
boost::asio::awaitable<void> archive_service::erase_until_done(stream_name name,
                                                               std::shared_ptr<std::atomic<bool>> done) {
  const auto decided = with_.registry.decision_index();
  const auto is_decided = [this, decided] { return with_.registry.archived_index() >= decided; };
  auto waiting = with_.tasks.wait(with_.registry.changed, is_decided);
  if (const bool goes_on = co_await std::move(waiting); !goes_on) co_return;
  auto attempt = [this, name]() -> boost::asio::awaitable<bool> {
    const auto found = co_await ownership_.check();
    if (found.now != owner_state::own) co_return false;
    const auto erased = co_await collector_.erase(name);
    co_return erased.has_value();
  };
  const backoff delays;
  auto retrying = with_.tasks.retry(delays, attempt);
  *done = co_await std::move(retrying);
  with_.registry.changed.notify();
}

boost::asio::awaitable<bool> archive_service::erase(tenant_id tenant, std::uint64_t generation) {
  // Before the upgrade is finalized nothing is archived.
  if (!check_usable()) co_return true;
  const auto done = std::make_shared<std::atomic<bool>>(false);
  with_.tasks.spawn(erase_until_done({{tenant}, generation}, done));
  auto waiting = with_.registry.changed.wait([done] { return done->load(); }, archive_patience);
  co_return co_await std::move(waiting);
}

archive_reply<void> archive_service::publish_key_links() {
  if (!is_configured()) co_return result<void>();
  const auto sent = co_await keys_.publish_links();
  if (sent) co_return sent;
  co_return failure(ec::conflict,
                    "The node uses the new master key, but the archive still needs the old one; keep it, and repeat "
                    "the rotation once this is fixed: " +
                        sent.error().log_text);
}

}  // namespace waggle
