ez_module(cluster TIER 6 DEPS base telemetry security log storage http models LIBS CURL::libcurl pq)
