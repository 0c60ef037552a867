#include "net/grpc/request_decoder.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstring>
#include <limits>
#include <stdexcept>
#include <utility>
#include <vector>

#include "base/datetime.hpp"
#include "base/limits.hpp"
#include "base/names.hpp"
#include "base/url.hpp"
#include "net/grpc/parsed_message.hpp"

namespace waggle::grpc {
namespace {

/// A level of JSON takes up to two messages, and its parser has the last word.
constexpr std::size_t nesting_max = 2 * limits::json_depth_max + 8;

struct json_too_large : std::exception {};

template <class Number>
Number finite(Number value) {
  if (!std::isfinite(value)) throw invalid_message("must be a finite number");
  return value;
}

std::string_view utf8(std::string_view text) {
  if (!is_utf8(text)) throw invalid_message("must be UTF-8");
  return text;
}

std::string_view enum_text(const enumeration& choices, std::uint64_t number) {
  if (number >= choices.values.size()) throw invalid_message("is not a value of " + std::string(choices.name));
  return choices.values[number].json;
}

/// Writes or measures the JSON body. After an exception, `place` says where it stopped.
class request_decoder {
 public:
  explicit request_decoder(std::string& out) : json_(&out) {}
  explicit request_decoder(std::size_t bytes_max) : json_(nullptr), bytes_max_(bytes_max) {}

  const json_size& size() const { return json_.size(); }
  void decode_part(const message& type, std::string_view bytes) { write_message(type, bytes); }

  /// Returns the request's target.
  std::string decode(const method& called, std::string_view bytes) {
    const parsed_message request(*called.request, bytes);
    std::string target(called.route), query;
    trail_.reserve(8);
    for (const auto& f : request.type().fields) {
      if (f.place != placement::path && f.place != placement::query) continue;
      trail_.assign(1, f.name);
      if (f.place == placement::path) fill_in(target, f, request.value(f).bytes);
      if (f.place == placement::query && request.is_set(f)) add_parameter(query, f, request.value(f));
    }
    trail_.clear();
    if (called.verb != "GET") write_object(request);
    check_room();
    return std::move(target) + query;
  }

  std::string place() const {
    constexpr std::size_t shown_max = 12;
    std::string text;
    for (std::size_t i = 0; i < std::min(trail_.size(), shown_max); ++i)
      text.append(i > 0 ? "." : "").append(trail_[i]);
    return text.empty() ? "request" : text;
  }

 private:
  void fill_in(std::string& target, const field& f, std::string_view name) {
    constexpr std::size_t name_bytes_max = 1024;
    if (name.empty() || name.size() > name_bytes_max || name.find('\0') != std::string_view::npos)
      throw invalid_message("must be 1 to 1024 bytes, without NUL");
    if (f.name == "collection_name") collection_ = name;
    target.replace(target.find(f.name, target.find('{')) - 1, f.name.size() + 2, percent_encode(utf8(name)));
  }

  /// Every option is a number, a boolean or an enum, whose text needs no encoding.
  static void add_parameter(std::string& query, const field& f, const wire_field& given) {
    std::string text;
    request_decoder(text).write_one(f, given);
    std::erase(text, '"');
    query.append(query.empty() ? "?" : "&").append(f.member).append("=").append(text);
  }

  void check_room() const {
    if (json_.size().bytes > bytes_max_) throw json_too_large();
  }

  // ---- messages

  void write_message(const message& type, std::string_view bytes) {
    if (bytes.empty() && !type.when_empty.empty()) {
      if (type.when_empty == message::omitted) throw invalid_message("is empty; set one of its fields");
      json_.raw(type.when_empty);
      return;
    }
    const parsed_message given(type, bytes);
    const auto* whole = given.chosen();
    if (type.bare && type.fields.size() == 1 && type.fields.front().count != cardinality::oneof)
      whole = &type.fields.front();
    if (whole != nullptr && whole->place == placement::value) return write_field(given, *whole);
    if (type.custom == custom_form::vector) return write_legacy_vector(given);
    if (type.custom == custom_form::timestamp) return write_timestamp(given);
    if (type.custom == custom_form::shard_keys) return write_shard_keys(given);
    if (type.bare) throw invalid_message("is empty; set one of its fields");
    write_object(given);
  }

  void write_object(const parsed_message& given) {
    json_.begin_object();
    write_members(given);
    json_.end_object();
  }

  void write_members(const parsed_message& given) {
    const auto& type = given.type();
    if (type.custom == custom_form::field_index) check_index_type(given);
    if (type.custom == custom_form::search) write_search_vector(given);
    for (const auto& f : type.fields) {
      if (f.place == placement::member && !type.tagged) {
        write_member(given, f);
      } else if (f.place == placement::path && !trail_.empty()) {
        check_batch_item(given.value(f).bytes);
      } else if ((f.place == placement::flat || type.tagged) && given.is_set(f)) {
        if (type.tagged) json_.key("type").text(f.member);
        enter(f);
        write_members(parsed_message(*f.nested, given.value(f).bytes));
        trail_.pop_back();
      }
    }
  }

