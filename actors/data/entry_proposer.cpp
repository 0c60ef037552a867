#include "actors/data/entry_proposer.hpp"

#include <bit>
#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/data/write_size.hpp"
#include "actors/protocol/account_board.hpp"
#include "actors/runtime/ask_actor.hpp"
#include "base/uuid.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/parents.hpp"
#include "storage/apply/rehearsal.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/entry_codec.hpp"

namespace waggle {

void entry_proposer::count_replaced_chunks(const tenant_context& who, const std::shared_ptr<write_command>& command,
                                           const std::function<void()>& then) {
  constexpr std::size_t texts_max = 1024;  // more are staged in any case
  std::vector<std::string> keys;
  for (const auto& op : command->ops)
    if (const auto* text = std::get_if<replace_text_op>(&op); text != nullptr && keys.size() < texts_max)
      keys.push_back(parent_key(tenant_keyspace(who), record_->id, is_annex(record_->owner), {}, text->parent));
  if (keys.empty() || record_->spread || !node_.bounds_entries()) return then();
  const auto count = [&kv = node_.kv, keys = std::move(keys), command] {
    command->replaced_chunks = 0;
    for (const auto& key : keys)
      if (const auto chunks = write_overlay(kv).get(kv_family::points, key); chunks && *chunks)
        command->replaced_chunks += tenant_keyspace::read_be64(**chunks);
  };
  if (!run_in(work_class::read, count, then)) then();
}

bool entry_proposer::needs_staging(const write_command& command) const {
  static constexpr std::uint64_t guessed_bytes_max = 64 << 10;
  if (record_->task || record_->aside()) return false;
  const auto point_bytes = [this] {
    const auto account = node_.accounts.find(record_->owner).value_or(tenant_record{});
    const auto bytes = account.now.bytes - account.now.graph.bytes - account.backup_bytes;
    const auto mean = bytes / std::max<std::uint64_t>(1, account.now.points);
    return std::max(sizeof(float) * record_->config.dimension,
                    record_->config.is_graph() ? 0 : std::min(mean, guessed_bytes_max));
  };
  return exceeds_one_entry(command, point_bytes, node_.bounds_entries()) && can_be_staged(command.ops);
}

void entry_proposer::send(std::string entry, bool grows, const write_answer& then) {
  if (entry.empty()) return then(failure(ec::not_ready, "The node is stopping or overloaded; nothing was written"));
  ask_actor<write_outcome>(
      self_, group_, propose{record_->owner, std::make_shared<std::string>(std::move(entry)), grows},
      limits::ask_deadline_ms_max, [then](write_outcome& outcome) { then(std::move(outcome)); },
      [then](const failure& why) { then(why); });
}

void entry_proposer::encode_and_send(log_entry entry, bool grows, write_answer then) {
  const auto bytes = std::make_shared<std::string>();
  const auto encoded = [this, bytes, grows, then = std::move(then)] {
    --encoding_;
    send(std::move(*bytes), grows, then);
  };
  ++encoding_;
  const auto whole = std::make_shared<log_entry>(std::move(entry));
  if (!run_in(work_class::bulk, [whole, bytes] { *bytes = encode_entry(std::exchange(*whole, {})); }, encoded))
    encoded();
}

void entry_proposer::stage(log_entry entry, bool grows, write_answer then) {
  is_staging_ = true;
  ++node_.index.staged_writes;
  const auto attempt = std::bit_cast<std::array<std::uint64_t, 2>>(random_uuid_v4())[0];
  write_in_stages(host(), std::move(entry), grows, attempt, [this, then = std::move(then)](result<write_outcome> done) {
    is_staging_ = false;
    then(std::move(done));
  });
}

void entry_proposer::finish_task(write_answer then) {
  roll_forward(host(), record_->owner, record_->id, std::move(then));
}

void entry_proposer::watch_lock(std::function<bool()> is_awaited) {
  constexpr std::chrono::milliseconds interval(500);
  if (!has_staged_write() || std::exchange(watches_lock_, true)) return;
  const auto again = [this, is_awaited = std::move(is_awaited)](const result<write_outcome>&) {
    watches_lock_ = false;
    if (is_awaited()) watch_lock(is_awaited);
  };
  host().after(interval, [this, again, answers = staged_answers_] {
    if (!has_staged_write() || staged_answers_ != answers) return again(write_outcome{});
    finish_task(again);
  });
}

bool entry_proposer::has_staged_write() const { return record_->locked() && record_->has_staged_write(); }

bool entry_proposer::run_in(work_class where, std::function<void()> work, std::function<void()> done) {
  auto both = [self = collection_actor(self_), work = std::move(work),
               then = std::make_shared<std::function<void()>>(std::move(done))] {
    try {
      work();
    } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): the result stays empty, which says so
    }
    caf::anon_send(self, go_on{then});
  };
  return node_.rt.submit(where, record_->owner, std::move(both)).has_value();
}

staging_host entry_proposer::host() {
  const auto send_step = [this](std::string entry, bool grows, write_answer then) {
    send(std::move(entry), grows, [this, then = std::move(then)](result<write_outcome> done) {
      ++staged_answers_;
      then(std::move(done));
    });
  };
  const auto run = [this](auto work, auto done) { return run_in(work_class::bulk, std::move(work), std::move(done)); };
  const auto after = [this](auto pause, auto done) {
    self_->delayed_send(self_, pause, go_on{std::make_shared<std::function<void()>>(std::move(done))});
  };
  return {node_.kv, node_.time, send_step, run, after};
}

}  // namespace waggle
