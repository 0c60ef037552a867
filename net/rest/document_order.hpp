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

  /// No id begins so, and with that no cursor of a listing by ids.
  static constexpr char cursor_mark = '\n';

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

  ordered_page(std::string_view key, payload_path path, bool descending, std::size_t limit);
  static place place_of(json_value value, std::string id);

  std::string order_;  ///< the key and the direction, with which its cursors begin
  payload_path path_;
  bool is_by_id_;
  std::size_t limit_, bytes_ = 0;
  std::optional<place> after_;
  std::map<place, documents::document_summary, precedes> first_;
  bool has_more_ = false;
};

}  // namespace waggle::rest
