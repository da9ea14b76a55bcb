pkg_check_modules(RE2 REQUIRED re2)  # newer versions bring Abseil into their headers
ez_module(base LIBS OpenSSL::Crypto ${RE2_LIBRARIES} TEST_LIBS boost_json)
