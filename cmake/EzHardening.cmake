# Debian 13's flags with hardening=+all (dpkg-buildflags), for every Linux build that people run.
set(EZ_HARDENING -fstack-protector-strong -fstack-clash-protection)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  list(APPEND EZ_HARDENING -mbranch-protection=standard)
elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  list(APPEND EZ_HARDENING -fcf-protection)
endif()
# For optimised code only. Some compilers predefine another level.
set(EZ_FORTIFY "-U_FORTIFY_SOURCE -D_FORTIFY_SOURCE=2")

if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND NOT EZ_MACOS_FLAGS AND NOT CMAKE_BUILD_TYPE STREQUAL "Sanitize")
  add_compile_options(${EZ_HARDENING} -Wformat -Werror=format-security)
  string(APPEND CMAKE_CXX_FLAGS_RELWITHDEBINFO " ${EZ_FORTIFY}")
  add_link_options(-pie LINKER:-z,relro,-z,now,--build-id)
endif()
