namespace Dcron.Actors.Alerts;

/// <summary>Selects the firing jobs to evaluate without an event. Most alerts change only with an event of their job, so
/// those jobs take turns. Their turn covers repeated failures, and events before the partition knew of the alert.</summary>
internal sealed class FiringJobRotation
{
    public const int JobsPerTurn = 50;

    private int position;

    public List<JobId> SelectNext(IEnumerable<Watch> watches)
    {
        List<JobId> selected = [];
        var count = 0;
        foreach (var watch in watches.Where(watch => watch.IsOfJob && watch.HasAlerts))
        {
            var hasTurn = count++ - position is >= 0 and < JobsPerTurn;
            if (hasTurn || watch.Open.Any(CanResolveWithoutEvent))
                selected.Add(JobId.Parse(watch.Key));
        }

        position = position + JobsPerTurn < count ? position + JobsPerTurn : 0;
        return selected;
    }

    private static bool CanResolveWithoutEvent(Alert alert) => alert.IsOngoing || alert.ClearedAt is not null;
}
