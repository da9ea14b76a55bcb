// What calls reserve, wait for and are charged, and how an idle conversation stays in the cache.
#include <gmock/gmock.h>

#include <filesystem>
#include <latch>

#include "base/json.h"
#include "models/gateway/testing.h"
#include "models/gateway/warm_prompts.h"

namespace ez::models::testing {
namespace {

// It moves only when the test says so.
class SteppedClock final : public Clock {
 public:
  std::int64_t now_ms() override {
    ++reads_;
    reads_.notify_all();
    return ms;
  }
  std::int64_t monotonic_us() override { return ms * 1'000; }
  // Returns when the gateway, which polls, has long seen the new time.
  void pass(std::int64_t more_ms) {
    ms += more_ms;
    for (int seen = reads_, end = seen + 30; seen < end; seen = reads_) reads_.wait(seen);
  }
  std::atomic<std::int64_t> ms{1'000'000};

 private:
  std::atomic<int> reads_{0};
};

// In micro-dollars a token: input 4, output 20, read 0.2, written 5 or, for an hour, 8.
class Spending : public ::testing::Test {
 protected:
  void start(std::int64_t limit_microusd, const std::string& vendor = "anthropic", int keys = 1) {
    GatewayOptions options;
    Provider& provider = options.config.providers.emplace_back();
    provider.name = provider.vendor = vendor;
    provider.base_url = upstream.url();
    provider.dialects = {vendor == "openai" ? Dialect::kOpenAiResponses : Dialect::kAnthropicMessages};
    provider.models = {"*"};
    for (int i = 1; i <= keys; ++i)
      provider.keys.push_back({std::to_string(i), "secret-" + std::to_string(i)});
    options.config.prices = std::make_shared<const PriceTable>(*PriceTable::parse(
        R"({"dated":"2026-12-01","default":{"input":4000000,"output":20000000,"cache_read":200000,
            "cache_write":5000000,"cache_write_1h":8000000}})"));
    options.config.cassette_file = cassette;
    if (!cassette.empty()) options.config.cassette_mode = CassetteMode::kRecord;
    options.refresh_poll = std::chrono::milliseconds(1);
    options.longest_silence = std::chrono::milliseconds(5);
    gateway = Gateway::start(std::move(options), bank, clock, random, registry, nullptr).value();
    open_lease(limit_microusd);
  }
  void open_lease(std::int64_t limit_microusd) {
    LeaseInfo info;
    info.fence = Fence{++fence};
    info.run = RunId{1};
    info.limit_microusd = limit_microusd;
    bank.add(info);
    gateway->ledger().open(info.fence, [&](Result<AccountPtr> opened) { account = *opened; });
  }
  // A conversation of 100,000 bytes, and so many short turns.
  static std::string ask(int turns = 0, const std::string& members = "", int limit = 1'000,
                         const std::string& tool = "edit") {
    std::string body = "{" + members + R"("model":"m","max_tokens":)" + std::to_string(limit) +
                       R"(,"tools":[{"name":")" + tool + R"("}],"messages":[{"role":"user","content":")" +
                       tool + std::string(100'000, 'x') + "\"}";
    for (int i = 0; i < turns; ++i)
      body += R"(,{"role":"assistant","content":"a"},{"role":"user","content":"b"})";
    return body + "]}";
  }
  std::shared_ptr<TestClient> send(const std::string& body) {
    auto client = std::make_shared<TestClient>();
    CallRequest request;
    request.body = body;
    request.account = account;
    request.on_end = [this](const CallSummary&) {
      ++ended;
      ended.notify_all();
    };
    (void)gateway->start(std::move(request), client);
    return client;
  }
  std::shared_ptr<TestClient> call(const std::string& body) {
    auto client = send(body);
    EXPECT_TRUE(client->wait());
    return client;
  }
  void pass_until_refresh_ends() {
    const int before = ended;
    clock.ms += WarmPrompts::kDueMs;
    ended.wait(before);
  }
  void serve(UpstreamCall& request) {
    {
      const std::lock_guard lock(mutex);
      reserved = bank.get(Fence{fence}).open;
      sent = *parse_json(request.body());
      sent_head = request.head();
    }
    if (intercept && intercept(request)) return;
    request.answer(200, R"({"id":"m","type":"message","role":"assistant","content":[],"output":[],)"
                        R"("status":"completed","service_tier":")" +
                            tier + R"(","usage":{)" + usage + "}}");
  }
  std::int64_t spent() { return gateway->ledger().total(account).sum.microusd; }
  std::optional<std::int64_t> spare() {
    std::optional<std::int64_t> out;
    gateway->ledger().spare(account, [&](std::optional<std::int64_t> told) { out = told; });
    return out;
  }

