ez_module(storage TIER 3 DEPS base security LIBS sqlite3 zstd)
