// The archive's names and bytes, and what a restore and the collector decide from the names (ADR 0144).
#include <doctest/doctest.h>

#include <fstream>
#include <random>
#include <sstream>

#include "base/codec.hpp"
#include "storage/apply/archive_journal.hpp"
#include "storage/archive/state_tree.hpp"
#include "storage/log/operation.hpp"

using namespace waggle;

namespace {

stream_name sample_stream() {
  stream_name name{.generation = 2};
  name.stream.owner.bytes.fill(0x11);
  return name;
}

stored_chunk chunk_of(archived_state state, std::uint64_t number = 0, bool is_last = true) {
  return {.name = {sample_stream(), state, number, is_last}};
}

state_tree tree_of(const std::vector<stored_chunk>& chunks) {
  state_tree tree;
  for (const auto& one : chunks) tree.add(one);
  return tree;
}

/// The names of the chunks that a restore to that time reads.
std::vector<std::string> restored_at(const state_tree& tree, const std::vector<archive_timeline>& timelines,
                                     std::int64_t time_ms) {
  std::vector<std::string> names;
  for (const auto& cut : cuts_at(timelines, time_ms)) {
    const auto state = tree.newest(cut);
    if (!state) continue;
    const auto chunks = tree.chunks_of(state->timeline, state->sequence);
    REQUIRE(chunks.has_value());
    for (const auto& one : *chunks) names.push_back(one.object());
    break;
  }
  return names;
}

}  // namespace

TEST_CASE("archive: names are read as they were written, and no others") {
  const chunk_name chunk{sample_stream(), {5, 70, 60, 1000}, 3, false};
  CHECK(chunk.text() == "checkpoints/11111111-1111-1111-1111-111111111111.2/5-70-60-1000-3-0");
  CHECK(chunk_name::parse(chunk.text()).value_or(chunk_name()).state == chunk.state);
  const batch_name batch{5, group_id(12), 70, 1000, 60, 99}, later{5, group_id(12), 700, 1000, 60, 99};
  CHECK(batch.text() == "log/5/12/18446744073709551545-1000-60-99");
  CHECK(batch_name::parse(batch.text()).value_or(batch_name()).sequence == 70);
  CHECK(later.text() < batch.text());
  CHECK(owner_object_name(10) < owner_object_name(9));
  CHECK(epoch_of_owner_object(owner_object_name(10)) == 10);
  for (const auto& text : {chunk.text(), batch.text(), owner_object_name(10)})
    for (const auto& other : {text + ".tmp", text + "-1", "x" + text, text.substr(0, 14), std::string()})
      CHECK((!chunk_name::parse(other) && !batch_name::parse(other) && !epoch_of_owner_object(other)));
}

TEST_CASE("archive: a chunk opens only whole, under its own name and key") {
  const auto key = secret_key::random();
  const chunk_name name{sample_stream(), {5, 70, 60, 1000}};
  const auto sealed = seal_object(key, name.text(), "changes");
  CHECK(*open_object(key, name.text(), sealed) == "changes");
  auto other = name;
  other.state.parent = 0;
  CHECK(open_object(key, other.text(), sealed).has_error());
  CHECK(open_object(secret_key::random(), name.text(), sealed).has_error());
  const auto header = encode_batch_header({{name, sealed.size()}});
  for (std::size_t size = 0; size < sealed.size(); ++size) {
    CHECK(open_object(key, name.text(), sealed.substr(0, size)).has_error());
    CHECK(decode_batch_header(header.substr(0, std::min(size, header.size() - 1))).has_error());
  }
}

TEST_CASE("archive: the golden bytes") {
  const secret_key key(std::string(secret_key::size, 'k'));
  const backup_keys masters(secret_key(std::string(secret_key::size, 'm')));
  const chunk_name name{sample_stream(), {5, 70, 60, 1000}};
  const archive_mark mark{5, 2, 0, group_id(3), log_index(9), 70, {400, 4}, {60, {300, 3}, 200, 100}};
  const std::string prefix(sizeof(tenant_id), '\x11');
  change_list changes;
  changes.add(kv_batch::op::erase_range, kv_family::points, prefix + "a", prefix + "b");
  changes.add(kv_batch::op::put, kv_family::meta, prefix + "key", "value");
  const owner_document owner{"token", 3000, 500, {{4, 100}, {5, 2000, 1500}}};
  const std::vector<std::string> plain{
      encode_archive_step({archive_step::kind::put_keys, false, mark, changes.bytes()}).value,
      encode_batch_header({{name, 7}}), encode_owner_document(owner), *wrap_stream_key(key, nullptr)};
  const auto* const file = WAGGLE_GOLDEN_DIR "/archive_v1.bin";
  if (std::getenv("WAGGLE_GOLDEN_WRITE") != nullptr) {
    std::string bytes;
    byte_writer w(bytes);
    for (const auto& one : plain) w.text(one);
    w.text(*wrap_stream_key(key, &masters));
    w.text(seal_object(key, name.text(), changes.bytes()));
    std::ofstream(file, std::ios::binary) << bytes;
  }
  std::ostringstream kept;
  kept << std::ifstream(file, std::ios::binary).rdbuf();
  const auto golden = kept.str();
  byte_reader r(golden);
  for (const auto& one : plain) CHECK(r.text() == one);
  const auto wrapped = r.text();
  CHECK(unwrap_stream_key(wrapped, &masters)->bytes() == key.bytes());
  CHECK(unwrap_stream_key(wrapped, nullptr).error().code == ec::conflict);
  CHECK(*open_object(key, name.text(), r.text()) == changes.bytes());
  CHECK(r.done());
  CHECK(decode_archive_step({.value = plain[0]})->mark == mark);
  CHECK(decode_owner_document(plain[2])->timelines == owner.timelines);
  CHECK(is_unwrapped_stream_key(plain[3].size()));
}

