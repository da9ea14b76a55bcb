ez_module(http TIER 3 DEPS base config security LIBS CURL::libcurl OpenSSL::SSL)
