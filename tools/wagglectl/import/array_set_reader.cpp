#include "tools/wagglectl/import/array_set_reader.hpp"

#include <algorithm>

#include "base/limits.hpp"
#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/payload_builder.hpp"
#include "tools/wagglectl/import/sparse_matrix.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/vector_routes.hpp"
#include "tools/wagglectl/import/weighted_fields.hpp"

namespace waggle::ctl {
namespace {
std::string described(const array_info& info) {
  std::string shape;
  for (const auto length : info.shape) shape += (shape.empty() ? "" : " x ") + std::to_string(length);
  return in_quotes(info.name) + " (" + (shape.empty() ? "" : shape + ", ") + info.type + ")";
}
}  // namespace

std::string array_set_reader::all_arrays() const {
  constexpr std::size_t shown_bytes_max = 1000;
  std::string all;
  for (const auto& array : set_.arrays)
    if (all.size() < shown_bytes_max) all += (all.empty() ? "" : ", ") + described(array->info());
  return all.empty() ? "it has no arrays" : "its arrays are " + all;
}

result<void> array_set_reader::choose_sparse_matrix() {
  auto found = sparse_matrix::take_from(set_.arrays);
  if (!found) return found.error();
  if (!*found) return {};
  matrix_ = sparse_ = found->get();
  set_.arrays.push_back(std::move(*found));
  std::vector<vector_route> routes{{sparse_->info().name, {sparse_->info().name, vector_shape::sparse}}};
  if (settle_routes(routes, options_, layout_)) return {};
  return failure(ec::validation_error,
                 "The collection has no vector for a sparse matrix; import into a new collection with --create");
}

void array_set_reader::choose_copied_text() {
  std::vector<stored_array*> texts;
  for (auto* array : payload_) {
    const std::string_view name = array->info().name;
    if (name == "content") return;
    if (array->info().kind == array_info::element::text &&
        names_a_text(name.substr(0, name.size() - (name.ends_with('s') ? 1 : 0))))
      texts.push_back(array);
  }
  for (const auto* text : texts)
    layout_.payload_texts.push_back({text->info().name, text->info().name, true, texts.size() == 1});
  if (texts.size() != 1) return;
  copied_text_ = texts.front();
  layout_.text = in_quotes(copied_text_->info().name) + " (copied to 'content')";
}

result<void> array_set_reader::choose_text_fields() {
  for (const auto& field : options_.text_fields) {
    if (const auto found = choose_items("text", field.key, true); !found) return found.error();
    if (!options_.payload_wanted(field.key)) return left_out_text_field(field.key);
  }
  layout_.text_fields = options_.text_fields;
  layout_.text = field_names(layout_.text_fields);
  return {};
}

result<void> array_set_reader::choose_matrix() {
  if (options_.vector_field.empty())
    if (auto chosen = choose_sparse_matrix(); !chosen || sparse_ != nullptr) return chosen;
  const auto those = [this](auto wanted) {
    std::vector<stored_array*> found;
    for (const auto& array : set_.arrays)
      if (array->info().is_matrix() && wanted(array->info().name)) found.push_back(array.get());
    return found;
  };
  const std::string& given = options_.vector_field;
  auto found = those([&given](const std::string& name) { return name == (given.empty() ? "train" : given); });
  if (found.empty() && given.empty()) found = those(names_a_vector);
  if (found.empty() && given.empty()) found = those([](const std::string&) { return true; });
  if (found.empty())
    return failure(ec::validation_error,
                   "The file has no 2-D array of numbers" +
                       (given.empty() ? "" : " called " + in_quotes(given) + " (--vector-field)") + "; " +
                       all_arrays());
  if (found.size() > 1)
    return failure(ec::validation_error,
                   "The file has several possible vectors: " + all_arrays() + "; choose one with --vector-field");
  matrix_ = found.front();
  const auto columns = matrix_->info().shape[1];
  if (columns == 0 || columns > limits::dimension_max)
    return failure(ec::validation_error, "The rows of " + described(matrix_->info()) + " need 1 to " +
                                             std::to_string(limits::dimension_max) + " components");
  return {};
}

bool array_set_reader::has_item_per_row(const array_info& info) const {
  return info.shape.size() == 1 && info.shape[0] == matrix_->info().shape[0];
}

result<stored_array*> array_set_reader::choose_items(const std::string& word, const std::string& name,
                                                     bool given) const {
  using element = array_info::element;
  for (const auto& array : set_.arrays) {
    const auto& info = array->info();
    const std::string lower = lower_ascii(info.name);
    if (given ? info.name != name : lower != word && lower != word + "s") continue;
    if (has_item_per_row(info) && (info.kind == element::text || (word == "id" && info.kind == element::integer)))
      return array.get();
    return failure(ec::validation_error, "The array " + described(info) + " is not one " + word + " for each row of " +
                                             described(matrix_->info()) + "; save it as numpy.array(a, dtype=str)");
  }
  if (!given) return static_cast<stored_array*>(nullptr);
  return failure(ec::validation_error,
                 "The file has no array " + in_quotes(name) + " (--" + word + "-field); " + all_arrays());
}

void array_set_reader::describe_benchmark() {
  const std::string& distance = set_.distance;
  if (distance == "angular" || distance == "cosine")
    layout_.metric = "cosine";
  else if (distance == "dot" || distance == "ip")
    layout_.metric = "dot";
  else if (distance == "euclidean" || distance == "hamming")  // On bits, both give the same order.
    layout_.metric = "euclidean";
  else if (!distance.empty())
    layout_.notes.push_back("Waggle does not have the file's distance " + in_quotes(distance) + "; see --metric");
  const bool has_neighbors = std::any_of(set_.arrays.begin(), set_.arrays.end(),
                                         [](const auto& array) { return array->info().name == "neighbors"; });
  if (has_neighbors && ids_ == nullptr && options_.start_id != 0)
    layout_.notes.emplace_back("'neighbors' counts rows from 0; with --start-id 0, the ids do too");
}

result<void> array_set_reader::open() {
  if (auto chosen = choose_matrix(); !chosen) return chosen;
  const auto ids = choose_items("id", options_.id_field, options_.id_field_given);
  if (!ids) return ids.error();
  const auto texts = choose_items("text", options_.text_field, options_.text_field_given);
  if (!texts) return texts.error();
  ids_ = *ids;
  texts_ = options_.text_fields.empty() ? *texts : nullptr;
  if (sparse_ == nullptr) layout_.vector = described(matrix_->info());
  if (ids_ != nullptr) layout_.id = in_quotes(ids_->info().name);
  if (texts_ != nullptr) layout_.text = in_quotes(texts_->info().name);
  std::string left_out;
  for (const auto& array : set_.arrays) {
    const auto& info = array->info();
    if (array.get() == matrix_ || array.get() == ids_ || array.get() == texts_) continue;
    if (!options_.payload_wanted(info.name)) continue;
    if (has_item_per_row(info) && info.kind != array_info::element::other && is_utf8(info.name)) {
      payload_.push_back(array.get());
      layout_.payload.emplace_back(info.name, info.type);
    } else {
      left_out += (left_out.empty() ? "" : ", ") + described(info);
    }
  }
  if (!left_out.empty()) layout_.notes.push_back("these arrays are left out: " + left_out);
  if (texts_ == nullptr && options_.text_fields.empty()) choose_copied_text();
  describe_benchmark();
  return options_.text_fields.empty() ? result<void>() : choose_text_fields();
}

result<void> array_set_reader::resume_at(std::uint64_t /*offset*/, std::uint64_t consumed) {
  consumed_ = consumed;
  return {};
}

read_event array_set_reader::read_vector(std::uint64_t row, import_record& out) {
  sparse_entries entries;
  if (auto read = sparse_ != nullptr ? sparse_->read_entries(row, entries) : matrix_->read_row(row, out.vector); !read)
    return fail(read.error().message);
  if (sparse_ == nullptr) return read_event::record;
  if (auto valid = settle_sparse_entries(entries); !valid) return reject("its vector " + valid.error().message);
  append_json_string(out.more = ",\"named_vectors\":{", layout_.named_vectors.front().name);
  append_sparse_entries(out.more += ':', entries);
  out.more += '}';
  out.has_named_vectors = true;
  return read_event::record;
}

read_event array_set_reader::read(import_record& out) {
  if (consumed_ >= matrix_->info().shape[0]) return read_event::end;
  const std::uint64_t row = consumed_;
  position_ = ++consumed_;
  if (const auto event = read_vector(row, out); event != read_event::record) return event;
  if (ids_ != nullptr) {
    auto id = ids_->read_item(row);
    if (!id) return fail(id.error().message);
    out.id = std::move(*id);
    if (out.id.empty()) return reject("its id is empty");
    out.integer_id = (options_.integer_ids || sparse_ != nullptr) &&
                     ids_->info().kind == array_info::element::integer && out.id[0] != '-';
  }
  if (texts_ != nullptr) {
    auto text = texts_->read_item(row);
    if (!text) return fail(text.error().message);
    out.text = std::move(*text);
    out.has_text = true;
  }
  payload_builder payload(options_, out.text);
  std::string copy;
  for (auto* array : payload_) {
    const auto item = array->read_item(row);
    if (!item) return fail(item.error().message);
    if (!is_utf8(*item)) return reject("its " + in_quotes(array->info().name) + " is not UTF-8");
    if (array == copied_text_) copy = *item;
    std::string json;
    if (array->info().kind == array_info::element::text) append_json_string(json, *item);
    payload.add(array->info().name, json.empty() ? *item : json);
  }
  for (const auto& renaming : payload.renamings()) warn(renaming);
  out.payload = payload.finish();
  if (copied_text_ != nullptr) copy_to_content(copied_text_->info().name, copy, out);
  return read_event::record;
}

}  // namespace waggle::ctl
