namespace Dcron.Core.Stores;

/// <summary>The store was rolled back, emptied or adopted.</summary>
/// <param name="At">When a scheduler noticed it.</param>
public sealed record StoreIncident(string Kind, DateTimeOffset At)
{
    // These values are stored.
    public const string RolledBack = "rolled-back",
        Emptied = "emptied",
        Adopted = "adopted";

    public const int MaxJobs = 200;

    private const int MaxListedNames = 20;

    /// <summary>The time of the latest known entry that survived.</summary>
    public DateTimeOffset From { get; init; } = At;

    /// <summary>The last due time that a lost entry may have planned.</summary>
    public DateTimeOffset Through { get; init; } = At;

    /// <summary>Whether it also covers an earlier rollback that nobody had accepted.</summary>
    public bool IsRepeated { get; init; }

    /// <summary>The streams whose last entry predates the loss. Others may have been written after it.</summary>
    public ImmutableArray<string> Streams { get; init; } = [];

    /// <summary>The jobs that may have run without a record.</summary>
    public ImmutableArray<string> Jobs { get; init; } = [];

    public ImmutableArray<string> LostChanges { get; init; } = [];

    /// <summary>Adds what one partition has found in its restored state.</summary>
    public StoreIncident WithAffectedJobs(IEnumerable<string> jobs, string stream, DateTimeOffset lastEventAt) =>
        this with
        {
            Jobs = Jobs.AddRange(jobs.Except(Jobs).Take(MaxJobs - Jobs.Length).ToList()),
            From = !Streams.Contains(stream) || lastEventAt >= At ? From : Instants.Later(From, lastEventAt),
        };

    internal string DescribeRollback()
    {
        var jobs = Jobs.IsEmpty ? "none known" : NameList.Summarize(Jobs, MaxListedNames);
        var changes = LostChanges.IsEmpty ? "none known" : NameList.Summarize(LostChanges, StoreWitness.MaxChanges + 1);
        return $"The store was rolled back{(IsRepeated ? " again" : "")}, and its missing window is {Instants.Format(From)} to {Instants.Format(Through)}. "
            + $"Jobs that may have run: {(Jobs.Length == MaxJobs ? "at least " : "")}{jobs}. Lost changes: {changes}";
    }
}
