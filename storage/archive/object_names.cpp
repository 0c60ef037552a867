#include "storage/archive/object_names.hpp"

#include <fmt/format.h>

#include <array>
#include <charconv>

#include "storage/apply/annex.hpp"

namespace waggle {
namespace {
constexpr std::string_view control_name = "control";

/// Decimal numbers with one character between them.
template <std::size_t N>
std::optional<std::array<std::uint64_t, N>> numbers_in(std::string_view text) {
  std::array<std::uint64_t, N> numbers{};
  for (auto& number : numbers) {
    const auto digits = text.substr(0, text.find_first_of("-/"));
    if (std::from_chars(std::to_address(digits.begin()), std::to_address(digits.end()), number).ec != std::errc())
      return std::nullopt;
    text.remove_prefix(std::min(text.size(), digits.size() + 1));
  }
  return numbers;
}

/// Only a name that is written so belongs to the archive: the collector leaves all others alone.
template <class Name>
std::optional<Name> if_written_as(const Name& name, std::string_view text) {
  return name.text() == text ? std::optional(name) : std::nullopt;
}
}  // namespace

std::string stream_name::text() const {
  if (stream.is_control) return std::string(control_name);
  return fmt::format("{}{}.{}", is_annex(stream.owner) ? annex_stream_prefix : "", to_string(stream.owner), generation);
}

std::optional<stream_name> stream_name::parse(std::string_view text) {
  if (text == control_name) return stream_name{control_stream};
  const auto rest = text.substr(text.starts_with(annex_stream_prefix) ? annex_stream_prefix.size() : 0);
  const auto dot = rest.find('.');
  const auto generation = numbers_in<1>(rest.substr(dot + 1));
  tenant_id owner;
  if (!generation || !parse_uuid(rest.substr(0, dot), owner.bytes)) return std::nullopt;
  return if_written_as(stream_name{{owner}, generation->front()}, text);
}

std::string chunk_name::text() const {
  return fmt::format("{}{}-{}-{}-{}-{}-{:d}", stream.checkpoints_prefix(), state.timeline, state.sequence, state.parent,
                     state.time_ms, number, is_last);
}

std::optional<chunk_name> chunk_name::parse(std::string_view text) {
  if (!text.starts_with(checkpoints_folder)) return std::nullopt;
  const auto rest = text.substr(checkpoints_folder.size());
  const auto slash = rest.find('/');
  const auto stream = stream_name::parse(rest.substr(0, slash));
  const auto numbers = numbers_in<6>(rest.substr(slash + 1));
  if (!stream || !numbers) return std::nullopt;
  const auto [timeline, sequence, parent, time_ms, number, is_last] = *numbers;
  const archived_state state{timeline, sequence, parent, static_cast<std::int64_t>(time_ms)};
  return if_written_as(chunk_name{*stream, state, number, is_last != 0}, text);
}

std::string batch_name::prefix(std::uint64_t timeline) { return fmt::format("{}{}/", batches_folder, timeline); }

std::string batch_name::prefix(std::uint64_t timeline, group_id group) {
  return fmt::format("{}{}/", prefix(timeline), group.value);
}

std::string batch_name::text() const {
  return fmt::format("{}{:020}-{}-{}-{}", prefix(timeline, group), ~sequence, time_ms, oldest, header_bytes);
}

std::optional<batch_name> batch_name::parse(std::string_view text) {
  const auto numbers = numbers_in<6>(text.substr(std::min(text.size(), batches_folder.size())));
  if (!numbers) return std::nullopt;
  const auto [timeline, group, inverted, time_ms, oldest, header_bytes] = *numbers;
  return if_written_as(batch_name{timeline, group_id(static_cast<std::uint32_t>(group)), ~inverted,
                                  static_cast<std::int64_t>(time_ms), oldest, header_bytes},
                       text);
}

std::string audit_piece_name::text() const { return fmt::format("{}{}/{}/{:020}", audit_folder, day, log, offset); }

std::optional<audit_piece_name> audit_piece_name::parse(std::string_view text) {
  constexpr std::size_t day_bytes = 10, log_bytes = 16, offset_at = day_bytes + log_bytes + 2;
  const auto rest = text.substr(std::min(text.size(), audit_folder.size()));
  const auto offset = numbers_in<1>(rest.substr(std::min(rest.size(), offset_at)));
  if (!offset) return std::nullopt;
  const audit_piece_name name{std::string(rest.substr(0, day_bytes)),
                              std::string(rest.substr(day_bytes + 1, log_bytes)), offset->front()};
  if ((name.day + name.log).find_first_not_of("0123456789abcdef-") != std::string::npos) return std::nullopt;
  return if_written_as(name, text);
}

std::string owner_object_name(std::uint64_t epoch) { return fmt::format("{}{:020}", owners_folder, ~epoch); }

std::optional<std::uint64_t> epoch_of_owner_object(std::string_view name) {
  const auto inverted = numbers_in<1>(name.substr(std::min(name.size(), owners_folder.size())));
  if (!inverted || owner_object_name(~inverted->front()) != name) return std::nullopt;
  return ~inverted->front();
}

}  // namespace waggle
