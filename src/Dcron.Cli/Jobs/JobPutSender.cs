using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

/// <summary>A job document to send to the server.</summary>
/// <param name="SourceLocation">Its location for error messages, such as <c>line 7</c>.</param>
internal sealed record JobPut(JobId Name, string Json, string SourceLocation);

/// <summary>Sends job documents in parallel.</summary>
internal static class JobPutSender
{
    /// <param name="ServerResponse">Null if the document was rejected.</param>
    public sealed record Result(JobPut PutRequest, Response<JobResponse>? ServerResponse, Failure? Rejection)
    {
        /// <summary><c>created</c>, <c>updated</c> or <c>unchanged</c>. Empty if the document was rejected.</summary>
        public string ChangeKind => ValueText.FormatChangeKind(ServerResponse?.Value.Change);

        public IReadOnlyList<string> UnreachedNodes => ServerResponse?.Value.Unreached ?? [];
    }

    /// <summary>Sends all documents, even if some are rejected. Results are in document order.</summary>
    /// <exception cref="Failure">The server or the scheduler is unavailable. Documents already sent stay
    /// applied.</exception>
    public static Task<IReadOnlyList<Result>> SendAsync(
        Session session,
        IReadOnlyList<JobPut> puts,
        CancellationToken cancel
    ) => SendAsync(puts, (put, stop) => session.Api.PutJobAsync(put.Name.Value, put.Json, cancel: stop), cancel);

    /// <summary>Sends all documents with a custom operation, for jobs that need more than a plain PUT.</summary>
    public static async Task<IReadOnlyList<Result>> SendAsync(
        IReadOnlyList<JobPut> puts,
        Func<JobPut, CancellationToken, Task<Response<JobResponse>>> send,
        CancellationToken cancel,
        Action? onEach = null
    )
    {
        var results = new Result[puts.Count];
        var many = new ParallelOptions
        {
            MaxDegreeOfParallelism = ApiConnection.Parallelism,
            CancellationToken = cancel,
        };
        await Parallel.ForAsync(0, puts.Count, many, async (i, stop) =>
        {
            results[i] = await CaptureResultAsync(puts[i], send(puts[i], stop));
            onEach?.Invoke();
        });
        return results;
    }

    /// <exception cref="Failure">Some documents were rejected. The failure lists each with its reasons.</exception>
    public static void ThrowIfRefused(IReadOnlyList<Result> results)
    {
        var refused = results.Where(result => result.Rejection is not null).ToList();
        if (refused.Count == 0)
            return;
        var message = $"{refused.Count} of {results.Count} jobs {(refused.Count == 1 ? "was" : "were")} rejected";
        throw Failure.CreateRefused(message, [.. refused.SelectMany(FormatRejection)]);
    }

    private static async Task<Result> CaptureResultAsync(JobPut put, Task<Response<JobResponse>> sent)
    {
        try
        {
            return new Result(put, await sent, null);
        }
        catch (Failure failure) when (failure.ExitCode == ExitCode.Refused)
        {
            return new Result(put, null, failure);
        }
    }

    private static IEnumerable<string> FormatRejection(Result result)
    {
        var job = $"{result.PutRequest.SourceLocation}: job '{result.PutRequest.Name}'";
        return result.Rejection!.Details.Count == 0
            ? [$"{job}: {result.Rejection.Message}"]
            : result.Rejection.Details.Select(detail => $"{job}: {detail}");
    }
}
