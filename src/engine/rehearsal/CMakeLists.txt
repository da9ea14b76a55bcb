ez_module(rehearsal DEPS base config expression orchestration core log engine LIBS protobuf::libprotobuf-lite)
