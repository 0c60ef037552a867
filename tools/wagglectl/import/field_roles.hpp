#pragma once
// Decides which fields of a source are the id, the vector and the text, or refuses to guess. Pure; any thread.
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/field_survey.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

/// A name is set even if the sample lacks it, for later records may have it.
struct field_roles {
  std::string id;
  std::string text;
  std::string vector;                   ///< "" = the sample has none, or has components
  std::vector<std::string> components;  ///< fields that hold one number each, in the vector's order
  std::vector<std::string> objects;     ///< fields whose members are the payload
};

enum class field_kind : std::uint8_t { member, column };

/// Also describes the id, the vector and the text in `layout`. A failure names the option that settles it.
/// With `vectors_elsewhere`, records get their vectors from another file.
result<field_roles> choose_roles(const field_survey& survey, const reader_options& options, field_kind kind,
                                 bool vectors_elsewhere, source_layout& layout);

/// Whether the name says that a field holds a vector: `emb`, `Embeddings`, `title_vector`.
bool names_a_vector(std::string_view name);
/// Whether it says so of the field itself: `title_vector`, but not `embedding_model`.
bool ends_like_a_vector(std::string_view name);
/// Whether the name is one that databases and frameworks give the text of a record.
bool names_a_text(std::string_view name);
/// Whether a field of this name can have a role, so that a row with it may be a header.
bool names_a_role(std::string_view name, const reader_options& options);

}  // namespace waggle::ctl
