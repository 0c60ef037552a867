#include "actors/archive/archive_ownership.hpp"

#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

archive_reply<std::optional<archive_ownership::owner_object>> archive_ownership::read_newest() {
  std::string prefix(owners_folder), from_start;
  const auto page = co_await with_.list_page(std::move(prefix), std::move(from_start));
  if (!page) co_return page.error();
  for (const auto& one : page->objects) {
    const auto epoch = epoch_of_owner_object(one.key);
    if (!epoch) continue;
    const auto json = co_await with_.get(one.key, 0, one.bytes);
    if (!json) co_return json.error();
    auto document = decode_owner_document(json->value_or(""));
    if (!document) co_return document.error();
    owner_object newest{*epoch, std::move(*document)};
    co_return newest;
  }
  co_return std::nullopt;
}

archive_ownership::finding archive_ownership::judge(std::optional<owner_object> newest) const {
  const auto claim = with_.registry.claim();
  // A share that is not mounted looks empty. What went there would be missing from a restore.
  if (!newest && (with_.registry.archived_index() != 0 || with_.registry.restore()))
    return {state::unreachable, std::nullopt,
            failure(ec::conflict, "This cluster's archive is not at " + with_.location +
                                      "; mount it or correct the settings, or begin a new one there with `wagglectl "
                                      "archive claim`"),
            true};
  if (newest && (!claim || (newest->document.token != claim->token && newest->document.token != claim->previous)))
    return {state::foreign, std::move(newest),
            failure(ec::conflict,
                    "The archive belongs to another cluster, so nothing is archived. If this one is empty, run "
                    "`wagglectl archive restore`; else configure another location, or replace that cluster with "
                    "`wagglectl archive claim`")};
  if (newest && newest->document.timelines.back().number == claim->timeline.number)
    return {state::own, std::move(newest)};
  return {state::unclaimed, std::move(newest),
          failure(ec::not_ready,
                  "The archive has no owner object of this cluster yet; if this lasts, give all nodes the same "
                  "archive settings")};
}

archive_ownership::finding archive_ownership::remember(finding found) {
  const std::lock_guard guard(lock_);
  if (found.now != last_.now && found.now == state::own)
    log_event(log_level::info, "archive", "the archive is this cluster's", {{"location", with_.location}});
  else if (found.now != last_.now && found.now != state::unclaimed)
    log_event(log_level::error, "archive", "the archive cannot be written",
              {{"location", with_.location}, {"why", found.why.message}, {"detail", found.why.log_text}});
  last_ = found;
  with_.registry.changed.notify();
  return found;
}

archive_ownership::finding archive_ownership::last() const {
  const std::lock_guard guard(lock_);
  return last_;
}

std::optional<owner_document> archive_ownership::own_document() const {
  const auto found = last();
  if (found.now != state::own || found.newest->document.timelines.back().number != with_.registry.timeline())
    return std::nullopt;
  return found.newest->document;
}

boost::asio::awaitable<archive_ownership::finding> archive_ownership::check() {
  auto newest = co_await read_newest();
  co_return remember(newest ? judge(std::move(*newest)) : finding{state::unreachable, std::nullopt, newest.error()});
}

archive_claim archive_ownership::claim_after(const std::optional<owner_object>& newest, std::int64_t from_ms) const {
  const auto before = with_.registry.claim().value_or(archive_claim());
  const auto now_ms = with_.node.time.unix_ms();
  // No mark of another archive may fit this one.
  const auto last = std::max(before.timeline.number, newest ? newest->document.timelines.back().number : 0);
  const archive_timeline timeline{std::max(last + 1, static_cast<std::uint64_t>(now_ms)), now_ms, from_ms};
  return {new_uuid_v4(), newest ? newest->document.token : "", timeline, before.version};
}

bool archive_ownership::is_due() const { return with_.node.time.steady_us() >= renew_at_us_ || !own_document(); }

archive_reply<void> archive_ownership::write_next(std::optional<owner_object> newest, archive_claim claim) {
  auto next = newest.value_or(owner_object());
  auto& document = next.document;
  document.token = claim.token;
  document.written_ms = with_.node.time.unix_ms();
  if (!newest) document.earliest_ms = claim.timeline.began_ms;
  // A restore may read a time that has left the window since.
  if (with_.registry.pending_count() == 0 && !with_.registry.restores_control())
    document.earliest_ms = std::max(document.earliest_ms, document.written_ms - with_.retention_ms);
  if (!newest || document.timelines.back() != claim.timeline) document.timelines.push_back(claim.timeline);
  auto name = with_.store->prefix() + owner_object_name(++next.epoch);
  const auto is_first = co_await with_.store->create(std::move(name), encode_owner_document(document));
  if (!is_first) co_return is_first.error();
  renew_at_us_ = with_.node.time.steady_us() + 1000 * with_.checkpoint_interval_ms;
  // The one before stays for readers that have just listed it, and against a writer that is as far behind.
  std::string prefix(owners_folder);
  const auto all = co_await with_.list_all(std::move(prefix));
  if (!all || !*is_first) co_return result<void>();
  for (const auto& one : *all)
    if (epoch_of_owner_object(one.key).value_or(next.epoch) + 1 < next.epoch)
      static_cast<void>(co_await with_.remove(one.key));
  co_return result<void>();
}

archive_reply<void> archive_ownership::begin_anew() {
  const std::optional<owner_object> none;
  auto claim = claim_after(none, newest_time);
  // An earlier leader's first owner object may still arrive, and must not look like another cluster's.
  if (const auto before = with_.registry.claim(); before && with_.registry.archived_index() == 0)
    claim.token = before->token;
  std::vector<operation> record{record_of(claim)};
  if (const auto written = co_await with_.write_records(std::move(record)); !written) co_return written;
  co_return co_await write_next(none, claim);
}

boost::asio::awaitable<archive_ownership::finding> archive_ownership::tend() {
  auto newest = co_await read_newest();
  if (!newest) co_return remember({state::unreachable, std::nullopt, newest.error()});
  auto found = judge(*newest);
  if (found.now == state::foreign || found.has_vanished) co_return remember(std::move(found));
  auto claim = with_.registry.claim().value_or(archive_claim());
  result<void> done;
  if (!*newest) {
    done = co_await begin_anew();
  } else {
    if ((*newest)->document.token == claim.token) {
      claim.previous = std::exchange(claim.token, new_uuid_v4());
      std::vector<operation> record{record_of(claim)};
      done = co_await with_.write_records(std::move(record));
    }
    if (done) done = co_await write_next(*newest, claim);
  }
  if (!done) co_return remember({state::unreachable, std::nullopt, done.error()});
  co_return co_await check();
}

}  // namespace waggle
