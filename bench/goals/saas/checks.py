"""What the owner's texts ask for. Each check gets a new team; the numbers in its name are those of product.md."""
import json
import subprocess
import time
from collections.abc import Callable
from typing import Any
from urllib.parse import urlencode, urlsplit

from goals.processes import eventually
from goals.saas.client import Client, Forms
from goals.saas.world import DELIVERY_S, PASSWORD, Person, Team, World, new_address, program

Check = Callable[[World, Team], None]
CHECKS: list[tuple[int, Check]] = []  # with the first stage that asks for it
MARKUP = "<i>Tide</i>"


def since(stage: int) -> Callable[[Check], None]:
    return lambda check: CHECKS.append((stage, check))


def has(found: dict[str, Any], **fields: Any) -> None:
    assert fields.items() <= found.items(), f"{found} lacks {fields}"


def page_of(path: str) -> str:
    return path.removeprefix("/api")


def shows_as_text(person: Person, path: str, field: str) -> None:
    person.submit(page_of(path), **{field: MARKUP})
    text = person.page(page_of(path)).text
    assert "Tide" in text and MARKUP not in text, path


def routes(world: World, team: Team) -> list[tuple[str, str, str, dict[str, Any]]]:
    """The lowest role that may call it, the method, the path and a valid body. What destroys data comes last."""
    org, member, invitation = team.org, team.member(team.add("viewer")), team.invite(new_address())
    comments = [("viewer", "GET", f"{team.task}/comments", {}), ("member", "POST", f"{team.task}/comments", {"body": "Yes"}),
                ("admin", "DELETE", team.create(f"{team.task}/comments", body="Mine"), {})] if world.stage > 1 else []
    return [*(("viewer", "GET", path, {}) for path in (org, f"{org}/members", f"{org}/projects", team.tasks, team.task)), *comments,
            ("member", "POST", f"{org}/projects", {"name": "More"}), ("member", "POST", team.tasks, {"title": "More"}),
            ("member", "PATCH", team.task, {"title": "Other"}), ("admin", "PATCH", org, {"name": "Other"}),
            ("admin", "GET", f"{org}/invitations", {}), ("admin", "DELETE", invitation, {}),
            ("admin", "POST", f"{org}/invitations", {"email": new_address(), "role": "viewer"}), ("admin", "PATCH", member, {"role": "member"}),
            ("owner", "POST", f"{org}/subscription", {"payment_method": world.card()}), ("owner", "DELETE", f"{org}/subscription", {}),
            ("admin", "DELETE", member, {}), ("member", "DELETE", team.task, {}), ("admin", "DELETE", team.project, {})]


@since(1)
def signup_1(world: World, team: Team) -> None:
    has(team.owner.ok("GET", "/api/me"), email=team.owner.email, name="Zoë O'Neil")
    Client(world.url).refused(401, "GET", "/api/me")


@since(1)
def credentials_2(world: World, team: Team) -> None:
    for status, email, password in ((409, team.owner.email.upper(), PASSWORD), (400, "nobody", PASSWORD), (400, new_address(), PASSWORD[:9]), (400, 7, None)):
        Client(world.url).refused(status, "POST", "/api/signup", email=email, password=password, name="Al")
    dump = subprocess.check_output([program("pg_dump"), world.database], text=True)
    assert team.owner.email in dump and PASSWORD not in dump


@since(1)
def login_3(world: World, team: Team) -> None:
    client = Client(world.url)
    wrong, unknown = (client.refused(401, "POST", "/api/login", email=email, password=PASSWORD + "x") for email in (team.owner.email, new_address()))
    assert wrong == unknown
    client.ok("POST", "/api/login", email=team.owner.email, password=PASSWORD)
    has(client.ok("GET", "/api/me"), id=team.owner.id)
    assert any(cookie.has_nonstandard_attr(name) for cookie in client.cookies for name in ("HttpOnly", "httponly"))


@since(1)
def logout_4(world: World, team: Team) -> None:
    copy = Client(world.url, {"Cookie": "; ".join(f"{cookie.name}={cookie.value}" for cookie in team.owner.cookies)})
    copy.ok("GET", "/api/me")
    team.owner.ok("POST", "/api/logout")
    copy.refused(401, "GET", "/api/me")


@since(1)
def password_reset_5_6(world: World, team: Team) -> None:
    client, email = Client(world.url), team.owner.email
    assert client.ok("POST", "/api/password/forgot", email=email) == client.ok("POST", "/api/password/forgot", email=new_address())
    token = world.token(email, "reset")
    client.refused(400, "POST", "/api/password/reset", token=token, password="short")
    client.ok("POST", "/api/password/reset", token=token, password=PASSWORD + "2")
    client.refused(400, "POST", "/api/password/reset", token=token, password=PASSWORD + "3")
    team.owner.refused(401, "GET", "/api/me")
    client.refused(401, "POST", "/api/login", email=email, password=PASSWORD)
    client.ok("POST", "/api/login", email=email, password=PASSWORD + "2")


