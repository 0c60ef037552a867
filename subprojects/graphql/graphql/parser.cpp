#include "graphql/parser.hpp"

#include <algorithm>

#include "graphql/tree_builder.hpp"

namespace waggle::graphql {
namespace {

template <class Rule>
concept meaningful = requires(tree_builder& b, const lexeme& t) { b.on(tag<Rule>{}, t); };

template <class Rule>
struct action : tao::pegtl::nothing<Rule> {};
template <meaningful Rule>
struct action<Rule> {
  template <class Input>
  static void apply(const Input& in, const char* begin, tree_builder& b) {
    b.on(tag<Rule>{}, lexeme{in.string_view(), static_cast<offset>(in.begin() - begin)});
  }
};

/// What stands at a place where something else should.
std::string unexpected(std::string_view text, std::size_t at) {
  if (at >= text.size()) return "Syntax error: unexpected end of the document";
  const auto is_name = [](char c) { return c == '_' || (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z'); };
  const auto rest = text.substr(at, 40);
  const auto length = static_cast<std::size_t>(std::ranges::find_if_not(rest, is_name) - rest.begin());
  if (length == 0 && (rest[0] <= ' ' || rest[0] == 0x7f)) return "Syntax error: unexpected character";
  return "Syntax error: unexpected '" + std::string(rest.substr(0, std::max<std::size_t>(length, 1))) + "'";
}

}  // namespace

boost::system::result<document, fault> parse(std::string_view text) {
  tree_builder builder;
  tao::pegtl::memory_input<tao::pegtl::tracking_mode::lazy> in(text.data(), text.data() + text.size(), "");
  try {
    tao::pegtl::parse<grammar::whole, action>(in, text.data(), builder);
  } catch (const fault& refused) {
    return refused;
  } catch (const tao::pegtl::parse_error& error) {
    const auto at = error.positions().front().byte;
    return fault{unexpected(text, at), static_cast<offset>(at), true};
  }
  return builder.take();
}

place place_of(std::string_view text, offset at) {
  const auto before = text.substr(0, at);
  const auto line = before.rfind('\n');
  return {1 + static_cast<std::size_t>(std::ranges::count(before, '\n')), line == before.npos ? at + 1 : at - line};
}

}  // namespace waggle::graphql
