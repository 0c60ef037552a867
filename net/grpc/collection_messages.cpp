// The Collections and Snapshots services.
#include <string_view>

#include "net/grpc/schema.hpp"

namespace waggle::grpc {

constexpr std::string_view collection_notation = R"(
field hnsw_config HnswConfigDiff;
field always_ram ?bool;
field enable_hnsw ?bool;
field sparse_vectors_config SparseVectorConfig >sparse_vectors;
field strict_mode_config StrictModeConfig;
field replication_factor ?uint32;
field write_consistency_factor ?uint32;
field metadata %Value;
field id_tracker IdTrackerParams;
field rescoring_strategy ?RescoringStrategy;

enum Distance: UnknownDistance> Cosine>Cosine Euclid>Euclid Dot>Dot Manhattan>Manhattan;
enum Datatype: Default> Float32 Uint8 Float16 Turbo4 Turbo8 Turbo16;
enum Memory: MemoryUnknown> Cold Cached Pinned;
enum Modifier: None Idf;
enum MultiVectorComparator: MaxSim;
MultiVectorConfig: 1 comparator MultiVectorComparator;
VectorParams: 1 size uint64 required, 2 distance Distance, 3 hnsw_config, 4 quantization_config QuantizationConfig,
  5 on_disk, 6 datatype ?Datatype, 7 multivector_config MultiVectorConfig, 8 memory;
VectorParamsMap bare: 1 map %VectorParams;
VectorsConfig bare empty=omit: 1 params |VectorParams, 2 params_map |VectorParamsMap;
VectorParamsDiff: 1 hnsw_config, 2 quantization_config QuantizationConfigDiff, 3 on_disk, 4 memory;
VectorParamsDiffMap bare: 1 map %VectorParamsDiff;
VectorsConfigDiff empty=omit: 1 params |VectorParamsDiff >, 2 params_map |VectorParamsDiffMap value;
SparseIndexConfig: 1 full_scan_threshold ?uint64, 2 on_disk, 3 datatype ?Datatype, 4 memory;
SparseVectorParams: 1 index SparseIndexConfig, 2 modifier ?Modifier;
SparseVectorConfig bare: 1 map %SparseVectorParams;

enum IndexingAlgorithm: IndexingAlgorithmUnknown> IndexingAlgorithmAuto>auto IndexingAlgorithmHnsw>hnsw;
enum IndexingEffort: IndexingEffortUnknown> IndexingEffortLow>low IndexingEffortMedium>medium IndexingEffortHigh>high
  IndexingEffortXHigh>xhigh;
enum RescoringStrategy: RescoringAuto>auto RescoringBySegment>by_segment RescoringByShard>by_shard;
HnswConfigDiff: 1 m ?uint64, 2 ef_construct ?uint64, 3 full_scan_threshold ?uint64, 4 max_indexing_threads ?uint64,
  5 on_disk, 6 payload_m ?uint64, 7 inline_storage ?bool, 8 memory, 9 indexing_algorithm ?IndexingAlgorithm,
  10 indexing_effort ?IndexingEffort;
WalConfigDiff: 1 wal_capacity_mb ?uint64, 2 wal_segments_ahead ?uint64, 3 wal_retain_closed ?uint64;
enum MaxOptimizationThreads.Setting: Auto;
MaxOptimizationThreads bare empty=omit: 1 value |uint64, 2 setting |MaxOptimizationThreads.Setting;
OptimizersConfigDiff: 1 deleted_threshold ?double, 2 vacuum_min_vector_number ?uint64,
  3 default_segment_number ?uint64, 4 max_segment_size ?uint64, 5 memmap_threshold ?uint64,
  6 indexing_threshold ?uint64, 7 flush_interval_sec ?uint64,
  8 deprecated_max_optimization_threads ?uint64 >max_optimization_threads fallback,
  9 max_optimization_threads MaxOptimizationThreads, 10 prevent_unoptimized ?bool;
PayloadStorageParams: 1 memory;
IdTrackerParams: 1 memory;

enum QuantizationType: UnknownQuantization> Int8;
enum CompressionRatio: x4 x8 x16 x32 x64;
enum BinaryQuantizationEncoding: OneBit TwoBits OneAndHalfBits;
enum BinaryQuantizationQueryEncoding.Setting: Default Binary Scalar4Bits>scalar4bits Scalar8Bits>scalar8bits;
enum TurboQuantBitSize: Bits1 Bits1_5 Bits2 Bits4 Bits8;
ScalarQuantization: 1 type QuantizationType, 2 quantile ?float, 3 always_ram, 4 memory;
ProductQuantization: 1 compression CompressionRatio, 2 always_ram, 3 memory;
BinaryQuantizationQueryEncoding bare empty=omit: 4 setting |BinaryQuantizationQueryEncoding.Setting;
BinaryQuantization: 1 always_ram, 2 encoding ?BinaryQuantizationEncoding,
  3 query_encoding BinaryQuantizationQueryEncoding, 4 memory;
TurboQuantization: 1 always_ram, 2 bits ?TurboQuantBitSize, 3 memory;
Disabled empty="Disabled";
QuantizationConfig: 1 scalar |ScalarQuantization, 2 product |ProductQuantization, 3 binary |BinaryQuantization,
  4 turboquant |TurboQuantization >turbo;
QuantizationConfigDiff: 1 scalar |ScalarQuantization, 2 product |ProductQuantization, 3 disabled |Disabled value,
  4 binary |BinaryQuantization, 5 turboquant |TurboQuantization >turbo;

StrictModeSparse: 10 max_length ?uint64;
StrictModeSparseConfig bare: 1 sparse_config %StrictModeSparse;
StrictModeMultivector: 1 max_vectors ?uint64;
StrictModeMultivectorConfig bare: 1 multivector_config %StrictModeMultivector;
StrictModeConfig: 1 enabled ?bool, 2 max_query_limit ?uint32, 3 max_timeout ?uint32,
  4 unindexed_filtering_retrieve ?bool, 5 unindexed_filtering_update ?bool, 6 search_max_hnsw_ef ?uint32,
  7 search_allow_exact ?bool, 8 search_max_oversampling ?float, 9 upsert_max_batchsize ?uint64,
  10 max_collection_vector_size_bytes ?uint64, 11 read_rate_limit ?uint32, 12 write_rate_limit ?uint32,
  13 max_collection_payload_size_bytes ?uint64, 14 filter_max_conditions ?uint64, 15 condition_max_size ?uint64,
  16 multivector_config StrictModeMultivectorConfig, 17 sparse_config StrictModeSparseConfig,
  18 max_points_count ?uint64, 19 max_payload_index_count ?uint64, 20 search_max_batchsize ?uint64,
  21 max_resident_memory_percent ?uint32, 23 require_tenant_filter ?bool;

enum TokenizerType: Unknown> Prefix Whitespace Word Multilingual Code;
enum TextScoringType: Bm25>bm25;
TextScoringParams: 1 type TextScoringType;
KeywordPrefixParams empty=true;
KeywordIndexParams: 1 is_tenant ?bool, 2 on_disk, 3 enable_hnsw, 4 prefix KeywordPrefixParams, 5 memory,
  6 nested ?string;
IntegerIndexParams: 1 lookup ?bool, 2 range ?bool, 3 is_principal ?bool, 4 on_disk, 5 enable_hnsw, 6 memory,
  7 nested ?string;
FloatIndexParams: 1 on_disk, 2 is_principal ?bool, 3 enable_hnsw, 4 memory, 5 nested ?string;
GeoIndexParams: 1 on_disk, 2 enable_hnsw, 3 memory, 4 nested ?string;
BoolIndexParams: 1 on_disk, 2 enable_hnsw, 3 memory, 4 nested ?string;
DatetimeIndexParams: 1 on_disk, 2 is_principal ?bool, 3 enable_hnsw, 4 memory, 5 nested ?string;
UuidIndexParams: 1 is_tenant ?bool, 2 on_disk, 3 enable_hnsw, 4 memory, 5 nested ?string;
StopwordsSet @stopwords: 1 languages *string, 2 custom *string;
SnowballParams: 1 language string;
DisabledStemmer;
StemmingAlgorithm tagged empty=omit: 1 snowball |SnowballParams, 2 disabled |DisabledStemmer >none;
TextIndexParams: 1 tokenizer TokenizerType, 2 lowercase ?bool, 3 min_token_len ?uint64, 4 max_token_len ?uint64,
  5 on_disk, 6 stopwords StopwordsSet, 7 phrase_matching ?bool, 8 stemmer StemmingAlgorithm, 9 ascii_folding ?bool,
  10 enable_hnsw, 11 memory, 12 scoring TextScoringParams, 13 nested ?string;
PayloadIndexParams tagged empty=omit: 1 text_index_params |TextIndexParams >text,
  2 integer_index_params |IntegerIndexParams >integer, 3 keyword_index_params |KeywordIndexParams >keyword,
  4 float_index_params |FloatIndexParams >float, 5 geo_index_params |GeoIndexParams >geo,
  6 bool_index_params |BoolIndexParams >bool, 7 datetime_index_params |DatetimeIndexParams >datetime,
  8 uuid_index_params |UuidIndexParams >uuid;

enum ShardingMethod: Auto Custom;
CreateCollection: 1 collection_name, 4 hnsw_config, 5 wal_config WalConfigDiff,
  6 optimizers_config OptimizersConfigDiff, 7 shard_number ?uint32, 8 on_disk_payload ?bool, 9 timeout,
  10 vectors_config VectorsConfig >vectors, 11 replication_factor, 12 write_consistency_factor,
  14 quantization_config QuantizationConfig, 15 sharding_method ?ShardingMethod, 16 sparse_vectors_config,
  17 strict_mode_config, 18 metadata, 19 payload PayloadStorageParams, 20 id_tracker, 21 rescoring_strategy;
CollectionParamsDiff: 1 replication_factor, 2 write_consistency_factor, 3 on_disk_payload ?bool,
  4 read_fan_out_factor ?uint32, 5 read_fan_out_delay_ms ?uint64, 6 payload PayloadStorageParams, 7 id_tracker;
UpdateCollection: 1 collection_name, 2 optimizers_config OptimizersConfigDiff, 3 timeout,
  4 params CollectionParamsDiff, 5 hnsw_config, 6 vectors_config VectorsConfigDiff >vectors,
  7 quantization_config QuantizationConfigDiff, 8 sparse_vectors_config, 9 strict_mode_config, 10 metadata,
  11 rescoring_strategy;
DeleteCollection: 1 collection_name, 2 timeout;
CollectionOperationResponse: 1 result bool, 2 time;

enum CollectionStatus: UnknownCollectionStatus> Green Yellow Red Grey;
enum PayloadSchemaType: UnknownType> Keyword Integer Float Geo Text Bool Datetime Uuid;
OptimizerStatus @optimizer_status: 1 ok bool, 2 error string;
CollectionWarning: 1 message string;
UpdateQueueInfo: 1 length uint64, 2 deferred_points ?uint64;
PayloadSchemaInfo: 1 data_type PayloadSchemaType, 2 params PayloadIndexParams, 3 points ?uint64;
CollectionParams: 3 shard_number uint32, 4 on_disk_payload bool, 5 vectors_config VectorsConfig >vectors,
  6 replication_factor, 7 write_consistency_factor, 8 read_fan_out_factor ?uint32, 9 sharding_method ?ShardingMethod,
  10 sparse_vectors_config, 11 read_fan_out_delay_ms ?uint64, 12 payload PayloadStorageParams, 13 id_tracker;
WalConfigDiff#shown: 1 wal_capacity_mb ?uint64 always, 2 wal_segments_ahead ?uint64 always,
  3 wal_retain_closed ?uint64;
CollectionConfig: 1 params CollectionParams, 2 hnsw_config, 3 optimizer_config OptimizersConfigDiff,
  4 wal_config WalConfigDiff#shown always, 5 quantization_config QuantizationConfig, 6 strict_mode_config, 7 metadata,
  8 rescoring_strategy;
CollectionInfo: 1 status CollectionStatus, 2 optimizer_status OptimizerStatus, 4 segments_count uint64,
  7 config CollectionConfig, 8 payload_schema %PayloadSchemaInfo, 9 points_count ?uint64,
  10 indexed_vectors_count ?uint64, 11 warnings *CollectionWarning, 12 update_queue UpdateQueueInfo;
GetCollectionInfoRequest: 1 collection_name;
GetCollectionInfoResponse: 1 result CollectionInfo, 2 time;
CollectionExistsRequest: 1 collection_name;
CollectionExists: 1 exists bool;
CollectionExistsResponse: 1 result CollectionExists, 2 time;
ListCollectionsRequest;
CollectionDescription: 1 name string;
ListCollectionsResponse: 1 collections *CollectionDescription >result.collections, 2 time;

CreateAlias: 1 collection_name string, 2 alias_name string;
RenameAlias: 1 old_alias_name string, 2 new_alias_name string;
DeleteAlias: 1 alias_name string;
AliasOperations: 1 create_alias |CreateAlias, 2 rename_alias |RenameAlias, 3 delete_alias |DeleteAlias;
ChangeAliases: 1 actions *AliasOperations required, 2 timeout;
ListAliasesRequest;
ListCollectionAliasesRequest: 1 collection_name;
AliasDescription: 1 alias_name string, 2 collection_name string;
ListAliasesResponse: 1 aliases *AliasDescription >result.aliases, 2 time;

enum ReplicaState: Active>Active Dead>Dead Partial>Partial Initializing>Initializing Listener>Listener
  PartialSnapshot>PartialSnapshot Recovery>Recovery Resharding>Resharding ReshardingScaleDown>ReshardingScaleDown
  ActiveRead>ActiveRead ManualRecovery>ManualRecovery;
enum ReshardingDirection: Up Down;
enum ShardTransferMethod: StreamRecords Snapshot WalDelta ReshardingStreamRecords;
LocalShardInfo: 1 shard_id uint32, 2 points_count uint64, 3 state ReplicaState, 4 shard_key ShardKey;
RemoteShardInfo: 1 shard_id uint32, 2 peer_id uint64, 3 state ReplicaState, 4 shard_key ShardKey;
ShardTransferInfo: 1 shard_id uint32, 2 from uint64, 3 to uint64, 4 sync bool, 5 to_shard_id ?uint32;
ReshardingInfo: 1 shard_id uint32, 2 peer_id uint64, 3 shard_key ShardKey, 4 direction ReshardingDirection;
CollectionClusterInfoRequest: 1 collection_name;
CollectionClusterInfoResponse: 1 peer_id uint64 >result.peer_id, 2 shard_count uint64 >result.shard_count,
  3 local_shards *LocalShardInfo >result.local_shards, 4 remote_shards *RemoteShardInfo >result.remote_shards,
  5 shard_transfers *ShardTransferInfo >result.shard_transfers,
  6 resharding_operations *ReshardingInfo >result.resharding_operations, 7 time;
MoveShard: 1 shard_id uint32, 2 from_peer_id uint64, 3 to_peer_id uint64, 4 method ?ShardTransferMethod,
  5 to_shard_id ?uint32;
ReplicateShard: 1 shard_id uint32, 2 from_peer_id uint64, 3 to_peer_id uint64, 4 method ?ShardTransferMethod,
  5 to_shard_id ?uint32;
AbortShardTransfer: 1 shard_id uint32, 2 from_peer_id uint64, 3 to_peer_id uint64, 4 to_shard_id ?uint32;
RestartTransfer: 1 shard_id uint32, 2 from_peer_id uint64, 3 to_peer_id uint64, 4 method ShardTransferMethod,
  5 to_shard_id ?uint32;
ReplicatePoints: 1 from_shard_key ShardKey, 2 to_shard_key ShardKey, 3 filter;
Replica: 1 shard_id uint32, 2 peer_id uint64;
CreateShardKey: 1 shard_key ShardKey, 2 shards_number ?uint32, 3 replication_factor, 4 placement *uint64,
  5 initial_state ?ReplicaState;
DeleteShardKey: 1 shard_key ShardKey;
UpdateCollectionClusterSetupRequest: 1 collection_name, 2 move_shard |MoveShard, 3 replicate_shard |ReplicateShard,
  4 abort_transfer |AbortShardTransfer, 5 drop_replica |Replica, 6 timeout,
  7 create_shard_key |CreateShardKey >create_sharding_key, 8 delete_shard_key |DeleteShardKey >drop_sharding_key,
  9 restart_transfer |RestartTransfer, 10 replicate_points |ReplicatePoints;
UpdateCollectionClusterSetupResponse: 1 result bool, 2 time;
CreateShardKeyRequest: 1 collection_name, 2 request CreateShardKey flat, 3 timeout;
CreateShardKeyResponse: 1 result bool, 2 time;
DeleteShardKeyRequest: 1 collection_name, 2 request DeleteShardKey flat, 3 timeout;
DeleteShardKeyResponse: 1 result bool, 2 time;
ListShardKeysRequest: 1 collection_name;
ShardKeyDescription: 1 key ShardKey;
ListShardKeysResponse: 1 shard_keys *ShardKeyDescription >result.shard_keys, 2 time;

SnapshotDescription: 1 name string, 2 creation_time google.protobuf.Timestamp, 3 size int64, 4 checksum ?string;
CreateSnapshotRequest: 1 collection_name, 2 wait ?bool;
ListSnapshotsRequest: 1 collection_name;
DeleteSnapshotRequest: 1 collection_name, 2 snapshot_name string path, 3 wait ?bool;
CreateFullSnapshotRequest: 1 wait ?bool;
ListFullSnapshotsRequest;
DeleteFullSnapshotRequest: 1 snapshot_name string path, 2 wait ?bool;
CreateSnapshotResponse: 1 snapshot_description SnapshotDescription >result, 2 time;
ListSnapshotsResponse: 1 snapshot_descriptions *SnapshotDescription >result, 2 time;
DeleteSnapshotResponse: 1 time;
)";

}  // namespace waggle::grpc
