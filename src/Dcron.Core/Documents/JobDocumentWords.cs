using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Schedules;
using Dcron.Core.Work;

namespace Dcron.Core.Documents;

/// <summary>A two-way mapping between enum values and their names in a document.</summary>
internal sealed class JobDocumentWords<T>(params (string Word, T Value)[] words)
    where T : struct, Enum
{
    public IEnumerable<string> All => words.Select(w => w.Word);

    public string Format(T value)
    {
        foreach (var w in words)
            if (EqualityComparer<T>.Default.Equals(w.Value, value))
                return w.Word;

        var message = $"{typeof(T).Name} {value} cannot be represented in a job document.";
        throw new ArgumentOutOfRangeException(nameof(value), value, message);
    }

    public T? Parse(string word)
    {
        foreach (var w in words)
            if (w.Word == word)
                return w.Value;

        return null;
    }
}

internal static class JobDocumentWords
{
    public static readonly JobDocumentWords<OverlapPolicy> Overlap = new(
        ("allow", OverlapPolicy.Allow),
        ("skip", OverlapPolicy.Skip),
        ("queue", OverlapPolicy.Queue),
        ("replace", OverlapPolicy.Replace)
    );
    public static readonly JobDocumentWords<CatchUp> CatchUp = new(
        ("skip", Dcron.Core.Definitions.CatchUp.Skip),
        ("latest", Dcron.Core.Definitions.CatchUp.Latest),
        ("all", Dcron.Core.Definitions.CatchUp.All)
    );
    public static readonly JobDocumentWords<OnLost> OnLost = new(
        ("mark", Dcron.Core.Definitions.OnLost.Mark),
        ("rerun", Dcron.Core.Definitions.OnLost.Rerun)
    );
    public static readonly JobDocumentWords<OnExcluded> OnExcluded = new(
        ("skip", Dcron.Core.Definitions.OnExcluded.Skip),
        ("next", Dcron.Core.Definitions.OnExcluded.Next)
    );

    public static readonly JobDocumentWords<PlacementPolicy> Placement = new(
        ("random", PlacementPolicy.Random),
        ("round-robin", PlacementPolicy.RoundRobin),
        ("least-running", PlacementPolicy.LeastRunning)
    );

    public static readonly JobDocumentWords<AfterOn> AfterOn = new(
        ("success", Schedules.AfterOn.Success),
        ("failure", Schedules.AfterOn.Failure),
        ("done", Schedules.AfterOn.Done)
    );
    public static readonly JobDocumentWords<AfterJoin> AfterJoin = new(
        ("all", Schedules.AfterJoin.All),
        ("any", Schedules.AfterJoin.Any)
    );

    public static readonly JobDocumentWords<OutputPlace> OutputPlace = new(
        ("log", Work.OutputPlace.Log),
        ("file", Work.OutputPlace.File),
        ("syslog", Work.OutputPlace.Syslog)
    );

    /// <summary>Disables <c>history.maxAge</c>. A keyword is needed because omitting the field applies the default
    /// limit.</summary>
    public const string NoLimitKeyword = "none";

    /// <summary>For <c>target.nodes</c>: every node that matches.</summary>
    public const string AllNodesKeyword = "all";

    /// <summary>For <c>work.expectedStatus</c>: every status code.</summary>
    public const string AnyStatusKeyword = "any";
}
