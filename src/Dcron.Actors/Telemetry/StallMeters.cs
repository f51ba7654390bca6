namespace Dcron.Actors.Telemetry;

/// <summary>The stalls of the cluster, on the node of the active scheduler.</summary>
internal sealed class StallMeters : IDisposable
{
    private readonly Meter meter = new("Dcron.Health");

    // A resolved stall stays at 0, because exporters may repeat a removed series' last value.
    private volatile ImmutableDictionary<(string Node, string Cause), int> stallFlagByNodeAndCause;

    /// <param name="ownNode">This node's name. Its series are published as 0 from the start, so that a healthy cluster
    /// can be distinguished from an unmonitored one.</param>
    public StallMeters(string ownNode)
    {
        stallFlagByNodeAndCause = StallCauses.All.ToImmutableDictionary(cause => (ownNode, cause), _ => 0);
        meter.CreateObservableGauge(
            "dcron.node.stalled",
            GetMeasurements,
            unit: null,
            "1 while a node is not starting due attempts or not reporting results, otherwise 0; by node and cause."
        );
    }

    public void UpdateGauges(ImmutableArray<Stall> stalls) =>
        stallFlagByNodeAndCause = stallFlagByNodeAndCause
            .SetItems(
                stallFlagByNodeAndCause.Where(one => one.Value > 0).Select(one => KeyValuePair.Create(one.Key, 0))
            )
            .SetItems(stalls.Select(stall => KeyValuePair.Create((stall.Node, stall.Cause), 1)));

    public void Dispose() => meter.Dispose();

    private IEnumerable<Measurement<int>> GetMeasurements() =>
        stallFlagByNodeAndCause.Select(one => new Measurement<int>(
            one.Value,
            new KeyValuePair<string, object?>("node", one.Key.Node),
            new KeyValuePair<string, object?>("cause", one.Key.Cause)
        ));
}
