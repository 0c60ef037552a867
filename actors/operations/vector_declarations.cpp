#include "actors/operations/vector_declarations.hpp"

#include "actors/operations/collections.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/write.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/text_out.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/json/schema_request.hpp"

namespace waggle::ops {
namespace {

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
  write_request request;
  request.dialect = write_dialect::qdrant;
  request.target.matching = *accept;
  request.change = vector_deletion{is_default, std::vector<std::string>(1, name)};
  const auto done = co_await run_write(c, collection, request, in->reader);
  if (!done) co_return done.error();
  co_return done->operation_id;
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
    command->ops.emplace(command->ops.begin(), precondition_op{});
    const auto done = co_await c.db.write(c.scope, collection, std::move(command));
    if (done) co_return result<void>();
    if (done.error().code == ec::precondition_failed) co_return has_snapshots;
    if (done.error().code != ec::conflict) co_return done.error();
    if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
  }
}

}  // namespace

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
