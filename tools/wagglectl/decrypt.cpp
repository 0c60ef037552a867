#include "tools/wagglectl/decrypt.hpp"

#include <filesystem>
#include <fstream>
#include <ostream>

#include "storage/seal/portable_file.hpp"
#include "storage/seal/secret_file.hpp"
#include "tools/wagglectl/unlock.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t decrypt_chunk_bytes = 1U << 20;

class decrypting_buffer final : public std::streambuf {
 public:
  decrypting_buffer(const std::string& file, const position_cipher& cipher)
      : in_(file, std::ios::binary), cipher_(cipher) {}

 private:
  int_type underflow() override {
    in_.clear();
    in_.seekg(static_cast<std::streamoff>(stored_file::head_bytes + next_));
    in_.read(chunk_.data(), static_cast<std::streamsize>(chunk_.size()));
    const auto count = static_cast<std::size_t>(in_.gcount());
    // The reading stream catches this and sets its badbit, so that an error is not taken for the end of the file.
    if ((in_.fail() && !in_.eof()) || !cipher_.apply(next_, chunk_.data(), count))
      throw std::ios::failure("read error");
    next_ += count;
    setg(chunk_.data(), chunk_.data(), chunk_.data() + count);
    return count == 0 ? traits_type::eof() : traits_type::to_int_type(chunk_.front());
  }

  pos_type seekpos(pos_type position, std::ios::openmode) override {
    next_ = static_cast<std::uint64_t>(std::streamoff(position));
    setg(nullptr, nullptr, nullptr);
    return position;
  }

  std::ifstream in_;
  const position_cipher cipher_;
  std::string chunk_ = std::string(decrypt_chunk_bytes, '\0');
  std::uint64_t next_ = 0;
};

/// Empty unless it is a regular file: reading would consume a pipe.
std::string header_of_file(const std::string& file) {
  std::error_code missing;
  if (!std::filesystem::is_regular_file(file, missing)) return {};
  std::string header(stored_file::head_bytes, '\0');
  std::ifstream in(file, std::ios::binary);
  in.read(header.data(), static_cast<std::streamsize>(header.size()));
  header.resize(static_cast<std::size_t>(in.gcount()));
  return header;
}

command_failure not_decrypted(const failure& error) {
  return {exit_code::failed, printable(error.log_text.empty() ? error.message : error.log_text)};
}

outcome<exit_code> print_node_secret(command_context& context, const std::string& file) {
  const auto path = std::filesystem::absolute(file).lexically_normal();
  if (const auto open = unlock_stopped(path.parent_path().parent_path().string()); !open) return open.error();
  const auto text = secret_file::read(path);
  if (!text) return not_decrypted(text.error());
  context.io.out << *text << '\n';
  return exit_code::ok;
}
}  // namespace

outcome<std::unique_ptr<std::streambuf>> open_encrypted_backup(const std::string& file) {
  const auto header = header_of_file(file);
  if (!portable_file::is_encrypted(header)) return std::unique_ptr<std::streambuf>();
  const auto node = config_of_node(".", config_use::master_key);
  if (!node) return node.error();
  if (node->text("tenancy.encryption.key_file").empty() && node->text("tenancy.encryption.key_command").empty())
    return command_failure(
        exit_code::usage, "'" + printable(file) + "' is encrypted",
        "Configure the master key as for the node: WAGGLE_TENANCY__ENCRYPTION__KEY_FILE, or config.yml");
  const auto master = master_key_source(*node)();
  if (!master) return not_decrypted(master.error());
  backup_keys keys(*master);
  keys.follow_links_near(file);
  const auto cipher = portable_file::open(keys, header);
  if (!cipher) return not_decrypted(cipher.error());
  return std::unique_ptr<std::streambuf>(std::make_unique<decrypting_buffer>(file, *cipher));
}

outcome<exit_code> run_decrypt(command_context& context, const std::string& file) {
  const auto header = header_of_file(file);
  if (header.empty()) return command_failure(exit_code::usage, "'" + printable(file) + "' can't be read, or is empty");
  if (secret_file::is_encrypted(header)) return print_node_secret(context, file);
  const auto plaintext = open_encrypted_backup(file);
  if (!plaintext) return plaintext.error();
  if (!*plaintext)
    return command_failure(
        exit_code::usage,
        "'" + printable(file) +
            "' is neither an encrypted secret nor an encrypted file from a cluster backup or a bucket");
  std::istream in(plaintext->get());
  std::string chunk(decrypt_chunk_bytes, '\0');
  while (in && context.io.out) {
    in.read(chunk.data(), static_cast<std::streamsize>(chunk.size()));
    context.io.out.write(chunk.data(), in.gcount());
  }
  if (in.bad()) return command_failure(exit_code::failed, "'" + printable(file) + "' can't be read to its end");
  if (!context.io.out.flush()) return command_failure(exit_code::failed, "The output can't be written");
  return exit_code::ok;
}

}  // namespace waggle::ctl
