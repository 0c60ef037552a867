#include "net/bolt/result_stream.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "net/bolt/chunks.hpp"
#include "net/bolt/messages.hpp"

namespace waggle::bolt {
namespace {

/// "nodes_created" is "nodes-created" in Bolt.
std::string read_counters(wire_reader& in) {
  std::string entries;
  std::size_t count = 0;
  for (auto left = in.expect(item_kind::map, "stats").number; left > 0; --left) {
    const auto key = in.expect(item_kind::string, "a counter's name").text;
    const auto amount = in.integer("a counter");
    if (amount == 0) continue;
    std::string name(key);
    std::replace(name.begin(), name.end(), '_', '-');
    wire_writer(entries).string(name).integer(amount);
    ++count;
  }
  std::string packed;
  if (count > 0) wire_writer(packed).map(count + 1).raw(entries).string("contains-updates").boolean(true);
  return packed;
}

std::int64_t read_whole_ms(wire_reader& in) {
  const auto ms = in.next();
  if (ms.kind == item_kind::integer) return ms.number;
  if (ms.kind != item_kind::floating) throw malformed("execution_time_ms must be a number");
  return static_cast<std::int64_t>(std::bit_cast<double>(ms.number));
}

}  // namespace

result_stream::result_stream(std::int64_t qid, std::string body, std::shared_ptr<request_memory> memory)
    : qid_(qid), memory_(std::move(memory)), body_(std::move(body)), rows_(body_) {
  for (auto left = rows_.expect(item_kind::map, "the response").number; left > 0; --left) {
    const auto key = rows_.expect(item_kind::string, "a key").text;
    if (key == "columns")
      summary_.packed_columns = rows_.skip();
    else if (key == "row_count")
      rows_left_ = rows_.integer(key);
    else if (key == "execution_time_ms")
      summary_.execution_ms = read_whole_ms(rows_);
    else if (key == "type")
      summary_.type = rows_.string(key);
    else if (key == "stats")
      summary_.packed_counters = read_counters(rows_);
    else if (key == "profile")
      summary_.packed_profile = rows_.skip();
    else if (key == "transaction_id")
      summary_.transaction_id = rows_.string(key);
    else
      rows_.skip();
  }
  if (summary_.packed_columns.empty() || summary_.type.empty()) throw malformed("the response lacks columns or type");
}

bool result_stream::pass(std::int64_t& rows, std::string* out) {
  if (out == nullptr && !row_begun_ && rows >= rows_left_) rows_left_ = 0;
  for (std::size_t passed = 0; rows > 0 && rows_left_ > 0;) {
    if (passed >= slice_bytes) return false;
    if (scanned_.empty()) {
      const auto before = rows_.rest();
      scanned_to_end_ = rows_.skip_some(slice_bytes);
      scanned_ = before.substr(0, before.size() - rows_.rest().size());
    }
    const auto piece = scanned_.substr(0, chunk_bytes_max - message_head_bytes);
    scanned_.remove_prefix(piece.size());
    passed += piece.size();
    const bool row_ends = scanned_to_end_ && scanned_.empty();
    if (out != nullptr) {
      append_chunk_header(*out, piece.size() + (row_begun_ ? 0 : message_head_bytes));
      if (!row_begun_) wire_writer(*out).structure(reply_tag::record, 1);
      *out += piece;
      if (row_ends) append_chunk_header(*out, 0);
    }
    row_begun_ = !row_ends;
    if (row_ends) {
      --rows;
      --rows_left_;
    }
  }
  return true;
}

}  // namespace waggle::bolt
