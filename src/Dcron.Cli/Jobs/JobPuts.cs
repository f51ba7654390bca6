using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Contracts.Client;
using Dcron.Contracts.Responses;

namespace Dcron.Cli.Jobs;

/// <summary>A job document on its way to the server.</summary>
/// <param name="Place">Where it was written, for messages, such as <c>line 7</c>.</param>
internal sealed record JobPut(JobId Name, string Json, string Place);

/// <summary>Sends many job documents, several at a time.</summary>
internal static class JobPuts
{
    /// <param name="Answer">Null when refused.</param>
    public sealed record Result(JobPut Put, Response<JobResponse>? Answer, Failure? Refusal)
    {
        /// <summary><c>created</c>, <c>updated</c> or <c>unchanged</c>; empty when refused.</summary>
        public string Change => ValueText.Change(Answer?.Value.Change);

        public IReadOnlyList<string> Unreached => Answer?.Value.Unreached ?? [];
    }

    /// <summary>Sends all of them, also when some are refused; the results are in the order of the documents.</summary>
    /// <exception cref="Failure">The server cannot be reached any more, or has no scheduler; what was sent before stands.</exception>
    public static Task<IReadOnlyList<Result>> SendAsync(Session session, IReadOnlyList<JobPut> puts, CancellationToken cancel) =>
        SendAsync(puts, (put, stop) => session.Api.PutJobAsync(put.Name.Value, put.Json, cancel: stop), cancel);

    /// <summary>The same, for jobs that take more than one plain request.</summary>
    public static async Task<IReadOnlyList<Result>> SendAsync(
        IReadOnlyList<JobPut> puts, Func<JobPut, CancellationToken, Task<Response<JobResponse>>> send, CancellationToken cancel, Action? onEach = null)
    {
        var results = new Result[puts.Count];
        var many = new ParallelOptions { MaxDegreeOfParallelism = ApiConnection.Parallelism, CancellationToken = cancel };
        await Parallel.ForAsync(0, puts.Count, many, async (i, stop) =>
        {
            results[i] = await ResultOfAsync(puts[i], send(puts[i], stop));
            onEach?.Invoke();
        });
        return results;
    }

    /// <exception cref="Failure">Some were refused; each is listed with every reason.</exception>
    public static void ThrowIfRefused(IReadOnlyList<Result> results)
    {
        var refused = results.Where(result => result.Refusal is not null).ToList();
        if (refused.Count == 0) return;
        var lines = refused.SelectMany(Lines).ToList();
        throw Failure.Refused($"{refused.Count} of {results.Count} jobs {(refused.Count == 1 ? "was" : "were")} rejected", lines);
    }

    private static async Task<Result> ResultOfAsync(JobPut put, Task<Response<JobResponse>> sent)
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

    private static IEnumerable<string> Lines(Result result)
    {
        var job = $"{result.Put.Place}: job '{result.Put.Name}'";
        return result.Refusal!.Details.Count == 0 ? [$"{job}: {result.Refusal.Message}"] : result.Refusal.Details.Select(detail => $"{job}: {detail}");
    }
}
