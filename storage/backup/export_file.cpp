#include "storage/backup/export_file.hpp"

namespace waggle {
namespace {
constexpr std::size_t export_piece_bytes = 256u << 10;
constexpr std::size_t checked_at_once_bytes = 16u << 20;
}  // namespace

result<std::unique_ptr<export_file>> export_file::create(const std::filesystem::path& directory, std::string name, int level) {
  auto path = directory / name;
  auto out = packed_output::create(path, level);
  if (!out) return out.error();
  return std::unique_ptr<export_file>(new export_file(std::move(path), std::move(name), std::move(*out)));
}

result<void> export_file::flush() {
  if (text.size() < export_piece_bytes) return {};
  auto written = out_->write(text);
  text.clear();
  return written;
}

result<void> export_file::finish() {
  if (!text.empty())
    if (auto written = out_->write(text); !written) return written;
  text = {};
  auto facts = out_->finish();
  if (!facts) return facts.error();
  facts_ = std::move(*facts);
  out_.reset();
  return {};
}

result<bool> export_file::check_more() {
  if (whole_) return false;
  if (!again_) {
    auto opened = file_input::open(path_);
    if (!opened) return opened.error();
    again_.emplace(std::move(*opened));
  }
  for (const auto upto = read_bytes_ + checked_at_once_bytes; read_bytes_ < upto;) {
    const auto piece = again_->read(read_bytes_, export_piece_bytes);
    if (!piece) return piece.error();
    read_.add(*piece);
    read_bytes_ += piece->size();
    if (piece->size() == export_piece_bytes) continue;
    again_.reset();
    whole_ = read_bytes_ == facts_.bytes && read_.take_hex() == facts_.sha256;
    if (whole_) return false;
    return failure(ec::io_error, "The export's file failed its checksum right after it was written; check the disk of tenancy.export_dir");
  }
  return true;
}

}  // namespace waggle
