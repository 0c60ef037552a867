#pragma once
// The handlers of this folder. routes.cpp binds them to paths.
#include "net/rest/handlers.hpp"

namespace waggle::vectorizer {

using rest::answer;
using rest::handler_context;

// collection_routes.cpp
answer get_stats(rest::server_context& c);
answer list_collections(handler_context& c);
answer create_collection(handler_context& c);
answer get_collection(handler_context& c);

// write_routes.cpp
answer insert_text(handler_context& c);
answer insert_texts(handler_context& c);
answer insert_vectors(handler_context& c);
answer batch_update(handler_context& c);
answer batch_delete(handler_context& c);
answer embed_text(handler_context& c);

// search.cpp
answer search(handler_context& c);
answer search_text(handler_context& c);
answer search_file(handler_context& c);
answer hybrid_search(handler_context& c);
answer batch_search(handler_context& c);
answer semantic_search(handler_context& c);
answer contextual_search(handler_context& c);
answer multi_collection_search(handler_context& c);
answer intelligent_search(handler_context& c);

}  // namespace waggle::vectorizer
