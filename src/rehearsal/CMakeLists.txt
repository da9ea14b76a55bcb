ez_module(rehearsal TIER 5 DEPS base config expression orchestration core log engine LIBS protobuf::libprotobuf-lite)
