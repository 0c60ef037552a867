#include "storage/segment/sealed_writer.hpp"

#include <unistd.h>

#include <algorithm>
#include <cerrno>

namespace waggle {

int write_all(int fd, std::string_view bytes, std::uint64_t offset) {
  while (!bytes.empty()) {
    const auto n = ::pwrite(fd, bytes.data(), bytes.size(), static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return n < 0 ? errno : ENOSPC;
    bytes.remove_prefix(static_cast<std::size_t>(n));
    offset += static_cast<std::uint64_t>(n);
  }
  return 0;
}

int read_all(int fd, char* to, std::size_t size, std::uint64_t offset) {
  while (size > 0) {
    const auto n = ::pread(fd, to, size, static_cast<off_t>(offset));
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return n < 0 ? errno : EIO;
    to += n;
    size -= static_cast<std::size_t>(n);
    offset += static_cast<std::uint64_t>(n);
  }
  return 0;
}

sealed_writer::sealed_writer(int fd, const secret_key& key, const sealed_file::layout& as)
    : fd_(fd), as_(as), head_(sealed_file::new_head(as)), cipher_(key.derive(head_)) {}

std::uint64_t sealed_writer::position_of(std::uint64_t piece) const {
  return as_.head_bytes + piece * (as_.piece_bytes + piece_cipher::tag_size);
}

int sealed_writer::write_pieces(std::uint64_t first, std::string_view text, bool last) const {
  const auto pieces = last ? 1 : text.size() / as_.piece_bytes;
  std::string sealed(text.size() + pieces * piece_cipher::tag_size, '\0');
  for (std::uint64_t i = 0; i < pieces; ++i)
    if (!cipher_.seal(first + i, last, text.substr(i * as_.piece_bytes, as_.piece_bytes),
                      &sealed[position_of(i) - as_.head_bytes]))
      return EIO;
  return write_all(fd_, sealed, position_of(first));
}

int sealed_writer::append(std::string_view bytes) {
  tail_.append(bytes);
  // The last piece is encrypted as such, so a full one waits for the next byte.
  const auto end = tail_piece_ + (tail_.empty() ? 0 : (tail_.size() - 1) / as_.piece_bytes);
  const auto text_of = [this](std::uint64_t first, std::uint64_t before) {
    return std::string_view(tail_).substr((first - tail_piece_) * as_.piece_bytes, (before - first) * as_.piece_bytes);
  };
  for (auto piece = tail_piece_; piece < end;) {
    const auto held = held_.lower_bound(piece);
    const auto run_end = held == held_.end() ? end : std::min(end, held->first);
    if (const int error = write_pieces(piece, text_of(piece, run_end), false)) return error;
    if (run_end < end) held->second = text_of(run_end, run_end + 1);
    piece = run_end + 1;
  }
  tail_.erase(0, (end - tail_piece_) * as_.piece_bytes);
  tail_piece_ = end;
  return 0;
}

void sealed_writer::hold(std::uint64_t offset, std::size_t size) {
  for (auto piece = offset / as_.piece_bytes; piece * as_.piece_bytes < offset + size; ++piece)
    held_.try_emplace(piece);
}

int sealed_writer::overwrite(std::uint64_t offset, std::string_view bytes) {
  while (!bytes.empty()) {
    const auto piece = std::min(offset / as_.piece_bytes, tail_piece_);
    if (piece < tail_piece_ && !held_.contains(piece)) return EINVAL;
    auto& text = piece < tail_piece_ ? held_[piece] : tail_;
    const auto within = offset - piece * as_.piece_bytes;
    if (within >= text.size()) return EINVAL;
    const auto copied = bytes.copy(&text[within], text.size() - within);
    offset += copied;
    bytes.remove_prefix(copied);
  }
  return 0;
}

int sealed_writer::read_pieces(std::uint64_t first, std::uint64_t end, std::string& text) const {
  std::string sealed(position_of(end) - position_of(first), '\0');
  if (const int error = read_all(fd_, sealed.data(), sealed.size(), position_of(first))) return error;
  text.resize((end - first) * as_.piece_bytes);
  const auto sealed_piece = as_.piece_bytes + piece_cipher::tag_size;
  for (std::uint64_t i = 0; i < end - first; ++i)
    if (!cipher_.open(first + i, false, std::string_view(sealed).substr(i * sealed_piece, sealed_piece),
                      &text[i * as_.piece_bytes]))
      return EIO;
  return 0;
}

int sealed_writer::read(std::uint64_t offset, std::span<char> to) const {
  constexpr std::size_t step_bytes = std::size_t{256} << 10;
  std::string decrypted;
  while (!to.empty()) {
    const auto piece = std::min(offset / as_.piece_bytes, tail_piece_);
    const auto held = held_.lower_bound(piece);
    const auto in_memory = held == held_.end() ? tail_piece_ : std::min(tail_piece_, held->first);
    const std::string* text = piece == tail_piece_ ? &tail_ : piece == in_memory ? &held->second : &decrypted;
    if (text == &decrypted) {
      const auto end = sealed_file::pieces_of(offset + std::min(to.size(), step_bytes), as_);
      if (const int error = read_pieces(piece, std::min(end, in_memory), decrypted)) return error;
    }
    const auto within = offset - piece * as_.piece_bytes;
    if (within >= text->size()) return EIO;
    const auto copied = text->copy(to.data(), to.size(), within);
    offset += copied;
    to = to.subspan(copied);
  }
  return 0;
}

int sealed_writer::finish() {
  for (const auto& [piece, text] : held_)
    if (const int error = piece < tail_piece_ ? write_pieces(piece, text, false) : 0) return error;
  if (const int error = write_pieces(tail_piece_, tail_, true)) return error;
  return write_all(fd_, head_, 0);
}

}  // namespace waggle
