#pragma once
// What the writing operations share: making a collection on first use, quota checks, idempotency keys, item outcomes.
#include <optional>

#include "actors/operations/context.hpp"
#include "storage/types.hpp"

namespace waggle::ops {

/// As database::create.
reply<write_outcome> make_collection(context& c, collection_config config, std::string_view step = {},
                                     std::string notes = {});
/// Asks the adviser, which must exist, about a collection that comes with its points.
reply<void> may_add_collection(context& c, std::uint64_t points);
/// As database::write, for a command that may bring points.
reply<write_outcome> insert_points(context& c, std::string name, std::shared_ptr<write_command> command);

/// Before the first entry of a request that has several: QUOTA_EXCEEDED if these points would not fit now. `into`: null for a new collection.
reply<void> check_room_for(context& c, std::vector<const point*> points, reader_ptr into);

/// Whether a write would be accepted by a collection that does not exist yet.
using creation_check = std::function<result<void>(const collection_config&)>;
/// Of a collection that its first write creates. `own_dimension`: of the vectors that the client has sent, if any.
result<collection_config> default_config(const context& c, const std::string& name, std::optional<std::size_t> own_dimension);
struct opened_collection {
  reader_ptr reader;
  bool created = false;
};
/// Opens the collection. If it is missing, and the tenant has room for the points that are `coming`, it is made with `default_config`,
/// unless `check` fails.
reply<opened_collection> open_or_create(context& c, std::string name, std::vector<const point*> coming, std::optional<std::size_t> own_dimension,
                                        creation_check check);
/// The configuration of the collection, or the one that `open_or_create` would give it, for embedding texts: see `check_embedding_model`.
reply<collection_config> embedding_config(context& c, std::string name);
/// Of the collection, or the ones that `open_or_create` would give it.
reply<embedding_roles> roles_of(context& c, const collection_config& config);
/// Dimension (400 DIMENSION_MISMATCH with details{expected,actual}) and, for cosine, a length that is not zero.
result<void> check_vector(const collection_config& config, const std::vector<float>& vector);
/// The same for all vectors of a point, which gets their layouts. It may lack those that are optional.
result<void> fit_point(const collection_config& config, point& p);
/// For a request that needs the default vector.
result<void> check_has_default_vector(const collection_config& config);

/// UNSUPPORTED_MODEL if the collection's provider has another model than it had when the collection was created.
result<void> check_embedding_model(const context& c, const collection_record& record);
/// The collection's embedding of one text.
reply<std::vector<float>> embed_one(context& c, const collection_record& record, std::string text);

/// Each write of a request that has several needs an idempotency key of its own: `step` is appended to the client's.
std::shared_ptr<write_command> command_of(context& c, std::string_view step = {});
std::shared_ptr<write_command> command_of(context& c, operation op, std::string_view step = {});
inline std::string step_of(int attempt) { return attempt == 0 ? "" : std::to_string(attempt); }
/// Of the write that was just done: microseconds since 1970, which say nothing of what others write. Of a request that may be repeated
/// the same number each time.
std::uint64_t operation_id(const context& c);
/// The first item that failed, as the answer of a request that is one unit.
std::optional<failure> first_failure(const write_outcome& outcome);
/// Of a write that some shards have done and others refused (ADR 0046): why, and that it is done in part.
std::optional<failure> first_refusal(const write_outcome& outcome);

}  // namespace waggle::ops
