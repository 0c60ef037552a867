#include "actors/client/database.hpp"

#include <span>

#include "actors/client/offload_access.hpp"
#include "actors/client/refusal.hpp"
#include "actors/client/tenant_roll.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/protocol/collection_deletion.hpp"
#include "actors/protocol/interfaces.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/ask.hpp"
#include "base/tenant_map.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/text/embedding.hpp"

namespace waggle {
namespace {

// GCC 12 copies an aggregate temporary inside a co_await expression bytewise (PR 104031), which breaks the strings in it:
// so each message here is a named variable first.

/// Tenants that this worker has talked to. An actor that ended is asked for again.
tenant_map<tenant_actor>& known_tenants() {
  thread_local tenant_map<tenant_actor> known;
  return known;
}
constexpr std::size_t known_tenants_max = 16384;

database::reply<tenant_actor> find_tenant_actor(runtime& rt, const directory_handle& directory, call_context& scope) {
  if (const auto it = known_tenants().find(scope.who().tenant()); it != known_tenants().end()) co_return it->second;
  open_tenant message{scope.who()};
  auto found = co_await ask<tenant_actor>(rt, directory.actor, std::move(message), scope.deadline_ms());
  if (found) {
    auto& known = known_tenants();  // only now: the coroutine may have changed threads
    if (known.size() >= known_tenants_max) known.clear();
    known.insert_or_assign(scope.who().tenant(), *found);
  }
  co_return found;
}

bool has_quit(const tenant_actor& tenant) {
  return tenant->getf(caf::abstract_actor::is_shutting_down_flag | caf::abstract_actor::is_terminated_flag);
}
/// Only after the directory has heard of its end.
bool has_crashed(const tenant_actor& tenant) { return static_cast<bool>(caf::actor_cast<caf::monitorable_actor*>(tenant)->fail_state()); }

/// Notes the quotas that decided; what apply refused is a failure from here on.
result<write_outcome> settled(call_context& scope, result<write_outcome> done, bool creates) {
  if (!done) return done;
  if (done->quota) scope.saw_quota(done->quota->type, false);
  if (done->code != ec::ok) return refusal_of(*done);
  if (done->repeated) return done;
  if (creates) scope.saw_quota(quota_type::collection_count, true);
  if (done->inserted > 0) scope.saw_quota(quota_type::vector_count, true);
  if (done->bytes_added > 0) scope.saw_quota(quota_type::storage, true);
  return done;
}

bool is_bulk(const write_command& command) {
  if (command.on_proposed) return false;  // the next writer waits for it
  constexpr std::size_t points_min = 64;
  std::size_t points = 0;
  for (const auto& op : command.ops) {
    if (const auto* upsert = std::get_if<upsert_points_op>(&op)) points += upsert->points.size();
    if (const auto* text = std::get_if<replace_text_op>(&op)) points += text->points.size();
    if (const auto* document = std::get_if<document_op>(&op)) points += document->chunks.size();
  }
  return points >= points_min;
}

/// By the collection's own name or an alias, whichever the key's list has.
result<void> may_use(const call_context& scope, const collection_record& one) {
  auto may = scope.may_use(one.config.name);
  for (const auto& alias : one.aliases) {
    if (may) break;
    if (auto by_alias = scope.may_use(alias); by_alias || by_alias.error().code != ec::collection_not_found) may = by_alias;
  }
  return may;
}


/// False if a file has turned out damaged since the reader was handed out. Later damage shows in the scope.
bool begin_segment_reads(call_context& scope, const collection_reader& reader) {
  scope.segments().begin(reader.record().owner, reader.record().id);
  return !reader.shows_damaged_file();
}

/// A part of a call, with the same consistency and an earlier deadline.
class shorter_call final : public call_context {
 public:
  shorter_call(const call_context& whole, std::int64_t time_us)
      : call_context(whole.who(), system_clock().steady_us() + time_us, {nullptr, whole.only_reads() ? 'R' : 'W', {}}), whole_(whole) {}
  result<std::optional<std::int64_t>> max_staleness_ms() const override { return whole_.max_staleness_ms(); }

