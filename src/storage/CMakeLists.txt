ez_module(storage TIER 4 DEPS base telemetry security LIBS sqlite3 zstd)
