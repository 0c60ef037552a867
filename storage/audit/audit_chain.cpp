#include "storage/audit/audit_chain.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "base/checksum.hpp"
#include "base/crypto.hpp"
#include "base/hex.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {

/// RFC 8785 §3.2.2.2: as the house writes texts, but \b and \f have names.
void append_canonical_string(std::string& out, std::string_view text) {
  const auto start = out.size();
  append_json_string(out, text);
  for (auto at = out.find('\\', start); at != out.npos; at = out.find('\\', at + 2)) {
    if (out.compare(at, 6, "\\u0008") == 0)
      out.replace(at, 6, "\\b");
    else if (out.compare(at, 6, "\\u000c") == 0)
      out.replace(at, 6, "\\f");
  }
}

/// Writes the pieces of a line into `room`, which it widens: every request has a line, and a line has sixty pieces.
class line_writer {
 public:
  explicit line_writer(std::string& room) : room_(room), at_(room.data()), end_(at_ + room.size()) {}

  std::string_view written() const { return {room_.data(), at_}; }
  [[gnu::always_inline]] line_writer& raw(std::string_view piece) {
    if (piece.size() > static_cast<std::size_t>(end_ - at_)) widen(piece.size());
    at_ += piece.copy(at_, piece.size());
    return *this;
  }
  /// What stands between the quotes.
  [[gnu::always_inline]] line_writer& text(std::string_view value) { return copies_plain(value) ? *this : escaped(value); }
  [[gnu::always_inline]] line_writer& visible(std::string_view value) {
    if (copies_plain(value)) return *this;
    std::string shown(value);
    std::ranges::replace_if(shown, [](unsigned char c) { return c < 0x20 || c > 0x7e; }, '?');
    return escaped(shown);
  }
  template <class N>
  line_writer& number(N value) {
    char digits[24];
    return raw({digits, std::to_chars(digits, digits + sizeof digits, value).ptr});
  }

 private:
  /// Writes it if it is visible ASCII that needs no escapes, as nearly all is.
  bool copies_plain(std::string_view value) {
    static constexpr auto is_plain = [] {
      std::array<bool, 256> all{};
      for (std::size_t c = 0x20; c <= 0x7e; ++c) all[c] = c != '"' && c != '\\';
      return all;
    }();
    bool plain = true;
    for (const unsigned char c : value) plain &= is_plain[c];
    if (plain) raw(value);
    return plain;
  }
  line_writer& escaped(std::string_view value) {
    std::string quoted;
    append_canonical_string(quoted, value);
    return raw(std::string_view(quoted).substr(1, quoted.size() - 2));
  }
  void widen(std::size_t needed) {
    const auto bytes = written().size();
    room_.resize(2 * (bytes + needed));
    at_ = room_.data() + bytes;
    end_ = room_.data() + room_.size();
  }
  std::string& room_;
  char *at_, *end_;
};

/// A busy node has dozens of records in a millisecond. Valid until the thread's next call.
std::string_view time_text(std::int64_t unix_ms) {
  thread_local std::pair<std::int64_t, std::string> last;
  if (last.first != unix_ms || last.second.empty()) last = {unix_ms, format_rfc3339(unix_ms)};
  return last.second;
}

std::string link_hash(std::string_view prev_hash, std::string_view record) {
  return sha256_hex(std::string(prev_hash).append(record));
}

/// The canonical form of any value made of objects, texts and integers; false for anything else. Without the member
/// `left_out` of the outermost object.
bool append_canonical(std::string& out, json_value value, std::string_view left_out) {
  std::uint64_t natural = 0;
  std::int64_t whole = 0;
  if (value.is_string()) return append_canonical_string(out, value.as_string()), true;
  if (value.is_integer() && value.get_uint64(natural)) return append_number(out, natural), true;
  if (value.is_integer() && value.get_int64(whole)) return append_number(out, whole), true;
  if (!value.is_object()) return false;
  std::vector<std::pair<std::string_view, json_value>> members;
  for (const auto& [name, member] : value.as_object())
    if (name != left_out) members.emplace_back(name, json_value(member));
  std::stable_sort(members.begin(), members.end(), [](const auto& a, const auto& b) { return a.first < b.first; });
  out += '{';
  for (const auto& [name, member] : members) {
    if (out.back() != '{') out += ',';
    append_canonical_string(out, name);
    out += ':';
    if (!append_canonical(out, member, {})) return false;
  }
  out += '}';
  return true;
}

