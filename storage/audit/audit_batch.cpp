#include "storage/audit/audit_batch.hpp"

namespace waggle {
namespace {
/// A batch is larger than the processor's cache. The next request is far enough off for this to arrive.
void ask_for_room(const void* from, std::size_t bytes) {
  constexpr std::size_t line_bytes = 64;
  for (std::size_t at = 0; at <= bytes; at += line_bytes) __builtin_prefetch(static_cast<const char*>(from) + at, 1);
}
}  // namespace

template <class... Texts>
void audit_batch::keep(Texts&... texts) {
  const std::size_t bytes = (texts.size() + ...);
  auto* to = static_cast<char*>(texts_->allocate(bytes, 1));
  ((texts = {to, texts.copy(to, texts.size())}, to += texts.size()), ...);
  ask_for_room(to, bytes);
}

void audit_batch::add(const audit_record& record) {
  auto& kept = records_.emplace_back(record);
  ask_for_room(&kept + 1, sizeof kept);
  if (auto& r = kept.request) keep(r->target, r->client_ip, r->correlation_id, r->actor_id, r->actor_key_prefix, r->method, r->user_agent, r->reason);
  for (auto* text : {&kept.previous_file, &kept.previous_hash, &kept.head, &kept.signature})
    if (*text) keep(**text);
}

void audit_batch::clear() {
  records_.clear();
  texts_->release();
}

}  // namespace waggle
