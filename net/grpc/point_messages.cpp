// The Points service, without its searches: writes, payload indexes, and reads by id or by filter.
#include <string_view>

#include "net/grpc/schema.hpp"

namespace waggle::grpc {

constexpr std::string_view point_notation = R"(
field update_filter Filter;
field update_mode ?UpdateMode;
field points_selector PointsSelector flat;

enum UpdateMode: Upsert InsertOnly UpdateOnly;
PointStruct: 1 id PointId required, 3 payload %Value, 4 vectors Vectors >vector;
PointVectors: 1 id PointId required, 2 vectors Vectors >vector required;
PointsIdsList bare: 1 ids *PointId;
PointsSelector: 1 points |PointsIdsList, 2 filter |Filter;

UpsertPoints: 1 collection_name, 2 wait, 3 points *PointStruct required, 4 ordering, 5 shard_key_selector,
  6 update_filter, 7 timeout, 8 update_mode;
DeletePoints: 1 collection_name, 2 wait, 3 points PointsSelector flat, 4 ordering, 5 shard_key_selector, 6 timeout;
UpdatePointVectors: 1 collection_name, 2 wait, 3 points *PointVectors required, 4 ordering, 5 shard_key_selector,
  6 update_filter, 7 timeout;
DeletePointVectors: 1 collection_name, 2 wait, 3 points_selector, 4 vectors VectorsSelector >vector required,
  5 ordering, 6 shard_key_selector, 7 timeout;
SetPayloadPoints: 1 collection_name, 2 wait, 3 payload %Value required, 5 points_selector, 6 ordering,
  7 shard_key_selector, 8 key ?string, 9 timeout;
DeletePayloadPoints: 1 collection_name, 2 wait, 3 keys *string required, 5 points_selector, 6 ordering,
  7 shard_key_selector, 8 timeout;
ClearPayloadPoints: 1 collection_name, 2 wait, 3 points PointsSelector flat, 4 ordering, 5 shard_key_selector,
  6 timeout;

PointsUpdateOperation.PointStructList: 1 points *PointStruct required, 2 shard_key_selector, 3 update_filter,
  4 update_mode;
PointsUpdateOperation.SetPayload: 1 payload %Value required, 2 points_selector, 3 shard_key_selector, 4 key ?string;
PointsUpdateOperation.OverwritePayload: 1 payload %Value required, 2 points_selector, 3 shard_key_selector,
  4 key ?string;
PointsUpdateOperation.DeletePayload: 1 keys *string required, 2 points_selector, 3 shard_key_selector;
PointsUpdateOperation.UpdateVectors: 1 points *PointVectors required, 2 shard_key_selector, 3 update_filter;
PointsUpdateOperation.DeleteVectors: 1 points_selector, 2 vectors VectorsSelector >vector required,
  3 shard_key_selector;
PointsUpdateOperation.DeletePoints: 1 points PointsSelector flat, 2 shard_key_selector;
PointsUpdateOperation.ClearPayload: 1 points PointsSelector flat, 2 shard_key_selector;
PointsUpdateOperation: 1 upsert |PointsUpdateOperation.PointStructList, 2 delete_deprecated |PointsSelector >delete,
  3 set_payload |PointsUpdateOperation.SetPayload, 4 overwrite_payload |PointsUpdateOperation.OverwritePayload,
  5 delete_payload |PointsUpdateOperation.DeletePayload, 6 clear_payload_deprecated |PointsSelector >clear_payload,
  7 update_vectors |PointsUpdateOperation.UpdateVectors, 8 delete_vectors |PointsUpdateOperation.DeleteVectors,
  9 delete_points |PointsUpdateOperation.DeletePoints >delete, 10 clear_payload |PointsUpdateOperation.ClearPayload;
UpdateBatchPoints: 1 collection_name, 2 wait, 3 operations *PointsUpdateOperation required, 4 ordering, 5 timeout;

enum UpdateStatus: UnknownUpdateStatus> Acknowledged Completed ClockRejected WaitTimeout;
UpdateResult: 1 operation_id ?uint64, 2 status UpdateStatus;
PointsOperationResponse: 1 result UpdateResult, 2 time;
UpdateBatchResponse: 1 result *UpdateResult, 2 time;

enum FieldType: FieldTypeKeyword>keyword FieldTypeInteger>integer FieldTypeFloat>float FieldTypeGeo>geo
  FieldTypeText>text FieldTypeBool>bool FieldTypeDatetime>datetime FieldTypeUuid>uuid;
CreateFieldIndexCollection @field_index: 1 collection_name, 2 wait, 3 field_name string,
  4 field_type ?FieldType >field_schema fallback, 5 field_index_params PayloadIndexParams >field_schema, 6 ordering,
  7 timeout;
DeleteFieldIndexCollection: 1 collection_name, 2 wait, 3 field_name string path, 4 ordering, 5 timeout;

DenseVectorCreationConfig: 1 size uint64, 2 distance Distance, 3 multivector_config MultiVectorConfig,
  4 datatype ?Datatype;
SparseVectorCreationConfig: 1 modifier ?Modifier, 2 datatype ?Datatype;
CreateVectorNameRequest: 1 collection_name, 2 wait, 3 vector_name string path,
  4 dense_config |DenseVectorCreationConfig >dense, 5 sparse_config |SparseVectorCreationConfig >sparse, 6 timeout,
  7 ordering;
DeleteVectorNameRequest: 1 collection_name, 2 wait, 3 vector_name string path, 4 timeout, 5 ordering;

enum Direction: Asc Desc;
StartFrom bare: 1 float |double, 2 integer |int64, 3 timestamp |google.protobuf.Timestamp, 4 datetime |string;
OrderBy: 1 key string, 2 direction ?Direction, 3 start_from StartFrom;
OrderValue bare: 1 int |int64, 2 float |double;
RetrievedPoint: 1 id PointId, 2 payload %Value, 4 vectors VectorsOutput >vector, 5 shard_key ShardKey,
  6 order_value OrderValue;

GetPoints: 1 collection_name, 2 ids *PointId required, 4 with_payload, 5 with_vectors, 6 read_consistency,
  7 shard_key_selector, 8 timeout;
GetResponse: 1 result *RetrievedPoint, 2 time;
ScrollPoints: 1 collection_name, 2 filter, 3 offset PointId, 4 limit ?uint32, 6 with_payload, 7 with_vectors,
  8 read_consistency, 9 shard_key_selector, 10 order_by OrderBy, 11 timeout;
ScrollResponse: 1 next_page_offset PointId >result.next_page_offset, 2 result *RetrievedPoint >result.points, 3 time;
CountPoints: 1 collection_name, 2 filter, 3 exact ?bool, 4 read_consistency, 5 shard_key_selector, 6 timeout;
CountResult: 1 count uint64;
CountResponse: 1 result CountResult, 2 time;
FacetCounts: 1 collection_name, 2 key string, 3 filter, 4 limit ?uint64, 5 exact ?bool, 6 timeout, 7 read_consistency,
  8 shard_key_selector;
FacetValue bare: 1 string_value |string, 2 integer_value |int64, 3 bool_value |bool;
FacetHit: 1 value FacetValue, 2 count uint64;
FacetResponse: 1 hits *FacetHit >result.hits, 2 time;
)";

}  // namespace waggle::grpc
