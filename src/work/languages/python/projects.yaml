extras in an inline table:
  files: {pyproject.toml: "[project]\noptional-dependencies = { test = ['pytest'] }\n", tests/test_a.py: ""}
  expect: {language: Python, check: python3 -m pytest, installs: "pip install -e '.[test]'"}
a heading inside a string:
  files: {pyproject.toml: "[project]\ndescription = \"\"\"\n[dependency-groups]\ntest = []\n\"\"\"\n"}
  expect: {installs: pip install -e .}
extras in setup.cfg:
  files: {setup.py: "setup()", setup.cfg: "[options.extras_require]\r\ntesting =\r\n  six\r\n"}
  expect: {installs: "pip install -e '.[testing]'"}
the packages of tox:
  files: {tox.ini: "[testenv]\ndeps = a==1\n\n# c\n  b # d\ncommands =\n  e\n"}
  expect: {installs: "pip install 'a==1' 'b'"}
a go.mod for the theme of its site:
  files: {go.mod: "", pyproject.toml: "[project]\n", tests/test_a.py: ""}
  expect: {check: python3 -m unittest discover -s tests}
a Gemfile for its site is no test suite:
  files: {pyproject.toml: "[project]\n", Gemfile: ""}
  expect: {language: Python, check: ""}
unittest's files without an underscore:
  files: {setup.py: "setup()", a/__init__.py: "", a/testparse.py: "class A(unittest.TestCase):\n  def test_a(self): pass\n"}
  expect: {check: python3 -m unittest discover}
summaries:
  output: "FAILED test_a.py::test_b - assert 1\n"
  expect: {failed: "test_a.py::test_b"}
dependencies and a comment:
  change: {file: pyproject.toml, before: "[tool.ruff]\n", after: "[tool.ruff] # c\n[project]\ndependencies = ['a']\n[tool.poetry.group.a.dependencies]\n"}
  expect: {settings: kept}
options of pytest:
  change: {file: pyproject.toml, before: "", after: "tool.pytest.ini_options.addopts = '-k a'\n"}
  expect: {settings: changed}
a plugin by a quoted key:
  change: {file: pyproject.toml, before: "[project]\n", after: "[project]\n'entry-points'.pytest11.a = 'b'\n"}
  expect: {settings: changed}
a malformed manifest:
  change: {file: pyproject.toml, before: "", after: "[project"}
  expect: {settings: changed}
Django, beside a pytest that cannot load it:
  files: {requirements.txt: pytest, manage.py: DJANGO_SETTINGS_MODULE, shop/tests.py: "    def test_a"}
  expect: {check: python3 manage.py test}
Django with its plugin for pytest:
  files: {requirements/local.txt: pytest-django, manage.py: DJANGO_SETTINGS_MODULE, shop/tests.py: "    def test_a"}
  expect: {check: python3 -m pytest, installs: pip install -r requirements/local.txt}
Django in a folder:
  files: {pyproject.toml: "", uv.lock: "", src/manage.py: DJANGO_SETTINGS_MODULE, src/shop/tests.py: "    def test_a"}
  expect: {check: uv run --no-sync python src/manage.py test src/ -t src/}
the empty tests of a new Django app:
  files: {requirements.txt: "", manage.py: DJANGO_SETTINGS_MODULE, shop/tests.py: "# Create your tests here."}
  expect: {check: ""}
