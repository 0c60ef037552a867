#include "storage/kv/background_cpu.hpp"

#include <rocksdb/listener.h>

#include <atomic>
#include <utility>

#include "base/thread_cpu.hpp"

namespace waggle {
namespace {
std::atomic<std::int64_t> untaken_store_cpu_ns{0};

/// RocksDB calls it on the job's own thread.
class cpu_listener final : public rocksdb::EventListener {
 public:
  void OnFlushBegin(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*job*/) override { begin(); }
  void OnFlushCompleted(rocksdb::DB* /*db*/, const rocksdb::FlushJobInfo& /*job*/) override { end(); }
  void OnCompactionBegin(rocksdb::DB* /*db*/, const rocksdb::CompactionJobInfo& /*job*/) override { begin(); }
  void OnCompactionCompleted(rocksdb::DB* /*db*/, const rocksdb::CompactionJobInfo& /*job*/) override { end(); }

 private:
  static void begin() { began_ns = thread_cpu_ns(); }
  static void end() {
    if (began_ns != 0) untaken_store_cpu_ns += thread_cpu_ns() - std::exchange(began_ns, 0);
  }

  static inline thread_local std::int64_t began_ns = 0;
};
}  // namespace

std::shared_ptr<rocksdb::EventListener> background_cpu_listener() { return std::make_shared<cpu_listener>(); }

std::int64_t take_store_cpu_ns() { return untaken_store_cpu_ns.exchange(0); }

}  // namespace waggle
