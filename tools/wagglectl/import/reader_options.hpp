#pragma once
// How a record reader is to read its source: what the user said, and what the importer knows. Pure values.
#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/byte_source.hpp"

namespace waggle::ctl {

enum class column_type : std::uint8_t { text, integer, number, boolean, json, date };
enum class date_order : std::uint8_t { unknown, dmy, mdy, ymd };
enum class vector_shape : std::uint8_t { dense, sparse, multi };

/// As the node calls a named vector's `type`.
inline std::string_view vector_shape_name(vector_shape shape) {
  if (shape == vector_shape::dense) return "dense";
  return shape == vector_shape::sparse ? "sparse" : "multi";
}

struct named_vector_layout {
  std::string name;
  vector_shape shape = vector_shape::dense;
  std::size_t dimension = 0;  ///< 0 for a sparse one
};

/// A member whose words are searched, and how many times they count.
struct weighted_field {
  std::string key;
  std::uint32_t weight = 1;
  bool operator==(const weighted_field&) const = default;
};
using weighted_fields = std::vector<weighted_field>;

struct reader_options {
  std::string id_field = "id";
  std::string vector_field;  ///< "" = detected
  std::string text_field = "text";
  bool id_field_given = false;  ///< the source must have it then
  bool text_field_given = false;
  /// Paths of texts that stay in the payload. `text_field` is the first of them then.
  weighted_fields text_fields;
  bool no_vector = false;                   ///< no field is the vector
  std::vector<std::string> payload_fields;  ///< only these; empty = all

  bool integer_ids = false;         ///< else an id that is a JSON number becomes a string, as in release 0.1.0
  std::uint64_t start_id = 1;       ///< the id of position 1 where the source has none
  std::string id_prefix;            ///< for every id
  std::string generated_id_prefix;  ///< for ids made from positions; tells the files of one import apart
  std::string document_path;        ///< the id of a document

  std::size_t dimension = 0;            ///< 0 = learnt from the first vector
  bool reject_missing_vectors = false;  ///< else the node embeds the text of a record that lacks the others' vector
  bool embeds_texts = true;             ///< else the node stores a text without a vector
  bool follows_vectors = false;         ///< an earlier file of the import had vectors
  std::int64_t now_ms = 0;              ///< a record that has expired by then is rejected
  bool accept_expired = false;          ///< it only gets a warning
  bool own_export = false;              ///< the records are points of a Waggle node, to which nothing is added
  /// The named vectors of the collection; none if it is yet to be created.
  std::optional<std::vector<named_vector_layout>> collection_vectors;

  std::string sheet;  ///< of a workbook; "" = its only one

  // Delimited text. What is not set is detected.
  char delimiter = 0;
  char decimal_mark = 0;
  date_order order_of_dates = date_order::unknown;
  bool postgres_text = false;
  bool no_quotes = false;  ///< a quote is always a character
  std::optional<std::uint64_t> skip_rows;
  std::vector<std::string> columns;  ///< the source has no header row then
  std::map<std::string, column_type> column_types;
  bool repeated_names = false;  ///< columns may share a name
  /// Whether a name marks its row as the header, where the records are not points.
  std::function<bool(std::string_view)> is_role_name;
  /// Gives the source's text once more from its start. Empty if the source can be read only once.
  std::function<result<std::unique_ptr<byte_source>>()> reopen;

  bool payload_wanted(std::string_view name) const {
    return payload_fields.empty() ||
           std::find(payload_fields.begin(), payload_fields.end(), name) != payload_fields.end();
  }
  bool describes_table() const {
    return delimiter != 0 || no_quotes || decimal_mark != 0 || skip_rows || !columns.empty() || !column_types.empty() ||
           order_of_dates != date_order::unknown;
  }
};

}  // namespace waggle::ctl