  void write_member(const parsed_message& given, const field& f) {
    const bool set = given.is_set(f), twin_set = f.twin != nullptr && given.is_set(*f.twin);
    if (f.is_list()) {
      if (f.is_twin || !(set || twin_set || f.required)) return;
    } else if (!set) {
      if (f.required) throw invalid_message("needs `" + std::string(f.name) + "`");
      return;
    } else if (twin_set) {
      if (f.fallback) return;
      throw invalid_message("has both `" + std::string(f.name) + "` and `" + std::string(f.twin->name) + "`; set one");
    }
    json_.key(f.member);
    write_field(given, f);
  }

  /// The items of a batch have a collection name too, and only the batch's is used.
  void check_batch_item(std::string_view collection) const {
    if (!collection.empty() && collection != collection_)
      throw invalid_message("names another collection than its batch; send one batch for each collection");
  }

  // ---- fields

  void enter(const field& f) {
    trail_.push_back(f.name);
    if (trail_.size() > nesting_max) throw invalid_message("is nested too deeply");
  }

  void write_field(const parsed_message& given, const field& f) {
    enter(f);
    if (f.dense) {
      write_dense(floats_of(given, f));
    } else if (f.count == cardinality::map) {
      json_.begin_object();
      given.each(f, [&](const wire_field& entry) { write_entry(f, entry.bytes); });
      json_.end_object();
    } else if (f.count == cardinality::repeated) {
      json_.begin_array();
      write_elements(given, f);
      if (f.twin != nullptr) write_elements(given, *f.twin);
      json_.end_array();
    } else {
      write_one(f, given.value(f));
    }
    trail_.pop_back();
  }

  void write_entry(const field& f, std::string_view bytes) {
    wire_field key, value;
    while (!bytes.empty()) {
      const auto part = take_field(bytes);
      if (part.number > 2 || part.type != wire_type::length_delimited || (part.number == 2 && value.number != 0))
        throw invalid_message("has a malformed entry");
      (part.number == 1 ? key : value) = part;
    }
    json_.key(utf8(key.bytes));
    write_one(f, value);
  }

  void write_elements(const parsed_message& given, const field& f) {
    if (f.type == scalar::float32) return write_floats(floats_of(given, f));
    given.each(f, [&](const wire_field& one) {
      if (one.type != wire_type_of(f.type)) {
        for (auto packed = one.bytes; !packed.empty();) write_one(f, {.bits = take_varint(packed)});
      } else if (f.nested == nullptr || !one.bytes.empty() || f.nested->when_empty != message::omitted) {
        write_one(f, one);
      }
    });
  }

  void write_one(const field& f, const wire_field& given) {
    check_room();
    const auto low_bits = static_cast<std::uint32_t>(given.bits);
    switch (f.type) {
      case scalar::boolean: json_.raw(given.bits != 0 ? "true" : "false"); break;
      case scalar::int32:
      case scalar::int64: json_.number(static_cast<std::int64_t>(given.bits)); break;
      case scalar::uint32:
        if (given.bits != low_bits) throw invalid_message("does not fit 32 bits");
        [[fallthrough]];
      case scalar::uint64: json_.number(given.bits); break;
      case scalar::float32: json_.number(finite(std::bit_cast<float>(low_bits))); break;
      case scalar::float64: write_double(f, std::bit_cast<double>(given.bits)); break;
      case scalar::text: json_.text(utf8(given.bytes)); break;
      case scalar::enumeration: json_.text(enum_text(*f.choices, given.bits)); break;
      case scalar::null: json_.raw("null"); break;
      case scalar::message: write_message(*f.nested, given.bytes); break;
    }
  }

  /// In a payload, NaN and the infinities become null, as REST clients send them.
  void write_double(const field& f, double value) { json_.number(f.name == "double_value" ? value : finite(value)); }

  // ---- vectors

  /// The little-endian bytes of a repeated float. Valid until the next call.
  std::string_view floats_of(const parsed_message& given, const field& f) {
    std::string_view only_run;
    gathered_.clear();
    given.each(f, [&](const wire_field& one) {
      const auto single = std::bit_cast<std::array<char, sizeof(float)>>(static_cast<std::uint32_t>(one.bits));
      const bool packed = one.type == wire_type::length_delimited;
      if (one.bytes.size() % sizeof(float) != 0) throw invalid_message("ends inside a float");
      if (packed && only_run.empty() && gathered_.empty())
        only_run = one.bytes;
      else
        gathered_.append(std::exchange(only_run, {}))
            .append(packed ? one.bytes : std::string_view(single.data(), single.size()));
    });
    return gathered_.empty() ? only_run : gathered_;
  }

