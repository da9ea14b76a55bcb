# For parts_test.cc. `ci` is short for a workflow with these steps. `expect` has each step with its part, each
# part without steps, and then what is not run.
two ecosystems in one folder, without CI:
  files:
    package.json: '{"scripts": {"test": "jest", "a": "eslint .", "b": "prettier -w .", "c": "tsc --noEmit"}}'
    requirements.txt: pytest
    tests/test_a.py:
    worker/pyproject.toml:
  expect: |
    javascript test: npm test
    javascript lint: npm run a
    javascript types: npm run c
    python test: python3 -m pytest
    worker
tools decide, not names:
  files:
    package.json: |
      {"scripts": {"lint": "vercel --prod", "pruefe": "eslint . && tsc --noEmit", "deploy": "vitest run"}}
  ci: [npm ci, npm run lint, npm run pruefe, npm run deploy]
  expect: |
    javascript types: npm run pruefe
    javascript test: npm run deploy
triggers, conditions, shards and secrets:
  files:
    web/package.json: '{"scripts": {"test": "jest", "live": "mocha", "e2e": "playwright test"}}'
    .github/workflows/tag.yml: "{on: {push: {tags: [v*]}}, jobs: {a: {steps: [{run: yamllint .}]}}}"
    .github/workflows/ci.yml: |
      on: [push, pull_request]
      defaults: {run: {working-directory: web}}
      jobs:
        a:
          runs-on: ${{ matrix.os }}
          strategy: {matrix: {os: [windows-latest, ubuntu-latest], shard: [1, 2]}}
          steps:
            - run: npx prisma generate
            - run: npm test -- --shard=${{ matrix.shard }}/2
            - {run: npx xo, if: "startsWith(matrix.os, 'windows')"}
            - {run: npx knip, if: "github.ref == 'refs/heads/main' && needs.b.outputs.c"}
            - {run: npx eslint, continue-on-error: true}
            - {run: npm run live, env: {KEY: "${{ secrets.KEY }}"}}
            - run: npm run e2e
        b: {environment: production, steps: [{run: npx ava}]}
  expect: |
    web test: npx prisma generate && npm test -- --shard=1/2
    web test: npx prisma generate && npm test -- --shard=2/2
    needs a secret: (cd web && npm run live)
    needs a browser: (cd web && npm run e2e)
    its job has a deployment environment: (cd web && npx ava)
reusable workflows and actions:
  files:
    api/go.mod:
    .github/workflows/ci.yml: "{on: push, jobs: {a: {uses: ./.github/workflows/go.yml, with: {at: api}}}}"
    .github/workflows/go.yml: |
      on: workflow_call
      jobs:
        a:
          steps:
            - {uses: golangci/golangci-lint-action@v6, with: {working-directory: "${{ inputs.at }}"}}
            - uses: ./.github/actions/t
    .github/actions/t/action.yml: |
      inputs: {flags: {default: -race}}
      runs:
        steps:
          - run: |
              cd api
              gotestsum --format dots -- ${{ inputs.flags }} ./... | tee log
              test -z "$(gofmt -s -l .)"
  expect: |
    api lint: golangci-lint run
    api test: set +o pipefail
    gotestsum --format dots -- -race ./... | tee log
    test -z "$(gofmt -s -l .)"
