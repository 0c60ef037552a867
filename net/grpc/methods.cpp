#include "net/grpc/methods.hpp"

#include <algorithm>

namespace waggle::grpc {
namespace {

struct method_row {
  std::string_view path, request, response, verb, route;
};

// clang-format off
constexpr method_row method_rows[] = {
    {"/grpc.health.v1.Health/Check", "grpc.health.v1.HealthCheckRequest", "grpc.health.v1.HealthCheckResponse", "GET", "/qdrant/readyz"},
    {"/qdrant.Qdrant/HealthCheck", "HealthCheckRequest", "HealthCheckReply", "GET", "/qdrant"},
    {"/qdrant.Collections/List", "ListCollectionsRequest", "ListCollectionsResponse", "GET", "/qdrant/collections"},
    {"/qdrant.Collections/Create", "CreateCollection", "CollectionOperationResponse", "PUT", "/qdrant/collections/{collection_name}"},
    {"/qdrant.Collections/Get", "GetCollectionInfoRequest", "GetCollectionInfoResponse", "GET", "/qdrant/collections/{collection_name}"},
    {"/qdrant.Collections/Update", "UpdateCollection", "CollectionOperationResponse", "PATCH", "/qdrant/collections/{collection_name}"},
    {"/qdrant.Collections/Delete", "DeleteCollection", "CollectionOperationResponse", "DELETE", "/qdrant/collections/{collection_name}"},
    {"/qdrant.Collections/CollectionExists", "CollectionExistsRequest", "CollectionExistsResponse", "GET", "/qdrant/collections/{collection_name}/exists"},
    {"/qdrant.Collections/UpdateAliases", "ChangeAliases", "CollectionOperationResponse", "POST", "/qdrant/collections/aliases"},
    {"/qdrant.Collections/ListAliases", "ListAliasesRequest", "ListAliasesResponse", "GET", "/qdrant/aliases"},
    {"/qdrant.Collections/ListCollectionAliases", "ListCollectionAliasesRequest", "ListAliasesResponse", "GET", "/qdrant/collections/{collection_name}/aliases"},
    {"/qdrant.Collections/CollectionClusterInfo", "CollectionClusterInfoRequest", "CollectionClusterInfoResponse", "GET", "/qdrant/collections/{collection_name}/cluster"},
    {"/qdrant.Collections/UpdateCollectionClusterSetup", "UpdateCollectionClusterSetupRequest", "UpdateCollectionClusterSetupResponse", "POST", "/qdrant/collections/{collection_name}/cluster"},
    {"/qdrant.Collections/CreateShardKey", "CreateShardKeyRequest", "CreateShardKeyResponse", "PUT", "/qdrant/collections/{collection_name}/shards"},
    {"/qdrant.Collections/DeleteShardKey", "DeleteShardKeyRequest", "DeleteShardKeyResponse", "POST", "/qdrant/collections/{collection_name}/shards/delete"},
    {"/qdrant.Collections/ListShardKeys", "ListShardKeysRequest", "ListShardKeysResponse", "GET", "/qdrant/collections/{collection_name}/shards"},
    {"/qdrant.Points/Upsert", "UpsertPoints", "PointsOperationResponse", "PUT", "/qdrant/collections/{collection_name}/points"},
    {"/qdrant.Points/Delete", "DeletePoints", "PointsOperationResponse", "POST", "/qdrant/collections/{collection_name}/points/delete"},
    {"/qdrant.Points/UpdateVectors", "UpdatePointVectors", "PointsOperationResponse", "PUT", "/qdrant/collections/{collection_name}/points/vectors"},
    {"/qdrant.Points/DeleteVectors", "DeletePointVectors", "PointsOperationResponse", "POST", "/qdrant/collections/{collection_name}/points/vectors/delete"},
    {"/qdrant.Points/SetPayload", "SetPayloadPoints", "PointsOperationResponse", "POST", "/qdrant/collections/{collection_name}/points/payload"},
    {"/qdrant.Points/OverwritePayload", "SetPayloadPoints", "PointsOperationResponse", "PUT", "/qdrant/collections/{collection_name}/points/payload"},
    {"/qdrant.Points/DeletePayload", "DeletePayloadPoints", "PointsOperationResponse", "POST", "/qdrant/collections/{collection_name}/points/payload/delete"},
    {"/qdrant.Points/ClearPayload", "ClearPayloadPoints", "PointsOperationResponse", "POST", "/qdrant/collections/{collection_name}/points/payload/clear"},
    {"/qdrant.Points/UpdateBatch", "UpdateBatchPoints", "UpdateBatchResponse", "POST", "/qdrant/collections/{collection_name}/points/batch"},
    {"/qdrant.Points/CreateFieldIndex", "CreateFieldIndexCollection", "PointsOperationResponse", "PUT", "/qdrant/collections/{collection_name}/index"},
    {"/qdrant.Points/DeleteFieldIndex", "DeleteFieldIndexCollection", "PointsOperationResponse", "DELETE", "/qdrant/collections/{collection_name}/index/{field_name}"},
    {"/qdrant.Points/CreateVectorName", "CreateVectorNameRequest", "PointsOperationResponse", "PUT", "/qdrant/collections/{collection_name}/vectors/{vector_name}"},
    {"/qdrant.Points/DeleteVectorName", "DeleteVectorNameRequest", "PointsOperationResponse", "DELETE", "/qdrant/collections/{collection_name}/vectors/{vector_name}"},
    {"/qdrant.Points/Get", "GetPoints", "GetResponse", "POST", "/qdrant/collections/{collection_name}/points"},
    {"/qdrant.Points/Scroll", "ScrollPoints", "ScrollResponse", "POST", "/qdrant/collections/{collection_name}/points/scroll"},
    {"/qdrant.Points/Count", "CountPoints", "CountResponse", "POST", "/qdrant/collections/{collection_name}/points/count"},
    {"/qdrant.Points/Facet", "FacetCounts", "FacetResponse", "POST", "/qdrant/collections/{collection_name}/facet"},
    {"/qdrant.Points/Query", "QueryPoints", "QueryResponse", "POST", "/qdrant/collections/{collection_name}/points/query"},
    {"/qdrant.Points/QueryBatch", "QueryBatchPoints", "QueryBatchResponse", "POST", "/qdrant/collections/{collection_name}/points/query/batch"},
    {"/qdrant.Points/QueryGroups", "QueryPointGroups", "QueryGroupsResponse", "POST", "/qdrant/collections/{collection_name}/points/query/groups"},
    {"/qdrant.Points/Search", "SearchPoints", "SearchResponse", "POST", "/qdrant/collections/{collection_name}/points/search"},
    {"/qdrant.Points/SearchBatch", "SearchBatchPoints", "SearchBatchResponse", "POST", "/qdrant/collections/{collection_name}/points/search/batch"},
    {"/qdrant.Points/SearchGroups", "SearchPointGroups", "SearchGroupsResponse", "POST", "/qdrant/collections/{collection_name}/points/search/groups"},
    {"/qdrant.Points/Recommend", "RecommendPoints", "RecommendResponse", "POST", "/qdrant/collections/{collection_name}/points/recommend"},
    {"/qdrant.Points/RecommendBatch", "RecommendBatchPoints", "RecommendBatchResponse", "POST", "/qdrant/collections/{collection_name}/points/recommend/batch"},
    {"/qdrant.Points/RecommendGroups", "RecommendPointGroups", "RecommendGroupsResponse", "POST", "/qdrant/collections/{collection_name}/points/recommend/groups"},
    {"/qdrant.Points/Discover", "DiscoverPoints", "DiscoverResponse", "POST", "/qdrant/collections/{collection_name}/points/discover"},
    {"/qdrant.Points/DiscoverBatch", "DiscoverBatchPoints", "DiscoverBatchResponse", "POST", "/qdrant/collections/{collection_name}/points/discover/batch"},
    {"/qdrant.Points/SearchMatrixPairs", "SearchMatrixPoints", "SearchMatrixPairsResponse", "POST", "/qdrant/collections/{collection_name}/points/search/matrix/pairs"},
    {"/qdrant.Points/SearchMatrixOffsets", "SearchMatrixPoints", "SearchMatrixOffsetsResponse", "POST", "/qdrant/collections/{collection_name}/points/search/matrix/offsets"},
    {"/qdrant.Snapshots/Create", "CreateSnapshotRequest", "CreateSnapshotResponse", "POST", "/qdrant/collections/{collection_name}/snapshots"},
    {"/qdrant.Snapshots/List", "ListSnapshotsRequest", "ListSnapshotsResponse", "GET", "/qdrant/collections/{collection_name}/snapshots"},
    {"/qdrant.Snapshots/Delete", "DeleteSnapshotRequest", "DeleteSnapshotResponse", "DELETE", "/qdrant/collections/{collection_name}/snapshots/{snapshot_name}"},
    {"/qdrant.Snapshots/CreateFull", "CreateFullSnapshotRequest", "CreateSnapshotResponse", "POST", "/qdrant/snapshots"},
    {"/qdrant.Snapshots/ListFull", "ListFullSnapshotsRequest", "ListSnapshotsResponse", "GET", "/qdrant/snapshots"},
    {"/qdrant.Snapshots/DeleteFull", "DeleteFullSnapshotRequest", "DeleteSnapshotResponse", "DELETE", "/qdrant/snapshots/{snapshot_name}"},
};
// clang-format on

std::vector<std::string> fixed_segments(std::string_view route) {
  std::vector<std::string> segments;
  while (!route.empty()) {
    const auto segment = route.substr(1, route.find('/', 1) - 1);
    segments.emplace_back(segment.starts_with('{') ? std::string_view() : segment);
    route.remove_prefix(segment.size() + 1);
  }
  return segments;
}

}  // namespace

std::span<const method> all_methods() {
  static const auto methods = [] {
    const auto& messages = qdrant_schema().messages;
    std::vector<method> all;
    for (const auto& row : method_rows)
      all.push_back({row.path, &messages.at(row.request), &messages.at(row.response), row.verb, row.route,
                     fixed_segments(row.route)});
    return all;
  }();
  return methods;
}

const method* find_method(std::string_view path) {
  const auto methods = all_methods();
  const auto found = std::ranges::find(methods, path, &method::path);
  return found == methods.end() ? nullptr : &*found;
}

}  // namespace waggle::grpc
