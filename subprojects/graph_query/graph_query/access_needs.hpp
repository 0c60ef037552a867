#pragma once
// What a statement does besides reading, as known before it runs. A pure value; any thread.

namespace waggle::graph_query {

struct access_needs {
  bool writes = false;
  bool deletes = false;
  /// It creates or drops an index or a constraint.
  bool schema = false;
  /// It has IN TRANSACTIONS.
  bool batches = false;
  /// It calls a procedure that searches a vector index.
  bool vector_search = false;
  /// It can read entities that no path connects to those in its parameters: by a scan, an index or a procedure.
  bool unanchored = false;
};

}  // namespace waggle::graph_query