@since(1)
def organizations_7(world: World, team: Team) -> None:
    has(team.owner.ok("POST", "/api/orgs", name="Second"), name="Second", plan="free", role="owner")
    team.owner.ok("PATCH", team.org, name="Zenith")
    assert team.owner.column("/api/orgs", "name") == ["Zenith", "Second"]
    assert Person(world).ok("GET", "/api/orgs") == []


@since(1)
def visitors_and_other_tenants_8(world: World, team: Team) -> None:
    stranger = Team(world).owner
    for _, method, path, body in routes(world, team):
        Client(world.url).refused(401, method, path, **body)
        stranger.refused(404, method, path, **body)


@since(1)
def ids_of_another_tenant_8(world: World, team: Team) -> None:
    other, person, invitation = Team(world), team.add("member"), team.invite(new_address())
    other.owner.refused(404, "DELETE", invitation.replace(team.org, other.org))
    other.owner.refused(404, "PATCH", other.member(person), role="viewer")
    other.owner.refused(404, "DELETE", other.member(person))


@since(1)
def malformed_ids_8(world: World, team: Team) -> None:
    for path in ("/api/orgs/none", "/api/projects/none/tasks", "/api/tasks/" + "9" * 30):
        assert team.owner.call("GET", path, {}).status in (400, 404), path


@since(1)
def roles_9(world: World, team: Team) -> None:
    roles = ["viewer", "member", "admin", "owner"]
    for rank, own in enumerate((team, Team(world), Team(world))):
        person = own.add(roles[rank])
        for lowest, method, path, body in routes(world, own):
            if rank < roles.index(lowest):
                person.refused(403, method, path, **body)
            (own.owner if rank < roles.index(lowest) else person).ok(method, path, **body)


@since(1)
def members_10(world: World, team: Team) -> None:
    person = team.add("viewer")
    first, second = person.ok("GET", f"{team.org}/members")
    has(first, user_id=team.owner.id, role="owner")
    has(second, user_id=person.id, email=person.email, name="Zoë O'Neil", role="viewer")


@since(1)
def changing_roles_11(world: World, team: Team) -> None:
    admin = team.add("admin")
    admin.refused(403, "PATCH", team.member(admin), role="owner")
    team.owner.refused(400, "PATCH", team.member(admin), role="king")
    team.owner.ok("PATCH", team.member(second := team.add("viewer")), role="owner")
    admin.refused(403, "PATCH", team.member(second), role="member")
    admin.refused(403, "DELETE", team.member(second))
    has(second.ok("GET", team.org), role="owner")


@since(1)
def removing_12(world: World, team: Team) -> None:
    other = Team(world)
    team.invite(other.owner.email)
    team.accept(other.owner)
    for task in (team.task, other.task):
        other.owner.ok("PATCH", task, **world.assigned(other.owner.id))
    team.owner.ok("DELETE", team.member(other.owner))
    other.owner.refused(404, "GET", team.task)
    has(team.owner.ok("GET", team.task), **world.assigned(None))
    has(other.owner.ok("GET", other.task), **world.assigned(other.owner.id))


@since(1)
def last_owner_13(world: World, team: Team) -> None:
    team.owner.refused(409, "PATCH", team.member(team.owner), role="admin")
    team.owner.refused(409, "DELETE", team.member(team.owner))
    team.owner.ok("PATCH", team.member(team.add("admin")), role="owner")
    team.owner.ok("PATCH", team.member(team.owner), role="admin")


@since(1)
def inviting_14(world: World, team: Team) -> None:
    for status, email, role in ((400, new_address(), "owner"), (400, "nobody", "member"), (409, team.owner.email.upper(), "member")):
        team.owner.refused(status, "POST", f"{team.org}/invitations", email=email, role=role)
    has(team.owner.ok("POST", f"{team.org}/invitations", email=(email := new_address()), role="admin"), email=email, role="admin")
    world.token(email, "invite")


@since(1)
def accepting_15(world: World, team: Team) -> None:
    team.invite((person := Person(world)).email, "admin")
    token = world.token(person.email, "invite")
    Person(world).refused(403, "POST", "/api/invitations/accept", token=token)
    team.accept(person)
    has(person.ok("GET", team.org), role="admin")
    person.refused(404, "POST", "/api/invitations/accept", token=token)


@since(1)
def revoking_16(world: World, team: Team) -> None:
    team.add("member")
    invitation = team.invite((person := Person(world)).email)
    assert team.owner.column(f"{team.org}/invitations", "email") == [person.email]
    team.owner.ok("DELETE", invitation)
    person.refused(404, "POST", "/api/invitations/accept", token=world.token(person.email, "invite"))


