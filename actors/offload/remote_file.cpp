#include "actors/offload/remote_file.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <utility>

#include "actors/offload/object_transfer.hpp"
#include "actors/offload/shared_outcome.hpp"
#include "base/work_limit.hpp"
#include "base/work_refused.hpp"

namespace waggle {
namespace {
using downloaded_extents = shared_outcome<std::shared_ptr<const std::vector<std::string>>>;

/// It owns all that it uses, because the reader may give up first.
task_group::task download_for(std::shared_ptr<downloaded_extents> reader, offload_context& with, tenant_id owner,
                              object_descriptor object, std::vector<file_extent> extents) {
  auto got = co_await download_extents(with, owner, std::move(object), std::move(extents));
  if (got)
    reader->set(std::make_shared<const std::vector<std::string>>(std::move(*got)));
  else
    reader->set(got.error());
}

[[noreturn]] void refuse_for_now(failure why) {
  why.code = ec::not_ready;
  why.retry_after_seconds = 1;
  throw work_refused(std::move(why));
}
}  // namespace

remote_file::remote_file(offload_context& with, const tenant_id& owner, object_descriptor object, std::uint64_t offset,
                         std::uint64_t size)
    : with_(with), owner_(owner), object_(std::move(object)), offset_(offset), size_(size) {}

void remote_file::switch_to(file_reader local) {
  const std::lock_guard guard(lock_);
  local_ = std::make_shared<const file_reader>(std::move(local));
}

std::shared_ptr<const file_reader> remote_file::local() const {
  const std::lock_guard guard(lock_);
  return local_;
}

bool remote_file::copy_prefetched(const file_range& range) const {
  const auto behind = prefetched_.upper_bound(range.offset);
  if (behind == prefetched_.begin()) return false;
  const auto& [begin, bytes] = *std::prev(behind);
  if (range.offset + range.to.size() > begin + bytes.size()) return false;
  bytes.copy(range.to.data(), range.to.size(), range.offset - begin);
  return true;
}

bool remote_file::read(std::span<const file_range> ranges) const {
  std::vector<file_range> missing;
  for (const auto& range : ranges)
    if (!copy_prefetched(range)) missing.push_back(range);
  if (missing.empty()) return true;
  work_limit::before_waiting();
  if (!local() && download(missing)) return true;
  return std::ranges::all_of(missing, [file = local()](const file_range& range) {
    const auto bytes = file->read(range.offset, range.to.size());
    if (bytes) std::ranges::copy(*bytes, range.to.begin());
    return bytes.has_value();
  });
}

bool remote_file::download(std::span<const file_range> ranges) const {
  constexpr std::chrono::seconds patience(5);
  constexpr std::chrono::milliseconds step(1);
  const failure too_slow(ec::not_ready, "The collection is offloaded, and is being fetched from the bucket; retry");
  // That worker would have to run the download.
  if (with_.tasks.context().get_executor().running_in_this_thread()) refuse_for_now(too_slow);
  std::vector<file_extent> extents;
  for (const auto& range : ranges) extents.push_back({offset_ + range.offset, range.to.size()});
  const auto running = std::make_shared<downloaded_extents>();
  with_.tasks.spawn(download_for(running, with_, owner_, object_, std::move(extents)));
  for (const auto until = std::chrono::steady_clock::now() + patience; std::chrono::steady_clock::now() < until;) {
    const auto outcome = running->block(step);
    if (outcome && *outcome) {
      for (std::size_t i = 0; i < ranges.size(); ++i) std::ranges::copy((***outcome)[i], ranges[i].to.begin());
      return true;
    }
    if (local()) return false;
    if (outcome) refuse_for_now(outcome->error());
    if (with_.stopping) break;
    work_limit::check();
  }
  refuse_for_now(too_slow);
}

}  // namespace waggle
