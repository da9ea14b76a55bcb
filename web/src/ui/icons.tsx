// Line icons on a grid of 16, drawn for this page.
const PATHS = {
  home: "M2.5 7.2 8 2.6l5.5 4.6v6.2H9.8V9.6H6.2v3.8H2.5z",
  runs: "M2.5 4h7M2.5 8h11M2.5 12h5.5",
  waiting: "M8 2.2a5.8 5.8 0 1 0 0 11.6A5.8 5.8 0 0 0 8 2.2M8 5v3.4l2.2 1.4",
  start: "M4.5 2.8v10.4L13 8z",
  agents: "M3 6.5h10v6.7H3zM8 6.5V3.2M6 9.6h.01M10 9.6h.01M6.6 3.2h2.8",
  queues: "M2.5 3.5h11v2.4h-11zM2.5 8h11M2.5 10.3h11v2.2h-11z",
  schedules: "M2.8 3.8h10.4v9.4H2.8zM2.8 6.8h10.4M5.6 2.2v2.6M10.4 2.2v2.6",
  costs: "M8 2v12M10.9 4.9C10.3 4 9.3 3.6 8 3.6c-1.7 0-2.9.8-2.9 2.1 0 3 6 1.4 6 4.5 0 1.4-1.3 2.2-3.1 2.2-1.5 0-2.7-.6-3.2-1.6",
  health: "M2 8.4h2.8l1.6-4.6 3 8.4 1.7-3.8H14",
  security: "M3.6 7.2h8.8v6.2H3.6zM5.5 7.2V5a2.5 2.5 0 0 1 5 0v2.2",
  account: "M8 2.6a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5M3 13.4c.4-2.4 2.4-3.6 5-3.6s4.6 1.2 5 3.6",
  search: "M7 2.7a4.3 4.3 0 1 0 0 8.6 4.3 4.3 0 0 0 0-8.6M10.2 10.2l3.3 3.3",
  keys: "M2 4.2h12v7.6H2zM5 7h.01M8 7h.01M11 7h.01M5.5 9.5h5",
  moon: "M13 9.6A5.4 5.4 0 0 1 6.4 3a5.4 5.4 0 1 0 6.6 6.6",
  copy: "M5.5 5.5h7.7v7.7H5.5zM3.8 10.5h-1V2.8h7.7v1",
  check: "m3 8.4 3.2 3.2L13 4.8",
  cross: "m4 4 8 8M12 4l-8 8",
  plus: "M8 3.2v9.6M3.2 8h9.6",
  edit: "m10.6 2.8 2.6 2.6-7.4 7.4-3.2.6.6-3.2z",
  pause: "M5.5 3.5v9M10.5 3.5v9",
  more: "M3.5 8h.01M8 8h.01M12.5 8h.01",
  branch: "M4.6 5.4v5.2M4.6 5.4a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3M4.6 13.6a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3M11.4 6.4a1.5 1.5 0 1 0 0-3 1.5 1.5 0 0 0 0 3M11.4 6.4c0 2.6-3 2.6-6.2 4.4",
  issue: "M8 2.4a5.6 5.6 0 1 0 0 11.2A5.6 5.6 0 0 0 8 2.4M8 7.4a.6.6 0 1 0 0 1.2.6.6 0 0 0 0-1.2",
  trigger: "M9 2 3.6 9H8l-1 5 5.4-7H8z",
  file: "M4 2.3h5.2L12 5.1v8.6H4zM9 2.5v2.8h2.8",
  down: "m4 6 4 4 4-4",
  right: "m6 4 4 4-4 4",
  left: "m10 4-4 4 4 4",
  again: "M12.9 6.3A5.3 5.3 0 1 0 13.3 9M13.2 2.8v3.6H9.6",
  bell: "M4.2 11.2V7a3.8 3.8 0 0 1 7.6 0v4.2M3 11.2h10M6.9 13.4h2.2",
  comment: "M2.6 3.2h10.8v7.6H7.4l-2.9 2.6v-2.6H2.6z",
  out: "M9.5 3H13v3.5M13 3 7.6 8.4M6.4 3.6H3v9.4h9.4V9.6",
  download: "M8 2.6v7.2M4.9 7 8 10l3.1-3M3 13.2h10",
  stop: "M4.2 4.2h7.6v7.6H4.2z",
} as const;

export type IconName = keyof typeof PATHS;

export function Icon({ name, size = 16 }: { name: IconName; size?: number }) {
  return (
    <svg class="icon" width={size} height={size} viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
