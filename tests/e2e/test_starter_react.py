"""The React Router starter: the mistakes of a builder that it stops, and each choice of its optional parts."""
import unittest

from starter_deployment import run
from starter_product import Product

OWN_WORDS = """export const product = { name: "Clay", headline: "Fire", description: "Kilns", team: ["studio"], currency: "JPY", timeZone: "Asia/Tokyo",
  plans: [{ name: "Trial", price: 0, limits: { members: 1 } }, { name: "Full", price: 9000, interval: "year" }] };
"""


class Area(unittest.TestCase):
    def setUp(self):
        self.product = Product(self, "react-router")
        self.product.add_area()

    def edit(self, path, old, new):
        file = self.product.folder / path
        file.write_text(file.read_text().replace(old, new, 1))

    def test_data_is_lost_only_where_a_migration_declares_it(self):
        product, schema = self.product, "app/db/schema/product.ts"
        self.edit(schema, "price: money()", "cost: money()")
        with self.assertRaisesRegex(AssertionError, "No migration was written"):
            product.run("generate")
        self.edit(schema, "cost: money().notNull(),", "")
        for command in ("generate", "migrate"):
            with self.assertRaisesRegex(AssertionError, r"-- discards: kilns\.price"):
                product.run(command)
        [file] = product.folder.glob("db/migrations/0002*.sql")
        self.edit(file, "ALTER", "-- discards: kilns.price\nUPDATE firings SET name = '';\nALTER")
        with self.assertRaisesRegex(AssertionError, r"Values are lost.*\[ 'firings\.name' \]"):
            product.run("test_file", "tests/migrations.test.ts")
        self.edit(file, "kilns.price", "kilns.price, firings.name")
        self.assertIn("2 passed", product.run("test_file", "tests/migrations.test.ts"))

    def test_it_gets_numbers_limits_and_uploads(self):
        self.assertIn("2 passed", self.product.run("test_file", "tests/kilns.test.ts"))

    def test_the_records_of_a_release_are_migrated_however_old_it_is(self):
        product = self.product
        product.back_up("UPDATE kilns SET name = 'A customer''s kiln'")
        for step, sql in enumerate(["UPDATE kilns SET price = 0; UPDATE kilns SET name = '' WHERE name LIKE 'A customer%'", *["SELECT"] * 5]):
            run(f"npx drizzle-kit generate --custom --name step{step}", product.folder, product.variables)
            [file] = product.folder.glob(f"db/migrations/*_step{step}.sql")
            file.write_text(sql)
        product.run("generate")
        with self.assertRaisesRegex(AssertionError, r"(?s)records of 0001.*\[ 'kilns.price' \].*records of backup-.*\[ 'kilns.name', 'kilns.price' \]"):
            product.run("test_file", "tests/migrations.test.ts")
        [file] = product.folder.glob("db/migrations/*_step0.sql")
        self.edit(file, "UPDATE", "-- discards: kilns.price, kilns.name\nUPDATE")
        self.assertIn("3 passed", product.run("test_file", "tests/migrations.test.ts"))

    def test_a_form_or_link_that_a_limit_refuses_fails_the_access_test(self):
        product, routes = self.product, self.product.folder / "app/routes"
        self.edit("app/product.ts", "members: 5", "kilns: 5")
        product.run("test_file", "tests/access.test.ts -t kilns")
        (routes / "t.$team.kilns.new.tsx").write_text((routes / "t.$team.kilns.tsx").read_text())
        self.edit("tests/access/product.ts", "{", '{ "~/kilns/new/": "member",')
        self.edit(routes / "t.$team.kilns.tsx", "<Limit of={full}>", '<Limit><A to="~/kilns/new/">New kiln</A>')
        with self.assertRaises(AssertionError) as failure:
            product.run("test_file", "tests/access.test.ts -t kilns")
        for offer in ("Add", "New kiln"):
            self.assertIn(f'"{offer}" is offered at the plan', str(failure.exception))

    def test_a_link_that_refuses_its_reader_fails_the_access_test(self):
        self.edit("app/routes/t.$team.kilns.tsx", "</Page>", '<A to="~/team-settings/">Edit</A></Page>')
        with self.assertRaisesRegex(AssertionError, 'a member is offered the link "Edit"'):
            self.product.run("test_file", "tests/access.test.ts -t kilns")


class Parts(unittest.TestCase):
    def check_without(self, *parts):
        product = Product(self, "react-router")
        product.leave_out(list(parts))
        (product.folder / "app/product.ts").write_text(OWN_WORDS)
        for command in ("generate", "lint", "types"):
            product.run(command)
        self.assertRegex(product.run("test"), r"\d+ passed")

    def test_with_all_parts(self):
        self.check_without()

    def test_without_uploads(self):
        self.check_without("uploads")

    def test_without_billing(self):
        self.check_without("billing")

    def test_without_billing_and_uploads(self):
        self.check_without("billing", "uploads")

    def test_without_teams(self):
        self.check_without("billing", "teams")

    def test_without_any_part(self):
        self.check_without("billing", "teams", "uploads")


if __name__ == "__main__":
    unittest.main()
