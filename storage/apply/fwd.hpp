#pragma once
// Forward declarations of records and results, for headers that only pass them on (ADR 0108).

namespace waggle {

class collection_store;
class write_overlay;
struct catalog_change;
struct collection_record;
struct shard_delta;
struct tenant_record;
struct write_outcome;

}  // namespace waggle
