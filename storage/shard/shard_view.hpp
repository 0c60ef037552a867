#pragma once
// What a shard was at one seq: immutable, shared, searched by any thread while the writer goes on. Every question has
// two forms: about one view, and about the views of all shards of a collection, which answer as one. Shards in other groups have one view
// together, without rows: questions of the second form go over its line, and may throw `shards_failed` (scatter.hpp).
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "base/clock.hpp"
#include "base/error.hpp"
#include "storage/payload/filter.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/shard/run_bytes.hpp"
#include "storage/text/analysis.hpp"
#include "storage/types.hpp"

namespace waggle {

class ef_choice;
class recall_sampler;
class shard_line;
class row_run;  // not included: a change of the index would compile every front end again

/// A row as a view found it. `row` is valid as long as `owner`. The row's version is `row.seq`.
struct found_row {
  std::shared_ptr<const row_run> owner;  ///< of one that came over a line it keeps the row, and points to nothing
  row_fields row;
};

struct search_hit : found_row {
  float score = 0;     ///< finite, higher is better; for vectors as in contract rest.md §1
  float distance = 0;  ///< vector search under a metric that `is_distance`, else 0
};

/// How one run of rows was searched.
struct run_explain {
  std::size_t rows = 0;                ///< live ones
  std::optional<std::size_t> matches;  ///< of them; null where the filter would have to be asked about each
  std::string_view plan;               ///< scan, walk, walk_matches (of them alone), or walk_then_scan: one that found too little or took too long
};

/// What a search did. Times are 0 unless the query named a clock.
struct search_explain {
  std::uint64_t visited_nodes = 0;       ///< graph rows whose neighbours were looked at
  std::uint64_t distances = 0;           ///< vectors compared with the query
  std::uint64_t filter_evaluations = 0;  ///< rows the user's filter was asked about
  std::uint32_t graphs_walked = 0;
  std::uint32_t runs_scanned = 0;     ///< runs of rows searched exactly by choice (no graph, small, or few matches)
  std::uint32_t walks_abandoned = 0;  ///< graph walks that found too little and were followed by an exact scan
  std::int64_t graph_us = 0;
  std::int64_t scan_us = 0;
  std::int64_t filter_us = 0;  ///< sampling how many rows match; other evaluations are inside the two above
  std::int64_t total_us = 0;
  std::size_t ef = 0;             ///< beam of graph walks
  std::vector<run_explain> runs;  ///< nothing unless the query named a clock
};

/// Who learns what walks miss.
struct walk_lessons {
  std::shared_ptr<ef_choice> choice = nullptr;  ///< how wide they are; null when the collection says it
  recall_sampler* sampler = nullptr;            ///< may be null
};

/// By score descending, ties by id bytes ascending.
struct search_hits {
  std::vector<search_hit> hits;
  search_explain explain;
};

struct vector_query {
  std::span<const float> vector;
  std::size_t limit = 0;
  std::optional<float> threshold;  ///< least score
  const filter* accept = nullptr;  ///< null: every row
  std::size_t ef = 0;              ///< beam of graph walks; 0 = the collection's
  bool exact = false;              ///< no graph
  const clock* time = nullptr;     ///< for the explain times
  bool vectors = true;             ///< somebody will look at those of the hits: false saves reading them where they are on disk. Over a line they come now, or never
  std::size_t offset = 0;          ///< hits that earlier pages have returned (paging.hpp)
  std::span<const std::string_view> exclude = {};  ///< ids that are no hits, and count for neither offset nor limit
  const vector_space* space = nullptr;             ///< null: the default vector. `vector` and `indices` are well-formed for it
  std::span<const std::uint32_t> indices = {};     ///< of a sparse query
  const filter* idf_corpus = nullptr;              ///< the rows that count for IDF; null: all
};

/// What BM25 needs to know of all documents, for one query.
struct text_statistics {
  std::uint64_t documents = 0;
  std::uint64_t length = 0;              ///< their words
  std::vector<std::uint64_t> with_term;  ///< documents, by term of the query
};

/// What segment files there are.
struct file_figures {
  std::uint64_t runs = 0;             ///< in files or not
  std::uint64_t rows_in_graphs = 0;   ///< live ones
  std::uint64_t graphs = 0;
  std::uint64_t encodings = 0;        ///< a bit for each that some file has
};

struct text_query {
  std::string_view text;
  std::size_t limit = 0;
  std::optional<float> threshold;
  const filter* accept = nullptr;
  bool vectors = true;  ///< as in vector_query
  const text_statistics* whole = nullptr;  ///< of a collection that has more than these shards
};

/// Integers ascending, then strings by bytes.
struct id_place {
  std::string_view id;
  bool integer = false;
  bool operator<(const id_place& other) const {
    if (integer != other.integer) return integer;
    return integer && id.size() != other.id.size() ? id.size() < other.id.size() : id < other.id;
  }
};

/// The native routes treat every id as a string; Qdrant's do not.
enum class id_collation : std::uint8_t { bytes, integers_first };

struct listing_query {
  const filter* accept = nullptr;
  std::size_t limit = 0;
  id_collation by = id_collation::bytes;
  std::optional<id_place> from;  ///< the least id; none for the first page
  bool vectors = true;           ///< as in vector_query
};

class shard_view {
 public:
  using view_ptr = std::shared_ptr<const shard_view>;
  using views = std::span<const view_ptr>;

