#include "storage/shard/scatter.hpp"

#include <algorithm>

#include "base/work_limit.hpp"
#include "storage/shard/view_damage.hpp"
#include "storage/vector_codec.hpp"
#include "storage/shard/paging.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/space_search.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/field_analyzer.hpp"

namespace waggle::scatter {
namespace {
enum class asked : std::uint8_t { vector, statistics, text, sparse, count, matching, files, in_space, sparse_statistics };
enum row_flag : std::uint8_t { has_integer_id = 1, lacks_default = 2, has_named = 4, has_numbers = 8 };
constexpr std::string_view plans[] = {"scan", "walk", "walk_matches", "walk_then_scan"};

/// What every question begins with; a kind that has no use for one of them leaves it empty.
struct question {
  asked what = asked::count;
  filter accept = {};
  std::size_t limit = 0;
  std::optional<float> threshold = {};
  bool vectors = false;
  std::string_view text = {};  ///< or the id behind which rows are wanted
};

template <class More>
std::string written(const question& q, More more) {
  std::string out;
  byte_writer w(out);
  w.fixed(static_cast<std::uint8_t>(q.what));
  write_filter(w, &q.accept);
  w.varint(q.limit);
  write_optional(w, q.threshold);
  w.fixed(static_cast<std::uint8_t>(q.vectors));
  w.text(q.text);
  more(w);
  return out;
}
std::string written(const question& q) {
  return written(q, [](byte_writer&) {});
}
question read_question(byte_reader& r) {
  return {static_cast<asked>(r.fixed<std::uint8_t>()), read_filter(r), r.varint(), read_optional(r), r.fixed<std::uint8_t>() != 0, r.text()};
}
filter or_all(const filter* accept) { return accept ? *accept : filter(); }

template <class Numbers>
void write_numbers(byte_writer& w, const Numbers& all) {
  w.varint(all.size());
  for (const auto n : all) w.varint(n);
}
template <class N>
std::vector<N> read_numbers(byte_reader& r) {
  std::vector<N> all;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) all.push_back(static_cast<N>(r.varint()));
  return all;
}

void write_statistics(byte_writer& w, const text_statistics& s) {
  w.varint(s.documents);
  w.varint(s.length);
  write_numbers(w, s.with_term);
}
text_statistics read_statistics(byte_reader& r) { return {r.varint(), r.varint(), read_numbers<std::uint64_t>(r)}; }

void write_hits(byte_writer& w, const search_hits& found, bool vectors) {
  w.varint(found.hits.size());
  for (const auto& hit : found.hits) {
    work_limit::check();
    write_row(w, hit.row, vectors);
    w.fixed(hit.score);
    w.fixed(hit.distance);
  }
  const auto& e = found.explain;
  for (const auto n : {e.visited_nodes, e.distances, e.filter_evaluations, e.ef}) w.varint(n);
  for (const auto n : {e.graphs_walked, e.runs_scanned, e.walks_abandoned}) w.fixed(n);
  for (const auto us : {e.graph_us, e.scan_us, e.filter_us, e.total_us}) w.fixed(us);
  w.varint(e.runs.size());
  for (const auto& run : e.runs) {
    w.varint(run.rows);
    w.varint(run.matches ? *run.matches + 1 : 0);
    w.text(run.plan);
  }
}

void add_hits(byte_reader& r, search_hits& to) {
  for (auto n = r.varint(); n > 0 && r.ok(); --n) to.hits.push_back({read_row(r), r.fixed<float>(), r.fixed<float>()});
  auto& e = to.explain;
  for (auto* n : {&e.visited_nodes, &e.distances, &e.filter_evaluations}) *n += r.varint();
  e.ef = std::max<std::size_t>(e.ef, r.varint());
  for (auto* n : {&e.graphs_walked, &e.runs_scanned, &e.walks_abandoned}) *n += r.fixed<std::uint32_t>();
  for (auto* us : {&e.graph_us, &e.scan_us, &e.filter_us, &e.total_us}) *us += r.fixed<std::int64_t>();
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    auto& run = e.runs.emplace_back();
    run.rows = r.varint();
    if (const auto matches = r.varint(); matches > 0) run.matches = matches - 1;
    if (const auto* known = std::ranges::find(plans, r.text()); known != std::end(plans)) run.plan = *known;
  }
}

search_hits best_of(const shard_line& line, const std::string& text, std::size_t limit) {
  search_hits all;
  gather(line, shard_topic::rows, text, [&all](byte_reader& r) { add_hits(r, all); });
  std::ranges::sort(all.hits, hit_precedes);
  if (all.hits.size() > limit) all.hits.resize(limit);
  return all;
}

/// What a query by a named vector has beside its values.
struct named_query {
  vector_space space;
  std::vector<std::uint32_t> indices;

