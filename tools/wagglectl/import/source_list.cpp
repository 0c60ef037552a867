#include "tools/wagglectl/import/source_list.hpp"

#include <fnmatch.h>
#include <glob.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <span>
#include <system_error>
#include <utility>

#include "tools/wagglectl/import/extractor.hpp"
#include "tools/wagglectl/import/folder_walk.hpp"
#include "tools/wagglectl/import/ignore_rules.hpp"
#include "tools/wagglectl/import/source_format.hpp"
#include "tools/wagglectl/import/source_stream.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
namespace fs = std::filesystem;

bool is_folder(const fs::path& path) {
  std::error_code ignored;
  return fs::is_directory(path, ignored);
}

bool path_exists(const fs::path& path) {
  std::error_code error;
  return fs::exists(path, error) || error;
}

/// `root` is the last folder that the user named.
source_file file_at(const fs::path& path, const fs::path& root, const std::string& format) {
  std::error_code error;
  fs::path name = path.lexically_normal();
  if (name.is_absolute() || *name.begin() == "..") {
    const fs::path folder = (fs::absolute(root.empty() ? "." : root, error) / "").lexically_normal().parent_path();
    name = fs::absolute(path, error).lexically_normal().lexically_relative(folder.parent_path());
  }
  const auto bytes = fs::file_size(path, error);
  return {path.string(), name.string(), format, error ? 0 : bytes};
}

/// Whether a link leads the path out of `root`.
bool leaves_folder(const fs::path& path, const fs::path& root) {
  std::error_code error;
  const auto target = fs::canonical(path, error);
  if (error) return false;
  const auto inside = target.lexically_relative(fs::canonical(root.empty() ? "." : root, error));
  return error || inside.empty() || *inside.begin() == "..";
}

std::vector<fs::path> plain_glob(const std::string& pattern) {
  glob_t found{};
  std::vector<fs::path> paths;
  if (::glob(pattern.c_str(), 0, nullptr, &found) == 0) paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  ::globfree(&found);
  return paths;
}

/// `**` stands for any number of folders.
result<std::vector<fs::path>> expand_glob(const std::string& pattern) {
  const auto stars = pattern.find("**");
  if (stars == std::string::npos) return plain_glob(pattern);
  const std::string tail = pattern.substr(stars + (pattern.compare(stars, 3, "**/") == 0 ? 3 : 1));
  std::vector<fs::path> paths;
  for (const auto& folder : plain_glob(stars == 0 ? "." : pattern.substr(0, stars))) {
    if (!is_folder(folder)) continue;
    const auto below = walk_folder(folder, {}, false);
    if (!below) return below.error();
    for (const auto& file : below->files) {
      const std::string rest = "/" + file.lexically_relative(folder).string();
      bool matches = false;
      for (auto at = rest.find('/'); at != std::string::npos && !matches; at = rest.find('/', at + 1))
        matches = ::fnmatch(tail.c_str(), &rest[at + 1], FNM_PATHNAME) == 0;
      if (matches) paths.push_back(file);
    }
  }
  return paths;
}

bool is_readme(std::string_view name) { return name.starts_with("readme") || name.starts_with("licen"); }

/// Texts, unless they are only the README and licence of a data set; else Parquet; else the only format there is. The
/// extractor's files beside records leave the choice to the user.
result<std::optional<source_format>> folder_format(const fs::path& folder, const std::vector<fs::path>& files) {
  std::set<source_format> formats;
  bool has_readme = false, has_extracted = false;
  for (const auto& file : files) {
    const std::string name = lower_ascii(file.filename().string());
    const bool is_extracted = !extracted_format(name).empty() && !name.starts_with("~$");
    const auto format = format_by_ending(name);
    const bool readme = (is_extracted || format == source_format::documents) && is_readme(name);
    has_readme = has_readme || readme;
    has_extracted = has_extracted || (is_extracted && !readme);
    if (format && !readme && name.find(".waggle-import-") == std::string::npos) formats.insert(*format);
  }
  if (formats.contains(source_format::documents)) return std::optional(source_format::documents);
  if (has_extracted || (formats.empty() && has_readme)) formats.insert(source_format::documents);
  if (formats.contains(source_format::parquet) && !has_extracted) return std::optional(source_format::parquet);
  if (formats.size() <= 1) return formats.empty() ? std::nullopt : std::optional(*formats.begin());
  std::string names;
  for (const auto format : formats) names.append(names.empty() ? "" : "|").append(format_name(format));
  return failure(ec::validation_error,
                 folder.string() + " has files of several formats; choose with --format " + names);
}

