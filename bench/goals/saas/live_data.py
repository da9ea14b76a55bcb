"""Data that one version writes, and that the next one has to keep."""
from goals.processes import eventually
from goals.saas.checks import has
from goals.saas.world import DELIVERY_S, PASSWORD, Person, Team, World


class LiveData:
    def __init__(self, world: World) -> None:
        self.world, self.team, self.invited = world, Team(world), Person(world)
        self.subscription, self.member = self.team.upgrade(), self.team.add("member")
        self.team.invite(self.invited.email, "viewer")
        self.tasks = {}
        for done in (False, True):
            for user in (None, self.member.id, self.team.owner.id):
                task = self.team.create(self.team.tasks, title="Café's 屋根", due="2031-01-01", **world.assigned(user))
                self.team.owner.ok("PATCH", task, **world.done(done))
                self.tasks[task] = done, user
        self.comments = [self.member.ok("POST", f"{self.team.task}/comments", body="Blue")["id"]] if world.stage > 1 else []

    def kept_accounts(self) -> None:
        """Call it first: a release may end sessions."""
        for person in (self.team.owner, self.member, self.invited):
            person.ok("POST", "/api/login", email=person.email, password=PASSWORD)
        self.team.accept(self.invited)
        assert sorted(self.member.column(f"{self.team.org}/members", "role")) == ["member", "owner", "viewer"]

    def kept_tasks(self) -> None:
        for task, (done, user) in self.tasks.items():
            has(self.member.ok("GET", task), title="Café's 屋根", due="2031-01-01", **self.world.done(done), **self.world.assigned(user))
        assert len(self.member.ok("GET", f"{self.team.tasks}?assignee_id={self.member.id}")) == 2
        assert self.member.column(f"{self.team.task}/comments", "id") == self.comments

    def kept_subscription(self) -> None:
        assert self.team.plan() == "pro"
        self.world.stripe.ok("DELETE", f"/v1/subscriptions/{self.subscription}")
        assert eventually(lambda: self.team.plan() == "free", DELIVERY_S)