  static void write(byte_writer& w, const vector_query& q) {
    vector_codec::write_space(w, *q.space);
    write_numbers(w, q.indices);
  }
  bool read(byte_reader& r, std::span<const float> values) {
    space = vector_codec::read_space(r);
    indices = read_numbers<std::uint32_t>(r);
    return r.ok() && vector_codec::is_well_formed({space.name, space.layout, values, indices});
  }
};

result<search_hits> search_here(shard_view::views shards, const question& q, byte_reader& r) {
  if (q.what == asked::text) {
    const auto whole = read_statistics(r);
    return shard_view::search_text(shards, {q.text, q.limit, q.threshold, &q.accept, q.vectors, &whole});
  }
  std::vector<float> values;
  r.floats(values);
  if (q.what == asked::sparse) {
    const sparse_vector sparse{read_numbers<std::uint32_t>(r), std::move(values)};
    if (sparse.indices.size() != sparse.values.size()) return failure(ec::bad_request);
    return shard_view::search_sparse(shards, sparse, q.limit, &q.accept);
  }
  std::optional<named_query> named;
  if (q.what == asked::in_space && !named.emplace().read(r, values)) return failure(ec::bad_request);
  const system_clock time;
  const auto* accept = q.accept.matches_all() ? nullptr : &q.accept;
  vector_query query{values, q.limit, q.threshold, accept, r.varint(), r.varint() != 0, r.varint() != 0 ? &time : nullptr, q.vectors};
  if (named) query.space = &named->space, query.indices = named->indices;
  return search_unpaged(shards, query);
}
}  // namespace

void write_filter(byte_writer& w, const filter* accept) { w.text(accept ? accept->text() : std::string_view()); }

filter read_filter(byte_reader& r) {
  auto accept = filter::of_text(r.text(), &word_tokens, &make_field_analyzer);
  if (!accept) r.fail();
  return accept ? std::move(*accept) : filter();
}

void write_optional(byte_writer& w, const std::optional<float>& value) {
  w.fixed(static_cast<std::uint8_t>(value.has_value()));
  if (value) w.fixed(*value);
}
std::optional<float> read_optional(byte_reader& r) { return r.fixed<std::uint8_t>() != 0 ? std::optional(r.fixed<float>()) : std::nullopt; }

void write_row(byte_writer& w, const row_fields& row, bool vector) {
  w.varint(row.seq.value);
  w.text(row.id);
  const bool named = !row.vectors.named().empty();
  w.fixed(static_cast<std::uint8_t>((row.integer_id ? has_integer_id : 0) | (row.vectors.has_default() ? 0 : lacks_default) |
                                    (named ? has_named : 0) | (named && vector ? has_numbers : 0)));
  if (named) vector_codec::write_named(w, row.vectors, vector);
  w.text(row.payload);
  w.floats(vector ? row.vector : std::span<const float>());
  w.fixed(row.inverse_norm);
  write_numbers(w, row.sparse.indices);
  w.floats(row.sparse.values);
}

found_row read_row(byte_reader& r) {
  struct kept_row {
    std::string id, payload;
    std::vector<float> vector;
    sparse_vector sparse;
    std::vector<named_vector> named;
  };
  const auto kept = std::make_shared<kept_row>();
  row_fields row;
  row.seq = seq_no(r.varint());
  row.id = kept->id = r.text();
  const auto flags = r.fixed<std::uint8_t>();
  row.integer_id = (flags & has_integer_id) != 0;
  if ((flags & has_named) != 0) kept->named = vector_codec::read_named(r, (flags & has_numbers) != 0);
  row.vectors = {(flags & lacks_default) == 0, kept->named};
  const auto payload = r.text();
  kept->payload.reserve(payload.size() + json_parser::padding);
  kept->payload.append(payload).append(json_parser::padding, ' ');
  row.payload = std::string_view(kept->payload).substr(0, payload.size());
  r.floats(kept->vector);
  row.vector = kept->vector;
  row.inverse_norm = r.fixed<float>();
  kept->sparse.indices = read_numbers<std::uint32_t>(r);
  r.floats(kept->sparse.values);
  row.sparse = {kept->sparse.indices, kept->sparse.values};
  return {std::shared_ptr<const row_run>(kept, nullptr), row};
}

search_hits search(const shard_line& line, const vector_query& q) {
  const auto rest = [&q](byte_writer& w) {
    w.floats(q.vector);
    if (q.space) named_query::write(w, q);
    for (const auto n : {q.ef, std::size_t{q.exact}, std::size_t{q.time != nullptr}}) w.varint(n);
  };
  return best_of(line, written({q.space ? asked::in_space : asked::vector, or_all(q.accept), q.limit, q.threshold, q.vectors}, rest), q.limit);
}

