ez_module(security DEPS base config expression LIBS OpenSSL::Crypto zstd)
