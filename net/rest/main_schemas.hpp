#pragma once
// The schemas of /collections/{name}/points and /query, which every SDK follows (ADR 0112). Immutable; any thread.
#include <span>
#include <vector>

#include "net/rest/route_schemas.hpp"

namespace waggle::rest {

inline std::vector<named_schema> with_main_schemas(std::span<const named_schema> others) {
  std::vector<named_schema> all{
      {"NewPoint",
       "{id?: Id, vector|data?: [number], embedding?: [number], text?: string, payload|metadata?: object | null, "
       "sparse?: SparseVector, named_vectors?: object, expires_at?: integer | null, "
       "auto_chunk?: boolean, chunk_size?: integer, chunk_overlap?: integer}"},
      {"Upsert",
       "{points?: [NewPoint], batch?: {ids: [Id], vectors: [[number]], payloads?: [object | null]}, "
       "continue_on_error?: boolean, auto_chunk?: boolean, chunk_size?: integer, chunk_overlap?: integer}"},
      {"Upserted",
       "{status: string, operation_id: integer, inserted: integer, updated: integer, collection: string, "
       "result: {status: string, operation_id: integer}, time: number, ids?: [string], "
       "created_collection?: CreatedCollection, failed?: integer, results?: [PointResult]}"},
      {"PointResult",
       "{index: integer, status: \"ok\" | \"error\", id?: string, chunk_ids?: [string], code?: string, "
       "error?: string}"},
      {"Query",
       "{text?: string, vector?: AnyVector, using?: string, sparse?: SparseVector, sparse_using?: string, "
       "mode?: QueryMode, alpha?: number, filter?: Filter, limit?: integer, offset?: integer, threshold?: number, "
       "rerank?: boolean | Rerank, diversity?: number, group_by?: string, group_size?: integer, window?: integer, "
       "with_payload?: boolean | [string], with_vector?: boolean, ef?: integer, exact?: boolean}"},
      {"QueryMode", "\"keyword\" | \"semantic\" | \"hybrid\""},
      {"QueryHit",
       "{id: string, score: number, group?: any, payload?: object, vector?: [number], named_vectors?: object, "
       "distance?: number, scores?: StageScores, before?: [Neighbour], after?: [Neighbour]}"},
      {"StageScores", "{vector?: number, text?: number, rerank?: number}"},
      {"Neighbour", "{id: string, payload?: object}"},
      {"Queried", "{results: [QueryHit], mode: QueryMode, duration_ms: number}"},
      {"QueryResult",
       "{index: integer, status: \"ok\" | \"error\", results?: [QueryHit], mode?: QueryMode, code?: string, "
       "error?: string}"},
      {"Rerank", "{provider?: string, candidates?: integer, field?: string, query?: string}"},
  };
  all.insert(all.end(), others.begin(), others.end());
  return all;
}

}  // namespace waggle::rest
