ez_module(security TIER 3 DEPS base expression orchestration LIBS OpenSSL::Crypto)
