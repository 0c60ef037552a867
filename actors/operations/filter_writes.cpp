// Deletes and payload patches by filter: one log entry if they are small, else one bounded entry after another.
#include <algorithm>

#include "actors/client/refusal.hpp"
#include "actors/operations/points.hpp"
#include "actors/operations/search.hpp"
#include "actors/operations/targets.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::ops {

reply<void> fill_matches(context& c, match_queue& matches, const match_queue::row_check* check) {
  return c.db.compute(c.scope, [&matches, check] { return check ? matches.fill(*check) : matches.fill(); });
}

// A retry gets the remembered outcome of each step, and must learn from those alone where the first attempt ended. So
// with a request id, a write of several steps begins with an entry for the empty id, which no point has, and ends with
// an entry without ids.
reply<void> write_matches(context& c, const std::string& name, match_queue& matches, const match_write& write) {
  const bool keyed = !c.scope.request_key().empty();
  for (std::size_t step = 0;; ++step) {
    if (const auto filled = co_await fill_matches(c, matches, &write.check); !filled) co_return filled;
    if (matches.empty() && !keyed) break;
    const bool single = step == 0 && matches.fits_single_entry();
    auto next = matches.peek(single);
    if (keyed && step == 0 && !single) next = {{std::string()}, {seq_no()}};
    auto ids = next.ids;
    auto command = command_of(c, step == 0 ? step_of(write.round) : step_of(write.round) + "/" + std::to_string(step));
    command->by_filter = true;
    if (write.patch.empty())
      command->ops.emplace_back(std::move(next));
    else
      command->ops.emplace_back(patch_payloads_op{std::move(next.ids), std::move(next.only_versions), write.patch});
    auto done = co_await c.db.write(c.scope, name, std::move(command));
    if (!done) {
      failure why = done.error();
      if (step > (keyed ? 1u : 0u))
        why.message += " (some matching points are changed already; repeat the request for the rest)";
      co_return why;
    }
    if (auto refused = first_refusal(*done)) co_return *refused;
    if (keyed) ids = std::move(done->ids);
    for (std::size_t i = 0; i < ids.size() && i < done->items.size(); ++i)
      if (!ids[i].empty()) write.report(ids[i], done->items[i].code);
    if (!keyed) {
      matches.pop(ids.size());
      continue;
    }
    const bool announces_steps = std::ranges::any_of(ids, [](const std::string& id) { return id.empty(); });
    if (ids.empty() || (step == 0 && !announces_steps && (single || done->repeated))) break;
    matches.skip_through(ids, write.shard_count);
  }
  co_return result<void>();
}

reply<filtered_result> write_by_filter(context& c, const std::string& name, filtered_write& request) {
  if (!request.accept || request.accept->matches_all())
    co_return failure::validation("filter", "must hold at least one condition");
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  bind_vector_name(request.accept, request.filter_json, (*reader)->record().notes);
  const auto views = (*reader)->views();
  filtered_result done;
  match_write write;
  write.shard_count = (*reader)->record().config.shard_count;
  if (request.patch.present()) write.patch = request.patch.to_text();
  write.report = [&](const std::string& id, ec code) {
    ++done.matched;
    done.changed += code == ec::ok;
    if (request.report) request.report(id, code == ec::ok);
  };
  auto counting = c.db.compute(c.scope, [&]() -> result<void> {
    done.scanned = shard_view::count(views, nullptr);
    if (request.dry_run) done.matched = shard_view::count(views, &*request.accept);
    return {};
  });
  if (const auto counted = co_await std::move(counting); !counted) co_return counted.error();

  // Apply knows no payload limit, and decides the quota of one entry only. So all points are checked before the first
  // is written; each is then patched only while it is what it was here.
  growth more, less;
  bool first_pass = true;
  std::uint64_t patch_bytes = 0;
  if (!write.patch.empty()) {
    write.check = [&](const row_fields& row) -> result<void> {
      const auto bytes_max = c.config.limits.payload_bytes_max;
      constexpr std::uint64_t patch_bytes_max = 512u << 20;
      if (first_pass && !request.dry_run) patch_bytes += write.patch.size();
      if (patch_bytes > patch_bytes_max)
        return failure(ec::payload_too_large,
                       "The patch, counted once per matching point, exceeds 512 MiB; match fewer points");
      const bool sums_growth = first_pass && c.scope.limits().bytes.has_value();
      if (!sums_growth && row.payload.size() + write.patch.size() <= bytes_max) return {};
      const auto merged = merge_patch(row.payload, request.patch, bytes_max);
      if (merged) {
        more.bytes += merged->size();
        less.bytes += row.payload.size();
      }
      if (merged || merged.error().code != ec::payload_too_large) return {};
      return failure(ec::payload_too_large,
                     "The payload of '" + std::string(row.id) + "' would be larger than limits.max_payload_kb");
    };
  }
  match_queue matches(views, *request.accept, write.patch.size());
  if (const auto filled = co_await fill_matches(c, matches, &write.check); !filled) co_return filled.error();
  if (write.check && !matches.fits_single_entry()) {
    for (auto rest = matches; !rest.empty();) {
      rest.clear();
      if (const auto filled = co_await fill_matches(c, rest, &write.check); !filled) co_return filled.error();
    }
    first_pass = false;
    const auto account = co_await c.db.account(c.scope);
    if (!account) co_return account.error();
    if (auto room = check_room(c.scope.limits(), account->now, more, less); !room && !request.dry_run) {
      c.scope.saw_quota(quota_type::storage, false);
      co_return room.error();
    }
  }
  if (request.dry_run) co_return done;
  if (const auto written = co_await write_matches(c, name, matches, write); !written) co_return written.error();
  co_return done;
}

}  // namespace waggle::ops
