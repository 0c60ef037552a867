#include "actors/versions/version_plans.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "actors/versions/chunk_metadata.hpp"
#include "base/crypto.hpp"
#include "storage/chunk_stage.hpp"

namespace waggle::documents {
namespace {

/// By how much publishing may enlarge a payload. That growth passes no quota check.
constexpr std::size_t payload_growth_max = 64;

std::string digest_of_text(std::span<const chunk_draft> chunks) {
  sha256_stream digest;
  for (const auto& chunk : chunks) digest.add(chunk.content);
  return digest.take_hex();
}

/// The operation after which the document has these points, and of its others only those that `spared` names.
document_op change_to(const stored_document& stored, std::vector<point> wanted, bool rewrites_all,
                      std::span<const stored_chunk> spared = {}) {
  std::unordered_map<std::string_view, const point*> present;
  for (const auto* chunks : {&stored.current, &stored.staged})
    for (const auto& chunk : *chunks) present.emplace(chunk.data.id.str(), &chunk.data);
  document_op op{stored.id, stored.versions};
  std::unordered_set<std::string> remaining;
  for (const auto& chunk : spared) remaining.insert(chunk.data.id.str());
  for (auto& chunk : wanted) {
    remaining.insert(chunk.id.str());
    const auto found = present.find(chunk.id.str());
    const auto* old = found == present.end() ? nullptr : found->second;
    const bool is_there = old != nullptr && old->payload == chunk.payload && old->expires_ms == chunk.expires_ms &&
                          (chunk.vector.empty() || old->vector == chunk.vector);
    if (rewrites_all || !is_there) op.chunks.push_back(std::move(chunk));
  }
  for (const auto& id : stored.point_ids)
    if (!remaining.contains(id)) op.deleted.push_back(id);
  return op;
}

document_op publish(const stored_document& stored, const version_info& info, std::span<const chunk_draft> chunks,
                    bool expires) {
  auto ids = chunk_ids(stored.id, info.numbering, identities_of(chunks));
  auto payloads = payloads_of(stored.id, info, chunks);
  std::vector<point> points;
  points.reserve(chunks.size());
  for (std::size_t i = 0; i < chunks.size(); ++i)
    points.push_back(point_of(std::move(ids[i]), std::move(payloads[i]), chunks[i].vector, 0));
  return change_to(stored, std::move(points), expires);
}

/// Hands out each chunk of the current version once, to a pending chunk that need not be staged beside it.
class current_chunks {
 public:
  explicit current_chunks(std::span<const stored_chunk> current) {
    // One that expires could take the only copy of the new version's text with it.
    for (const auto& chunk : current)
      if (chunk.data.expires_ms == 0 && !chunk.data.vector.empty()) by_hash_.emplace(chunk.hash, &chunk);
  }

  const stored_chunk* take(const chunk_draft& wanted, std::size_t payload_bytes) {
    const auto found = by_hash_.lower_bound(wanted.hash);
    if (wanted.vector == nullptr || found == by_hash_.end() || found->first != wanted.hash) return nullptr;
    const auto* chunk = found->second;
    by_hash_.erase(found);
    const bool is_same = chunk->content == wanted.content && chunk->heading == wanted.heading &&
                         chunk->context == wanted.context && chunk->page_label == wanted.page_label;
    return is_same && payload_bytes <= chunk->data.payload.size() + payload_growth_max ? chunk : nullptr;
  }

