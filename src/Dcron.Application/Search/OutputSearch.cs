using System.Collections.Immutable;
using Dcron.Actors.Client;
using Dcron.Core.Causes;
using Dcron.Core.Executions;
using Dcron.Core.History;

namespace Dcron.Application.Search;

/// <param name="Lines">The first few that hold the text.</param>
public sealed record OutputHit(ExecutionId Execution, Outcome? Outcome, ImmutableArray<string> Lines);

/// <summary>Finds recorded runs by what they wrote, the latest first. There is no index, which every run would pay for: it looks back step by step.</summary>
public static class OutputSearch
{
    public const int MinLength = 3;
    public const int MaxLength = 200;

    private const int MaxLines = 3;
    private const int RunsAStep = 10;

    /// <summary>A page may be empty: only one without a next is the last.</summary>
    public static async Task<Page<OutputHit>> StepAsync(IDcronClient client, string text, string? cursor, CancellationToken cancel)
    {
        var page = await client.FindExecutionsAsync(new ExecutionQuery { Output = text }, cursor, RunsAStep, cancel);
        var runs = await Task.WhenAll(page.Items.Select(run => client.FindExecutionAsync(run.Id, cancel)));
        var hits = runs.OfType<ExecutionView>().Select(run =>
            new OutputHit(run.Id, run.Outcome, [.. run.Attempts.SelectMany(attempt => OutputLines.With(attempt.Output, text)).Distinct().Take(MaxLines)]));
        return new Page<OutputHit>([.. hits.Where(hit => !hit.Lines.IsEmpty)], page.Next);
    }
}
