using System.Collections.Immutable;
using System.Text;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;

namespace Dcron.Core.Jobs;

/// <summary>A definition of a job whose place another has taken.</summary>
/// <param name="Until">When it has.</param>
/// <param name="Document">The job document, in UTF-8: nobody reads it before somebody asks.</param>
public sealed record EarlierDefinition(long Revision, DateTimeOffset Until, ImmutableArray<byte> Document)
{
    /// <summary>At most this many are kept of a job.</summary>
    public const int MaxKept = 5;

    // They are held in memory and written with every snapshot: where they are large, there are fewer.
    private const int MaxBytes = 64 * 1024;

    public static EarlierDefinition Of(long revision, DateTimeOffset until, JobDefinition definition) =>
        new(revision, until, [.. Encoding.UTF8.GetBytes(JobDocument.ToJson(definition))]);

    /// <summary>Those of a job after an edit, the latest first. The latest is always kept.</summary>
    internal static ImmutableArray<EarlierDefinition> After(JobState before, JobEvent.Put edit)
    {
        if (DiffersInWords(before.Definition, edit.Definition)) return before.EarlierDefinitions;
        var kept = ImmutableArray.CreateBuilder<EarlierDefinition>();
        kept.Add(Of(before.Revision, edit.At, before.Definition));
        var size = kept[0].Document.Length;
        foreach (var earlier in before.EarlierDefinitions.Take(MaxKept - 1))
        {
            size += earlier.Document.Length;
            if (size > MaxBytes) break;
            kept.Add(earlier);
        }

        return kept.ToImmutable();
    }

    // A deployment may put its number on a hundred thousand jobs: that is nothing to come back to.
    private static bool DiffersInWords(JobDefinition before, JobDefinition after) =>
        before.Equals(after with { Description = before.Description, Labels = before.Labels, Owner = before.Owner });
}
