ez_module(storage DEPS base security LIBS sqlite3 zstd)
