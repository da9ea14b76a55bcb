"""Tries one route against its rule. It knows nothing of the views' own guards."""

import re
from urllib.parse import urlsplit

from django.db.models import Model

from tests.support.factory import key
from tests.support.filling import filled
from tests.support.forms import Form
from tests.support.rules import PARAMETER, ROLES
from tests.support.world import OURS, THEIRS


def common_start(one, another):
    return next(one[:end] for end in range(len(one), -1, -1) if another.startswith(one[:end]))


def refused(page):
    return page.status in (401, 403, 404) or urlsplit(page.location).path == "/accounts/login/"


def succeeded(page, method):
    if page.status >= 400 or refused(page):
        return False
    shows_errors = "errorlist" in page.body or "flash error" in page.body
    return method == "get" or bool(page.location or page.added or page.removed) or not shows_errors


def admits(who, person):
    if who in ROLES:
        return person.role in ROLES[ROLES.index(who) :]
    return {"user": bool(person.browser.user), "own": person.name == "the record's user", "operator": False}.get(
        who, True
    )


class Trial:
    def __init__(self, world, rule, rules, page_cache):
        self.world, self.rule, self.rules, self.page_cache = world, rule, rules, page_cache
        self.parameters = PARAMETER.findall(rule.path)
        self.state = {name: value for name, value in rule.values.items() if "." in name}
        self.values = {n: v for n, v in rule.values.items() if n not in self.state and n not in self.parameters}
        self.faults = []

    def run(self):
        self._set_state()
        self.path = self._path(self.rule)
        for name, value in self.values.items():
            if "." in value and (field := PARAMETER.fullmatch(value)):
                self.values[name] = self._value(self.world.ours, field[1])
        if self.rule.get == ["operator"]:
            for person in self.world.people:
                for method in ("get", "post"):
                    self._must_refuse(person, method, self.path, {}, "")
            return self.faults
        answers = [self._get(person) for person in self._allowed(self.rule.get)]
        post_only = all(page.status == 405 for page in answers)
        if not post_only:
            self._check("get", self.rule.get, {}, answers=answers)
        for form in self._forms(answers, "get"):
            self._check_choices(self._allowed(self.rule.get)[0], form, form.data({}))
            self._check_search(form)
        if self.rule.post == ["public"]:
            return self.faults
        forms = self._forms(answers, "post")
        if not forms and not post_only:
            if self.world.attempt(self._allowed(self.rule.post)[0], "post", self.path, self.values).status == 405:
                return self.faults
        forms = forms or next(filter(None, (self._forms([page], "post") for page in self._other_pages())), [])
        for form in forms or [None]:
            data = filled(form, self.values) if form else self.values
            person = self._check("post", self.rule.post, data, required=bool(form or post_only))
            if person and form:
                self._check_choices(person, form, data)
        return self.faults

    def _check(self, method, who, data, required=True, answers=None):
        """Returns someone for whom the request succeeds."""
        allowed = self._allowed(who)
        answers = answers or [self.world.attempt(person, method, self.path, data) for person in allowed]
        pages = list(zip(allowed, answers))
        if who == ["public"]:
            visitor = answers[0]
            if (refused(visitor) and visitor.status != 404) or visitor.status >= 500:
                self.faults.append(f"The route is public, but a visitor gets {visitor.status}.")
            return None
        for person, page in pages:
            self._check_leaks(person, method, page, (THEIRS,) if "signed" in who else person.hidden)
            self._check_offers(person, page)
            if page.status == 403 and "signed" not in who:
                self.faults.append(f"{method.upper()} as {person.name} gets 403, but the rule allows it.")
        winner = next((person for person, page in pages if succeeded(page, method)), None)
        if not winner:
            if required:
                self.faults.append(self._advice(method, pages[0][1]))
            return None
        # starter:begin teams
        if method == "get" and "team" not in self.parameters and THEIRS in winner.hidden:
            self._check_figures(winner, next(page for person, page in pages if person is winner))
        # starter:end teams
        for person in self.world.people:
            if not any(admits(one, person) for one in who):
                self._must_refuse(person, method, self.path, data, "")
        for path, how in self._wrong_paths(who):
            self._must_refuse(winner, method, path, data, how)
        return winner

    def _must_refuse(self, person, method, path, data, how):
        page = self.world.attempt(person, method, path, data)
        request = f"{method.upper()} as {person.name}{how}"
        if not refused(page):
            self.faults.append(f"{request} gets {page.status}, not 403, 404 or the sign-in page.")
        if tables := sorted({table for table, _ in page.added | page.removed}):
            self.faults.append(f"{request} changes {', '.join(tables)}.")
        self._check_leaks(person, method, page, person.hidden)

    def _check_leaks(self, person, method, page, marks):
        for mark in marks:
            if found := re.search(rf".{{0,60}}{mark}.{{0,30}}", page.body, re.I) if mark in page.body.lower() else None:
                self.faults.append(
                    f"{method.upper()} as {person.name} shows another customer's text: {found[0].strip()}"
                )
        if THEIRS in person.hidden and page.removed & self.world.their_rows:
            self.faults.append(f"{method.upper()} as {person.name} changes another customer's rows.")

    def _check_search(self, form):
        """Searches for what the texts of both customers begin with."""
        words = {name: common_start(OURS, THEIRS) for name, f in form.fields.items() if f.kind in ("search", "text")}
        if words and self.rule.get != ["public"]:
            person = self._allowed(self.rule.get)[0]
            self._check_leaks(person, "get", self.world.attempt(person, "get", self.path, form.data(words)), (THEIRS,))

    def _check_offers(self, person, page):
        for path in set(re.findall(r'\b(?:href|action)="(/[^"?#]*)', page.body)):
            rule = self._rule_of(path)
            if (
                rule
                and {*rule.get} <= {*ROLES, "operator"}
                and not any(admits(who, person) for who in rule.get + rule.post)
            ):
                if path != self.path and path == self._path(rule):
                    self.faults.append(
                        f"The page offers {person.name} {rule.path}, which that rule refuses. Use {{% button %}}."
                    )

    def _rule_of(self, path):
        return next((rule for rule in self.rules if rule.pattern.fullmatch(path)), None)

    # starter:begin teams
    def _check_figures(self, person, page):
        """A count or a sum has no mark, but it changes when the other team's records are gone."""
        with self.world.without_their_team():
            alone = self._get(person)
        if alone.text != page.text and self._get(person).text == page.text:
            self.faults.append(f"GET as {person.name} shows something that depends on another team's records.")

    # starter:end teams
    def _check_choices(self, person, form, data):
        for field in form.fields.values():
            offered = field.options or (field.values if field.kind == "hidden" else [])
            if twin := next(filter(None, map(self.world.twins.get, offered)), None):
                page = self.world.attempt(person, form.method, self.path, {**data, field.name: [twin]})
                self._check_leaks(person, form.method, page, person.hidden)
                if any(re.search(rf': "?{twin}"?[,}}]', row) for _, row in page.added):
                    self.faults.append(f"The field {field.label or field.name!r} accepts another customer's record.")

    def _wrong_paths(self, who):
        records = [name for name in self.parameters if name not in self.rule.values]
        if "signed" in who:
            secrets = [name for name in records if "." in name and len(self._value(self.world.ours, name)) >= 16]
            if not secrets:
                self.faults.append("A signed route needs a parameter such as <invoice.token> of 16 characters or more.")
            for name in secrets:
                secret = self._value(self.world.ours, name)
                yield self.path.replace(secret, secret[:-1] + "01"[secret[-1] == "0"]), " with a wrong secret"
            records = [name for name in records if name not in secrets]
        elif "user" in who:
            return
        records = [name for name in records if name != "team" and key(name.split(".")[0]) not in self.world.shared]
        for names in {*((name,) for name in records), tuple(records)} - {()}:
            yield self._path(self.rule, theirs=names), f" with another customer's {' and '.join(names)}"

    def _allowed(self, who):
        if who == ["public"]:
            return [person for person in self.world.people if not person.browser.user]
        people = [person for person in self.world.people if any(admits(one, person) for one in who)]
        if len(people) > 3:  # a role between two allowed ones shows nothing new
            people = [person for person in people if person.role != "admin"]
        return [person for person in people if THEIRS in person.hidden] if "signed" in who else people

    def _get(self, person):
        return self.world.attempt(person, "get", self.path)

    def _path(self, rule, theirs=()):
        def fill(match):
            make = self.world.theirs if match[1] in theirs else self.world.ours
            return rule.values.get(match[1]) or self._value(make, match[1])

        return PARAMETER.sub(fill, rule.path)

    def _value(self, make, parameter):
        name, _, attribute = parameter.partition(".")
        assert key(name) in make.latest, f"<{name}> is no model. Name it after one, or add {name}=VALUE to the rule."
        value = getattr(make.latest[key(name)], attribute or "url_key")
        return str(value.url_key if isinstance(value, Model) else value)

    def _set_state(self):
        for name, value in self.state.items():
            kind, attribute = name.split(".")
            for make in (self.world.ours, self.world.theirs):
                record = make.latest[key(kind)]
                related = record._meta.get_field(attribute).related_model
                given = make.latest[related._meta.model_name] if related and value else value or None
                type(record)._base_manager.filter(pk=record.pk).update(**{attribute: given})

    def _other_pages(self):
        """Where the button of a route without a page of its own may be, the nearest first."""
        for rule in sorted(self.rules, key=lambda rule: -len(common_start(rule.path, self.rule.path))):
            entry = (rule.path, *self.state.items())
            if entry not in self.page_cache:
                try:
                    self.page_cache[entry] = self.world.attempt(self._allowed(rule.get)[0], "get", self._path(rule))
                except Exception:
                    continue  # the test of that route reports it
            yield self.page_cache[entry]

    def _forms(self, pages, method):
        """The forms that are sent to this route, once for each named button."""
        found = {}
        for page in pages:
            if page.status != 200 or "<form" not in page.body or not (page.path == self.path or self.path in page.body):
                continue
            for button in page.html.select("form button:not([type=button]), form [type=submit]"):
                form = Form(button.find_parent("form"), page.url, button)
                if form.method == method and urlsplit(form.action).path == self.path:
                    found.setdefault((*form.fields, str(form.pressed)), form)
        return list(found.values())

    def _advice(self, method, page):
        fields = [
            error.get("id", "").removeprefix("id_").removesuffix("_error") for error in page.html.select(".errorlist")
        ]
        wanted = " ".join(f"{name}=VALUE" for name in fields if name) or "MODEL.FIELD=VALUE"
        return (
            f"{method.upper()} succeeds for nobody whom the rule allows ({page.status} {' '.join(page.errors)}), "
            f"so refusals prove nothing. If the view is right, add {wanted} to the rule, "
            f"or write `{self.rule.path} + {wanted}` into a new rule file."
        )
