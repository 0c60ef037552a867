#include "net/rest/write_forms.hpp"

#include <algorithm>

#include "net/rest/text_request.hpp"
#include "storage/json/point_request.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::rest {
namespace {

bool is_of_texts(write_form form) {
  return form == write_form::text || form == write_form::texts || form == write_form::texts_or_strings;
}

bool continues_on_error(const json_members& body) {
  const auto asked = body["continue_on_error"];
  return asked.is_bool() && asked.as_bool();
}

template <class Item>
ops::upsert_item item_of(result<Item> decoded) {
  if (!decoded) return decoded.error();
  return std::move(*decoded);
}

result<point> read_vector_item(const json_value& json, const write_settings& settings) {
  auto p = read_point(json, settings.payload_bytes_max);
  if (p && json["id"].missing()) p->id = point_id::trusted("", false);
  return p;
}

/// Clients send such values for a text that their user did not set.
bool has_text(const json_value& item) {
  const auto text = item["text"];
  if (text.is_string()) return !text.as_string().empty();
  if (text.is_bool()) return text.as_bool();
  return text.is_number() ? text.as_double() != 0 : text.size() != 0;
}

bool is_to_embed(const json_value& item) {
  if (item["text"].missing() || decoder(item).member({"embedding", "vector", "data"}).present()) return false;
  const auto named = item["named_vectors"];
  return named.missing() || (named.is_object() && named.size() == 0 && has_text(item));
}

void check_same_content(decoder& fields, const json_value& payload, std::string_view text) {
  const auto content = payload["content"];
  if (!content.missing() && !(content.is_string() && content.as_string() == text))
    fields.refuse("text", "differs from payload.content; send one of them");
}

/// A stored text has payload keys of its own, which must not displace a value of the client.
result<void> protect_payload(const json_value& json, ops::text_item& item) {
  decoder fields(json);
  const auto payload = fields.member({"metadata", "payload"});
  check_same_content(fields, payload, item.text);
  const auto reserve = [&](const std::string& key) {
    if (item.auto_chunk && item.text.size() > item.chunk_size && !payload[key].missing())
      fields.refuse("payload." + key, "would be overwritten in the text's chunks; rename it, or turn off auto_chunk");
  };
  reserve("overlap_bytes");
  if (payload["parent_id"].present()) reserve("source_parent_id");
  if (payload["chunk_index"].present()) reserve("source_chunk_index");
  if (payload["file_path"].is_string())
    item.file_path = payload["file_path"].as_string();
  else
    reserve("file_path");
  if (fields.failed()) return fields.fault();
  return {};
}

/// A text beside a vector is the point's content.
result<void> add_content(const json_value& json, const write_settings& settings, point& p) {
  decoder fields(json);
  const auto text = fields.text({"text"});
  check_same_content(fields, fields.member({"payload", "metadata"}), text);
  if (fields.failed()) return fields.fault();
  auto payload = ops::with_content(p.payload, text, settings.payload_bytes_max);
  if (!payload) return payload.error();
  p.payload = std::move(*payload);
  return {};
}

result<void> add_point(const json_value& json, const write_settings& settings, ops::point_upsert& change) {
  if (is_to_embed(json)) {
    if (!json["sparse"].missing())
      return failure::validation("sparse", "needs a `vector`, because a text may become several points");
    auto text = read_text(json, settings.chunking, settings.payload_bytes_max);
    if (!text) return text.error();
    if (auto kept = protect_payload(json, *text); !kept) return kept;
    change.items.emplace_back(std::move(*text));
    return {};
  }
  for (const std::string_view option : {"auto_chunk", "chunk_size", "chunk_overlap"})
    if (!json[option].missing()) return failure::validation(option, "applies only to a `text` without a vector");
  auto p = read_vector_item(json, settings);
  if (!p && detail_of(p.error(), "field") == "embedding" && json["embedding"].missing())
    return failure::validation("vector", "is required unless the point has a `text`");
  if (!p) return p.error();
  if (has_text(json)) {
    if (auto added = add_content(json, settings, *p); !added) return added;
    if (!p->id.str().empty()) change.has_contents = true;
  }
  change.items.emplace_back(std::move(*p));
  return {};
}

result<ops::point_upsert> read_points_form(const json_members& body, write_settings settings) {
  if (points_in(body) > settings.items_max)
    return failure::validation("points", "holds more than limits.max_batch items");
  decoder fields(body);
  if (const auto batch = fields.object({"batch"}); batch.present()) {
    if (body["points"].size() > 0)
      return failure::validation("points", "cannot be combined with batch; send one of them");
    if (continues_on_error(body))
      return failure::validation("continue_on_error", "cannot be combined with batch; send a list of `points`");
    auto points = read_point_columns(batch, settings.payload_bytes_max);
    if (!points) return points.error();
    return ops::upsert_of(std::move(*points));
  }
  const auto list = fields.array({"points"});
  if (brings_texts(write_form::points, body)) settings.chunking = read_text_options(fields, settings.chunking);
  if (fields.failed()) return fields.fault();
  ops::point_upsert change;
  change.items.reserve(list.size());
  for (const auto element : list.as_array()) {
    const auto added = add_point(json_value(element), settings, change);
    if (added) continue;
    if (!continues_on_error(body)) return about_point(added.error(), change.items.size(), list.size());
    change.items.emplace_back(added.error());
  }
  return change;
}

ops::point_update read_update(std::string id, const json_members& json, std::size_t payload_max) {
  decoder fields(json);
  ops::point_update update;
  update.id = std::move(id);
  update.vector = fields.optional_floats({"vector", "data", "embedding"});
  if (fields.member({"payload", "metadata"}).present())
    update.payload = fields.payload({"payload", "metadata"}, payload_max);
  update.if_version = fields.optional_integer({"if_version"});
  if (auto named = read_named_vectors(json["named_vectors"], "named_vectors", &update.erased))
    update.named = std::move(*named);
  else
    fields.refuse(named.error());
  update.text = fields.optional_text({"text"});
  update.sparse = fields.sparse({"sparse"});
  update.keep_content = !json["payload"]["content"].present() && json["metadata"]["content"].missing();
  if (fields.failed()) update.invalid = fields.fault();
  return update;
}

ops::point_update read_update_item(const json_value& json, std::size_t payload_max) {
  decoder fields(json, "updates", R"({"id": "a", "payload": {}})");
  const auto id = fields.id({"id"});
  if (id && !fields.failed()) return read_update(id->str(), json, payload_max);
  fields.refuse("id", "is required");
  ops::point_update refused;
  refused.invalid = fields.fault();
  return refused;
}

/// The list of a batch, whose items fail one by one.
result<json_value> read_batch_list(decoder& fields, aliases names, std::size_t items_max, ops::write_request& request) {
  const auto list = fields.array(names);
  if (fields.failed()) return fields.fault();
  if (list.size() > items_max)
    return failure::validation(*names.begin(), "holds more than " + std::to_string(items_max) + " items");
  const auto atomic = fields.root()["config"]["atomic"];
  if (!atomic.missing() && !atomic.is_bool()) return failure::validation("config.atomic", "must be true or false");
  request.on_failure = atomic.is_bool() && atomic.as_bool() ? ops::failure_mode::atomic : ops::failure_mode::per_item;
  return list;
}

result<void> read_change(write_form form, const json_members& body, const write_settings& settings,
                         ops::write_request& request) {
  decoder fields(body);
  const auto each_item = [&](aliases names, const std::function<void(const json_value&)>& add) -> result<void> {
    const auto list = read_batch_list(fields, names, settings.items_max, request);
    if (!list) return list.error();
    for (const auto element : list->as_array()) add(json_value(element));
    return {};
  };
  const auto payload_max = settings.payload_bytes_max;
  switch (form) {
    case write_form::points: {
      auto change = read_points_form(body, settings);
      if (!change) return change.error();
      request.change = std::move(*change);
      if (continues_on_error(body)) request.on_failure = ops::failure_mode::per_item;
      return {};
    }
    case write_form::vectors: {
      auto& items = request.change.emplace<ops::point_upsert>().items;
      return each_item({"vectors", "points"},
                       [&](const json_value& one) { items.push_back(item_of(read_vector_item(one, settings))); });
    }
    case write_form::text:
      request.change.emplace<ops::point_upsert>().items.push_back(
          item_of(read_text(body, settings.chunking, payload_max)));
      return {};
    case write_form::texts:
    case write_form::texts_or_strings: {
      auto& items = request.change.emplace<ops::point_upsert>().items;
      const auto chunking = read_text_options(fields, settings.chunking);
      return each_item({"texts"}, [&](const json_value& one) {
        const std::vector<bound_member> only_text{{"text", one}};
        const bool is_bare = form == write_form::texts_or_strings && one.is_string();
        items.push_back(
            item_of(read_text(is_bare ? json_members(only_text) : json_members(one), chunking, payload_max)));
      });
    }
    case write_form::updates: {
      auto& items = request.change.emplace<ops::point_updates>().items;
      return each_item({"updates"},
                       [&](const json_value& one) { items.push_back(read_update_item(one, payload_max)); });
    }
    case write_form::deletions:
      request.change.emplace<ops::point_deletion>();
      return each_item({"ids", "vector_ids"}, [&request](const json_value& one) {
        if (const auto id = read_id(one, "ids"))
          request.target.ids.push_back(id->str());
        else
          request.target.invalid.emplace(request.size(), id.error());
      });
    case write_form::update:
    case write_form::deletion: break;
  }
  auto id = read_point_id(body);
  if (!id) return id.error();
  request = form == write_form::update ? update_of(*id, body, payload_max) : deletion_of(*id);
  return {};
}

}  // namespace

