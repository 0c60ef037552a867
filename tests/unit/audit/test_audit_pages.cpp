// The records of several nodes as one list: each once, newest first, whatever the pages.
#include <doctest/doctest.h>

#include <algorithm>
#include <random>

#include "storage/audit/audit_pages.hpp"

using namespace waggle;

namespace {

const std::string key(32, 'k');

/// A node's records, newest first; the offset says how many are left.
using records = std::vector<std::string>;

audit_page page_of(const records& all, const std::optional<audit_position>& from, std::size_t most, std::size_t looks_at) {
  audit_page page;
  std::size_t left = from && !from->file.empty() ? from->offset : all.size();
  for (; left > 0 && page.entries.size() < most && looks_at > 0; --left, --looks_at) {
    const auto& at = all[all.size() - left];
    page.entries.push_back({at, at, {"audit-2026-01-01.jsonl", left}});
  }
  page.next = {"audit-2026-01-01.jsonl", left};
  page.more = left > 0;
  return page;
}

}  // namespace

TEST_CASE("audit pages: what several nodes have recorded comes once each, newest first") {
  std::mt19937 random(3);
  for (int round = 0; round < 200; ++round) {
    std::map<std::uint64_t, records> nodes;
    records expected;
    for (int n = 0; n < 100; ++n) {
      auto at = "2026-01-01T00:00:" + std::to_string(10 + n / 2);
      nodes[1 + random() % 3].push_back(at);
      expected.push_back(std::move(at));
    }
    for (auto& [id, all] : nodes) std::reverse(all.begin(), all.end());
    std::reverse(expected.begin(), expected.end());
    const std::size_t most = 1 + random() % 30;
    records seen;
    audit_places from;
    for (int pages = 0; pages < 1000; ++pages) {
      std::map<std::uint64_t, audit_page> found;
      for (const auto& [id, all] : nodes)
        if (const auto place = from.find(id); place == from.end() || place->second)
          found[id] = page_of(all, place == from.end() ? std::nullopt : place->second, most, 1 + random() % 20);
      const auto merged = merge_audit_pages(found, most);
      REQUIRE(merged.entries.size() <= most);
      seen.insert(seen.end(), merged.entries.begin(), merged.entries.end());
      for (const auto& [id, place] : merged.next) from[id] = place;
      if (!merged.more) break;
      const auto sealed = seal_places(from, "me", key);
      CHECK_FALSE(unseal_places(sealed, "you", key).has_value());
      REQUIRE(unseal_places(sealed, "me", key) == from);
    }
    REQUIRE(seen == expected);
  }
}

TEST_CASE("audit pages: between nodes") {
  const audit_page page{{{"{}", "2026", {"audit-2026-01-01.jsonl", 7}}}, {"audit-2026-01-01.jsonl", 3}, true};
  const auto text = write_audit_page(page);
  const auto back = read_audit_page(text);
  REQUIRE(back.has_value());
  CHECK(back->entries.front().text == "{}");
  CHECK(back->entries.front().from == page.entries.front().from);
  CHECK(back->next == page.next);
  CHECK(back->more);
  const audit_question question{{"a", true, "b", "c", "d", "e"}, {"audit-2026-01-01.jsonl", 9}, 20};
  const auto asked = write_audit_question(question);
  REQUIRE(read_audit_question(asked).has_value());
  CHECK(read_audit_question(asked)->query.to == "e");
  CHECK(read_audit_question(asked)->query.as_operator);
  for (std::size_t n = 0; n < text.size(); ++n) CHECK_FALSE(read_audit_page(text.substr(0, n)).has_value());
  for (std::size_t n = 0; n < asked.size(); ++n) CHECK_FALSE(read_audit_question(asked.substr(0, n)).has_value());
}
