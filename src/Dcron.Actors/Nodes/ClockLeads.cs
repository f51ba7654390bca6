namespace Dcron.Actors.Nodes;

/// <summary>The executors whose clocks are ahead of this node's. A lead outlives its process, because it decides which
/// attempts that process may have started. Thread-safe.</summary>
internal sealed class ClockLeads : IExtension
{
    private const int MaxProcesses = 20_000;

    private readonly ConcurrentDictionary<Incarnation, TimeSpan> leads = [];

    public static ClockLeads For(ActorSystem system) => system.WithExtension<ClockLeads, Id>();

    public TimeSpan Get(Incarnation process) => leads.GetValueOrDefault(process);

    public void Record(Incarnation process, TimeSpan offset)
    {
        if (offset <= NodeView.MaxClockOffset)
        {
            leads.TryRemove(process, out _);
            return;
        }

        // Live processes are measured again within seconds.
        if (!leads.ContainsKey(process) && leads.Count >= MaxProcesses)
            leads.Clear();
        leads[process] = offset;
    }

    private sealed class Id : ExtensionIdProvider<ClockLeads>
    {
        public override ClockLeads CreateExtension(ExtendedActorSystem system) => new();
    }
}
