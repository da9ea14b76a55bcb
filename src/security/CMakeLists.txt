ez_module(security TIER 3 DEPS base config expression LIBS OpenSSL::Crypto)
