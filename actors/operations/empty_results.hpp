#pragma once
// Tells an empty result that is an answer from one that only shows that the data cannot answer the question. Call these
// once a result is empty, in the job that has searched the views.
#include "actors/operations/query.hpp"

namespace waggle::ops {

/// Fails if `root` searches only by words, and the collection has points but no text in its text fields.
result<void> check_texts_exist(shard_view::views shards, const query_step& root, const text_analysis& analysis);

/// Fails if matching points have values at the key, but none is a number or a time.
result<void> check_orderable(shard_view::views shards, const ordering& order, const filter& accept,
                             const filter_context& context);
/// Fails if matching points have values at the key, although a facet has counted none.
result<void> check_countable(shard_view::views shards, const std::string& key, const filter& accept,
                             const filter_context& context);

}  // namespace waggle::ops
