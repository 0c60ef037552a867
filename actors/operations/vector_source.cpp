#include "actors/operations/vector_source.hpp"

#include <algorithm>
#include <cmath>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/collections.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/payload/payload.hpp"
#include "storage/segment/segment_format.hpp"
#include "storage/text/embedding.hpp"

namespace waggle::ops {
namespace {

/// One point with word hashes decides, because an edit may have changed the content of the others.
result<vector_origin> source_of_first_points(const collection_reader& reader) {
  constexpr std::size_t sample_points = 8, sample_bytes = 256U << 10;
  const auto sample = reader.list(sample_points, 0, {}, sample_bytes);
  if (!sample) return sample.error();
  auto source = vector_origin::automatic;
  for (const auto& one : sample->points) {
    if (has_word_hashes(one.data)) return vector_origin::word_hashes;
    if (!one.data.vector.empty()) source = vector_origin::client;
  }
  return source;
}

bool have_one_model(const embedder& providers, const collection_record& a, const collection_record& b) {
  const auto& provider = a.config.embedding_provider;
  const auto first = embedding_model_of(a), second = embedding_model_of(b);
  if (provider != b.config.embedding_provider) return !first.empty() && first == second;
  if (first == second || first.empty() || second.empty()) return true;
  return providers.check_model(provider, first) && providers.check_model(provider, second);
}

}  // namespace

vector_origin known_vector_source(const collection_record& record) {
  if (record.config.dimension == 0) return vector_origin::none;
  return has_model(record) ? vector_origin::model : record.schema()->noted_source();
}

reply<vector_origin> find_vector_source(context& c, const collection_reader& reader) {
  if (const auto known = known_vector_source(reader.record()); known != vector_origin::automatic) co_return known;
  while (true) {
    auto reading = c.db.read_disk(c.scope, [&reader] { return source_of_first_points(reader); });
    const auto found = co_await std::move(reading);
    if (found || c.scope.deadline_ms() == 0) co_return found;
    const auto why = found.error().reason;
    if (why != failure_reason::snapshot_task_running && why != failure_reason::collection_offloaded) co_return found;
    // Opening the collection waits for the end of a restore or a large write, and for points that were just offloaded.
    const auto waited = co_await c.db.open(c.scope, reader.record().config.name, false);
    if (!waited) co_return waited.error();
  }
}

bool has_word_hashes(const point& stored) {
  constexpr float rounding_max = 1e-3F;  // of float16
  if (stored.vector.empty()) return false;
  const auto content = text_content(stored.payload);
  if (!content || !*content) return false;
  std::vector<float> hashes(stored.vector.size());
  bm25_embedding(**content, hashes);
  return std::ranges::equal(hashes, stored.vector, [](float a, float b) { return std::abs(a - b) <= rounding_max; });
}

reply<void> note_vector_source(context& c, const collection_reader& reader, vector_origin source) {
  if (known_vector_source(reader.record()) != vector_origin::automatic) co_return result<void>();
  const auto json = '"' + std::string(name_of(source)) + '"';
  co_return co_await add_note(c, reader, "vector_source", json);
}

reply<void> check_comparable(context& c, const collection_reader& from, const collection_reader& to) {
  const auto &a = from.record(), &b = to.record();
  if (a.config.dimension != b.config.dimension) co_return result<void>();  // each point is refused for that
  const auto source = co_await find_vector_source(c, from);
  if (!source) co_return source.error();
  if (*source != vector_origin::model && *source != vector_origin::word_hashes) co_return result<void>();
  const auto target = co_await find_vector_source(c, to);
  if (!target) co_return target.error();
  const bool of_model = *source == vector_origin::model;
  // A client may have made its vectors with that model.
  const bool fits = *target == *source
                        ? !of_model || have_one_model(c.db.providers(), a, b)
                        : *target == vector_origin::automatic || (of_model && *target == vector_origin::client);
  if (fits) co_return result<void>();
  const auto origin = [](const collection_record& record, vector_origin of) {
    if (of == vector_origin::client) return std::string("your own");
    return of == vector_origin::model ? "of provider '" + record.config.embedding_provider + "'" : "word hashes";
  };
  co_return failure::validation("destination", "has vectors that are " + origin(b, *target) +
                                                   ", and those of the source are " + origin(a, *source) +
                                                   ". They cannot be compared; insert the texts there instead");
}

}  // namespace waggle::ops
