#pragma once
// A write of points, as every protocol decodes it, and its result (ADR 0106). Pure; any thread.
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "actors/operations/document.hpp"
#include "actors/operations/text_chunks.hpp"
#include "storage/payload/filter.hpp"
#include "storage/payload/path.hpp"

namespace waggle::ops {

enum class write_dialect : std::uint8_t {
  /// Ids are compared byte by byte, and vectors are checked against the collection when the write runs. A delete by
  /// filter needs a condition, and skips the points that change meanwhile.
  native,
  /// All spellings of a UUID name one point, and the decoder has fitted the vectors (`rest::fit_vector`). Deleting a
  /// missing point is no error, and a delete by filter repeats while matching points change.
  qdrant,
};

/// What an item that fails does to the request.
enum class failure_mode : std::uint8_t {
  whole,     ///< it is the request's failure
  per_item,  ///< it is reported in the item, and the others are written
  atomic,    ///< as `per_item`, but nothing is written if an item is invalid
};

/// The points that a change applies to. Upserts and updates name their own.
struct write_target {
  std::vector<std::string> ids;
  std::map<std::size_t, failure> invalid;  ///< ids of a batch that could not be decoded, by their place in it
  std::optional<filter> matching;          ///< instead of ids
};

/// A point, a text to cut and embed, or why the item could not be decoded. One without an id gets a fresh one.
using upsert_item = std::variant<point, text_item, failure>;
struct point_upsert {
  std::vector<upsert_item> items;
  bool has_contents = false;        ///< a point with an id has come with a `text` beside its vector
  bool creates_collection = false;  ///< if it is missing, and the caller may
  bool needs_collection = true;     ///< also when no item is valid
};
point_upsert upsert_of(std::vector<point> points);

/// Absent parts stay.
struct point_update {
  std::string id;
  std::optional<std::vector<float>> vector;  ///< empty: it is deleted
  std::vector<named_vector> named;           ///< sorted by name
  std::vector<std::string> erased;           ///< names of vectors
  // Only in the native dialect:
  std::optional<std::string> payload;
  std::optional<std::string> text;  ///< replaces the content, and a vector that the collection has made
  std::optional<std::uint64_t> if_version;
  sparse_vector sparse;       ///< if given, it must be the stored one
  bool keep_content = false;  ///< the payload does not name `content`, so the stored one stays
  std::optional<failure> invalid;
};
struct point_updates {
  std::vector<point_update> items;
};

struct point_deletion {};
struct vector_deletion {
  bool of_default = false;
  std::vector<std::string> names;  ///< of named vectors
};

// A `json_value` is an object, whose parser outlives the write.
struct payload_merge {
  json_value members;
  std::optional<payload_path> key;  ///< of the object that gets them; none: the payload itself
};
struct payload_overwrite {
  std::string payload;  ///< compact
};
struct payload_key_deletion {
  std::vector<payload_path> keys;
};
struct payload_clearing {};
/// RFC 7396, for a target by filter. Unlike the four above it is atomic, in each shard.
struct payload_patch {
  json_value patch;
};

/// For a target by ids.
struct expiry_change {
  std::uint64_t expires_ms = 0;  ///< Unix time; 0 = as the collection's TTL says
};

using write_change =
    std::variant<point_upsert, point_updates, point_deletion, vector_deletion, payload_merge, payload_overwrite,
                 payload_key_deletion, payload_clearing, payload_patch, expiry_change>;

/// Which points an upsert or an update of vectors in Qdrant's dialect may touch. The others are skipped without an
/// error. Each point is tested and written in one step.
struct write_condition {
  bool inserts = true;
  bool updates = true;
  filter accept;  ///< of those that exist

  bool always() const { return inserts && updates && accept.matches_all(); }
};

/// Gets the matches of a delete or patch by filter, which may be too many to keep.
struct match_observer {
  std::function<void(const std::string& id, bool changed)> report;
  std::function<void()> retract;  ///< takes back all reports so far
};

struct write_request {
  write_target target;
  write_change change;
  write_condition condition;
  write_dialect dialect = write_dialect::native;
  failure_mode on_failure = failure_mode::whole;
  bool dry_run = false;  ///< of a delete or patch by filter
  match_observer observer;
  std::vector<point_document> documents;  ///< of an upsert or update in Qdrant's dialect

  template <class Change>
  bool is() const {
    return std::holds_alternative<Change>(change);
  }
  /// How many points it lists.
  std::size_t size() const;
  bool has_texts() const;
  bool frees_room() const {
    return is<point_deletion>() || is<vector_deletion>() || is<payload_key_deletion>() || is<payload_clearing>();
  }
};

struct batch_item {
  std::string id;  ///< "" = none yet
  ec code = ec::ok;
  std::string error;
  std::vector<std::string> point_ids;  ///< of an inserted text
  bool chunked = false;
};

/// What was chosen for a collection that a write has created.
struct created_collection {
  std::string name;
  std::uint32_t dimension = 0;
  metric measure = metric::cosine;
  std::string embedding_provider;
};

struct write_result {
  /// In the native dialect, one for each item that the request lists.
  std::vector<batch_item> items;
  std::uint64_t done = 0;                   ///< points of those items, or changed by a delete or patch by filter
  std::uint64_t inserted = 0, updated = 0;  ///< points, of an unconditional upsert
  std::uint64_t scanned = 0, matched = 0;   ///< of a delete or patch by filter
  std::uint64_t operation_id = 0;
  std::optional<created_collection> created = std::nullopt;
};

}  // namespace waggle::ops