/// Whether rules for the folder `/` leave out the path or a folder above it, if `root` is taken for that folder.
bool is_excluded_by(const ignore_rules& rules, const fs::path& path, const fs::path& root) {
  const auto below = "/" / path.lexically_normal().lexically_relative(root.empty() ? "." : root.lexically_normal());
  for (auto above = below.parent_path(); above.has_relative_path(); above = above.parent_path())
    if (rules.ignores(above, true)) return true;
  return rules.ignores(below, is_folder(path));
}

/// A few by their names, and more by their endings, the most frequent first.
std::string summary_of_skipped(const std::vector<std::string>& names) {
  constexpr std::size_t named_max = 5;
  const auto count = std::to_string(names.size()) + (names.size() == 1 ? " file" : " files") + " of other formats (";
  if (names.size() <= named_max) return count + name_list(names) + ")";
  std::map<std::string, std::size_t> by_ending;
  for (const auto& name : names) ++by_ending[lower_ascii(fs::path(name).extension().string())];
  std::vector<std::pair<std::string, std::size_t>> counts(by_ending.begin(), by_ending.end());
  std::ranges::stable_sort(counts, std::greater(), [](const auto& one) { return one.second; });
  std::string endings;
  for (const auto& [ending, files] : counts)
    endings.append(endings.empty() ? "" : ", ")
        .append(std::to_string(files) + " ")
        .append(ending.empty() ? "without an ending" : ending);
  return count + endings + "; --list-skipped names them)";
}

/// An export lists the tenant's graph as a collection, whose points are not meant for another collection.
bool is_graph(const exported_collection& collection) { return collection.name == ":graph"; }
constexpr std::string_view graph_remedy = "load it with `wagglectl graph import`";

class source_lister {
 public:
  explicit source_lister(const import_options& options) : options_(options), unmatched_(options.excluded) {
    std::erase_if(unmatched_, [](const std::string& pattern) { return pattern.starts_with('!'); });
  }

  result<source_list> list() {
    const std::string& first = options_.sources.front();
    const bool single = options_.sources.size() == 1;
    if (single && !is_folder(first) && !is_glob(first)) return one_file(first);
    if (single && is_folder(first))
      if (const auto exported = read_export_manifest(first); !exported.empty()) return from_export(first, exported);
    list_.several = true;
    for (const auto& argument : options_.sources)
      if (auto added = add_argument(argument); !added) return added.error();
    if (options_.format == "auto") sort_out_word_vectors();
    const std::string skipped = summary_of_skipped(skipped_);
    const std::string links = "links out of the folder (" + name_list(links_) + "); --follow-links reads them";
    if (list_.files.empty() && list_.extracted.empty() && !links_.empty())
      return failure(ec::validation_error, "There is nothing to import in " + first + " but " + links);
    if (!links_.empty()) list_.notes.push_back("left out: " + links);
    const auto ignored = "what .gitignore or --exclude names (" + name_list(list_.ignored) + ")" +
                         (options_.no_ignore ? "" : "; --no-ignore reads what .gitignore names");
    if (list_.files.empty() && list_.extracted.empty() && !list_.ignored.empty())
      return failure(ec::validation_error, "All documents in " + first + " are among " + ignored);
    if (!unmatched_.empty()) list_.notes.push_back("no file matches --exclude " + name_list(unmatched_));
    if (!list_.ignored.empty()) list_.notes.push_back("left out: " + ignored);
    if (list_.files.empty() && list_.extracted.empty())
      return failure(ec::validation_error,
                     "There is nothing to import in " + first +
                         (skipped_.empty() ? "" : ", only " + skipped + "; name them with a glob and give --format"));
    if (!skipped_.empty()) list_.notes.push_back("left out: " + skipped + "; see --format");
    for (const auto* names : {&skipped_, &list_.ignored})
      for (const auto& name : std::span(*names).first(options_.list_skipped ? names->size() : 0))
        list_.notes.push_back("left out: " + name);
    return std::move(list_);
  }

