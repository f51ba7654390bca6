using System.Diagnostics.Metrics;
using System.Reflection;
using OpenTelemetry.Metrics;

namespace Dcron.Api.Metrics;

/// <summary>Frees the series of deleted jobs and retired nodes, which would otherwise use up a gauge's limit.</summary>
/// <remarks>The library frees series only under delta temporality. That does not change a gauge's values, but no public
/// option selects it without also changing the counters. <c>MetricsEndpointSpec</c> fails if an update of the library
/// renames the members used here.</remarks>
public static class GaugeSeries
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    /// <summary>Applies to the observable gauges that are created afterwards.</summary>
    public static void ReclaimUnobservedSeries(this MeterProvider provider)
    {
        var reader = provider.GetType().GetProperty("Reader", Hidden)?.GetValue(provider);
        var selector = typeof(MetricReader).GetField("temporalityFunc", Hidden);
        if (reader is null || selector?.GetValue(reader) is not Func<Type, AggregationTemporality> original)
            return;
        Func<Type, AggregationTemporality> replacement = instrument =>
            instrument.GetGenericTypeDefinition() == typeof(ObservableGauge<>)
                ? AggregationTemporality.Delta
                : original(instrument);
        selector.SetValue(reader, replacement);
    }
}
