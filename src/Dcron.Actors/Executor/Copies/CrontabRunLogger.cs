using System.Collections.Concurrent;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Dcron.Actors.Executor.Copies;

/// <summary>Logs the start, the output and the end of each run of <c>dcrond --crontab</c>, where the log is the main
/// interface. Thread-safe.</summary>
internal sealed partial class CrontabRunLogger(ILogger log)
{
    // Docker splits longer lines, which would break the JSON.
    private const int MaxRecordChars = 4000,
        BytesPerRead = 64 * 1024;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    // Limits the wait for log writes, because a blocked log pipe must not delay the attempt's result.
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<AttemptId, Source> runningAttempts = [];

    /// <returns>A callback that logs the result, or null if the run is not logged live. At log level <c>warning</c>, a
    /// failure's output is then copied when it ends, as for any job.</returns>
    public Func<RunEnd, Task>? BeginLoggingRun(Run run)
    {
        if (run.CronLaunch?.CrontabLocationForLog is not var (file, line) || !log.IsEnabled(LogLevel.Information))
            return null;
        var source = runningAttempts[run.Attempt.Id] = new Source(run.Attempt.Id, file, line);
        var ending = new TaskCompletionSource<RunEnd>(TaskCreationOptions.RunContinuationsAsynchronously);
        var logging = Task.Run(() => LogRunAsync(source, run, ending.Task));
        return async end =>
        {
            runningAttempts.TryRemove(source.Attempt, out _);
            ending.SetResult(end);
            await logging.WaitAsync(WriteTimeout, run.Clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        };
    }

    /// <summary>Logs the running jobs when the shutdown begins, because a container runtime may kill the process long
    /// before the drain ends.</summary>
    public void LogRunningJobsAtShutdown()
    {
        foreach (var source in runningAttempts.Values)
        {
            using var scope = log.BeginScope(source.LogScopeFields);
            LogStillRunning(log, source.Job, source.File, source.Line);
        }
    }

    private async Task LogRunAsync(Source source, Run run, Task<RunEnd> ending)
    {
        using var scope = log.BeginScope(source.LogScopeFields);
        LogStarted(log, source.Job, source.File, source.Line);
        var offset = 0L;
        var unfinished = "";
        var hasEnded = false;
        while (!hasEnded)
        {
            await ((Task)ending)
                .WaitAsync(PollInterval, run.Clock)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            hasEnded = ending.IsCompleted;
            while (run.Output.Read(offset, BytesPerRead, hasEnded) is { } part && part.Next > offset)
            {
                var gap =
                    part.Skipped == 0
                        ? ""
                        : $"\n{OutputNotes.TruncatedPrefix}{part.Skipped} bytes were written too fast to be logged ...]\n";
                unfinished = LogCompleteLines(source, unfinished + gap + part.Text);
                offset = part.Next;
            }
        }

        if (unfinished.Length > 0)
            LogCompleteLines(source, unfinished + '\n');
        var end = await ending;
        var level = end.Outcome == Outcome.Succeeded ? LogLevel.Information : LogLevel.Warning;
        using var result = log.BeginScope(new Dictionary<string, object?> { ["ExitCode"] = end.ExitCode });
        var reason = end.Reason.Length > 0 ? StoredReason.ToDisplayText(end.Reason) : $"exit code {end.ExitCode}";
        LogEnded(log, level, source.Job, $"{end.Outcome}", reason);
    }

    /// <returns>The trailing incomplete line.</returns>
    private string LogCompleteLines(Source source, string text)
    {
        var rest = text.AsSpan();
        while (
            rest[..Math.Min(rest.Length, MaxRecordChars)].IndexOf('\n') is var end
            && (end >= 0 || rest.Length > MaxRecordChars)
        )
        {
            var length = end >= 0 ? end : MaxRecordChars - (char.IsLowSurrogate(rest[MaxRecordChars]) ? 1 : 0);
            LogOutputLine(log, source.Job, OutputBuffer.MakePrintable(rest[..length].TrimEnd('\r').ToString()));
            rest = rest[(end >= 0 ? end + 1 : length)..];
        }

        return rest.ToString();
    }

    [LoggerMessage(LogLevel.Information, "{Job} started ({File}:{Line})")]
    private static partial void LogStarted(ILogger log, string job, string file, int line);

    [LoggerMessage(LogLevel.Information, "{Job}: {Output}")]
    private static partial void LogOutputLine(ILogger log, string job, string output);

    [LoggerMessage("{Job} ended as {Outcome} ({Reason})")]
    private static partial void LogEnded(ILogger log, LogLevel level, string job, string outcome, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "{Job} is still running ({File}:{Line}). The node is stopping, and waits for it up to dcron.node.drain-timeout"
    )]
    private static partial void LogStillRunning(ILogger log, string job, string file, int line);

    private sealed record Source(AttemptId Attempt, string File, int Line)
    {
        public string Job => Attempt.Execution.Job.Value;

        public Dictionary<string, object?> LogScopeFields =>
            new()
            {
                ["Execution"] = $"{Attempt.Execution}",
                ["File"] = File,
                ["Line"] = Line,
            };
    }
}