bool brings_texts(write_form form, const json_members& body) {
  if (form != write_form::points) return is_of_texts(form);
  if (const auto list = body["points"]; list.is_array())
    for (const auto element : list.as_array())
      if (is_to_embed(json_value(element))) return true;
  return false;
}

result<ops::write_request> read_write(write_form form, const json_members& body, const write_settings& settings) {
  ops::write_request request;
  if (auto read = read_change(form, body, settings, request); !read) return read.error();
  if (auto* change = std::get_if<ops::point_upsert>(&request.change)) {
    change->creates_collection = settings.creates_collection;
    // The errors of the points say more than that they have created no collection.
    const auto is_invalid = [](const ops::upsert_item& item) { return std::holds_alternative<failure>(item); };
    const bool all_invalid =
        form == write_form::points && !change->items.empty() && std::ranges::all_of(change->items, is_invalid);
    change->needs_collection = !is_of_texts(form) && !all_invalid;
  }
  return request;
}

std::optional<std::vector<std::string>> ids_to_report(write_form form, const json_members& body) {
  if (form != write_form::points || !continues_on_error(body)) return std::nullopt;
  std::vector<std::string> ids;
  if (const auto list = body["points"]; list.is_array())
    for (const auto element : list.as_array()) {
      const auto id = read_id(json_value(element)["id"], "id");
      ids.push_back(id ? id->str() : std::string());
    }
  return ids;
}

ops::write_request update_of(std::string id, const json_members& body, std::size_t payload_bytes_max) {
  ops::write_request request;
  request.change.emplace<ops::point_updates>().items.push_back(read_update(std::move(id), body, payload_bytes_max));
  return request;
}

ops::write_request deletion_of(std::string id) {
  ops::write_request request;
  request.target.ids.push_back(std::move(id));
  request.change.emplace<ops::point_deletion>();
  return request;
}

result<std::string> read_point_id(const json_members& body) {
  decoder fields(body);
  const auto id = fields.id({"id", "vector_id"});
  if (id && !fields.failed()) return id->str();
  fields.refuse("id", "is required");
  return fields.fault();
}

}  // namespace waggle::rest
