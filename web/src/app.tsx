// The frame of every page: where one can go, and what the address asks for.
import { useContext, useEffect, useState } from "preact/hooks";
import type { Arrival } from "./account/arrival";
import { CallerContext, useCaller } from "./account/rights";
import { SecondFactor } from "./account/second-factor";
import { get, Problem } from "./api/client";
import { followRuns } from "./api/run-feed";
import { currentToken, signOut } from "./api/session";
import type { Status } from "./api/types";
import { useLive } from "./lib/live";
import { person } from "./lib/text";
import { countWaiting } from "./lib/title";
import { usePlace, type Place } from "./lib/router";
import { AccountPage } from "./pages/account";
import { Agents } from "./pages/agents";
import { ConsentPage } from "./pages/consent";
import { CostsPage } from "./pages/costs";
import { HealthPage } from "./pages/health";
import { Home } from "./pages/home";
import { PlanPage } from "./pages/plan";
import { PullRequests } from "./pages/pull-requests";
import { RunPage } from "./pages/run";
import { Queues } from "./pages/queues";
import { Runs } from "./pages/runs";
import { Schedules } from "./pages/schedules";
import { SecurityPage } from "./pages/security";
import { SignIn } from "./pages/sign-in";
import { StartForm, Workflows } from "./pages/start";
import { StartGoal } from "./pages/start-goal";
import { TerminalPage } from "./pages/terminal";
import { Triggers } from "./pages/triggers";
import { useWaiting, useWaitingJobs, Waiting, type Waits } from "./pages/waiting";
import { Empty } from "./ui/basics";
import { Dialogs } from "./ui/dialog";
import { Icon } from "./ui/icons";
import { Keys } from "./ui/keys";
import { NamespaceChoice } from "./ui/namespace";
import { useNotices } from "./ui/notify";
import { openPalette, Palette, usePlaces } from "./ui/palette";
import { ThemeButton } from "./ui/theme";

function View({ place, waiting }: { place: Place; waiting: Waits }) {
  const [first = "", second = "", third = "", fourth = ""] = place.parts;
  if (first === "") return <Home waiting={waiting} />;
  if (first === "waiting") return <Waiting waiting={waiting} />;
  if (first === "runs") return second === "" ? <Runs /> : <RunPage key={second} id={second} view={third} task={fourth} waiting={waiting} />;
  if (first === "start") return second === "" ? <Workflows /> : <StartForm key={second} name={second} />;
  if (first === "pulls") return <PullRequests />;
  if (first === "triggers") return <Triggers />;
  if (first === "goal") return <StartGoal />;
  if (first === "plan") return <PlanPage />;
  if (first === "health") return <HealthPage />;
  if (first === "agents") return <Agents />;
  if (first === "queues") return <Queues />;
  if (first === "schedules") return <Schedules />;
  if (first === "costs") return <CostsPage />;
  if (first === "security") return <SecurityPage view={second} />;
  if (first === "account") return <AccountPage />;
  if (first === "terminal") return <TerminalPage />;
  if (first === "oauth") return <ConsentPage />;
  return <Empty>There is no such page. <a href="/">Go home</a></Empty>;
}

function Rail({ first, waiting }: { first: string; waiting: Waits }) {
  const asked = (waiting.data?.items.length ?? 0) + useWaitingJobs(waiting).length;
  const places = usePlaces();
  const caller = useContext(CallerContext);
  useNotices(waiting.data?.items);
  useEffect(() => countWaiting(asked), [asked]);
  return (
    <nav class="rail" aria-label="Pages">
      <a class="brand" href="/"><img src="/console/icon.svg" alt="" width="22" height="22" /><b>Ez Aigent</b></a>
      <button type="button" class="bare find" onClick={openPalette}><Icon name="search" /><span>Find</span><kbd>Ctrl K</kbd></button>
      {places.map((entry) => (
        <a key={entry.href} class={entry.rare ? "rare" : undefined} href={entry.href} aria-current={entry.href === `/${first}` ? "page" : undefined}>
          <Icon name={entry.icon} /><span>{entry.name}</span>
          {entry.href === "/waiting" && asked > 0 && <span class="count ask">{asked}</span>}
        </a>
      ))}
      <span class="grow" />
      <NamespaceChoice />
      {caller && <a class="me" href="/account" aria-label={`Signed in as ${person(caller.principal)}`}><Icon name="account" /><span>{person(caller.principal)}</span></a>}
      <ThemeButton />
    </nav>
  );
}

function Signed({ refuse }: { refuse: () => void }) {
  const place = usePlace();
  const waiting = useWaiting();
  const caller = useCaller();
  const ofOneRun = place.parts[0] === "runs" && place.parts.length > 1; // has streams of its own, and connections are few
  useEffect(() => (ofOneRun ? undefined : followRuns()), [ofOneRun]);
  const status = useLive("status", (signal) => get<Status>("/v1/status", {}, signal), 15_000);
  const problem = status.problem;
  useEffect(() => {
    if (problem?.status === 401) refuse();
  }, [problem]);
  const trouble = problem instanceof Problem && problem.status === 0 ? problem.message : status.data?.problem;
  return (
    <CallerContext.Provider value={caller}>
      <a class="skip" href="#content">Skip to the content</a>
      <Rail first={place.parts[0] ?? ""} waiting={waiting} />
      <main id="content" tabIndex={-1}>
        {trouble && <p class="banner" role="alert">{trouble} This page goes on by itself.</p>}
        <View place={place} waiting={waiting} />
      </main>
      <Dialogs />
      <SecondFactor />
      <Palette />
      <Keys />
    </CallerContext.Provider>
  );
}

export function App({ first }: { first: Arrival }) {
  const [arrival, setArrival] = useState(first);
  const refuse = (): void => {
    const why = currentToken() === "" ? "Your session has ended." : "The server does not know this token.";
    signOut();
    setArrival({ signed: false, problem: new Problem(401, "", why, "") });
  };
  return arrival.signed ? <Signed refuse={refuse} /> : <SignIn arrival={arrival} done={() => setArrival({ signed: true })} />;
}
