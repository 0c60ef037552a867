#include "storage/apply/archive_journal.hpp"

#include <map>

#include "storage/apply/keyspace.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t archive_record_version = 1;
constexpr std::string_view archive_step_space = "archive_step";

std::pair<std::string, std::string> archive_keys(const archive_stream& stream, char kind) {
  return tenant_keyspace::of_verified_owner(stream.owner).range({}, shard_id(stream.is_control ? 1 : 0), kind);
}

template <class Mark, class Visit>
void each_number(Mark& mark, Visit visit) {
  for (auto* number :
       {&mark.timeline, &mark.generation, &mark.restore_attempt, &mark.index.value, &mark.sequence,
        &mark.increments.bytes, &mark.increments.checkpoints, &mark.base.sequence, &mark.base.replaces.bytes,
        &mark.base.replaces.checkpoints, &mark.base.bytes, &mark.base.billed_bytes})
    visit(*number);
}
}  // namespace

std::string encode_archive_mark(const archive_mark& mark) {
  std::string bytes;
  byte_writer w(bytes);
  w.fixed(archive_record_version);
  w.fixed(mark.group.value);
  each_number(mark, [&w](std::uint64_t number) { w.varint(number); });
  return bytes;
}

result<archive_mark> decode_archive_mark(std::string_view bytes) {
  byte_reader r(bytes);
  const bool is_known = r.fixed<std::uint8_t>() == archive_record_version;
  archive_mark mark;
  mark.group = group_id(r.fixed<std::uint32_t>());
  each_number(mark, [&r](std::uint64_t& number) { number = r.varint(); });
  if (!is_known || !r.done()) return failure(ec::corrupt_data);
  return mark;
}

std::string archive_mark_key(const archive_stream& stream) { return archive_keys(stream, 'j').first; }

result<std::optional<archive_mark>> find_archive_mark(const write_overlay& store, const archive_stream& stream) {
  const auto bytes = store.get(kv_family::meta, archive_mark_key(stream));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<archive_mark>();
  const auto mark = decode_archive_mark(**bytes);
  if (!mark) return mark.error();
  return std::optional(*mark);
}

put_record_op encode_archive_step(const archive_step& step) {
  put_record_op op;
  op.space = archive_step_space;
  byte_writer w(op.value);
  w.fixed(archive_record_version);
  w.fixed(static_cast<std::uint8_t>(step.what));
  w.fixed(static_cast<std::uint8_t>(step.is_control));
  w.text(encode_archive_mark(step.mark));
  w.text(step.changes);
  return op;
}

const put_record_op* archive_step_in(const log_entry& entry) {
  if (entry.parts.size() != 1 || entry.parts.front().ops.size() != 1) return nullptr;
  const auto* put = std::get_if<put_record_op>(&entry.parts.front().ops.front());
  return put != nullptr && put->space == archive_step_space ? put : nullptr;
}

result<archive_step> decode_archive_step(const put_record_op& op) {
  byte_reader r(op.value);
  const bool is_known = r.fixed<std::uint8_t>() == archive_record_version;
  const auto what = static_cast<archive_step::kind>(r.fixed<std::uint8_t>());
  const bool is_control = r.fixed<std::uint8_t>() != 0;
  const auto mark = decode_archive_mark(r.text());
  const auto changes = r.text();
  if (!is_known || !r.done() || !mark || what > archive_step::kind::finish_restore) return failure(ec::corrupt_data);
  return archive_step{what, is_control, *mark, std::string(changes)};
}

stream_range journal_range(const archive_stream& stream) {
  auto [begin, end] = archive_keys(stream, 'J');
  return {kv_family::points, std::move(begin), std::move(end)};
}

std::string journal_key(const archive_stream& stream, group_id group, log_index last) {
  return journal_range(stream).begin + tenant_keyspace::be64(group.value) + tenant_keyspace::be64(last.value);
}

std::array<stream_range, 3> journal_after(const archive_stream& stream, group_id group, log_index index) {
  const auto all = journal_range(stream);
  const auto later_groups = journal_key(stream, group_id(group.value + 1), {});
  return {{{all.family, all.begin, journal_key(stream, group, {})},
           {all.family, journal_key(stream, group, log_index(index.value + 1)), later_groups},
           {all.family, later_groups, all.end}}};
}

bool archive_journal::is_marked(const write_overlay& pending, const archive_stream& stream) {
  constexpr std::size_t cached_max = 65536;
  if (const auto known = marked_.find(stream.owner); !stream.is_control && known != marked_.end()) return known->second;
  const auto mark = find_archive_mark(pending, stream);
  // A record too many does no harm.
  if (!mark) return true;
  const bool is_journaled = *mark && (*mark)->restore_attempt == 0;
  if (marked_.size() == cached_max) marked_.clear();
  if (!stream.is_control) marked_.emplace(stream.owner, is_journaled);
  return is_journaled;
}

void archive_journal::record(const write_overlay& pending, kv_batch& batch, group_id group, log_index last) {
  std::map<archive_stream, change_list> changed;
  std::optional<archive_stream> previous;
  change_list* list = nullptr;
  batch.for_each([&](kv_batch::op what, kv_family family, std::string_view key, std::string_view second) {
    auto stream = stream_of_key(family, key);
    if (what == kv_batch::op::erase_range) {
      // A range may begin at any key, and that of an erasure takes the mark with it.
      const archive_stream own{tenant_keyspace::owner_of(key)};
      const bool trims_journal =
          key.starts_with(journal_range(own).begin) || key.starts_with(journal_range(control_stream).begin);
      if (!trims_journal) stream = own;
      forget(own.owner);
      previous.reset();
    }
    if (!stream) return;
    if (stream != previous) list = is_marked(pending, *stream) ? &changed[*stream] : nullptr;
    previous = stream;
    if (list != nullptr) list->add(what, family, key, what == kv_batch::op::erase_range ? second : "");
  });
  for (const auto& [stream, keys] : changed)
    batch.put(kv_family::points, journal_key(stream, group, last), keys.bytes());
}

}  // namespace waggle
