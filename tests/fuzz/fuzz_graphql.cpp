// What is sent to `/graphql`: read, checked against the schema that is served, and answered from made-up data. The first byte
// chooses the data, and whether a whole body follows or a document and, behind a NUL, its variables.
#include <string>

#include "base/names.hpp"
#include "fuzz.hpp"
#include "graphql/answer.hpp"
#include "net/graphql_front/exchange.hpp"
#include "net/graphql_front/served_schema.hpp"

using namespace waggle;
using fuzz::require;

namespace {

constexpr std::string_view found[] = {
    "null",
    "[]",
    R"({"name":"docs","vector_count":3,"hnsw":{"m":16,"ef_search":1},"similarity_metric":"cosine","id":"a","data":[1,0.5],"payload":{"a":[null]}})",
    R"([{"id":"a","score":0.5,"vector":null,"name":"docs","created_at":"x"},{"id":7},null])",
};

void answer(const graphql::request_text& request, std::string_view data) {
  const auto& served = rest::graphql_schema();
  const auto plan = graphql::make_plan(served.types, request, {});
  const graphql::answer_context context{request.document, "id"};
  json_parser parser, answer_parser;
  if (!plan) {
    require(!plan.error().empty() && plan.error().size() <= graphql::faults_max, "a refusal has reasons");
    for (const auto& fault : plan.error()) require(!fault.message.empty() && fault.at <= request.document.size(), "a reason has a place");
    require(answer_parser.parse(graphql::refusal(plan.error(), context)).has_value(), "a refusal is JSON");
    return;
  }
  graphql::answer_writer out(served.types, served.itself, context);
  for (const auto& field : plan->fields)
    if (!out.add_known(field, *served.types.root(plan->kind))) out.add(field, *parser.parse(data));
  const auto text = out.take();
  const auto json = answer_parser.parse(text);
  require(json.has_value() && (*json)["data"].present(), "an answer is JSON with data");
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* bytes, std::size_t size) {
  auto input = fuzz::view(bytes, size);
  const auto choice = fuzz::take_choice(input);
  const auto data = found[choice / 2 % std::size(found)];
  if (choice % 2 == 1) {
    const auto nul = std::min(input.find('\0'), input.size());
    json_parser parser;
    const auto variables = parser.parse(nul < input.size() ? input.substr(nul + 1) : "{}");
    const auto document = input.substr(0, nul);
    // Documents come out of JSON: they are UTF-8.
    if (variables && (variables->is_object() || variables->is_null()) && is_utf8(document)) answer({document, "", *variables}, data);
    return 0;
  }
  http_request request;
  request.method = "POST";
  request.headers.push_back({"Content-Type", "application/json"});
  request.body = input;
  request.body.reserve(request.body.size() + json_parser::padding);
  if (const auto asked = rest::graphql_request::read(request)) answer({asked->document(), asked->operation(), asked->variables()}, data);
  return 0;
}
