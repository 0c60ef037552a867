#pragma once
// Shares the process's file descriptors between client connections and everything else.
#include <cstddef>

namespace waggle {

/// Raises the soft limit to the hard one.
void raise_descriptor_limit();

/// `wanted`, or as many as each of the client listeners can have while a reserve stays for files and peers.
std::size_t connections_per_listener(std::size_t wanted, int listeners);

}  // namespace waggle
