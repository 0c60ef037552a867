#include "actors/operations/text_write.hpp"

#include <utility>

#include "actors/operations/admission.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/embedding_usage.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::ops {

reply<embedder::vectors> text_write::embed(const collection_record& record, const std::vector<std::string>& texts) {
  const auto& config = record.config;
  return embed(config.embedding_provider, config.dimension, record.schema()->roles().of(embedding_role::document),
               texts);
}

reply<embedder::vectors> text_write::embed(const std::string& provider, std::size_t dimension, embedding_use use,
                                           const std::vector<std::string>& texts) {
  if (!c_.db.providers().is_remote(provider)) co_return co_await c_.db.embed(c_.scope, provider, texts, dimension, use);
  if (auto fits = c_.db.providers().check(provider, dimension); !fits) co_return fits.error();
  if (!is_replay_.has_value()) {
    const auto known = co_await c_.db.has_outcome(c_.scope);
    if (!known) co_return known.error();
    is_replay_ = *known;
  }
  if (*is_replay_) co_return embedder::vectors(texts.size(), std::vector<float>(dimension, 1));
  use.untruncated = true;
  const bool may_be_retried = !c_.scope.request_key().empty();
  co_return co_await c_.db.embed_remotely(c_.scope, provider, texts, use, may_be_retried);
}

void text_write::meter(std::size_t place, std::size_t text_bytes) {
  if (!is_payable()) return;
  if (embedded_.size() <= place) embedded_.resize(place + 1);
  embedded_[place] = text_bytes;
}

std::shared_ptr<write_command> text_write::command() {
  auto made = command_of(c_);
  made->replay_only = is_replay_.value_or(false);
  if (is_metered_by_apply()) made->embedded.swap(embedded_);
  return made;
}

bool text_write::is_metered_by_apply() const {
  return !c_.scope.who().tenant().is_nil() && c_.who && is_metered(*c_.who, c_.config);
}

reply<void> text_write::pay_ahead(const std::string& collection, embedded_sizes sizes) {
  auto bill = command_of(c_, delete_points_op{}, "embeddings");
  bill->by_filter = true;  // so that it is logged without items
  if (is_metered_by_apply()) bill->embedded = std::exchange(sizes, {});
  auto paying = c_.db.write(c_.scope, collection, std::move(bill));
  const auto done = co_await std::move(paying);
  if (!done) co_return done.error();
  if (!done->repeated) c_.scope.used_models(embedding_usage(sizes));
  co_return result<void>();
}

void text_write::settle(const result<write_outcome>& done) {
  if (!done || !is_replay_.has_value()) return;
  // Some shards have refused their part. The retry that completes the write reports all items, and pays for them.
  if (!c_.scope.request_key().empty() && first_refusal(*done)) return;
  c_.db.forget_embeddings(c_.scope);
  if (!done->repeated) c_.scope.used_models(embedding_usage(without_failed(embedded_, *done)));
  embedded_.clear();
}

}  // namespace waggle::ops
