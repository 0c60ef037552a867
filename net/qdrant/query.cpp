#include "net/qdrant/query.hpp"

#include "actors/operations/known_members.hpp"
#include "base/limits.hpp"
#include "net/qdrant/example_queries.hpp"
#include "net/qdrant/read_request.hpp"

namespace waggle::qdrant {
namespace {

using kind = query_step::kind;

/// Of two queries in one object, one would be ignored.
result<void> check_single_query(const json_value& query) {
  std::string_view first;
  for (const auto* name : {"nearest", "recommend", "discover", "context", "relevance_feedback", "fusion", "rrf", "dbsf", "order_by", "sample", "formula"}) {
    if (query[name].missing()) continue;
    // `rrf` gives the parameters of that fusion.
    if (first == "fusion" && query[first].is_string() && query[first].as_string() == name) continue;
    if (!first.empty()) return failure::validation("query", "has both " + std::string(first) + " and " + name + "; move one into a prefetch");
    first = name;
  }
  return {};
}

result<void> read_dbsf(const json_value& json, query_step& step) {
  if (auto known = only_members(json, "query.dbsf", {"weights"}); !known) return known;
  step.what = kind::dbsf;
  rest::decoder d(json);
  if (const auto weights = d.optional_floats({"weights"})) {
    if (weights->size() != step.prefetch.size() || std::ranges::min(*weights) < 0)
      d.refuse("query.dbsf.weights", "must have one non-negative weight for each prefetch");
    step.weights.assign(weights->begin(), weights->end());
  }
  return d.failed() ? result<void>(d.fault()) : result<void>();
}

class reader {
 public:
  reader(const filter_context& collection, const vector_catalog& vectors) : collection_(collection), vectors_(vectors) {}

  result<query_request> read(const json_value& body, query_form form) {
    if (auto checked = check_members(body, kind_of(form)); !checked) return checked.error();
    query_request request;
    rest::decoder d(body);
    request.offset = d.integer({"offset"}, 0, 0, points_max);
    request.show = read_selection(d, vectors_, false);
    if (d.failed()) return d.fault();
    if (auto read = read_step(body, form, request.root); !read) return read.error();
    if (auto finished = finish_query(request, collection_); !finished) return finished.error();
    return request;
  }

  result<void> read_object(const json_value& query, query_step& step) {
    if (auto checked = check_members(query, request_kind::named_query); !checked) return checked;
    return read_named_query(query, step);
  }

 private:
  result<void> read_step(const json_value& json, query_form form, query_step& step) {
    if (++steps_ > query_steps_max) return failure::validation("prefetch", "holds too many queries");
    const auto query = json["query"];
    if (auto checked = check_members(json["params"], request_kind::search_params); !checked) return checked.error();
    if (auto checked = check_members(json["lookup_from"], request_kind::lookup_from); !checked) return checked.error();
    if (auto checked = check_members(query, request_kind::named_query); !checked) return checked.error();
    if (auto checked = check_members(query["recommend"], request_kind::examples); !checked) return checked.error();
    if (auto known = only_members(query["discover"], "query.discover", {"target", "context"}); !known) return known.error();
    rest::decoder d(json);
    step.limit = read_limit(d);
    if (std::uint64_t n = 0; json["limit"].get_uint64(n)) step.asked.limit = n;
    if (std::uint64_t n = 0; json["params"]["hnsw_ef"].get_uint64(n)) step.asked.ef = n;
    if (const auto n = json["params"]["quantization"]["oversampling"]; n.is_number()) step.asked.oversampling = n.as_double();
    if (const auto t = d.optional_number({"score_threshold"})) step.threshold = static_cast<float>(*t);
    step.using_name = d.optional_text({"using"}).value_or("");
    if (const auto from = d.object({"lookup_from"}); from.present()) {
      rest::decoder f(from);
      step.lookup_from = f.text({"collection"});
      step.lookup_name = f.optional_text({"vector"}).value_or("");
      if (f.failed()) d.refuse(f.fault());
    }
    if (const auto params = d.object({"params"}); params.present()) {
      rest::decoder p(params);
      step.ef = p.integer({"hnsw_ef"}, 0, 0, limits::ef_search_max, true);
      step.exact = p.boolean({"exact"}, false);
      if (p.failed()) d.refuse(p.fault());
    }
    if (d.failed()) return d.fault();
    if (auto corpus = read_idf(json["params"]["idf"], step); !corpus) return corpus.error();
    if (const auto given = json["filter"]; !given.missing()) {
      auto own = filter::parse(given, collection_);
      if (!own) return own.error();
      step.asked.own = std::move(*own);
    }
    if (auto found = read_prefetch(json["prefetch"], step); !found) return found.error();
    if (auto asked = read_question(json, form, step); !asked) return asked.error();
    return check_step(step);
  }

  /// "global", or {corpus: filter}.
  result<void> read_idf(const json_value& json, query_step& step) const {
    step.asks_idf = !json.missing();
    if (!step.asks_idf || (json.is_string() && json.as_string() == "global")) return {};
    if (!json["corpus"].is_object()) return failure::validation("params.idf", R"(must be "global" or {"corpus": filter})");
    auto corpus = filter::parse(json["corpus"], collection_);
    if (!corpus) return corpus.error();
    step.idf_corpus = std::move(*corpus);
    return {};
  }

