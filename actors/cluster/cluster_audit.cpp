#include "actors/cluster/cluster_audit.hpp"

#include "actors/audit/audit_log.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/clock.hpp"
#include "base/limits.hpp"

namespace waggle {
namespace {
/// Of the files, for one answer: a tenant with few records among many asks again with the cursor that it gets.
constexpr std::size_t bytes_looked_at_max = 32u << 20;
/// In one turn on the blocking pool, where others wait.
constexpr std::size_t piece_bytes = 1u << 20;
constexpr std::int64_t patience_us = 10'000'000;

std::int64_t now_us() { return system_clock().steady_us(); }
}  // namespace

cluster_audit::reply<audit_page> cluster_audit::read_here(audit_question question, std::int64_t until_us) {
  co_await log_.flush_journaled();
  audit_reader records(directory_, std::move(question.query), std::move(question.from));
  audit_page page{.more = true};
  for (std::size_t looked_at = 0; page.more && looked_at < bytes_looked_at_max && records.entries().size() < question.most; looked_at += piece_bytes) {
    if (now_us() >= until_us) break;
    auto step = [&records, most = question.most] { return records.read(piece_bytes, most); };
    const auto read = co_await run_blocking(rt_, std::move(step));
    if (!read) co_return read.error();
    page.more = *read;
  }
  page.entries = records.entries();
  page.next = records.position();
  co_return page;
}

cluster_audit::reply<audit_page> cluster_audit::ask(std::uint64_t node, const audit_question& question, std::int64_t until_us) {
  const auto reply = co_await lines_->call(node, "audit", write_audit_question(question), timeout_ms_until(until_us));
  if (!reply) co_return reply.error();
  auto page = read_audit_page(*reply);
  if (!page) co_return failure(ec::not_ready);
  co_return std::move(*page);
}

cluster_audit::reply<cluster_audit::answer> cluster_audit::read(audit_query query, audit_places from, std::size_t most, std::int64_t until_us) {
  answer out;
  std::map<std::uint64_t, audit_page> pages;
  const auto self = lines_ ? lines_->self() : 0;
  std::vector<std::uint64_t> nodes{self};
  if (lines_)
    for (const auto& m : groups_.control().status->members())
      if (m.id != self) nodes.push_back(m.id);
  for (const auto node : nodes) {
    const auto place = from.find(node);
    if (place != from.end() && !place->second) continue;
    audit_question question{query, place == from.end() ? audit_position() : *place->second, most};
    if (node == self) {
      auto page = co_await read_here(std::move(question), until_us);
      if (!page) co_return page.error();
      pages[node] = std::move(*page);
    } else if (!lines_->reaches(node)) {
      ++out.silent;
    } else if (auto page = co_await ask(node, question, until_us)) {
      pages[node] = std::move(*page);
    } else {
      ++out.silent;
    }
  }
  out.found = merge_audit_pages(pages, most);
  // Whoever had nothing left has nothing left, and who is silent now may answer then.
  for (auto& [node, place] : from) out.found.next.try_emplace(node, std::move(place));
  co_return out;
}

cluster_audit::reply<std::string> cluster_audit::tell(std::string body) {
  auto question = read_audit_question(body);
  if (!question || question->most > limits::list_page_items_max) co_return failure(ec::bad_request);
  const auto page = co_await read_here(std::move(*question), now_us() + patience_us);
  if (!page) co_return page.error();
  co_return write_audit_page(*page);
}

}  // namespace waggle
