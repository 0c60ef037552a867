#include "storage/shard/updated_run.hpp"

#include <utility>

#include "storage/payload/stored_column.hpp"

namespace waggle {

updated_run::updated_run(std::shared_ptr<const segment> of, std::shared_ptr<const payload_file> updates)
    : sealed_run(std::move(of)),
      updates_(std::move(updates)),
      values_(
          static_cast<std::uint32_t>(file()->rows()), [this](std::uint32_t number) { return indexed_payload(number); },
          column_bytes_allowed(file()->payload_bytes() + updates_->mapping().bytes().size(), file()->rows()),
          [this](std::uint32_t number) { return file()->keys(number).id; }) {
  for (auto& space : spaces_) space = std::make_unique<updated_run>(space->shared_file(), updates_);
}

row_fields updated_run::partial_row(std::size_t number, row_parts parts) const {
  const auto* update = update_of(number);
  if (update == nullptr) return file()->partial_row(number, parts);
  auto fields = file()->partial_row(number, parts == row_parts::all ? parts : row_parts::keys);
  fields.seq = update->version;
  fields.payload = updates_->payload(*update);
  return fields;
}

std::string_view updated_run::indexed_payload(std::uint32_t number) const {
  const auto* update = update_of(number);
  return update != nullptr ? updates_->payload(*update) : file()->indexed_payload(number);
}

std::optional<std::size_t> updated_run::find(seq_no seq, std::size_t /*count*/) const {
  if (const auto* update = updates_->find(seq)) return file()->find(update->former);
  const auto number = file()->find(seq);
  return number && update_of(*number) == nullptr ? number : std::nullopt;
}

run_bytes updated_run::bytes() const {
  auto bytes = sealed_run::bytes();
  bytes.index += updates_->heap_bytes() + values_.bytes();
  for (const auto& space : spaces_) bytes.index += space->values().bytes();
  return bytes;
}

}  // namespace waggle
