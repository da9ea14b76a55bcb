ez_module(core DEPS base config expression orchestration verdict
          LIBS protobuf::libprotobuf-lite PROTO command.proto merge_queue.proto selection.proto snapshot.proto)
