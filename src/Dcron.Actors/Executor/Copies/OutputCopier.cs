using Akka.Event;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Actors.Executor.Copies;

/// <summary>Finishes the streamed copies of an ended attempt's output and makes the remaining ones. If a copy fails,
/// the history keeps the output and the reason, regardless of the job's settings.</summary>
internal sealed class OutputCopier(ILoggingAdapter log, TimeProvider clock, SystemLog systemLog)
{
    /// <summary>The attempt counts as running until its output has been copied.</summary>
    private static readonly TimeSpan CopyTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the result with the output that the history should keep. Never throws.</summary>
    /// <param name="shutdown">Cancelled when the node is shutting down and cannot wait for copies.</param>
    public async ValueTask<WorkEnded> CopyAsync(WorkEnded ended, ExecutionPolicy allow, CancellationToken shutdown)
    {
        if (ended.Attempt.CopyOutput.IsEmpty)
            return ended;
        var streamed = ended.Output.Files is { } open ? await open.CloseAsync(shutdown) : ended.OutputFiles;
        var id = ended.Attempt.Id;
        var text = ended.Output.ToText();
        var results = new List<CopyResult>();
        foreach (var copy in ended.Attempt.CopyOutput)
        {
            var result =
                copy.To == OutputPlace.File && streamed is not null
                    ? GetStreamedResult(copy, streamed)
                    : await TryCopyAsync(copy, ended, allow, text, shutdown);
            if (result.FailureReason is { } reason)
                log.Warning("The output of {0} was not copied to {1}: {2}", id, DescribeDestination(copy), reason);
            results.Add(result);
        }

        return ended with
        {
            Output = GetHistoryOutput(ended.Output, results),
        };
    }

    /// <summary>Returns the output for the history if an earlier process of this node made the copies. The shim reports
    /// the results of file copies. Other copies are not repeated, and their failures appear only in that process's
    /// log.</summary>
    public static OutputBuffer GetHistoryOutputAfterEarlierCopy(
        ArmedAttempt attempt,
        OutputBuffer output,
        IReadOnlyList<OutputFileResult>? streamed
    )
    {
        CopyResult GetResult(OutputCopy copy) =>
            copy.To == OutputPlace.File ? GetStreamedResult(copy, streamed ?? []) : CreateSuccessResult(copy);
        return GetHistoryOutput(output, [.. attempt.CopyOutput.Select(GetResult)]);
    }

    private static OutputBuffer GetHistoryOutput(OutputBuffer output, List<CopyResult> results)
    {
        var failed = results.FindAll(result => result.FailureReason is not null);
        foreach (var (copy, _, reason) in failed)
            output.Append($"\n{OutputNotes.NotCopiedPrefix}{DescribeDestination(copy)}: {reason}]\n");
        if (failed.Count > 0 || results.TrueForAll(result => result.Copy.InHistory))
            return output;
        var note = new OutputBuffer();
        var locations = results.Where(result => !result.Copy.InHistory).Select(result => result.DisplayLocation);
        note.Append(string.Join('\n', locations));
        return note;
    }

    // A file that the shim streamed is never rewritten, because even the partial file of a crashed shim has more output
    // than the history keeps.
    private static CopyResult GetStreamedResult(OutputCopy copy, IReadOnlyList<OutputFileResult> streamed) =>
        streamed.FirstOrDefault(file => file.Folder == copy.Folder) is { } written
            ? new(copy, written.FullPath, written.Failure)
            : new(copy, "", "the shim ended while it wrote the file, which may be incomplete");

    private static CopyResult CreateSuccessResult(OutputCopy copy) =>
        new(copy, $"Output in {DescribeDestination(copy)}", null);

    private async Task<CopyResult> TryCopyAsync(
        OutputCopy copy,
        WorkEnded ended,
        ExecutionPolicy allow,
        string text,
        CancellationToken shutdown
    )
    {
        try
        {
            using var timeout = new CancellationTokenSource(CopyTimeout, clock);
            using var both = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, shutdown);
            var content = copy.BodyOnly ? HttpOutput.WithoutStatusLine(text, ended.ExitCode) : text;
            return await CopyAsync(copy, ended, allow, content, both.Token);
        }
        catch (Exception fault)
        {
            if (fault is not OperationCanceledException)
                return new(copy, "", fault.Message);
            var timedOut = $"it took longer than {CopyTimeout.TotalSeconds:0} s";
            return new(copy, "", shutdown.IsCancellationRequested ? "the node is shutting down" : timedOut);
        }
    }

    private async Task<CopyResult> CopyAsync(
        OutputCopy copy,
        WorkEnded ended,
        ExecutionPolicy allow,
        string text,
        CancellationToken cancel
    )
    {
        var job = ended.Attempt.Id.Execution.Job;
        switch (copy.To)
        {
            case OutputPlace.Log:
                WriteLog(ended, text);
                return CreateSuccessResult(copy);
            case OutputPlace.File:
                cancel.ThrowIfCancellationRequested();
                // Check the execution policy again, because the attempt may have been refused precisely because this
                // directory is not allowed.
                var resolveFile = () => OutputFile.ForAttempt(ended.Attempt, copy, allow);
                var file = await BlockingCalls.RunAsync(job, clock, resolveFile, cancel);
                return new(copy, file.FullPath, (await OutputFiles.WriteAsync(file, text, clock, cancel)).Failure);
            case OutputPlace.Syslog:
                await systemLog.WriteAsync(job.Value, text, cancel);
                return CreateSuccessResult(copy);
            default:
                var unsupported = $"this release of Dcron does not support the destination {copy.To}";
                throw new InvalidOperationException(unsupported);
        }
    }

    private void WriteLog(WorkEnded ended, string text)
    {
        var level = ended.Outcome == Outcome.Succeeded ? LogLevel.InfoLevel : LogLevel.WarningLevel;
        if (!log.IsEnabled(level))
            throw new InvalidOperationException("it is filtered out by dcron.log.level");
        var why =
            ended.Reason.Length > 0 ? $" ({StoredReason.ToDisplayText(ended.Reason)})"
            : ended.ExitCode is { } code ? $" (exit code {code})"
            : "";
        if (level == LogLevel.InfoLevel)
            log.Info("Output of {0}:\n{1}", ended.Attempt.Id, text);
        else
            log.Warning("Output of {0}, which ended as {1}:\n{2}", ended.Attempt.Id, $"{ended.Outcome}{why}", text);
    }

    private static string DescribeDestination(OutputCopy copy) =>
        copy.To switch
        {
            OutputPlace.Log => "the node's log",
            OutputPlace.File => $"a file in {copy.Folder}",
            OutputPlace.Syslog => "syslog",
            _ => copy.To.ToString(),
        };

    private readonly record struct CopyResult(OutputCopy Copy, string DisplayLocation, string? FailureReason);
}