 private:
  const call_context& whole_;
};

}  // namespace

database::database(node_services& node, const directory_handle& directory, tenant_roll& roll, embedder& providers,
                   std::size_t writes_high_water)
    : node_(node),
      rt_(node.rt),
      directory_(std::make_shared<directory_handle>(directory)),
      roll_(roll),
      embeddings_(providers),
      kept_embeddings_(std::min<std::size_t>(limits::log_entry_bytes_max, node.memory->limit() / 32)),
      pressure_(std::make_shared<write_pressure>(writes_high_water)) {}

memory_budget& database::memory() const { return *node_.memory; }

bool database::all_speak(std::uint32_t version) const { return node_.all_speak(version); }

result<void> database::check_replicas(const call_context& scope, std::string_view field, std::size_t asked) const {
  if (asked <= 1) return {};
  const auto replicas = node_.replicas_of(scope.who().tenant());
  if (asked <= replicas) return {};
  return failure::validation(field, "must be at most " + std::to_string(replicas) +
                                        ", the number of replicas; for more, add nodes and raise cluster.replication_factor");
}

template <class Reply, class Request>
database::reply<Reply> database::ask_tenant(call_context& scope, Request request, int deadline_ms) {
  auto to = co_await find_tenant_actor(rt_, *directory_, scope);
  if (!to) co_return to.error();
  Request first(request);
  auto reply = co_await ask<Reply>(rt_, *to, std::move(first), deadline_ms);
  if (reply || reply.error().code != ec::tenant_unavailable) co_return reply;
  // An actor that fell asleep has not seen the request: its successor gets it, however late the directory hears of the end.
  // One that still runs after a moment has seen it, and this was its answer.
  constexpr std::int64_t patience_us = 64'000;
  auto& exits = *node_.exits;
  int crashes_left = 3;
  for (auto until_us = system_clock().steady_us() + patience_us;;) {
    const std::uint64_t seen = exits.count;
    known_tenants().erase(scope.who().tenant());
    auto next = co_await find_tenant_actor(rt_, *directory_, scope);
    if (!next) co_return next.error();
    if (*next != *to) {
      if (has_crashed(*to) && crashes_left-- == 0) co_return reply;
      to = std::move(next);
      Request again(request);
      reply = co_await ask<Reply>(rt_, *to, std::move(again), deadline_ms);
      if (reply || reply.error().code != ec::tenant_unavailable) co_return reply;
      until_us = system_clock().steady_us() + patience_us;
      continue;
    }
    const wait_time left((has_quit(*to) ? scope.deadline_us() : until_us) - system_clock().steady_us());
    if (left.count() <= 0) co_return reply;
    auto waiting = exits.changed.wait([&exits, seen] { return exits.count != seen; }, left);
    co_await std::move(waiting);
  }
}

database::reply<std::string> database::admit(call_context& scope, std::string name) {
  name = scope.bare_name(name);
  scope.names_collection(name);
  if (name == graph_collection_name) co_return failure::no_collection(name);
  if (!scope.is_limited()) co_return name;
  open_collection message{scope.who(), name, false};
  auto found = co_await ask_tenant<std::shared_ptr<const collection_reader>>(scope, std::move(message));
  const auto real = found ? (*found)->record().config.name : name;
  if (auto may = found ? may_use(scope, (*found)->record()) : scope.may_use(name); !may) {
    if (may.error().code != ec::collection_not_found) co_return may.error();
    co_return failure::no_collection(name);
  }
  co_return real;
}

database::reply<std::shared_ptr<const collection_reader>> database::open_for(call_context& scope, std::string name, access wanted) {
  const bool views = wanted == access::views;
  if (scope.is_limited()) {
    auto admitted = co_await admit(scope, std::move(name));
    if (!admitted) co_return admitted.error();
    name = std::move(*admitted);
  } else {
    name = scope.bare_name(name);
    scope.names_collection(name);
    if (name == graph_collection_name) co_return failure::no_collection(name);
  }
  open_collection message{scope.who(), name, views, scope.deadline_us()};
  using opened = std::shared_ptr<const collection_reader>;
  std::optional<result<opened>> reader;
  if (const auto to = known_tenants().find(scope.who().tenant()); to != known_tenants().end())
    reader = ask_now<opened>(rt_, to->second, message);
  if (!reader) reader = co_await ask_tenant<opened>(scope, std::move(message));
  if (*reader && !is_readable((**reader)->record())) reader = co_await open_restored(scope, name, views);
  if (*reader && (**reader)->record().offloaded() && wanted != access::catalog) reader = co_await open_offloaded(scope, name, views, **reader);
  if (!*reader) co_return reader->error();
  if (views && !begin_segment_reads(scope, ***reader)) co_return segment_reads::refusal();
  scope.saw_collection(name);
  if (!(**reader)->record().spread) co_return std::move(*reader);
  scope.will_read_elsewhere();
  co_return (**reader)->over(spread_->line_to(scope, (**reader)->record()));
}

/// A write may read what it has written, which the fetched object would not show.
database::reply<std::shared_ptr<const collection_reader>> database::open_offloaded(call_context& scope, std::string name, bool views,
                                                                                   std::shared_ptr<const collection_reader> reader) {
  while (reader->record().offloaded()) {
    if (scope.only_reads()) {
      auto fetched = co_await offloads_->open(scope, reader->record(), views);
      if (!fetched || *fetched) co_return fetched;
    } else if (const auto onloaded = co_await offloads_->onload(scope, reader->record()); !onloaded) {
      co_return onloaded.error();
    }
    auto reopened = co_await open_restored(scope, name, views);
    if (!reopened) co_return reopened;
    reader = std::move(*reopened);
  }
  co_return reader;
}

database::reply<std::shared_ptr<const collection_reader>> database::open_as_is(call_context& scope, std::string name, bool views) {
  open_collection message{scope.who(), std::move(name), views, scope.deadline_us()};
  return ask_tenant<std::shared_ptr<const collection_reader>>(scope, std::move(message));
}

database::reply<std::shared_ptr<const collection_reader>> database::open_graph_points(call_context& scope, bool views) {
  auto opening = open_as_is(scope, std::string(graph_collection_name), views);
  auto reader = co_await std::move(opening);
  if (reader && views && !begin_segment_reads(scope, **reader)) co_return segment_reads::refusal();
  co_return reader;
}

database::reply<std::shared_ptr<tenant_graph>> database::graph(call_context& scope) {
  if (scope.is_limited()) co_return failure(ec::forbidden, "A key that is limited to collections cannot use the graph");
  using opened = std::shared_ptr<tenant_graph>;
  open_graph message{scope.who()};
  if (const auto to = known_tenants().find(scope.who().tenant()); to != known_tenants().end())
    if (auto now = ask_now<opened>(rt_, to->second, message)) co_return std::move(*now);
  co_return co_await ask_tenant<opened>(scope, std::move(message));
}

/// Loading a collection starts its builds. The load goes on when the wait for it has ended.
boost::asio::awaitable<void> database::resume_builds(call_context& scope, const collection_summary& of) {
  constexpr int wait_ms = 10;
  open_collection message{scope.who(), of.record.config.name, true};
  static_cast<void>(co_await ask_tenant<std::shared_ptr<const collection_reader>>(scope, std::move(message), wait_ms));
}

database::reply<collection_summary> database::summarize(call_context& scope, std::shared_ptr<const collection_reader> reader) {
  auto work = read_disk(scope, [&reader] { return reader->summary(); });
  auto summary = co_await std::move(work);
  if (summary && summary->build_pending) co_await resume_builds(scope, *summary);
  co_return summary;
}

database::reply<std::vector<collection_summary>> database::list(call_context& scope) {
  using readers = std::shared_ptr<const std::vector<std::shared_ptr<const collection_reader>>>;
  list_collections message{scope.who()};
  auto all = co_await ask_tenant<readers>(scope, std::move(message));
  if (!all) co_return all.error();
  std::vector<std::pair<std::size_t, const collection_reader*>> spread;
  auto work = run_blocking(rt_, [&]() -> result<std::vector<collection_summary>> {
    std::vector<collection_summary> list;
    list.reserve((*all)->size());
    for (const auto& reader : **all) {
      if (!may_use(scope, reader->record())) continue;
      auto summary = reader->summary();
      if (!summary) return summary.error();
      if (reader->record().spread) spread.emplace_back(list.size(), reader.get());
      list.push_back(std::move(*summary));
    }
    return list;
  });
  auto list = co_await std::move(work);
  if (!list) co_return list;
  for (const auto& summary : *list)
    if (summary.build_pending) co_await resume_builds(scope, summary);
  if (spread.empty()) co_return list;
  // A list does not wait long for shards: without them it has what their home was told.
  constexpr std::int64_t patience_us = 2'000'000;
  shorter_call asking(scope, std::min<std::int64_t>(patience_us, std::int64_t{500} * scope.deadline_ms()));
  for (const auto& [place, reader] : spread) (*list)[place].degraded = true;
  const std::function<void()> ask_shards = [&] {
    for (const auto& [place, reader] : spread)
      if (auto now = reader->over(spread_->line_to(asking, reader->record()))->summary()) (*list)[place] = std::move(*now);
  };
  static_cast<void>(co_await spread_->run_waiting(asking, ask_shards));
  co_return list;
}

database::reply<write_outcome> database::create(call_context& scope, collection_config config,
                                               std::string_view step, std::string notes) {
  std::string key(scope.request_key());
  if (!key.empty() && !step.empty()) key.append("\n").append(step);
  const bool counts = !config.is_graph();
  if (counts) scope.names_collection(config.name);
  if (auto may = scope.may_use(config.name); !may) co_return may.error();
  create_collection message{scope.who(), std::make_shared<const collection_config>(std::move(config)), std::move(notes), key,
                            key.empty() ? 0 : scope.fingerprint(), scope.limits()};
  auto done = co_await ask_tenant<write_outcome>(scope, std::move(message));
  if (counts && spread_ && done && done->code == ec::ok && done->collection && !done->repeated) co_await spread_->made(scope, *done->collection);
  co_return settled(scope, std::move(done), counts);
}

/// No longer than a few seconds, or a third of the request's time: builds may get none on a node that is busy.
boost::asio::awaitable<void> database::wait_for_builds(call_context& scope, std::string name) {
  constexpr int wait_ms_max = 5000;
  const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(std::min(wait_ms_max, scope.deadline_ms() / 3));
  open_collection message{scope.who(), std::move(name), false};
  const auto reader = co_await ask_tenant<std::shared_ptr<const collection_reader>>(scope, std::move(message));
  if (!reader) co_return;
  auto stall = (*reader)->waits_for_builds();
  if (stall.changed) ++pressure_->stalled;
  for (; stall.changed && !rt_.stopping(); stall = (*reader)->waits_for_builds()) {
    const auto left = std::chrono::ceil<wait_time>(until - std::chrono::steady_clock::now());
    if (left.count() <= 0) break;
    auto waiting = stall.changed->wait([&] { return (*reader)->waits_for_builds().changed != stall.changed; }, std::min(left, stall.expires_in));
    co_await std::move(waiting);
  }
}

database::reply<write_outcome> database::write(call_context& scope, std::string name,
                                               std::shared_ptr<write_command> command) {
  const write_pressure::mark waiting(pressure_);
  auto admitted = co_await admit(scope, name);
  if (!admitted) co_return admitted.error();
  if (const auto asked = scope.bare_name(name); asked != *admitted && deletes_collection(*command)) co_return is_an_alias(asked, *admitted);
  name = std::move(*admitted);
  command->limits = scope.limits();
  command->large = scope.input_bytes() > large_input_bytes;
  const bool limited = command->limits.points || command->limits.bytes;
  const auto account = spread_ && limited ? node_.accounts.find(scope.who().tenant()) : std::nullopt;
  auto writing = account && account->annexes != 0 ? submit_past_leases(scope, name, command) : submit(scope, name, command);
  auto done = co_await std::move(writing);
  if (done && done->quota && done->quota->leased) {  // the tenant's first collection was spread just now
    failure again(ec::not_ready, "The tenant's remaining quota is leased to the shards of a distributed collection; retry");
    again.retry_after_seconds = 1;
    co_return again;
  }
  if (done && done->collection && done->collection->spread) {
    const auto record = *done->collection;
    // It has been distributed since the caller looked, and its shards cannot decide a precondition together.
    if (done->code == ec::not_ready && std::ranges::any_of(command->ops, holds_one_of<precondition_op>)) co_return failure(ec::precondition_failed);
    if (done->code == ec::not_ready)
      done = co_await spread_->write(scope, record, std::move(command));
    else
      co_await spread_->changed(scope, record);
  }
  done = settled(scope, std::move(done), false);
  if (done) scope.saw_collection(name);
  co_return done;
}

database::reply<write_outcome> database::submit(call_context& scope, std::string name, std::shared_ptr<write_command> command) {
  if (std::ranges::any_of(command->ops, holds_one_of<create_snapshot_op, restore_snapshot_op>))
    return submit_snapshot(scope, std::move(name), std::move(command));
  if (std::ranges::any_of(command->ops, holds_one_of<filter_write_op, copy_points_op, fork_collection_op, delete_collection_op, rename_collection_op>))
    return submit_when_free(scope, std::move(name), std::move(command));
  if (spread_ && name == graph_collection_name && command->limits.bytes)
    if (const auto account = node_.accounts.find(scope.who().tenant()); account && account->annexes != 0)
      return submit_past_leases(scope, std::move(name), std::move(command));
  return send_write(scope, std::move(name), std::move(command));
}

database::reply<write_outcome> database::send_write(call_context& scope, std::string name, std::shared_ptr<write_command> command) {
  if (is_bulk(*command)) co_await wait_for_builds(scope, name);
  command->deadline_us = scope.deadline_us();
  while (true) {
    scope.before_write();
    write_collection message{scope.who(), name, command};
    auto done = co_await ask_tenant<write_outcome>(scope, std::move(message));
    // The collection's actor has left the command whole.
    if (!done || done->code != ec::not_ready || !done->collection || !done->collection->offloaded()) co_return done;
    const auto onloaded = co_await offloads_->onload(scope, *done->collection);
    if (!onloaded) co_return onloaded.error();
  }
}

database::reply<write_outcome> database::submit_past_leases(call_context& scope, std::string name, std::shared_ptr<write_command> command) {
  while (true) {
    auto copy = std::make_shared<write_command>(*command);  // it is taken apart on its way
    auto sending = name == graph_collection_name ? send_write(scope, name, std::move(copy)) : submit(scope, name, std::move(copy));
    auto done = co_await std::move(sending);
    if (!done || !done->quota || !done->quota->leased) co_return done;
    const auto recalled = co_await spread_->recall(scope.who().tenant(), scope.deadline_us());
    if (!recalled) co_return recalled.error();
  }
}

database::reply<bool> database::hold(call_context& scope, std::string name, int ms) {
  hold_collection message{scope.who(), std::move(name), ms};
  co_return co_await ask_tenant<bool>(scope, std::move(message));
}

database::reply<std::vector<deleted_collection>> database::list_deleted(call_context& scope) {
  const auto tenant = scope.who().tenant();
  auto read = [this, tenant] { return deleted_collections_of(write_overlay(node_.kv), tenant); };
  co_return co_await run_blocking(rt_, tenant, std::move(read));
}

database::reply<tenant_record> database::account(call_context& scope) {
  const auto tenant = scope.who().tenant();
  if (auto known = node_.accounts.find(tenant)) co_return std::move(*known);
  auto stored = co_await roll_.account(tenant);
  if (!stored) co_return stored.error();
  co_return node_.accounts.put_if_absent(tenant, stored->value_or(tenant_record{}));
}

database::reply<bool> database::flush(call_context& scope, std::string name) {
  auto admitted = co_await admit(scope, std::move(name));
  if (!admitted) co_return admitted.error();
  const auto reader = co_await open_catalog(scope, *admitted);
  if (reader && (*reader)->record().spread) co_return co_await spread_->flush(scope, (*reader)->record());
  flush_collection message{scope.who(), std::move(*admitted)};
  auto sealed = co_await ask_tenant<bool>(scope, std::move(message), scope.deadline_ms() / 2);
  if (!sealed && sealed.error().code == ec::deadline_exceeded) co_return false;
  co_return sealed;
}

database::reply<std::vector<std::vector<float>>> database::embed(call_context& scope, std::string provider,
                                                                 std::vector<std::string> texts,
                                                                 std::size_t dimension, embedding_use use) {
  using vectors = std::vector<std::vector<float>>;
  if (auto known = embeddings_.check(provider, dimension); !known) co_return known.error();
  if (!embeddings_.is_remote(provider)) {
    auto work = compute(scope, [&texts, dimension]() -> result<vectors> {
      vectors made;
      for (const auto& text : texts) bm25_embedding(text, made.emplace_back(dimension));
      return made;
    });
    co_return co_await std::move(work);
  }
  auto all = co_await embed_remotely(scope, provider, texts, use, false);
  if (all)
    for (const auto& text : texts) scope.used_models({.embedded_texts = 1, .embedded_bytes = text.size()});
  co_return all;
}

database::reply<std::vector<float>> database::rerank(call_context& scope, const std::string& reranker, std::string_view query,
                                                     std::span<const std::string> texts) {
  std::vector<float> all;
  while (all.size() < texts.size()) {
    const embedder::caller who{scope.who().tenant(), scope.deadline_ms(), scope.traceparent()};
    const auto scores = co_await embeddings_.score(reranker, query, texts.subspan(all.size()), who);
    if (!scores) co_return scores.error();
    for (const float score : *scores) {
      scope.used_models({.reranked_texts = 1, .reranked_bytes = query.size() + texts[all.size()].size()});
      all.push_back(score);
    }
  }
  co_return all;
}

}  // namespace waggle
