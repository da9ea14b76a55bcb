// What a server says to systemd, or to whatever else starts it with $NOTIFY_SOCKET (sd_notify(3)).
#pragma once

namespace ez::serving {

// Services that wait for this one may start. Does nothing without that variable, and never blocks.
void tell_service_manager_ready();

}  // namespace ez::serving
