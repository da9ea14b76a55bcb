import { AsyncLocalStorage } from "node:async_hooks";
import { defaultRegion, type Region, region } from "~/ui/region";

const current = new AsyncLocalStorage<Region>();
region.get = () => current.getStore() ?? defaultRegion();

/** Keeps what `work` passes to `region.set` apart from other requests and jobs. */
export const withOwnRegion = <T>(work: () => T): T => current.run(defaultRegion(), work);
