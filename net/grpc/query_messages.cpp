// The searches of the Points service: queries, their predecessors, groups and distance matrices.
#include <string_view>

#include "net/grpc/schema.hpp"

namespace waggle::grpc {

constexpr std::string_view query_notation = R"(
field params SearchParams;
field score_threshold ?float;
field using ?string;
field lookup_from LookupLocation;
field with_lookup WithLookup;
field prefetch *PrefetchQuery;
field strategy ?RecommendStrategy;

QuantizationSearchParams: 1 ignore ?bool, 2 rescore ?bool, 3 oversampling ?double;
AcornSearchParams: 1 enable ?bool, 2 max_selectivity ?double;
IdfParams empty="global": 1 corpus Filter;
SearchParams: 1 hnsw_ef ?uint64, 2 exact ?bool, 3 quantization QuantizationSearchParams, 4 indexed_only ?bool,
  5 acorn AcornSearchParams, 6 idf IdfParams, 7 max_sparse_dims ?uint64;
LookupLocation: 1 collection_name string >collection, 2 vector_name ?string >vector, 3 shard_key_selector;
WithLookup: 1 collection string, 2 with_payload, 3 with_vectors WithVectorsSelector;

SearchPoints @search: 1 collection_name, 2 vector *float custom, 3 filter, 4 limit uint64, 6 with_payload, 7 params,
  8 score_threshold, 9 offset ?uint64, 10 vector_name ?string custom, 11 with_vectors, 12 read_consistency, 13 timeout,
  14 shard_key_selector, 15 sparse_indices SparseIndices custom;
SearchBatchPoints: 1 collection_name, 2 search_points *SearchPoints >searches required, 3 read_consistency, 4 timeout;
SearchPointGroups @search: 1 collection_name, 2 vector *float custom, 3 filter, 4 limit uint32, 5 with_payload,
  6 params, 7 score_threshold, 8 vector_name ?string custom, 9 with_vectors, 10 group_by string, 11 group_size uint32,
  12 read_consistency, 13 with_lookup, 14 timeout, 15 shard_key_selector, 16 sparse_indices SparseIndices custom;

enum RecommendStrategy: AverageVector BestScore SumScores;
RecommendPoints: 1 collection_name, 2 positive *PointId, 3 negative *PointId, 4 filter, 5 limit uint64, 7 with_payload,
  8 params, 9 score_threshold, 10 offset ?uint64, 11 using, 12 with_vectors, 13 lookup_from, 14 read_consistency,
  16 strategy, 17 positive_vectors *Vector >positive, 18 negative_vectors *Vector >negative, 19 timeout,
  20 shard_key_selector;
RecommendBatchPoints: 1 collection_name, 2 recommend_points *RecommendPoints >searches required, 3 read_consistency,
  4 timeout;
RecommendPointGroups: 1 collection_name, 2 positive *PointId, 3 negative *PointId, 4 filter, 5 limit uint32,
  6 with_payload, 7 params, 8 score_threshold, 9 using, 10 with_vectors, 11 lookup_from, 12 group_by string,
  13 group_size uint32, 14 read_consistency, 15 with_lookup, 17 strategy, 18 positive_vectors *Vector >positive,
  19 negative_vectors *Vector >negative, 20 timeout, 21 shard_key_selector;

VectorExample bare: 1 id |PointId, 2 vector |Vector;
TargetVector bare: 1 single |VectorExample;
ContextExamplePair: 1 positive VectorExample required, 2 negative VectorExample required;
DiscoverPoints: 1 collection_name, 2 target TargetVector, 3 context *ContextExamplePair, 4 filter, 5 limit uint64,
  6 with_payload, 7 params, 8 offset ?uint64, 9 using, 10 with_vectors, 11 lookup_from, 12 read_consistency,
  13 timeout, 14 shard_key_selector;
DiscoverBatchPoints: 1 collection_name, 2 discover_points *DiscoverPoints >searches required, 3 read_consistency,
  4 timeout;

Expression: 1 constant |float value, 2 variable |string value, 3 condition |Condition value,
  4 geo_distance |GeoDistance, 5 datetime |string, 6 datetime_key |string, 7 mult |MultExpression,
  8 sum |SumExpression, 9 div |DivExpression, 10 neg |Expression, 11 abs |Expression, 12 sqrt |Expression,
  13 pow |PowExpression, 14 exp |Expression, 15 log10 |Expression, 16 ln |Expression,
  17 exp_decay |DecayParamsExpression, 18 gauss_decay |DecayParamsExpression, 19 lin_decay |DecayParamsExpression,
  20 acosh |Expression, 21 max |MaxExpression, 22 min |MinExpression;
MaxExpression bare: 1 max *Expression;
MinExpression bare: 1 min *Expression;
GeoDistance: 1 origin GeoPoint required, 2 to string;
MultExpression bare: 1 mult *Expression;
SumExpression bare: 1 sum *Expression;
DivExpression: 1 left Expression required, 2 right Expression required, 3 by_zero_default ?float;
PowExpression: 1 base Expression required, 2 exponent Expression required;
DecayParamsExpression: 1 x Expression required, 2 target Expression, 3 scale ?float, 4 midpoint ?float;
Formula: 1 expression Expression >formula required, 2 defaults %Value;

VectorInput bare: 1 id |PointId, 2 dense |DenseVector, 3 sparse |SparseVector, 4 multi_dense |MultiDenseVector,
  5 document |Document, 6 image |Image, 7 object |InferenceObject;
RecommendInput: 1 positive *VectorInput, 2 negative *VectorInput, 3 strategy;
ContextInputPair: 1 positive VectorInput required, 2 negative VectorInput required;
ContextInput bare: 1 pairs *ContextInputPair;
DiscoverInput: 1 target VectorInput required, 2 context ContextInput required;
FeedbackItem: 1 example VectorInput required, 2 score float;
NaiveFeedbackStrategy: 1 a float, 2 b float, 3 c float;
FeedbackStrategy: 1 naive |NaiveFeedbackStrategy;
RelevanceFeedbackInput: 1 target VectorInput required, 2 feedback *FeedbackItem required,
  3 strategy FeedbackStrategy required;
Mmr: 2 diversity ?float, 3 candidates_limit ?uint32;
NearestInputWithMmr: 1 nearest VectorInput required, 2 mmr Mmr required;
Rrf: 1 k ?uint32, 2 weights *float;
Dbsf: 1 weights *float;
Bm25Params: 1 k ?float, 2 b ?float;
TextQuery: 1 query string, 2 bm25 |Bm25Params;
WithPrefetchScoresSelector bare empty=omit: 1 enable |bool;
enum BatchErrorMode: FailBatch FailQuery;
enum Fusion: RRF>rrf DBSF>dbsf;
enum Sample: Random;
Query: 1 nearest |VectorInput, 2 recommend |RecommendInput, 3 discover |DiscoverInput, 4 context |ContextInput,
  5 order_by |OrderBy, 6 fusion |Fusion, 7 sample |Sample, 8 formula |Formula flat,
  9 nearest_with_mmr |NearestInputWithMmr flat, 10 rrf |Rrf, 11 relevance_feedback |RelevanceFeedbackInput,
  12 text |TextQuery, 13 dbsf |Dbsf;
PrefetchQuery: 1 prefetch, 2 query Query, 3 using, 4 filter, 5 params, 6 score_threshold, 7 limit ?uint64,
  8 lookup_from;
QueryPoints: 1 collection_name, 2 prefetch, 3 query Query, 4 using, 5 filter, 6 params, 7 score_threshold,
  8 limit ?uint64, 9 offset ?uint64, 10 with_vectors, 11 with_payload, 12 read_consistency, 13 shard_key_selector,
  14 lookup_from, 15 timeout, 16 with_prefetch_scores WithPrefetchScoresSelector;
QueryBatchPoints: 1 collection_name, 2 query_points *QueryPoints >searches required, 3 read_consistency, 4 timeout,
  5 on_error ?BatchErrorMode;
QueryPointGroups: 1 collection_name, 2 prefetch, 3 query Query, 4 using, 5 filter, 6 params, 7 score_threshold,
  8 with_payload, 9 with_vectors, 10 lookup_from, 11 limit ?uint64, 12 group_size ?uint64, 13 group_by string,
  14 read_consistency, 15 with_lookup, 16 timeout, 17 shard_key_selector;

ScoredPoint: 1 id PointId, 2 payload %Value, 3 score float, 5 version uint64, 6 vectors VectorsOutput >vector,
  7 shard_key ShardKey, 8 order_value OrderValue;
BatchResult bare: 1 result *ScoredPoint;
BatchResult#query: 1 result *ScoredPoint >points;
GroupId bare: 1 unsigned_value |uint64, 2 integer_value |int64, 3 string_value |string;
PointGroup: 1 id GroupId, 2 hits *ScoredPoint, 3 lookup RetrievedPoint;
GroupsResult: 1 groups *PointGroup;
SearchResponse: 1 result *ScoredPoint, 2 time;
RecommendResponse: 1 result *ScoredPoint, 2 time;
DiscoverResponse: 1 result *ScoredPoint, 2 time;
QueryResponse: 1 result *ScoredPoint >result.points, 2 time;
SearchBatchResponse: 1 result *BatchResult, 2 time;
RecommendBatchResponse: 1 result *BatchResult, 2 time;
DiscoverBatchResponse: 1 result *BatchResult, 2 time;
QueryBatchResponse: 1 result *BatchResult#query, 2 time;
SearchGroupsResponse: 1 result GroupsResult, 2 time;
RecommendGroupsResponse: 1 result GroupsResult, 2 time;
QueryGroupsResponse: 1 result GroupsResult, 2 time;

SearchMatrixPoints: 1 collection_name, 2 filter, 3 sample ?uint64, 4 limit ?uint64, 5 using, 6 timeout,
  7 read_consistency, 8 shard_key_selector;
SearchMatrixPair: 1 a PointId, 2 b PointId, 3 score float;
SearchMatrixPairs: 1 pairs *SearchMatrixPair;
SearchMatrixPairsResponse: 1 result SearchMatrixPairs, 2 time;
SearchMatrixOffsets: 1 offsets_row *uint64, 2 offsets_col *uint64, 3 scores *float, 4 ids *PointId;
SearchMatrixOffsetsResponse: 1 result SearchMatrixOffsets, 2 time;
)";

}  // namespace waggle::grpc
