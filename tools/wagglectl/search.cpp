#include "tools/wagglectl/search.hpp"

#include <cmath>
#include <fstream>
#include <iomanip>
#include <iostream>
#include <iterator>
#include <sstream>

#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/payload_cells.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t argument_bytes_max = 16u << 20;

command_failure usage(std::string text, std::string remedy = {}) {
  return {exit_code::usage, std::move(text), std::move(remedy)};
}

}  // namespace

outcome<std::string> argument_text(console& io, const std::string& argument) {
  std::string out(argument_bytes_max + 1, '\0');
  if (argument == "-") {
    io.in.read(out.data(), static_cast<std::streamsize>(out.size()));
    out.resize(static_cast<std::size_t>(io.in.gcount()));
  } else if (argument.starts_with('@')) {
    std::ifstream file(argument.substr(1), std::ios::binary);
    if (!file) return usage("Cannot read " + argument.substr(1));
    file.read(out.data(), static_cast<std::streamsize>(out.size()));
    out.resize(static_cast<std::size_t>(file.gcount()));
  } else {
    out = argument;
  }
  if (out.size() > argument_bytes_max) return usage("The argument is over 16 MiB");
  return out;
}

namespace {
std::string score_text(json_value score) {
  std::ostringstream out;
  const double value = score.is_number() ? score.as_double() : 0.0;
  if (value != 0 && std::abs(value) < 0.00005)  // a reranker's scores can be this small
    out << std::scientific << std::setprecision(1) << value;
  else
    out << std::fixed << std::setprecision(4) << value;
  return out.str();
}
}  // namespace

outcome<exit_code> print_search(command_context& context, const std::string& collection, const std::string& body, bool allow_partial) {
  const auto path = "/collections/" + encode_segment(collection), target = path + "/query";
  auto api = context.api();
  auto root = api.post(target, body);
  if (!root && root.error().node_reason == "lost_vectors") {
    if (!allow_partial) return command_failure(root.error().code, root.error().message, "add --allow-partial to search the rest");
    root = api.post(target + "?allow_partial=true", body);
    if (root) context.io.err << "warning: lost vectors were not searched; `wagglectl collections lost` lists their points\n";
  }
  if (!root) return root.error();
  if (context.json()) {
    context.io.out << root->to_text() << '\n';
    return exit_code::ok;
  }
  const auto results = (*root)["results"];
  if (!results.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of results");
  payload_cells payloads(context, path);
  std::vector<std::vector<std::string>> rows;
  for (const auto item : results.as_array()) {
    const json_value hit(item);
    rows.push_back({std::to_string(rows.size() + 1), score_text(hit["score"]), printable(text_of(hit["id"])),
                    payloads.cell_of(hit["payload"])});
  }
  print_table(context.io.out, {"#", "SCORE", "ID", "PAYLOAD"}, rows);
  return exit_code::ok;
}

}  // namespace waggle::ctl
