#include "actors/archive/audit_shipper.hpp"

#include <fstream>

#include "base/crypto.hpp"
#include "base/hex.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t audit_piece_bytes_max = 4U << 20;
constexpr std::int64_t audit_day_ms = 86'400'000;

/// Where the next upload begins. Losing it only repeats uploads.
struct audit_cursor {
  std::int64_t timeline_began_ms = 0;
  audit_piece_name next = {};
};

audit_cursor first_audit_cursor(std::int64_t timeline_began_ms) {
  constexpr std::size_t log_id_bytes = 8;
  return {timeline_began_ms, {.log = to_hex(random_bytes(log_id_bytes))}};
}

std::filesystem::path audit_cursor_file(const archive_context& with) {
  return with.node.data_dir / "_node" / "audit_archived";
}

audit_cursor load_audit_cursor(const archive_context& with, std::int64_t timeline_began_ms) {
  std::int64_t began_ms = 0;
  std::string text;
  std::ifstream(audit_cursor_file(with)) >> began_ms >> text;
  const auto next = audit_piece_name::parse(text);
  return next && began_ms == timeline_began_ms ? audit_cursor{began_ms, *next} : first_audit_cursor(timeline_began_ms);
}

void save_audit_cursor(const archive_context& with, const audit_cursor& cursor) {
  std::ofstream(audit_cursor_file(with)) << cursor.timeline_began_ms << ' ' << cursor.next.text() << '\n';
}

/// The synced lines at the cursor, which moves on to the file that has them. "" if there are none.
result<std::string> read_audit_lines(const archived_audit_log& log, audit_cursor& cursor) {
  const auto last = log.last();
  const auto files = list_audit_files(log.directory);
  if (!files) return files.error();
  for (const auto& file : *files) {
    const auto day = file.stem().string().substr(std::string_view("audit-").size());
    if (day < cursor.next.day || file.filename() > last.file) continue;
    const auto end = file.filename() == last.file ? last.end : std::filesystem::file_size(file);
    const auto offset = day == cursor.next.day ? cursor.next.offset : 0;
    if (end == offset) continue;
    // A file that has shrunk was replaced, and must not overwrite what the archive has of it.
    if (end < offset) cursor = first_audit_cursor(cursor.timeline_began_ms);
    cursor.next = {day, cursor.next.log, end < offset ? 0 : offset};
    std::string text(std::min(end - cursor.next.offset, audit_piece_bytes_max), '\0');
    std::ifstream in(file, std::ios::binary);
    in.seekg(static_cast<std::streamoff>(cursor.next.offset));
    if (!in.read(text.data(), static_cast<std::streamsize>(text.size())))
      return failure(ec::io_error, file.string() + " cannot be read");
    text.resize(text.rfind('\n') + 1);
    if (!text.empty()) return text;
  }
  return std::string();
}
}  // namespace

boost::asio::awaitable<void> audit_shipper::run() {
  constexpr std::int64_t rounds_per_upload = 12;
  const std::chrono::milliseconds period(with_.interval_ms);
  std::int64_t expired_day = 0, rounds = 0;
  auto decided = with_.registry.decision_index();
  for (bool is_last = false; !is_last && !with_.tasks.cancelled();) {
    auto waiting = with_.tasks.wait(wake_, [this] { return is_finishing_.load(); }, period);
    co_await std::move(waiting);
    is_last = is_finishing_;
    // A decision's record follows it, so it may miss this upload, but not the next.
    const auto before = std::exchange(decided, with_.registry.decision_index());
    const bool has_decision = before != decided;
    if (!is_last && !has_decision && ++rounds < rounds_per_upload) continue;
    rounds = has_decision ? rounds_per_upload : 0;
    const auto owner = ownership_.own_document();
    if (!owner || with_.registry.restores_control()) continue;
    auto done = co_await upload(owner->timelines.back().began_ms);
    const auto today = with_.node.time.unix_ms() / audit_day_ms;
    if (done && !is_last && today != expired_day && with_.leads(control_stream)) {
      done = co_await remove_expired();
      if (done) expired_day = today;
    }
    if (!done && !with_.tasks.cancelled())
      log_event(log_level::warn, "archive", "the audit log could not be archived",
                {{"why", done.error().message}, {"detail", done.error().log_text}});
  }
  finished_.set_value();
}

std::future<void> audit_shipper::finish() {
  is_finishing_ = true;
  wake_.notify();
  return finished_.get_future();
}

