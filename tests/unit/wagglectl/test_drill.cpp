// What a drill makes of searches that do not find what they found before.
#include <doctest/doctest.h>

#include "tests/unit/wagglectl/scripted_node.hpp"

using namespace waggle::ctl::test;

namespace {
bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

/// A node with a backup of `docs`, whose copy finds `found` and has `payload` in each point.
scripted_node::handler node_whose_copy(std::string found, std::string payload) {
  return [=](const seen_request& r) -> canned_answer {
    const bool copy = has(r.target, "/collections/drill-");
    if (r.method == "DELETE") return {200, "{}"};
    if (r.target == "/hub/backups/restore") return {202, R"({"job":{"id":"j"}})"};
    if (has(r.target, "/hub/backups/")) return {200, R"({"backup":{"collections":["docs"],"vector_count":2}})"};
    if (has(r.target, "/hub/jobs/"))
      return {200, R"({"job":{"state":"completed","restore_result":{"collections_restored":["drill-x"],"collections_skipped":[],"errors":[],"vectors_restored":2}}})"};
    if (has(r.target, "/vectors?")) return {200, R"({"total":2,"vectors":[{"id":"a","vector":[1,0]}]})"};
    if (has(r.target, "/query")) return {200, R"({"results":[{"id":"a","score":1},{"id":")" + (copy ? found : "b") + R"(","score":0.5}]})"};
    return {200, R"({"vector":[0,1],"payload":)" + (copy ? payload : "null") + "}"};
  };
}
}  // namespace

TEST_CASE("drill: other neighbours need a reason") {
  const std::pair<scripted_node::handler, std::pair<int, std::string>> table[] = {
      {node_whose_copy("b", "null"), {0, "2 sample searches gave the same results as the original"}},
      {node_whose_copy("c", "null"), {1, "The neighbours of 'a' in docs differ between the original and the restored collection"}},
      {node_whose_copy("c", R"({"n":1})"), {0, "0 sample searches gave the same results as the original, 2 differed"}}};
  for (const auto& [handler, expected] : table) {
    scripted_node node(handler);
    const auto r = run(node.url(), {"backup", "drill", "66666666-6666-4666-8666-666666666666"});
    CHECK(r.code == expected.first);
    const auto told = r.out + r.err;
    CHECK_MESSAGE(has(told, expected.second), told);
    CHECK(node.requests().back().target == "/collections/drill-x?purge=true");  // it is removed again
  }
}
