#include "actors/tenancy/tenant_state.hpp"

#include <algorithm>
#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <functional>
#include <map>
#include <set>

#include "actors/data/collection_state.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/graph/tenant_graph.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/protocol/collection_deletion.hpp"
#include "actors/protocol/collection_files.hpp"
#include "actors/runtime/ask_actor.hpp"
#include "actors/runtime/direct_call.hpp"
#include "base/log.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/entry_codec.hpp"
#include "storage/schema/notes_document.hpp"

namespace waggle {
namespace {
constexpr int inner_deadline_ms = limits::ask_deadline_ms_max;

/// Shows the tenant's account, which the group may not have touched since the node began.
void show_account(const node_services& node, const tenant_id& owner) {
  if (node.accounts.bytes_of(owner)) return;  // the request that woke the tenant has read it
  auto account = known_account(write_overlay(node.kv), owner);
  if (account) node.accounts.put_if_absent(owner, account->value_or(tenant_record{}));
}

/// Reads the catalog; deletes the directories of collections that are gone (a crash may have kept them).
result<std::vector<collection_record>> load_catalog(const kv_store& kv, const std::filesystem::path& directory,
                                                    const tenant_id& owner) {
  std::vector<collection_record> list;
  result<void> bad;
  const auto moment = kv.snapshot(owner);  // a collection that is restored meanwhile must be in one of the two lists
  const auto [begin, end] = tenant_keyspace::of_verified_owner(owner).catalog_range();
  auto scanned = kv.scan(kv_family::meta, begin, end, [&](std::string_view, std::string_view value) {
    auto record = decode_collection(value);
    if (record && record->owner == owner) {
      list.push_back(std::move(*record));
      return true;
    }
    bad = record ? failure(ec::corrupt_data) : record.error();
    return false;
  }, moment.get());
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  std::set<std::string> known;
  for (const auto& record : list)
    if (!record.spread) known.insert(to_string(record.id));
  const auto deleted = deleted_collections_of(write_overlay(kv, moment.get()), owner);
  if (!deleted) return deleted.error();
  for (const auto& one : *deleted) known.insert(to_string(one.record.id));
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(directory, ignored)) {
    const auto name = entry.path().filename().string();
    if (name.size() == 16 && !known.contains(name)) std::filesystem::remove_all(entry.path(), ignored);
  }
  return list;
}

class tenant_state final : public tenant_actor::base,
                           public tenanted,
                           public answers_now<std::shared_ptr<const collection_reader>, open_collection>,
                           public answers_now<std::shared_ptr<tenant_graph>, open_graph> {
 public:
  tenant_state(caf::actor_config& cfg, node_services& node, replication_group_actor group, const tenant_id& owner,
               tenant_watch watch)
      : tenant_actor::base(cfg),
        tenanted(owner),
        node_(node),
        group_(std::move(group)),
        owner_(owner),
        watch_(std::move(watch)),
        asked_us_(node.time.steady_us()) {}

  behavior_type make_behavior() override {
    load();
    return {
        [this](const create_collection& m) { return when_loaded<write_outcome>([this, m](auto p) { create(m, p); }); },
        [this](const list_collections& m) {
          using readers = std::shared_ptr<const std::vector<std::shared_ptr<const collection_reader>>>;
          return when_loaded<readers>([this, m](auto p) { list(m, p); });
        },
        [this](const open_collection& m) -> caf::result<result<reader>> {
          if (auto now = answer_now(m)) return std::move(*now);
          return when_loaded<reader>([this, m](auto p) { pass_on<reader>(m.name, open_reader{m.who, m.views, m.deadline_us}, p); });
        },
        [this](const write_collection& m) {
          return when_loaded<write_outcome>([this, m](auto p) {
            const auto found = find(m.name);
            if (std::ranges::any_of(m.command->ops, holds_one_of<deleted_collection_op>))
              propose_for_tenant(entry_of(m.command->request_key, m.command->fingerprint, m.command->limits, m.command->ops), false, p);
            else if (found != by_name_.end() && found->first != m.name && deletes_collection(*m.command))
              p.deliver(result<write_outcome>(is_an_alias(m.name, found->first)));
            else if (const auto id = m.command->planned_for; found != by_name_.end() && id.value != 0 && id != found->second.record->id)
              p.deliver(result<write_outcome>(collection_was_replaced()));
            else if (found != by_name_.end() || m.command->request_key.empty())
              pass_on<write_outcome>(m.name, write_points{m.who, m.command}, p);
            else
              ask_window(m, p);
          });
        },
        [this](const flush_collection& m) {
          return when_loaded<bool>([this, m](auto p) { pass_on<bool>(m.name, flush_points{m.who}, p); });
        },
        [this](const hold_collection& m) {
          return when_loaded<bool>([this, m](auto p) { pass_on<bool>(m.name, hold_points{m.who, m.ms}, p); });
        },
        [this](const open_graph& m) {
          return when_loaded<std::shared_ptr<tenant_graph>>([this, m](auto p) {
            if (!graph_) node_.graphs->add(graph_ = std::make_shared<tenant_graph>(node_, m.who));
            p.deliver(result<std::shared_ptr<tenant_graph>>(graph_));
          });
        },
        [this](const catalog_changed& m) -> result<bool> { return changed(*m.change); },
        [this](const hibernate&) { return sleep(); },
        [this](const close_door&) -> result<bool> { return closed_ = true; },
        [this](const reclaim_memory& m) { reclaim(m); },
        [this](const look_at_idleness&) { look(); },
        [this](const tenant_loaded& m) { loaded(*m.catalog); },
    };
  }

  void on_exit() override {
    for (auto& [name, e] : by_name_)
      if (e.actor) caf::anon_send_exit(*e.actor, caf::exit_reason::user_shutdown);
    by_name_.clear();
    // Freeing it takes too long for a worker.
    if (graph_) static_cast<void>(node_.rt.submit(work_class::bulk, owner_, [unused = std::move(graph_)] {}));
    anon_send(group_, detach_tenant{owner_, address()});
  }

  const char* name() const override { return "tenant"; }

 private:
  using reader = std::shared_ptr<const collection_reader>;
  struct entry {
    std::shared_ptr<const collection_record> record;
    std::optional<collection_actor> actor;
    std::shared_ptr<const collection_reader> reader;  ///< the last one with views; it stays true until the record changes
  };

  /// Runs `act(promise)` now, or when the catalog is there.
  template <class Reply, class Act>
  caf::typed_response_promise<result<Reply>> when_loaded(Act act) {
    auto promise = make_response_promise<result<Reply>>();
    ++uses_;
    if (closed_) {
      promise.deliver(result<Reply>(failure(ec::tenant_not_found)));
      return promise;
    }
    auto run = [promise, act = std::move(act)](const failure* why) mutable {
      if (why)
        promise.deliver(result<Reply>(*why));
      else
        act(promise);
    };
    const failure shut(ec::tenant_unavailable);
    if (node_.kv.quarantined(owner_))
      run(&shut);
    else if (loaded_)
      run(nullptr);
    else
      waiting_.push_back(std::move(run));
    return promise;
  }

  void load() {
    ask_actor<bool>(
        this, group_, attach_tenant{owner_, tenant_actor(this)}, inner_deadline_ms,
        [this](bool) {
          auto fn = [&node = node_, owner = owner_, self = tenant_actor(this)] {
            show_account(node, owner);
            auto catalog = load_catalog(node.kv, node.data_dir / to_string(owner), owner);
            caf::anon_send(self, tenant_loaded{std::make_shared<decltype(catalog)>(std::move(catalog))});
          };
          node_.rt.submit(work_class::read, owner_, std::move(fn));
        },
        [this](const failure& why) {
          delayed_send(this, std::chrono::seconds(1), tenant_loaded{std::make_shared<result<std::vector<collection_record>>>(why)});
        });
  }

  void loaded(result<std::vector<collection_record>>& catalog) {
    if (!catalog) {
      log_event(log_level::error, "tenant", "the catalog can't be read",
                {{"tenant", to_string(owner_)}, {"why", catalog.error().log_text}});
      const failure why(ec::tenant_unavailable);
      for (auto& run : std::exchange(waiting_, {})) run(&why);
      quit(caf::exit_reason::unhandled_exception);
      return;
    }
    for (auto& record : *catalog) {
      auto shared = std::make_shared<const collection_record>(std::move(record));
      // What the group announced meanwhile is newer.
      if (!dropped_early_.contains(shared->id.value) && !ids_.contains(shared->id.value)) put(std::move(shared));
    }
    dropped_early_.clear();
    loaded_ = true;
    watch_.woke(static_cast<double>(node_.time.steady_us() - asked_us_) / 1e6);
    look();
    auto waiting = std::move(waiting_);
    for (auto& run : waiting) run(nullptr);
  }

  // ---- sleeping -----------------------------------------------------------------------------------------------------

  caf::typed_response_promise<result<bool>> sleep() {
    auto promise = make_response_promise<result<bool>>();
    sleep_if_at_rest([promise](bool at_rest) mutable { promise.deliver(result<bool>(at_rest)); });
    return promise;
  }

  /// It makes no promise: one for the idle timer would answer this actor itself, which ends at a message that it does not know.
  /// Shards seal their rows before they answer. The others' answers are old by then, so all are asked a second time.
  void sleep_if_at_rest(std::function<void(bool)> report, bool sealed = false) {
    if (!loaded_ || asking_ > 0 || (graph_ && !graph_->transactions.empty())) return report(false);
    std::vector<collection_actor> awake;
    for (const auto& [name, e] : by_name_)
      if (e.actor) awake.push_back(*e.actor);
    gather<bool>(this, awake, is_at_rest{}, inner_deadline_ms,
                 [this, report = std::move(report), sealed, before = uses_](std::vector<result<bool>> replies) {
                   const bool at_rest = uses_ == before && asking_ == 0 &&
                                        std::all_of(replies.begin(), replies.end(), [](const auto& r) { return r && *r; });
                   if (at_rest && !sealed) return sleep_if_at_rest(report, true);
                   report(at_rest);
                   if (at_rest) quit();
                 });
  }

  void reclaim(const reclaim_memory& m) {
    const auto id = ids_.find(m.collection.value);
    const auto it = id == ids_.end() ? by_name_.end() : by_name_.find(id->second);
    if (it == by_name_.end() || !it->second.actor) return;
    if (m.what == reclaim_memory::action::unload) it->second.reader = nullptr;  // it would pin the collection
    anon_send(*it->second.actor, reclaim_memory(m));
  }

  /// Four looks without a use between them: idle.
  void look() {
    if (node_.idle_hibernate_seconds <= 0) return;
    constexpr int looks = 4;
    quiet_looks_ = uses_ == uses_seen_ ? quiet_looks_ + 1 : 0;
    uses_seen_ = uses_;
    if (quiet_looks_ >= looks) sleep_if_at_rest([](bool) {});
    delayed_send(this, std::chrono::milliseconds(std::chrono::seconds(node_.idle_hibernate_seconds)) / looks, look_at_idleness{});
  }

  /// By its name, or by one that leads to it.
  std::map<std::string, entry>::iterator find(const std::string& name) {
    const auto it = by_name_.find(name);
    if (it != by_name_.end() || aliases_.empty()) return it;
    const auto alias = aliases_.find(name);
    return alias == aliases_.end() ? it : by_name_.find(ids_[alias->second]);
  }

  /// An alias that has gone over to another collection stays with that one.
  void note_aliases(const collection_record& record, bool dropped) {
    std::erase_if(aliases_, [&](const auto& alias) { return alias.second == record.id.value; });
    if (!dropped)
      for (const auto& alias : record.aliases) aliases_[alias] = record.id.value;
  }

  void put(std::shared_ptr<const collection_record> record) {
    ids_[record->id.value] = record->config.name;
    // An alias that has gone over meanwhile is another's.
    for (const auto& alias : record->aliases) aliases_.try_emplace(alias, record->id.value);
    auto& e = by_name_[record->config.name];
    e.record = std::move(record);
  }

  bool changed(const catalog_change& change) {
    const auto& record = change.record;
    // In one message: nobody finds the name without a collection.
    if (change.replaced) changed({*change.replaced, true});
    note_aliases(record, change.dropped);
    entry kept;
    if (const auto it = ids_.find(record.id.value); it != ids_.end()) {
      auto node = by_name_.extract(it->second);
      if (!node.empty()) kept = std::move(node.mapped());
      ids_.erase(it);
    }
    if (kept.actor) anon_send(*kept.actor, catalog_changed{std::make_shared<const catalog_change>(change)});
    if (!kept.actor && !change.restorable && (change.dropped || record.spread || record.offloaded())) forget_files(node_, record);
    if (change.dropped) {
      if (!loaded_) dropped_early_.insert(record.id.value);
      return true;
    }
    kept.record = std::make_shared<const collection_record>(record);
    kept.reader = nullptr;
    ids_[record.id.value] = record.config.name;
    by_name_[record.config.name] = std::move(kept);
    return true;
  }

  /// ask_actor, counted: who waits for an answer doesn't sleep.
  template <class Reply, class Handle, class Request, class Ok, class Err>
  void ask_counted(const Handle& to, Request request, Ok ok, Err err) {
    ++asking_;
    ask_actor<Reply>(
        this, to, std::move(request), inner_deadline_ms,
        [this, ok = std::move(ok)](Reply& reply) mutable {
          --asking_;
          ok(reply);
        },
        [this, err = std::move(err)](const failure& why) mutable {
          --asking_;
          err(why);
        });
  }

  log_entry entry_of(const std::string& request_key, std::uint64_t fingerprint, const quota_limits& limits, std::vector<operation> ops) const {
    log_entry e;
    e.owner = owner_;
    e.request = request_id_of(owner_, request_key);
    if (!e.request.is_nil()) e.retention = node_.request_ids;
    e.fingerprint = fingerprint;
    e.time_ms = node_.time.unix_ms();
    e.limits = limits;
    e.parts.push_back({shard_id{}, std::move(ops)});
    return e;
  }

  template <class Promise>
  void propose_for_tenant(const log_entry& e, bool grows, Promise promise) {
    ask_counted<write_outcome>(
        group_, propose{owner_, std::make_shared<std::string>(encode_entry(e)), grows},
        [promise](write_outcome& outcome) mutable { promise.deliver(result<write_outcome>(std::move(outcome))); },
        [promise](const failure& why) mutable { promise.deliver(result<write_outcome>(why)); });
  }

  template <class Promise>
  void create(const create_collection& m, Promise promise) {
    std::vector<operation> ops{create_collection_op{*m.config}};
    if (!m.notes.empty()) ops.push_back(set_notes_op{m.notes, ""});
    if (notes_document(m.notes)["replacement"].is_bool()) ops.push_back(replace_collection_op{});  // reserves its versions
    propose_for_tenant(entry_of(m.request_key, m.fingerprint, m.limits, std::move(ops)), true, promise);
  }

  /// A retried delete or rename finds the name gone: the dedup window knows whether it was this request's doing.
  template <class Promise>
  void ask_window(const write_collection& m, Promise promise) {
    log_entry e;
    e.owner = owner_;
    e.request = request_id_of(owner_, m.command->request_key);
    e.retention = node_.request_ids;
    e.fingerprint = m.command->fingerprint;
    e.time_ms = node_.time.unix_ms();
    ask_counted<write_outcome>(
        group_, propose{owner_, std::make_shared<std::string>(encode_entry(e)), false},
        [promise, name = m.name](write_outcome& outcome) mutable {
          // These say nothing about the request.
          if (outcome.code == ec::not_ready || outcome.code == ec::tenant_unavailable || outcome.code == ec::rate_limit_exceeded)
            return static_cast<void>(promise.deliver(result<write_outcome>(failure(outcome.code, outcome.reason, outcome.message))));
          promise.deliver(outcome.code == ec::ok ? result<write_outcome>(std::move(outcome))
                                                 : result<write_outcome>(failure::no_collection(name)));
        },
        [promise](const failure& why) mutable { promise.deliver(result<write_outcome>(why)); });
  }

  template <class Promise>
  void list(const list_collections&, Promise promise) {
    auto readers = std::make_shared<std::vector<std::shared_ptr<const collection_reader>>>();
    // What is awake shows its index through its own reader; listing wakes nobody.
    for (const auto& [name, e] : by_name_)
      if (name != graph_collection_name) readers->push_back(e.reader ? e.reader : reader_without_views(e));
    promise.deliver(result<std::shared_ptr<const std::vector<std::shared_ptr<const collection_reader>>>>(readers));
  }

  reader reader_without_views(const entry& e) const {
    return std::make_shared<const collection_reader>(e.record, node_.kv, node_.time, std::vector<std::shared_ptr<const view_cell>>{}, nullptr, &node_);
  }

  /// The hot path of every request: one look-up once the collection is awake, or if it need not be. None: somebody else has to be asked.
  std::optional<result<reader>> answer_now(const open_collection& m) override {
    ++uses_;
    const bool serves = !closed_ && !node_.kv.quarantined(owner_);
    const auto it = serves ? find(m.name) : by_name_.end();
    if (it == by_name_.end()) return std::nullopt;
    const auto& e = it->second;
    if (((!m.views && !e.actor) || e.record->spread || e.record->offloaded()) && loaded_) return reader_without_views(e);
    if (!e.reader || e.reader->is_late()) return std::nullopt;
    return e.reader;
  }

  std::optional<result<std::shared_ptr<tenant_graph>>> answer_now(const open_graph&) override {
    ++uses_;
    if (!graph_ || closed_ || node_.kv.quarantined(owner_)) return std::nullopt;
    return graph_;
  }

  template <class Reply, class Request, class Promise>
  void pass_on(const std::string& name, Request request, Promise promise) {
    const auto it = find(name);
    if (it == by_name_.end()) {
      promise.deliver(result<Reply>(failure::no_collection(name)));
      return;
    }
    auto& e = it->second;
    if (!e.actor) e.actor = spawn_collection(node_, group_, e.record);
    ask_counted<Reply>(
        *e.actor, request,
        [this, promise, name](Reply& reply) mutable {
          if constexpr (std::is_same_v<Reply, std::shared_ptr<const collection_reader>>) keep_reader(name, reply);
          promise.deliver(result<Reply>(std::move(reply)));
        },
        [this, promise, name, request](const failure& why) mutable {
          // It was dropped while it loaded, and another may have replaced it under that name.
          if (std::is_same_v<Request, open_reader> && why.code == ec::collection_not_found) return this->template pass_on<Reply>(name, request, promise);
          promise.deliver(result<Reply>(why));
        });
  }

  void keep_reader(const std::string& name, const std::shared_ptr<const collection_reader>& reader) {
    const auto it = find(name);
    if (it == by_name_.end() || !reader->has_views()) return;
    // The record may have changed while the collection answered.
    const auto &read = reader->record(), &now = *it->second.record;
    const bool same = read.updated_ms == now.updated_ms && read.id == now.id && read.uuid == now.uuid &&
                      read.notes == now.notes && read.aliases == now.aliases && read.task == now.task && read.tier_changes == now.tier_changes && !now.spread;
    if (same) it->second.reader = reader;
  }

  node_services& node_;
  replication_group_actor group_;
  const tenant_id owner_;
  const tenant_watch watch_;
  const std::int64_t asked_us_;  ///< when it was made, for its first request
  bool loaded_ = false;
  bool closed_ = false;
  std::size_t asking_ = 0;      ///< requests that the group or a collection has not answered yet
  std::uint64_t uses_ = 0;      ///< requests so far
  std::uint64_t uses_seen_ = 0;
  int quiet_looks_ = 0;
  std::map<std::string, entry> by_name_;
  std::unordered_map<std::uint64_t, std::string> ids_;
  std::map<std::string, std::uint64_t> aliases_;  ///< to ids
  std::set<std::uint64_t> dropped_early_;
  std::shared_ptr<tenant_graph> graph_;  ///< null until somebody asks for it
  std::vector<std::function<void(const failure*)>> waiting_;  ///< null: go on
};

}  // namespace

tenant_actor spawn_tenant(node_services& node, replication_group_actor group, const tenant_id& owner,
                          const tenant_watch& watch) {
  return node.rt.system().spawn<tenant_state>(std::ref(node), std::move(group), owner, watch);
}

}  // namespace waggle
