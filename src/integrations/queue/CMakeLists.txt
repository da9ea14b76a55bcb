ez_module(queue DEPS base telemetry log LIBS OpenSSL::SSL OpenSSL::Crypto hiredis rabbitmq rdkafka)
