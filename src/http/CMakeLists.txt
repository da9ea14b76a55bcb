ez_module(http TIER 4 DEPS base security LIBS CURL::libcurl OpenSSL::SSL)
