#pragma once
// Orders a listing of documents by a member of their metadata. Pure; one thread at a time.
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "actors/documents/documents.hpp"
#include "storage/payload/path.hpp"

namespace waggle::rest {

/// Collects one page from all documents of a collection.
class ordered_page {
 public:
  /// `cursor`: "" or the `next` of the page before.
  static result<ordered_page> begin(std::string_view key, bool descending, std::size_t limit, std::string_view cursor);

  void offer(documents::document_summary one);
  /// Of the metadata that it holds.
  std::size_t bytes() const { return bytes_; }
  documents::document_page finish() &&;

 private:
  /// Numbers and times, then texts, then documents without a value.
  using sort_value = std::variant<long double, std::string, std::monostate>;
  struct place {
    sort_value value;
    std::string id;
    std::string json;  ///< of the value
  };
  struct precedes {
    bool descending = false;
    bool operator()(const place& a, const place& b) const;
  };

  ordered_page(payload_path path, bool descending, std::size_t limit)
      : path_(std::move(path)), limit_(limit), first_(precedes{descending}) {}
  static place place_of(json_value value, std::string id);

  payload_path path_;
  std::size_t limit_, bytes_ = 0;
  std::optional<place> after_;
  std::map<place, documents::document_summary, precedes> first_;
  bool has_more_ = false;
};

}  // namespace waggle::rest