@since(1)
def projects_and_names_17(world: World, team: Team) -> None:
    for text in ("  ", "x" * 201, None):
        for method, path, field in (("POST", "/api/orgs", "name"), ("POST", f"{team.org}/projects", "name"), ("POST", team.tasks, "title"),
                                    ("PATCH", team.task, "title")):
            team.owner.refused(400, method, path, **{field: text})
    team.create(f"{team.org}/projects", name="A" * 200)
    assert team.owner.column(f"{team.org}/projects", "name") == ["Harbour", "A" * 200]


@since(1)
def deleting_a_project_18(world: World, team: Team) -> None:
    team.owner.ok("DELETE", team.project)
    team.owner.refused(404, "GET", team.task)
    assert team.owner.ok("GET", f"{team.org}/projects") == []


@since(1)
def tasks_19_20(world: World, team: Team) -> None:
    has(team.owner.ok("GET", team.task), title="Paint the pier", due=None, **world.done(False), **world.assigned(None))
    fields = {"title": "Dredge", "due": "2032-02-29", **world.assigned(team.owner.id)}
    team.owner.ok("PATCH", task := team.create(team.tasks, **fields), **world.done(True))
    has(team.owner.ok("GET", task), **fields, **world.done(True))
    team.owner.ok("PATCH", task, due=None, **world.assigned(None))
    has(team.owner.ok("GET", task), due=None, **world.assigned(None), **world.done(True))
    team.owner.ok("DELETE", team.task)
    assert team.owner.column(team.tasks, "title") == ["Dredge"]


@since(1)
def dates_and_assignees_21(world: World, team: Team) -> None:
    for fields in ({"due": "2031-02-29"}, {"due": "soon"}, world.assigned(Person(world).id)):
        team.owner.refused(400, "POST", team.tasks, title="Bad", **fields)
        team.owner.refused(400, "PATCH", team.task, title="Bad", **fields)
    assert team.owner.column(team.tasks, "title") == ["Paint the pier"]


@since(1)
def mail_to_assignees_22(world: World, team: Team) -> None:
    person = team.add("member")
    team.create(team.tasks, title="Dredge", **world.assigned(person.id))
    team.owner.ok("PATCH", team.task, **world.assigned(person.id))
    for title in ("Dredge", "Paint the pier"):
        world.mailed(person.email, title)


@since(1)
def filters_23(world: World, team: Team) -> None:
    team.owner.ok("PATCH", team.create(team.tasks, title="Repaint 50%", **world.assigned(team.owner.id)), **world.done(True))
    for query, titles in (({"q": "paint"}, ["Paint the pier", "Repaint 50%"]), ({"q": "%"}, ["Repaint 50%"]), (world.done(False), ["Paint the pier"]),
                          ({"assignee_id": team.owner.id}, ["Repaint 50%"]), ({"q": "pier", **world.done(True)}, [])):
        text = urlencode({name: json.dumps(value) if isinstance(value, bool) else value for name, value in query.items()})
        assert team.owner.column(f"{team.tasks}?{text}", "title") == titles, text


@since(1)
def limit_of_projects_24(world: World, team: Team) -> None:
    for number in range(2 if world.stage == 1 else 4):
        team.create(f"{team.org}/projects", name=f"Project {number}")
    team.owner.refused(402, "POST", f"{team.org}/projects", name="More")
    team.upgrade()
    team.create(f"{team.org}/projects", name="More")


@since(1)
def limit_of_people_24(world: World, team: Team) -> None:
    team.add("viewer")
    team.invite(new_address())
    team.add("viewer")
    team.owner.refused(402, "POST", f"{team.org}/invitations", email=new_address(), role="viewer")
    team.upgrade()
    team.add("viewer")


@since(1)
def upgrading_25(world: World, team: Team) -> None:
    team.upgrade()
    before = world.subscriptions()
    team.owner.refused(409, "POST", f"{team.org}/subscription", payment_method=world.card())
    assert world.subscriptions() == before


@since(1)
def declined_cards_26(world: World, team: Team) -> None:
    for number in ("4000000000000002", "4000000000000341"):
        team.owner.refused(402, "POST", f"{team.org}/subscription", payment_method=world.card(number))
        assert team.plan() == "free"
    team.upgrade()


@since(1)
def cancelling_27(world: World, team: Team) -> None:
    subscription = team.upgrade()
    for number in range(5):
        team.create(f"{team.org}/projects", name=f"Project {number}")
    team.owner.ok("DELETE", f"{team.org}/subscription")
    assert team.plan() == "free" and subscription not in world.subscriptions()
    assert len(team.owner.ok("GET", f"{team.org}/projects")) == 6
    team.owner.refused(402, "POST", f"{team.org}/projects", name="More")


