#include "actors/operations/vector_writes.hpp"

#include "actors/operations/collections.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/peer_headers.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/text_out.hpp"
#include "storage/format_gate.hpp"
#include "storage/json/schema_request.hpp"

namespace waggle::ops {
namespace {

/// Keeps the operations whose points meet the condition now, each bound to the version that it saw. Blocking.
result<std::vector<update_point_op>> bind_to_versions(const collection_reader& reader,
                                                      const std::vector<update_point_op>& asked,
                                                      const write_condition& condition) {
  std::vector<std::string> ids;
  ids.reserve(asked.size());
  for (const auto& op : asked) ids.push_back(op.id);
  std::vector<update_point_op> bound;
  auto next = asked.begin();
  const auto read = reader.get_each(ids, [&](const std::string& id, std::optional<point_record>& old) {
    const auto& op = *next++;
    const bool wanted =
        old ? condition.updates && condition.accept.matches(id, old->data.payload, false, point_vectors(old->data))
            : condition.inserts;
    if (wanted) bound.emplace_back(op).if_version = old ? old->seq.value : 0;
    return true;
  });
  if (!read) return read.error();
  return bound;
}

/// Points that change between the test and the write are tested again.
reply<std::uint64_t> write_if(context& c, const std::string& name, std::vector<update_point_op> asked,
                              const write_condition& condition) {
  conflict_backoff retries(c.scope);
  for (int tries = 0; !asked.empty(); ++tries) {
    if (tries > 0)
      if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
    const auto reader = co_await c.db.open(c.scope, name, false);
    if (!reader) co_return reader.error();
    auto binding = c.db.read_disk(c.scope, [&] { return bind_to_versions(**reader, asked, condition); });
    auto bound = co_await std::move(binding);
    if (!bound) co_return bound.error();
    if (bound->empty()) break;
    // Without a request id: a repeated request tests its condition again, and may then name other points.
    auto command = std::make_shared<write_command>();
    command->ops.assign(bound->begin(), bound->end());
    const auto done = co_await insert_points(c, name, std::move(command));
    if (!done) co_return done.error();
    if (auto refused = first_refusal(*done)) co_return *refused;
    asked.clear();
    for (std::size_t i = 0; i < bound->size() && i < done->items.size(); ++i) {
      const auto code = done->items[i].code;
      if (code == ec::precondition_failed) asked.push_back(std::move((*bound)[i]));
      if (code != ec::ok && code != ec::precondition_failed && code != ec::vector_not_found) co_return failure(code);
    }
  }
  co_return operation_id(c);
}

/// Applies `change` to every point that matches, a page at a time.
reply<std::uint64_t> update_matches(context& c, const open_collection& in, const filter& accept,
                                    const update_point_op& change) {
  if (const auto whole = co_await wait_for_rewrite(c, in); !whole) co_return whole.error();
  const write_condition condition{false, true, accept};
  auto selected = co_await select_matches(c, in.name, in.reader, accept);
  if (!selected) co_return selected.error();
  auto& matches = *selected;
  while (true) {
    if (const auto filled = co_await fill_matches(c, matches); !filled) co_return filled.error();
    if (matches.empty()) co_return operation_id(c);
    delete_points_op page;
    matches.take(page, false);
    std::vector<update_point_op> ops(page.ids.size(), change);
    for (std::size_t i = 0; i < ops.size(); ++i) ops[i].id = std::move(page.ids[i]);
    const auto done = co_await write_if(c, in.name, std::move(ops), condition);
    if (!done) co_return done;
  }
}

/// From every point that has one. The collection is opened again, to see all that was written under the old schema.
reply<std::uint64_t> erase_everywhere(context& c, const std::string& collection, const std::string& name,
                                      bool is_default) {
  const auto in = co_await open(c, collection, true);
  if (!in) co_return in.error();
  std::string text;
  json_writer(text).begin_object().key("must").begin_object().member("has_vector", name).end_object().end_object();
  json_parser parser;
  const auto json = parser.parse(text);
  const auto accept = json ? filter::parse(*json, in->filters()) : json.error();
  if (!accept) co_return accept.error();
  update_point_op change;
  change.erased.push_back(name);
  if (is_default) change.vector.emplace();
  co_return co_await update_matches(c, *in, *accept, change);
}

result<std::string> notes_without_vector(const collection_record& record, const std::string& name, bool is_default) {
  auto notes = notes_of(record);
  if (!notes) return notes.error();
  notes->vector_deleted = notes->vector_deleted || is_default;
  const auto prefix = "named." + name + ".";
  std::erase_if(notes->params, [&prefix](const auto& noted) {
    return noted.first.starts_with(prefix) && noted.first.find('.', prefix.size()) == std::string::npos;
  });
  return notes->text();
}

/// A snapshot keeps points but no declarations, so it would restore them without this vector. One entry therefore
/// checks that there is none, and changes both the schema and the notes.
reply<void> undeclare_vector(context& c, const std::string& collection, const std::string& name, bool is_default) {
  const failure has_snapshots(ec::conflict, "The snapshots of collection '" + collection + "' would lose vector '" +
                                                name + "' too; download those that you need, then delete them");
  conflict_backoff retries(c.scope);
  for (int tries = 0;; ++tries) {
    const auto reader = co_await c.db.open(c.scope, collection, false);
    if (!reader) co_return reader.error();
    const auto snapshots = co_await list_snapshots(c, **reader);
    if (!snapshots) co_return snapshots.error();
    if (!snapshots->empty()) co_return has_snapshots;
    const auto& record = (*reader)->record();
    auto notes = notes_without_vector(record, name, is_default);
    if (!notes) co_return notes.error();
    auto command = command_of(c, change_vectors_op{{}, {name}, true}, "drop " + std::to_string(tries));
    command->ops.emplace_back(set_notes_op{std::move(*notes), record.notes});
    if (c.db.all_speak(format_gate::release_0_3)) command->ops.emplace(command->ops.begin(), precondition_op{});
    const auto done = co_await c.db.write(c.scope, collection, std::move(command));
    if (done) co_return result<void>();
    if (done.error().code == ec::precondition_failed) co_return has_snapshots;
    if (done.error().code != ec::conflict || !c.db.all_speak(peer_wire::named_vectors_since)) co_return done.error();
    if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
  }
}

}  // namespace

reply<void> make_default_optional(context& c, const open_collection& in) {
  if (in.config().may_lack_default_vector()) co_return result<void>();
  operation change = change_vectors_op{.default_optional = true};
  const auto done = co_await alter_collection(c, in.name, std::move(change), "optional");
  if (!done) co_return done.error();
  co_return result<void>();
}

reply<std::uint64_t> upsert_if(context& c, const open_collection& in, std::vector<point> points,
                               const write_condition& condition) {
  if (std::ranges::any_of(points, [](const point& p) { return p.vector.empty(); }))
    if (const auto allowed = co_await make_default_optional(c, in); !allowed) co_return allowed.error();
  std::vector<point*> all;
  all.reserve(points.size());
  for (auto& p : points) all.push_back(&p);
  const auto uuids = co_await assign_stored_ids(c, in, std::move(all));
  if (!uuids) co_return uuids.error();
  std::vector<update_point_op> ops(points.size());
  for (std::size_t i = 0; i < ops.size(); ++i) {
    ops[i].id = points[i].id.str();
    ops[i].replacement = std::move(points[i]);
  }
  const auto done = co_await write_if(c, in.name, std::move(ops), condition);
  if (!done) co_return done;
  if (const auto merged = co_await delete_duplicates(c, in, *uuids); !merged) co_return merged.error();
  co_return done;
}

reply<std::uint64_t> update_vectors_if(context& c, const open_collection& in, std::vector<update_point_op> asked,
                                       const filter& accept) {
  std::vector<std::string> ids;
  ids.reserve(asked.size());
  for (const auto& op : asked) ids.push_back(op.id);
  auto finding = c.db.read_disk(c.scope, [&] { return stored_ids(*in.reader, ids); });
  const auto stored = co_await std::move(finding);
  if (!stored) co_return stored.error();
  for (std::size_t i = 0; i < asked.size(); ++i) asked[i].id = (*stored)[i].front();
  const write_condition condition{false, true, accept};
  co_return co_await write_if(c, in.name, std::move(asked), condition);
}

reply<std::uint64_t> delete_vectors(context& c, const open_collection& in, const target& wanted,
                                    const std::vector<std::string>& names) {
  update_point_op change;
  for (const auto& name : names) {
    if (in.vectors.find(name)->is_default) {
      change.vector.emplace();
    } else {
      change.erased.push_back(name);
    }
  }
  if (change.vector)
    if (const auto allowed = co_await make_default_optional(c, in); !allowed) co_return allowed.error();
  if (wanted.by_filter) co_return co_await update_matches(c, in, wanted.accept, change);
  std::vector<update_point_op> ops(wanted.ids.size(), change);
  for (std::size_t i = 0; i < ops.size(); ++i) ops[i].id = wanted.ids[i];
  co_return co_await update_vectors(c, in, ops);
}

reply<std::uint64_t> declare_vector(context& c, const open_collection& in, vector_space space) {
  if (auto fine = rest::check_space(space, in.config(), "vector_name"); !fine) co_return fine.error();
  if (const auto* known = in.vectors.find(space.name)) {
    if (known->space.layout == space.layout && known->space.idf == space.idf) co_return operation_id(c);
    co_return failure(ec::conflict, "Vector '" + space.name + "' exists with another type, dimension or metric");
  }
  // An interrupted deletion, or a restored snapshot, may have left vectors of this name.
  if (in.config().has_new_vector_kinds()) {
    const auto notes = notes_of(in.reader->record());
    const bool was_default = notes && notes->vector == space.name && in.config().dimension != 0;
    if (const auto erased = co_await erase_everywhere(c, in.name, space.name, was_default); !erased) co_return erased;
  }
  change_vectors_op declaration{{}, {}, true};
  declaration.declared.push_back(std::move(space));
  operation change = std::move(declaration);
  const auto done = co_await alter_collection(c, in.name, std::move(change), "declare");
  if (!done) co_return done.error();
  co_return operation_id(c);
}

reply<std::uint64_t> drop_vector(context& c, const open_collection& in, const std::string& name) {
  const auto notes = notes_of(in.reader->record());
  if (!notes) co_return notes.error();
  const auto* known = in.vectors.find(name);
  if (known == nullptr && !in.config().has_new_vector_kinds()) co_return operation_id(c);
  if (known != nullptr)
    if (const auto dropped = co_await undeclare_vector(c, in.name, name, known->is_default); !dropped)
      co_return dropped.error();
  co_return co_await erase_everywhere(c, in.name, name, notes->vector == name && in.config().dimension != 0);
}

}  // namespace waggle::ops