TEST_CASE("archive: a restore takes the newest finished state, and a base before its chain") {
  std::vector chunks{chunk_of({1, 10, 0, 100}), chunk_of({1, 20, 10, 200}), chunk_of({1, 25, 10, 250}),
                     chunk_of({1, 30, 20, 300}), chunk_of({1, 40, 30, 400}, 0, false)};
  const std::vector<archive_timeline> timelines{{1, 0}};
  const auto names = [&chunks](std::initializer_list<std::size_t> places) {
    std::vector<std::string> all;
    for (const auto place : places) all.push_back(chunks[place].object());
    return all;
  };
  CHECK(restored_at(tree_of(chunks), timelines, newest_time) == names({0, 1, 3}));
  CHECK(restored_at(tree_of(chunks), timelines, 299) == names({0, 2}));
  CHECK(restored_at(tree_of(chunks), timelines, 99).empty());
  chunks.push_back(chunk_of({1, 20, 0, 200}, 0, false));
  CHECK(restored_at(tree_of(chunks), timelines, newest_time) == names({0, 1, 3}));
  chunks.push_back(chunk_of({1, 20, 0, 200}, 1));
  CHECK(restored_at(tree_of(chunks), timelines, newest_time) == names({5, 6, 3}));

  const auto broken = tree_of({chunks[0], chunks[3], chunks[6]});
  CHECK(broken.chunks_of(1, 30).error().code == ec::backup_corrupt);
  CHECK(broken.last_intact_ms(cuts_at(timelines, newest_time), 300) == 100);
}

TEST_CASE("archive: collecting changes no restore within the window, however far it gets") {
  std::size_t collected = 0;
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 chance(seed);
    std::vector<archive_timeline> timelines{{1, 0}};
    std::vector<stored_chunk> chunks;
    std::uint64_t head = 0;
    constexpr std::int64_t end_ms = 60;
    for (std::int64_t now = 1; now <= end_ms; ++now) {
      const auto dice = chance() % 20;
      if (dice == 0) {
        timelines.push_back({timelines.size() + 1, now, static_cast<std::int64_t>(chance() % now)});
        head = 0;
        continue;
      }
      const archived_state state{timelines.size(), static_cast<std::uint64_t>(now), dice == 1 ? 0 : head, now};
      chunks.push_back(chunk_of(state, 0, false));
      if (dice == 2) continue;
      chunks.push_back(chunk_of(state, 1));
      if (dice == 3) chunks.push_back(chunk_of({state.timeline, state.sequence, 0, now}, 1 - (state.parent != 0)));
      if (dice != 4) head = state.sequence;
    }
    const auto edge_ms = static_cast<std::int64_t>(chance() % end_ms);
    const auto whole = tree_of(chunks);
    auto garbage = whole.garbage(timelines, edge_ms, head);
    garbage.resize(seed % 2 == 0 ? garbage.size() : garbage.size() / 2);
    for (const auto& gone : garbage)
      collected += std::erase_if(chunks, [&gone](const stored_chunk& one) { return one.object() == gone.object(); });
    const auto rest = tree_of(chunks);
    for (auto time_ms = edge_ms; time_ms <= end_ms; ++time_ms)
      REQUIRE(restored_at(rest, timelines, time_ms) == restored_at(whole, timelines, time_ms));
    CHECK(rest.chunks_of(timelines.size(), head).has_value());
  }
  CHECK(collected > 1000);
}

TEST_CASE("archive: batches are read back to the oldest that one of them names") {
  const auto picked = [](std::int64_t until_ms) {
    batch_picker picker(until_ms);
    std::vector<std::uint64_t> sequences;
    // The one of 50 is of a new leader, which has not yet replaced its predecessor's parts.
    for (const auto& [sequence, oldest] : {std::pair(60, 60), {50, 0}, {40, 30}, {30, 10}, {20, 10}, {10, 10}})
      if (picker.needs({1, {}, std::uint64_t(sequence), sequence, std::uint64_t(oldest)}))
        sequences.push_back(sequence);
    return sequences;
  };
  CHECK(picked(newest_time) == std::vector<std::uint64_t>{60});
  CHECK(picked(55) == std::vector<std::uint64_t>{50, 40, 30});
  CHECK(picked(30) == std::vector<std::uint64_t>{30, 20, 10});
}