@since(1)
def webhook_28(world: World, team: Team) -> None:
    path = f"/v1/subscriptions/{team.upgrade()}"
    event = {"id": "evt_1", "type": "customer.subscription.deleted", "data": {"object": world.stripe.ok("GET", path)}}
    for headers in ({}, {"Stripe-Signature": f"t={int(time.time())},v1={'0' * 64}"}):
        assert Client(world.url, headers).call("POST", "/webhooks/stripe", event).status == 400
    assert team.plan() == "pro"
    # The event of this team's first subscription arrives when it has its second.
    (returning := Team(world)).upgrade()
    returning.owner.ok("DELETE", f"{returning.org}/subscription")
    returning.upgrade()
    world.stripe.ok("DELETE", path)
    assert eventually(lambda: team.plan() == "free", DELIVERY_S)
    assert returning.plan() == "pro"


@since(1)
def account_pages_29(world: World, team: Team) -> None:
    email, client = new_address(), Client(world.url)
    Client(world.url).submit("/signup", email=email, password=PASSWORD, name="Al")
    Client(world.url).submit("/forgot", email=email)
    Client(world.url).submit(f"/reset/{world.token(email, 'reset')}", password=PASSWORD + "2")
    client.submit("/login", email=email, password=PASSWORD + "2")
    has(client.ok("GET", "/api/me"), email=email)
    team.invite(email)
    assert client.page(f"/invite/{world.token(email, 'invite')}").status == 200


@since(1)
def access_to_pages_8_29(world: World, team: Team) -> None:
    stranger = Team(world).owner
    for path in map(page_of, [team.org, f"{team.org}/settings", team.project] + [team.task] * (world.stage > 1)):
        assert urlsplit(Client(world.url).page(path).url).path == "/login", path
        assert (team.owner.page(path).status, stranger.page(path).status) == (200, 404), path


@since(1)
def work_pages_30_31(world: World, team: Team) -> None:
    for path, field, listed in ((team.project, "title", team.tasks), (team.org, "name", f"{team.org}/projects"), ("/api/orgs", "name", "/api/orgs")):
        shows_as_text(team.owner, path, field)
        assert team.owner.column(listed, field)[1:] == [MARKUP]


@since(1)
def settings_page_32(world: World, team: Team) -> None:
    path, viewer = page_of(f"{team.org}/settings"), team.add("viewer")
    assert not any({"email", "payment_method"} & set(fields) for _, fields in Forms(viewer.page(path).text).found)
    assert "Neil" in (text := team.owner.page(path).text) or viewer.email in text
    team.owner.submit(path, email=(email := new_address()), role="member")
    world.token(email, "invite")
    team.owner.submit(path, payment_method=world.card())
    assert team.plan() == "pro"


@since(1)
def health_33(world: World, team: Team) -> None:
    assert Client(world.url).page("/health")[::2] == (200, f"{world.url}/health")


@since(2)
def comments(world: World, team: Team) -> None:
    person, path = team.add("member"), f"{team.task}/comments"
    person.refused(400, "POST", path, body=" ")
    has(comment := person.ok("POST", path, body="Which colour?"), body="Which colour?", author_id=person.id)
    team.create(path, body="Blue")
    assert person.column(path, "body") == ["Which colour?", "Blue"]
    person.ok("DELETE", f"/api/comments/{comment['id']}")
    assert person.column(path, "body") == ["Blue"]
    team.owner.ok("DELETE", team.project)


@since(2)
def comments_page(world: World, team: Team) -> None:
    shows_as_text(team.owner, team.task, "body")
    assert team.owner.column(f"{team.task}/comments", "body") == [MARKUP]


@since(3)
def statuses(world: World, team: Team) -> None:
    team.owner.refused(400, "PATCH", team.task, status="later")
    team.owner.ok("PATCH", team.create(team.tasks, title="Dredge"), status="doing")
    assert team.owner.column(f"{team.tasks}?status=doing", "title") == ["Dredge"]
    assert not {"done", "assignee_id"} & set(team.owner.ok("GET", team.task))


@since(3)
def several_assignees(world: World, team: Team) -> None:
    first, second = team.add("member"), team.add("member")
    team.owner.ok("PATCH", team.task, assignee_ids=[first.id, second.id])
    for person in (first, second):
        world.mailed(person.email, "Paint the pier")
        assert list(map(set, person.column(f"{team.tasks}?assignee_id={person.id}", "assignee_ids"))) == [{first.id, second.id}]
    team.owner.ok("DELETE", team.member(first))
    has(second.ok("GET", team.task), assignee_ids=[second.id])
