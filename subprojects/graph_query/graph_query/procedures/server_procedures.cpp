// What clients ask a server when they connect.
#include <array>
#include <utility>

#include "graph_query/procedures/built_in.hpp"

namespace waggle::graph_query {

void add_server_procedures(procedure_catalog& catalog, std::string version) {
  using namespace types;
  catalog.add({"db.ping", {}, {{"success", boolean}}, [](const procedure_call& in) {
                 return in.yield(std::array{value::boolean(true)});
               }});
  auto list_components = [version = std::move(version)](const procedure_call& in) {
    const auto yield = [&](const char* name, const std::string& number) {
      return in.yield(
          std::array{value::string(name), value::list({value::string(number)}), value::string("community")});
    };
    // Clients choose their syntax by the first row, so it names the release of Neo4j whose dialect this is.
    return yield("Neo4j Kernel", "5.26.0") && yield("Waggle", version);
  };
  catalog.add(
      {"dbms.components", {}, {{"name", string}, {"versions", list}, {"edition", string}}, std::move(list_components)});
}

}  // namespace waggle::graph_query
