namespace Dcron.Core.Definitions;

/// <summary>The line of a watched crontab that defines a job. Only nodes create, change and delete such jobs.</summary>
[JobPart]
public sealed record CrontabSource
{
    /// <summary>An absolute path, on the first of <see cref="Nodes"/>.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public required string File { get; init; }

    [JobField(Secrecy.Public, OnEdit.KeepArmed, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public required int Line { get; init; }

    /// <summary>A hash that identifies the line within its file and account, and survives edits.</summary>
    [JobField(Secrecy.Public, OnEdit.KeepArmed, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public required string Key { get; init; }

    /// <summary>A hash of schedule, zone, account, command and options. Equal lines have the same digest on all
    /// machines.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, MinStorageFormat = 3)]
    public required string Digest { get; init; }

    /// <summary>The nodes that have the line with this digest, in ordinal order. No other node runs it.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public required ImmutableArray<string> Nodes { get; init; }

    /// <summary>True for a per-node line, which its node plans and the scheduler only mirrors. False for <c># dcron:
    /// once</c>.</summary>
    [JobField(Secrecy.Public, OnEdit.Rearm, AffectsWhatRuns = false, MinStorageFormat = 3)]
    public bool IsLocal { get; init; }

    public bool Equals(CrontabSource? other) => JobFields.All.AreEqual(this, other);

    public override int GetHashCode() => HashCode.Combine(Key, Digest);

    /// <summary>Formats the source like <c>/etc/cron.d/php:3 on web1</c>.</summary>
    public override string ToString() => $"{File}:{Line} on {NameList.Summarize(Nodes)}";
}
