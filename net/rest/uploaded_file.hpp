#pragma once
// From an uploaded file to a document: its format, its text and its metadata. Pure; any thread.
#include <span>
#include <string>
#include <string_view>

#include "actors/documents/documents.hpp"
#include "actors/protocol/file_extractor.hpp"

namespace waggle::rest {

/// Only Vectorizer's route takes `code`, which is read as plain text.
enum class file_kind : std::uint8_t { markdown, plain, code, extracted };

struct file_format {
  std::string_view ending;    ///< in lower case, without the dot
  std::string_view language;  ///< as Vectorizer reports it
  file_kind kind;
  std::string_view media_type = {};  ///< for the extractor

  bool needs_extractor() const { return kind == file_kind::extracted; }
};

struct uploaded_file {
  std::string id, source;
  std::string_view bytes;
  std::string_view metadata;  ///< as it was sent; "" = none
};

std::span<const file_format> file_formats();
result<file_format> format_of_file(const std::string& id, bool takes_code);

/// Vectorizer has an `error_type` for each of these reasons.
inline constexpr std::string_view unknown_ending = "extension_not_allowed", not_text = "binary_file_rejected";

/// With details{file,reason}.
failure file_refusal(const std::string& id, std::string_view reason, const std::string& sentence,
                     ec code = ec::validation_error);

/// The text of a file that needs no extractor.
extracted_file read_text_file(std::string_view bytes, file_kind kind);

/// The caller's metadata as a compact object, with `file_path`, and with `title` unless it has its own.
result<std::string> file_metadata(const uploaded_file& file, const std::string& title, std::size_t bytes_max);

/// Takes the text out of `content`.
result<documents::document_input> document_of_file(const uploaded_file& file, file_kind kind, extracted_file& content,
                                                   std::size_t payload_bytes_max);

}  // namespace waggle::rest