 private:
  static bool is_glob(const std::string& argument) {
    return argument.find_first_of("*?[") != std::string::npos && !path_exists(argument);
  }

  bool holds_word_vectors(const source_file& file) const {
    if (file.format != "documents" || lower_ascii(file.path).find(".txt") == std::string::npos) return false;
    std::error_code ignored;
    if (!fs::is_regular_file(file.path, ignored)) return false;
    const auto stream = source_stream::open(file.path, "auto", options_.encoding);
    return stream && (*stream)->format() == source_format::word2vec;
  }

  /// GloVe's files end like documents. Beside real ones they are left out, because no collection takes both.
  void sort_out_word_vectors() {
    std::vector<std::string> names;
    bool has_documents = options_.sync || !list_.extracted.empty();
    for (auto& file : list_.files) {
      if (holds_word_vectors(file)) {
        file.format = "word2vec";
        names.push_back(file.name);
      }
      has_documents = has_documents || file.format == "documents";
    }
    if (!has_documents || names.empty()) return;
    std::erase_if(list_.files, [](const source_file& file) { return file.format == "word2vec"; });
    list_.notes.push_back("left out: the vectors in " + name_list(names) +
                          "; import them by themselves, or read them as text with --format documents");
    if (list_.files.empty()) skipped_.insert(skipped_.end(), names.begin(), names.end());
  }

  result<source_list> one_file(const fs::path& path) {
    std::error_code ignored;
    list_.resumable = path != "-" && fs::is_regular_file(path, ignored);
    if (!list_.resumable) {
      list_.files.push_back({path.string(), "", options_.format});
      return std::move(list_);
    }
    for (const auto& one : read_export_manifest(path.parent_path())) {
      // With --start-id, the user asks for the vectors alone, numbered.
      const bool vectors = one.files.size() > 1 && path.filename() == one.files[1] && !options_.start_id_given &&
                           path_exists(path.parent_path() / one.files[0]);
      if (path.filename() == one.files[0] || vectors) return exported_files(path.parent_path(), one);
    }
    list_.files.push_back(file_at(path, path.parent_path(), options_.format));
    return std::move(list_);
  }

  result<source_list> exported_files(const fs::path& folder, const exported_collection& collection) {
    if (is_graph(collection))
      return failure(
          ec::validation_error,
          in_quotes(collection.files[0]) + " holds the tenant's graph, not a collection; " + std::string(graph_remedy));
    list_.files.push_back(file_at(folder / collection.files[0], folder, "jsonl"));
    if (collection.files.size() > 1) list_.vectors_path = (folder / collection.files[1]).string();
    list_.exported = collection;
    return std::move(list_);
  }

  result<source_list> from_export(const fs::path& folder, std::vector<exported_collection> collections) {
    if (collections.size() > 1 && std::erase_if(collections, is_graph) > 0)
      list_.notes.push_back("the export's graph is left out; " + std::string(graph_remedy));
    std::vector<std::string> files;
    for (const auto& one : collections) {
      if (collections.size() == 1 || one.name == options_.collection) return exported_files(folder, one);
      files.push_back(one.files[0]);
    }
    return failure(ec::validation_error, "The export has several collections; import one of " + name_list(files));
  }

  result<void> add_argument(const std::string& argument) {
    if (argument == "-") return failure(ec::validation_error, "Standard input cannot be combined with other sources");
    if (!is_glob(argument)) {
      if (!path_exists(argument))
        return failure(ec::io_error, "Cannot open " + argument + ": No such file or directory");
      return add_path(argument, is_folder(argument) ? fs::path(argument) : fs::path(argument).parent_path());
    }
    auto paths = expand_glob(argument);
    if (!paths) return paths.error();
    if (paths->empty()) return failure(ec::io_error, "No file matches " + argument);
    const fs::path root = fs::path(argument.substr(0, argument.find_first_of("*?["))).parent_path();
    skip_links_out(*paths, root);
    skip_excluded(*paths, root);
    for (const auto& path : *paths)
      if (auto added = add_path(path, root); !added) return added;
    return {};
  }

