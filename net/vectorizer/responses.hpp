#pragma once
// Vectorizer's form of native responses that hold no payloads. Each function writes members into the open object.
// The SDKs reject members that they do not know, so each lists what it keeps. Pure; any thread.
#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle::vectorizer {

using response_writer = void (*)(json_writer& out, json_value native);

void write_stats(json_writer& out, json_value native);
void write_collection(json_writer& out, json_value native);
void write_collection_list(json_writer& out, json_value native);
void write_creation(json_writer& out, json_value native);
void write_inserted_text(json_writer& out, json_value native);
/// Of a batch of texts, updates or deletes.
void write_batch(json_writer& out, json_value native);
void write_vector_batch(json_writer& out, json_value native);
void write_embedding(json_writer& out, json_value native);

}  // namespace waggle::vectorizer
