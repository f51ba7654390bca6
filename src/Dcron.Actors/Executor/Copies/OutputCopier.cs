using System.Text;
using Akka.Event;
using Dcron.Core.Executions;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Policy;

namespace Dcron.Actors.Executor.Copies;

/// <summary>
/// Carries the output of an attempt that has ended to where its job wants it besides the history. What cannot be carried there stays in the
/// history, whatever the job says, with the reason.
/// </summary>
internal sealed class OutputCopier(ILoggingAdapter log, TimeProvider clock, SystemLog systemLog)
{
    /// <summary>Until its output has been carried away an attempt counts as running.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The same end, with the output that the history is to keep. Never throws.</summary>
    /// <param name="hurry">The node stops and cannot wait for copies any longer.</param>
    public async Task<WorkEnded> CopyAsync(WorkEnded ended, ExecutionPolicy allow, CancellationToken hurry)
    {
        if (ended.Attempt.CopyOutput.IsEmpty) return ended;
        var text = ended.Output.ToText();
        var (left, elsewhere) = (false, new List<string>());
        foreach (var copy in ended.Attempt.CopyOutput)
        {
            try
            {
                using var patience = new CancellationTokenSource(Patience, clock);
                using var both = CancellationTokenSource.CreateLinkedTokenSource(patience.Token, hurry);
                var place = await CopyAsync(copy, ended, allow, copy.BodyOnly ? HttpOutput.WithoutStatus(text, ended.ExitCode) : text, both.Token);
                if (!copy.InHistory) elsewhere.Add(place);
            }
            catch (Exception fault)
            {
                var reason = fault is not OperationCanceledException ? fault.Message
                    : hurry.IsCancellationRequested ? "the node is shutting down"
                    : $"it took longer than {Patience.TotalSeconds:0} s";
                log.Warning("The output of {0} was not copied to {1}: {2}", ended.Attempt.Id, Name(copy), reason);
                ended.Output.Append($"\n[not copied to {Name(copy)}: {reason}]\n");
                left = true;
            }
        }

        if (left || elsewhere.Count == 0) return ended;
        var note = new OutputBuffer();
        note.Append(string.Join('\n', elsewhere));
        return ended with { Output = note };
    }

    /// <returns>For people: where it is now.</returns>
    private async Task<string> CopyAsync(OutputCopy copy, WorkEnded ended, ExecutionPolicy allow, string text, CancellationToken cancel)
    {
        switch (copy.To)
        {
            case OutputPlace.Log:
                WriteLog(ended, text);
                return "Output in the node's log";
            case OutputPlace.File:
                cancel.ThrowIfCancellationRequested();
                return await BlockingCalls.RunAsync(ended.Attempt.Id.Execution.Job, clock, () => WriteFile(copy.Folder!, ended.Attempt, allow, text), cancel);
            case OutputPlace.Syslog:
                await systemLog.WriteAsync(ended.Attempt.Id.Execution.Job.Value, text, cancel);
                return "Output in syslog";
            default:
                throw new InvalidOperationException($"this release of Dcron does not support the destination {copy.To}");
        }
    }

    private void WriteLog(WorkEnded ended, string text)
    {
        var level = ended.Outcome == Outcome.Succeeded ? LogLevel.InfoLevel : LogLevel.WarningLevel;
        if (!log.IsEnabled(level)) throw new InvalidOperationException("it is filtered out by dcron.log.level");
        if (level == LogLevel.InfoLevel) log.Info("Output of {0}:\n{1}", ended.Attempt.Id, text);
        else log.Warning("Output of {0}, which ended as {1}:\n{2}", ended.Attempt.Id, ended.Outcome, text);
    }

    private static string WriteFile(string folder, ArmedAttempt attempt, ExecutionPolicy allow, string text)
    {
        // Once more: the attempt may have been refused for this very folder, or have made a link of it.
        allow.CheckOutputFolder(attempt, folder);
        Directory.CreateDirectory(folder);
        var name = string.Concat(attempt.Id.ToString().Replace('/', '.').Split(Path.GetInvalidFileNameChars()));
        var path = Path.Combine(folder, name + ".log");
        // A job knows this name, and may have left a link under it.
        File.Delete(path);
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (allow.PrivateOutputFiles && !OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using var file = new FileStream(path, options);
        // A process that the job left behind may have replaced the folder by a link since the check.
        if (SmallFile.PathOf(file.SafeFileHandle) is { } created) allow.CheckOutputFolder(attempt, Path.GetDirectoryName(created)!);
        if (allow.PrivateOutputFiles && attempt.Work is ShellWork { User: { } user }) ChangeOwner(file, user);
        file.Write(Encoding.UTF8.GetBytes(text));
        return path;
    }

    private static void ChangeOwner(FileStream file, string user)
    {
        if (OperatingSystem.IsWindows() || !Account.NodeIsRoot || Account.Find(user) is not { } account) return;
        if (LibC.fchown((int)file.SafeFileHandle.DangerousGetHandle(), account.Uid, account.Gid) != 0)
            throw new IOException($"the owner of '{file.Name}' cannot be changed to '{user}'");
    }

    private static string Name(OutputCopy copy) => copy.To switch
    {
        OutputPlace.Log => "the node's log",
        OutputPlace.File => $"a file in {copy.Folder}",
        OutputPlace.Syslog => "syslog",
        _ => copy.To.ToString(),
    };
}
