#include "actors/operations/inference.hpp"

#include <algorithm>
#include <cctype>
#include <map>
#include <string>
#include <vector>

#include "actors/operations/text_write.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/text/bm25_vectors.hpp"

namespace waggle::ops {
namespace {

bool names_bm25(std::string_view model) {
  const auto is = [model](std::string_view name) {
    return std::ranges::equal(model, name, [](unsigned char a, char b) { return std::tolower(a) == b; });
  };
  return is("qdrant/bm25") || is("bm25");
}

/// A provider's name goes before a model's, and the collection's own provider before others of that model.
result<std::string> provider_of(const embedder& providers, const std::string& own, const std::string& model) {
  std::string found, names = "Qdrant/bm25";
  for (const auto& one : providers.list(0)) {
    if (!providers.is_remote(one.name)) continue;
    if (one.name == model) return model;
    if (!model.empty() && providers.check_model(one.name, model) && (found.empty() || one.name == own))
      found = one.name;
    names += ", " + one.name;
  }
  if (!found.empty()) return found;
  return failure(ec::unsupported_model, "A document's `model` is not available on this node; use one of " + names +
                                            ", or add it to embedding.providers_file");
}

/// The documents of one request, by their models.
class inference_plan {
 public:
  struct provider_call {
    std::size_t dimension = 0;
    std::vector<std::string> texts;
    std::vector<std::pair<pending_vector, std::size_t>> uses;  ///< each with the place of its text
    std::map<std::string_view, std::size_t> places;
  };

  inference_plan(const context& c, const collection_record& record, text_analyzer::input kind)
      : c_(c), record_(record), kind_(kind) {}

  result<void> add(const pending_vector& one) {
    if (one.source->text.size() > c_.config.limits.payload_bytes_max)
      return failure(ec::payload_too_large, "A document's `text` is larger than limits.max_payload_kb; split it");
    return names_bm25(one.source->model) ? add_local(one) : add_remote(one);
  }

  /// About what the vectors take, and the tokens of one text while it is read.
  std::size_t bytes() const { return vector_bytes_ + sizeof(std::string) * longest_text_; }
  bool has_local() const { return !local_.empty(); }
  const std::map<std::string, provider_call>& calls() const { return calls_; }

  result<void> run_local() const {
    for (const auto& [one, model] : local_) {
      auto made = model->embed(one.source->text, kind_);
      if (!made) return made.error();
      *one.into = std::move(*made);
      if (auto fits = rest::fit_vector(one.target->space, *one.into, "vector"); !fits) return fits;
    }
    return {};
  }

  static result<void> deliver(const provider_call& call, const embedder::vectors& made) {
    for (const auto& [one, place] : call.uses) {
      *one.into = dense_of(call.dimension);
      one.into->values = made[place];
      if (auto fits = rest::fit_vector(one.target->space, *one.into, "vector"); !fits) return fits;
    }
    return {};
  }

 private:
  static named_vector dense_of(std::size_t dimension) {
    named_vector made;
    made.layout.kind = vector_kind::dense;
    made.layout.dimension = static_cast<std::uint32_t>(dimension);
    return made;
  }

  result<void> add_local(const pending_vector& one) {
    if (one.target->space.layout.kind != vector_kind::sparse)
      return failure::validation("model", "Qdrant/bm25 makes sparse vectors; name one of the `sparse_vectors`");
    auto model = models_.find(one.source->options);
    if (model == models_.end()) {
      if (models_.size() == option_sets_max)
        return failure::validation("options", "differ in more than 64 documents; send them in several requests");
      auto made = bm25_vectors::make(one.source->options);
      if (!made) return made.error();
      model = models_.emplace(one.source->options, std::move(*made)).first;
    }
    local_.emplace_back(one, &model->second);
    vector_bytes_ += sizeof(float) * one.source->text.size();
    longest_text_ = std::max(longest_text_, one.source->text.size());
    return {};
  }

  result<void> add_remote(const pending_vector& one) {
    const auto& source = *one.source;
    auto& call = call_of_[{source.model, one.target}];
    if (call == nullptr) {
      const auto checked = open_call(source.model, *one.target);
      if (!checked) return checked.error();
      call = *checked;
    }
    if (!source.options.empty())
      return failure::validation("options", "are not passed to a provider; use `extra_body` in its configuration");
    if (source.text.empty()) return failure::validation("text", "must not be empty for a provider's model");
    const auto [known, is_new] = call->places.emplace(source.text, call->texts.size());
    if (is_new) call->texts.push_back(source.text);
    call->uses.emplace_back(one, known->second);
    vector_bytes_ += source.text.size() + 2 * sizeof(float) * call->dimension;
    return {};
  }

