// Compiling keeps to the memory budget too.
#include <doctest/doctest.h>

#include <string>

#include "graph_query/statement.hpp"
#include "graph_query/store/memory_graph.hpp"

using namespace waggle::graph_query;

namespace {

void compile_nested(int depth) {
  std::string text = "RETURN ";
  for (int i = 0; i < depth; ++i) text += "COUNT { RETURN ";
  text += "'" + std::string(100'000, 'x') + "'" + std::string(static_cast<std::size_t>(depth), '}');
  const statement compiled(text, memory_graph(), procedure_catalog(), {.memory_bytes = 2'000'000});
}

}  // namespace

TEST_CASE("the text that each nested subquery keeps is charged") {
  CHECK_NOTHROW(compile_nested(2));
  error_code refusal;
  try {
    compile_nested(60);
  } catch (const query_error& error) {
    refusal = error.code;
  }
  CHECK((refusal == errors::out_of_memory));
}
