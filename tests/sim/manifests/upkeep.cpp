// A replica's own work on its files: it builds or fetches what it lacks, and deletes what nothing needs.
#include "node.hpp"

namespace waggle::sim::manifests {

void node::keep_up() {
  if (in_.time.now_us() < stalled_until_us_) return;
  if (in_.time.chance(10)) scrub();
  obtain_part();
  if (in_.time.chance(40)) collect_garbage();
  continue_transfer();
}

void node::scrub() {
  in_.events["damaged files found"] += static_cast<std::int64_t>(
      std::erase_if(parts_.files, [](const auto& one) { return checksum_of(one.second.rows) != one.first.checksum; }));
}

/// A part that only a recipe needs is never written, unless it is lost.
void node::obtain_part() {
  const auto named = state_.parts();
  std::vector<part> missing;
  for (const auto& one : parts_.needed_for(named))
    if (!parts_.files.contains(one) && (named.contains(one) || !parts_.whole(one))) missing.push_back(one);
  for (int i = 0; i < 4 && !missing.empty(); ++i) {
    const auto wanted = missing[static_cast<std::size_t>(in_.time.between(0, std::ssize(missing) - 1))];
    if (auto rows = parts_.whole(wanted); rows && in_.time.chance(70)) {
      ++in_.events["files built"];
      write_file(wanted, std::move(*rows));
    } else {
      fetch(wanted, in_.any().id());
    }
  }
}

void node::fetch(const part& wanted, std::uint64_t from) {
  in_.send(id_, from, [wanted, asker = id_](node& peer) {
    auto rows = peer.parts_.whole(wanted);
    const bool lost = !rows && peer.pinned_until_us_.contains(wanted);
    peer.in_.send(peer.id_, asker, [wanted, rows = std::move(rows), lost, sender = peer.id_](node& self) {
      if (lost && self.incoming_ && self.incoming_->what->sender == sender) self.incoming_->lost.insert(wanted);
      if (!rows) return;
      ++self.in_.events["files fetched"];
      self.write_file(wanted, *rows);
    });
  });
}

void node::write_file(const part& which, column rows) {
  if (!rows.empty() && in_.time.chance(in_.flip_percent)) rows.begin()->second += '!';
  if (checksum_of(rows) != which.checksum && in_.with != mutant::unverified_file) {
    ++in_.events["bad files refused"];
    return;
  }
  if (!parts_.files.try_emplace(which, std::move(rows)).second) return;
  if (in_.with == mutant::no_file_sync && parts_.pending.erase(which) != 0) store_is_synced_ = false;
  later(in_.time.between(1'000, 60'000), [this, which] {
    if (const auto found = parts_.files.find(which); found != parts_.files.end()) found->second.synced = true;
  });
}

void node::collect_garbage() {
  auto holders = state_;
  if (in_.with == mutant::forgets_snapshots)
    std::erase_if(holders.shards, [](const auto& one) { return one.second.snapshot_of != 0; });
  auto named = holders.parts();
  std::erase_if(pinned_until_us_, [this](const auto& one) { return one.second < in_.time.now_us(); });
  for (const auto& [one, until_us] : pinned_until_us_) named.insert(one);
  named.merge(incoming_parts());
  const auto needed = parts_.needed_for(named);
  const auto is_spent = [&](const auto& one) { return !needed.contains(one.first) || parts_.has_synced(one.first); };
  if (std::erase_if(parts_.pending, is_spent) != 0) store_is_synced_ = false;
  const auto deleted = std::erase_if(parts_.files, [&](const auto& one) { return !needed.contains(one.first); });
  in_.events["files deleted"] += static_cast<std::int64_t>(deleted);
  // No crash comes within a step, so this stands for a sync before the first file goes.
  if (deleted != 0 && in_.with != mutant::no_store_sync) sync_store();
}

}  // namespace waggle::sim::manifests
