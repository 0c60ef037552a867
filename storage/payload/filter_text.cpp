#include "storage/payload/filter_text.hpp"

#include "base/text_out.hpp"
#include "storage/payload/filter_binder.hpp"

namespace waggle {
namespace {

constexpr std::string_view second_revision = "2\t";

result<filter> parse_filter_json(std::string_view json, const filter_context& context) {
  json_parser parser;
  const auto root = parser.parse(json);
  return root ? filter::parse(*root, context) : root.error();
}

}  // namespace

std::string filter_text_prefix(const filter_context& needed) {
  if (needed.dialect == filter_dialect::native) return needed.vector_name + '\n';
  std::string schemas;
  json_writer w(schemas);
  w.begin_object().key("indexes").begin_object();
  for (const auto& index : needed.indexes.all()) w.member_raw(index->key, index->schema);
  w.end_object().end_object();
  return needed.vector_name + '\n' + schemas + '\t' + std::string(second_revision);
}

std::string_view filter::text() const { return bound_ ? std::string_view(bound_->clauses.text) : std::string_view(); }
std::string_view filter::json() const { return bound_ ? bound_->json() : "{}"; }

result<filter> filter::of_text(std::string_view text, tokenizer tokens, analyzer_factory analyzers) {
  const auto gap = text.rfind('\n');
  if (gap == std::string_view::npos) return filter();
  auto json = text.substr(gap + 1);
  filter_context context{
      .words = std::move(tokens), .vector_name = std::string(text.substr(0, gap)), .from_peer = true};
  if (const auto tab = json.find('\t'); tab != std::string_view::npos) {
    json_parser parser;
    const auto schemas = parser.parse(json.substr(0, tab));
    if (!schemas) return schemas.error();
    json.remove_prefix(tab + 1);
    if (json.starts_with(second_revision)) json.remove_prefix(second_revision.size());
    context.dialect = filter_dialect::qdrant;
    context.analyzers = analyzers;
    context.indexes = index_set(read_payload_indexes((*schemas)["indexes"], context.words, analyzers));
  }
  return parse_filter_json(json, context);
}

const filter_context& filter::context() const {
  static const filter_context none;
  return bound_ ? bound_->context : none;
}

filter filter::for_vector(std::string_view name) const {
  if (!bound_ || !bound_->names_vectors || bound_->context.vector_name == name) return *this;
  auto renamed = bound_->context;
  renamed.vector_name = name;
  // Only a built filter can be nested too deeply for the parser, and its builder knew the name.
  auto again = parse_filter_json(json(), renamed);
  return again ? *again : *this;
}

}  // namespace waggle
