#include "graph_query/executor/updates.hpp"

#include <algorithm>
#include <cmath>
#include <optional>
#include <utility>

#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/traversal.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/index_options.hpp"

namespace waggle::graph_query {
namespace {

std::vector<token> intern_labels(const expression_ptr& labels, context& c) {
  std::vector<token> tokens;
  if (!labels) return tokens;
  if (labels->kind == expression_kind::label) return {c.writer.intern(labels->name.text)};
  for (const auto& name : label_names(*labels, c)) tokens.push_back(c.writer.intern(name));
  return tokens;
}

value evaluate_map(const expression& e, context& c) {
  const auto given = evaluate(e, c);
  if (!given.is_in(types::map | types::entity))
    fail_at(e.at, errors::wrong_type, "Properties must be a MAP, but are {}", name_of(given.type()));
  return properties_of(c.data, given);
}

property_list new_properties(const node_pattern& element, bool merging, context& c) {
  property_list properties;
  if (!element.properties) return properties;
  const auto& source = *element.properties;
  const auto add = [&](const std::string& key, const value& content) {
    if (merging && (content.is_null() || (content.is(value_type::floating) && std::isnan(content.as_number()))))
      fail_at(source.at, errors::merge_of_null, "MERGE cannot match or create `{}` as null or NaN", key);
    if (!content.is_null()) c.writer.assign(properties, c.writer.intern(key), content);
  };
  if (source.kind == expression_kind::map && !source.repeats_key) {
    properties.reserve(source.keys.size());
    for (std::size_t i = 0; i < source.keys.size(); ++i) add(source.keys[i], evaluate(source.operand(i), c));
    return properties;
  }
  const auto given = evaluate_map(source, c);
  properties.reserve(given.as_map().size());
  for (const auto& [key, content] : given.as_map()) add(key, content);
  return properties;
}

void create_path(const path_pattern& path, bool merging, context& c) {
  for (const auto& node : path.nodes) {
    if (node.id.was_bound) continue;
    const auto labels = intern_labels(node.labels, c);
    c.row[node.id.variable] = c.writer.insert_node(labels, new_properties(node, merging, c));
  }
  for (std::size_t i = 0; i < path.relationships.size(); ++i) {
    const auto& r = path.relationships[i];
    const auto type = intern_labels(r.labels, c);
    if (type.size() != 1) fail_at(r.labels->at, errors::no_single_type, "A new relationship needs exactly one type");
    auto properties = new_properties(r, merging, c);
    auto start = path.nodes[i].id.variable;
    auto end = path.nodes[i + 1].id.variable;
    if (r.way == direction::incoming) std::swap(start, end);
    c.row[r.id.variable] = c.writer.insert_relationship(type[0], c.row[start], c.row[end], std::move(properties));
  }
  if (path.id.variable != no_slot) c.row[path.id.variable] = path_value(path, c);
}

std::string key_name(const expression& key, context& c) {
  if (key.kind == expression_kind::property) return key.name.text;
  const auto name = evaluate(key.operand(1), c);
  if (!name.is(value_type::string))
    fail_at(key.at, errors::key_not_string, "A key must be a STRING, but is {}", name_of(name.type()));
  return name.as_string();
}

/// Of several items, all set a property of one variable. They read the entity as it was before them, as in Neo4j.
void apply_together(std::span<const set_item> items, context& c) {
  const auto& item = items[0];
  const bool sets_labels = item.kind == set_kind::add_labels || item.kind == set_kind::remove_labels;
  const auto entity = evaluate_as(sets_labels ? types::node : types::entity, "SET or REMOVE", *item.entity, c);
  if (entity.is_null()) return;
  if (item.kind == set_kind::property) {
    value_map properties;
    for (const auto& each : items) {
      auto key = key_name(*each.key, c);
      properties.emplace_back(std::move(key), evaluate(*each.source, c));
    }
    c.writer.set_properties(entity, properties, false);
  } else if (item.kind == set_kind::add_labels) {
    c.writer.add_labels(entity, intern_labels(item.source, c));
  } else if (item.kind == set_kind::remove_labels) {
    std::vector<token> labels;
    for (const auto& name : label_names(*item.source, c)) labels.push_back(c.data.find_token(name));
    c.writer.remove_labels(entity, labels);
  } else {
    c.writer.set_properties(entity, evaluate_map(*item.source, c).as_map(), item.kind == set_kind::replace_properties);
  }
}

void apply_items(const std::vector<set_item>& items, context& c) {
  const auto names_property = [](const set_item& item) {
    return item.kind == set_kind::property && item.key->kind == expression_kind::property &&
           item.entity->kind == expression_kind::variable;
  };
  const auto are_apart = [&](const set_item& a, const set_item& b) {
    return !names_property(a) || !names_property(b) || a.entity->variable != b.entity->variable;
  };
  for (std::size_t first = 0, end = 1; first < items.size(); ++end)
    if (end == items.size() || are_apart(items[first], items[end]))
      apply_together(std::span(items).first(end).subspan(std::exchange(first, end)), c);
}

/// Runs a writing step on rows that were collected before.
class write_pass {
 public:
  write_pass(const row_step& step, const row_buffer& input, row_buffer& output, context& c)
      : step_(step), input_(input), output_(output), c_(c) {}

