#include "actors/archive/batch_writer.hpp"

namespace waggle {
namespace {
constexpr std::size_t part_bytes_max = 1U << 20, batch_bytes_max = 8U << 20;

struct batch_contents {
  std::vector<batch_part> parts;
  std::string sealed;
};

batch_outcome::stream add_part(const archive_context& with, state_sequence& sequences, group_id group, stream_head head,
                               batch_contents& into) {
  using enum batch_outcome::fate;
  constexpr std::uint64_t journal_bytes_max = 512U << 10;
  // The checkpoint reports whatever fails here.
  auto changes = with.snapshot_of(head.name.stream);
  if (!changes || changes->group() != group || with.is_erased(head.name) ||
      !with.is_current(changes->mark(), head.name))
    return {needs_checkpoint};
  const auto mark = changes->mark().value_or(archive_mark());
  if (mark.timeline != head.timeline || mark.sequence != head.checkpoint || !changes->select_changes(head.index) ||
      changes->journal_bytes() > journal_bytes_max)
    return {needs_checkpoint};
  if (changes->journal_bytes() == 0) return {unchanged};
  const auto chunk = changes->next_chunk(part_bytes_max);
  if (!chunk || !changes->done()) return {needs_checkpoint};
  const chunk_name name{head.name, {head.timeline, sequences.next(head.sequence), head.sequence, changes->time_ms()}};
  const auto sealed = seal_object(head.key, name.text(), *chunk);
  into.parts.push_back({name, sealed.size()});
  into.sealed += sealed;
  head.sequence = name.state.sequence;
  head.index = changes->index();
  return {archived, std::move(head), sealed.size()};
}
}  // namespace

archive_reply<batch_outcome> write_batch(const archive_context& with, state_sequence& sequences, batch_request asked) {
  batch_name name{with.registry.timeline(), asked.group, sequences.next(asked.after), with.node.time.unix_ms()};
  batch_outcome done;
  done.streams.resize(asked.heads.size());
  auto build = [&]() -> std::string {
    batch_contents batch;
    for (std::size_t i = 0; i < asked.heads.size() && batch.sealed.size() < batch_bytes_max; ++i)
      done.streams[i] = add_part(with, sequences, asked.group, asked.heads[i], batch);
    if (batch.parts.empty() && !asked.even_if_empty) return {};
    const auto header = encode_batch_header(batch.parts);
    name.header_bytes = header.size();
    return header + batch.sealed;
  };
  auto object = co_await with.run(std::move(build));
  if (!object) co_return object.error();
  if (object->empty()) co_return done;
  if (!with.still_leads(*with.groups.find(asked.group))) co_return failure(ec::no_quorum);
  name.oldest = asked.oldest.value_or(name.sequence);
  if (const auto sent = co_await with.put(name.text(), std::move(*object)); !sent) co_return sent.error();
  done.sequence = name.sequence;
  co_return done;
}

}  // namespace waggle
