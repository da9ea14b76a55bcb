// starter:begin billing
import { PlanCards } from "~/billing/plan-cards";
// starter:end billing
import { site } from "~/site";
import { A, Card } from "./page";
import { TrySample } from "./try-sample";

export function Landing({ sample }: { sample: boolean }) {
  return (
    <div className="landing">
      <title>{site.name}</title>
      <meta name="description" content={site.description} />
      <div className="stack hero">
        <h1>{site.headline}</h1>
        <p className="muted">{site.description}</p>
        <div className="row">
          <A to="/accounts/signup/" button>
            Sign up
          </A>
          {sample && <TrySample />}
        </div>
      </div>
      <div className="columns features">
        {Object.entries(site.features).map(([title, text]) => (
          <Card key={title} title={title}>
            <p className="muted">{text}</p>
          </Card>
        ))}
      </div>
      {/* starter:begin billing */}
      <section className="stack">
        <h2>Pricing</h2>
        <PlanCards
          action={() => (
            <A to="/accounts/signup/" button>
              Get started
            </A>
          )}
        />
      </section>
      {/* starter:end billing */}
    </div>
  );
}
