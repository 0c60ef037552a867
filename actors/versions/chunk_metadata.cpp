#include "actors/versions/chunk_metadata.hpp"

#include <set>

#include "actors/versions/chunk_payloads.hpp"
#include "base/text_out.hpp"

namespace waggle::documents {
namespace {

/// A payload that is no object counts as an empty one.
class payload_view {
 public:
  explicit payload_view(std::string_view payload) {
    if (const auto parsed = parser_.parse(payload); parsed && parsed->is_object()) root_ = *parsed;
    pages_ = page_members_of(root_);
  }

  json_value operator[](std::string_view name) const { return root_[name]; }
  bool owns(std::string_view name) const { return is_chunk_member(name, pages_); }
  bool is_child_of(std::string_view document) const {
    const auto parent = root_["parent_id"];
    return parent.is_string() && parent.as_string() == document && root_["chunk_index"].present();
  }
  bool has_position() const { return root_["line"].present() && root_["offset"].present(); }

  template <class Visitor>
  void each(const Visitor& visit) const {
    if (!root_.is_object()) return;
    for (const auto member : root_.as_object()) visit(member.key, json_value(member.value));
  }

 private:
  json_parser parser_;
  json_value root_;
  page_members pages_;
};

struct narrowing {
  bool drops_values = false, empties_list = false;

  void write(json_writer& w, json_value old, json_value wanted) {
    if (old.is_object()) {
      w.begin_object();
      for (const auto member : old.as_object()) write(w.key(member.key), json_value(member.value), wanted[member.key]);
      w.end_object();
    } else if (old.is_array() && old.size() > 0) {
      write_list(w, old, wanted);
    } else {
      w.raw(old.to_text());
    }
  }

  void write_list(json_writer& w, json_value old, json_value wanted) {
    std::set<std::string> allowed;
    if (wanted.is_array()) {
      for (const auto element : wanted.as_array()) allowed.insert(json_value(element).to_text());
    } else if (wanted.present()) {
      allowed.insert(wanted.to_text());
    }
    std::size_t kept = 0;
    w.begin_array();
    for (const auto element : old.as_array())
      if (const auto value = json_value(element).to_text(); allowed.contains(value)) {
        w.raw(value);
        ++kept;
      }
    w.end_array();
    drops_values = drops_values || kept < old.size();
    empties_list = empties_list || kept == 0;
  }
};

}  // namespace

bool is_document_chunk(std::string_view id, std::string_view payload) {
  if (payload.find("\"chunk_index\"") == std::string_view::npos) return false;
  const payload_view chunk(payload);
  return chunk.is_child_of(document_of(id)) && chunk.has_position();
}

bool is_generated_chunk(std::string_view id, std::string_view payload) {
  const payload_view chunk(payload);
  return chunk.is_child_of(document_of(id)) && (chunk.has_position() || chunk["file_path"].present());
}

std::string with_metadata(std::string_view chunk, std::string_view given) {
  const payload_view stored(chunk);
  std::string payload;
  json_writer w(payload);
  w.begin_object();
  stored.each([&](std::string_view name, json_value value) {
    if (stored.owns(name)) w.member_raw(name, value.to_text());
  });
  payload_view(given).each([&](std::string_view name, json_value value) {
    if (!stored.owns(name)) w.member_raw(name, value.to_text());
  });
  w.end_object();
  return payload;
}

result<void> check_members_kept(std::string_view id, std::string_view chunk, std::string_view edited, bool may_omit,
                                std::string_view text) {
  const payload_view before(chunk), after(edited);
  std::string changed;
  after.each([&](std::string_view name, json_value value) {
    const bool is_text = name == "content" && !text.empty() && value.is_string() && value.as_string() == text;
    if (before.owns(name) && !is_text && (!before[name].present() || before[name].to_text() != value.to_text()))
      changed = name;
  });
  before.each([&](std::string_view name, json_value /*value*/) {
    if (!may_omit && before.owns(name) && !after[name].present()) changed = name;
  });
  if (changed.empty()) return {};
  return failure::validation(changed, "belongs to the chunks of document '" + std::string(document_of(id)) +
                                          "'; change only its metadata, or put the document again");
}

std::optional<std::string> without_source(std::string_view id, std::string_view payload) {
  if (payload.find("\"document_source\"") == std::string_view::npos) return std::nullopt;
  const payload_view chunk(payload);
  if (!chunk.is_child_of(document_of(id)) || !chunk.has_position()) return std::nullopt;
  std::string shown;
  json_writer w(shown);
  w.begin_object();
  chunk.each([&w](std::string_view name, json_value value) {
    if (name != "document_source") w.member_raw(name, value.to_text());
  });
  w.end_object();
  return shown;
}

std::optional<std::string> with_narrowed_lists(std::string_view chunk, std::string_view metadata) {
  const payload_view wanted(metadata);
  std::string payload;
  json_writer w(payload);
  narrowing done;
  w.begin_object();
  payload_view(chunk).each(
      [&](std::string_view name, json_value value) { done.write(w.key(name), value, wanted[name]); });
  w.end_object();
  if (done.empties_list) return std::nullopt;
  return done.drops_values ? payload : std::string(chunk);
}

}  // namespace waggle::documents