GitLab:
  files:
    api/pyproject.toml:
    api/uv.lock:
    ci/base.yml: "{.base: {before_script: [cd $AT]}, .lint: {script: [uv run ruff check]}}"
    .gitlab-ci.yml: |
      include: [{local: /ci/*.yml}, {template: Other.yml}]
      variables: {AT: api}
      .shared: &shared {extends: .base}
      a:
        <<: *shared
        script: [!reference [.lint, script], uv run --group dev pytest -n auto --cov=app]
      b: {script: [mypy .], rules: [{if: $CI_COMMIT_TAG}]}
      c: {script: [flake8], when: manual}
  expect: |
    repository test: cd $AT
    uv run ruff check
    uv run --group dev pytest -n auto --cov=app
coverage thresholds:
  files: {requirements.txt: pytest, tests/test_a.py: ""}
  ci: [pytest --cov=app --cov-fail-under=90, coverage report --fail-under 95]
  expect: |
    python test: pytest --cov=app --cov-fail-under=90
    python test: coverage report --fail-under 95
tox away from the sources:
  files:
    pyproject.toml:
    src/shop/__init__.py:
    tests/test_a.py:
    tox.ini: |
      [testenv]
      changedir = .tox
      commands = pytest --doctest-modules {env_site_packages_dir}/shop {tox_root}/tests {posargs}
  ci: [tox -e py312]
  expect: |
    python test: python3 -m pytest --doctest-modules ./src/shop ./tests
    needs an environment of its own, so the usual command runs instead: tox -e py312
tests in a folder that the CI makes:
  files: {requirements.txt: pytest, tests/test_a.py: ""}
  ci: [mkdir away && cd away && pytest --pyargs shop]
  expect: |
    python test: mkdir away && cd away && pytest --pyargs shop
prerequisites of make:
  files:
    requirements.txt:
    Makefile: "PY ?= python3\ntest: up\n\t@$(PY) -m pytest $(ARGS)\nup:\n\tdocker compose up -d\n"
  expect: |
    python test: python3 -m pytest
tests in a container:
  files: {requirements.txt: pytest, tests/test_a.py: ""}
  ci: [docker compose run web pytest]
  expect: |
    python test: python3 -m pytest
    needs Docker: docker compose run web pytest
a script that goes on after its checks:
  files:
    api/pyproject.toml:
    ship.py:
    ci/all.sh: "cd \"$(dirname \"$0\")/../api\"\nexport A=b\npytest \"$@\"\npython3 ../ship.py\n"
  ci: [ci/all.sh -q]
  expect: |
    repository test: ci/all.sh -q
just and Task:
  files:
    go.mod:
    justfile: "all := './...'\nci *more: vet\n  go test {{more}} {{ all }}\nvet:\n  @task look\n"
    Taskfile.yml: "{vars: {P: ./...}, tasks: {look: {deps: [b], cmds: ['go vet {{.P}}']}, b: staticcheck}}"
  ci: [just ci -short]
  expect: |
    go test: just ci -short
tox and nox:
  files:
    tox.ini: |
      [testenv]
      commands =
          coverage run -m pytest --basetemp={envtmpdir} {posargs:tests}
          style: flake8
          coveralls
    noxfile.py: |
      @nox.session(name="typing")
      def a(session):
          session.install("mypy")
          session.run("mypy", "src", *session.posargs, env={"A": "b"})
  ci: [uvx tox -e py312, nox -s typing]
  expect: |
    python test: python3 -m pytest tests
    python types: mypy src
    needs an environment of its own, so the usual command runs instead: uvx tox -e py312
    needs an environment of its own, so the usual command runs instead: nox -s typing
a workspace whose tests partly need a browser:
  files:
    package.json: '{"scripts": {"test": "turbo run test", "lint": "pnpm -r lint"}}'
    pnpm-workspace.yaml: "packages: [apps/*]"
    apps/a/package.json: '{"scripts": {"test": "vitest run", "lint": "eslint"}}'
    apps/b/package.json: '{"scripts": {"test": "playwright test"}}'
  ci: [pnpm lint, pnpm test]
  expect: |
    javascript lint: pnpm lint
    a test: pnpm run test
    needs a browser, so the usual command runs instead: pnpm test
Nx checks all projects:
  files: {package.json: "{}"}
  ci: [npx nx affected -t lint test --base=main]
  expect: |
    javascript lint: npx --no-install nx run-many -t lint
    javascript test: npx --no-install nx run-many -t test
    needs the branches of the CI, so the usual command runs instead: npx nx affected -t lint test --base=main
modules of Go:
  files: {go.mod: "", go.work: use ./a, a/go.mod: "", a/a_test.go: "", b/go.mod: "", b/b_test.go: ""}
  ci: [go test ./...]
  expect: |
    go test: go test ./...
    a test: go test ./...
    b
Maven and Composer:
  files: {pom.xml: "", mvnw: "", composer.json: '{"scripts": {"a": ["@b"], "b": "phpstan"}}'}
  ci: [./mvnw -s ci.xml clean spotless:check package deploy, composer a]
  expect: |
    java format: ./mvnw -B --offline -q spotless:check
    java test: ./mvnw -B --offline -q test
    php types: composer a
    also publishes, so the usual command runs instead: ./mvnw -s ci.xml clean spotless:check package deploy
cycles and wrong types:
  files:
    Makefile: "include Makefile\nA = $(A)$(A)$(A)\nB = $(\na: a\n\t$(MAKE) a\n"
    package.json: '{"scripts": {"a": "npm run b", "b": "npm run a", "c": 1}, "workspaces": 3}'
    .gitlab-ci.yml: '{include: .gitlab-ci.yml, a: {extends: a, script: !reference [a, script]}, b: 1}'
    .github/workflows/a.yml: "{on: push, jobs: {a: {uses: ./.github/workflows/a.yml}, b: [], c: {steps: [1]}}}"
    .github/workflows/b.yml: "on: ["
  ci: [make a, npm run a, "echo ${{ ( ! [ ' }} ${{", "if", pnpm --filter, "''", just, nx]
  expect: |
    javascript
    needs values that only the CI has: echo … ${{
tests of a built package, without the sources:
  files:
    pyproject.toml:
    shop/a.py:
    tests/test_a.py:
    .github/workflows/a.yml: |
      on: push
      jobs:
        a: {steps: [{run: pytest}]}
        b: {steps: [{uses: actions/download-artifact@v4}, {run: rm -rf shop}, {run: pip install dist/*.whl}, {run: pytest tests}]}
  expect: |
    python test: pytest
    tests a package that another job builds: pytest tests
tests of a server in the background:
  files: {go.mod: "", a_test.go: ""}
  ci: [go test ./..., "DB=postgres://a/b go run . &", go test ./live/...]
  expect: |
    go test: go test ./...
    go test: (
    DB=postgres://a/b go run . &
    )
    go test ./live/...
pages that the tests of a server read:
  files: {composer.json: "{}", package.json: '{"scripts": {"build": "vite build"}}'}
  ci: [npm run build, php artisan test]
  expect: |
    javascript build: npm run build
    php test: npm run build && php artisan test
a build that formats the sources:
  files: {package.json: '{"scripts": {"build": "tsup", "postbuild": "prettier -w .", "test": "jest"}}'}
  ci: [npm run build, npm test]
  expect: |
    javascript test: npm run build && npm test
every check is taken or named:
  files:
    go.mod:
    .github/workflows/ci.yml: |
      on: push
      jobs:
        a:
          steps:
            - parallel: [{run: godotenv -f ci.env go test ./...}, {run: go test -race ./...}]
            - run: go test -run Slow ./...
            - run: nilaway ./...
  expect: |
    go test: godotenv -f ci.env go test ./...
    go test: go test -race ./...
    go test: go test -run Slow ./...
    go test: nilaway ./...
a build inside an image:
  files: {web/package.json: '{"scripts": {"build": "tsc && vite build"}}', web/Dockerfile: "RUN npm ci\nRUN npm run build"}
  ci: [docker build web]
  expect: |
    web build: npm run build
    needs Docker: docker build web
remote hooks:
  files:
    requirements.txt:
    a.py:
    .pre-commit-config.yaml: |
      repos:
        - {repo: "https://github.com/PyCQA/flake8", rev: 6.1.0, hooks: [{id: flake8}]}
        - {repo: "https://github.com/psf/black", rev: stable, hooks: [{id: black}]}
        - repo: https://github.com/pre-commit/mirrors-mypy
          rev: 0a1b2c  # frozen: v1.6.1
          hooks: [{id: mypy, args: [--strict], exclude: ^tests/}]
  ci: [flake8]
  expect: |
    python lint: flake8
    python types: xargs -0 ~/hooks/mypy/bin/mypy --strict < <(git ls-files -z '*.py' '*.pyi' | grep -zvPe '^tests/')
static files of Django:
  files:
    manage.py: setdefault("DJANGO_SETTINGS_MODULE", "shop.settings")
    shop/settings.py: "STATIC_ROOT = BASE_DIR / 'a'\nSTATICFILES_STORAGE = 'a.ManifestStaticFilesStorage'"
    shop/tests.py: "    def test_a"
  expect: |
    python test: python3 manage.py collectstatic --no-input && python3 manage.py test
browser tests on the system's Chromium:
  files:
    package.json: '{"scripts": {"test": "playwright test"}}'
    playwright.config.js: "module.exports = {use: {launchOptions: {executablePath: process.env.CHROMIUM_PATH}}}"
  ci: [npm ci, npx playwright install chromium, pipx run localstripe==1.15.10 &, npm test]
  expect: |
    javascript test: npm test
