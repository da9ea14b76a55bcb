ez_module(http DEPS base config security LIBS CURL::libcurl OpenSSL::SSL)
