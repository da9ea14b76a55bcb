ez_module(http TIER 4 DEPS base config security LIBS CURL::libcurl OpenSSL::SSL)
