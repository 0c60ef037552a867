#pragma once
// The bytes of an operation's lists of ids and versions. Private to storage/log.
#include <string>
#include <vector>

#include "base/codec.hpp"
#include "storage/log/point_codec.hpp"

namespace waggle {

inline void put(byte_writer& w, const std::vector<std::string>& list) {
  w.varint(list.size());
  for (const auto& text : list) w.text(text);
}

inline std::vector<std::string> get_strings(byte_reader& r) {
  std::vector<std::string> list;
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) list.emplace_back(r.text());
  return list;
}

inline void put(byte_writer& w, const std::vector<seq_no>& list) {
  w.varint(list.size());
  for (const auto seq : list) w.varint(seq.value);
}

inline std::vector<seq_no> get_seqs(byte_reader& r) {
  std::vector<seq_no> list;
  const auto n = get_count(r);
  for (std::size_t i = 0; i < n && r.ok(); ++i) list.emplace_back(r.varint());
  return list;
}

}  // namespace waggle
