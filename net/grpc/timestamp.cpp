#include "net/grpc/timestamp.hpp"

#include <ctime>

#include "base/text_out.hpp"

namespace waggle::grpc {
namespace {
constexpr std::int64_t nanos_per_second = 1'000'000'000;
}

std::optional<std::string> to_rfc3339(timestamp at) {
  constexpr std::int64_t first_second = -62'135'596'800, last_second = 253'402'300'799;
  if (at.seconds < first_second || at.seconds > last_second || at.nanos < 0 || at.nanos >= nanos_per_second)
    return std::nullopt;
  auto text = format_rfc3339(at.seconds * 1000);
  text.resize(text.find('.') + 1);
  return text + std::to_string(nanos_per_second + at.nanos).substr(1) + 'Z';
}

std::optional<timestamp> from_rfc3339(std::string_view text) {
  const std::string terminated(text);
  std::tm parts{};
  const char* rest = ::strptime(terminated.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr) return std::nullopt;
  timestamp at{::timegm(&parts), 0};
  if (*rest == '.') {
    ++rest;
    for (auto unit = nanos_per_second / 10; *rest >= '0' && *rest <= '9'; unit /= 10, ++rest)
      at.nanos += (*rest - '0') * unit;
  }
  if (const std::string_view zone = rest; !zone.empty() && zone != "Z") return std::nullopt;
  return at;
}

}  // namespace waggle::grpc
