#include "net/grpc/typed_requests.hpp"

namespace waggle::grpc {

const typed_method* typed_form_of(const method& called) {
  using qdrant::query_form, qdrant::read_form, qdrant::read_kind, qdrant::request_kind;
  static constexpr std::pair<std::string_view, typed_method> forms[] = {
      {"Query", read_form{read_kind::search}},
      {"QueryBatch", read_form{read_kind::batch}},
      {"QueryGroups", read_form{read_kind::groups}},
      {"Search", read_form{read_kind::search, query_form::search}},
      {"SearchBatch", read_form{read_kind::batch, query_form::search}},
      {"SearchGroups", read_form{read_kind::groups, query_form::search}},
      {"Recommend", read_form{read_kind::search, query_form::recommend}},
      {"RecommendBatch", read_form{read_kind::batch, query_form::recommend}},
      {"RecommendGroups", read_form{read_kind::groups, query_form::recommend}},
      {"Discover", read_form{read_kind::search, query_form::discover}},
      {"DiscoverBatch", read_form{read_kind::batch, query_form::discover}},
      {"Get", read_form{read_kind::by_id}},
      {"Scroll", read_form{read_kind::page}},
      {"Count", read_form{read_kind::count}},
      {"Facet", read_form{read_kind::facet}},
      {"Upsert", request_kind::upsert},
      {"Delete", request_kind::delete_points},
      {"UpdateVectors", request_kind::update_vectors},
      {"DeleteVectors", request_kind::delete_vectors},
      {"SetPayload", request_kind::set_payload},
      {"OverwritePayload", request_kind::overwrite_payload},
      {"DeletePayload", request_kind::delete_payload},
      {"ClearPayload", request_kind::clear_payload},
      {"UpdateBatch", request_kind::write},
  };
  constexpr std::string_view service = "/qdrant.Points/";
  if (!called.path.starts_with(service)) return nullptr;
  for (const auto& [name, form] : forms)
    if (name == called.path.substr(service.size())) return &form;
  return nullptr;
}

}  // namespace waggle::grpc
