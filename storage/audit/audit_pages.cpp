#include "storage/audit/audit_pages.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "base/crypto.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t version = 1;
constexpr std::size_t file_bytes = 24;  ///< "audit-2026-01-31.jsonl", filled up: how long a place is tells nothing

void write_position(byte_writer& w, const audit_position& at) {
  w.text(at.file);
  w.varint(at.offset);
}
audit_position read_position(byte_reader& r) {
  audit_position at;
  at.file = r.text();
  at.offset = r.varint();
  return at;
}
}  // namespace

merged_audit merge_audit_pages(const std::map<std::uint64_t, audit_page>& pages, std::size_t most) {
  merged_audit all;
  std::map<std::uint64_t, std::size_t> taken;
  while (all.entries.size() < most) {
    const audit_found* newest = nullptr;
    std::uint64_t whose = 0;
    bool unknown = false;
    for (const auto& [node, page] : pages) {
      if (taken[node] == page.entries.size()) {
        unknown = unknown || page.more;
        continue;
      }
      const auto& next = page.entries[taken[node]];
      if (!newest || next.at > newest->at) newest = &next, whose = node;
    }
    if (!newest || unknown) break;
    all.entries.push_back(newest->text);
    ++taken[whose];
  }
  for (const auto& [node, page] : pages) {
    const auto n = taken[node];
    auto& next = all.next[node];
    if (n < page.entries.size())
      next = page.entries[n].from;
    else if (page.more)
      next = page.next;
    all.more = all.more || next.has_value();
    if (next && next->file.empty()) all.next.erase(node);  // nobody has looked yet
  }
  return all;
}

std::string seal_places(const audit_places& places, std::string_view reader, std::string_view key) {
  std::string text;
  byte_writer w(text);
  for (const auto& [node, place] : places) {
    w.fixed(node);
    auto file = place ? place->file : std::string();
    file.resize(file_bytes);
    w.raw(file);
    w.fixed(place ? place->offset : 0);
  }
  return base64url_encode(seal(key, text, reader));
}

std::optional<audit_places> unseal_places(std::string_view text, std::string_view reader, std::string_view key) {
  const auto sealed = base64url_decode(text);
  const auto plain = sealed ? unseal(key, *sealed, reader) : std::nullopt;
  if (!plain) return std::nullopt;
  audit_places places;
  byte_reader r(*plain);
  while (r.ok() && r.left() > 0) {
    const auto node = r.fixed<std::uint64_t>();
    const std::string file(r.raw(file_bytes));
    const auto offset = r.fixed<std::uint64_t>();
    const auto name = file.substr(0, file.find('\0'));
    places[node] = name.empty() ? std::nullopt : std::optional(audit_position{name, offset});
  }
  return r.done() ? std::optional(std::move(places)) : std::nullopt;
}

std::string write_audit_question(const audit_question& question) {
  std::string out;
  byte_writer w(out);
  const auto& q = question.query;
  w.fixed(version);
  for (const auto* text : {&q.only_tenant, &q.actor, &q.action, &q.from, &q.to}) w.text(*text);
  w.fixed(static_cast<std::uint8_t>(q.as_operator));
  write_position(w, question.from);
  w.varint(question.most);
  return out;
}

std::optional<audit_question> read_audit_question(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != version) return std::nullopt;
  audit_question question;
  auto& q = question.query;
  for (auto* text : {&q.only_tenant, &q.actor, &q.action, &q.from, &q.to}) *text = r.text();
  q.as_operator = r.fixed<std::uint8_t>() != 0;
  question.from = read_position(r);
  question.most = r.varint();
  return r.done() ? std::optional(std::move(question)) : std::nullopt;
}

std::string write_audit_page(const audit_page& page) {
  std::string out;
  byte_writer w(out);
  w.fixed(version);
  w.varint(page.entries.size());
  for (const auto& entry : page.entries) {
    w.text(entry.text);
    w.text(entry.at);
    write_position(w, entry.from);
  }
  write_position(w, page.next);
  w.fixed(static_cast<std::uint8_t>(page.more));
  return out;
}

std::optional<audit_page> read_audit_page(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != version) return std::nullopt;
  audit_page page;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    auto& entry = page.entries.emplace_back();
    entry.text = r.text();
    entry.at = r.text();
    entry.from = read_position(r);
  }
  page.next = read_position(r);
  page.more = r.fixed<std::uint8_t>() != 0;
  return r.done() ? std::optional(std::move(page)) : std::nullopt;
}

}  // namespace waggle
