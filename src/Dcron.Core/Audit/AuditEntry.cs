using System.Collections.Immutable;
using System.Globalization;

namespace Dcron.Core.Audit;

/// <summary>One thing that somebody did or tried.</summary>
/// <param name="Action">Noun and verb, as <c>job.put</c> or <c>token.revoke</c>.</param>
/// <param name="Thing">Noun and name, as <c>job/backup</c> or <c>node/host2</c>; empty: none in particular.</param>
public sealed record AuditEntry(AuditCaller Who, string Action, string Thing)
{
    /// <summary>Unique; ids sort by time. Given when it is recorded, as are <see cref="At"/> and <see cref="Node"/>.</summary>
    public string Id { get; init; } = "";

    public DateTimeOffset At { get; init; }

    /// <summary>The node that was asked.</summary>
    public string Node { get; init; } = "";

    public AuditOutcome Outcome { get; init; } = AuditOutcome.Unknown;

    /// <summary>For people: what it was asked for with, or why it was refused.</summary>
    public string Detail { get; init; } = "";

    /// <summary>The thing as JSON, masked; null: there was none, or it has no document.</summary>
    public string? Before { get; init; }

    public string? After { get; init; }

    public long? RevisionBefore { get; init; }

    public long? RevisionAfter { get; init; }

    /// <summary>Of a job: those that it had both before and after. They say who may read this.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>How many refusals or sign-ins this stands for.</summary>
    public int Count { get; init; } = 1;

    /// <summary>A put that changed nothing leaves the audit again: who applies all jobs every few minutes would bury all else.</summary>
    public bool IsVoid => Outcome == AuditOutcome.Unchanged && Action.EndsWith(".put", StringComparison.Ordinal);

    /// <summary>How the ids of an instant begin: those of earlier ones are less.</summary>
    public static string IdFrom(DateTimeOffset at) => at.UtcDateTime.ToString("yyyyMMdd'T'HHmmssfff", CultureInfo.InvariantCulture);

    public AuditEntry Done() => this with { Outcome = AuditOutcome.Done };

    public AuditEntry Ended(AuditOutcome outcome, string why) =>
        this with { Outcome = outcome, Detail = Detail.Length == 0 || why.Length == 0 ? Detail + why : $"{Detail}; {why}" };
}

/// <summary>Who asked, and how.</summary>
/// <param name="Kind">What they showed, as <c>token</c>; <c>anonymous</c>: nothing that counts.</param>
/// <param name="TokenId">Empty: they had none.</param>
/// <param name="From">Their address; empty: not known.</param>
/// <param name="Door">The way they came by, as <c>api</c>, <c>dkron</c> or <c>ui</c>.</param>
public sealed record AuditCaller(string Kind, string Name, string TokenId, string From, string Door);

/// <summary>The names are a wire and storage contract.</summary>
public enum AuditOutcome
{
    /// <summary>It was asked for, and no answer was seen: it is under way, or may or may not have been done.</summary>
    Unknown,

    Done,

    /// <summary>It was as asked for already.</summary>
    Unchanged,

    /// <summary>The caller might have, but it could not be done: no such thing, or its state forbids it.</summary>
    Failed,

    /// <summary>The caller is not known, or has no right to it.</summary>
    Denied,
}
