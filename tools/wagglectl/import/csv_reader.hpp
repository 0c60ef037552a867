#pragma once
// Delimited text. The vector is one column, or numbered columns such as v0 … vN. The other columns are the payload,
// each with one type; empty cells are left out.
#include <optional>

#include "tools/wagglectl/import/column_notations.hpp"
#include "tools/wagglectl/import/column_types.hpp"
#include "tools/wagglectl/import/csv_dialect.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/path_reader.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

/// How much of a file is read ahead for the types of its columns. Of a stream, only the sample is.
inline constexpr std::uint64_t typed_bytes_max = 256u << 20;

class payload_builder;

class csv_reader final : public record_reader {
 public:
  using record_reader::record_reader;
  result<void> open() override;

 private:
  enum class column_role : std::uint8_t { payload, id, text, vector, component, object, ignored };
  struct column {
    std::string name;
    column_role role = column_role::payload;
    column_format format;
  };

  void name_columns();
  field_survey survey(std::string_view data, path_survey& paths);
  result<void> assign_roles(const field_survey& fields, const path_survey& paths);
  std::vector<column_evidence> gather_evidence(byte_source& source, std::uint64_t start);
  result<void> assign_types(const std::vector<column_evidence>& evidence);
  void describe_dialect(bool decimal_commas);

  read_event read(import_record& out) override;
  /// The cells of the columns that paths_ reads, as an object of texts.
  result<json_value> cells_for_paths();
  // These give false, with reason_ set, when the record is to be rejected.
  bool read_vector(std::string_view cell, import_record& out);
  bool read_components(import_record& out);
  bool add_object(std::size_t i, payload_builder& payload);
  bool read_nested_roles(const json_value& cells, import_record& out);
  bool add_cell(std::size_t i, payload_builder& payload);

  csv_dialect dialect_;
  std::optional<csv_rows> rows_;
  std::vector<column> columns_;
  std::vector<std::size_t> components_;  ///< columns, in the vector's order
  bool numbers_rows_ = false;            ///< the first column has no name and counts the rows, as pandas and R write it
  lenient_json_parser parser_;
  std::vector<notation_evidence> notations_;  ///< for each column, until the types are assigned
  path_reader paths_;
  std::vector<std::size_t> path_columns_;  ///< those that it reads
  json_parser cells_parser_;
};

}  // namespace waggle::ctl
