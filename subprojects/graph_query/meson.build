project('graph_query', 'cpp', license: 'Apache-2.0')
meson.get_compiler('cpp').has_header('tao/pegtl.hpp', required: true)
deps = [subproject('base').get_variable('base_dep'), dependency('icu-uc'), dependency('icu-i18n'),
  dependency('libpcre2-8')]
unity = [find_program('waggle-unity'), '@OUTPUT@', '@INPUT@']
graph_query_lib = static_library('waggle_graph_query',
  custom_target(command: unity, output: 'values.unity.cpp', input: [
    'graph_query/budget.cpp', 'graph_query/error.cpp', 'graph_query/temporal/calendar.cpp',
    'graph_query/temporal/components.cpp', 'graph_query/temporal/duration.cpp', 'graph_query/temporal/iso8601.cpp',
    'graph_query/temporal/timeline.cpp', 'graph_query/temporal/zone_rules.cpp', 'graph_query/values/arithmetic.cpp',
    'graph_query/values/comparison.cpp', 'graph_query/values/java_regex.cpp', 'graph_query/values/printing.cpp',
    'graph_query/values/regex.cpp', 'graph_query/values/spatial_point.cpp', 'graph_query/values/type_spec.cpp',
    'graph_query/values/types.cpp', 'graph_query/values/unicode.cpp', 'graph_query/values/value.cpp']),
  custom_target(command: unity, output: 'store.unity.cpp', input: [
    'graph_query/store/adjacency.cpp', 'graph_query/store/embedding.cpp', 'graph_query/store/entities.cpp',
    'graph_query/store/graph.cpp', 'graph_query/store/index_options.cpp', 'graph_query/store/index_rules.cpp',
    'graph_query/store/memory_graph.cpp', 'graph_query/store/property_list.cpp', 'graph_query/store/range_index.cpp',
    'graph_query/store/read_set.cpp', 'graph_query/store/rebase.cpp', 'graph_query/store/text_index.cpp',
    'graph_query/store/writer.cpp']),
  custom_target(command: unity, output: 'procedures.unity.cpp', input: [
    'graph_query/procedures/catalog.cpp', 'graph_query/procedures/index_listings.cpp',
    'graph_query/procedures/merge_nodes_procedure.cpp', 'graph_query/procedures/schema_procedures.cpp',
    'graph_query/procedures/search_procedures.cpp', 'graph_query/procedures/server_procedures.cpp',
    'graph_query/procedures/write_procedures.cpp', 'graph_query/search/term_matching.cpp',
    'graph_query/search/text_query.cpp', 'graph_query/search/text_search.cpp', 'graph_query/search/vector_search.cpp']),
  custom_target(command: unity, output: 'functions.unity.cpp', input: [
    'graph_query/functions/conversion_functions.cpp', 'graph_query/functions/functions.cpp',
    'graph_query/functions/graph_functions.cpp', 'graph_query/functions/list_functions.cpp',
    'graph_query/functions/math_functions.cpp', 'graph_query/functions/spatial_functions.cpp',
    'graph_query/functions/string_functions.cpp', 'graph_query/functions/temporal_functions.cpp']),
  custom_target(command: unity, output: 'syntax.unity.cpp', input: [
    'graph_query/semantics/analysis.cpp', 'graph_query/semantics/anchors.cpp', 'graph_query/semantics/bind_clauses.cpp',
    'graph_query/semantics/bind_expressions.cpp', 'graph_query/semantics/bind_paths.cpp',
    'graph_query/semantics/bind_patterns.cpp', 'graph_query/semantics/bind_projection.cpp',
    'graph_query/syntax/cursor.cpp', 'graph_query/syntax/expression.cpp', 'graph_query/syntax/lexer.cpp',
    'graph_query/syntax/parse_atoms.cpp', 'graph_query/syntax/parse_clauses.cpp',
    'graph_query/syntax/parse_directives.cpp', 'graph_query/syntax/parse_operators.cpp',
    'graph_query/syntax/parse_paths.cpp', 'graph_query/syntax/parse_patterns.cpp',
    'graph_query/syntax/parse_schema.cpp', 'graph_query/syntax/parse_types.cpp']),
  custom_target(command: unity, output: 'planner.unity.cpp', input: [
    'graph_query/planner/access_paths.cpp', 'graph_query/planner/estimates.cpp',
    'graph_query/planner/partial_match.cpp', 'graph_query/planner/plan_builder.cpp',
    'graph_query/planner/plan_clauses.cpp', 'graph_query/planner/plan_counts.cpp', 'graph_query/planner/plan_match.cpp',
    'graph_query/planner/rewrites.cpp', 'graph_query/statement.cpp']),
  custom_target(command: unity, output: 'executor.unity.cpp', input: [
    'graph_query/executor/aggregation.cpp', 'graph_query/executor/evaluator.cpp',
    'graph_query/executor/hash_tables.cpp', 'graph_query/executor/list_lookup.cpp', 'graph_query/executor/plan.cpp',
    'graph_query/executor/profiler.cpp', 'graph_query/executor/reachability.cpp', 'graph_query/executor/rows.cpp',
    'graph_query/executor/scans.cpp', 'graph_query/executor/shortest_paths.cpp', 'graph_query/executor/traversal.cpp',
    'graph_query/executor/updates.cpp']),
  custom_target(command: unity, output: 'paths.unity.cpp', input: [
    'graph_query/executor/path_automaton.cpp', 'graph_query/executor/path_groups.cpp',
    'graph_query/executor/path_selection.cpp']),
  custom_target(command: unity, output: 'apoc.unity.cpp', input: [
    'graph_query/functions/apoc_collections.cpp', 'graph_query/functions/apoc_dates.cpp',
    'graph_query/functions/apoc_maps.cpp', 'graph_query/functions/apoc_text.cpp',
    'graph_query/procedures/census_procedures.cpp', 'graph_query/procedures/graph_census.cpp',
    'graph_query/procedures/path_procedures.cpp']),
  cpp_args: '-Wno-missing-field-initializers', dependencies: deps)
graph_query_dep = declare_dependency(link_with: graph_query_lib, include_directories: include_directories('.'), dependencies: deps)