  const std::string marked = R"("cache_control":{"type":"ephemeral"},)";
  const std::string hit = R"("input_tokens":0,"cache_read_input_tokens":25000,"output_tokens":0)";
  const std::string miss = R"("input_tokens":0,"cache_creation_input_tokens":25000,"output_tokens":0)";
  std::string usage = miss;
  std::string tier, cassette, sent_head;
  std::function<bool(UpstreamCall&)> intercept;
  std::mutex mutex;
  std::int64_t reserved = 0;
  Value sent;
  std::atomic<int> ended{0};
  std::atomic<std::uint64_t> fence{0};
  telemetry::Registry registry;
  SeededRandom random{7};
  SteppedClock clock;
  MemoryBank bank;
  TestUpstream upstream{[this](UpstreamCall& request) { serve(request); }};
  std::unique_ptr<Gateway> gateway;
  AccountPtr account;
};

TEST_F(Spending, OnlyRatesThatTheRequestCanIncurAreReserved) {
  const std::string global = R"("inference_geo":"global",)";
  const std::vector<std::pair<std::string, double>> rates{{global, 4},
                                                          {global + marked, 5},
                                                          {global + R"("cache_control":{"ttl":"1h"},)", 8},
                                                          {global + R"("speed":"fast",)", 8},
                                                          {"", 4.4}};
  for (const auto& [members, rate] : rates) {
    start(5'000'000);
    call(ask(0, members, 1));
    EXPECT_NEAR(static_cast<double>(reserved) / 101'200, rate, 0.01) << members;
  }
}

TEST_F(Spending, ACountedPromptReservesACacheMissOfItsTokensAlsoInAFollowUp) {
  start(1'000'000);
  usage = hit;
  call(ask(0, marked));
  open_lease(1'000'000);
  usage = miss;
  int turns = 0;
  while (call(ask(turns + 1, marked))->status == 200) ++turns;
  EXPECT_EQ(turns, 7);
  EXPECT_EQ(spent(), 7 * 125'000);
  EXPECT_EQ(reserved / 10'000, 15);
  EXPECT_EQ(spare(), 0);
}

TEST_F(Spending, WhatIsSpareLeavesRoomForTheNextCall) {
  start(1'000'000);
  EXPECT_EQ(spare(), 1'000'000);
  const std::int64_t left = 1'000'000 - 125'000 - (125'000 + 20'000) * 11 / 10;
  call(ask(0, marked));
  EXPECT_EQ(spare(), left);
  open_lease(-1);
  call(ask());
  EXPECT_EQ(spare(), std::nullopt);
}

TEST_F(Spending, ACallWaitsForAnotherWithSignsOfLifeAndKeepsItsLimit) {
  std::latch go_on(1);
  intercept = [&](UpstreamCall&) { return go_on.wait(), false; };
  start(2'000'000);
  const auto first = send(ask(0, "", 32'000));
  const auto second = send(ask(0, R"("stream":true,)", 32'000));
  bank.await_looks(5);
  clock.ms += 1'000;
  EXPECT_TRUE(second->wait_for("ping"));
  EXPECT_LE(upstream.requests(), 1);
  go_on.count_down();
  ASSERT_TRUE(first->wait() && second->wait());
  EXPECT_THAT(second->body, ::testing::HasSubstr("message_stop"));
  EXPECT_EQ(sent.int_or("max_tokens", 0), 32'000);
}

TEST_F(Spending, WaitingCallsEndWithTheirLeaseOrTheGateway) {
  intercept = [](UpstreamCall& request) { return request.wait_for_close(), true; };
  for (const bool stops : {false, true}) {
    start(600'000);
    const std::vector clients{send(ask()), send(ask()), send(ask()), send(ask())};
    bank.await_looks(8);
    stops ? gateway->stop() : gateway->ledger().close(Fence{fence});
    for (const auto& client : clients) {
      ASSERT_TRUE(client->wait());
      EXPECT_GE(client->status, 400);
    }
  }
}

TEST_F(Spending, NoCallWaitsForWhatACrashedGatewayHadDrawn) {
  start(2'000'000);
  bank.draw(Fence{fence}, 1'000'000, 0, false, [](const auto&) {});
  const auto client = call(ask(0, "", 32'000));
  EXPECT_EQ(client->status, 200);
  EXPECT_EQ(std::stoi(client->header("ez-max-tokens")) / 1'000, 25);
}

TEST_F(Spending, AStreamThatItsProviderEndsCostsWhatCouldBeWrittenUntilThen) {
  intercept = [&](UpstreamCall& request) {
    clock.ms += 2'000;
    request.begin_stream();
    request.chunk(R"(data: {"type":"message_start","message":{"usage":{)" + miss + "}}}\n\n" +
                  R"(data: {"type":"content_block_delta","delta":{"text":"half"}})" + "\n\n" +
                  R"(data: {"type":"error","error":{"type":"overloaded_error"}})" + "\n\n");
    return request.end_stream(), true;
  };
  start(2'000'000);
  call(ask(0, R"("stream":true,)", 32'000));
  EXPECT_EQ(spent(), 125'000 + (4 + 1'000) * 20);
}

TEST_F(Spending, AnthropicsSpeedAndRegionAreCountedAsServed) {
  const std::vector<std::pair<std::string, int>> costs{{R"(,"speed":"fast")", 250'000},
                                                       {R"(,"speed":"standard")", 125'000},
                                                       {R"(,"inference_geo":"us")", 275'000}};
  for (const auto& [served, cost] : costs) {
    start(5'000'000);
    usage = miss + served;
    call(ask(0, R"("speed":"fast",)"));
    EXPECT_EQ(spent(), cost) << served;
  }
}

TEST_F(Spending, OpenAisTierIsCountedAsServedAndIsStandardUnderABudget) {
  usage = R"("input_tokens":25000,"output_tokens":0)";
  for (const auto& [served, cost] :
       {std::pair{"flex", 50'000}, {"default", 100'000}, {"priority", 200'000}}) {
    start(-1, "openai");
    tier = served;
    call(ask());
    call(ask(1));
    EXPECT_EQ(sent.find("service_tier"), nullptr);
    EXPECT_EQ(spent(), 2 * cost) << served;
  }
  open_lease(1'000'000);
  call(ask(2));
  EXPECT_EQ(sent.string_or("service_tier", ""), "default");
  EXPECT_EQ(spent(), 200'000) << "a provider that ignores the request is still counted";
}

TEST_F(Spending, TheAuthorsCacheIsRefreshedOnItsKeyFourTimesAndNotRecorded) {
  cassette = ::testing::TempDir() + "refresh-" + std::to_string(::getpid());
  intercept = [&](UpstreamCall& request) {
    return upstream.requests() == 1 && request.answer(429, "{}", "retry-after: 1\r\n");
  };
  start(3'000'000, "anthropic", 2);
  call(ask(0, marked + R"("stream":true,)"));
  call(ask(0, marked, 1'000, "probe"));  // the reviewer
  const auto recorded = std::filesystem::file_size(cassette);
  usage = hit;
  for (int i = 0; i < 4; ++i) {
    pass_until_refresh_ends();
    EXPECT_TRUE(sent == *parse_json(ask(0, marked, 0)));
    EXPECT_THAT(sent_head, ::testing::HasSubstr("secret-2"));
  }
  clock.pass(WarmPrompts::kDueMs);
  EXPECT_EQ(upstream.requests(), 3 + 4);
  EXPECT_EQ(spent(), 2 * 125'000 + 4 * 5'000);
  EXPECT_EQ(std::filesystem::file_size(cassette), recorded);
  call(ask(1, marked));
  EXPECT_THAT(sent_head, ::testing::HasSubstr("secret-2"));
  std::filesystem::remove(cassette);
}

TEST_F(Spending, NoRefreshIsSentThatCannotPay) {
  const auto refreshes = [&](const std::string& body, std::int64_t limit, std::int64_t idle_ms) {
    open_lease(limit);
    EXPECT_EQ(call(body)->status, 200);
    const int before = upstream.requests();
    clock.pass(idle_ms);
    gateway->ledger().close(Fence{fence});
    return upstream.requests() - before;
  };
  start(-1);
  EXPECT_EQ(refreshes(ask(0, marked), -1, WarmPrompts::kDueMs - 1), 0);
  EXPECT_EQ(refreshes(ask(0, marked), -1, 300'000), 0) << "the cache has expired";
  EXPECT_EQ(refreshes(ask(0, marked), 300'000, WarmPrompts::kDueMs), 0) << "the work needs the money";
  for (const char* members : {R"("cache_control":{"ttl":"1h"},)", R"("tool_choice":{"type":"any"},)",
                              R"("thinking":{"type":"enabled","budget_tokens":500},)"})
    EXPECT_EQ(refreshes(ask(0, members), -1, WarmPrompts::kDueMs), 0) << members;
  usage = R"("input_tokens":20000,"cache_read_input_tokens":5000,"output_tokens":0)";
  EXPECT_EQ(refreshes(ask(0, marked), -1, WarmPrompts::kDueMs), 0) << "little of it is cached";
}

TEST_F(Spending, ARefreshThatMissesTheCacheIsTheLast) {
  start(-1);
  call(ask(0, marked));
  pass_until_refresh_ends();
  clock.pass(WarmPrompts::kDueMs);
  EXPECT_EQ(upstream.requests(), 2);
  EXPECT_EQ(spent(), 2 * 125'000);
}

}  // namespace
}  // namespace ez::models::testing
