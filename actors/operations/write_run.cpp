#include "actors/operations/write_run.hpp"

#include <algorithm>

#include "actors/operations/collections.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle::ops {
namespace {

bool brings_points(const operation& op) {
  if (const auto* text = std::get_if<replace_text_op>(&op)) return !text->points.empty();
  if (const auto* update = std::get_if<update_point_op>(&op)) return update->replacement.has_value();
  return std::holds_alternative<upsert_points_op>(op);
}

}  // namespace

reply<void> write_run::reopen() {
  auto opened = co_await c.db.open(c.scope, name, request.target.matching.has_value());
  if (!opened) co_return opened.error();
  reader = std::move(*opened);
  co_return result<void>();
}

failure write_run::missing_point(const std::string& id) const {
  return failure(ec::vector_not_found,
                 is_native() ? "Vector '" + id + "' not found" : "No point with id " + id + " found");
}

reply<void> write_run::pay_for_documents(std::span<const operation> next) {
  if (has_paid_ || !embeddings.is_payable() || c.scope.request_key().empty()) co_return result<void>();
  std::vector<const point*> coming;
  for (const auto& op : next)
    if (const auto* update = std::get_if<update_point_op>(&op); update != nullptr && update->replacement)
      coming.push_back(&*update->replacement);
  if (!coming.empty())
    if (const auto room = co_await check_room_for(c, std::move(coming), reader); !room) co_return room;
  const auto paid = co_await embeddings.pay_ahead(name, document_bytes);
  has_paid_ = paid.has_value();
  co_return paid;
}

reply<write_outcome> write_run::commit(std::vector<operation> ops, entry_kind kind, std::string_view step) {
  auto command = step.empty() ? embeddings.command() : command_of(c, step);
  command->ops = std::move(ops);
  if (reader) command->planned_for = reader->record().id;
  command->in_all_shards = kind == entry_kind::matches_in_all_shards;
  command->by_filter = kind == entry_kind::matches || command->in_all_shards;
  if (kind == entry_kind::unkeyed && !command->replay_only) {
    command->request_key.clear();
    command->fingerprint = 0;
  }
  return submit(std::move(command), step.empty());
}

reply<write_outcome> write_run::commit_one(operation op, entry_kind kind, std::string_view step) {
  std::vector<operation> ops;
  ops.push_back(std::move(op));
  return commit(std::move(ops), kind, step);
}

reply<write_outcome> write_run::submit(std::shared_ptr<write_command> command, bool has_embeddings) {
  const bool grows = std::ranges::any_of(command->ops, brings_points);
  auto writing = grows ? insert_points(c, name, std::move(command)) : c.db.write(c.scope, name, std::move(command));
  auto done = co_await std::move(writing);
  if (has_embeddings) embeddings.settle(done);
  has_committed_ = true;
  co_return done;
}

reply<void> write_run::make_default_optional() {
  if (config().may_lack_default_vector()) co_return result<void>();
  operation change = change_vectors_op{.default_optional = true};
  const auto done = co_await alter_collection(c, name, std::move(change), "optional");
  if (!done) co_return done.error();
  co_return result<void>();
}

void write_run::reject(const failure& why, std::string id) {
  out.items.push_back({std::move(id), why.code, why.message});
}

void write_run::accept(std::string id, std::size_t points) {
  item_of_row_.insert(item_of_row_.end(), points, out.items.size());
  out.items.push_back({std::move(id)});
}

result<void> write_run::settle(const write_outcome& outcome) {
  for (std::size_t row = 0; row < item_of_row_.size() && row < outcome.items.size(); ++row) {
    const auto code = outcome.items[row].code;
    out.done += code == ec::ok;
    if (code == ec::ok) continue;
    auto& item = out.items[item_of_row_[row]];
    item.code = code;
    item.error = failure(code).message;
  }
  const auto failed = fails_whole() ? first_failure(outcome) : std::nullopt;
  if (!failed) return {};
  const auto missing = std::ranges::find(out.items, ec::vector_not_found, &batch_item::code);
  const bool names_point = missing != out.items.end() && (failed->code == ec::vector_not_found || !is_native());
  return names_point ? missing_point(missing->id) : *failed;
}

reply<void> write_run::check_atomic() {
  if (request.on_failure != failure_mode::atomic || request.size() < 2) co_return result<void>();
  const auto opened = co_await c.db.open(c.scope, name, false);
  if (!opened || !(*opened)->record().spread) co_return result<void>();
  co_return failure(ec::not_implemented, "config.atomic: the shards of distributed collection '" + name +
                                             "' commit separately; remove it and check each item's status");
}

reply<void> mark_complete(write_run& run) {
  auto recording = run.commit_one(delete_points_op{}, entry_kind::matches);  // the kind that may be empty
  const auto done = co_await std::move(recording);
  if (!done) co_return done.error();
  co_return result<void>();
}

failure atomic_refusal(std::size_t item, const std::string& reason) {
  return failure::validation("config.atomic",
                             "nothing was written, because item " + std::to_string(item) + " is invalid: " + reason);
}

}  // namespace waggle::ops
