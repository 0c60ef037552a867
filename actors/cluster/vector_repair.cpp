#include "actors/cluster/vector_repair.hpp"

#include <algorithm>
#include <chrono>

#include "actors/data/shared_vectors.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/kv/archived_shard.hpp"
#include "storage/kv/damage_registry.hpp"
#include "storage/kv/linked_files.hpp"
#include "storage/kv/quarantined_records.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/kv/value_sharing.hpp"

namespace waggle {

void vector_repair::start() {
  tasks_.every(std::chrono::seconds(1), [this] { return repair_damaged(); });
}

boost::asio::awaitable<result<std::string>> vector_repair::answer(std::string request) {
  auto read = [this, &request]() -> result<std::string> {
    constexpr std::size_t reply_bytes = 4U << 20;
    byte_reader r(std::string_view(request).substr(1));
    std::string reply, value;
    while (r.left() > 0 && reply.size() < reply_bytes) {
      const auto key = r.text();
      if (!r.ok() || !holds_point_record(key)) return failure(ec::bad_request);
      if (!kv_.get(kv_family::points, key, value)) value.clear();
      byte_writer(reply).text(value);
    }
    return reply;
  };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, read);
}

task_group::task vector_repair::repair_damaged() {
  if (rpc_) damaged_.merge(value_sharing(kv_).take_damaged());
  const auto began = std::chrono::steady_clock::now();
  const auto changes = quarantined_records(kv_).changes();
  if (settled_changes_ != changes) {
    const bool ended = co_await end_quarantines();
    if (ended) settled_changes_ = changes;
  }
  for (auto next = damaged_.begin(); next != damaged_.end();) {
    const auto at = next++;
    const bool repaired = co_await repair(*at, std::nullopt);
    if (!repaired) continue;
    value_sharing(kv_).note_repaired(*at);
    damaged_.erase(at);
  }
  // An attempt reads the whole shard, so futile ones get a tenth of the time.
  const auto took = std::chrono::duration_cast<wait_time>(std::chrono::steady_clock::now() - began);
  if (!damaged_.empty() || settled_changes_ != changes)
    co_await tasks_.sleep(std::min<wait_time>(10 * took, std::chrono::minutes(5)));
}

boost::asio::awaitable<bool> vector_repair::end_quarantines() {
  auto list = [this] { return quarantined_records(kv_).marks(); };
  const auto marks = co_await run_in(rt_, work_class::maintenance, tenant_id{}, list);
  if (!marks) co_return false;
  bool settled = true;
  std::set<std::pair<tenant_id, collection_id>> left;
  for (const auto& mark : *marks) {
    bool sound = true;
    const auto key = shard_of_prefix(mark.first);
    for (const char kind : {point_key_kind, snapshot_key_kind, history_key_kind}) {
      const bool repaired = co_await repair(mark.first, kind);
      if (repaired) continue;
      sound = false;
      const bool reported = co_await report(mark.first, kind);
      if (reported) left.emplace(key.owner, key.collection);
      // A single node's history cannot be repaired, and ends by itself.
      if (reported || rpc_) settled = false;
    }
    if (tasks_.cancelled()) co_return false;
    if (sound) {
      auto unmark = [&] { return quarantined_records(kv_).unmark(mark.first, mark.second); };
      const auto unmarked = co_await run_in(rt_, work_class::maintenance, tenant_id{}, unmark);
      if (!unmarked) settled = false;
      logged_history_.erase(mark.first);
    }
  }
  kv_.damage().clear_if([&left](const damage_report& one) {
    return one.kind == damage_kind::quarantined && one.tenant && one.collection &&
           !left.contains({*one.tenant, *one.collection});
  });
  co_return settled;
}

boost::asio::awaitable<bool> vector_repair::report(std::string shard, char kind) {
  auto work = [&]() -> result<bool> {
    const auto key = shard_of_prefix(shard);
    const bool in_use = !is_history_only(kv_, shard, kind);
    std::string where = "the history";
    if (in_use) where = kind == point_key_kind ? "points" : "a snapshot";
    const damage_report found{damage_kind::quarantined, key.owner, key.collection, "", "lost vectors in " + where};
    if (in_use ? kv_.damage().report(found) : logged_history_.insert(shard).second)
      log_event(in_use ? log_level::error : log_level::warn, "store", "records with lost vectors are quarantined",
                {{"tenant", to_string(key.owner)}, {"collection", to_string(key.collection)}, {"in", where}});
    return in_use;
  };
  const auto reported = co_await run_in(rt_, work_class::maintenance, tenant_id{}, work);
  co_return !reported || *reported;
}

boost::asio::awaitable<bool> vector_repair::repair(std::string shard, std::optional<char> kind) {
  const auto key = shard_of_prefix(shard);
  const auto members = groups_.home_of(key.owner).status->members();
  std::uint64_t found = 0, left = 0;
  for (std::string after; !tasks_.cancelled();) {
    auto find = [&] {
      return kind ? quarantined_records(kv_).keys(shard, *kind, after) : value_sharing(kv_).damaged_keys(shard, after);
    };
    auto keys = co_await run_in(rt_, work_class::maintenance, tenant_id{}, find);
    if (!keys) co_return false;
    if (keys->empty()) break;
    if (!rpc_) co_return false;
    after = keys->back();
    found += keys->size();
    for (const auto& member : members)
      if (!keys->empty() && member.id != rpc_->self()) co_await repair_from(member.id, *keys, kind.has_value());
    left += keys->size();
  }
  // Sooner than the monitor would notice. The report about quarantined points names no file.
  if (found != 0 && left == 0 && !tasks_.cancelled())
    kv_.damage().clear_if([&](const damage_report& one) {
      if (one.kind != damage_kind::lost_vectors || one.tenant != key.owner || one.collection != key.collection)
        return false;
      const auto link = linked_files::id_of(one.file);
      return link ? !kind && link->shard == shard : kind == point_key_kind;
    });
  if (found != left)
    log_event(log_level::warn, "cluster", "damaged vectors were repaired from a replica",
              {{"tenant", to_string(key.owner)},
               {"collection", to_string(key.collection)},
               {"repaired", found - left},
               {"left", left}});
  co_return left == 0;
}

task_group::task vector_repair::repair_from(std::uint64_t member, std::vector<std::string>& keys, bool quarantined) {
  if (!rpc_->reaches(member)) co_return;
  std::string request(1, call);
  for (const auto& key : keys) byte_writer(request).text(key);
  auto asking = rpc_->call(member, "segments", std::move(request));
  const auto reply = co_await std::move(asking);
  if (!reply) co_return;
  auto patch = [&] {
    byte_reader copies(*reply);
    std::vector<std::string> left;
    for (auto& key : keys) {
      const auto copy = copies.text();
      const auto done = quarantined ? quarantined_records(kv_).heal(key, copy) : value_sharing(kv_).repair(key, copy);
      if (!done || !*done) left.push_back(std::move(key));
    }
    keys = std::move(left);
  };
  static_cast<void>(co_await run_in(rt_, work_class::maintenance, tenant_id{}, patch));
}

}  // namespace waggle
