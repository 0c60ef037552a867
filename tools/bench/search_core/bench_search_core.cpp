// Our walk against hnswlib and faiss: same data, same M and efConstruction, one thread, in process.
//   bench-search-core --help
// Engines take turns and the median of rounds is shown, by CPU time, so that a slow minute of the machine hits all alike.
// For tools/bench/support/engines.py `--export` writes the clustered data, and `--serve` takes requests.
#include <CLI/CLI.hpp>
#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <iostream>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/index/graph_build.hpp"
#include "storage/index/graph_search.hpp"
#include "storage/index/kernels.hpp"
#include "storage/index/spare_cores.hpp"
#include "storage/index/vector_codes.hpp"
#include "tools/bench/search_core/dataset.hpp"
#include "tools/bench/search_core/other_graphs.hpp"
#include "tools/bench/search_core/yardstick.hpp"

namespace waggle::bench {
namespace {

constexpr std::size_t k = 10, ef_construction = 200;

double seconds_now() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

graph_data our_graph(const vector_block& block, const hnsw_params& params, const earlier_graph* earlier = nullptr) {
  auto built = build_graph(block, params, std::atomic<bool>(false), earlier);
  if (built) return std::move(*built);
  std::fprintf(stderr, "build failed: %s\n", built.error().message.c_str());
  std::exit(1);
}

/// Our walk; `kind` as --engines names it.
class ours final : public yardstick {
 public:
  ours(const vector_block& block, std::string kind) : block_(block), kind_(std::move(kind)) {}
  void build(const float*, std::size_t, std::size_t, std::size_t links, std::size_t ef) override {
    hnsw_params params;
    params.m = static_cast<std::uint32_t>(links);
    params.ef_construction = static_cast<std::uint32_t>(ef);
    graph_ = kind_ == "faiss-hnsw" ? faiss_hnsw_graph(block_, params) : kind_ == "faiss-nsg" ? faiss_nsg_graph(block_, params) : our_graph(block_, params);
    if (kind_ == "reordered") reorder(params);
    if (kind_ != "floats") block_.codes = &codes_.emplace(block_);
    if (codes_ && kind_ != "bytes") codes_->add_four_bits(graph_.view(), block_);
  }
  void set_ef(std::size_t ef) override { ef_ = ef; }
  std::size_t search(const float* query, std::size_t limit, std::uint32_t* out) override {
    best_.reset(limit);
    const prepared_query prepared(block_.measure, {query, block_.dimension});
    search_graph(graph_.view(), block_, prepared, ef_, {}, best_, scratch_);
    std::size_t n = 0;
    for (const neighbor& found : best_.sorted()) out[n++] = order_.empty() ? found.row : order_[found.row];
    return n;
  }

 private:
  void reorder(const hnsw_params& params) {
    order_ = breadth_first(graph_.view());
    earlier_graph earlier{graph_.view(), std::vector(block_.count, no_row)};
    reordered_.dimension = block_.dimension;
    for (const auto row : order_) {
      earlier.rows[row] = static_cast<std::uint32_t>(reordered_.row_count());
      reordered_.rows.insert(reordered_.rows.end(), block_.row(row), block_.row(row + 1));
      reordered_.inverse_norms.push_back(block_.inverse_norms[row]);
    }
    block_ = reordered_.block(block_.measure);
    graph_ = our_graph(block_, params, &earlier);
  }

