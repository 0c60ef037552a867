#include "actors/backup/backup_arrival.hpp"

#include "actors/runtime/jobs.hpp"

namespace waggle {
namespace {
boost::asio::awaitable<result<void>> write_all(runtime& rt, packed_output& out, std::uint64_t bytes, const piece_source& next) {
  for (std::uint64_t have = 0; have < bytes;) {
    const auto piece = co_await next(have);
    if (!piece) co_return piece.error();
    if (piece->empty()) break;
    have += piece->size();
    auto write = [&out, &piece] { return out.write(*piece); };
    if (const auto written = co_await run_blocking(rt, std::move(write)); !written) co_return written;
  }
  co_return result<void>();
}
}  // namespace

boost::asio::awaitable<result<void>> take_file(runtime& rt, const backup_folder& folder, backup_record backup, piece_source next) {
  // Two who need it at the same time don't write into one.
  const auto part = folder.own_part(backup.user, backup.id);
  auto begin = [&folder, &backup, &part]() -> result<std::unique_ptr<packed_output>> {
    if (auto made = folder.prepare(backup.user); !made) return made.error();
    constexpr int as_it_is = 0;
    return packed_output::create(part, as_it_is);
  };
  auto out = co_await run_blocking(rt, std::move(begin));
  if (!out) co_return out.error();
  auto came = co_await write_all(rt, **out, backup.bytes, next);
  auto finish = [&folder, &out, &backup, &part, &came]() -> result<void> {
    if (came) {
      const auto facts = (*out)->finish();
      if (facts && facts->sha256 == backup.checksum) return folder.publish(part, backup);
      came = facts ? failure(ec::backup_corrupt) : facts.error();
    }
    backup_folder::drop(part);
    return came;
  };
  co_return co_await run_blocking(rt, std::move(finish));
}

}  // namespace waggle
