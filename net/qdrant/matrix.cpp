// Distance matrices, as pairs of ids or as offsets into a list of ids.
#include "base/work_limit.hpp"
#include "net/qdrant/envelope.hpp"

namespace waggle::qdrant {
namespace {

result<matrix_request> read_matrix_request(const json_value& body, const open_collection& in) {
  rest::decoder d(body);
  matrix_request request;
  constexpr std::size_t sampled_max = 10000;
  request.sample = d.integer({"sample"}, request.sample, 2, sampled_max);
  request.neighbours = d.integer({"limit"}, request.neighbours, 1, sampled_max);
  const auto target = in.vectors.for_query(d.optional_text({"using"}).value_or(""), "using");
  if (d.failed()) return d.fault();
  if (!target) return target.error();
  request.target = **target;
  auto accept = in.read_filter(body);
  if (accept && in.config().may_lack_default_vector()) {
    std::string text;
    json_writer w(text);
    w.begin_object()
        .key("must")
        .begin_array()
        .begin_object()
        .member("has_vector", request.target.space.name)
        .end_object();
    if (!body["filter"].missing()) w.raw(body["filter"].to_text());
    w.end_array().end_object();
    json_parser parser;
    const auto json = parser.parse(text);
    accept = json ? filter::parse(*json, in.filters()) : json.error();
  }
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
  auto in = co_await open(c, request_kind::matrix, body->root(), true);
  if (!in) co_return in.error();
  const auto request = read_matrix_request(body->root(), *in);
  if (!request) co_return request.error();
  const encoder<distance_matrix> encode = write;
  const auto text = co_await ops::distances(c, *in, *request, encode);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace

answer matrix_pairs(handler_context& c) { return matrix_as(c, as_pairs); }
answer matrix_offsets(handler_context& c) { return matrix_as(c, as_offsets); }

}  // namespace waggle::qdrant