  /// Rows `0 .. count-1` of a run; `live` of them are visible.
  struct part {
    std::shared_ptr<const row_run> rows;
    std::size_t count = 0;
    std::size_t live = 0;
    bool outdated = false;  ///< its graph is to be built again, with other parameters
    bool stays_in_memory = false;  ///< no seal takes it
  };
  struct totals {
    std::uint64_t rows = 0;         ///< live rows
    std::uint64_t text_rows = 0;    ///< live rows with text
    std::uint64_t text_length = 0;  ///< their words
    std::uint64_t bytes = 0;        ///< vectors, payloads, sparse vectors and ids of live rows
    std::uint64_t lost = 0;         ///< live rows that are here without their vectors, which are damaged
  };
  /// The rows that have a vector of one space, as a shard of their own. The default vector has one only while some run lacks its column.
  struct space_view {
    std::string name;
    vector_layout layout;
    view_ptr rows;
  };
  using space_views = std::vector<space_view>;

  shard_view(metric measure, std::size_t dimension, std::size_t ef_search, seq_no as_of, std::vector<part> parts,
             totals live, run_bytes memory, walk_lessons lessons, space_views spaces = {}, text_analysis analysis = {})
      : measure_(measure),
        dimension_(dimension),
        ef_search_(ef_search),
        as_of_(as_of),
        parts_(std::move(parts)),
        live_(live),
        memory_(memory),
        lessons_(std::move(lessons)),
        spaces_(std::move(spaces)),
        analysis_(std::move(analysis)) {}
  shard_view(metric measure, std::size_t dimension, std::shared_ptr<const shard_line> line)
      : measure_(measure), dimension_(dimension), ef_search_(0), line_(std::move(line)) {}

  /// Null: they are here.
  static const shard_line* line_of(views shards) { return shards.empty() ? nullptr : shards.front()->line_.get(); }
  metric measure() const { return measure_; }
  std::size_t dimension() const { return dimension_; }
  /// Of a search that doesn't say it.
  std::size_t ef_search() const;
  /// Null when the collection says how wide its walks are.
  ef_choice* choice() const { return lessons_.choice.get(); }
  recall_sampler* sampler() const { return lessons_.sampler; }
  seq_no as_of() const { return as_of_; }
  std::size_t live_count() const { return live_.rows; }
  const totals& live() const { return live_; }
  /// Everything the view holds on to, dead rows and mapped files included.
  const run_bytes& memory() const { return memory_; }
  const std::vector<part>& parts() const { return parts_; }
  const space_views& spaces() const { return spaces_; }
  /// The collection's; some parts may still have another.
  const text_analysis& analysis() const { return analysis_; }

  /// Nearest rows. With or without a filter and however many rows are deleted: exactly min(limit, matches) hits.
  /// Which rows: approximate where a segment has a graph, unless the query is `exact`; order and scores are exact always.
  /// Only the first form takes `offset`, `exclude` and `space`. Errors: dimension_mismatch.
  static result<search_hits> search(views shards, const vector_query& query);
  result<search_hits> search(const vector_query& query) const;
  /// The same for each of `queries`, which have no filter, offset or excluded ids, by one pass over all rows: exact.
  static result<std::vector<search_hits>> search_each(views shards, std::span<const vector_query> queries);
  /// How many queries are to go to `search_each` at once, so that it doesn't take long. 1: none, for some rows have a graph or there are many.
  static std::size_t together_max(views shards);
  /// The same, and nobody learns of it.
  static result<search_hits> search_alone(views shards, const vector_query& query);

  /// The nearest of rows that another search of these views has found. Errors: dimension_mismatch.
  static result<search_hits> nearest_of(views shards, std::span<const search_hit> found, std::span<const float> vector,
                                        std::size_t limit);

  /// BM25 over payload.content with the statistics of all the shards; exact. Score: `text_score`. "Phrases" and begin* of
  /// words as storage/text/phrases.hpp says.
  static search_hits search_text(views shards, const text_query& query);
  search_hits search_text(const text_query& query) const;
  static text_statistics statistics(views shards, std::string_view text);

  /// Inner product with the rows that share an index with `query`; exact.
  static search_hits search_sparse(views shards, const sparse_vector& query, std::size_t limit,
                                   const filter* accept = nullptr);
  search_hits search_sparse(const sparse_vector& query, std::size_t limit, const filter* accept = nullptr) const;

  /// Rows that match; null: all live rows.
  static std::size_t count(views shards, const filter* accept);
  std::size_t count(const filter* accept) const;

  /// The first `limit` matching rows with an id greater than `after_id`, by id bytes ascending. For their vectors: `read_vectors`; over a line, only with `vectors`.
  static std::vector<found_row> matching(views shards, const filter* accept, std::size_t limit,
                                         std::string_view after_id = {}, bool vectors = true);
  std::vector<found_row> matching(const filter* accept, std::size_t limit, std::string_view after_id = {}) const;

  /// The first matching rows in either order of ids, of shards that are here.
  static std::vector<found_row> list(views shards, const listing_query& query);
  static file_figures files(views shards);

 private:
  metric measure_;
  std::size_t dimension_;
  std::size_t ef_search_;
  seq_no as_of_;
  std::vector<part> parts_;
  totals live_;
  run_bytes memory_;
  walk_lessons lessons_;
  std::shared_ptr<const shard_line> line_;
  space_views spaces_;
  text_analysis analysis_;
};

}  // namespace waggle
