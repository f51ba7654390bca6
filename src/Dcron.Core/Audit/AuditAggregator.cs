namespace Dcron.Core.Audit;

/// <summary>Aggregates repeated denials and sign-ins, so that a flood cannot fill the store.</summary>
public sealed class AuditAggregator
{
    /// <summary>The number of distinct entries per caller and <see cref="AggregationWindow"/>. All unauthenticated
    /// callers share one quota.</summary>
    public const int MaxEntriesPerCaller = 20;

    /// <summary>Sign-ins have their own quota, so that other denials cannot hide them.</summary>
    public const string SignInAction = "session.sign-in";

    public static readonly TimeSpan AggregationWindow = TimeSpan.FromMinutes(15);

    private readonly Dictionary<
        (string Kind, string Name, AuditOutcome Outcome, bool SignsIn),
        List<AuditEntry>
    > entriesByCaller = [];
    private DateTimeOffset windowStart;

    /// <summary>Returns the entry to write: the new one, or an earlier one with an incremented count.</summary>
    public AuditEntry AddOrAggregate(AuditEntry entry)
    {
        if ((entry.At - windowStart).Duration() >= AggregationWindow)
        {
            entriesByCaller.Clear();
            windowStart = entry.At;
        }

        // Ignore the name of an unauthenticated caller, who can claim any.
        var name = entry.Outcome == AuditOutcome.Denied && entry.Who.TokenId.Length == 0 ? "" : entry.Who.Name;
        var caller = (entry.Who.Kind, Name: name, entry.Outcome, entry.Action == SignInAction);
        if (!entriesByCaller.TryGetValue(caller, out var own))
            entriesByCaller[caller] = own = [];
        var at = own.FindIndex(earlier =>
            (earlier.Who, earlier.Action, earlier.Thing, earlier.Detail)
            == (entry.Who, entry.Action, entry.Thing, entry.Detail)
        );
        if (at < 0 && own.Count > MaxEntriesPerCaller)
            at = MaxEntriesPerCaller;
        if (at >= 0)
            return own[at] = own[at] with { Count = own[at].Count + 1 };

        if (own.Count >= MaxEntriesPerCaller)
        {
            var who = new AuditCaller(caller.Kind, caller.Name, "", "", "");
            var detail =
                $"more than {MaxEntriesPerCaller} distinct entries in {AggregationWindow.TotalMinutes:0} minutes; the rest are only counted";
            entry = entry with { Who = who, Action = "audit.more", Thing = "", Detail = detail };
        }

        own.Add(entry);
        return own[^1];
    }
}
