// The authorities that this process trusts, parsed once. libcurl would parse them for each connection, which
// takes longer than the handshake.
#pragma once

namespace ez::http {

// For the next transfer of `easy`, a CURL*. A changed file is read again.
void use_shared_authorities(void* easy);

}  // namespace ez::http
