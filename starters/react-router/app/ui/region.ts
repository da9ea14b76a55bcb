import { site } from "~/site";

export type Region = { timeZone: string; currency: string };

export const defaultRegion = (): Region => ({ timeZone: site.timeZone, currency: site.currency });

const ofPage = defaultRegion();

/** The time zone and currency in use. A browser has one; the server replaces `get` to have one for each request. */
export const region = {
  get: (): Region => ofPage,
  set({ timeZone, currency }: Region): void {
    Object.assign(region.get(), { timeZone, currency });
  },
};
