#pragma once
// Points and texts by their exact ids: insert, read, update, delete, copy. In a batch, an item that could not be
// decoded is passed as its error, and keeps its place in the result.
#include "actors/operations/search_options.hpp"
#include "actors/operations/text_chunks.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/log/operation.hpp"

namespace waggle::ops {

/// Of the n-th point that comes without an id. Repeated, a request makes the same ones: what is remembered of its first
/// try is told by the shards that they lie in.
std::string fresh_id(const context& c, std::size_t n);
/// Gives the n-th text of the request its id and its points; CPU work, for `database::take_in`. `room`: see `cut_text`.
result<text_item> prepare_text(const context& c, result<text_item> item, std::size_t n, std::size_t& room);

/// These four create a missing collection if the caller may. The first returns the ids of the text's points.
reply<std::vector<std::string>> insert_text(context& c, const std::string& name, text_item& item);
reply<batch_result> insert_texts(context& c, const std::string& name, std::vector<result<text_item>>& items,
                                 bool atomic);
reply<batch_result> insert_vectors(context& c, const std::string& name, std::vector<result<point>>& points,
                                   bool atomic);
/// Validated as a whole.
reply<write_outcome> upsert(context& c, const std::string& name, std::vector<point> points, bool create);

struct stored_point {
  point_record record;
  std::vector<std::string> chunk_ids;  ///< of a chunked text
  reader_ptr collection;
};
reply<stored_point> get_point(context& c, const std::string& name, const std::string& id);
/// By id bytes. `after`, an id, wins over `offset`. A filter needs a reader with views. The page ends with the point at
/// which its bytes reach `bytes_max`.
reply<point_page> list_points(context& c, const collection_reader& reader, const std::optional<filter>& accept,
                              std::size_t limit, std::size_t offset, const std::string& after, std::size_t bytes_max,
                              bool with_vectors);

/// Absent parts stay.
struct point_update {
  update_point_op op;
  std::optional<std::string> text;  ///< replaces content and vector
  sparse_vector sparse;             ///< if given, it must be the stored one
  bool keep_content = false;        ///< the payload is metadata beside the stored text
  std::optional<failure> invalid;
};
reply<void> update_point(context& c, const std::string& name, point_update& update);
reply<batch_result> update_points(context& c, const std::string& name, const collection_reader& reader,
                                  std::vector<point_update>& updates);
/// `expires_ms`: Unix time; 0 = as the collection's TTL says.
reply<void> set_expiry(context& c, const std::string& name, const std::string& id, std::uint64_t expires_ms);

reply<void> delete_point(context& c, const std::string& name, const std::string& id);
reply<batch_result> delete_points(context& c, const std::string& name, const std::vector<result<point_id>>& ids,
                                  bool atomic);

struct filtered_write {
  std::optional<filter> accept;  ///< must have a condition
  json_value filter_json;
  json_value patch;  ///< merged into each payload; absent: the points are deleted
  bool dry_run = false;
  std::function<void(const std::string& id, bool changed)> report{};  ///< for each match that was written, or skipped
  std::function<void()> retract{};                                    ///< takes back all reports so far
};
struct filtered_result {
  std::size_t scanned = 0;
  std::size_t matched = 0;
  std::size_t changed = 0;
};
/// Skips points that change meanwhile. A retried request gets the result of its first attempt.
reply<filtered_result> write_by_filter(context& c, const std::string& name, filtered_write& request);

/// Copies points, or with `remove` moves them. One code per id. A missing collection is reported before invalid `ids`.
reply<std::vector<ec>> transfer(context& c, const std::string& source, const std::string& destination,
                                const result<std::vector<std::string>>& ids, bool remove);

}  // namespace waggle::ops
