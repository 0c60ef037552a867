#include "storage/schema/schema_memory.hpp"

#include <atomic>

#include "storage/schema/collection_schema.hpp"
#include "storage/schema_cell.hpp"

namespace waggle {
namespace {

/// About the size of its record. A collection with default settings stays below it.
constexpr std::size_t uncharged_schema_bytes = 512;
/// Kept even when the share is full, so that one tenant's large schemas do not slow down every other tenant.
constexpr std::size_t small_schema_bytes = 8U << 10U;
/// Unloading frees no schema, so the large ones may only fill this part of the budget.
constexpr std::uint64_t large_schemas_share = 32;

struct schema_account {
  std::shared_ptr<memory_budget> budget;
  std::atomic<std::uint64_t> large_bytes{0};  ///< of those that records keep
};

std::atomic<std::shared_ptr<schema_account>>& current_schema_account() {
  static std::atomic<std::shared_ptr<schema_account>> account;
  return account;
}

class charged_schema {
 public:
  explicit charged_schema(std::string_view notes) : schema_(notes), account_(current_schema_account().load()) {
    if (const auto bytes = schema_bytes(schema_); account_ && bytes > uncharged_schema_bytes)
      charge_ = memory_charge(*account_->budget, memory_use::indexes, bytes);
  }
  charged_schema(const charged_schema&) = delete;
  charged_schema& operator=(const charged_schema&) = delete;
  ~charged_schema() {
    if (has_share_) account_->large_bytes -= charge_.bytes();
  }

  const collection_schema& schema() const { return schema_; }

  /// Whether its record may keep it. Call it once.
  bool admit() {
    if (!schema_.is_compact()) return false;
    const auto bytes = charge_.bytes();
    if (bytes <= small_schema_bytes) return true;
    has_share_ = (account_->large_bytes += bytes) <= account_->budget->limit() / large_schemas_share;
    if (!has_share_) account_->large_bytes -= bytes;
    return has_share_;
  }

 private:
  const collection_schema schema_;
  const std::shared_ptr<schema_account> account_;  ///< keeps the budget alive for the charge
  memory_charge charge_;
  bool has_share_ = false;
};

template <class T>
std::size_t bytes_by_vector(const strict_limits::by_vector<T>& settings) {
  constexpr std::size_t node_bytes = 80;
  std::size_t bytes = 0;
  for (const auto& [name, setting] : settings) bytes += node_bytes + name.size();
  return bytes;
}

}  // namespace

std::size_t schema_bytes(const collection_schema& schema) {
  constexpr std::size_t index_bytes = 800;
  constexpr std::size_t option_growth = 10;  // a stopword of one letter becomes a string
  constexpr std::size_t dialects = 2, key_copies = 3;
  auto bytes =
      dialects * schema.vector_name().size() + schema.embedding_model().size() + schema.analysis_settings().size();
  bytes += schema.roles().query_prefix.size() + schema.roles().document_prefix.size();
  for (const auto& index : schema.filters(filter_dialect::qdrant).indexes.all())
    bytes += index_bytes + key_copies * index->key.size() + index->path.steps().size() * sizeof(payload_path::step) +
             option_growth * index->schema.size();
  if (const auto& words = schema.analysis().stop_words)
    for (const auto& word : *words) bytes += sizeof(std::string) + word.size();
  if (const auto& fields = schema.analysis().fields)
    for (const auto& field : *fields) bytes += sizeof(text_field) + field.key.size();
  if (const auto* strict = schema.strict())
    bytes += sizeof(strict_limits) + bytes_by_vector(strict->multivector_lengths) +
             bytes_by_vector(strict->sparse_lengths) + bytes_by_vector(strict->named_graphs);
  return bytes;
}

void charge_schemas_to(std::shared_ptr<memory_budget> budget) {
  auto account = budget ? std::make_shared<schema_account>() : nullptr;
  if (account) account->budget = std::move(budget);
  current_schema_account().store(std::move(account));
}

std::shared_ptr<const collection_schema> schema_cell::get(std::string_view notes) const {
  auto schema = kept_.load();
  if (schema) return schema;
  const auto charged = std::make_shared<charged_schema>(notes);
  schema = std::shared_ptr<const collection_schema>(charged, &charged->schema());
  if (charged->admit()) kept_.store(schema);
  return schema;
}

}  // namespace waggle
