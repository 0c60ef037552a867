#pragma once
// What an operator does about the keys of encrypted data. Handlers; the table that binds them to paths is routes.cpp.
#include "net/rest/handler.hpp"

namespace waggle::rest {

answer encryption_status(handler_context& c);
answer rotate_operator_key(handler_context& c);

}  // namespace waggle::rest
