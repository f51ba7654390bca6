using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace Dcron.Contracts.Responses;

[Description("What became of all due times of a window.")]
public sealed record NightResponse(
    [Description("Due then or later.")] DateTimeOffset From,
    [Description("Due before this.")] DateTimeOffset To,
    string Summary,
    [Description("Nothing needs attention.")] bool Quiet,
    [Description("False: some jobs are not counted, and `notes` names them.")] bool Complete,
    NightCountsResponse Counts,
    [Description("What counts or groups leave out.")] IReadOnlyList<string> Notes,
    [Description("Those that need attention first; at most 50.")] IReadOnlyList<NightGroupResponse> Groups);

[Description("`due` is the sum of the others.")]
public sealed record NightCountsResponse(
    long Due,
    [Description("Succeeded, at once or in a rerun.")] long Ran,
    [Description("Failed, timed out, lost or killed.")] long Failed,
    [Description("Did not start, though it should have.")] long NeverRan,
    [Description("Running or waiting.")] long Open,
    [Description("By a pause or a calendar, or there was nothing to do.")] long LeftOut,
    [Description("Not in the history, or trimmed from it.")] long Unknown);

[Description("All due times that one cause has affected.")]
public sealed record NightGroupResponse(
    [AllowedValues("ran", "failed", "neverRan", "open", "leftOut", "unknown"), Description("`ran`: a rerun succeeded.")] string Fate,
    bool NeedsLook,
    string Summary,
    [Description("A line of output, or the recorded reason.")] string Cause,
    [Description("What has happened to the first job since; may be empty.")] string Since,
    [Description("Where it began.")] IReadOnlyList<string> Jobs,
    [Description("Their due times.")] int Count,
    [Description("Jobs that did not run because of them.")] IReadOnlyList<string> Downstream,
    [Description("Their due times.")] int DownstreamCount,
    [Description("The due time of the first job that `chain` and `comparison` are about.")] DateTimeOffset Due,
    string? ExecutionId,
    [Description("The `dueTimes` for `rerunDueTimes`.")] IReadOnlyList<string> Rerun,
    [Description("In the order of running; empty: the job has no dependencies or dependents.")] IReadOnlyList<ChainStepResponse> Chain,
    [OmitEmpty] RunComparisonResponse? Comparison);

[Description("One job of a chain, for one due time.")]
public sealed record ChainStepResponse(
    string Job,
    [Description("Steps of one depth do not wait for each other.")] int Depth,
    [Description("Such as `ran`, `failed`, `never ran` or `not reached`.")] string State,
    string? ExecutionId);

[Description("How a failed run differs from the last good one.")]
public sealed record RunComparisonResponse(
    [Description("Its execution; null: none is recorded.")] string? LastGood,
    [Description("Of node, duration, arguments and revision.")] IReadOnlyList<RunDifferenceResponse> Differences,
    [Description("Fields of the job, if both revisions are kept.")] IReadOnlyList<RunDifferenceResponse> Edits,
    [Description("Of the edits, according to the audit log.")] IReadOnlyList<string> Authors,
    DateTimeOffset? EditedAt,
    [Description("The first new lines of output; without a good run, the last lines.")] IReadOnlyList<string> Lines);

[Description("One value in the good run and in the failed one.")]
public sealed record RunDifferenceResponse(string What, string Before, string After);

[Description("The result for one due time.")]
public sealed record RerunResponse(
    string DueTime, [Description("Null: it was refused.")] string? ExecutionId, [Description("Why; null: it was accepted.")] string? Refusal);
