"""The Django starter with an area: what it does for a builder, and what becomes of stored data when a model changes."""
import itertools
import re
import unittest

from starter_product import Product

HISTORY = "tests/base/test_migrations.py"
MIGRATION = """from django.db import migrations, models
class Migration(migrations.Migration):
    dependencies = [("kilns", "0001_initial")]
    operations = [%s]
    discards = %r
"""
OWN_WORDS = """NAME = HEADLINE = PITCH = "Clay"
COLOR, TEAM, CURRENCY = "#ffee00", "studio", "JPY"
PLANS = [{"name": "Trial", "price": 0, "limits": {"membership": 1}}, {"name": "Full", "price": 9000, "interval": "year"}]
"""


class Area(unittest.TestCase):
    def setUp(self):
        self.product = Product(self, "django")
        self.product.add_area()

    def test_it_gets_a_home_page_limits_uploads_and_error_reports(self):
        self.assertRegex(self.product.run("test_file", "tests/test_kilns.py"), r"\d+ passed")

    def test_data_is_lost_only_where_a_migration_declares_it(self):
        product, area = self.product, self.product.folder / "apps/kilns"
        (area / "models.py").write_text((area / "models.py").read_text().replace("notes", "remarks"))
        for command in ("generate", "migrate"):
            with self.assertRaisesRegex(AssertionError, r"would drop the data of kiln\.notes"):
                product.run(command)
        [file] = area.glob("migrations/0002*.py")
        steps = """migrations.RenameField("kiln", "notes", "remarks"), migrations.RenameModel("Reading", "Measurement"),
            migrations.AlterField("firing", "price", models.IntegerField()), migrations.RunSQL("UPDATE kilns_kiln SET name = ''")"""
        lost = ["firing.price", "kiln.name"]
        for operations, words in ((steps, f"discards = {lost}"),
                                  ('migrations.AddField("kiln", "code", models.CharField(default="a", unique=True))', "fails on a database with records")):
            file.write_text(MIGRATION % (operations, []))
            with self.assertRaisesRegex(AssertionError, f"(?m)^E .*{re.escape(words)}"):
                product.run("test_file", HISTORY)
        file.write_text(MIGRATION % (steps, lost))
        self.assertNotIn("tried without", product.run("test_file", HISTORY))

    def test_the_records_of_a_release_are_migrated_however_old_it_is(self):
        product, folder = self.product, self.product.folder / "apps/kilns/migrations"
        product.back_up("UPDATE kilns_kiln SET name = 'A customer''s kiln'")
        [release] = product.folder.glob("db/records/*.json")
        step = """migrations.RunSQL("UPDATE kilns_firing SET title = ''; UPDATE kilns_kiln SET name = '' WHERE name LIKE 'A customer%'")"""
        (folder / "0002_step.py").write_text(MIGRATION % (step, []))
        for number in (3, 4, 5):
            (folder / f"000{number}_step.py").write_text(MIGRATION.replace("0001_initial", f"000{number - 1}_step") % ("", []))
        product.run("generate")
        with self.assertRaises(AssertionError) as failure:
            product.run("test_file", HISTORY)
        for source, lost in ((release.name, ["firing.title"]), ("backup-", ["firing.title", "kiln.name"])):
            self.assertRegex(str(failure.exception), rf"(?s)\[{source}.*?discards = {re.escape(str(lost))}")
        (folder / "0002_step.py").write_text(MIGRATION % (step, lost))
        self.assertIn("4 passed", product.run("test_file", HISTORY))


class Template(unittest.TestCase):
    def test_tests_migrate_again_only_when_a_source_of_the_schema_changes(self):
        product = Product(self, "django")
        core, count = product.folder / "apps/core", product.folder / "count"
        migration = MIGRATION.replace('"kilns", "0001_initial"', '"core", "0002_cache"') % ("migrations.RunPython(step)", [])
        (core / "migrations/0003_count.py").write_text(f"from ..counting import step\n{migration}")
        step = "def step(*_): open('count', 'a').write('%s')\n"
        for file, text, options, expected in (("counting.py", step % "a", "-n2", "a"), ("unrelated.py", "", "", "a"),
                                              ("counting.py", step % "b", "", "ab"), ("unrelated.py", "", "--create-db", "abb")):
            (core / file).write_text(text)
            product.run("test_file", f"tests/test_mail.py {options}")
            self.assertEqual(count.read_text(), expected)


class Parts(unittest.TestCase):
    def test_each_choice_passes_its_check_in_other_words(self):
        for left_out in map(" ".join, itertools.product(("", "billing", "billing teams"), ("", "uploads"))):
            with self.subTest(left_out):
                self.check_without(left_out.split())

    def check_without(self, parts):
        product = Product(self, "django")
        product.leave_out(parts)
        (product.folder / "config/product.py").write_text(OWN_WORDS)
        for command in ("generate", "lint", "types"):
            product.run(command)
        self.assertRegex(product.run("test"), r"\d+ passed")


if __name__ == "__main__":
    unittest.main()
