// What the services share: request options, ids, payloads, vectors, selectors and filters.
#include <string_view>

#include "net/grpc/schema.hpp"

namespace waggle::grpc {

constexpr std::string_view shared_notation = R"(
field collection_name string path;
field wait ?bool query;
field timeout ?uint64 query;
field ordering WriteOrdering query;
field read_consistency ReadConsistency query >consistency;
field shard_key_selector ShardKeySelector >shard_key;
field filter Filter;
field with_payload WithPayloadSelector;
field with_vectors WithVectorsSelector >with_vector;
field time double;
field on_disk ?bool;
field memory ?Memory;

enum WriteOrderingType: Weak Medium Strong;
WriteOrdering bare: 1 type WriteOrderingType;
enum ReadConsistencyType: All Majority Quorum;
ReadConsistency bare: 1 type |ReadConsistencyType, 2 factor |uint64;
ShardKey bare: 1 keyword |string, 2 number |uint64;
ShardKeySelector @shard_keys: 1 shard_keys *ShardKey, 2 fallback ShardKey;
google.protobuf.Timestamp @timestamp: 1 seconds int64, 2 nanos int32;

PointId bare: 1 num |uint64, 2 uuid |string;
Value bare empty=null: 4 string_value |string, 3 integer_value |int64, 2 double_value |double, 5 bool_value |bool,
  1 null_value |NullValue, 6 struct_value |Struct, 7 list_value |ListValue;
Struct bare: 1 fields %Value;
ListValue bare: 1 values *Value;

DenseVector bare: 1 data *float dense;
SparseVector: 2 indices *uint32 required, 1 values *float required;
SparseIndices bare: 1 data *uint32;
MultiDenseVector bare: 1 vectors *DenseVector;
Document: 1 text string, 3 model string, 4 options %Value;
Image: 1 image Value required, 2 model string, 3 options %Value;
InferenceObject: 1 object Value required, 2 model string, 3 options %Value;
Vector bare @vector: 1 data *float custom, 2 indices SparseIndices custom, 3 vectors_count ?uint32 custom,
  101 dense |DenseVector, 102 sparse |SparseVector, 103 multi_dense |MultiDenseVector, 104 document |Document,
  105 image |Image, 106 object |InferenceObject;
NamedVectors bare: 1 vectors %Vector;
Vectors bare: 1 vector |Vector, 2 vectors |NamedVectors;
VectorOutput bare: 1 data *float ignored, 2 indices SparseIndices ignored, 3 vectors_count ?uint32 ignored,
  101 dense |DenseVector, 102 sparse |SparseVector, 103 multi_dense |MultiDenseVector;
NamedVectorsOutput bare: 1 vectors %VectorOutput;
VectorsOutput bare: 2 vectors |NamedVectorsOutput, 1 vector |VectorOutput;

PayloadIncludeSelector: 1 fields *string >include required;
PayloadExcludeSelector: 1 fields *string >exclude required;
WithPayloadSelector bare: 1 enable |bool, 2 include |PayloadIncludeSelector, 3 exclude |PayloadExcludeSelector;
VectorsSelector bare: 1 names *string;
WithVectorsSelector bare empty=omit: 1 enable |bool, 2 include |VectorsSelector;

Filter: 1 should *Condition, 2 must *Condition, 3 must_not *Condition, 4 min_should MinShould;
MinShould: 1 conditions *Condition required, 2 min_count uint64;
Condition empty=omit: 1 field |FieldCondition flat, 2 is_empty |IsEmptyCondition, 3 has_id |HasIdCondition flat,
  4 filter |Filter flat, 5 is_null |IsNullCondition, 6 nested |NestedCondition, 7 has_vector |HasVectorCondition flat,
  8 slice |SliceCondition;
IsEmptyCondition: 1 key string;
IsNullCondition: 1 key string;
HasIdCondition: 1 has_id *PointId required;
HasVectorCondition: 1 has_vector string;
SliceCondition: 1 total uint32, 2 index uint32;
NestedCondition: 1 key string, 2 filter Filter required;
FieldCondition: 1 key string, 2 match Match, 3 range Range, 4 geo_bounding_box GeoBoundingBox, 5 geo_radius GeoRadius,
  6 values_count ValuesCount, 7 geo_polygon GeoPolygon, 8 datetime_range DatetimeRange >range, 9 is_empty ?bool,
  10 is_null ?bool;
Match: 1 keyword |string >value, 2 integer |int64 >value, 3 boolean |bool >value, 4 text |string,
  5 keywords |RepeatedStrings >any, 6 integers |RepeatedIntegers >any, 7 except_integers |RepeatedIntegers >except,
  8 except_keywords |RepeatedStrings >except, 9 phrase |string, 10 text_any |string, 11 prefix |string,
  12 substring |string;
RepeatedStrings bare: 1 strings *string;
RepeatedIntegers bare: 1 integers *int64;
Range: 1 lt ?double, 2 gt ?double, 3 gte ?double, 4 lte ?double;
DatetimeRange: 1 lt google.protobuf.Timestamp, 2 gt google.protobuf.Timestamp, 3 gte google.protobuf.Timestamp,
  4 lte google.protobuf.Timestamp;
ValuesCount: 1 lt ?uint64, 2 gt ?uint64, 3 gte ?uint64, 4 lte ?uint64;
GeoPoint: 1 lon double, 2 lat double;
GeoBoundingBox: 1 top_left GeoPoint required, 2 bottom_right GeoPoint required;
GeoRadius: 1 center GeoPoint required, 2 radius float;
GeoLineString: 1 points *GeoPoint required;
GeoPolygon: 1 exterior GeoLineString required, 2 interiors *GeoLineString;

HealthCheckRequest;
HealthCheckReply: 1 title string, 2 version string, 3 commit ?string;
grpc.health.v1.HealthCheckRequest: 1 service string ignored;
enum grpc.health.v1.HealthCheckResponse.ServingStatus: UNKNOWN> SERVING>serving NOT_SERVING>not_serving
  SERVICE_UNKNOWN>;
grpc.health.v1.HealthCheckResponse bare: 1 status grpc.health.v1.HealthCheckResponse.ServingStatus;
)";

}  // namespace waggle::grpc