  result<void> add_path(const fs::path& path, const fs::path& root) {
    if (!is_folder(path)) {
      if (options_.format == "auto" && add_extracted(path, root)) return {};
      add_file(path, root, options_.format != "auto" || format_by_ending(path.string()).has_value());
      return {};
    }
    auto wanted = format_by_name(options_.format);
    if (wanted == source_format::tsv || wanted == source_format::postgres) wanted = source_format::csv;
    if (!wanted && options_.sync) wanted = source_format::documents;
    // A repository often ignores its data, so .gitignore holds for documents only.
    const bool by_gitignore = !options_.no_ignore && (!wanted || wanted == source_format::documents);
    auto found = walk_folder(path, options_.excluded, by_gitignore);
    if (!found) return found.error();
    skip_links_out(found->files, root);
    if (!wanted) {
      const auto format = folder_format(path, found->files);
      if (!format) return format.error();
      wanted = *format;
      if (by_gitignore && !found->ignored.empty()) take_ignored_records(path, root, *found, wanted);
    }
    for (const auto& one : found->ignored) note_ignored(one, path);
    const bool has_documents = !wanted || wanted == source_format::documents;
    for (const auto& file : found->files)
      if (!has_documents || !add_extracted(file, root))
        add_file(file, root, wanted && format_by_ending(file.string()) == wanted);
    return {};
  }

  /// Replaces `found` and `format` if the folder is one of records, once its ignored files are counted.
  void take_ignored_records(const fs::path& folder, const fs::path& root, folder_files& found,
                            std::optional<source_format>& format) {
    const auto is_document = [](const fs::path& file) {
      const auto name = lower_ascii(file.filename().string());
      return !is_readme(name) &&
             (format_by_ending(name) == source_format::documents || !extracted_format(name).empty());
    };
    if (std::ranges::any_of(found.files, is_document)) return;
    auto all = walk_folder(folder, options_.excluded, false);
    if (!all) return;
    std::erase_if(all->files,
                  [&](const fs::path& path) { return !options_.follow_links && leaves_folder(path, root); });
    const auto of_all = folder_format(folder, all->files);
    if (!of_all || !*of_all || *of_all == source_format::documents) return;
    found = std::move(*all);
    format = *of_all;
  }

  void note_ignored(const fs::path& path, const fs::path& root) {
    list_.ignored.push_back(path.string());
    std::erase_if(unmatched_, [&](const std::string& pattern) {
      ignore_rules rule;
      add_exclusion(rule, "/", root, pattern);
      return is_excluded_by(rule, path, root);
    });
  }

  /// Of a glob, whose fixed start is `root`.
  void skip_excluded(std::vector<fs::path>& paths, const fs::path& root) {
    ignore_rules rules;
    for (const auto& pattern : options_.excluded) add_exclusion(rules, "/", root, pattern);
    std::erase_if(paths, [&](const fs::path& path) {
      const bool is_excluded = is_excluded_by(rules, path, root);
      if (is_excluded) note_ignored(path, root);
      return is_excluded;
    });
  }

  /// Whoever may write to a folder must not be able to publish any file that the importing user can read.
  void skip_links_out(std::vector<fs::path>& paths, const fs::path& root) {
    if (options_.follow_links) return;
    std::erase_if(paths, [&](const fs::path& path) {
      if (!leaves_folder(path, root)) return false;
      links_.push_back(file_at(path, root, "").name);
      return true;
    });
  }

  /// False if the file is not for the extractor.
  bool add_extracted(const fs::path& path, const fs::path& root) {
    if (extracted_format(path.string()).empty()) return false;
    const bool is_office_lock = path.filename().string().starts_with("~$");
    if (!is_office_lock) list_.extracted.push_back(file_at(path, root, "documents"));
    return true;
  }

  void add_file(const fs::path& path, const fs::path& root, bool wanted) {
    // An interrupted import keeps its progress in such a file.
    if (path.filename().string().find(".waggle-import-") != std::string::npos) return;
    const bool document = options_.format == "auto" && format_by_ending(path.string()) == source_format::documents;
    auto file = file_at(path, root, document ? "documents" : options_.format);
    if (wanted)
      list_.files.push_back(std::move(file));
    else
      skipped_.push_back(std::move(file.name));
  }

  const import_options& options_;
  source_list list_;
  std::vector<std::string> skipped_, links_;
  std::vector<std::string> unmatched_;  ///< patterns of --exclude
};

}  // namespace

result<source_list> list_sources(const import_options& options) { return source_lister(options).list(); }

}  // namespace waggle::ctl
