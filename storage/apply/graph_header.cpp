#include "storage/apply/graph_header.hpp"

#include <array>
#include <utility>

#include "base/json.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {

constexpr std::uint64_t graph_format_version = 2;
/// Leaves room for new ids, whatever an uploaded backup says.
constexpr std::uint64_t header_number_max = std::uint64_t{1} << 47;

constexpr std::array<std::pair<std::string_view, std::uint64_t graph_header::*>, 4> header_members{{
    {"nodes", &graph_header::nodes},
    {"relationships", &graph_header::relationships},
    {"next_node", &graph_header::next_node},
    {"next_relationship", &graph_header::next_relationship},
}};

}  // namespace

std::string encode_graph_header(const graph_header& header) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("version", graph_format_version);
  for (const auto& [name, member] : header_members) w.member(name, header.*member);
  w.member("embeddings", header.embeddings).end_object();
  return out;
}

result<graph_header> decode_graph_header(std::string_view payload) {
  thread_local json_parser parser;
  const auto root = parser.parse(payload);
  std::uint64_t version = 0;
  if (!root || !(*root)["version"].get_uint64(version) || version == 0 || version > graph_format_version)
    return failure(ec::corrupt_data);
  graph_header header;
  for (const auto& [name, member] : header_members)
    if (!(*root)[name].get_uint64(header.*member) || header.*member > header_number_max)
      return failure(ec::corrupt_data);
  if (version > 1 && (!(*root)["embeddings"].get_uint64(header.embeddings) || header.embeddings > header_number_max))
    return failure(ec::corrupt_data);
  return header;
}

}  // namespace waggle
