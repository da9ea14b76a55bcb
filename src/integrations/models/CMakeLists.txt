ez_module(models DEPS base config telemetry environments security http sandbox personal LIBS OpenSSL::Crypto re2)
