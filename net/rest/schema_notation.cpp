#include "net/rest/schema_notation.hpp"

#include <cctype>
#include <vector>

#include "base/text_out.hpp"

namespace waggle::rest {
namespace {

class reader {
 public:
  explicit reader(std::string_view text) : rest_(text) {}

  std::string type() {
    std::vector<std::string> ones{one()};
    while (take('|')) ones.push_back(one());
    if (ones.size() == 1) return std::move(ones.front());
    std::string out = R"({"anyOf":[)";
    for (const auto& schema : ones) out.append(out.back() == '[' ? "" : ",").append(schema);
    return out + "]}";
  }
  bool done() {
    skip_spaces();
    return !failed_ && rest_.empty();
  }

 private:
  void skip_spaces() {
    while (!rest_.empty() && std::isspace(static_cast<unsigned char>(rest_.front()))) rest_.remove_prefix(1);
  }
  bool take(char c) {
    skip_spaces();
    if (rest_.empty() || rest_.front() != c) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void expect(char c) {
    if (!take(c)) failed_ = true, rest_ = {};
  }
  std::string_view word() {
    skip_spaces();
    std::size_t n = 0;
    while (n < rest_.size() && (std::isalnum(static_cast<unsigned char>(rest_[n])) || rest_[n] == '_' || rest_[n] == '-')) ++n;
    if (n == 0) failed_ = true;
    const auto found = rest_.substr(0, n);
    rest_.remove_prefix(n);
    return found;
  }

  std::string one() {
    if (take('[')) {
      auto items = type();
      expect(']');
      return R"({"type":"array","items":)" + items + "}";
    }
    if (take('{')) return object();
    if (take('"')) {
      const auto end = rest_.find('"');
      const std::string literal(rest_.substr(0, end));
      rest_.remove_prefix(std::min(end, rest_.size()));
      expect('"');
      return R"({"const":")" + literal + "\"}";
    }
    const auto name = word();
    if (name == "any") return "{}";
    if (!name.empty() && std::isupper(static_cast<unsigned char>(name.front())))
      return R"({"$ref":"#/components/schemas/)" + std::string(name) + "\"}";
    return R"({"type":")" + std::string(name) + "\"}";
  }

  std::string object() {
    if (take('*')) {
      expect(':');
      auto value = type();
      expect('}');
      return R"({"type":"object","additionalProperties":)" + value + "}";
    }
    std::string required, properties, other_names;
    json_writer by_member(other_names);
    while (!failed_ && !take('}')) {
      const std::string name(word());
      std::vector<std::string_view> others;
      while (take('|')) others.push_back(word());
      if (!others.empty()) by_member.member(name, others);
      if (!take('?')) required.append(required.empty() ? "" : ",").append("\"" + name + "\"");
      expect(':');
      properties.append(properties.empty() ? "" : ",").append("\"" + name + "\":").append(type());
      take(',');
    }
    std::string out = R"({"type":"object")";
    if (!required.empty()) out += R"(,"required":[)" + required + "]";
    if (!other_names.empty()) out += R"(,"x-aliases":{)" + other_names + "}";
    return out + R"(,"properties":{)" + properties + "}}";
  }

  std::string_view rest_;
  bool failed_ = false;
};

}  // namespace

result<std::string> json_schema_of(std::string_view type) {
  reader in(type);
  auto schema = in.type();
  if (!in.done()) return failure::internal("no type: " + std::string(type));
  return schema;
}

}  // namespace waggle::rest
