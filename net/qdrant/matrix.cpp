// Distance matrices, as pairs of ids or as offsets into a list of ids.
#include "base/work_limit.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/strict_admission.hpp"
#include "storage/payload/filter_builder.hpp"

namespace waggle::qdrant {
namespace {

result<matrix_request> read_matrix_request(const json_value& body, const open_collection& in) {
  constexpr std::size_t sampled_max = 10000;
  rest::decoder d(body);
  matrix_request request;
  request.sample = d.integer({"sample"}, request.sample, 2, sampled_max);
  request.neighbours = d.integer({"limit"}, request.neighbours, 1, sampled_max);
  const auto target = in.vectors.for_query(d.optional_text({"using"}).value_or(""), "using");
  if (d.failed()) return d.fault();
  if (!target) return target.error();
  request.target = **target;
  auto accept = in.read_filter(body);
  if (!accept) return accept.error();
  request.accept = std::move(*accept);
  return request;
}

std::string as_pairs(const distance_matrix& matrix) {
  std::string out;
  json_writer w(out);
  const auto id = [&](std::string_view name, std::uint32_t place) {
    const auto& row = matrix.points[place].row;
    write_id(w.key(name), row.id, row.integer_id);
  };
  w.begin_object().key("pairs").begin_array();
  for (const auto& entry : matrix.entries) {
    work_limit::check();
    w.begin_object();
    id("a", entry.row);
    id("b", entry.column);
    w.member("score", entry.score).end_object();
  }
  w.end_array().end_object();
  return out;
}

std::string as_offsets(const distance_matrix& matrix) {
  std::string out;
  json_writer w(out);
  const auto column = [&](std::string_view name, auto member) {
    w.key(name).begin_array();
    for (const auto& entry : matrix.entries) {
      work_limit::check();
      w.value(entry.*member);
    }
    w.end_array();
  };
  w.begin_object();
  column("offsets_row", &distance_matrix::entry::row);
  column("offsets_col", &distance_matrix::entry::column);
  column("scores", &distance_matrix::entry::score);
  w.key("ids").begin_array();
  for (const auto& point : matrix.points) write_id(w, point.row.id, point.row.integer_id);
  w.end_array().end_object();
  return out;
}

answer matrix_as(handler_context& c, std::string (*write)(const distance_matrix&)) {
  auto body = co_await rest::read_body(c, true);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::matrix, body->root()); !taken) co_return taken.error();
  auto in = co_await ops::open(c, c.scope.path_value(0), true);
  if (!in) co_return in.error();
  auto request = read_matrix_request(body->root(), *in);
  if (!request) co_return request.error();
  const strict_request asked = strict_listing{request->accept, request->sample * request->neighbours};
  const auto timeout_s = timeout_of(c.http(), body->root()).value();
  if (const auto admitted = co_await admit_strictly(c, *in, asked, timeout_s); !admitted) co_return admitted.error();
  if (in->config().may_lack_default_vector()) {
    auto with_vector =
        filter_builder(in->filters()).has_vector(request->target.space.name).add(request->accept).build();
    if (!with_vector) co_return with_vector.error();
    request->accept = std::move(*with_vector);
  }
  const encoder<distance_matrix> encode = write;
  const auto text = co_await ops::distances(c, *in, *request, encode);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace

answer matrix_pairs(handler_context& c) { return matrix_as(c, as_pairs); }
answer matrix_offsets(handler_context& c) { return matrix_as(c, as_offsets); }

}  // namespace waggle::qdrant
