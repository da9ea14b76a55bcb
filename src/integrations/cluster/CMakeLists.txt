ez_module(cluster DEPS base telemetry security log storage http models LIBS CURL::libcurl pq)
