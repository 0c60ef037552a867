// A collection's configuration, as log entries and the store hold it.
#include "storage/log/entry_codec.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t config_with_schema = 0x80;  // added to the metric
}  // namespace

void encode_config(std::string& out, const collection_config& c) {
  byte_writer w(out);
  w.text(c.name);
  w.varint(c.dimension);
  w.fixed(static_cast<std::uint8_t>(static_cast<std::uint8_t>(c.measure) |
                                    (c.has_new_vector_kinds() ? config_with_schema : 0)));
  w.text(c.description);
  w.text(c.embedding_provider);
  w.varint(c.hnsw.m);
  w.varint(c.hnsw.ef_construction);
  w.varint(c.hnsw.ef_search);
  w.text(c.quantization);
  w.varint(c.shard_count);
  w.varint(c.replication_factor);
  w.varint(c.write_consistency_factor);
  w.fixed(static_cast<std::uint8_t>(c.graph_enabled));
  if (c.has_new_vector_kinds()) vector_codec::write_schema(w, c.vectors);
}

collection_config decode_config(byte_reader& r) {
  const auto number = [&] { return static_cast<std::uint32_t>(r.varint()); };
  collection_config c;
  c.name = r.text();
  c.dimension = number();
  const auto marked = r.fixed<std::uint8_t>();
  const bool has_schema = (marked & config_with_schema) != 0;
  const auto measure = marked & ~config_with_schema;
  if (measure > static_cast<std::uint8_t>(has_schema ? metric::manhattan : metric::dot)) r.fail();
  c.measure = static_cast<metric>(measure);
  c.description = r.text();
  c.embedding_provider = r.text();
  c.hnsw.m = number();
  c.hnsw.ef_construction = number();
  c.hnsw.ef_search = number();
  c.quantization = r.text();
  c.shard_count = number();
  c.replication_factor = number();
  c.write_consistency_factor = number();
  c.graph_enabled = r.fixed<std::uint8_t>() != 0;
  if (has_schema) c.vectors = vector_codec::read_schema(r);
  return c;
}

}  // namespace waggle
