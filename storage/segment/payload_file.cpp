#include "storage/segment/payload_file.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "base/time_slice.hpp"
#include "storage/segment/segment.hpp"
#include "storage/segment/segment_reads.hpp"

namespace waggle {
namespace {

constexpr std::string_view payload_file_magic = "WGLPAY\r\n";
constexpr std::uint32_t payload_file_version = 1;
constexpr std::size_t payload_entry_bytes = 24, payload_footer_bytes = 36;

struct payload_footer {
  std::uint32_t identity = 0;
  std::uint64_t rows = 0;
  seq_no last;
};

failure corrupt_payload_file(std::string_view why) { return corrupt_segment("payload file", why); }

result<payload_footer> read_payload_footer(const file_reader& file) {
  if (file.size() < segment_payload_padding + payload_footer_bytes) return corrupt_payload_file("is too short");
  const auto bytes = file.read(file.size() - payload_footer_bytes, payload_footer_bytes);
  if (!bytes) return bytes.error();
  byte_reader in(*bytes);
  if (in.raw(payload_file_magic.size()) != payload_file_magic || in.fixed<std::uint32_t>() != payload_file_version)
    return corrupt_payload_file("has an unknown format");
  return payload_footer{in.fixed<std::uint32_t>(), in.fixed<std::uint64_t>(), seq_no(in.fixed<std::uint64_t>())};
}

struct payload_table {
  std::uint32_t identity = 0;
  std::uint64_t file_bytes = 0;
  std::vector<updated_row> rows;
};

result<payload_table> read_payload_table(const std::string& path) {
  const auto file = file_reader::open(path);
  const auto footer = file ? read_payload_footer(*file) : file.error();
  if (!footer) return footer.error();
  const auto room = file->size() - segment_payload_padding - payload_footer_bytes;
  if (footer->rows > room / payload_entry_bytes) return corrupt_payload_file("is too short");
  const auto table_bytes = footer->rows * payload_entry_bytes, size = table_bytes + payload_footer_bytes;
  const auto bytes = file->read(file->size() - size, size);
  if (!bytes) return bytes.error();
  const auto covered = std::string_view(*bytes).substr(0, size - sizeof(std::uint32_t));
  if (crc32c(covered) != byte_reader(std::string_view(*bytes).substr(covered.size())).fixed<std::uint32_t>())
    return corrupt_payload_file("has a damaged table");

  payload_table table{footer->identity, file->size(), std::vector<updated_row>(footer->rows)};
  byte_reader in(covered);
  std::uint64_t offset = 0;
  seq_no before;
  for (auto& one : table.rows) {
    one = {seq_no(in.fixed<std::uint64_t>()), seq_no(in.fixed<std::uint64_t>()), offset, in.fixed<std::uint32_t>(),
           in.fixed<std::uint32_t>()};
    if (one.version <= std::exchange(before, one.version)) return corrupt_payload_file("has versions out of order");
    offset += one.size;
  }
  if (offset != room - table_bytes) return corrupt_payload_file("has another size than its table says");
  return table;
}

}  // namespace

std::string payload_file_of(const std::string& segment_file) {
  return std::filesystem::path(segment_file).replace_extension(".payloads").string();
}

std::vector<updated_row> read_updated_rows(const std::string& segment_path) {
  auto table = read_payload_table(payload_file_of(segment_path));
  return table ? std::move(table->rows) : std::vector<updated_row>();
}

seq_no last_updated_version(const std::string& segment_path) {
  const auto file = file_reader::open(payload_file_of(segment_path));
  const auto footer = file ? read_payload_footer(*file) : file.error();
  return footer ? footer->last : seq_no();
}

payload_file_writer::payload_file_writer(const segment& of)
    : file_(payload_file_of(of.mapping().path())), identity_(of.identity()) {}

void payload_file_writer::add(seq_no version, seq_no former, std::string_view payload) {
  file_.append(payload);
  byte_writer out(table_);
  out.fixed(version.value);
  out.fixed(former.value);
  out.fixed(static_cast<std::uint32_t>(payload.size()));
  out.fixed(crc32c(payload));
  last_ = version;
}

result<void> payload_file_writer::commit() {
  const std::uint64_t rows = table_.size() / payload_entry_bytes;
  byte_writer out(table_);
  out.raw(payload_file_magic);
  out.fixed(payload_file_version);
  out.fixed(identity_);
  out.fixed(rows);
  out.fixed(last_.value);
  out.fixed(crc32c(table_));
  file_.append(std::string(segment_payload_padding, '\0'));
  file_.append(table_);
  return file_.commit();
}

result<std::shared_ptr<const payload_file>> payload_file::open(const segment& of, const shard_key& shard,
                                                               function_ref<bool(seq_no)> wanted) {
  const auto path = payload_file_of(of.mapping().path());
  auto table = read_payload_table(path);
  if (!table) return table.error();
  if (table->identity != of.identity()) return corrupt_payload_file("belongs to another segment");
  auto mapping = mapped_file::open(path);
  if (!mapping) return mapping.error();
  if (mapping->bytes().size() != table->file_bytes) return corrupt_payload_file("has changed");
  const std::shared_ptr<payload_file> opened(new payload_file(std::move(*mapping)));
  auto& rows = opened->rows_ = std::move(table->rows);
  if (auto sound = opened->verify([](std::uint64_t) { return true; }); !sound) return sound.error();
  opened->places_.resize(of.rows());
  for (auto& one : rows) {
    const auto row = of.find(one.former);
    if (!row || std::exchange(opened->places_[*row], 1) != 0) return corrupt_payload_file("names a wrong row");
    one.row = static_cast<std::uint32_t>(*row);
  }

  std::erase_if(rows, [&wanted](const updated_row& one) { return !wanted(one.version); });
  std::ranges::fill(opened->places_, 0);
  for (std::uint32_t i = 0; i < rows.size(); ++i) opened->places_[rows[i].row] = i + 1;
  opened->mapping_.guard().set_tag(segment_reads::tag_of(shard.owner, shard.collection));
  return std::shared_ptr<const payload_file>(opened);
}

std::span<const updated_row> payload_file::rows_in(seq_range versions) const {
  return {std::ranges::lower_bound(rows_, versions.first, {}, &updated_row::version),
          std::ranges::upper_bound(rows_, versions.last, {}, &updated_row::version)};
}

const updated_row* payload_file::find(seq_no version) const {
  const auto at = std::ranges::lower_bound(rows_, version, {}, &updated_row::version);
  return at != rows_.end() && at->version == version ? &*at : nullptr;
}

void payload_file::lay_over(std::size_t row, row_fields& fields) const {
  const auto* update = at(row);
  if (update == nullptr) return;
  fields.seq = update->version;
  fields.payload = payload(*update);
  if (crc32c(fields.payload) != update->checksum) mapping_.guard().mark_damaged();
}

result<void> payload_file::verify(const read_pacer& pace) const {
  constexpr std::uint64_t bytes_at_once = 1U << 20;
  std::uint64_t read = 0;
  for (const auto& one : rows_) {
    if (crc32c(payload(one)) != one.checksum) {
      mapping_.guard().mark_damaged();
      break;
    }
    read += one.size + payload_entry_bytes;
    if (read < bytes_at_once) continue;
    end_slice_if_over();
    if (!pace(std::exchange(read, 0))) return failure(ec::shutting_down);
  }
  return mapping_.check();
}

std::uint64_t payload_file::heap_bytes() const {
  return rows_.capacity() * sizeof(updated_row) + places_.size() * sizeof(std::uint32_t) +
         (mapping_.shows_file() ? 0 : mapping_.bytes().size());
}

}  // namespace waggle