  result<void> read_prefetch(const json_value& json, query_step& step) {
    if (json.missing()) return {};
    if (json.is_object()) return add_prefetch(json, step);
    if (!json.is_array()) return failure::validation("prefetch", "must be an object or an array of them");
    for (const auto element : json.as_array())
      if (auto added = add_prefetch(json_value(element), step); !added) return added;
    return {};
  }
  result<void> add_prefetch(const json_value& json, query_step& step) {
    if (auto checked = check_members(json, request_kind::prefetch); !checked) return checked;
    return read_step(json, query_form::query, step.prefetch.emplace_back());
  }

  result<void> read_question(const json_value& json, query_form form, query_step& step) {
    example_reader examples(step);
    if (form == query_form::recommend) return examples.recommend(json);
    if (form == query_form::discover) {
      if (!json["target"].missing()) return examples.discover(json);
      if (json["context"].size() == 0) return failure::validation("target", "is required unless `context` has a pair");
      return examples.context(json["context"]);
    }
    if (form == query_form::search) {
      // {name, vector} beside the plain array.
      const auto vector = json["vector"];
      const bool named = vector.is_object() && vector["name"].is_string();
      if (named) step.using_name = vector["name"].as_string();
      if (vector.is_string() || vector.is_number()) return failure::validation("vector", "must be an array of numbers");
      return examples.nearest(named ? vector["vector"] : vector, "vector");
    }
    const auto query = json["query"];
    if (query.missing()) return {};
    const bool plain = !query.is_object() || query["indices"].present() || query["model"].present();
    return plain ? examples.nearest(query, "query") : read_named_query(query, step);
  }

  result<void> read_named_query(const json_value& query, query_step& step) {
    if (auto single = check_single_query(query); !single) return single;
    example_reader examples(step);
    const auto mmr = query["mmr"];
    if (const auto near = query["nearest"]; !near.missing()) {
      const auto read = examples.nearest(near, "query.nearest");
      return read && !mmr.missing() ? examples.mmr(mmr) : read;
    }
    if (!mmr.missing()) return failure::validation("query.mmr", "needs a `nearest` query beside it");
    if (const auto r = query["recommend"]; !r.missing()) return examples.recommend(r);
    if (const auto d = query["discover"]; !d.missing()) return examples.discover(d);
    if (const auto f = query["relevance_feedback"]; !f.missing()) return examples.relevance_feedback(f);
    if (const auto pairs = query["context"]; !pairs.missing() || (pairs.is_null() && query.size() == 1)) return examples.context(pairs);
    if (query["fusion"].present() || query["rrf"].present() || query["dbsf"].present()) return read_fusion(query, step);
    if (const auto order = query["order_by"]; order.present()) {
      auto read = ordering::parse(order);
      if (!read) return read.error();
      step.what = kind::order;
      step.order = std::move(*read);
      return {};
    }
    if (const auto sample = query["sample"]; sample.present()) {
      if (!sample.is_string() || sample.as_string() != "random") return failure::validation("query.sample", "must be random");
      step.what = kind::sample;
      return {};
    }
    if (!query["formula"].present() && !query["text"].missing())
      return unsupported("query.text", R"(needs a model, such as "model": "Qdrant/bm25"; ranking by a text index is not supported)");
    if (!query["formula"].present()) return failure::validation("query", "is none of the known queries");
    if (step.prefetch.empty()) return failure::validation("prefetch", "is required: a formula rescores the results of a prefetch");
    auto read = formula::parse(query, collection_);
    if (!read) return read.error();
    step.what = kind::formula;
    step.score = std::move(*read);
    return {};
  }

  static result<void> read_fusion(const json_value& query, query_step& step) {
    if (auto fused = choose_fusion("rrf", step); !fused) return fused;
    if (const auto dbsf = query["dbsf"]; !dbsf.missing()) return read_dbsf(dbsf, step);
    if (const auto rrf = query["rrf"]; rrf.present()) {
      rest::decoder d(rrf);
      if (const auto weights = d.optional_floats({"weights"})) {
        if (weights->size() != step.prefetch.size())
          d.refuse("query.rrf.weights", "must have one weight for each prefetch: got " + std::to_string(weights->size()) + ", expected " + std::to_string(step.prefetch.size()));
        step.weights.assign(weights->begin(), weights->end());
      }
      step.rrf_k = static_cast<double>(d.integer({"k"}, 2, 1, 1'000'000));
      return d.failed() ? result<void>(d.fault()) : result<void>();
    }
    return choose_fusion(query["fusion"].is_string() ? query["fusion"].as_string() : "", step);
  }

  const filter_context& collection_;
  const vector_catalog& vectors_;
  std::size_t steps_ = 0;
};

}  // namespace

request_kind kind_of(query_form form) {
  if (form == query_form::query) return request_kind::query;
  return form == query_form::search ? request_kind::search : request_kind::recommend;
}

result<query_request> read_query(const json_value& body, query_form form, const filter_context& collection, const vector_catalog& vectors) {
  return reader(collection, vectors).read(body, form);
}

result<void> read_query_object(const json_value& query, const filter_context& collection, const vector_catalog& vectors, query_step& step) {
  return reader(collection, vectors).read_object(query, step);
}

}  // namespace waggle::qdrant