 private:
  std::multimap<std::string_view, const stored_chunk*> by_hash_;
};

void add_kept(std::vector<kept_run>& runs, std::uint64_t index, std::uint64_t current_index) {
  const auto continues = [&](const kept_run& run) {
    return run.index + run.count == index && run.current_index + run.count == current_index;
  };
  if (!runs.empty() && continues(runs.back()))
    ++runs.back().count;
  else
    runs.push_back({index, current_index, 1});
}

/// The published chunks that lose values of their lists, such as readers, which `metadata` no longer has. None if the
/// published version cannot stay until the new one replaces it.
std::optional<std::vector<point>> narrowed_chunks(const stored_document& stored, const std::string& metadata) {
  std::vector<point> narrowed;
  if (!stored.published()) return narrowed;
  for (const auto& chunk : stored.current) {
    auto payload = with_narrowed_lists(chunk.data.payload, metadata);
    if (payload == chunk.data.payload) continue;
    if (!payload || chunk.data.vector.empty()) return std::nullopt;
    narrowed.push_back(point_of(chunk.data.id.str(), std::move(*payload), &chunk.data.vector, 0));
  }
  return narrowed;
}

document_op stage(const stored_document& stored, const new_version& version) {
  const auto& chunks = version.chunks;
  const auto payloads = payloads_of(stored.id, version.info, chunks);
  const auto head = static_cast<std::size_t>(std::ranges::find(chunks, nullptr, &chunk_draft::vector) - chunks.begin());
  pending_manifest manifest{version.info, chunks.size(), digest_of_text(chunks), has_pages(chunks), {}, {}};
  auto narrowed = narrowed_chunks(stored, version.info.metadata);
  const auto spared = std::span(stored.current).first(narrowed ? stored.current.size() : 0);
  auto points = std::move(narrowed).value_or(std::vector<point>());
  manifest.replaces = digest_of_other_points(spared);
  current_chunks keepable(spared.first(points.empty() ? spared.size() : 0));
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    const auto& chunk = chunks[i];
    if (const auto* kept = keepable.take(chunk, payloads[i].size())) {
      add_kept(manifest.kept, i, kept->index);
    } else if (i != head) {
      const auto at = chunk.vector != nullptr ? chunk_stage::embedded : chunk_stage::waiting;
      points.push_back(
          point_of(staged_id(stored.id, i), staged_payload(payloads[i], chunk.body, nullptr), chunk.vector, at));
    }
  }
  auto payload = staged_payload(payloads[head], chunks[head].body, &manifest);
  points.push_back(point_of(head_id(stored.id), std::move(payload), nullptr, chunk_stage::waiting));
  return change_to(stored, std::move(points), false, spared);
}

bool needs_model(const stored_chunk& chunk) {
  return chunk.data.expires_ms != chunk_stage::embedded || chunk.data.vector.empty();
}

/// The stored chunk at each place of the pending version; empty if one is missing.
std::vector<const stored_chunk*> pending_sources(const stored_document& stored) {
  if (!stored.pending || stored.pending->chunks > stored.current.size() + stored.staged.size()) return {};
  std::vector<const stored_chunk*> sources(stored.pending->chunks);
  for (const auto& chunk : stored.staged)
    if (chunk.index < sources.size()) sources[chunk.index] = &chunk;
  std::map<std::uint64_t, const stored_chunk*> unused;
  for (const auto& chunk : stored.current) unused.emplace(chunk.index, &chunk);
  for (const auto& run : stored.pending->kept)
    for (std::uint64_t i = 0; i < run.count; ++i) {
      const auto kept = unused.extract(run.current_index + i);
      if (kept.empty() || run.index + i >= sources.size()) return {};
      sources[run.index + i] = kept.mapped();
    }
  if (std::ranges::find(sources, nullptr) != sources.end()) return {};
  return sources;
}

/// The pending version with its new vectors. None if it can't be put together.
std::optional<document_op> publish_pending(const stored_document& stored, const model_results& results, bool expires) {
  auto chunks = pending_chunks(stored);
  if (chunks.empty()) return std::nullopt;
  std::size_t room = payload_growth_max * chunks.size();
  const auto sources = pending_sources(stored);
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    room += sources[i]->data.payload.size();
    if (is_staged(sources[i]->data.expires_ms) && needs_model(*sources[i]))
      chunks[i].vector = &results.vectors.at(chunks[i].hash).vector;
    if (chunks[i].vector == nullptr) return std::nullopt;
  }
  const auto& info = stored.pending->info;
  if (info.metadata.size() * chunks.size() > room) return std::nullopt;
  return publish(stored, info, chunks, expires);
}

/// Stores the vectors that there are. With an `error`, the other chunks wait no longer.
document_op store_vectors(const stored_document& stored, const model_results& results, const std::string& error) {
  document_op op{stored.id, stored.versions};
  const auto head = head_id(stored.id);
  for (const auto* chunk : waiting_chunks(stored)) {
    const auto& id = chunk->data.id.str();
    const auto made = results.vectors.find(chunk->hash);
    if (id != head && made != results.vectors.end()) {
      op.chunks.push_back(point_of(id, chunk->data.payload, &made->second.vector, chunk_stage::embedded));
    } else if (!error.empty()) {
      auto manifest = id == head ? stored.pending : std::nullopt;
      if (manifest) manifest->error = error;
      auto payload = staged_payload(chunk->data.payload, chunk->body, manifest ? &*manifest : nullptr);
      op.chunks.push_back(point_of(id, std::move(payload), nullptr, chunk_stage::failed));
    }
  }
  return op;
}

std::string refusal_of_chunk(const stored_chunk& chunk) {
  return "The model refused chunk " + std::to_string(chunk.index) +
         ", also in parts, or failed on it; the node's log has its explanation. Change that text, and put the document "
         "again";
}

}  // namespace

point point_of(std::string id, std::string payload, const std::vector<float>* vector, std::int64_t stage) {
  point made;
  made.id = point_id::trusted(std::move(id), false);
  made.payload = std::move(payload);
  if (vector != nullptr) made.vector = *vector;
  made.expires_ms = stage;
  return made;
}

std::string digest_of_other_points(std::span<const stored_chunk> current) {
  const auto is_other = [](const stored_chunk& one) { return one.hash.empty(); };
  if (std::ranges::none_of(current, is_other)) return {};
  sha256_stream digest;
  for (const auto& one : current) {
    if (!is_other(one)) continue;
    const auto& vector = one.data.vector;
    digest.add(one.data.id.str());
    digest.add(one.data.payload);
    digest.add(std::string_view(reinterpret_cast<const char*>(vector.data()), vector.size() * sizeof(float)));
  }
  return digest.take_hex();
}