  void run_rows(std::size_t first, std::size_t end) {
    for (auto row = first; row < end; ++row) {
      input_.load(row, c_);
      step_(c_, [&] {
        output_.append(c_);
        return true;
      });
    }
  }

  void run_batches(const subquery_clause& call, const std::vector<slot>& introduced) {
    // LangChain looks for these words, and then repeats the statement outside a transaction.
    if (!c_.batches.commit)
      fail(errors::cannot_commit,
           "IN TRANSACTIONS commits its batches, but tried to execute in an explicit transaction");
    const auto batch_rows = evaluate_row_count(*call.batch_rows, c_);
    if (batch_rows == 0) fail_at(call.batch_rows->at, errors::out_of_range, "A batch needs at least one row");
    for (std::size_t first = 0, end = 0; first < input_.size(); first = end) {
      end = first + std::min<std::size_t>(batch_rows, input_.size() - first);
      const auto error = run_batch(call, first, end);
      if (!error) continue;
      pass_on_failed(call, introduced, first, end, status_of(true, value::string(*error)));
      if (call.on_error != after_failure::skip_the_rest) continue;
      return pass_on_failed(call, introduced, end, input_.size(), status_of(false, {}));
    }
  }

 private:
  /// For REPORT STATUS.
  value status_of(bool started, const value& error) const {
    return value::map({{"committed", value::boolean(started && error.is_null())},
                       {"errorMessage", error},
                       {"started", value::boolean(started)},
                       {"transactionId", started ? value::string("batch-" + std::to_string(batches_)) : value()}});
  }

  void pass_on_failed(const subquery_clause& call, const std::vector<slot>& introduced, std::size_t first,
                      std::size_t end, const value& status) {
    for (auto row = first; row < end; ++row) {
      input_.load(row, c_);
      for (const auto s : introduced) c_.row[s] = s == call.status.variable ? status : value();
      output_.append(c_);
    }
  }

  /// Returns the error if it failed and was rolled back. A limit always ends the statement.
  std::optional<std::string> run_batch(const subquery_clause& call, std::size_t first, std::size_t end) {
    ++batches_;
    if (call.status.variable != no_slot) c_.row[call.status.variable] = status_of(true, {});
    for (;;) {
      if (c_.batches.begin) c_.batches.begin();
      // In a newer state, names that were added in vain have no token or another one.
      std::ranges::fill(c_.tokens, no_token);
      const auto roll_back = c_.writer.savepoint();
      const auto rows_before = output_.size();
      std::optional<std::string> failure;
      graph_changes changes;
      try {
        run_rows(first, end);
        changes = c_.writer.finish();
      } catch (const query_error& error) {
        if (call.on_error == after_failure::fail || error.code.type == errors::out_of_memory.type) throw;
        failure = error.message;
      }
      if (!failure && c_.batches.commit(changes)) {
        std::ranges::fill(c_.tokens, no_token);
        return std::nullopt;
      }
      roll_back();
      output_.truncate(rows_before);
      if (failure) return failure;
    }
  }

