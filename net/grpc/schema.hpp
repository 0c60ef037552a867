#pragma once
// The protobuf messages of Qdrant's API, each with the JSON that stands for it on the REST routes. The README explains
// the notation. Built once and immutable; any thread.
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace waggle::grpc {

enum class scalar : std::uint8_t {
  boolean,
  int32,
  int64,
  uint32,
  uint64,
  float32,
  float64,
  text,
  enumeration,
  null,
  message
};

enum class cardinality : std::uint8_t {
  implicit,  ///< when absent, it has its type's zero value
  optional,
  oneof,
  repeated,
  map,  ///< with string keys
};

/// Where a field goes in the REST request, or comes from in the REST response.
enum class placement : std::uint8_t {
  member,
  value,  ///< it is the whole JSON of its message
  flat,   ///< its members are members of its message
  path,
  query,
  custom,  ///< its message's `custom_form` reads it
  ignored,
};

/// The messages whose JSON the notation cannot describe.
enum class custom_form : std::uint8_t {
  none,
  timestamp,
  vector,
  search,
  shard_keys,
  field_index,
  stopwords,
  optimizer_status
};

struct enum_value {
  std::string_view name;
  std::string json;  ///< empty: the same as leaving the field out
};

struct enumeration {
  std::string_view name;
  std::vector<enum_value> values;  ///< by number
};

struct message;

struct field {
  std::uint32_t number = 0;
  std::string_view name;
  std::string_view type_name;
  std::string_view member;  ///< its name in JSON or in the query; in a response, a path with dots
  scalar type = scalar::message;
  cardinality count = cardinality::implicit;
  placement place = placement::member;
  bool required = false;  ///< a message must be set; a list or a map is written even when empty
  bool fallback = false;  ///< its twin replaces it
  bool dense = false;     ///< the floats are a vector (base/packed_floats.hpp)
  bool always = false;    ///< a response has it, as zero or empty, even if the JSON does not
  bool is_twin = false;
  const field* twin = nullptr;  ///< a later field with the same member
  const message* nested = nullptr;
  const enumeration* choices = nullptr;

  bool is_list() const { return count == cardinality::repeated || count == cardinality::map; }
};

struct message {
  static constexpr std::size_t fields_max = 24;
  /// As `when_empty`: an empty message is the same as none.
  static constexpr std::string_view omitted = "omit";

  std::string_view name;
  std::vector<field> fields;
  bool bare = false;            ///< every field is a `placement::value`
  bool tagged = false;          ///< its oneof's member is the value of "type", and that message's members follow
  std::string_view when_empty;  ///< the JSON of a message without fields, if that is special
  custom_form custom = custom_form::none;
};

struct schema {
  std::map<std::string_view, message> messages;
  std::map<std::string_view, enumeration> enumerations;
};

/// Throws `std::logic_error` if the notation is wrong, which a node finds when it starts its listener.
const schema& qdrant_schema();

// The definitions.
extern const std::string_view shared_notation, point_notation, query_notation, collection_notation;

}  // namespace waggle::grpc
