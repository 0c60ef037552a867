#include "net/embedding/embedding_parts.hpp"

#include <algorithm>
#include <cmath>
#include <numeric>

#include "net/embedding/embedding_wire.hpp"
#include "storage/text/document_sections.hpp"
#include "storage/text/token_estimate.hpp"

namespace waggle {
namespace {

/// A model that refuses a shorter text has another reason than its length.
constexpr std::size_t divisible_bytes_min = 32;

/// Near the middle, between words if it can.
std::size_t middle_of(std::string_view text) {
  auto at = text.find_last_of(white_space, text.size() / 2);
  if (at != std::string_view::npos && at > text.size() / 4) return at;
  for (at = text.size() / 2; at > 1 && (static_cast<unsigned char>(text[at]) & 0xC0U) == 0x80;) --at;
  return at;
}

/// Halves the text until each part `fits`.
template <class Fits>
void append_halves(std::vector<std::string_view>& parts, std::string_view text, const Fits& fits) {
  if (trim_space(text).size() < divisible_bytes_min || fits(text)) return parts.push_back(text);
  text = trim_space(text);
  const auto middle = middle_of(text);
  append_halves(parts, trim_space(text.substr(0, middle)), fits);
  append_halves(parts, trim_space(text.substr(middle)), fits);
}

double length_of(const std::vector<float>& v) {
  return std::sqrt(std::inner_product(v.begin(), v.end(), v.begin(), 0.0));
}

struct weighted_vector {
  std::vector<float> values;
  double weight = 0;
};

/// As long as the parts are on average.
std::vector<float> mean_of(const std::vector<weighted_vector>& parts) {
  if (parts.size() == 1) return parts.front().values;
  double weights = 0, length = 0;
  for (const auto& one : parts) weights += one.weight;
  std::vector<float> mean(parts.front().values.size());
  for (const auto& one : parts) {
    const auto share = one.weight / weights;
    length += share * length_of(one.values);
    for (std::size_t i = 0; i < mean.size(); ++i) mean[i] += static_cast<float>(share * one.values[i]);
  }
  const auto scale = static_cast<float>(length / length_of(mean));
  if (!std::isfinite(scale)) return parts.front().values;
  for (auto& x : mean) x *= scale;
  return mean;
}

}  // namespace

embedding_parts::embedding_parts(const embedding_provider& provider, std::span<const std::string> texts,
                                 const embedding_use& use)
    : provider_(&provider), texts_(texts.size()) {
  constexpr std::size_t special_tokens = 2;
  // An endpoint that can be told to refuse a long text judges better than the estimate.
  const bool estimates = use.untruncated && provider.no_truncation_body.empty() && provider.max_tokens != 0;
  const auto added = special_tokens + estimate_tokens(use.prefix);
  const auto fits = [&](std::string_view text) {
    return !estimates ||
           fitting_prefix(text, provider.max_tokens - std::min(provider.max_tokens, added), text.size()) == text.size();
  };
  call all;
  for (std::size_t owner = 0; owner < texts.size(); ++owner) {
    std::vector<std::string_view> parts;
    append_halves(parts, texts[owner], fits);
    for (const auto text : parts) all.push_back({owner, text});
  }
  add_calls(all);
}

bool embedding_parts::can_divide(std::span<const std::string> sent, const embedding_use& use) {
  return use.untruncated && (sent.size() > 1 || trim_space(sent.front()).size() >= divisible_bytes_min);
}

void embedding_parts::add_calls(const call& parts) {
  std::vector<call> calls;
  for (const auto& one : parts) {
    if (calls.empty() || calls.back().size() == provider_->batch_max) calls.emplace_back();
    calls.back().push_back(one);
  }
  open_.insert(open_.end(), calls.rbegin(), calls.rend());
}

std::vector<std::string> embedding_parts::next_call() const {
  std::vector<std::string> texts;
  for (const auto& one : open_.back()) texts.emplace_back(one.text);
  return texts;
}

void embedding_parts::accept(std::string answer) {
  auto& done = answered_.emplace_back();
  done.answer = std::move(answer);
  for (const auto& one : open_.back()) done.parts.emplace_back(one.owner, one.text.size());
  open_.pop_back();
}

void embedding_parts::divide() {
  const auto refused = std::move(open_.back());
  open_.pop_back();
  if (refused.size() > 1) {
    const auto middle = refused.begin() + std::ssize(refused) / 2;
    open_.emplace_back(middle, refused.end());
    open_.emplace_back(refused.begin(), middle);
    return;
  }
  const auto whole = refused.front();
  const auto bytes_max = provider_->chunk_size != 0 ? provider_->chunk_size : whole.text.size();
  std::vector<std::string_view> parts;
  append_halves(parts, whole.text,
                [&](std::string_view text) { return text.size() < whole.text.size() && text.size() <= bytes_max; });
  call smaller;
  for (const auto text : parts) smaller.push_back({whole.owner, text});
  add_calls(smaller);
}

result<embedder::vectors> embedding_parts::decode() const {
  std::vector<std::vector<weighted_vector>> by_text(texts_);
  for (const auto& done : answered_) {
    auto vectors = read_embedding_answer(*provider_, done.answer, done.parts.size());
    if (!vectors) {
      auto why = vectors.error();
      why.reason = failure_reason::provider_fault;
      return why;
    }
    for (std::size_t i = 0; i < done.parts.size(); ++i)
      by_text[done.parts[i].first].push_back({std::move((*vectors)[i]), static_cast<double>(done.parts[i].second)});
  }
  embedder::vectors all;
  all.reserve(texts_);
  for (const auto& parts : by_text) all.push_back(mean_of(parts));
  return all;
}

}  // namespace waggle
