#pragma once
// The schemas of the routes for documents and files. Immutable; any thread.
#include <algorithm>
#include <span>
#include <vector>

#include "net/rest/route_schemas.hpp"

namespace waggle::rest {

inline std::vector<named_schema> with_document_schemas(std::span<const named_schema> others) {
  std::vector<named_schema> all{
      {"NewDocument",
       "{id?: Id, text: string, metadata?: object | null, metadata_patch?: object, initial_metadata?: object, "
       "page_labels?: [string], source?: string, hash?: string, syntax?: TextSyntax}"},
      {"TextSyntax", R"("markdown" | "plain")"},
      {"DocumentPut", R"({id: string, status: "ready" | "pending" | "rejected", changed: boolean, chunks: integer, )"
                      "chunks_to_embed: integer, error?: string, code?: string, warnings?: [string]}"},
      {"Document",
       R"({id: string, status: "ready" | "pending" | "failed", searchable: boolean, hash: string, source?: string, )"
       "chunks: integer, error?: string, chunks_to_embed?: integer, metadata?: object, text?: string}"},
      {"Backlog", "{documents: integer, chunks: integer, failed: integer, chunks_max: integer, stalled?: string}"},
  };
  all.insert(all.begin(), others.begin(), others.end());
  return all;
}

/// They stand before the routes of single vectors.
inline std::vector<route_schema> with_document_routes(std::span<const route_schema> others) {
  const std::initializer_list<route_schema> own{
      {"POST /collections/{name}/documents", "{documents: [DocumentPut]}", "{documents: [NewDocument]}", ""},
      {"GET /collections/{name}/documents", "{documents: [Document], next_cursor?: string}", "",
       "limit?: integer, cursor?: string, source?: string, status?: string, filter?: string, with_metadata?: boolean, "
       "order_by?: string, direction?: string"},
      {"PUT /collections/{name}/documents/{id}", "DocumentPut", "NewDocument", "replace?: boolean"},
      {"GET /collections/{name}/documents/{id}", "Document", "", "with_text?: boolean, wait_ms?: integer"},
      {"PATCH /collections/{name}/documents/{id}", "Document", "{metadata: object}", ""},
      {"DELETE /collections/{name}/documents/{id}", "{id: string, deleted: boolean}", "", ""},
      {"PUT /collections/{name}/files/{id}", "DocumentPut", "bytes",
       "source?: string, metadata?: string, replace?: boolean"},
      {"POST /files/upload",
       "{success: boolean, filename: string, collection_name: string, chunks_created: integer, "
       "vectors_created: integer, file_size: integer, language: string, processing_time_ms: integer, "
       "warnings?: [string]}",
       "form {file: string, collection_name: string, metadata?: string, chunk_size?: integer, chunk_overlap?: integer}",
       ""},
      {"GET /files/config",
       "{max_file_size: integer, max_file_size_mb: integer, allowed_extensions: [string], reject_binary: boolean, "
       "default_chunk_size: integer, default_chunk_overlap: integer}",
       "", ""},
      {"GET /collections/{name}/backlog", "Backlog", "", "wait_ms?: integer, until_chunks?: integer"},
      {"POST /collections/{name}/reembed",
       R"({collection: string, state: "running" | "completed", total: integer, copied: integer, )"
       "chunks_to_embed: integer, replacement?: string, cursor?: string, stalled?: string}",
       "{embedding_provider: string, cursor?: string}", ""},
  };
  std::vector<route_schema> all(others.begin(), others.end());
  all.insert(std::ranges::find(all, std::string_view("GET /collections/{name}/vectors"), &route_schema::route), own);
  return all;
}

}  // namespace waggle::rest
