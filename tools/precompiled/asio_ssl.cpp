// The part of Asio's TLS layer that is not a template, compiled once.
#include <boost/asio/ssl/impl/src.hpp>
