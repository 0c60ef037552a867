#include "actors/operations/search_planner.hpp"

#include "actors/data/collection_reader.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/payload/filter_builder.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/phrases.hpp"

namespace waggle::ops {
namespace {

class search_planner {
 public:
  search_planner(const search_request& request, const collection_reader& collection)
      : request_(request), collection_(collection), config_(collection.record().config) {}

  result<void> fill(search_plan& plan) const {
    if (auto known = check_model(); !known) return known;
    plan.mode = mode();
    plan.dialect = query_dialect::native;
    plan.offset = request_.offset;
    plan.show = request_.show;
    plan.explain = request_.explain;
    plan.candidates = request_.candidates;
    plan.rerank = request_.rerank;
    plan.groups = request_.groups;
    plan.window = request_.window;
    plan.root.limit = request_.limit;
    plan.root.threshold = request_.threshold;
    if (!request_.accept.matches_all()) plan.root.accept = request_.accept.for_vector(schema().vector_name());
    if (auto planned = root_step(plan.mode, plan.root); !planned) return planned;
    // The pages of `/query` agree whatever their limits. The compatibility routes promise one fusion at their limit.
    if (request_.needs_model && plan.root.fuses() && plan.candidates == 0) plan.candidates = first_fused_candidates;
    return request_.diversity > 0 ? add_diversity(plan) : result<void>();
  }

 private:
  using kind = query_step::kind;
  static constexpr std::size_t first_fused_candidates = 20;

  /// Most searches do without it, and all cores share its reference count.
  const collection_schema& schema() const {
    if (!schema_) schema_ = collection_.schema();
    return *schema_;
  }

  bool has_model() const { return ops::has_model(collection_.record()); }

  vector_layout default_layout() const {
    return {vector_kind::dense, config_.measure, config_.vectors.default_stored_as, config_.dimension};
  }

  /// Null for the default vector, and for an unknown name.
  const vector_space* named_space() const {
    return request_.using_name ? config_.vectors.find(*request_.using_name) : nullptr;
  }

  search_mode mode() const {
    if (request_.mode != search_mode::automatic && request_.mode != search_mode::by_provider) return request_.mode;
    if (!has_model()) return search_mode::keyword;
    return request_.mode == search_mode::automatic ? search_mode::hybrid : search_mode::semantic;
  }

  result<void> check_model() const {
    const auto& model = request_.model;
    if (!model || *model == config_.embedding_provider || (*model == "bm25" && !has_model())) return {};
    if (!model->empty() && *model == schema().embedding_model()) return {};
    return failure(ec::unsupported_model, "This collection uses the embedding provider '" + config_.embedding_provider +
                                              "'; omit `model`, or name that provider");
  }

  result<void> root_step(search_mode mode, query_step& step) const {
    if (mode == search_mode::hybrid) return fusion_step(step);
    if (request_.hybrid.alpha) return failure::validation("alpha", "applies only to a hybrid search; remove it");
    return mode == search_mode::keyword ? keyword_step(step) : semantic_step(step);
  }

  result<void> semantic_step(query_step& step) const {
    step.what = kind::nearest;
    step.ef = request_.ef;
    step.exact = request_.exact;
    step.target.space.layout = default_layout();
    if (request_.vector) return bind_vector(step);
    if (request_.file) return bind_file(*request_.file, step);
    if (request_.needs_model && !has_model())
      return failure::validation("mode", "needs a vector, or a collection with an embedding model; use keyword");
    step.text = request_.text;
    return {};
  }

  result<void> bind_vector(query_step& step) const {
    auto& vector = step.positive.emplace_back().vector = *request_.vector;
    if (const auto* space = named_space()) {
      step.target = {*space, false};
      return rest::fit_vector(*space, vector, "vector");
    }
    if (request_.using_name && *request_.using_name != schema().vector_name())
      return rest::unknown_vector("using", *request_.using_name, config_.vectors);
    if (vector.layout.kind != vector_kind::dense) return failure::validation("vector", "must be an array of numbers");
    vector.layout = default_layout();
    return check_vector(config_, vector.values);
  }

  result<void> bind_file(const file_example& file, query_step& step) const {
    const auto with_path = [path = std::string_view(file.path)](filter_builder& clause) {
      return clause.match("file_path", path).match("metadata.file_path", path).build();
    };
    auto own = with_path(filter_builder(schema().filters()).should());
    if (!own) return own.error();
    filter_builder searched(schema().filters());
    searched.add(step.accept);
    auto accept = with_path(file.within ? searched.should() : searched.must_not());
    if (!accept) return accept.error();
    step.what = kind::centroid;
    step.text = file.path;
    step.averaged = std::move(*own);
    step.accept = std::move(*accept);
    return {};
  }

  result<void> keyword_step(query_step& step) const {
    if (request_.sparse.empty()) {
      step.what = kind::text;
      step.text = request_.text;
      return {};
    }
    step.what = kind::sparse;
    auto& terms = step.positive.emplace_back().vector;
    terms.values = request_.sparse.values;
    terms.indices = request_.sparse.indices;
    if (!request_.sparse_name) return {};
    const auto* space = config_.vectors.find(*request_.sparse_name);
    if (space == nullptr) return rest::unknown_vector("sparse_using", *request_.sparse_name, config_.vectors);
    if (space->layout.kind != vector_kind::sparse)
      return failure::validation("sparse_using", "must name a sparse vector");
    step.what = kind::nearest;
    step.target = {*space, false};
    terms.layout = space->layout;
    return {};
  }

  result<void> fusion_step(query_step& step) const {
    if (const auto* space = named_space(); space != nullptr && space->layout.kind == vector_kind::sparse)
      return failure::validation("using", "names a sparse vector; give that as " + std::string(request_.sparse_member) +
                                              ", and its name as sparse_using");
    const auto& options = request_.hybrid;
    step.what = options.method == fusion_method::rrf ? kind::rrf : kind::min_max;
    step.rrf_k = native_rrf_k;
    // Reciprocal ranks are doubled, so that an alpha of 0.5 changes no score.
    const double scale = step.what == kind::rrf ? 2 : 1;
    if (options.alpha) step.weights = {scale * *options.alpha, scale * (1 - *options.alpha)};
    step.requires_phrases = request_.sparse.empty() && !phrases_in(request_.text).empty();
    step.prefetch.resize(2);
    auto &near = step.prefetch.front(), &words = step.prefetch.back();
    near.accept = words.accept = step.accept;
    // Fused scores vary with depth. Only the compatibility routes, whose vector side may be word hashes, bound them.
    if (request_.needs_model) near.threshold.swap(step.threshold);
    near.limit = options.dense_k;
    words.limit = options.sparse_k;
    const auto planned = semantic_step(near);
    return planned ? keyword_step(words) : planned;
  }

  result<void> add_diversity(search_plan& plan) const {
    const auto* space = named_space();
    const auto target = space != nullptr ? vector_target{*space, false} : vector_target{{"", default_layout(), {}}};
    if (target.space.layout.kind != vector_kind::dense || target.space.layout.dimension == 0)
      return failure::validation("diversity", "compares dense vectors; search by one, or remove it");
    plan.diversity = diversity_stage{request_.diversity, target};
    return {};
  }

  const search_request& request_;
  const collection_reader& collection_;
  const collection_config& config_;
  mutable std::shared_ptr<const collection_schema> schema_;
};

}  // namespace

result<void> plan_search(const search_request& request, const collection_reader& collection, search_plan& plan) {
  return search_planner(request, collection).fill(plan);
}

}  // namespace waggle::ops
