#pragma once
// Word hashes would rank at random among a client's vectors. No setting says which of the two a collection without a
// model holds, so its first points tell.
#include "actors/operations/context.hpp"

namespace waggle::ops {

reply<bool> holds_only_client_vectors(context& c, const collection_reader& reader);

}  // namespace waggle::ops
