// The messages of searches, look-ups, pages, counts and facets.
#include <bit>

#include "base/time_slice.hpp"
#include "net/grpc/typed_requests.hpp"
#include "net/qdrant/example_queries.hpp"

namespace waggle::grpc {
namespace {

using ops::query_step;
using qdrant::query_form;
using qdrant::read_schema;

ops::payload_selection payload_selection_of(const field_value& selector, bool otherwise) {
  const auto choice = selector.only();
  ops::payload_selection shown;
  if (choice.is("include")) {
    shown.only = paths_of(choice.only());
  } else if (choice.is("exclude")) {
    shown.whole = true;
    shown.without = paths_of(choice.only());
  } else {
    expect(!choice || choice.is("enable"));
    shown.whole = choice ? choice.bits != 0 : otherwise;
  }
  return shown;
}

/// Returns the list of names, which `select_vectors` looks up.
field_value begin_selection(message_fields& m, bool with_payload, ops::selection& show) {
  show.payload = payload_selection_of(m.take("with_payload"), with_payload);
  const auto choice = m.take("with_vectors").only();
  show.vector = choice.bits != 0 || choice.is("include");
  if (!choice || choice.is("enable")) return {};
  expect(choice.is("include"));
  show.vector_names.emplace();
  return choice.only();
}

result<void> select_vectors(const field_value& names, const ops::vector_catalog& vectors, ops::selection& show) {
  result<void> known;
  names.each([&](const field_value& name) {
    if (known) known = qdrant::select_vector(show, name.bytes, vectors);
  });
  return known;
}

void read_selection(message_fields& m, const read_schema& schema, bool with_payload, ops::selection& show) {
  if (const auto names = begin_selection(m, with_payload, show)) expect(select_vectors(names, schema.vectors, show));
}

std::uint64_t positive(const field_value& number, std::uint64_t otherwise) {
  expect(number.bits_or(otherwise) != 0);
  return number.bits_or(otherwise);
}

/// A PointId, a Vector, or a message that holds one of the kinds of either.
void add_example(const field_value& given, std::vector<ops::example>& list) {
  expect(static_cast<bool>(given));
  const auto type = given.definition->type_name;
  if (type == "VectorInput" || type == "VectorExample" || type == "TargetVector")
    return add_example(given.only(), list);
  auto& made = list.emplace_back();
  if (type == "PointId")
    made.id = id_of(given);
  else
    made.vector = type == "Vector" ? vector_of(given) : chosen_vector(given);
}

void add_examples(const field_value& given, std::vector<ops::example>& list) {
  expect(list.size() + given.size() <= ops::query_examples_max);
  given.each([&list](const field_value& one) { add_example(one, list); });
}

void read_recommendation(message_fields& m, query_step& step) {
  for (const auto* name : {"positive", "positive_vectors"}) add_examples(m.take(name), step.positive);
  for (const auto* name : {"negative", "negative_vectors"}) add_examples(m.take(name), step.negative);
  const auto strategy = m.take("strategy");
  expect(qdrant::choose_strategy(strategy ? std::optional(strategy.enum_name()) : std::nullopt, step));
  expect(qdrant::finish_recommendation(step));
}

/// Without a target it is a context query.
void read_discovery(const field_value& pairs, const field_value& target, query_step& step) {
  expect(pairs.size() <= ops::query_examples_max);
  pairs.each([&step](const field_value& pair) {
    pair.read([&step](message_fields& m) {
      add_example(m.take("positive"), step.positive);
      add_example(m.take("negative"), step.negative);
    });
  });
  if (target) add_example(target, step.positive);
  expect(!step.positive.empty());
  step.what = target ? query_step::kind::discover : query_step::kind::context;
}

/// Of one query, with its prefetches.
class query_decoder {
 public:
  explicit query_decoder(const read_schema& schema) : schema_(schema) {}

