"""One small project for each test runner.

Its tests: `total` is red until the file `price` says 42, `legacy` is always red, `dice` fails when it reads an F from the pipe
LUCK, and one more runs for each line of the file `rows`.
"""
DATA = {"price": "41", "rows": "north\nsouth\n", ".gitignore": "__pycache__\n.pytest_cache\ntarget\nnode_modules\n"}

PYTEST = {"test_shop.py": """import pytest
def test_total():
    assert open("price").read() == "42"
def test_legacy():
    assert False, "long broken"
def test_dice():
    assert open("LUCK", "rb", 0).read(1) != b"F"
@pytest.mark.parametrize("row", open("rows").read().split())
def test_row(row):
    assert row
"""}

UNITTEST = {"test_shop.py": """import pathlib, unittest
class Shop(unittest.TestCase):
    def test_total(self):
        self.assertEqual(pathlib.Path("price").read_text(), "42")
    def test_legacy(self):
        self.fail("long broken")
    def test_dice(self):
        with open("LUCK", "rb", 0) as luck:
            self.assertNotEqual(luck.read(1), b"F")
for row in pathlib.Path("rows").read_text().split():
    setattr(Shop, "test_" + row, lambda self: None)
"""}

JAVASCRIPT = """const assert = require('assert'), fs = require('fs');
describe('shop', () => {
  test('total', () => { assert.equal(fs.readFileSync('price', 'utf8'), '42'); });
  test('legacy', () => { assert.fail('long broken'); });
});
test('dice', () => {
  const luck = Buffer.alloc(1);
  fs.readSync(fs.openSync('LUCK'), luck);
  assert.notEqual(String(luck), 'F');
});
for (const row of fs.readFileSync('rows', 'utf8').trim().split('\\n')) test(row, () => {});
"""
NODE = {"shop.test.js": "const {describe, test} = require('node:test');\n" + JAVASCRIPT}

GO = {"go.mod": "module shop\n\ngo 1.19\n", "shop_test.go": """package shop
import ("os"; "strings"; "testing")
func read(name string) string { text, _ := os.ReadFile(name); return string(text) }
func TestTotal(t *testing.T) { if read("price") != "42" { t.Fatal("not 42") } }
func TestLegacy(t *testing.T) { t.Fatal("long broken") }
func TestDice(t *testing.T) {
    pipe, _ := os.Open("LUCK")
    luck := []byte{0}
    if pipe.Read(luck); luck[0] == 'F' { t.Fatal("bad luck") }
}
func TestRows(t *testing.T) { for _, row := range strings.Fields(read("rows")) { t.Run(row, func(*testing.T) {}) } }
"""}

CARGO = {"Cargo.toml": '[package]\nname = "shop"\nversion = "1.0.0"\nedition = "2021"\n[lib]\ndoctest = false\n',
         "rows": "row!(north);\nrow!(south);\n",
         "src/lib.rs": '#[test]\nfn legacy() { panic!("long broken"); }\n', "tests/shop.rs": """use std::{fs, io::Read};
#[test]
fn total() { assert_eq!(fs::read_to_string("price").unwrap(), "42"); }
#[test]
fn dice() { assert_ne!(fs::File::open("LUCK").unwrap().bytes().next().unwrap().unwrap(), b'F'); }
macro_rules! row { ($name:ident) => { #[test] fn $name() {} } }
include!("../rows");
"""}

JAVA_IMPORTS = "import java.nio.file.*;\nimport org.junit.*;\nimport org.junit.runners.Parameterized;\n"
MAVEN = {"src/test/java/ShopTest.java": JAVA_IMPORTS + """public class ShopTest {
  @Test public void total() throws Exception { Assert.assertEquals("42", Files.readAllLines(Paths.get("price")).get(0)); }
  @Test public void legacy() { Assert.fail("long broken"); }
  @Test public void dice() throws Exception { Assert.assertTrue(new java.io.FileInputStream("LUCK").read() != 'F'); }
}
""", "src/test/java/RowTest.java": JAVA_IMPORTS + """@org.junit.runner.RunWith(Parameterized.class)
public class RowTest {
  @Parameterized.Parameters(name = "{0}") public static Iterable<String> rows() throws Exception { return Files.readAllLines(Paths.get("rows")); }
  public RowTest(String row) {}
  @Test public void row() {}
}
"""}

PHPUNIT = {"tests/ShopTest.php": r"""<?php
class ShopTest extends PHPUnit\Framework\TestCase {
  function testTotal() { $this->assertEquals(42, file_get_contents('price')); }
  function testLegacy() { $this->assertTrue(false, 'long broken since PHP_EIGHT'); }
  function testDice() {
    stream_set_read_buffer($luck = fopen('LUCK', 'r'), 0);
    if (fread($luck, 1) === 'F') throw new Exception('bad luck');
    $this->assertIsResource($luck);
  }
  static function rows() { foreach (file('rows') as $row) yield trim($row) => [$row]; }
  /** @dataProvider rows */
  function testRow($row) { $this->assertNotEmpty($row); }
}
"""}
