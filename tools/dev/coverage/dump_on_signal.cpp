// Linked into the programs of build/coverage. Counters are written at exit, and most tests kill their nodes, so there
// they send SIGUSR1: the process writes its counters and then dies as abruptly as the test meant it to.
#include <csignal>

// NOLINTNEXTLINE(bugprone-reserved-identifier): libgcov's name
extern "C" void __gcov_dump();

namespace {

void dump_and_die(int /*signal*/) {
  __gcov_dump();
  static_cast<void>(std::raise(SIGKILL));
}

[[gnu::constructor]] void install() { static_cast<void>(std::signal(SIGUSR1, dump_and_die)); }

}  // namespace
