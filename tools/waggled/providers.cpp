#include "tools/waggled/providers.hpp"

#include <strings.h>
#include <sys/stat.h>

#include <algorithm>
#include <fstream>
#include <iterator>

#include "base/json.hpp"
#include "base/limits.hpp"
#include "config/home_path.hpp"

namespace waggle {
namespace {

failure wrong(const std::string& file, const std::string& what) {
  return failure(ec::validation_error, "embedding.providers_file '" + file + "': " + what);
}

result<std::string> read_file(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::string text{std::istreambuf_iterator<char>(in), {}};
  if (!in.is_open() || in.bad()) return wrong(path, "can't be read");
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);  // a byte order mark
  return text;
}

result<std::string> read_secret(const std::string& path) {
  struct stat about {};
  if (::stat(path.c_str(), &about) != 0) return wrong(path, "can't be read");
  if (about.st_mode & (S_IRWXG | S_IRWXO))
    return wrong(path, "must not be accessible by group or others (chmod 600)");
  auto text = read_file(path);
  if (!text) return text;
  while (text->ends_with('\n') || text->ends_with('\r')) text->pop_back();
  const auto visible = [](unsigned char c) { return c > ' ' && c < 127; };
  if (text->empty() || !std::all_of(text->begin(), text->end(), visible))
    return wrong(path, "must hold one key of visible ASCII characters");
  return text;
}

/// One element of the array. The first fault is kept.
class provider_reader {
 public:
  provider_reader(std::string file, const json_value& from) : file_(std::move(file)), from_(from) {}

