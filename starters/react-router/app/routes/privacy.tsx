import { Card, Page } from "~/ui";

// Write your own policy here before you take customers.
export default function Privacy() {
  return (
    <Page title="Privacy policy">
      <Card>
        <p>The privacy policy has not been published yet.</p>
      </Card>
    </Page>
  );
}
