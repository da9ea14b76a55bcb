import { Card, Page } from "~/ui";

// Write your own terms here before you take customers.
export default function Terms() {
  return (
    <Page title="Terms of service">
      <Card>
        <p>The terms of service have not been published yet.</p>
      </Card>
    </Page>
  );
}