std::string string_of(json_value value) { return value.is_string() ? std::string(value.as_string()) : std::string(); }

}  // namespace

/// Texts of static storage are the node's own words, and need no escapes. Members in ascending order. Those before `event` end with their comma,
/// those behind it begin with theirs.
void append_audit_line(std::string& out, const audit_record& record, std::string_view node_id, chain_head& head) {
  const auto* r = record.request ? &*record.request : nullptr;
  const auto tenant_text = r && r->tenant ? std::optional(uuid_text(r->tenant->bytes)) : std::nullopt;
  const auto tenant = tenant_text ? tenant_text->view() : std::string_view();
  thread_local std::string room;
  line_writer w(room);
  const auto if_any = [&w](std::string_view label, const std::optional<std::string_view>& value) {
    if (value) w.raw(label).text(*value).raw("\"");
  };
  // What is hashed: the hash of the record before, and this one.
  const auto begin = w.raw(head.hash).written().size();
  w.raw("{");
  if (r) {
    w.raw(R"("action":")").raw(r->action).raw(R"(","actor":{"id":")").visible(r->actor_id);
    w.raw(R"(","key_prefix":")").visible(r->actor_key_prefix).raw(R"(","kind":")").raw(r->actor_kind);
    w.raw(R"("},"class":")").raw(r->permission_class).raw(R"(","client_ip":")").text(r->client_ip);
    w.raw(R"(","correlation_id":")").text(r->correlation_id).raw("\",");
  }
  if (record.count) w.raw(R"("count":)").number(*record.count).raw(",");
  if (r) w.raw(R"("duration_ms":)").number(r->duration_ms).raw(",");
  w.raw(R"("event":")").raw(record.event).raw("\"");
  if (r) w.raw(R"(,"function":")").raw(r->function).raw("\"");
  const auto place_of_hash = w.written().size();
  if_any(R"(,"head":")", record.head);
  if (record.intent != 0) w.raw(R"(,"intent":)").number(record.intent);
  if (r) w.raw(R"(,"method":")").visible(r->method).raw("\"");
  w.raw(R"(,"node_id":")").text(node_id);
  if (r && r->on_behalf && r->tenant) w.raw(R"(","on_behalf_of":")").raw(tenant);
  w.raw(R"(","prev_hash":")").raw(head.hash).raw("\"");
  if_any(R"(,"previous_file":")", record.previous_file);
  if_any(R"(,"previous_hash":")", record.previous_hash);
  if (r) {
    w.raw(R"(,"protocol":")").raw(r->protocol);
    if (!r->reason.empty()) w.raw(R"(","reason":")").text(r->reason);
    w.raw(R"(","result":")").raw(r->result).raw(R"(","route":")").raw(r->route).raw("\"");
  }
  w.raw(R"(,"seq":)").number(++head.seq);
  if_any(R"(,"signature":")", record.signature);
  if (r) w.raw(R"(,"status":)").number(r->status).raw(R"(,"target":")").text(r->target).raw(R"(","tenant_id":")").raw(tenant).raw("\"");
  w.raw(R"(,"ts":")").raw(time_text(record.unix_ms));
  if (r) w.raw(R"(","user_agent":")").visible(r->user_agent);
  const auto text = w.raw("\"}").written();
  const auto hash = sha256(text);
  head.hash.resize(2 * hash.size());
  write_hex(head.hash.data(), hash);
  out.append(text.substr(begin, place_of_hash - begin)).append(R"(,"hash":")").append(head.hash).append("\"");
  out.append(text.substr(place_of_hash)).append("\n");
}

std::optional<audit_link> read_audit_line(std::string_view line, json_parser& parser) {
  const auto parsed = parser.parse(line);
  if (!parsed || !parsed->is_object()) return std::nullopt;
  std::string whole, hashed;
  if (!append_canonical(whole, *parsed, {}) || whole != line) return std::nullopt;
  append_canonical(hashed, *parsed, "hash");
  const auto& record = *parsed;
  audit_link link{{0, string_of(record["hash"])}, string_of(record["prev_hash"]), string_of(record["event"]),
                  string_of(record["previous_file"]), string_of(record["previous_hash"]), string_of(record["node_id"]),
                  string_of(record["head"]), string_of(record["signature"])};
  if (!record["seq"].get_uint64(link.self.seq) || link_hash(link.prev_hash, hashed) != link.self.hash)
    return std::nullopt;
  return link;
}

}  // namespace waggle
