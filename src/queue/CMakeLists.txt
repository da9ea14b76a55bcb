ez_module(queue TIER 2 DEPS base telemetry log LIBS OpenSSL::SSL OpenSSL::Crypto hiredis rabbitmq rdkafka)
