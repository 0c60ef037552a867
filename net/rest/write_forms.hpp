#pragma once
// The bodies of the native routes that write points, decoded into write requests. Pure; any thread.
#include "actors/operations/write_request.hpp"
#include "storage/json/json_members.hpp"

namespace waggle::rest {

enum class write_form : std::uint8_t {
  points,            ///< {points: [vector or text]} or {batch}
  vectors,           ///< {vectors: [...]}
  text,              ///< {text, ...}
  texts,             ///< {texts: [...]}
  texts_or_strings,  ///< the same, where a string stands for {text}
  update,            ///< {id, ...}
  updates,           ///< {updates: [...]}
  deletion,          ///< {id}
  deletions,         ///< {ids: [...]}
};

struct write_settings {
  std::size_t items_max = 0;
  std::size_t payload_bytes_max = 0;
  ops::text_options chunking;  ///< unless the body has its own
  bool creates_collection = true;
};

/// Whether `write_settings::chunking` matters.
bool brings_texts(write_form form, const json_members& body);
/// The request does not refer to `body`.
result<ops::write_request> read_write(write_form form, const json_members& body, const write_settings& settings);
/// If `/points` is asked for a result per point: the id of each, or "" where it has no valid one.
std::optional<std::vector<std::string>> ids_to_report(write_form form, const json_members& body);

/// For a point that the path names.
ops::write_request update_of(std::string id, const json_members& body, std::size_t payload_bytes_max);
ops::write_request deletion_of(std::string id);
/// `id` or `vector_id`.
result<std::string> read_point_id(const json_members& body);

}  // namespace waggle::rest
