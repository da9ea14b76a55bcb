ez_module(storage TIER 4 DEPS base security LIBS sqlite3 zstd)
