ez_module(base LIBS OpenSSL::Crypto re2 TEST_LIBS boost_json)