  void read(message_fields& m, query_form form, ops::query_request& request) {
    read_selection(m, schema_, false, request.show);
    read_step(m, form, request.root);
    request.offset = m.take("offset").bits;
    expect(request.offset <= ops::points_max);
    expect(qdrant::finish_query(request, schema_.filters));
  }

 private:
  void read_step(message_fields& m, query_form form, query_step& step) {
    expect(++steps_ <= ops::query_steps_max);
    // In the older methods an absent number is zero.
    step.asked.limit = positive(m.take("limit"), form == query_form::query ? limits::search_limit_default : 0);
    step.limit = ops::limit_to_run(step.asked.limit);
    m.take("prefetch").each([&](const field_value& one) {
      one.read([&](message_fields& inner) { read_step(inner, query_form::query, step.prefetch.emplace_back()); });
    });
    read_question(m, form, step);
    if (const auto name = m.take(form == query_form::search ? "vector_name" : "using")) step.using_name = name.bytes;
    if (const auto least = m.take("score_threshold"))
      step.threshold = std::bit_cast<float>(static_cast<std::uint32_t>(least.bits));
    m.take("lookup_from").read([&step](message_fields& from) {
      step.lookup_from = from.take("collection_name").bytes;
      step.lookup_name = from.take("vector_name").bytes;
    });
    m.take("params").read([&](message_fields& params) { read_params(params, step); });
    if (const auto own = m.take("filter")) step.asked.own = filter_of(own, schema_.filters);
    expect(qdrant::check_step(step));
  }

  void read_params(message_fields& m, query_step& step) const {
    step.asked.ef = m.take("hnsw_ef").bits;
    step.ef = std::min<std::uint64_t>(step.asked.ef, limits::ef_search_max);
    step.exact = m.take("exact").bits != 0;
    m.take("idf").read([&](message_fields& idf) {
      step.asks_idf = true;
      step.idf_corpus = filter_of(idf.take("corpus"), schema_.filters);
    });
    // The rest tunes Qdrant's own index.
    m.take("quantization").read([&step](message_fields& hints) {
      step.asked.oversampling = std::bit_cast<double>(hints.take("oversampling").bits);
      hints.take("ignore");
      hints.take("rescore");
    });
    m.take("indexed_only");
    m.take("acorn");
  }

  void read_question(message_fields& m, query_form form, query_step& step) const {
    if (form == query_form::recommend) return read_recommendation(m, step);
    if (form == query_form::discover) return read_discovery(m.take("context"), m.take("target"), step);
    if (form == query_form::search) {
      step.what = query_step::kind::nearest;
      step.positive.emplace_back().vector = flat_vector(m.take("vector"), m.take("sparse_indices"));
    } else if (const auto query = m.take("query")) {
      read_query(query, step);
    }
  }

  void read_query(const field_value& query, query_step& step) const {
    const auto choice = query.only();
    step.what = query_step::kind::nearest;
    if (choice.is("nearest")) return add_example(choice, step.positive);
    if (choice.is("nearest_with_mmr"))
      return choice.read([&step](message_fields& m) {
        add_example(m.take("nearest"), step.positive);
        expect(qdrant::example_reader(step).mmr(json_parts().translate(m.take("mmr"))));
      });
    if (choice.is("recommend")) return choice.read([&step](message_fields& m) { read_recommendation(m, step); });
    if (choice.is("context")) return read_discovery(choice.only(), {}, step);
    if (choice.is("discover"))
      return choice.read([&](message_fields& m) { read_discovery(m.take("context").only(), m.take("target"), step); });
    if (choice.is("fusion")) return expect(qdrant::choose_fusion(choice.enum_name(), step));
    expect(qdrant::read_query_object(json_parts().translate(query), schema_.filters, schema_.vectors, step));
  }

