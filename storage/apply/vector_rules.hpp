#pragma once
// How apply fits a point's vectors to its collection (ADR 0076). Pure and deterministic; any thread.
#include "base/error.hpp"
#include "storage/log/collection_config.hpp"
#include "storage/log/fwd.hpp"
#include "storage/types.hpp"
#include "storage/vector_space.hpp"

namespace waggle {

bool holds_default_vector_of(const collection_config& config, const point& p);
/// Whether the collection can hold every vector of the point.
bool holds_vectors_of(const collection_config& config, const point& p);
/// Whether the collection's datatypes would change a number in one of them.
bool would_round(const collection_config& config, const point& p);

/// Together they may be as large as one multivector, so that every reader of a backup takes the point.
bool named_vectors_fit(const point& p);

/// Gives incoming vectors the metric and precision of their spaces, where they have one.
void adopt_layouts(const vector_schema& schema, std::vector<named_vector>& incoming);

/// Removes what is left of dropped spaces. That includes an incoming vector whose space was dropped after the request
/// was checked: the result is as if the write had come first.
void drop_undeclared(const vector_schema& schema, point& p);

/// VALIDATION_ERROR or CONFLICT; `schema` may then be partly changed.
result<void> change_schema(vector_schema& schema, const change_vectors_op& op);

}  // namespace waggle