  result<embedding_provider> read() {
    if (!from_.is_object()) return wrong(file_, "must hold objects");
    embedding_provider p;
    p.name = text("name");
    if (p.name.empty() || p.name == "bm25") return wrong(file_, "each provider needs a name other than bm25");
    where_ = "'" + p.name + "': ";
    p.protocol = protocol();
    if (p.extracts()) {
      refuse_for_extractor();
      p.concurrency = 2;  // the default of `waggle-extract --workers`
      p.timeout_ms = limits::ask_deadline_ms_max;
    }
    refuse_unknown(p.reranks());
    if (auto url = parse_http_url(text("url")))
      p.url = std::move(*url);
    else
      refuse(url.error().message);
    p.model = text("model");
    if (p.embeds() && p.model.empty())
      refuse("model is required, so that a collection never compares the vectors of two models; add the name of the endpoint's model");
    p.model_aliases = aliases();
    if (p.embeds()) p.dimension = static_cast<std::uint32_t>(number("dimension", 0, limits::dimension_max));
    if (from_["chunk_size"].present()) p.chunk_size = number("chunk_size", 0, limits::chunk_bytes_max);
    if (p.chunk_size != 0 && p.chunk_size < limits::chunk_bytes_min) refuse("chunk_size must be at least " + std::to_string(limits::chunk_bytes_min));
    p.concurrency = number("concurrency", p.concurrency, 4096);
    p.timeout_ms = static_cast<int>(number("timeout_ms", p.timeout_ms, 300'000));
    p.batch_max = number("batch_max", p.batch_max, 2048);
    p.batch_bytes_max = number("batch_bytes_max", p.batch_bytes_max, 1u << 30);
    p.send_dimensions = flag("send_dimensions");
    p.extra_body = body("extra_body");
    p.query_body = body("query_body");
    p.document_body = body("document_body");
    p.no_truncation_body = body("no_truncation_body");
    p.query_prefix = prefix("query_prefix");
    p.document_prefix = prefix("document_prefix");
    if (from_["max_tokens"].present()) p.max_tokens = number("max_tokens", 0, 1u << 20);
    if (p.max_tokens != 0 && p.max_tokens < 32) refuse("max_tokens must be at least 32");
    p.api_key_header = key_header();
    if (const auto key_file = text("api_key_file"); !key_file.empty()) {
      const auto path = expand_home(key_file, system_environment());
      if (!path) return wrong(file_, where_ + "api_key_file: " + path.error().message);
      auto key = read_secret(*path);
      if (!key) return key.error();
      p.api_key = std::move(*key);
    }
    if (!fault_.empty()) return wrong(file_, fault_);
    return p;
  }

 private:
  void refuse(const std::string& what) {
    if (fault_.empty()) fault_ = where_ + what;
  }
  provider_protocol protocol() {
    const auto type = text("type"), name = text("protocol");
    if (type.empty() || type == "embedding") {
      if (!name.empty() && name != "openai") refuse(R"(protocol must be openai, unless type is "rerank")");
      return provider_protocol::openai;
    }
    if (type == "extract") return provider_protocol::extract;
    if (type != "rerank") refuse("type must be embedding, rerank or extract");
    if (!name.empty() && name != "cohere" && name != "tei") refuse("protocol must be cohere or tei");
    return name == "tei" ? provider_protocol::tei : provider_protocol::cohere;
  }
  std::vector<std::string> aliases() {
    const auto list = from_["model_aliases"];
    std::vector<std::string> names;
    if (list.is_array())
      for (const auto element : list.as_array())
        if (const json_value name(element); name.is_string()) names.emplace_back(name.as_string());
    if (list.present() && (!list.is_array() || names.size() != list.size())) refuse("model_aliases must be an array of strings");
    return names;
  }
  std::string prefix(const std::string& field) {
    auto given = text(field);
    if (given.size() > embedding_roles::prefix_bytes_max) refuse(field + " must have at most 1024 bytes");
    return given;
  }
  std::map<std::string, std::string> body(const std::string& field) {
    const auto given = from_[field];
    std::map<std::string, std::string> members;
    if (given.present() && !given.is_object()) refuse(field + " must be an object");
    if (!given.is_object()) return members;
    for (const auto member : given.as_object()) members.emplace(member.key, json_value(member.value).to_text());
    for (const std::string name : {"model", "dimensions", "input", "query", "documents", "texts"})
      if (members.contains(name)) refuse(field + " must not have '" + name + "', which the node sets");
    if (const auto format = given["encoding_format"]; !format.missing() && format.to_text() != R"("float")")
      refuse(field + R"(.encoding_format must be "float" or null)");
    return members;
  }
  void refuse_for_extractor() {
    static constexpr std::string_view known[] = {"name", "type", "url", "api_key_file", "api_key_header", "timeout_ms", "concurrency"};
    for (const auto member : from_.as_object())
      if (std::ranges::count(known, member.key) == 0) refuse(std::string(member.key) + " does not apply to an extractor");
  }
  void refuse_unknown(bool reranks) {
    for (const auto* name : {"dimension", "send_dimensions", "model_aliases", "chunk_size", "max_tokens", "query_prefix", "document_prefix", "query_body",
                             "document_body", "no_truncation_body"})
      if (reranks && from_[name].present()) refuse(std::string(name) + " does not apply to a reranker");
    static constexpr std::string_view known[] = {"name",         "url",        "model",    "dimension",
                                                 "api_key_file", "timeout_ms", "batch_max", "batch_bytes_max",
                                                 "api_key_header", "send_dimensions", "type", "protocol", "concurrency", "model_aliases", "chunk_size", "extra_body",
                                                 "max_tokens", "query_prefix", "document_prefix", "query_body", "document_body", "no_truncation_body"};
    for (const auto member : from_.as_object())
      if (std::find(std::begin(known), std::end(known), member.key) == std::end(known))
        refuse("unknown member '" + std::string(member.key) + "'");
  }
  std::string text(std::string_view name) {
    const auto v = from_[name];
    if (!v.present()) return {};
    if (!v.is_string()) refuse(std::string(name) + " must be a string");
    return std::string(v.as_string());
  }
  bool flag(std::string_view name) {
    const auto v = from_[name];
    if (v.present() && !v.is_bool()) refuse(std::string(name) + " must be true or false");
    return v.is_bool() && v.as_bool();
  }
  std::string key_header() {
    const auto name = text("api_key_header");
    if (!std::ranges::all_of(name, [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '_'; }))
      refuse("api_key_header must be a header name, such as api-key");
    if (!name.empty() && text("api_key_file").empty()) refuse("api_key_header needs api_key_file");
    return strcasecmp(name.c_str(), "Authorization") == 0 ? "" : name;
  }
  /// 1 to `max`; `otherwise` when absent, unless that is 0: then it must be there.
  std::uint64_t number(std::string_view name, std::uint64_t otherwise, std::uint64_t max) {
    const auto v = from_[name];
    if (!v.present() && otherwise > 0) return otherwise;
    std::uint64_t n = 0;
    if (!v.get_uint64(n) || n < 1 || n > max)
      refuse(std::string(name) + " must be an integer between 1 and " + std::to_string(max));
    return n;
  }

  const std::string file_;
  const json_value& from_;
  std::string where_, fault_;
};

result<void> check_default(const config& loaded, const std::vector<embedding_provider>& list) {
  const auto& name = loaded.text("collections.defaults.embedding_provider");
  if (name.empty() || name == "none" || name == "bm25") return {};
  const auto it = std::find_if(list.begin(), list.end(), [&](const auto& p) { return p.name == name && p.embeds(); });
  if (it == list.end()) {
    std::string known = "none, bm25";
    for (const auto& p : list)
      if (p.embeds()) known += ", " + p.name;
    return failure(ec::validation_error, "collections.defaults.embedding_provider: '" + name +
                                             "' is not a configured provider; known: " + known);
  }
  return {};
}

}  // namespace

result<std::vector<embedding_provider>> read_providers(const config& loaded) {
  std::vector<embedding_provider> list;
  if (const auto& file = loaded.text("embedding.providers_file"); !file.empty()) {
    auto text = read_file(file);
    if (!text) return text.error();
    json_parser parser;
    auto root = parser.parse(*text);
    if (!root) return wrong(file, "is not valid JSON");
    if (!root->is_array()) return wrong(file, "must hold a JSON array");
    for (const auto element : root->as_array()) {
      const json_value from(element);
      auto p = provider_reader(file, from).read();
      if (!p) return p.error();
      if (std::any_of(list.begin(), list.end(), [&](const auto& other) { return other.name == p->name; }))
        return wrong(file, "names '" + p->name + "' twice");
      if (p->extracts() && std::ranges::any_of(list, &embedding_provider::extracts))
        return wrong(file, "has two providers of type extract; put a load balancer in front of several extractors");
      list.push_back(std::move(*p));
    }
  }
  if (auto fine = check_default(loaded, list); !fine) return fine.error();
  return list;
}

}  // namespace waggle