  const read_schema& schema_;
  std::size_t steps_ = 0;
};

qdrant::search_read searches_of(message_fields& m, qdrant::read_form form, const read_schema& schema) {
  qdrant::search_read read{{}, form.kind == qdrant::read_kind::batch};
  const auto add = [&](message_fields& one) {
    query_decoder(schema).read(one, form.query, read.queries.emplace_back());
  };
  if (!read.batch) {
    add(m);
    return read;
  }
  const auto list = m.take_any();
  expect(!list || list.definition->member == "searches");
  list.each([&add](const field_value& one) {
    end_slice_if_over();
    one.read(add);
  });
  return read;
}

qdrant::group_read groups_of(message_fields& m, query_form form, const read_schema& schema) {
  const auto size = positive(m.take("group_size"), form == query_form::query ? 3 : 0);
  expect(size <= qdrant::group_read::size_max);
  qdrant::group_read read{{}, expect(qdrant::grouping_by(m.take("group_by").bytes, size)), std::nullopt};
  query_decoder(schema).read(m, form, read.query);
  m.take("with_lookup").read([&read](message_fields& lookup) {
    ops::selection begun;
    const auto names = begin_selection(lookup, true, begun);
    const auto select = [begun, names](const ops::vector_catalog& vectors) -> result<ops::selection> {
      auto show = begun;
      if (const auto known = select_vectors(names, vectors, show); !known) return known.error();
      return show;
    };
    read.lookup = qdrant::lookup_source{std::string(lookup.take("collection").bytes), select};
  });
  return read;
}

qdrant::id_read id_read_of(message_fields& m, const read_schema& schema) {
  qdrant::id_read read{ids_of(m.take("ids")), {}};
  read_selection(m, schema, true, read.show);
  return read;
}

qdrant::page_read page_of(message_fields& m, const read_schema& schema) {
  qdrant::page_read read;
  read.limit = positive(m.take("limit"), read.limit);
  if (const auto offset = m.take("offset")) read.offset = id_of(offset);
  if (const auto order = m.take("order_by")) read.order = expect(ops::ordering::parse(json_parts().translate(order)));
  read.accept = filter_of(m.take("filter"), schema.filters);
  read_selection(m, schema, true, read.show);
  expect(qdrant::check_page(read));
  return read;
}

qdrant::facet_read facet_of(message_fields& m, const read_schema& schema) {
  const auto key = m.take("key").bytes;
  expect(payload_path::parse(key, "key"));
  return {std::string(key), positive(m.take("limit"), limits::search_limit_default),
          filter_of(m.take("filter"), schema.filters), m.take("exact").bits != 0};
}

qdrant::read_request read_of(message_fields& m, qdrant::read_form form, const read_schema& schema) {
  switch (form.kind) {
    case qdrant::read_kind::groups: return groups_of(m, form.query, schema);
    case qdrant::read_kind::by_id: return id_read_of(m, schema);
    case qdrant::read_kind::page: return page_of(m, schema);
    case qdrant::read_kind::facet: return facet_of(m, schema);
    case qdrant::read_kind::count:
      return qdrant::count_read{filter_of(m.take("filter"), schema.filters), m.take("exact").bits_or(1) != 0};
    default: return searches_of(m, form, schema);
  }
}

std::size_t steps_in(const field_value& list) {
  std::size_t steps = 0;
  list.each([&steps](const field_value& one) {
    steps += 1 + steps_in(message_fields(*one.definition->nested, one.bytes).take("prefetch"));
  });
  return steps;
}

}  // namespace

std::size_t count_steps(const method& called, std::string_view bytes) {
  return steps_in({&*std::ranges::find(called.request->fields, "searches", &field::member), 0, bytes});
}

std::optional<qdrant::read_request> decode_read(const method& called, qdrant::read_form form, std::string_view bytes,
                                                const read_schema& schema) {
  try {
    message_fields m(*called.request, bytes);
    auto request = read_of(m, form, schema);
    m.finish();
    return request;
  } catch (const needs_translation&) {
    return std::nullopt;
  }
}

}  // namespace waggle::grpc
