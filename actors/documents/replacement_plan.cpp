#include "actors/documents/replacement_plan.hpp"

#include <algorithm>
#include <utility>

#include "actors/data/collection_reader.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/apply/vector_rules.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/text_fields.hpp"

namespace waggle::documents {
namespace {

std::vector<chunk_draft> drafts_of(const std::vector<stored_chunk>& chunks) {
  std::vector<chunk_draft> drafts;
  drafts.reserve(chunks.size());
  for (const auto& chunk : chunks) drafts.push_back(chunk.draft());
  return drafts;
}

/// Whether a put of its text and metadata would lose nothing that a client has done to its chunks.
bool is_as_put(const stored_document& stored, const published_version& version, bool may_expire) {
  if (version.chunks != stored.current.size()) return false;
  const auto payloads = payloads_of(stored.id, version.info, drafts_of(stored.current));
  return std::ranges::equal(
      stored.current, payloads, [may_expire](const stored_chunk& one, const std::string& payload) {
        const auto& p = one.data;
        return p.payload == payload && p.named.empty() && p.sparse.empty() && (may_expire || p.expires_ms == 0);
      });
}

struct last_version {
  document_input input;
  std::vector<chunk_draft> chunks;
};

/// None unless it is a document that can be put again as it is.
std::optional<last_version> last_version_of(const stored_document& stored, bool may_expire) {
  last_version last{{stored.id, {}, {}, text_syntax::markdown, {}}, {}};
  if (stored.pending) {
    last.input.info = stored.pending->info;
    last.chunks = pending_chunks(stored);
  } else if (const auto version = stored.published(); version && is_as_put(stored, *version, may_expire)) {
    last.input.info = version->info;
    last.chunks = drafts_of(stored.current);
  }
  if (last.chunks.empty()) return std::nullopt;
  for (const auto& chunk : last.chunks) last.input.text += chunk.content;
  last.input.page_labels = page_labels_of(last.chunks);
  return last;
}

/// The syntax is not stored, but the chunks' headings show it.
text_syntax syntax_of(const last_version& version) {
  std::set<std::string> stored;
  for (const auto& chunk : version.chunks) stored.insert(chunk.heading);
  const auto differences = [&](text_syntax syntax) {
    constexpr std::size_t unlimited = text_bytes_max * 4;
    std::set<std::string> found;
    for (auto& chunk : cut_document(version.input.text, syntax, {unlimited, unlimited}))
      found.insert(std::move(chunk.heading));
    const auto common = std::ranges::count_if(found, [&stored](const auto& one) { return stored.contains(one); });
    return found.size() + stored.size() - 2 * static_cast<std::size_t>(common);
  };
  const auto as_markdown = differences(text_syntax::markdown);
  return as_markdown != 0 && differences(text_syntax::plain) < as_markdown ? text_syntax::plain : text_syntax::markdown;
}

/// A page on which only one of them begins a chunk has no label in the other.
bool have_same_labels(const document_input& a, const document_input& b) {
  const auto agree = [](const std::string& one, const std::string& other) {
    return one.empty() || other.empty() || one == other;
  };
  const auto [in_a, in_b] = std::ranges::mismatch(a.page_labels, b.page_labels, agree);
  return a.page_labels.empty() == b.page_labels.empty() && (in_a == a.page_labels.end() || in_b == b.page_labels.end());
}

bool is_same_but_for_vector(const point& a, const point& b) {
  return a.payload == b.payload && a.sparse == b.sparse && a.named == b.named && a.expires_ms == b.expires_ms &&
         a.id.integer() == b.id.integer();
}

}  // namespace

result<void> replacement_plan::add(const std::string& id) {
  const auto group = is_chunk_of(document_of(id), id) ? std::string(document_of(id)) : id;
  if (!compared_.insert(group).second) return {};
  auto wanted = read_document(source_, group);
  if (!wanted) return wanted.error();
  const auto held = read_document(replacement_, group);
  if (!held) return held.error();
  bytes_ += wanted->bytes + held->bytes;
  // A put would renew the TTL of a published version.
  const bool is_put = wanted->pending || source_.record().ttl_seconds == 0;
  auto version = is_put ? last_version_of(*wanted, false) : std::nullopt;
  if (wanted->pending && (!version || !wanted->pending->error.empty() || is_overtaken(*wanted))) {
    add_obstacle(group, "its last version has failed; put it again or delete it");
    return {};
  }
  if (!version) return add_points(std::move(*wanted), *held);

  const auto has = last_version_of(*held, replacement_.record().ttl_seconds != 0);
  const auto& info = version->input.info;
  if (!has || has->input.text != version->input.text || has->input.info.hash != info.hash ||
      has->input.info.source != info.source || has->input.info.metadata != info.metadata ||
      !have_same_labels(has->input, version->input)) {
    version->input.syntax = syntax_of(*version);
    version->input.follows = numbered_chunks(*wanted);
    documents_.push_back(std::move(version->input));
  } else if (held->pending && !held->pending->error.empty()) {
    add_obstacle(group, "the model refuses a part of its text");
    deletions_.emplace_back(document_op{group, held->versions, {}, held->point_ids});  // so that it is tried again
  }
  return {};
}

std::string replacement_plan::text_of(const stored_chunk& chunk) const {
  std::string text;
  if (const auto named = source_.schema()->analysis().fields;
      named && (chunk.content.empty() || has_joined_content(chunk.data.payload))) {
    auto fields = *named;
    std::erase_if(fields, [&chunk](const text_field& one) { return one.key == "content" && !chunk.content.empty(); });
    for (const auto& one : field_texts(chunk.data.payload, fields)) text.append(text.empty() ? "" : "\n").append(one);
  }
  if (trim_space(text).empty()) text = chunk.content;
  return trim_space(text).empty() ? std::string() : text;
}

result<void> replacement_plan::add_points(stored_document wanted, const stored_document& held) {
  const auto& schema = source_.record().config.vectors;
  const bool embeds = replacement_.record().config.dimension != 0;
  std::map<std::string_view, const stored_chunk*> held_by_id;
  for (const auto& one : held.current) held_by_id.emplace(one.data.id.str(), &one);
  std::set<std::string> surplus(held.point_ids.begin(), held.point_ids.end());
  for (auto& one : wanted.current) {
    const auto id = one.data.id.str();
    surplus.erase(id);
    // That read would leave out a damaged vector; this one fails.
    if (!schema.named.empty())
      if (const auto whole = source_.get(id); !whole) return whole.error();
    drop_undeclared(schema, one.data);
    auto text = text_of(one);
    if (text.empty() && !one.data.vector.empty()) {
      add_obstacle(
          id, "its vector would be lost, as it has no text; give it a `content`, name its text fields, or delete it");
      continue;
    }
    if (!embeds) text.clear();
    const auto found = held_by_id.find(id);
    const auto* old = found == held_by_id.end() ? nullptr : found->second;
    const bool has_vector = old != nullptr && old->data.vector.empty() == text.empty() && text_of(*old) == text_of(one);
    if (has_vector && is_same_but_for_vector(old->data, one.data)) continue;
    one.data.vector = has_vector ? old->data.vector : std::vector<float>();
    points_.push_back({std::move(one.data), has_vector ? std::string() : std::move(text)});
  }
  if (!surplus.empty())
    deletions_.emplace_back(document_op{held.id, held.versions, {}, {surplus.begin(), surplus.end()}});
  return {};
}

waiting_texts replacement_plan::texts(std::size_t most) const {
  waiting_texts waiting;
  std::set<std::string_view> taken;
  for (const auto& one : points_)
    if (!one.text.empty() && taken.size() < most && taken.insert(one.text).second) waiting.texts.push_back(one.text);
  waiting.hashes = waiting.texts;
  return waiting;
}

bool replacement_plan::has_point_without_vector() const {
  return std::ranges::any_of(points_, [](const auto& one) { return one.text.empty() && one.data.vector.empty(); });
}

write_command replacement_plan::take_write(const model_results& results) {
  write_command command;
  command.planned_for = replacement_.record().id;
  command.ops = std::move(deletions_);
  command.embedded.resize(command.ops.size());
  upsert_points_op upsert;
  std::vector<operation> expiries;
  std::set<std::string_view> metered;
  for (auto& [data, text] : points_) {
    const auto made = results.vectors.find(text);
    if (results.refused.contains(text))
      add_obstacle(data.id.str(),
                   "the model refuses its text, also in parts, and the node's log says why; change or delete it");
    if (!text.empty() && made == results.vectors.end()) {
      is_complete_ = false;
      continue;
    }
    if (!text.empty()) data.vector = made->second.vector;
    command.embedded.push_back(metered.insert(text).second ? text.size() : 0);
    data.stored_as = replacement_.record().config.vectors.default_stored_as;
    // An upsert carries no expiry, and the collection's TTL would give it a new one.
    if (data.expires_ms != 0 || replacement_.record().ttl_seconds != 0)
      expiries.emplace_back(
          set_expiry_op{data.id.str(), static_cast<std::uint64_t>(std::exchange(data.expires_ms, 0))});
    upsert.points.push_back(std::move(data));
  }
  if (!upsert.points.empty()) command.ops.emplace_back(std::move(upsert));
  std::ranges::move(expiries, std::back_inserter(command.ops));
  if (results.vectors.empty() || replacement_.record().owner.is_nil()) command.embedded.clear();
  return command;
}

}  // namespace waggle::documents