void reuse_vectors(std::span<chunk_draft> chunks, std::span<const stored_chunk> stored) {
  std::unordered_map<std::string_view, const stored_chunk*> by_hash;
  for (const auto& one : stored)
    if (is_staged(one.data.expires_ms) ? !needs_model(one) : !one.data.vector.empty()) by_hash.emplace(one.hash, &one);
  for (auto& chunk : chunks) {
    const auto found = chunk.vector == nullptr ? by_hash.find(chunk.hash) : by_hash.end();
    if (found == by_hash.end()) continue;
    // A client may have given the point another text and vector. Only front matter and headings stand before a body.
    const auto has = trim_space(found->second->content);
    const bool may_begin_otherwise = chunk.body != 0 || front_matter_of(has).end != 0;
    if (has == trim_space(chunk.content) ||
        (may_begin_otherwise && has.ends_with(trim_space(chunk.content.substr(chunk.body)))))
      chunk.vector = &found->second->data.vector;
  }
}

document_op plan_put(const stored_document& stored, const new_version& version, bool expires) {
  if (std::ranges::find(version.chunks, nullptr, &chunk_draft::vector) != version.chunks.end())
    return stage(stored, version);
  return publish(stored, version.info, version.chunks, expires);
}

std::vector<chunk_draft> pending_chunks(const stored_document& stored) {
  std::vector<chunk_draft> chunks;
  for (const auto* source : pending_sources(stored)) chunks.push_back(source->draft());
  if (!chunks.empty() && digest_of_text(chunks) != stored.pending->text_digest) chunks.clear();
  return chunks;
}

std::vector<numbered_chunk> numbered_chunks(const stored_document& stored) {
  std::vector<numbered_chunk> numbered;
  for (const auto& chunk : stored.current)
    if (const auto& id = chunk.data.id.str(); is_document_chunk(id, chunk.data.payload))
      numbered.emplace_back(id, chunk_identity(chunk.content, chunk.heading));
  // No reader has seen the numbers of a pending version, unless it has taken them from one that is gone.
  if (!numbered.empty() || !stored.pending || !stored.pending->info.numbering) return numbered;
  const auto identities = identities_of(pending_chunks(stored));
  for (const auto& id : chunk_ids(stored.id, stored.pending->info.numbering, identities))
    numbered.emplace_back(id, identities[numbered.size()]);
  return numbered;
}

std::vector<const stored_chunk*> waiting_chunks(const stored_document& stored) {
  std::vector<const stored_chunk*> waiting;
  for (const auto& chunk : stored.staged)
    if (needs_model(chunk)) waiting.push_back(&chunk);
  const auto head = head_id(stored.id);
  std::ranges::stable_partition(waiting, [&head](const auto* chunk) { return chunk->data.id.str() != head; });
  return waiting;
}

bool is_overtaken(const stored_document& stored) {
  const auto others = digest_of_other_points(stored.current);
  return stored.pending && !others.empty() && others != stored.pending->replaces;
}

std::optional<step_plan> plan_step(const stored_document& stored, const model_results& results,
                                   std::set<std::string>& metered, bool expires) {
  const auto is_queued = [](const stored_chunk& one) { return one.data.expires_ms == chunk_stage::waiting; };
  if (std::ranges::none_of(stored.staged, is_queued)) return std::nullopt;
  if (!stored.pending) return step_plan{change_to(stored, {}, false, stored.current), {}};  // its head was overwritten

  const auto waiting = waiting_chunks(stored);
  const auto has_vector = [&results](const stored_chunk* one) { return results.vectors.contains(one->hash); };
  const auto refused =
      std::ranges::find_if(waiting, [&](const auto* one) { return results.refused.contains(one->hash); });
  auto error = refused == waiting.end() ? std::string() : refusal_of_chunk(**refused);
  std::optional<document_op> published;
  if (is_overtaken(stored)) {
    error = "A point with its id was written while it waited; put it again to replace that point";
  } else if (std::ranges::all_of(waiting, has_vector)) {
    published = publish_pending(stored, results, expires);
    if (!published) error = "Some of its chunks were changed, deleted or damaged while it waited; put it again";
  }
  step_plan plan{published ? std::move(*published) : store_vectors(stored, results, error), {0}};
  if (plan.op.chunks.empty() && plan.op.deleted.empty()) return std::nullopt;
  for (const auto* chunk : waiting) {
    const bool is_stored = has_vector(chunk) && (published || chunk->data.id.str() != head_id(stored.id));
    if (is_stored && plan.op.embedded_texts < plan.op.chunks.size() && metered.insert(chunk->hash).second) {
      plan.metered.push_back(results.vectors.at(chunk->hash).text_bytes);
      ++plan.op.embedded_texts;
    }
  }
  return plan;
}

}  // namespace waggle::documents
