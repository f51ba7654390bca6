using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Jobs;

/// <summary>A previous revision of a job's definition.</summary>
/// <param name="Until">When it was replaced.</param>
/// <param name="Document">The job document in UTF-8. It is parsed only on request.</param>
public sealed record EarlierDefinition(long Revision, DateTimeOffset Until, ImmutableArray<byte> Document)
{
    public const int MaxCountPerJob = 5;

    // Earlier definitions are held in memory and in every snapshot, so their size is limited.
    private const int MaxBytesPerJob = 64 * 1024;

    public static EarlierDefinition Create(long revision, DateTimeOffset until, JobDefinition definition) =>
        new(revision, until, [.. Encoding.UTF8.GetBytes(JobDocument.ToJson(definition))]);

    /// <summary>A job's earlier definitions after an edit, latest first. The latest is kept regardless of its
    /// size.</summary>
    internal static ImmutableArray<EarlierDefinition> GetHistoryAfterEdit(JobState before, JobEvent.Put edit)
    {
        if (DiffersOnlyInMetadata(before.Definition, edit.Definition))
            return before.EarlierDefinitions;
        var kept = ImmutableArray.CreateBuilder<EarlierDefinition>();
        kept.Add(Create(before.Revision, edit.At, before.Definition));
        var size = kept[0].Document.Length;
        foreach (var earlier in before.EarlierDefinitions.Take(MaxCountPerJob - 1))
        {
            size += earlier.Document.Length;
            if (size > MaxBytesPerJob)
                break;
            kept.Add(earlier);
        }

        return kept.ToImmutable();
    }

    // An edit that changes only metadata stores no earlier definition, because one deployment may set a version label
    // on 100,000 jobs.
    private static bool DiffersOnlyInMetadata(JobDefinition before, JobDefinition after) =>
        before.Equals(after with { Description = before.Description, Labels = before.Labels, Owner = before.Owner });
}
