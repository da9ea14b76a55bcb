// `ez-aigent/telemetry`: the one part that needs other packages, those of OpenTelemetry.
import type { Meter, Span, SpanOptions } from "@opentelemetry/api";
import { PrometheusExporter } from "@opentelemetry/exporter-prometheus";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { MeterProvider } from "@opentelemetry/sdk-metrics";
import { BatchSpanProcessor, ParentBasedSampler, TraceIdRatioBasedSampler, TracerProvider } from "@opentelemetry/sdk-trace";
import { enter, traceparentOf } from "./trace-context.js";

export interface TelemetryOptions {
  serviceName: string;
  /**
   * `jaeger` and `otlp` send spans to OTEL_EXPORTER_OTLP_ENDPOINT. `prometheus` serves /metrics at
   * OTEL_EXPORTER_PROMETHEUS_HOST and _PORT (127.0.0.1:9464).
   */
  exporters?: Array<"jaeger" | "otlp" | "prometheus">;
  /** The share of traces that is kept. Default: 1. */
  samplingRate?: number;
}

/** OpenTelemetry for the program that drives ez, so that its spans and those of its runs make one trace. */
export class TelemetryService {
  readonly meter: Meter;
  private readonly traces: TracerProvider;
  private readonly metrics: MeterProvider;

  constructor({ serviceName, exporters = [], samplingRate = 1 }: TelemetryOptions) {
    const resource = resourceFromAttributes({ "service.name": serviceName });
    const sendsSpans = exporters.includes("jaeger") || exporters.includes("otlp");
    this.traces = new TracerProvider({
      resource,
      sampler: new ParentBasedSampler({ root: new TraceIdRatioBasedSampler(samplingRate) }),
      spanProcessors: sendsSpans ? [new BatchSpanProcessor({ exporter: new OTLPTraceExporter() })] : [],
    });
    const host = process.env.OTEL_EXPORTER_PROMETHEUS_HOST || "127.0.0.1";
    const port = Number(process.env.OTEL_EXPORTER_PROMETHEUS_PORT) || 9464;
    const readers = exporters.includes("prometheus") ? [new PrometheusExporter({ host, port })] : [];
    this.metrics = new MeterProvider({ resource, readers });
    this.meter = this.metrics.getMeter(serviceName);
  }

  /** Until it ends, the runs and messages of the calling code join its trace. */
  startSpan(name: string, options?: SpanOptions): Span {
    const span = this.traces.getTracer("ez-aigent").startSpan(name, options);
    enter(span);
    return span;
  }

  /** As the option `traceparent` of a start, it puts the run below this span. */
  traceparent(span: Span): string {
    return traceparentOf(span);
  }

  /** Sends what is left. */
  async shutdown(): Promise<void> {
    await Promise.all([this.traces.shutdown(), this.metrics.shutdown()]);
  }
}
