#include <gmock/gmock.h>

#include <random>

#include "base/cancellation.h"
#include "base/json.h"
#include "knowledge/bolt/packstream.h"
#include "knowledge/cypher/printer.h"
#include "knowledge/graph.h"
#include "knowledge/rounds.h"
#include "knowledge/store/sqlite_store.h"
#include "knowledge/text.h"
#include "storage/test_support.h"

namespace ez::knowledge {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class Cypher : public ::testing::Test {
 protected:
  void SetUp() override {
    Change change;
    for (const char* id : {"a", "b", "c"}) change.nodes.push_back(make_node("n", {"N", id}, {}));
    for (const auto& [from, to] : {std::pair("a", "b"), {"b", "c"}, {"c", "c"}})
      change.relations.push_back({{"N", from}, "R", {"N", to}});
    ASSERT_TRUE(store_->prepare().ok());
    ASSERT_TRUE(store_->write("n", change).ok());
  }
  std::string answer(const std::string& query) {
    const auto table = store_->query("n", {query, Value::Map{}, 100, 60'000});
    return table.ok() ? to_json(table->rows) : table.error().to_string();
  }

  storage::TemporaryFolder folder_;
  std::unique_ptr<Store> store_ = sqlite_store(folder_ / "knowledge.db");
};

TEST_F(Cypher, MatchesNoRelationTwice) {
  EXPECT_EQ(answer("MATCH ({id: 'a'})-[r*0..]->(x) RETURN collect(x.id + size(r))"),
            R"([[["a0","b1","c2","c3"]]])");
  EXPECT_EQ(answer("MATCH ()--() RETURN count(*)"), "[[5]]");
  EXPECT_EQ(answer("MATCH (x)-->(y {id: x.id}) RETURN y.id"), R"([["c"]])");
  EXPECT_EQ(answer("MATCH (x) OPTIONAL MATCH (x)<--(y) WITH * WHERE y IS NULL RETURN x.id"), R"([["a"]])");
}

TEST_F(Cypher, KnowsNull) {
  EXPECT_EQ(
      answer("RETURN null OR true, null AND true, 1 IN [null], [1, null] = [2, null], 1 < 'a', 1 < 2 < 2"),
      "[[true,null,null,false,null,false]]");
  EXPECT_EQ(answer("MATCH (x:None) RETURN count(x), sum(x.n), avg(x.n), collect(x)"), "[[0,0,null,[]]]");
  EXPECT_EQ(answer("UNWIND [null, 2, 'a', 2.0, 1] AS v RETURN DISTINCT v ORDER BY v"),
            R"([["a"],[1],[2],[null]])");
}

TEST_F(Cypher, RefusesByName) {
  EXPECT_THAT(answer("RETURN 1 UNION RETURN 2"), HasSubstr("CYPHER_UNSUPPORTED: line 1, column 10: UNION"));
  EXPECT_THAT(answer("RETURN apoc.version()"), HasSubstr("apoc.version() is outside"));
  EXPECT_THAT(answer("MATCH (n) WHERE (n)--() RETURN n"), HasSubstr("a pattern in an expression"));
  EXPECT_THAT(answer("MATCH (n:`a\\u0060`) RETURN n"), HasSubstr("backslash"));
  EXPECT_THAT(answer("RETURN $x"), HasSubstr("`x` is not given"));
  EXPECT_THAT(answer("RETURN -9223372036854775808 / -1"), HasSubstr("overflows"));
}

TEST_F(Cypher, IsBoundedInDepthAndMemory) {
  EXPECT_THAT(answer("RETURN " + std::string(200, '[')), HasSubstr("48 levels"));
  std::string doubling = "WITH 'x' AS s";
  for (int i = 0; i < 60; ++i) doubling += " WITH s + s AS s";
  EXPECT_THAT(answer(doubling + " RETURN s"), HasSubstr("too much memory"));
}

TEST_F(Cypher, UnwindsARangeThatNoListCouldHold) {
  EXPECT_EQ(answer("UNWIND range(1, 9000000000) AS n WITH n LIMIT 3 RETURN sum(n)"), "[[6]]");
  EXPECT_EQ(answer("UNWIND range(9223372036854775806, 9223372036854775807) AS n RETURN count(n)"), "[[2]]");
}

TEST_F(Cypher, AQueryThatIsCutAnywhereIsAnError) {
  const std::string query =
      "MATCH (a:N {id: 'a'})-[r:R|S*1..2]->(b) /* c */ WITH a, count(DISTINCT b) AS n ORDER BY n "
      "UNWIND [x IN [1, .5][..2] WHERE x > 0 | CASE x WHEN 1 THEN '\\u00fc' END] AS v RETURN v";
  for (std::size_t size = 0; size < query.size(); ++size)
    EXPECT_THAT(answer(query.substr(0, size)), HasSubstr("CYPHER_INVALID")) << size;
  EXPECT_EQ(answer(query), R"([["ü"],[null]])");
}

TEST(ConfinedText, HoldsEveryNodeToTheNamespace) {
  Value parameters;
  const auto query =
      cypher::parse_query("MATCH ({id: $namespace}), (b) RETURN b", Value::Map{{"namespace", "other"}});
  EXPECT_EQ(cypher::confined_text(*query, "own", parameters),
            "MATCH (v0 {`id`: ($p0)} WHERE v0.namespace = $namespace), (v1 WHERE v1.namespace = "
            "$namespace)\nRETURN v1 AS v2\n");
  EXPECT_EQ(to_json(parameters), R"({"namespace":"own","p0":"other"})");
}

TEST(PackStream, WritesTheShortestFormAndRefusesWhatIsCut) {
  const bolt::Message message{bolt::Message::kRecord, {-16, -17, 300, "A", Value::Map{{"k", Value()}}}};
  const std::string bytes = bolt::pack(message);
  EXPECT_EQ(bytes, "\xB5\x71\xF0\xC8\xEF\xC9\x01\x2C\x81\x41\xA1\x81k\xC0");
  EXPECT_EQ(to_json(bolt::unpack(bytes)->fields), to_json(message.fields));
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(bolt::unpack(bytes.substr(0, size)).ok());
  }
  EXPECT_FALSE(bolt::unpack("\xB1\x71\xD6\xFF\xFF\xFF\xFF").ok());
  EXPECT_FALSE(bolt::unpack("\xB1\x71" + std::string(100'000, '\x91')).ok());
}

TEST(Similarity, SplitsNames) {
  EXPECT_THAT(words_of("The parseDate of time_zone, 日付"),
              ElementsAre("parse", "date", "parsedate", "time", "zone", "timezone", "日", "付"));
  EXPECT_NEAR(overlap(terms_of("parsing dates"), terms_of("Parse the date")), 1, 0.01);
}

TEST(Similarity, LaterTasksDoNotChangeAnEarlierAnswer) {
  TermIndex alone, mixed;
  mixed.add("late", 9, terms_of("date zone"));
  for (TermIndex* index : {&alone, &mixed}) index->add("early", 1, terms_of("date format"));
  const auto found = mixed.nearest(terms_of("date zone"), 5, 9);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].score, alone.nearest(terms_of("date zone"), 5)[0].score);
}

TEST(Similarity, SketchesFindWhatBruteForceFinds) {
  std::mt19937 random(1);
  const auto any_vector = [&random] {
    std::string vector(32, 0);
    for (char& part : vector) part = static_cast<char>(random() % 100);
    return vector;
  };
  const std::string query = any_vector();
  VectorIndex index;
  std::vector<Hit> exact;
  for (int i = 0; i < 3'000; ++i) {
    const std::string vector = any_vector();
    index.add(std::to_string(i), vector);
    offer_hit(exact, 10, std::to_string(i), cosine(query, vector));
  }
  EXPECT_EQ(index.nearest(query, 10).back().id, exact.back().id);
  EXPECT_TRUE(index.nearest("short", 10).empty());
}

TEST(Similarity, ARemovedTaskCountsForNothing) {
  TermIndex alone, mixed;
  mixed.add("gone", 2, terms_of("date zone"));
  for (TermIndex* index : {&alone, &mixed}) index->add("kept", 1, terms_of("date format leap"));
  for (TermIndex* index : {&alone, &mixed}) index->add("other", 3, terms_of("leap"));
  mixed.remove("gone", terms_of("date zone"));
  const auto found = mixed.nearest(terms_of("date zone leap"), 1);
  ASSERT_EQ(found.size(), 1U);
  EXPECT_EQ(found[0].score, alone.nearest(terms_of("date zone leap"), 1)[0].score);
  VectorIndex vectors;
  vectors.add("gone", "ab");
  vectors.remove("gone");
  EXPECT_TRUE(vectors.nearest("ab", 1).empty());
}

TEST(Rounds, GiveWayUntilOneIsAwaited) {
  std::atomic<int> rounds{0};
  std::atomic<int> asked{0};
  Cancellation asked_twice;
  Rounds thread(
      "test", std::chrono::seconds(1),
      [&] {
        ++rounds;
        return Status();
      },
      [&] {
        if (++asked == 2) asked_twice.cancel();
        return true;
      });
  thread.want();
  ASSERT_TRUE(asked_twice.wait_for(std::chrono::seconds(30)));
  EXPECT_EQ(rounds, 0);
  EXPECT_TRUE(thread.await(std::chrono::seconds(30)).ok());
  EXPECT_EQ(rounds, 1);
}

TEST(GraphText, HasNoPasswordThatItsPlaceGivesAway) {
  for (const char* text :
       {"DB_PASSWORD=walrus make", R"({"apiKey": "a walrus"})", R"({\"secret\":\"walrus\"})",
        "**Password:** walrus", "deploy --db-password walrus", "curl -u ada:walrus localhost",
        "mysql -u root -pwalrus", "sshpass -p walrus ssh", "The password for staging is walrus7.",
        "with the password 'walrus'", "postgres://ada:a#b@walrus@db/app",
        "https://walruswalruswalruswalrus@example.com/a", "ezk_walruswalruswalrus", "ezg_walruswalruswalrus",
        R"(one\nghp_walruswalruswalrus)", "walrus\nabc=\n-----END RSA PRIVATE KEY-----",
        "use Q7xK2mZ9walrusT4bN8cV1dR"}) {
    const std::string cut = without_secrets(text);
    EXPECT_THAT(cut, ::testing::Not(HasSubstr("walrus")));
    EXPECT_EQ(without_secrets(cut), cut);
  }
}

TEST(GraphText, KeepsTalkOfPasswordsAndNamesInCode) {
  for (const char* text : {"The password is wrong, and the password field doesn't clear.",
                           "PASSWORD=$DB_PASSWORD max_tokens=4096", "Token::kEnd when token == other",
                           "mkdir -p build/dev", "src/Base64UrlEncoderTest.java getUserByIdAndOrgIdOrNull",
                           "commit 3f786850e387550fdab836ed7e6dc881de23001b", "Größe 日付"})
    EXPECT_EQ(without_secrets(text), text);
}

TEST(GraphText, HasNoCredentialAndNoHalfCharacter) {
  EXPECT_EQ(without_secrets("a task-with-a-very-long-name, key=sk-" + std::string(30, 'x')),
            "a task-with-a-very-long-name, key=[redacted]");
  EXPECT_EQ(single_line(" a\r\n\x1b üü", 5), "a ü");
  EXPECT_EQ(repository_name("https://Example.com/org/app.git#v2"),
            repository_name("https://example.com/org/app"));
}

}  // namespace
}  // namespace ez::knowledge
