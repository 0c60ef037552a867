#include "net/qdrant/snapshot_checksums.hpp"

#include "actors/operations/archived_snapshots.hpp"
#include "actors/operations/point_reads.hpp"
#include "base/checksum.hpp"
#include "base/crypto.hpp"
#include "net/qdrant/snapshots.hpp"
#include "storage/apply/records.hpp"

namespace waggle::qdrant {
namespace {

std::string file_key(collection_record of, const snapshot_record& snapshot) {
  of.task.reset();
  return sha256_hex(to_string(of.owner) + snapshot.id + encode_snapshot(snapshot) + encode_collection(of));
}

}  // namespace

class snapshot_checksums::hashed_download final : public snapshot_download {
 public:
  hashed_download(snapshot_checksums& all, std::string key, std::unique_ptr<snapshot_download> file)
      : all_(all), key_(std::move(key)), file_(std::move(file)) {}

  boost::asio::awaitable<result<std::string>> next_piece() override {
    auto piece = co_await file_->next_piece();
    if (!piece) co_return piece;
    hash_.add(*piece);
    if (file_->finished()) all_.keep(key_, hash_.take_hex());
    co_return piece;
  }
  bool finished() const override { return file_->finished(); }

 private:
  snapshot_checksums& all_;
  const std::string key_;
  const std::unique_ptr<snapshot_download> file_;
  sha256_stream hash_;
};

std::string snapshot_checksums::find(const collection_record& of, const snapshot_record& snapshot) const {
  const auto key = file_key(of, snapshot);
  const std::scoped_lock hold(mutex_);
  const auto found = known_.find(key);
  return found == known_.end() ? std::string() : found->second;
}

std::unique_ptr<snapshot_download> snapshot_checksums::observe(std::unique_ptr<snapshot_download> file,
                                                               const collection_record& of,
                                                               const snapshot_record& snapshot) {
  if (!find(of, snapshot).empty()) return file;
  return std::make_unique<hashed_download>(*this, file_key(of, snapshot), std::move(file));
}

void snapshot_checksums::keep(const std::string& key, std::string checksum) {
  constexpr std::size_t entries_max = 4096;
  const std::scoped_lock hold(mutex_);
  const auto next = std::next(known_.insert_or_assign(key, std::move(checksum)).first);
  // Keys are digests, so this evicts at random.
  if (known_.size() > entries_max) known_.erase(next == known_.end() ? known_.begin() : next);
}

std::shared_ptr<snapshot_checksums> make_snapshot_checksums() { return std::make_shared<snapshot_checksums>(); }

boost::asio::awaitable<std::vector<std::string>> checksums_of(snapshot_file_context& c,
                                                              std::span<const snapshot_record> snapshots,
                                                              std::uint64_t bytes_max) {
  std::vector<std::string> all(snapshots.size());
  if (c.files == nullptr || snapshots.empty()) co_return all;
  const auto archived = co_await ops::archived_snapshots(c, c.scope.path_value(0));
  if (!archived) co_return all;
  for (const auto& one : *archived)
    for (std::size_t i = 0; i < snapshots.size(); ++i)
      if (snapshots[i].id == one.snapshot.id) all[i] = one.file.checksum;
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return all;
  const auto& record = (*reader)->record();
  const auto spare_ms = c.scope.deadline_ms() / 2;
  for (std::size_t i = 0; i < snapshots.size(); ++i) {
    const auto& snapshot = snapshots[i];
    if (!all[i].empty()) continue;
    if (record.task && record.task->kind == task_kind::snapshot && record.task->snapshot == snapshot.id) continue;
    all[i] = c.checksums->find(record, snapshot);
    if (!all[i].empty() || snapshot.bytes > bytes_max) continue;
    bytes_max -= snapshot.bytes;
    const auto file = c.checksums->observe(c.files->download(c.scope.who(), record, snapshot), record, snapshot);
    while (!file->finished() && c.scope.deadline_ms() > spare_ms)
      if (const auto piece = co_await file->next_piece(); !piece) break;
    all[i] = c.checksums->find(record, snapshot);
  }
  co_return all;
}

}  // namespace waggle::qdrant
