#include "tools/wagglectl/import/record_reader.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/limits.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/csv_reader.hpp"
#include "tools/wagglectl/import/document_reader.hpp"
#include "tools/wagglectl/import/jsonl_reader.hpp"
#include "tools/wagglectl/import/npy_reader.hpp"
#include "tools/wagglectl/import/vecs_reader.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"
#include "tools/wagglectl/import/word_vector_reader.hpp"

namespace waggle::ctl {

result<void> record_reader::resume_at(std::uint64_t offset, std::uint64_t consumed) {
  auto there = in_.skip_to(offset);
  if (!there) return there.error();
  if (!*there) return failure(ec::conflict, "The source is shorter than the place to resume at");
  consumed_ = consumed;
  import_record skipped;
  for (std::uint64_t i = 0; vectors_ && i < consumed; ++i) vectors_->next(skipped);
  return {};
}

void record_reader::warn(const std::string& what) {
  constexpr std::size_t kinds_max = 32;
  if (warnings_.size() >= kinds_max && !warnings_.contains(what)) return;
  auto& warning = warnings_[what];
  if (warning.count++ == 0) warning.first_position = position_;
}

void copy_to_content(const std::string& key, std::string_view text, import_record& record) {
  if (text.empty()) return;
  record.copied_from = key;
  std::string member = ",\"content\":";
  append_json_string(member, text);
  if (record.payload.size() + member.size() > limits::payload_kib_max_default * 1024) return;
  record.text = text;
  record.has_text = true;
}

result<std::string_view> sample_of(buffered_input& in, bool& whole) {
  for (std::size_t bytes = sample_bytes;; bytes *= 2) {
    auto head = in.peek(bytes);
    if (!head) return head;
    whole = head->size() < bytes;
    // Two lines are a header and a record.
    if (whole || bytes >= record_bytes_max || head->find('\n') != head->rfind('\n')) return head;
  }
}

read_event record_reader::next(import_record& out) {
  if (over_) return read_event::end;
  out.id.clear();
  out.vector.clear();
  out.text.clear();
  out.has_text = false;
  out.payload.clear();
  out.more.clear();
  out.generated_id = false;
  out.integer_id = false;
  out.has_named_vectors = false;
  out.joins_fields = false;
  out.copied_from.clear();
  auto event = read(out);
  if (vectors_ && event != read_event::failed) event = add_vector(event, out);
  if (event == read_event::record) event = check(out);
  if (event == read_event::end || event == read_event::failed) over_ = true;
  return event;
}

read_event record_reader::add_vector(read_event event, import_record& out) {
  import_record other;
  const auto other_event = vectors_->next(other);
  if (other_event == read_event::failed) return fail("in the file of its vector, " + vectors_->reason());
  if ((event == read_event::end) != (other_event == read_event::end))
    return fail(std::string("the file of the vectors has ") + (event == read_event::end ? "more" : "fewer") + " records");
  if (event != read_event::record) return event;
  if (other_event == read_event::reject) return reject(vectors_->reason());
  out.vector = std::move(other.vector);
  return event;
}

read_event record_reader::check_id(import_record& out) {
  out.generated_id = out.id.empty();
  if (out.generated_id) {
    const std::uint64_t step = position_ - 1;
    if (step > std::numeric_limits<std::uint64_t>::max() - options_.start_id) return reject("its id would overflow");
    out.id = options_.generated_id_prefix + std::to_string(options_.start_id + step);
    if (!layout_.id.empty()) warn("without an id of its own, it got one from its position");
  }
  if (!options_.id_prefix.empty()) {
    out.id.insert(0, options_.id_prefix);
    out.integer_id = false;
  }
  // The node numbers the chunks of a text with '#', and refuses it in the text's id.
  if (!out.has_vectors() && out.id.find('#') != std::string::npos && is_utf8(out.id)) {
    std::string name = "source_id";
    while (out.payload.find('"' + name + "\":") != std::string::npos) name.insert(0, "source_");
    std::string payload = "{\"" + name + "\":";
    append_json_string(payload, out.id);
    out.payload = payload + (out.payload.size() > 2 ? "," + out.payload.substr(1) : "}");
    for (auto at = out.id.find('#'); at != std::string::npos; at = out.id.find('#', at)) out.id.replace(at, 1, "%23");
    warn("'#' in the id of a text became '%23'; the payload has the original as '" + name + "'");
  }
  if (auto id = point_id::parse(out.id); !id) return reject("its id is not valid: " + id.error().message);
  return read_event::record;
}

/// What every format must hold: the same limits that the node enforces, so that a bad record is named by its line here.
read_event record_reader::check(import_record& out) {
  out.position = position_;
  if (!out.has_vectors() && !layout_.text_fields.empty()) make_text_of_fields(layout_.text_fields, payload_parser_, out);
  if (!out.has_vectors() && !out.has_text) return reject("it has neither a vector nor a text");
  if (out.vector.size() > limits::dimension_max)
    return reject("its vector has more than " + std::to_string(limits::dimension_max) + " components");
  for (const float v : out.vector)
    if (!std::isfinite(v)) return reject("its vector holds a NaN or an infinity");
  if (out.has_text && !is_utf8(out.text)) return reject("its text is not UTF-8");
  if (!out.has_vectors() && (!layout_.vector.empty() || options_.follows_vectors)) {
    if (options_.reject_missing_vectors)
      return reject("it has no vector, but other records have; --embed-missing lets the node embed its text, and --embedding-provider none stores it without one");
    warn(options_.embeds_texts ? "without a vector of its own, the node embeds its text"
                               : "without a vector of its own, it is found by its words alone");
  }
  if (check_id(out) == read_event::reject) return read_event::reject;
  if (out.payload.size() > limits::payload_kib_max_default * 1024)
    return reject("its payload is over " + std::to_string(limits::payload_kib_max_default) + " KiB");
  if (out.vector.empty()) return read_event::record;
  if (options_.dimension == 0) options_.dimension = out.vector.size();
  if (out.vector.size() != options_.dimension)
    return reject("its vector has " + std::to_string(out.vector.size()) + " components, expected " +
                  std::to_string(options_.dimension));
  return read_event::record;
}

std::unique_ptr<record_reader> make_reader(source_format format, buffered_input& in, reader_options options) {
  switch (format) {
    case source_format::jsonl: return std::make_unique<jsonl_reader>(in, std::move(options));
    case source_format::postgres: options.postgres_text = true; [[fallthrough]];
    case source_format::tsv:
      if (options.delimiter == 0) options.delimiter = '\t';
      [[fallthrough]];
    case source_format::csv: return std::make_unique<csv_reader>(in, std::move(options));
    case source_format::fvecs: return std::make_unique<vecs_reader>(in, std::move(options), vecs_reader::element::f32);
    case source_format::bvecs: return std::make_unique<vecs_reader>(in, std::move(options), vecs_reader::element::u8);
    case source_format::npy: return std::make_unique<npy_reader>(in, std::move(options));
    case source_format::word2vec: return std::make_unique<word_vector_reader>(in, std::move(options));
    case source_format::documents: return std::make_unique<document_reader>(in, std::move(options));
    case source_format::npz:
    case source_format::hdf5:
    case source_format::parquet: break;
  }
  return nullptr;
}

}  // namespace waggle::ctl