  void write_floats(std::string_view floats) {
    for (std::size_t at = 0; at < floats.size(); at += sizeof(float)) {
      float value = 0;
      std::memcpy(&value, floats.data() + at, sizeof value);
      check_room();
      json_.number(finite(value));
    }
  }

  void write_dense(std::string_view floats) {
    check_room();
    json_.begin_array();
    if (!floats.empty()) json_.packed_floats(floats);
    json_.end_array();
  }

  void write_dense_or_sparse(const parsed_message& given, const field& values, const field& indices) {
    if (!given.is_set(indices)) return write_dense(floats_of(given, values));
    json_.begin_object().key("indices");
    write_field(given, indices);
    json_.key("values");
    write_field(given, values);
    json_.end_object();
  }

  // ---- custom forms

  /// Older clients send every kind of vector as one flat list.
  void write_legacy_vector(const parsed_message& given) {
    const auto &data = given.named("data"), &indices = given.named("indices"), &count = given.named("vectors_count");
    if (!given.is_set(count)) return write_dense_or_sparse(given, data, indices);
    if (given.is_set(indices)) throw invalid_message("has both `indices` and `vectors_count`; set one");
    const auto floats = floats_of(given, data);
    const auto vectors = given.value(count).bits;
    if (floats.empty() || vectors == 0 || floats.size() / sizeof(float) % vectors != 0)
      throw invalid_message("has `data` whose length is no multiple of `vectors_count`");
    const auto vector_bytes = floats.size() / vectors;
    json_.begin_array();
    for (std::size_t at = 0; at < floats.size(); at += vector_bytes) write_dense(floats.substr(at, vector_bytes));
    json_.end_array();
  }

  void write_search_vector(const parsed_message& given) {
    const auto& name = given.named("vector_name");
    json_.key("vector");
    if (given.is_set(name)) {
      json_.begin_object().key("name");
      write_field(given, name);
      json_.key("vector");
    }
    write_dense_or_sparse(given, given.named("vector"), given.named("sparse_indices"));
    if (given.is_set(name)) json_.end_object();
  }

  void write_timestamp(const parsed_message& given) {
    const auto number = [&](std::string_view name) {
      return static_cast<std::int64_t>(given.value(given.named(name)).bits);
    };
    constexpr instant year_one{-62'135'596'800, 0};
    const instant at{number("seconds"), number("nanos")};
    if (at < year_one || at > last_instant || at.nanoseconds < 0 || at.nanoseconds > last_instant.nanoseconds)
      throw invalid_message("is not a time in the years 1 to 9999");
    json_.text(format_instant("%E4Y-%m-%dT%H:%M:%E9SZ", at));
  }

  void write_shard_keys(const parsed_message& given) {
    const auto &keys = given.named("shard_keys"), &fallback = given.named("fallback");
    if (!given.is_set(fallback)) return write_field(given, keys);
    std::size_t count = 0;
    given.each(keys, [&count](const wire_field&) { ++count; });
    if (count != 1) throw invalid_message("needs exactly one shard key beside `fallback`");
    json_.begin_object().key("target");
    write_elements(given, keys);
    write_member(given, fallback);
    json_.end_object();
  }

  static void check_index_type(const parsed_message& given) {
    const auto &type = given.named("field_type"), &params = given.named("field_index_params");
    if (!given.is_set(type) || !given.is_set(params)) return;
    const parsed_message options(*params.nested, given.value(params).bytes);
    if (options.chosen()->member != enum_text(*type.choices, given.value(type).bits))
      throw invalid_message("has `field_index_params` of another type than `field_type`");
  }

  json_sink json_;
  const std::size_t bytes_max_ = std::numeric_limits<std::size_t>::max();
  std::string_view collection_;
  std::vector<std::string_view> trail_;  ///< the names of the fields that it is inside
  std::string gathered_;
};

}  // namespace

result<checked_request> check_request(const method& called, std::string_view bytes, std::size_t json_bytes_max) {
  request_decoder decoder(json_bytes_max);
  try {
    auto target = decoder.decode(called, bytes);
    return checked_request{std::move(target), decoder.size()};
  } catch (const invalid_message& fault) {
    return failure::validation(decoder.place(), fault.what());
  } catch (const malformed_protobuf&) {
    return failure::validation(decoder.place(), "is not a well-formed protobuf message");
  } catch (const json_too_large&) {
    return failure(ec::payload_too_large, "The message is too large once it is decoded; send smaller batches");
  }
}

void translate_request(const method& called, std::string_view bytes, std::string& out) {
  request_decoder(out).decode(called, bytes);
}

std::string translate_part(const message& type, std::string_view bytes) {
  std::string json;
  request_decoder(json).decode_part(type, bytes);
  return json;
}

}  // namespace waggle::grpc
