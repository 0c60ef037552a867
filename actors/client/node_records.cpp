#include "actors/client/node_records.hpp"

#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

boost::asio::awaitable<result<void>> node_records::write(std::vector<operation> changes, bool grows) {
  const tenant_id nobody;
  const request_id once;
  const auto done = co_await book_.enter(nobody, std::move(changes), once, grows);
  if (!done) co_return done.error();
  if (spread_) co_await spread_(done->index.value);
  co_return result<void>();
}

result<std::vector<record_change>> node_records::read(const kv_store& kv, std::string_view space, std::string_view key_prefix) {
  std::vector<record_change> list;
  result<void> bad;
  auto [begin, end] = tenant_keyspace::node_record_range(space);
  if (!key_prefix.empty()) end = begin.append(key_prefix) + '\xff';
  const auto scanned = kv.scan(kv_family::meta, begin, end, [&](std::string_view key, std::string_view bytes) {
    auto record = decode_node_record(bytes);
    if (!record) {
      bad = record.error();
      return false;
    }
    list.push_back({std::string(space), std::string(tenant_keyspace::rest(key).substr(space.size() + 1)),
                    std::move(record->value), record->version});
    return true;
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  return list;
}

result<bool> node_records::has(std::string_view space, std::string_view key) const {
  bool found = false;
  const auto one = tenant_keyspace::node_record_range(space).first.append(key);
  const auto scanned = kv_.scan(kv_family::meta, one, one + '\0', [&found](std::string_view, std::string_view) {
    found = true;
    return false;
  });
  return scanned ? result<bool>(found) : scanned.error();
}

result<std::set<std::string>> node_records::spaces(std::string_view begin) const {
  std::set<std::string> found;
  const auto [first, last] = tenant_keyspace::node_records_range(begin);
  const auto scanned = kv_.scan(kv_family::meta, first, last, [&found](std::string_view key, std::string_view) {
    const auto rest = tenant_keyspace::rest(key);
    found.emplace(rest.substr(0, rest.find('\0')));
    return true;
  });
  if (!scanned) return scanned.error();
  return found;
}

}  // namespace waggle
