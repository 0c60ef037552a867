#include "actors/backup/backup_copies.hpp"

#include <algorithm>

#include "actors/backup/backup_arrival.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
enum class question : std::uint8_t { part, keep, forget };  ///< the first byte
constexpr std::size_t part_bytes = 4u << 20;
constexpr int part_timeout_ms = 30'000, copy_timeout_ms = 600'000;

std::string about(question what, const backup_record& backup) {
  std::string body;
  byte_writer w(body);
  w.fixed(static_cast<std::uint8_t>(what));
  w.text(encode_backup(backup));
  return body;
}
}  // namespace

bool backup_copies::is_member(std::uint64_t node) const {
  const auto known = book_.find(node);
  return known && !known->member.removed;
}

std::vector<std::uint64_t> backup_copies::takers(const backup_record& backup) const {
  std::vector<std::uint64_t> able;
  for (const auto& member : book_.all()) {
    const bool keeps = std::ranges::find(backup.nodes, member.id) != backup.nodes.end();
    if (!member.removed && !member.draining && !keeps && lines_.reaches(member.id)) able.push_back(member.id);
  }
  return able;
}

boost::asio::awaitable<std::uint64_t> backup_copies::give(backup_record backup) {
  for (const auto node : takers(backup)) {
    auto body = about(question::keep, backup);
    const auto taken = co_await ask(node, std::move(body), copy_timeout_ms);
    if (taken) co_return node;
    log_event(log_level::warn, "backups", "a node did not take a copy of a backup", {{"node", node}, {"backup", backup.id}});
  }
  co_return 0;
}

backup_copies::reply<void> backup_copies::fetch(backup_record backup, const std::atomic<bool>* stop) {
  bool all_asked = true;
  // One that was made before there were several nodes says nothing of them.
  const auto keepers = backup.nodes.empty() ? takers(backup) : backup.nodes;
  for (const auto node : keepers) {
    if (node == self()) continue;
    result<void> here = failure(ec::not_ready);
    if (lines_.reaches(node)) here = co_await fetch_from(node, backup, stop);
    if (here) co_return here;
    all_asked = all_asked && here.error().code == ec::backup_corrupt;
  }
  if (all_asked) co_return failure(ec::backup_corrupt);
  co_return failure(ec::not_ready, "A node that stores the backup's file is unreachable; retry when it is back");
}

backup_copies::reply<void> backup_copies::fetch_from(std::uint64_t node, backup_record backup, const std::atomic<bool>* stop) {
  auto next = [this, node, &backup, stop](std::uint64_t offset) -> reply<std::string> {
    if (stop && *stop) co_return failure(ec::shutting_down);
    auto body = about(question::part, backup);
    byte_writer(body).fixed(offset);
    co_return co_await ask(node, std::move(body), part_timeout_ms);
  };
  co_return co_await take_file(rt_, folder_, backup, std::move(next));
}

boost::asio::awaitable<void> backup_copies::forget(backup_record backup) {
  for (const auto node : backup.nodes)
    if (node != self() && lines_.reaches(node)) {
      auto body = about(question::forget, backup);
      static_cast<void>(co_await ask(node, std::move(body), part_timeout_ms));
    }
}

backup_copies::reply<std::string> backup_copies::answer(std::uint64_t from, std::string body) {
  byte_reader r(body);
  const auto what = static_cast<question>(r.fixed<std::uint8_t>());
  auto backup = decode_backup(r.text());
  if (!backup) co_return backup.error();
  if (what == question::part) {
    const auto offset = r.fixed<std::uint64_t>();
    if (!r.done()) co_return failure(ec::bad_request);
    auto read = [this, &backup, offset] { return read_part_of(folder_.file(*backup), offset, part_bytes); };
    co_return co_await run_blocking(rt_, std::move(read));
  }
  if (!r.done()) co_return failure(ec::bad_request);
  result<void> done;
  if (what == question::keep) {
    done = co_await fetch_from(from, *backup);
  } else if (what == question::forget) {
    auto remove = [this, &backup]() -> result<void> {
      // Two who led one after the other may have made it: what is beside the file says whose it is.
      if (const auto in = file_input::open(folder_.meta(backup->user, backup->id)))
        if (const auto about = in->read(0, in->bytes()); about && about->find(backup->checksum) == std::string::npos) return {};
      return folder_.remove(backup->user, backup->id);
    };
    done = co_await run_blocking(rt_, std::move(remove));
  } else {
    done = failure(ec::bad_request);
  }
  if (!done) co_return done.error();
  co_return std::string();
}

}  // namespace waggle
