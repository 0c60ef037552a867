#include "actors/tenancy/scrubber.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <fstream>

#include "actors/data/collection_reader.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/tenancy/quarantine_scrub.hpp"
#include "actors/tenancy/segment_scrub.hpp"
#include "base/log.hpp"
#include "base/mapping_guard.hpp"
#include "base/text_out.hpp"
#include "metrics/metrics.hpp"
#include "storage/kv/damage_registry.hpp"

namespace waggle {
namespace {
/// It has a low priority, and no tenant's request needs it.
constexpr auto scrub_pool = work_class::backup;
constexpr char begin_scrub = 'B';

/// An empty file, whose modification time carries the schedule over restarts.
std::filesystem::path last_scrub_file(const node_services& node) { return node.data_dir / "_node" / "last_scrub"; }

std::string_view outcome_name(scrub_outcome outcome) {
  constexpr std::array<std::string_view, 4> names{"repaired", "rebuilding", "damaged", "history_only"};
  return names[static_cast<std::size_t>(outcome)];
}

void write_unless_empty(json_writer& w, std::string_view name, const std::string& text) {
  if (text.empty())
    w.key(name).null();
  else
    w.member(name, text);
}

void write_finding(json_writer& w, const scrub_finding& found) {
  w.begin_object().member("file", found.file);
  write_unless_empty(w, "tenant", found.tenant ? to_string(*found.tenant) : "");
  write_unless_empty(w, "collection_id", found.collection ? to_string(*found.collection) : "");
  w.member("problem", found.problem).member("outcome", outcome_name(found.outcome)).end_object();
}
}  // namespace

scrubber::scrubber(parts with) : with_(std::move(with)) {
  const auto show = [this](metric_kind kind, const char* name, const char* help, const auto& value) {
    with_.metrics.family(kind, name, help).sampled({}, [&value] { return static_cast<double>(value.load()); });
  };
  show(metric_kind::counter, "waggle_scrub_bytes_total", "Bytes that the scrub has read", bytes_total_);
  show(metric_kind::counter, "waggle_scrub_damaged_files_total", "Damaged files that the scrub has found",
       damaged_total_);
  show(metric_kind::counter, "waggle_scrub_passes_total", "Finished passes of the scrub", finished_);
  show(metric_kind::gauge, "waggle_scrub_last_finished_timestamp_seconds",
       "When the last pass of the scrub finished; 0 if none has", last_finished_s_);
}

void scrubber::start() {
  constexpr std::int64_t after_start_s = 3600;  // loads and catch-up need the disk first
  if (struct stat about = {}; ::stat(last_scrub_file(with_.node).c_str(), &about) == 0)
    last_finished_s_ = about.st_mtime;
  const auto interval = with_.interval_seconds;
  const auto left_s = last_finished_s_ + interval - with_.node.time.unix_ms() / 1000;
  due_us_ = with_.node.time.steady_us() + 1'000'000 * std::clamp(left_s, std::min(interval, after_start_s), interval);
  tasks_.every(std::chrono::milliseconds(250), [this] { return step(); });
  tasks_.every(std::chrono::seconds(1), [this] { return reload_damaged(); });
}

void scrubber::stop() {
  tasks_.cancel();
  const std::lock_guard lock(mutex_);
  pacer_.interrupt();
}

boost::asio::awaitable<result<std::string>> scrubber::ask_member(std::uint64_t member, bool begin) {
  if (member == 0 || !with_.peers || member == with_.peers->self()) co_return status(begin);
  std::string request(1, call);
  if (begin) request += begin_scrub;
  auto asking = with_.peers->call(member, "segments", std::move(request));
  auto reply = co_await std::move(asking);
  if (reply && reply->starts_with('{')) co_return reply;
  co_return failure(ec::not_ready,
                    "Node " + std::to_string(member) + " is unreachable, or runs a release without the scrub");
}

boost::asio::awaitable<result<std::string>> scrubber::answer(std::string request) {
  co_return status(request.ends_with(begin_scrub));
}

std::string scrubber::status(bool begin) {
  const std::lock_guard lock(mutex_);
  // A running pass may already have read the file that the operator worries about.
  if (begin) awaited_ = finished_ + (activity_ == activity::requested ? 2 : 1);
  if (begin && activity_ == activity::scheduled) pacer_.interrupt();
  std::string out;
  json_writer w(out);
  w.begin_object().member("running", activity_ != activity::idle || awaited_ > finished_);
  w.member("finished", finished_.load()).member("awaited", awaited_);
  w.member("files", last_.files).member("bytes", last_.bytes).member("damaged", last_.damaged);
  w.key("findings").begin_array();
  for (const auto& found : last_.findings) write_finding(w, found);
  w.end_array();
  write_unless_empty(w, "error", last_.error);
  w.end_object();
  return out;
}

bool scrubber::begin_if_due() {
  const std::lock_guard lock(mutex_);
  const bool requested = awaited_ > finished_;
  const bool scheduled = with_.interval_seconds != 0 && with_.node.time.steady_us() >= due_us_;
  if (tasks_.cancelled() || !(requested || scheduled)) return false;
  activity_ = requested ? activity::requested : activity::scheduled;
  pacer_.reset(requested ? 0 : with_.bytes_per_second);
  current_ = {};
  return true;
}

task_group::task scrubber::step() {
  if (!begin_if_due()) co_return;
  std::set<tenant_id> tenants;
  auto shared = [this, &tenants] {
    tenants = tenants_with_files(with_.node);
    return scrub_database(std::nullopt);
  };
  note_error(co_await run_in(with_.node.rt, scrub_pool, tenant_id{}, shared));
  for (const auto& owner : tenants)
    if (pacer_.admit(0)) co_await scrub_tenant(owner);
  auto quarantined = [this] { return scrub_quarantined_records(with_.node.kv, with_.node.data_dir, observer()); };
  note_error(co_await run_in(with_.node.rt, scrub_pool, tenant_id{}, quarantined));
  auto touch = [this] { std::ofstream(last_scrub_file(with_.node)).close(); };
  if (pacer_.admit(0)) note_error(co_await run_in(with_.node.rt, scrub_pool, tenant_id{}, touch));

  const std::lock_guard lock(mutex_);
  activity_ = activity::idle;
  if (!pacer_.admit(0)) co_return;
  last_ = std::exchange(current_, {});
  last_finished_s_ = with_.node.time.unix_ms() / 1000;
  due_us_ = with_.node.time.steady_us() + 1'000'000 * with_.interval_seconds;
  ++finished_;
  log_event(last_.error.empty() ? log_level::info : log_level::warn, "scrub", "a pass of the scrub has finished",
            {{"files", last_.files}, {"bytes", last_.bytes}, {"damaged", last_.damaged}, {"error", last_.error}});
}

result<void> scrubber::scrub_database(std::optional<tenant_id> owner) {
  auto to = observer();
  to.found = [this](scrub_finding found) { note_finding(classify_finding(with_.node.kv, std::move(found))); };
  return store_scrub(with_.node.kv, owner, to).run(!with_.groups.any(&group_status::disk_full));
}

task_group::task scrubber::scrub_tenant(tenant_id owner) {
  const auto who = co_await with_.grants.grant(owner);
  if (!who) {
    if (who.error().code != ec::tenant_not_found) note_error(who.error());
    co_return;
  }
  std::vector<scrub_finding> segments;
  // The database comes first: patching a linked file repairs its segment too.
  auto verify = [&] {
    note_error(scrub_database(owner));
    auto to = observer();
    to.found = [&segments](scrub_finding found) { segments.push_back(std::move(found)); };
    return scrub_segments(with_.node, *who, to);
  };
  note_error(co_await run_in(with_.node.rt, scrub_pool, tenant_id{}, verify));
  for (auto& found : segments) {
    auto& damage = with_.node.kv.damage();
    damage.report({damage_kind::corrupt_file, owner, found.collection, found.file, found.problem});
    const bool loaded = co_await load_collection(owner, *found.collection);
    if (loaded) {
      damage.clear_file(damage_kind::corrupt_file, found.file);
      found.outcome = scrub_outcome::rebuilding;
    }
    note_finding(std::move(found));
  }
}

store_scrub::observer scrubber::observer() {
  const auto pace = [this](std::uint64_t bytes) {
    current_.bytes += bytes;
    bytes_total_ += bytes;
    return pacer_.admit(bytes);
  };
  return {pace, [this] { ++current_.files; }, [this](scrub_finding found) { note_finding(std::move(found)); }};
}

void scrubber::note_finding(scrub_finding found) {
  constexpr std::ptrdiff_t listed_per_outcome = 100;
  ++current_.damaged;
  ++damaged_total_;
  log_event(found.outcome == scrub_outcome::damaged ? log_level::error : log_level::warn, "scrub",
            "the scrub found a damaged file",
            {{"file", found.file}, {"why", found.problem}, {"outcome", outcome_name(found.outcome)}});
  if (std::ranges::count(current_.findings, found.outcome, &scrub_finding::outcome) < listed_per_outcome)
    current_.findings.push_back(std::move(found));
}

void scrubber::note_error(const result<void>& outcome) {
  if (outcome || !current_.error.empty()) return;
  const auto why = outcome.error();
  current_.error = "Some files could not be verified: " + (why.log_text.empty() ? why.message : why.log_text);
}

task_group::task scrubber::reload_damaged() {
  const auto epoch = mapping_guard::epoch();
  if (std::exchange(damage_epoch_, epoch) == epoch) co_return;
  std::vector<shard_key> shards;
  for (const auto& [key, loaded] : with_.node.loaded->list())
    if (const auto cell = loaded.lock(); cell && cell->shows_damaged_file()) shards.push_back(key);
  for (const auto& shard : shards) static_cast<void>(co_await load_collection(shard.owner, shard.collection));
}

boost::asio::awaitable<bool> scrubber::load_collection(tenant_id owner, collection_id id) {
  auto& rt = with_.node.rt;
  const auto who = co_await with_.grants.grant(owner);
  if (!who || tasks_.cancelled() || with_.groups.home_of(owner).status->elsewhere) co_return false;
  auto look_up = [&] { return name_of_local_collection(with_.node, *who, id); };
  const auto name = co_await run_blocking(rt, look_up);
  if (!name) co_return false;
  const open_tenant find{*who};
  const auto tenant = co_await ask<tenant_actor>(rt, with_.directory, find, limits::ask_deadline_ms_max);
  if (!tenant) co_return false;
  open_collection load{*who, *name, true};
  const auto reader =
      co_await ask<std::shared_ptr<const collection_reader>>(rt, *tenant, std::move(load), limits::ask_deadline_ms_max);
  co_return reader.has_value() || reader.error().code == ec::deadline_exceeded;  // a long load goes on
}

}  // namespace waggle
