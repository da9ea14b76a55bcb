// Runs that start by the calendar.
import { Permitted } from "../account/rights";
import { get, path, post } from "../api/client";
import type { Page, Schedule } from "../api/types";
import { newKey } from "../lib/browser";
import { inNamespace, option } from "../lib/command";
import { useFollowed } from "../lib/followed";
import { go } from "../lib/router";
import { line, plain } from "../lib/text";
import { useTitle } from "../lib/title";
import { Button, Command, Empty, Time, Trouble } from "../ui/basics";
import { ask } from "../ui/dialog";
import { Mark } from "../ui/state";

function switchSchedule(schedule: Schedule): void {
  const paused = schedule.state === "paused";
  const verb = paused ? "resume" : "pause";
  ask({
    title: paused ? `Let ${schedule.name} start runs again?` : `Pause ${schedule.name}?`,
    text: paused ? "" : "Times that pass meanwhile are not made up for.", confirm: paused ? "Resume" : "Pause", ...(paused ? {} : { comment: "Why" }),
    command: (comment) => `ez schedule ${verb} ${schedule.name}${option("-m", comment)}`,
    act: async (comment) => {
      await post(path`/v1/schedules/${schedule.name}/${verb}`, comment === "" ? {} : { comment });
      return paused ? `${schedule.name} goes on` : `${schedule.name} is paused`;
    },
  });
}

function trigger(schedule: Schedule): void {
  const key = newKey();
  ask({
    title: `Start a run of ${schedule.name} now?`, text: "Whatever its times and its pause say.", confirm: "Start it", command: () => `ez schedule trigger ${schedule.name}`,
    act: async () => {
      const started = await post<{ run: string }>(path`/v1/schedules/${schedule.name}/trigger`, { idempotency_key: key });
      go(path`/runs/${started.run}`);
      return `${started.run} has started`;
    },
  });
}

export function Schedules() {
  useTitle("Schedules");
  const found = useFollowed("schedules", (signal) => get<Page<Schedule>>("/v1/schedules", { limit: 500 }, signal));
  return (
    <>
      <header class="of-page"><h1>Schedules</h1><Command text="ez schedule list" /></header>
      <Trouble problem={found.problem} />
      {found.data?.items.length === 0 && <Empty>Nothing starts by the calendar. <code>{inNamespace("ez schedule set nightly --workflow checkup --cron '0 3 * * *'")}</code> makes a schedule.</Empty>}
      {found.data && found.data.items.length > 0 && (
        <div class="scroll">
          <table class="rows" aria-label="Schedules">
            <thead><tr><th>Schedule</th><th class="wide">When</th><th class="right">Next</th><th class="wide">Under way</th><th class="right wide">Started</th><th class="right wide">Missed</th><th><span class="unseen">Actions</span></th></tr></thead>
            <tbody>
              {found.data.items.map((schedule) => (
                <tr key={schedule.name}>
                  <td><span class="state"><Mark tone={schedule.state === "active" ? "good" : schedule.state === "paused" ? "hold" : "bad"} /> <b>{plain(schedule.name)}</b> <span class="soft wide">{plain(schedule.workflow)}</span></span></td>
                  <td class="wide" title={schedule.says}><code>{line(schedule.cadence, 40)}</code> <span class="soft">{plain(schedule.zone)}</span></td>
                  <td class="right">{schedule.state === "paused" ? <span class="soft">paused</span> : <Time at={schedule.next[0]} />}</td>
                  <td class="wide">{schedule.live.slice(0, 4).map((run) => <a key={run} class="label" href={path`/runs/${run}`}>{run}</a>)}</td>
                  <td class="right number wide">{schedule.started}</td>
                  <td class="right number wide">{schedule.missed}</td>
                  <td class="right">
                    <Permitted to="run.start"><Button kind="bare" icon="start" onClick={() => trigger(schedule)}>Run now</Button></Permitted>
                    <Permitted to="run.control"><Button kind="bare" icon="pause" onClick={() => switchSchedule(schedule)}>{schedule.state === "paused" ? "Resume" : "Pause"}</Button></Permitted>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
    </>
  );
}
