#include "storage/audit/audit_intent.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <fstream>
#include <utility>

#include "base/codec.hpp"
#include "storage/audit/audit_verify.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t intent_version = 1;
constexpr std::uint8_t intent_has_tenant = 1, intent_on_behalf = 2;
constexpr std::array intent_texts{&audit_request::function,
                                  &audit_request::permission_class,
                                  &audit_request::action,
                                  &audit_request::protocol,
                                  &audit_request::route,
                                  &audit_request::method,
                                  &audit_request::actor_kind,
                                  &audit_request::actor_id,
                                  &audit_request::actor_key_prefix,
                                  &audit_request::target,
                                  &audit_request::client_ip,
                                  &audit_request::user_agent,
                                  &audit_request::correlation_id};

audit_intent read_intent(byte_reader& in) {
  audit_intent intent;
  if (in.fixed<std::uint8_t>() != intent_version) in.fail();
  intent.record.intent = in.varint();
  intent.file = in.text();
  intent.offset = in.varint();
  intent.record.unix_ms = in.fixed<std::int64_t>();
  intent.record.event = in.text();
  auto& request = intent.record.request.emplace();
  const auto flags = in.fixed<std::uint8_t>();
  if (flags > (intent_has_tenant | intent_on_behalf)) in.fail();
  if ((flags & intent_has_tenant) != 0)
    for (auto& byte : request.tenant.emplace().bytes) byte = in.fixed<std::uint8_t>();
  request.on_behalf = (flags & intent_on_behalf) != 0;
  for (const auto text : intent_texts) request.*text = in.text();
  request.result = "unknown";
  return intent;
}

bool sync_audit_file(const std::filesystem::path& file) {
  const int fd = ::open(file.c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return false;
  const bool synced = ::fdatasync(fd) == 0;
  ::close(fd);
  return synced;
}
}  // namespace

void encode_audit_intent(std::string& out, const audit_intent& intent) {
  const auto& request = *intent.record.request;
  byte_writer w(out);
  w.fixed(intent_version);
  w.varint(intent.record.intent);
  w.text(intent.file);
  w.varint(intent.offset);
  w.fixed(intent.record.unix_ms);
  w.text(intent.record.event);
  w.fixed(
      static_cast<std::uint8_t>((request.tenant ? intent_has_tenant : 0) | (request.on_behalf ? intent_on_behalf : 0)));
  if (request.tenant)
    w.raw({reinterpret_cast<const char*>(request.tenant->bytes.data()), request.tenant->bytes.size()});
  for (const auto text : intent_texts) w.text(request.*text);
}

result<std::vector<audit_intent>> decode_audit_intents(std::string_view bytes) {
  std::vector<audit_intent> intents;
  byte_reader in(bytes);
  while (in.ok() && in.left() > 0) intents.push_back(read_intent(in));
  if (!in.ok()) return failure(ec::corrupt_data, "An audit intent in the store is malformed or of a later release");
  return intents;
}

result<std::unordered_set<std::uint64_t>> find_recorded_intents(const std::filesystem::path& directory,
                                                                std::span<const audit_intent> intents) {
  std::unordered_set<std::uint64_t> recorded;
  if (intents.empty()) return recorded;
  const auto& earliest = *std::min_element(intents.begin(), intents.end(), [](const auto& a, const auto& b) {
    return std::pair(a.file, a.offset) < std::pair(b.file, b.offset);
  });
  const auto files = list_audit_files(directory);
  if (!files) return files.error();
  json_parser parser;
  for (const auto& file : *files) {
    const auto name = file.filename().string();
    if (name < earliest.file) continue;
    std::ifstream in(file, std::ios::binary);
    if (name == earliest.file) in.seekg(static_cast<std::streamoff>(earliest.offset));
    for (std::string line; std::getline(in, line);) {
      const auto record = parser.parse(line);
      std::uint64_t number = 0;
      if (record && record->is_object() && (*record)["intent"].is_integer() && (*record)["intent"].get_uint64(number))
        recorded.insert(number);
    }
    // A killed process can leave lines that are only in the page cache, and their intents are about to be deleted.
    if (!in.eof() || !sync_audit_file(file)) {
      failure unreadable(ec::io_error);
      unreadable.log_text = "audit log " + file.string() + ": can't be read and synced";
      return unreadable;
    }
  }
  return recorded;
}

}  // namespace waggle
