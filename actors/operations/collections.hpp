#pragma once
// Collection management. Listing, summaries and flushes are `database::list`, `summarize` and `flush`.
#include <map>

#include "actors/operations/context.hpp"
#include "actors/operations/query.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/embedding_roles.hpp"
#include "storage/log/fwd.hpp"
#include "storage/log/precondition.hpp"

namespace waggle::ops {

/// What a collection has beside its configuration; stored with it as JSON.
struct collection_notes {
  vector_name vector;
  bool vector_deleted = false;  ///< the default vector, by its name; its dimension stays in the configuration
  std::map<std::string, std::string>
      params;  ///< JSON of what was asked for and has no other place, by name: hnsw_config, on_disk_payload, …
  std::string metadata;                        ///< JSON object, or ""
  std::map<std::string, std::string> indexes;  ///< JSON of the schema, by key
  std::string text_analysis;                   ///< JSON of the settings; "": the basic analysis
  std::string embedding_model;                 ///< of its provider when it was created; "": not known
  embedding_roles roles;                       ///< likewise
  bool stages_documents = false;
  std::string vector_source;  ///< its name, unless the configuration or the points tell
  bool is_replacement = false;

  /// "" when there is nothing to keep. VALIDATION_ERROR: it could not be read again.
  result<std::string> text() const;
};
result<collection_notes> notes_of(const collection_record& record);
/// Adds what every new collection notes: the default text analysis unless it has one, and its provider's model.
void add_creation_notes(const context& c, const collection_config& config, collection_notes& notes);
/// "" if the collection does not know it.
std::string embedding_model_of(const collection_record& record);
inline vector_catalog catalog_of(const collection_config& config, const collection_notes& notes) {
  return {config, notes.vector_deleted ? std::nullopt : std::optional(notes.vector)};
}

/// Returns the operation id. `change` is called again when another request has changed the notes meanwhile.
reply<std::uint64_t> change_notes(context& c, const std::string& name,
                                  std::function<result<void>(collection_notes&)> change);

/// Sets one member of the notes unless it is there, apart from the request's id. NOT_READY if the name has gone to
/// another collection.
reply<void> add_note(context& c, const collection_reader& reader, std::string_view member, std::string_view json);

struct wanted_collection {
  collection_config config;
  collection_notes notes;
  bool strict_replication = false;  ///< refuses a replication factor above the cluster's
};
reply<write_outcome> create_collection(context& c, wanted_collection& wanted);
reply<write_outcome> delete_collection(context& c, const std::string& name, bool purge = false);
/// One change of name, settings, TTL, index or encoding, if every node supports it. `step`: see `command_of`.
reply<write_outcome> alter_collection(context& c, const std::string& name, operation change,
                                      std::string_view step = {});

/// Several changes. Each is a write of its own.
struct collection_change {
  hnsw_params graph;
  std::string quantization;
  std::optional<std::uint64_t> replication_factor;
  std::map<std::string, json_value> params;  ///< to merge into those of the notes
  json_value metadata;
  std::vector<vector_space> spaces = {};  ///< those whose index changes

  result<void> merge_into(collection_notes& notes) const;
};
reply<void> change_collection(context& c, const std::string& name, const collection_config& now,
                              const collection_change& wanted);
/// Returns whether its texts will be indexed again.
reply<bool> change_text_analysis(context& c, const std::string& name, const collection_reader& reader,
                                 json_value settings);
/// Both return whether segments will be rebuilt. `quantization` is a valid name.
reply<bool> reindex(context& c, const std::string& name, const collection_reader& reader, const hnsw_params& after,
                    std::string_view step = {});
reply<bool> reencode(context& c, const std::string& name, const std::string& quantization);
/// All or none. `known_by`: names under which an affected collection may exist.
reply<void> change_aliases(context& c, change_aliases_op& op, const std::vector<std::string>& known_by,
                           bool only_deletes);

/// What is known of a collection beside its records.
struct collection_state {
  std::uint64_t indexed_points = 0;  ///< in graphs
  std::uint64_t segments = 0;
  std::map<std::string, std::uint64_t> points_with;  ///< by indexed key
};
reply<collection_state> inspect_collection(context& c, const collection_reader& reader, const collection_notes& notes);

struct empty_list {
  std::vector<std::string> names;
  std::size_t total = 0;  ///< of all collections
};
/// Those that nobody would miss: an alias shows that one is used, and what snapshots hold can come back.
reply<empty_list> empty_collections(context& c, bool remove);

/// For a snapshot or a job. A repeated request gets the same one.
std::string new_id(const context& c);
reply<snapshot_record> create_snapshot(context& c, const std::string& name);
/// `incomplete` gets the ids of those that only some shards of a distributed collection have.
reply<std::vector<snapshot_record>> list_snapshots(context& c, const collection_reader& reader,
                                                   std::vector<std::string>* incomplete = nullptr);
/// Also an incomplete one.
reply<void> delete_snapshot(context& c, const std::string& name, const std::string& id);
/// The caller has just checked `only_if`. Apply checks it again where it can: not for a distributed collection.
reply<write_outcome> restore_snapshot(context& c, const std::string& name, const std::string& id,
                                      const precondition_op* only_if = nullptr);

}  // namespace waggle::ops