  vector_block block_;
  graph_data graph_;
  std::string kind_;
  dataset reordered_;
  std::vector<std::uint32_t> order_;  ///< what its rows were before
  std::optional<vector_codes> codes_;
  std::size_t ef_ = 0;
  top_k best_;
  search_scratch scratch_;
};

struct engine {
  std::string name;
  std::unique_ptr<yardstick> index;
  std::vector<double> rates = {};
  double found = 0;
};

/// Seconds of CPU that this thread had: others may use the machine.
double seconds_worked() {
  timespec t{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
  return static_cast<double>(t.tv_sec) + 1e-9 * static_cast<double>(t.tv_nsec);
}

/// All queries to each engine, some to one and then the same to the next.
void round_of(std::vector<engine>& engines, const dataset& set, metric measure, const answers& truth) {
  constexpr std::size_t in_turn = 100;
  std::vector<answers> found(engines.size(), answers(truth.size(), std::vector<std::uint32_t>(k)));
  std::vector<double> took(engines.size(), 0.0);
  for (std::size_t first = 0; first < truth.size(); first += in_turn) {
    for (std::size_t e = 0; e < engines.size(); ++e) {
      const double start = seconds_worked();
      for (std::size_t q = first; q < std::min(truth.size(), first + in_turn); ++q)
        found[e][q].resize(engines[e].index->search(set.query(q).data(), k, found[e][q].data()));
      took[e] += seconds_worked() - start;
    }
  }
  for (std::size_t e = 0; e < engines.size(); ++e) {
    engines[e].rates.push_back(static_cast<double>(truth.size()) / took[e]);
    engines[e].found = recall(set, measure, truth, found[e]);
  }
}

double median(std::vector<double> v) {
  std::sort(v.begin(), v.end());
  return v[v.size() / 2];
}

struct options {
  clustered_shape shape;
  std::size_t m = 16;
  std::size_t cores = 1;
  int rounds = 5;
  std::vector<std::string> engines = {"ours", "hnswlib", "faiss"};
  std::vector<std::size_t> efs = {16, 32, 48, 64, 96, 128, 200, 300, 500, 1000};
  std::string data;       ///< directory; "" = clustered vectors
  std::string export_to;  ///< directory; "" = none
  std::string hnswlib;    ///< file; "" = none
  bool cosine = false;
  bool dot = false;
  bool serve = false;
};

/// `.fvecs`: each row is an int32 length and its values.
void write_fvecs(const std::string& path, const float* values, std::size_t rows, std::size_t dimension) {
  std::ofstream out(path, std::ios::binary);
  const auto length = static_cast<std::int32_t>(dimension);
  for (std::size_t i = 0; i < rows; ++i) {
    out.write(reinterpret_cast<const char*>(&length), sizeof length);
    out.write(reinterpret_cast<const char*>(values + i * dimension), static_cast<std::streamsize>(dimension * sizeof(float)));
  }
}

int export_data(const std::string& directory, const dataset& set) {
  write_fvecs(directory + "/base.fvecs", set.rows.data(), set.row_count(), set.dimension);
  write_fvecs(directory + "/query.fvecs", set.queries.data(), set.query_count(), set.dimension);
  return 0;
}

metric measure_of(const options& o) { return o.cosine ? metric::cosine : o.dot ? metric::dot : metric::euclidean; }

std::unique_ptr<yardstick> make_engine(const std::string& name, const dataset& set, const options& o) {
  if (name == "hnswlib") return make_hnswlib(o.hnswlib);
  if (name == "faiss") return make_faiss();
  return std::make_unique<ours>(set.block(measure_of(o)), name);
}

/// Says `ready`; then `ENGINE 0 0` builds it, and `ENGINE EF LIMIT` asks it all queries. The answer: seconds by the clock, seconds
/// of CPU, and LIMIT rows for each query, the largest number for one that was not found.
int serve(const dataset& set, const options& o) {
  std::map<std::string, std::unique_ptr<yardstick>> engines;
  std::string name;
  std::size_t ef = 0, limit = 0;
  std::cout << "ready" << std::endl;
  while (std::cin >> name >> ef >> limit) {
    auto& index = engines[name];
    std::vector<std::uint32_t> found(set.query_count() * limit, std::numeric_limits<std::uint32_t>::max());
    const double start = seconds_now();
    const std::clock_t cpu = std::clock();
    if (limit == 0) {
      index = make_engine(name, set, o);
      index->build(set.rows.data(), set.row_count(), set.dimension, o.m, ef_construction);
    } else {
      index->set_ef(ef);
      for (std::size_t q = 0; q < set.query_count(); ++q) index->search(set.query(q).data(), limit, &found[q * limit]);
    }
    std::cout << seconds_now() - start << ' ' << static_cast<double>(std::clock() - cpu) / CLOCKS_PER_SEC;
    for (const auto row : found) std::cout << ' ' << row;
    std::cout << std::endl;
  }
  return 0;
}

int run(const options& o) {
  const clustered_shape& shape = o.shape;
  const spare_cores helpers(o.cores);
  dataset set = o.data.empty() ? make_clustered(shape) : read_dataset(o.data);
  if (set.row_count() < k) {
    std::fprintf(stderr, "no base.fvecs and query.fvecs of one dimension in %s\n", o.data.c_str());
    return 1;
  }
  if (o.cosine) set.make_unit();
  const metric measure = measure_of(o);
  if (!o.export_to.empty()) return export_data(o.export_to, set);
  if (o.serve) return serve(set, o);
  const double scan_start = seconds_now();
  const answers truth = exact_answers(set, measure, k);
  const double scan_rate = static_cast<double>(set.query_count()) / (seconds_now() - scan_start);
  if (o.data.empty()) std::printf("%zu clusters, spread %.2f: ", shape.clusters, double(shape.spread));
  std::printf("%zu x %zu, %zu queries, k %zu, M %zu, efConstruction %zu, kernels %s\n", set.row_count(), set.dimension,
              set.query_count(), k, o.m, ef_construction, best_kernels().name);
  std::printf("exact scan %.0f q/s, %.1f GB/s\n", scan_rate,
              scan_rate * static_cast<double>(set.rows.size() * sizeof(float)) / 1e9);
  std::vector<engine> engines;
  for (const auto& name : o.engines) {
    const bool kept = name == "hnswlib" && std::ifstream(o.hnswlib).good();
    engines.push_back({name, make_engine(name, set, o)});
    const auto seconds = o.cores > 1 ? seconds_now : seconds_worked;
    const double start = seconds();
    engines.back().index->build(set.rows.data(), set.row_count(), set.dimension, o.m, ef_construction);
    const double took = seconds() - start;
    if (kept)
      std::printf("hnswlib's index is that of %s\n", o.hnswlib.c_str());
    else
      std::printf("build %-8s %6.1f s  %7.0f rows/s\n", name.c_str(), took, static_cast<double>(set.row_count()) / took);
  }
  std::printf("%5s", "ef");
  for (const engine& e : engines) std::printf("  %8s recall      q/s", e.name.c_str());
  std::printf("\n");
  for (const std::size_t ef : o.efs) {
    for (engine& e : engines) {
      e.index->set_ef(ef);
      e.rates.clear();
    }
    for (int r = 0; r < o.rounds; ++r) round_of(engines, set, measure, truth);
    std::printf("%5zu", ef);
    for (const engine& e : engines) std::printf("  %8s  %.4f %8.0f", "", e.found, median(e.rates));
    std::printf("\n");
    std::fflush(stdout);
  }
  return 0;
}

}  // namespace
}  // namespace waggle::bench

int main(int argc, char** argv) {
  waggle::bench::options o;
  CLI::App app("Vector search in process: ours, hnswlib and faiss on the same data");
  app.add_option("--rows", o.shape.rows)->check(CLI::PositiveNumber)->capture_default_str();
  app.add_option("--dimension", o.shape.dimension)->check(CLI::PositiveNumber)->capture_default_str();
  app.add_option("--spread", o.shape.spread, "radius of a cluster as a share of the whole")->capture_default_str();
  app.add_option("--data", o.data, "directory with base.fvecs and query.fvecs instead")->check(CLI::ExistingDirectory);
  app.add_option("--rounds", o.rounds)->check(CLI::PositiveNumber)->capture_default_str();
  app.add_option("--links", o.m, "M")->check(CLI::Range(2, 512))->capture_default_str();
  app.add_option("--engines", o.engines, "bytes: ours without 4-bit codes; floats: without any; reordered: with neighbours next to each other; faiss-*: over those graphs")
      ->delimiter(',')
      ->check(CLI::IsMember({"ours", "bytes", "floats", "reordered", "faiss-hnsw", "faiss-nsg", "hnswlib", "faiss"}));
  app.add_option("--ef", o.efs)->delimiter(',');
  app.add_option("--hnswlib", o.hnswlib, "file with hnswlib's index of the same data; written when it isn't there");
  app.add_flag("--cosine", o.cosine, "vectors of length 1, measured by cosine; else squared L2");
  app.add_flag("--dot", o.dot, "ours measures by dot product")->excludes("--cosine");
  app.add_option("--cores", o.cores, "for our build")->check(CLI::PositiveNumber)->capture_default_str();
  app.add_option("--export", o.export_to, "write base.fvecs and query.fvecs there, and end")->check(CLI::ExistingDirectory);
  app.add_flag("--serve", o.serve, "take `ENGINE EF LIMIT` from standard input; EF 0, LIMIT 0: build it");
  CLI11_PARSE(app, argc, argv);
  return waggle::bench::run(o);
}