  result<provider_call*> open_call(const std::string& model, const vector_target& target) {
    const auto& own = record_.config.embedding_provider;
    const auto provider = provider_of(c_.db.providers(), own, model);
    if (!provider) return provider.error();
    if (target.is_default && *provider == own)
      if (auto same = check_embedding_model(c_, record_); !same) return same.error();
    const auto dimension = c_.db.providers().dimension(*provider, 0);
    if (!dimension) return dimension.error();
    auto sample = dense_of(*dimension);
    if (auto fits = rest::fit_vector(target.space, sample, "model"); !fits) return fits.error();
    auto& call = calls_[*provider];
    call.dimension = *dimension;
    return &call;
  }

  static constexpr std::size_t option_sets_max = 64;  ///< each builds an analyzer
  const context& c_;
  const collection_record& record_;
  const text_analyzer::input kind_;
  std::map<std::string_view, bm25_vectors> models_;  ///< by options
  std::vector<std::pair<pending_vector, const bm25_vectors*>> local_;
  std::map<std::string, provider_call> calls_;  ///< by provider
  std::map<std::pair<std::string_view, const vector_target*>, provider_call*> call_of_;
  std::size_t vector_bytes_ = 0, longest_text_ = 0;
};

/// `write` is null for queries. What costs the tenant nothing comes first, in case it fails.
reply<void> infer(context& c, const collection_record& record, std::span<const pending_vector> pending,
                  text_write* write) {
  inference_plan plan(c, record, write == nullptr ? text_analyzer::input::query : text_analyzer::input::document);
  for (const auto& one : pending)
    if (auto added = plan.add(one); !added) co_return added;
  if (const auto room = co_await c.scope.reserve_input(plan.bytes()); !room) co_return room;
  if (plan.has_local()) {
    auto work = c.db.compute(c.scope, [&plan] { return plan.run_local(); });
    if (const auto done = co_await std::move(work); !done) co_return done;
  }
  for (const auto& entry : plan.calls()) {
    const auto& call = entry.second;
    const bool is_own = entry.first == record.config.embedding_provider;
    const auto roles = is_own ? record.schema()->roles() : c.db.providers().roles(entry.first);
    const auto use = roles.of(write == nullptr ? embedding_role::query : embedding_role::document);
    auto embedding = write == nullptr ? c.db.embed(c.scope, entry.first, call.texts, call.dimension, use)
                                      : write->embed(entry.first, call.dimension, use, call.texts);
    const auto made = co_await std::move(embedding);
    if (!made) co_return made.error();
    if (auto fits = inference_plan::deliver(call, *made); !fits) co_return fits;
  }
  co_return result<void>();
}

}  // namespace

reply<void> embed_queries(context& c, const collection_record& record, std::span<const pending_vector> pending) {
  return infer(c, record, pending, nullptr);
}

result<void> check_documents(const context& c, const collection_record& record, const vector_catalog& vectors,
                             std::span<const point_document> documents) {
  inference_plan plan(c, record, text_analyzer::input::document);
  for (const auto& one : documents) {
    const auto target = vectors.require(one.vector, "vector");
    if (!target) return target.error();
    if (auto added = plan.add({&one.source, *target, nullptr}); !added) return added;
  }
  return {};
}

reply<embedded_sizes> embed_documents(context& c, const collection_record& record, const vector_catalog& vectors,
                                      std::span<const point_document> documents, text_write& write,
                                      const vector_sink& put) {
  std::vector<named_vector> made(documents.size());
  std::vector<pending_vector> pending;
  for (const auto& one : documents) {
    const auto target = vectors.require(one.vector, "vector");
    if (!target) co_return target.error();
    pending.push_back({&one.source, *target, &made[pending.size()]});
  }
  if (const auto done = co_await infer(c, record, pending, &write); !done) co_return done.error();
  embedded_sizes sizes;
  for (std::size_t i = 0; i < documents.size(); ++i) {
    const auto& one = documents[i];
    put(one.place, pending[i].target->is_default, std::move(made[i]));
    if (names_bm25(one.source.model)) continue;
    sizes.resize(std::max(sizes.size(), one.place + 1));
    sizes[one.place] += one.source.text.size();
  }
  co_return sizes;
}

}  // namespace waggle::ops
