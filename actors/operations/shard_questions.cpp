#include "actors/operations/shard_questions.hpp"

#include <algorithm>
#include <bit>

#include "actors/operations/query_run.hpp"
#include "base/work_limit.hpp"
#include "storage/vector_codec.hpp"
#include "storage/shard/key_counts.hpp"
#include "storage/shard/facets.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {
namespace {
enum class asked : std::uint8_t { values, keys, candidates, typed_values, typed_candidates };  // typed: an `index_type` follows

void write_asked(byte_writer& w, asked what, index_type type) {
  if (type != index_type::none) what = what == asked::values ? asked::typed_values : asked::typed_candidates;
  w.fixed(static_cast<std::uint8_t>(what));
  if (type != index_type::none) w.fixed(static_cast<std::uint8_t>(type));
}

counts sum_of_shards(const shard_line& line, asked what, const std::vector<std::string>& keys, const filter* accept, index_type type = index_type::none) {
  std::string question;
  byte_writer w(question);
  write_asked(w, what, type);
  scatter::write_filter(w, accept);
  for (const auto& key : keys) w.text(key);
  counts all;
  scatter::gather(line, shard_topic::qdrant, question, [&all](byte_reader& r) {
    while (r.ok() && r.left() > 0) {
      auto& sum = all[std::string(r.text())];
      sum += r.varint();
    }
  });
  return all;
}

void write_id_of(byte_writer& w, const std::optional<point_id>& id) {
  w.varint(!id ? 0 : id->integer() ? 2 : 1);
  if (id) w.text(id->str());
}
std::optional<point_id> read_id_of(byte_reader& r) {
  const auto kind = r.varint();
  return kind == 0 ? std::nullopt : std::optional(point_id::trusted(std::string(r.text()), kind == 2));
}

void write_step(byte_writer& w, const query_step& step) {
  for (const auto n : {static_cast<std::size_t>(step.what), step.limit, std::size_t{step.lookup_from.has_value()}}) w.varint(n);
  scatter::write_optional(w, step.threshold);
  write_id_of(w, step.from);
  w.text(step.order ? step.order->text : "");
  for (const auto* examples : {&step.positive, &step.negative}) {
    w.varint(examples->size());
    for (const auto& one : *examples) {
      write_id_of(w, one.id);
      w.floats(one.vector.values);
    }
  }
  if (step.what == query_step::kind::weighted_sum)
    for (const auto weight : step.weights) w.fixed(std::bit_cast<std::uint64_t>(weight));
  if (step.target.is_default || !step.compares_examples()) return;
  vector_codec::write_space(w, step.target.space);
  for (const auto* examples : {&step.positive, &step.negative})
    for (const auto& one : *examples)
      for (const auto index : one.vector.indices) w.fixed(index);
}

result<query_step> read_step(byte_reader& r, const shard_view& shard) {
  using kind = query_step::kind;
  query_step step;
  step.what = static_cast<kind>(r.varint());
  step.limit = r.varint();
  if (r.varint() != 0) step.lookup_from.emplace();
  step.threshold = scatter::read_optional(r);
  step.from = read_id_of(r);
  if (const auto text = r.text(); step.what == kind::order) {
    json_parser parser;
    const auto root = parser.parse(text);
    auto order = root ? ordering::parse(*root) : root.error();
    if (!order) return order.error();
    step.order = std::move(*order);
  }
  for (auto* examples : {&step.positive, &step.negative})
    for (auto n = r.varint(); n > 0 && r.ok(); --n) {
      auto& one = examples->emplace_back(example{read_id_of(r), {}});
      r.floats(one.vector.values);
    }
  if (step.what == kind::weighted_sum)
    while (step.weights.size() < step.positive.size()) step.weights.push_back(std::bit_cast<double>(r.fixed<std::uint64_t>()));
  step.target = r.left() == 0 ? vector_target{{"", default_layout(shard.measure(), shard.dimension()), {}}} : vector_target{vector_codec::read_space(r), false};
  for (auto* examples : {&step.positive, &step.negative})
    for (auto& [id, v, document_text] : *examples) {
      v.layout = step.target.space.layout;
      if (v.layout.kind == vector_kind::sparse) v.indices.resize(v.values.size());
      for (auto& index : v.indices) index = r.fixed<std::uint32_t>();
      if (!vector_codec::is_well_formed(vector_view::of(v))) r.fail();
    }
  if (step.what == kind::discover && step.positive.size() != step.negative.size() + 1) r.fail();
  if (step.what == kind::context && step.positive.size() != step.negative.size()) r.fail();
  const bool looks_at_all = step.what == kind::by_id || step.what == kind::order || step.what == kind::sample || step.compares_examples();
  if (!r.done() || !looks_at_all || step.limit == 0) return failure(ec::bad_request);
  return step;
}
}  // namespace

