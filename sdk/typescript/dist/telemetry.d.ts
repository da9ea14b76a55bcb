import type { Meter, Span, SpanOptions } from "@opentelemetry/api";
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
export declare class TelemetryService {
    readonly meter: Meter;
    private readonly traces;
    private readonly metrics;
    constructor({ serviceName, exporters, samplingRate }: TelemetryOptions);
    startSpan(name: string, options?: SpanOptions): Span;
    /** As the option `traceparent` of a start, it puts the run below this span. */
    traceparent(span: Span): string;
    /** Sends what is left. */
    shutdown(): Promise<void>;
}