  const row_step& step_;
  const row_buffer& input_;
  row_buffer& output_;
  context& c_;
  std::size_t batches_ = 0;
};

}  // namespace

stream_step barrier(const clause& owner, row_step step, bool is_last) {
  auto kept = owner.visible;
  kept.insert(kept.end(), owner.introduced.begin(), owner.introduced.end());
  if (is_last) kept.clear();
  return [&owner, step = std::move(step), kept = std::move(kept)](context& c, row_source input, consumer emit) {
    row_buffer after(kept);
    {
      row_buffer before(owner.visible);
      input([&] {
        before.append(c);
        return true;
      });
      try {
        write_pass pass(step, before, after, c);
        if (const auto* call = std::get_if<subquery_clause>(&owner.body); call && call->batch_rows) {
          pass.run_batches(*call, owner.introduced);
        } else {
          pass.run_rows(0, before.size());
        }
      } catch (query_error& error) {
        if (error.at == no_offset) error.at = owner.at;
        throw;
      }
    }
    return after.replay(c, emit);
  };
}

row_step create_paths(const create_clause& clause) {
  return [&clause](context& c, consumer emit) {
    for (const auto& path : clause.paths) create_path(path, false, c);
    return emit();
  };
}

row_step set_items(const set_clause& clause) {
  return [&clause](context& c, consumer emit) {
    apply_items(clause.items, c);
    return emit();
  };
}

row_step delete_entities(const delete_clause& clause) {
  return [&clause](context& c, consumer emit) {
    // All targets are evaluated first: one may be read from another.
    value_list targets;
    for (const auto& e : clause.targets) targets.push_back(evaluate_as(types::entity | types::path, "DELETE", *e, c));
    for (const auto& target : targets) {
      if (target.is_null()) continue;
      for (const auto& entity : target.is(value_type::path) ? std::span(target.as_list()) : std::span(&target, 1)) {
        budget::spend();
        c.writer.erase(entity, clause.detach);
      }
    }
    return emit();
  };
}

row_step merge_path(const clause& owner, plan_ptr match) {
  return [&owner, match = std::move(match)](context& c, consumer emit) {
    const auto& merge = std::get<merge_clause>(owner.body);
    row_buffer matches(owner.introduced);
    run(match, c, [&] {
      matches.append(c);
      return true;
    });
    if (matches.size() == 0) {
      create_path(merge.pattern.paths[0], true, c);
      apply_items(merge.on_create, c);
      return emit();
    }
    return matches.replay(c, [&] {
      apply_items(merge.on_match, c);
      return emit();
    });
  };
}

row_step for_each_element(const foreach_clause& clause, plan_ptr body) {
  return [&clause, body = std::move(body)](context& c, consumer emit) {
    const auto list = evaluate_as(types::list, "FOREACH", *clause.list, c);
    if (list.is_null()) return emit();
    for (const auto& item : list.as_list()) {
      c.row[clause.element.variable] = item;
      run(body, c, [] { return true; });
    }
    return emit();
  };
}

row_step change_schema(const schema_clause& clause) {
  return [&clause](context& c, consumer emit) {
    const auto name = clause.name ? evaluate(*clause.name, c) : value::string("");
    if (clause.name && (!name.is(value_type::string) || name.as_string().empty()))
      fail_at(clause.name->at, errors::wrong_type, "The name must be a STRING that is not empty");
    if (clause.drop) {
      c.writer.drop_index(name.as_string(), clause.constraint, clause.conditional);
      return emit();
    }
    index_definition index{name.as_string(), clause.entities};
    index.unique = clause.constraint;
    index.kind = clause.kind;
    for (const auto& label : clause.labels)
      (index.label == no_token ? index.label : index.more_labels.emplace_back()) = c.writer.intern(label.text);
    for (const auto& key : clause.properties) index.properties.push_back(c.writer.intern(key.text));
    apply_options(index, clause.options ? evaluate_as(types::map, "OPTIONS", *clause.options, c) : value());
    c.writer.create_index(std::move(index), clause.conditional);
    return emit();
  };
}

}  // namespace waggle::graph_query
