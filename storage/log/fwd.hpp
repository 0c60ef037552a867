#pragma once
// Forward declarations of the log's types, for headers that only pass them on (ADR 0108).

namespace waggle {

struct change_aliases_op;
struct change_vectors_op;
struct count_reads_op;
struct delete_points_op;
struct log_entry;
struct operation;
struct precondition_op;
struct put_record_op;
struct shard_ops;
struct shard_terms_op;
struct spread_op;
struct update_point_op;

}  // namespace waggle
