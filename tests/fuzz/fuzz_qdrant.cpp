// Bodies of Qdrant's clients: points, queries of every form, payload changes. Input: which form · the JSON.
#include <algorithm>
#include <cmath>
#include <string>

#include "actors/operations/example_scores.hpp"
#include "actors/operations/payload_parts.hpp"
#include "fuzz.hpp"
#include "net/qdrant/form_data.hpp"
#include "net/qdrant/query.hpp"
#include "net/qdrant/strict_checks.hpp"
#include "net/qdrant/write_decoder.hpp"
#include "storage/payload/payload.hpp"

using namespace waggle;
using fuzz::require;

namespace {

constexpr std::size_t payload_bytes_max = 4 * 1024;
constexpr std::string_view sample = R"({"a":{"b":1,"c":[{"d":2},{"d":null}]},"n":[1,"x",true],"t":"2026-01-01"})";

void check_object(const std::string& text) {
  json_parser parser;
  const auto root = parser.parse(text);
  require(root && root->is_object(), "what is made of a payload is a JSON object");
}

void check_payload_changes(const json_value& root) {
  rest::decoder fields(root);
  const auto selection = qdrant::read_payload_selection(fields, true);
  if (!fields.failed()) check_object(qdrant::select_payload(sample, selection));
  const auto keys = qdrant::read_keys(root["keys"], "keys");
  if (keys) {
    const auto rest = qdrant::erase_keys(sample, *keys);
    require(rest.has_value(), "keys can be taken out of a payload");
    check_object(*rest);
    const auto again = qdrant::erase_keys(*rest, *keys);
    require(again && *again == *rest, "what was taken out is not there");
  }
  std::optional<payload_path> key;
  if (const auto name = root["key"]; name.is_string())
    if (auto path = payload_path::parse(name.as_string(), "key")) key = std::move(*path);
  if (!root["payload"].is_object()) return;
  if (const auto set = ops::set_payload(sample, key, root["payload"], payload_bytes_max); set && !set->empty()) check_object(*set);
}

/// A default vector of that name, and one vector of each kind.
ops::vector_catalog catalog_with(const std::string& name) {
  collection_config config;
  config.dimension = 2;
  config.vectors.named = {{"d", {vector_kind::dense, metric::manhattan, datatype::uint8, 2}, {}},
                          {"m", {vector_kind::multi, metric::cosine, datatype::float16, 2}, {}},
                          {"s", {vector_kind::sparse}, {}}};
  return {config, name};
}

void check_points(const json_value& root, const std::string& name) {
  const auto vectors = catalog_with(name);
  static const collection_schema plain("");
  if (const auto one = qdrant::read_operation(root, {vectors, plain.filters(filter_dialect::qdrant), 64, payload_bytes_max}))
    require(root[qdrant::operation_of(one->request).name].is_object() && one->request.size() <= 64, "a write is authorized as what it was sent as");
  const auto points = qdrant::read_points(root, vectors, payload_bytes_max);
  if (!points) return;
  for (const auto& p : *points) {
    require(point_id::parse(p.id.str()).has_value(), "a decoded id is valid");
    require(p.payload.size() <= payload_bytes_max, "a decoded payload keeps its limit");
    qdrant::selection show;
    show.payload.whole = show.vector = true;
    std::string out;
    json_writer w(out);
    w.begin_object().key("id");
    qdrant::write_id(w, p.id.str(), p.id.integer());
    qdrant::write_parts(w, fields_of(seq_no(1), p), vectors, show);
    w.end_object();
    check_object(out);
  }
}

void check_query(const json_value& root, qdrant::query_form form, const std::string& name) {
  static const collection_schema strict(
      R"({"indexes":{"n":"integer"},"params":{"hnsw_config":{"m":0,"payload_m":8},)"
      R"("strict_mode_config":{"enabled":true,"search_allow_exact":false,"unindexed_filtering_retrieve":false,"max_query_limit":9}}})");
  auto collection = strict.filters(filter_dialect::qdrant);
  collection.vector_name = name;
  auto request = qdrant::read_query(root, form, collection, catalog_with(name));
  if (!request) return;
  const qdrant::strict_request asked = qdrant::strict_searches{{&*request, 1}};
  const auto allowed = qdrant::strict_checks(strict).check(asked, catalog_with(name));
  require(allowed || allowed.error().code == ec::validation_error, "strict mode refuses with 400");
  require(qdrant::rate_tokens(asked) >= 1, "no request is free");
  std::size_t steps = 0;
  const point sampled{point_id::from_integer(7), {1, 2}, std::string(sample), {}};
  const auto row = fields_of(seq_no(1), sampled);
  qdrant::each_step(request->root, [&](qdrant::query_step& step) {
    ++steps;
    require(step.limit >= 1 && step.limit <= qdrant::points_max + 1, "limits are bounded");
    require(!step.needs_vectors() || step.what == qdrant::query_step::kind::context || !step.positive.empty() || !step.negative.empty(), "there is something to look near");
    step.accept.matches(row.id, row.payload, false);
    const auto layout = default_layout(metric::dot, 2);
    const auto fits = [&layout](const qdrant::example& e) { return e.vector.layout == layout; };
    if (step.compares_examples() && std::ranges::all_of(step.positive, fits) && std::ranges::all_of(step.negative, fits))
      require(std::isfinite(ops::example_scorer(step)({"", layout, row.vector, {}})), "a score against examples is a number");
    const std::optional<float> scores[] = {0.5f, std::nullopt};
    if (step.score)
      if (const auto score = step.score->value(row, scores)) require(std::isfinite(*score), "a formula's score is a number");
    if (step.order) step.order->value({nullptr, row});
  });
  require(steps <= qdrant::query_steps_max, "the steps of a query are bounded");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto input = fuzz::view(data, size);
  const auto choice = fuzz::take_choice(input);
  const std::string name = choice & 8 ? "text" : "";
  if (const auto part = qdrant::only_form_part("multipart/form-data; boundary=x", input, "snapshot"))
    require(part->begin() >= input.begin() && part->end() <= input.end(), "a part lies within its form");
  json_parser parser;
  const auto root = parser.parse(input);
  if (!root) return 0;
  switch (choice % 5) {
    case 0: check_points(*root, name); break;
    case 1: check_query(*root, qdrant::query_form::search, name); break;
    case 2: check_query(*root, choice & 16 ? qdrant::query_form::discover : qdrant::query_form::recommend, name); break;
    case 3: check_query(*root, qdrant::query_form::query, name); break;
    default: check_payload_changes(*root); break;
  }
  return 0;
}
