// `ez queue bench`: how many messages a second a queue takes and hands out at the same time.
#include "base/json.h"
#include "cli/commands/commands.h"
#include "loadgen/bench_queue.h"
#include "queue/message.h"

namespace ez::cli {
namespace {

Result<int> bench(Session& session, const Arguments& arguments) {
  loadgen::QueuePlan plan;
  EZ_ASSIGN(plan.messages, arguments.number("messages", 1'000'000, 1, 1'000'000'000));
  EZ_ASSIGN(plan.bytes,
            arguments.number("bytes", 1024, 0, static_cast<std::int64_t>(queue::kMaxPayloadBytes)));
  EZ_ASSIGN(plan.batch, arguments.number("batch", 500, 1, 10'000));
  EZ_ASSIGN(plan.window, arguments.number("window", 16, 1, 10'000));
  EZ_ASSIGN(plan.keys, arguments.number("keys", 0, 0, 1'000'000));
  if (plan.batch * plan.bytes > 16LL << 20) {
    return Error(Code::InvalidArgument, "--batch times --bytes is more than 16 MiB");
  }
  const std::string url = arguments.text("backend");
  EZ_ASSIGN(const std::string data, url.empty() ? Session::data_dir(arguments) : std::string());
  EZ_ASSIGN(const Value result, url.empty() ? loadgen::bench_embedded(arguments.text("data-dir", data), plan)
                                            : loadgen::bench_broker(url, plan));
  if (arguments.has("json")) return session.print_json(result);
  session.out << plan.messages << " messages of " << plan.bytes << " bytes: " << result.int_or("in_per_s", 0)
              << " a second in, " << result.int_or("out_per_s", 0) << " a second out\n";
  return kExitOk;
}

}  // namespace

Command queue_bench_command() {
  return {"queue bench",
          "Measure a queue: messages in and out at the same time, each acknowledged after it is durable",
          "  ez queue bench --json\n  ez queue bench --messages 200000 --bytes 100 --keys 1000\n"
          "  ez queue bench --backend redis://localhost:6379 --messages 200000\n",
          {{"--backend", "URL",
            "a broker: redis://, amqp:// or kafka:// (docs/messaging/brokers.md); without it the "
            "embedded queue"},
           {"--messages", "N", "how many (1000000)"},
           {"--bytes", "N", "of each payload (1024)"},
           {"--batch", "N", "messages of one call (500)"},
           {"--window", "N", "calls that are not answered yet (16)"},
           {"--keys", "N", "spread over so many keys (0: none)"},
           {"--data-dir", "DIR", "where the queue of the measurement lives (the data directory)"},
           {"--json", "", "as JSON"}},
          {},
          false,
          bench};
}

}  // namespace ez::cli