counts count_values(shard_view::views shards, const std::string& key, const filter& accept, index_type type) {
  if (const auto* line = shard_view::line_of(shards)) return sum_of_shards(*line, asked::values, {key}, &accept, type);
  counts all;
  const auto path = payload_path::parse(key, "key");
  if (!path) return all;
  const auto counted = count_facet(shards, *path, accept, type);
  for (const auto& [value, points] : counted.values) {
    if (all.size() % 1024 == 0) work_limit::check();
    all.emplace_hint(all.end(), value, points);
  }
  return all;
}

counts count_keys(shard_view::views shards, const std::vector<std::string>& keys) {
  counts all;
  if (keys.empty()) return all;
  if (const auto* line = shard_view::line_of(shards)) return sum_of_shards(*line, asked::keys, keys, nullptr);
  std::vector<std::string> names;
  std::vector<payload_path> paths;
  for (const auto& key : keys)
    if (auto path = payload_path::parse(key, "field_name")) {
      names.push_back(key);
      paths.push_back(std::move(*path));
    }
  const auto points = count_rows_with_values(shards, paths);
  for (std::size_t i = 0; i < names.size(); ++i) all[names[i]] = points[i];
  return all;
}

std::vector<found_row> candidates_of_shards(const shard_line& line, const query_step& step, bool vectors) {
  std::string question;
  byte_writer w(question);
  write_asked(w, asked::candidates, step.order ? step.order->type : index_type::none);
  scatter::write_filter(w, &step.accept);
  w.varint(vectors);
  write_step(w, step);
  std::vector<found_row> all;
  scatter::gather(line, shard_topic::qdrant, question, [&all](byte_reader& r) {
    while (r.ok() && r.left() > 0) all.push_back(scatter::read_row(r));
  });
  return all;
}

result<std::string> answer_for_shard(shard_view::views shards, std::string_view question, std::size_t bytes_max) {
  byte_reader r(question);
  const auto what = static_cast<asked>(r.fixed<std::uint8_t>());
  const auto type = what >= asked::typed_values ? static_cast<index_type>(r.fixed<std::uint8_t>()) : index_type::none;
  const auto accept = scatter::read_filter(r);
  std::string out;
  byte_writer w(out);
  if (what == asked::candidates || what == asked::typed_candidates) {
    const bool vectors = r.varint() != 0;
    auto step = read_step(r, *shards.front());
    if (!step) return step.error();
    step->accept = accept;
    if (step->order) step->order->type = type;
    step->exact = true;  // the node that asks has tried the vector index, or was told not to
    auto found = query_run(shards, {.vectors = vectors}).run(*step);
    if (!found) return found.error();
    if (const auto fit = scatter::rows_fit(*found, vectors, bytes_max); !fit) return fit.error();
    if (vectors) read_vectors(*found);
    for (const auto& one : *found) scatter::write_row(w, one.row, vectors);
    return out;
  }
  std::vector<std::string> keys;
  while (r.ok() && r.left() > 0) keys.emplace_back(r.text());
  if (!r.ok() || keys.empty()) return failure(ec::bad_request);
  for (const auto& [name, count] : what != asked::keys ? count_values(shards, keys.front(), accept, type) : count_keys(shards, keys)) {
    w.text(name);
    w.varint(count);
  }
  return out;
}

}  // namespace waggle::ops