archive_reply<secret_key> audit_shipper::control_key() {
  const stream_name control{control_stream};
  const auto key = co_await keys_.find(control);
  if (!key) co_return key.error();
  if (!*key) co_return damaged_object(control.key_object());
  co_return **key;
}

archive_reply<void> audit_shipper::upload(std::int64_t timeline_began_ms) {
  auto load = [this, timeline_began_ms] { return load_audit_cursor(with_, timeline_began_ms); };
  auto cursor = co_await with_.run(std::move(load));
  if (!cursor) co_return cursor.error();
  const auto last = with_.audit->last();
  // Records that come meanwhile wait for the next upload, so that a busy node writes few objects.
  while ("audit-" + cursor->next.day + ".jsonl" != last.file || cursor->next.offset != last.end) {
    auto read = [this, &cursor] { return read_audit_lines(*with_.audit, *cursor); };
    const auto text = co_await with_.run(std::move(read));
    if (!text) co_return text.error();
    if (text->empty()) break;
    const auto key = co_await control_key();
    if (!key) co_return key.error();
    auto name = cursor->next.text();
    auto pack = [&] { return seal_object(*key, name, *text); };
    auto sealed = co_await with_.run(std::move(pack));
    if (!sealed) co_return sealed.error();
    if (const auto sent = co_await with_.put(std::move(name), std::move(*sealed)); !sent) co_return sent;
    cursor->next.offset += text->size();
    auto save = [this, &cursor] { save_audit_cursor(with_, *cursor); };
    if (const auto saved = co_await with_.run(std::move(save)); !saved) co_return saved;
    if ("audit-" + cursor->next.day + ".jsonl" == last.file && cursor->next.offset > last.end) break;
  }
  co_return result<void>();
}

archive_reply<void> audit_shipper::remove_expired() {
  if (with_.audit->retain_days == 0) co_return result<void>();
  const auto oldest = format_rfc3339(with_.node.time.unix_ms() - with_.audit->retain_days * audit_day_ms);
  const auto first_kept = std::string(audit_folder) + oldest.substr(0, oldest.find('T'));
  for (std::string after; after < first_kept;) {
    std::string prefix(audit_folder);
    const auto page = co_await with_.list_page(std::move(prefix), after);
    if (!page) co_return page.error();
    std::vector<std::string> expired;
    for (const auto& one : page->objects)
      if (one.key < first_kept && audit_piece_name::parse(one.key)) expired.push_back(one.key);
    auto remove = [this](const std::string& name) { return with_.remove(name); };
    if (const auto gone = co_await for_each_in_lanes(expired, std::move(remove)); !gone) co_return gone;
    after = page->has_more ? page->objects.back().key : first_kept;
  }
  co_return result<void>();
}

archive_reply<std::vector<archived_audit_piece>> audit_shipper::read(std::string after) {
  constexpr std::size_t pieces_max = 64;
  constexpr std::uint64_t sealed_bytes_max = 1U << 20;
  std::vector<archive_context::listed_object> objects;
  for (bool has_more = true; has_more && objects.empty();) {
    std::string prefix(audit_folder);
    const auto page = co_await with_.list_page(std::move(prefix), after);
    if (!page) co_return page.error();
    std::uint64_t bytes = 0;
    for (const auto& one : page->objects) {
      if (objects.size() == pieces_max || bytes > sealed_bytes_max) break;
      after = one.key;
      if (!audit_piece_name::parse(one.key)) continue;
      objects.push_back(one);
      bytes += one.bytes;
    }
    has_more = page->has_more;
  }
  std::vector<archived_audit_piece> pieces(objects.size());
  if (objects.empty()) co_return pieces;
  const auto key = co_await control_key();
  if (!key) co_return key.error();
  auto fetch = [&](const archive_context::listed_object& one) -> archive_reply<void> {
    const auto sealed = co_await with_.get(one.key, 0, one.bytes);
    if (!sealed) co_return sealed.error();
    auto open = [&] { return open_object(*key, one.key, sealed->value_or("")); };
    auto text = co_await with_.run(std::move(open));
    // A damaged piece stays empty, and costs no other.
    auto& piece = pieces[static_cast<std::size_t>(&one - objects.data())];
    piece.name = audit_piece_name::parse(one.key).value_or(audit_piece_name());
    if (text) piece.text = std::move(*text);
    co_return result<void>();
  };
  if (const auto fetched = co_await for_each_in_lanes(objects, std::move(fetch)); !fetched) co_return fetched.error();
  co_return pieces;
}

}  // namespace waggle
