ez_module(cluster TIER 5 DEPS base telemetry security log storage http models LIBS CURL::libcurl pq)
