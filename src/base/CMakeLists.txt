ez_module(base TIER 0 LIBS OpenSSL::Crypto re2 TEST_LIBS boost_json)