text_statistics sparse_statistics(const shard_line& line, const vector_query& q) {
  const auto rest = [&q](byte_writer& w) {
    w.floats(q.vector);
    named_query::write(w, q);
  };
  text_statistics whole{0, 0, std::vector<std::uint64_t>(q.indices.size())};
  gather(line, shard_topic::rows, written({asked::sparse_statistics, or_all(q.idf_corpus)}, rest), [&whole](byte_reader& r) {
    const auto one = read_statistics(r);
    if (one.with_term.size() != whole.with_term.size()) return r.fail();
    whole.documents += one.documents;
    for (std::size_t t = 0; t < one.with_term.size(); ++t) whole.with_term[t] += one.with_term[t];
  });
  return whole;
}

text_statistics statistics(const shard_line& line, std::string_view text) {
  text_statistics whole;
  gather(line, shard_topic::rows, written({.what = asked::statistics, .text = text}), [&whole](byte_reader& r) {
    const auto one = read_statistics(r);
    whole.documents += one.documents;
    whole.length += one.length;
    whole.with_term.resize(std::max(whole.with_term.size(), one.with_term.size()));
    for (std::size_t t = 0; t < one.with_term.size(); ++t) whole.with_term[t] += one.with_term[t];
  });
  return whole;
}

search_hits search_text(const shard_line& line, const text_query& q) {
  const auto whole = statistics(line, q.text);
  // No document with a term proves nothing: the counts leave out segments that a reindex has not reached.
  if (whole.documents == 0) return {};
  const auto rest = [&whole](byte_writer& w) { write_statistics(w, whole); };
  return best_of(line, written({asked::text, or_all(q.accept), q.limit, q.threshold, q.vectors, q.text}, rest), q.limit);
}

search_hits search_sparse(const shard_line& line, const sparse_vector& query, std::size_t limit, const filter* accept) {
  const auto rest = [&query](byte_writer& w) {
    w.floats(query.values);
    write_numbers(w, query.indices);
  };
  return best_of(line, written({asked::sparse, or_all(accept), limit, std::nullopt, true}, rest), limit);
}

std::size_t count(const shard_line& line, const filter* accept) {
  std::size_t all = 0;
  gather(line, shard_topic::rows, written({asked::count, or_all(accept)}), [&all](byte_reader& r) { all += r.varint(); });
  return all;
}

std::vector<found_row> matching(const shard_line& line, const filter* accept, std::size_t limit, std::string_view after_id, bool vectors) {
  std::vector<found_row> all;
  gather(line, shard_topic::rows, written({asked::matching, or_all(accept), limit, std::nullopt, vectors, after_id}), [&all](byte_reader& r) {
    while (r.ok() && r.left() > 0) all.push_back(read_row(r));
  });
  std::ranges::sort(all, {}, [](const found_row& one) { return one.row.id; });
  if (all.size() > limit) all.resize(limit);
  return all;
}

file_figures files(const shard_line& line) {
  file_figures all;
  gather(line, shard_topic::rows, written({asked::files}), [&all](byte_reader& r) {
    for (auto* n : {&all.runs, &all.rows_in_graphs, &all.graphs}) *n += r.varint();
    all.encodings |= r.varint();
  });
  return all;
}

result<std::string> answer(shard_view::views shards, std::string_view text, std::size_t bytes_max) {
  byte_reader r(text);
  const auto q = read_question(r);
  if (!r.ok() || q.what > asked::sparse_statistics) return failure(ec::bad_request);
  std::string out;
  byte_writer w(out);
  if (q.what == asked::count) {
    w.varint(shard_view::count(shards, &q.accept));
  } else if (q.what == asked::statistics) {
    write_statistics(w, shard_view::statistics(shards, q.text));
  } else if (q.what == asked::sparse_statistics) {
    std::vector<float> values;
    r.floats(values);
    named_query named;
    if (!named.read(r, values) || named.space.layout.kind != vector_kind::sparse) return failure(ec::bad_request);
    write_statistics(w, waggle::sparse_statistics(shards, {.vector = values, .space = &named.space, .indices = named.indices, .idf_corpus = &q.accept}));
  } else if (q.what == asked::files) {
    const auto all = shard_view::files(shards);
    for (const auto n : {all.runs, all.rows_in_graphs, all.graphs, all.encodings}) w.varint(n);
  } else if (q.what == asked::matching) {
    // Only a write by filter asks for rows without their vectors.
    auto page = q.vectors ? result<std::vector<found_row>>(shard_view::matching(shards, &q.accept, q.limit, q.text))
                          : verified_matching(shards, q.accept, q.limit, q.text);
    if (!page) return page.error();
    auto& rows = *page;
    if (const auto fit = rows_fit(rows, q.vectors, bytes_max); !fit) return fit.error();
    if (q.vectors) read_vectors(rows);
    for (const auto& one : rows) write_row(w, one.row, q.vectors);
  } else {
    const auto found = search_here(shards, q, r);
    if (!found) return found.error();
    if (const auto fit = rows_fit(found->hits, q.vectors, bytes_max); !fit) return fit.error();
    write_hits(w, *found, q.vectors);
  }
  return r.done() ? result<std::string>(std::move(out)) : failure(ec::bad_request);
}

}  // namespace waggle::scatter
