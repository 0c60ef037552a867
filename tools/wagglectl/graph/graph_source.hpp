#pragma once
// The files of one argument of a graph import, which can be read as records any number of times. One thread at a time.
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/graph/graph_header.hpp"
#include "tools/wagglectl/import/source_stream.hpp"
#include "tools/wagglectl/import/temporary_file.hpp"

namespace waggle::ctl {

struct graph_file {
  std::string name;                      ///< for messages
  std::string path;                      ///< that of the copy, for a pipe
  std::unique_ptr<temporary_file> copy;  ///< of a pipe
  bool counts_lines = true;              ///< else a position is a record's number
};

struct record_place {
  const graph_file* file = nullptr;
  std::uint64_t position = 0;

  bool operator==(const record_place&) const = default;
  /// Such as "people.csv:7".
  std::string text() const;
};

struct graph_record {
  record_place place;
  entity_kind kind = entity_kind::node;
  std::string id, start, end;  ///< external ids as JSON; "" = none
  std::vector<std::string> labels;
  std::string type;
  std::string properties;  ///< the members of a JSON object
  std::string problem;     ///< why the record is rejected; "" = it is not
};

/// Returns false to end the scan.
using record_visitor = std::function<bool(const graph_record&)>;

/// What holds for all sources of an import.
struct source_settings {
  const graph_import_options& options;
  declared_types types;
  std::set<std::string, std::less<>> names_seen;  ///< of fields; those with a role also in lower case
};

class graph_source {
 public:
  graph_source(source_argument argument, std::vector<graph_file> files, source_settings& settings);
  virtual ~graph_source() = default;
  graph_source(const graph_source&) = delete;
  graph_source& operator=(const graph_source&) = delete;

  /// Decides how the files are read. Call it once, before scan().
  virtual result<void> open() = 0;
  /// Fails if a file cannot be read to its end.
  result<void> scan(const record_visitor& visit);

  const std::vector<graph_file>& files() const { return files_; }
  /// How it is read, in words for the user.
  const std::vector<std::pair<std::string, std::string>>& layout() const { return layout_; }
  /// What is left out or converted. Complete after the first scan.
  std::vector<std::string> warnings() const;
  /// The properties that records give as strings and that Cypher must convert.
  const declared_types& temporal_properties() const { return temporal_; }
  /// The Cypher that creates an export's indexes and constraints.
  const std::vector<std::string>& index_statements() const { return index_statements_; }
  bool has_temporary_ids() const { return has_temporary_ids_; }

 protected:
  virtual result<bool> scan_file(graph_file& file, const record_visitor& visit) = 0;
  result<std::unique_ptr<source_stream>> stream_of(const graph_file& file, const char* format) const;
  reader_options reading_options() const;
  void describe(const graph_header& header, bool with_properties);
  void note_names(const graph_header& header);
  /// Counts `what` for the current record.
  void warn(const std::string& what);

  // These build `record_`. After a problem, the first one is kept.
  void begin_record(record_place place, entity_kind kind);
  void reject(std::string why);
  /// The text of an id, of labels or of a type.
  void set_role(const graph_field& field, std::string_view text);
  void add_label(std::string_view label);
  void add_property(std::string_view name, std::string_view written, const result<std::string>& json);
  void finish_record(const graph_header& header);

  source_argument argument_;
  std::vector<graph_file> files_;
  source_settings& settings_;
  std::vector<std::pair<std::string, std::string>> layout_;
  std::vector<std::string> notes_;
  declared_types temporal_;
  graph_record record_;
  std::vector<std::string> index_statements_;
  bool has_temporary_ids_ = false;

 private:
  void check_name(std::string_view what, std::string_view name);
  std::string external_id(const graph_field& field, std::string_view text);

  struct warning {
    std::uint64_t count = 0;
    record_place first;
  };
  std::map<std::string, warning> warnings_;
  bool scanned_ = false;
};

std::unique_ptr<graph_source> make_table_source(source_argument argument, std::vector<graph_file> files,
                                                source_settings& settings, source_format format);
std::unique_ptr<graph_source> make_json_source(source_argument argument, std::vector<graph_file> files,
                                               source_settings& settings);

using graph_sources = std::vector<std::unique_ptr<graph_source>>;
/// Opens all that the options name. Pipes are copied to temporary files. `settings` must outlive the sources.
outcome<graph_sources> open_graph_sources(source_settings& settings);

}  // namespace waggle::ctl
