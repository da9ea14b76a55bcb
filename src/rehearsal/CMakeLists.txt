ez_module(rehearsal TIER 6 DEPS base config expression orchestration core log engine LIBS protobuf::libprotobuf-lite)
