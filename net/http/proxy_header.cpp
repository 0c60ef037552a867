#include "net/http/proxy_header.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <cstring>

namespace waggle {
namespace {

constexpr std::string_view proxy_v1_signature = "PROXY ";
constexpr std::string_view proxy_v2_signature{"\r\n\r\n\0\r\nQUIT\n", 12};

bool is_tcp_port(std::string_view text) {
  std::uint16_t port = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), port);
  return error == std::errc{} && end == text.end();
}

/// "PROXY TCP4 192.0.2.1 192.0.2.2 50000 7687\r\n"
std::optional<proxy_header> parse_proxy_v1(std::string_view line) {
  constexpr std::size_t line_bytes_max = 107;
  if (!line.ends_with("\r\n")) {
    const std::size_t missing = line.ends_with('\r') ? 1 : 2;
    if (line.size() + missing > line_bytes_max || line.find('\n') != std::string_view::npos) return std::nullopt;
    return proxy_header{missing};
  }
  line.remove_suffix(2);
  line.remove_prefix(proxy_v1_signature.size());
  std::array<std::string_view, 4> words;
  for (auto& word : words) {
    word = line.substr(0, line.find(' '));
    line.remove_prefix(std::min(word.size() + 1, line.size()));
  }
  const auto [family, source, destination, source_port] = words;
  if (family == "UNKNOWN") return proxy_header{};
  for (const auto address : {source, destination})
    if (!ip_address::parse(address) || family != (address.find(':') == std::string_view::npos ? "TCP4" : "TCP6"))
      return std::nullopt;
  if (!is_tcp_port(source_port) || !is_tcp_port(line)) return std::nullopt;
  return proxy_header{0, ip_address::parse(source)};
}

/// Signature, command, family and length; then two addresses, two ports, and extensions, which are skipped.
std::optional<proxy_header> parse_proxy_v2(std::string_view bytes) {
  constexpr std::size_t fixed_bytes = 16, ports_bytes = 4;
  constexpr std::size_t local = 0x20, proxied = 0x21;
  constexpr std::size_t unspecified = 0x00, tcp4 = 0x11, tcp6 = 0x21, unix_stream = 0x31;
  if (bytes.size() < fixed_bytes) return proxy_header{fixed_bytes - bytes.size()};
  const auto byte_at = [bytes](std::size_t i) -> std::size_t { return static_cast<std::uint8_t>(bytes[i]); };
  const auto command = byte_at(12), family = byte_at(13), length = byte_at(14) << 8 | byte_at(15);
  if (!bytes.starts_with(proxy_v2_signature) || (command != local && command != proxied)) return std::nullopt;
  bytes.remove_prefix(fixed_bytes);
  if (bytes.size() < length) return proxy_header{length - bytes.size()};
  if (command == local || family == unspecified || family == unix_stream) return proxy_header{};
  const std::size_t address_bytes = family == tcp4 ? 4 : 16;
  if ((family != tcp4 && family != tcp6) || length < 2 * address_bytes + ports_bytes) return std::nullopt;
  ip_address::byte_array source{};
  std::memcpy(source.data(), bytes.data(), address_bytes);
  return proxy_header{
      0, family == tcp4 ? ip_address::from_v4({source[0], source[1], source[2], source[3]}) : ip_address(source)};
}

}  // namespace

std::optional<proxy_header> parse_proxy_header(std::string_view bytes) {
  constexpr auto telling_bytes = proxy_v1_signature.size();
  if (bytes.size() < telling_bytes) return proxy_header{telling_bytes - bytes.size()};
  if (bytes.starts_with(proxy_v1_signature)) return parse_proxy_v1(bytes);
  if (bytes.starts_with(proxy_v2_signature.substr(0, telling_bytes))) return parse_proxy_v2(bytes);
  return std::nullopt;
}

}  // namespace waggle
