#include "net/audit/audit_batch.hpp"

namespace waggle {

void audit_batch::keep(std::string_view& text) {
  if (text.empty()) return;
  auto* copy = static_cast<char*>(texts_->allocate(text.size(), 1));
  text = {copy, text.copy(copy, text.size())};
}

void audit_batch::add(const audit_record& record) {
  auto& kept = records_.emplace_back(record);
  if (auto& r = kept.request)
    for (auto* text : {&r->target, &r->client_ip, &r->correlation_id, &r->actor_id, &r->actor_key_prefix, &r->method, &r->user_agent, &r->reason})
      keep(*text);
  for (auto* text : {&kept.previous_file, &kept.previous_hash, &kept.head, &kept.signature})
    if (*text) keep(**text);
}

void audit_batch::clear() {
  records_.clear();
  texts_->release();
}

}  // namespace waggle
