#include "actors/sharding/shard_host.hpp"

#include <bit>

#include "actors/data/collection_state.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/shard/scatter.hpp"

namespace waggle {
namespace {
using kind = shard_call::kind;
constexpr std::size_t answer_bytes_max = 200u << 20;
}  // namespace

shard_host::reply<std::string> shard_host::answer(std::string encoded) {
  std::int64_t time_ms = 0;
  auto call = decode_call(encoded, time_ms);
  if (!call) co_return call.error();
  const auto until_us = steady_now_us() + 1000 * std::clamp<std::int64_t>(time_ms, 0, 3'600'000);
  const auto done = co_await answer(std::move(*call), until_us);
  if (!done && info(done.error().code).http_status == 500)
    log_event(log_level::error, "cluster", "a shard can't answer another node", {{"why", done.error().message + " " + done.error().log_text}});
  co_return encode_reply(done);
}

shard_host::reply<shard_reply> shard_host::answer(shard_call call, std::int64_t until_us) {
  const auto& groups = with_.book.groups();
  const auto* group = groups.find(call.group);
  if (is_annex(call.owner)) co_return failure(ec::bad_request);
  if (!group) co_return failure(ec::not_ready);
  const auto annex = annex_of(call.owner, call.group, groups.hashed());
  with_.node.rt.internal_scheduler().charge_to(annex, call.owner);
  if (call.pin != 0) co_return co_await use_pin(call, annex);
  const auto staleness = co_await may_answer(*group->status, call.what == kind::ask ? call.age_ms : std::nullopt);
  if (!staleness) co_return staleness.error();
  auto done = co_await carry_out(call, annex, until_us);
  if (done && staleness->value_or(any_age_ms) != any_age_ms) done->staleness_ms = *staleness;
  // Its name in the annex is nothing to a client. A replica may not have it yet.
  if (!done && done.error().code == ec::collection_not_found) co_return failure(*staleness ? ec::not_ready : ec::collection_not_found);
  if (done && done->body.size() > answer_bytes_max) co_return failure(ec::payload_too_large, "A shard's part of the answer is too large; ask for fewer points");
  co_return done;
}

shard_host::reply<std::optional<std::int64_t>> shard_host::may_answer(const group_status& status, std::optional<std::int64_t> age_ms) {
  constexpr std::int64_t confirmed_within_us = 500'000;
  const auto asked_us = steady_now_us();
  if (age_ms && !status.leads && status.ready && !status.elsewhere) {
    const std::int64_t fresh_us = status.fresh_us;
    if (const auto ms = fresh_us == 0 ? any_age_ms : std::max<std::int64_t>(0, (asked_us - fresh_us) / 1000); ms <= *age_ms) co_return std::optional(ms);
  }
  if (age_ms == any_age_ms && status.leads) co_return std::nullopt;
  bool confirmed = false;
  const auto decided = [&] { return (confirmed = status.may_answer(asked_us, steady_now_us())) || !status.leads; };
  if (!decided()) {
    auto waiting = status.progressed.wait(decided, wait_time(confirmed_within_us));
    co_await std::move(waiting);
  }
  if (!confirmed) co_return failure(ec::not_ready);
  co_return std::nullopt;
}

result<shard_account> shard_host::account_of(const tenant_context& annex, collection_id shard, const kv_snapshot* at) const {
  std::string bytes;
  const auto found = with_.node.kv.get(kv_family::meta, tenant_keyspace(annex).shard_account(shard), bytes, at);
  if (!found) return found.error();
  if (!*found) return failure(ec::collection_not_found);
  return decode_shard_account(bytes);
}

shard_host::reply<shard_reply> shard_host::carry_out(shard_call& call, tenant_id annex, std::int64_t until_us) {
  // The caller is an authenticated member of the cluster, and vouches for the tenant.
  call_context request(context_mint::tenant(annex), until_us);
  shard_reply out;
  if (call.what == kind::step) {
    log_entry entry;
    entry.owner = annex;
    operation step = spread_op{std::move(call.body)};
    entry.parts.emplace_back().ops.push_back(std::move(step));
    const auto done = co_await with_.book.enter(std::move(entry), false);
    co_return done ? result<shard_reply>(out) : done.error();
  }
  if (call.what == kind::ask && call.topic != shard_topic::keys) {
    auto text = co_await ask(call, request);
    if (!text) co_return text.error();
    out.body = std::move(*text);
    co_return out;
  }
  if (call.what == kind::flush) {
    const auto flushed = co_await with_.db.flush(request, to_string(call.shard));
    if (!flushed) co_return flushed.error();
    out.number = *flushed;
    co_return out;
  }
  if (call.what == kind::write) {
    auto written = co_await write(call, request);
    if (!written) co_return written;
    out = std::move(*written);
  }
  auto read = [&]() -> result<shard_reply> {
    if (call.what == kind::outcome) {
      const auto key = tenant_keyspace(request.who()).request_record(request_id_of(annex, call.request_key));
      const auto found = with_.node.kv.get(kv_family::meta, key, out.body);
      if (!found) return found.error();
      return std::move(out);
    }
    std::shared_ptr<const kv_snapshot> at;
    if (call.what == kind::pin || call.what == kind::ask) {
      at = with_.node.kv.snapshot(annex);
      if (auto held = held_snapshot_of(with_.node.kv, annex, call.shard)) at = std::move(held);
    }
    const auto account = account_of(request.who(), call.shard, at.get());
    if (!account) return account.error();
    out.account = *account;
    if (call.what == kind::ask) {
      auto text = collection_store::answer(with_.node.kv, at.get(), annex, call.shard, call.body);
      if (!text) return text.error();
      out.body = std::move(*text);
    }
    if (call.what == kind::ask || call.what == kind::pin)
      if (auto whole = check_not_restoring(with_.node.kv, at.get(), tenant_keyspace(request.who()), call.shard); !whole) return whole.error();
    if (!at || call.what != kind::pin) return std::move(out);
    out.number = std::bit_cast<std::array<std::uint64_t, 2>>(random_uuid_v4())[0];  // never 0: it has the version's bits
    const std::lock_guard guard(lock_);
    pins_[out.number] = {at, steady_now_us()};
    return std::move(out);
  };
  auto done = co_await run_blocking(with_.node.rt, std::move(read));
  // It has happened: whoever asks again hears the outcome.
  if (!done && call.what == kind::write && done.error().code != ec::collection_not_found) co_return failure(ec::no_quorum);
  co_return done;
}

shard_host::reply<shard_reply> shard_host::write(shard_call& call, call_context& scope) {
  auto read = [&call] { return decode_entry(call.body); };
  const tenant_id charged = is_client_write(call) ? call.owner : scope.who().tenant();  // an annex is not billed
  result<log_entry> entry = failure(ec::bad_request);
  if (call.body.size() <= limits::body_bytes_on_worker_max)
    entry = read();
  else
    entry = co_await run_decoding(with_.node.rt, charged, std::move(read));
  if (!entry) co_return entry.error();
  if (entry->parts.size() != 1) co_return failure(ec::bad_request);
  auto command = std::make_shared<write_command>();
  command->ops = std::move(entry->parts.front().ops);
  command->request_key = std::move(call.request_key);
  command->fingerprint = call.fingerprint;
  command->embedded = std::move(entry->embedded);
  auto done = co_await with_.db.submit(scope, to_string(call.shard), std::move(command));
  if (!done) co_return done.error();
  if (done->code == ec::not_ready) co_return failure(ec::not_ready, done->reason, done->message);  // it is fenced; the caller retries
  shard_reply out;
  out.outcome = std::move(*done);
  out.outcome.collection.reset();
  if (const auto short_of = std::exchange(out.outcome.quota, std::nullopt)) out.wants = {short_of->requested, short_of->bytes_requested};
  if (out.outcome.code != ec::ok || !call.copies.more_than_majority()) co_return out;
  const auto& status = *with_.book.groups().find(call.group)->status;
  call.copies.copies = std::min(call.copies.copies, copies_of(status));
  const auto there = co_await wait_for_copies(call.copies, status, with_.lines, scope.deadline_us() - 100'000);
  if (!there) co_return there.error();
  co_return out;
}

shard_host::reply<std::string> shard_host::ask(const shard_call& call, call_context& scope) {
  const auto reader = co_await with_.db.open(scope, to_string(call.shard), call.topic != shard_topic::summary);
  if (!reader) co_return reader.error();
  if (call.topic == shard_topic::summary) {
    if (!(*reader)->has_views()) static_cast<void>(co_await with_.db.summarize(scope, *reader));  // resumes pending builds
    auto work = with_.db.read_disk(scope, [&reader] { return (*reader)->answer_summary(); });
    co_return co_await std::move(work);
  }
  call_context of_owner(context_mint::tenant(call.owner), scope.deadline_us());
  of_owner.segments() = scope.segments();
  auto work = with_.db.compute(of_owner, [&]() -> result<std::string> {
    const auto views = (*reader)->views_to_search();
    const auto bytes_max = call.reply_bytes_max == 0 ? answer_bytes_max : std::min<std::size_t>(call.reply_bytes_max, answer_bytes_max);
    const auto answer = [&](shard_topic topic, std::string_view question) {
      return topic == shard_topic::rows ? scatter::answer(views, question, bytes_max) : with_.qdrant(views, question, bytes_max);
    };
    std::uint64_t lost = 0;
    for (const auto& view : views) lost += view->live().lost;
    if (call.topic != shard_topic::partial) return lost == 0 ? answer(call.topic, call.body) : failure(ec::precondition_failed, vectors_are_lost().message);
    if (call.body.empty()) return failure(ec::bad_request);
    const auto rest = answer(static_cast<shard_topic>(call.body.front()), std::string_view(call.body).substr(1));
    if (!rest) return rest.error();
    std::string out;
    byte_writer(out).fixed(lost);
    return out + *rest;
  });
  co_return co_await std::move(work);
}

shard_host::reply<shard_reply> shard_host::use_pin(const shard_call& call, tenant_id annex) {
  std::shared_ptr<const kv_snapshot> at;
  {
    const std::lock_guard guard(lock_);
    const auto it = pins_.find(call.pin);
    if (it == pins_.end()) co_return failure(ec::not_ready, "The consistent view of a shard expired before it was fully read; retry");
    at = it->second.at;
    it->second.renewed_us = steady_now_us();
    if (call.what == kind::unpin) pins_.erase(it);
  }
  shard_reply out;
  if (call.what != kind::ask) co_return out;
  auto read = [&] { return collection_store::answer(with_.node.kv, at.get(), annex, call.shard, call.body); };
  auto text = co_await run_blocking(with_.node.rt, std::move(read));
  if (!text) co_return text.error();
  out.body = std::move(*text);
  co_return out;
}

void shard_host::forget_old_pins() {
  const std::lock_guard guard(lock_);
  std::erase_if(pins_, [now_us = steady_now_us()](const auto& one) { return now_us - one.second.renewed_us > pin_us_max; });
}

}  // namespace waggle
