using Dcron.Runners.Attempts;
using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Platform;
using Dcron.Runners.Secrets;
using Dcron.Runners.Shell.Cron;
using Dcron.Runners.Shell.Pam;

namespace Dcron.Runners.Shell;

/// <summary>Runs one command in its own session, inside a shim or, on Windows, inside the node. The attempt ends with
/// the main process. As under cron, background processes keep running unless the attempt was stopped.</summary>
internal sealed class Supervisor(Command command, OutputBuffer output, TimeProvider clock)
{
    /// <summary>How long to capture output after the main process exits, if a background process keeps the pipe open.
    /// Later output is read and discarded, so that the background process does not get SIGPIPE.</summary>
    public static readonly TimeSpan OutputGracePeriod = TimeSpan.FromSeconds(1);

    public static readonly TimeSpan MemorySampleInterval = TimeSpan.FromSeconds(1);

    // A .NET timer supports at most about 49 days.
    private static readonly TimeSpan MaxKillGrace = TimeSpan.FromDays(40);

    // If sendmail cannot be used, store only one byte, because it then matters only whether there was any output.
    private readonly OutputSpool? mailBody = command.Mail is { } mail
        ? new(mail.SendmailLaunch is null ? 1 : mail.MaxOutputBytes)
        : null;

    /// <inheritdoc cref="Run.OnProcessStarted"/>
    public Action<int>? OnProcessStarted { get; init; }

    /// <inheritdoc cref="Run.OnResourceUsage"/>
    public Action<ResourceUsage>? OnResourceUsage { get; init; }

    /// <summary>After the run, completes when leftover processes have closed the output and sendmail has
    /// exited.</summary>
    public Task OutputClosed { get; private set; } = Task.CompletedTask;

    /// <summary>
    /// Runs the command. Leaves <see cref="OutputBuffer.Files"/> open, so that a slow disk affects neither the outcome
    /// nor the end time.
    /// </summary>
    /// <param name="kill">Ends the grace period of a stopped command.</param>
    public async Task<RunEnd> RunAsync(CancellationToken stop, CancellationToken kill)
    {
        output.StartStreamingToFiles(command.OutputFiles, clock);
        output.Spool = mailBody;
        if (command.Masking is not null)
            output.BeginMasking(new SecretMask(command.Masking.EncodedSecrets));
        var end = await RunProcessAsync(stop, kill);
        output.EndMasking();
        output.Spool = null;
        if (command.Masking is not { } masking)
            return end;
        output.Append(masking.UnmaskedSecretsNotice);
        return end with { Reason = MaskSecrets(end.Reason) };
    }

    /// <summary>
    /// Mails the output. It is separate from the run, so that sendmail affects neither the outcome nor the end time.
    /// </summary>
    /// <param name="hurry">Ends the wait, but not the delivery.</param>
    public async Task MailOutputAsync(RunEnd end, CancellationToken hurry)
    {
        if (mailBody is not { IsEmpty: false })
            return;
        // Send the mail on another thread, because starting the sendmail process blocks.
        var sending = Task.Run(() => SendMailAsync(command.Mail!, end), CancellationToken.None);
        OutputClosed = Task.WhenAll(OutputClosed, sending);
        await ((Task)sending)
            .WaitAsync(MailDelivery.MaxAttemptResultDelay, clock, hurry)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!sending.IsCompleted)
            output.Append($"\n{OutputNotes.MailPendingPrefix}sendmail is still running; check the mail log]\n");
        else if (await sending is { } problem)
            output.Append($"\n{OutputNotes.NotMailedPrefix}{MaskSecrets(problem)}]\n");
    }

    private async Task<string?> SendMailAsync(CronMail mail, RunEnd end)
    {
        using var body = mailBody!;
        if (mail.MailsOnlyFailures && end.Outcome == Outcome.Succeeded)
            return null;
        return mail.SendmailLaunch is { } sendmail
            ? await MailDelivery.SendAsync(sendmail, MaskSecrets(mail.Headers), body, clock)
            : mail.UndeliverableReason;
    }

    private string MaskSecrets(string text) =>
        command.Masking is { } masking ? SecretMask.MaskText(masking.EncodedSecrets, text) : text;

    private async Task<RunEnd> RunProcessAsync(CancellationToken stop, CancellationToken kill)
    {
        if (stop.IsCancellationRequested)
            return RunEnd.Failed("stopped before it was started");
        try
        {
            using var child =
                command.Launch.PamRequest is { } pam && !OperatingSystem.IsWindows()
                    ? await PamWrapper.StartAsync(command.Launch, pam, stop)
                    : ChildProcess.Start(command.Launch);
            OnProcessStarted?.Invoke(child.Pid);
            using var cgroup = ConfineToCgroup(child, command.Limits);
            var end = await SuperviseAsync(child, stop, kill);
            if (stop.IsCancellationRequested && end.Outcome != Outcome.Succeeded)
                cgroup?.Kill();
            if (end.Outcome != Outcome.Failed)
                return end;
            var limit = cgroup?.ExceededLimitMessage ?? DescribeExceededCpuTime(await child.Exited, command.Limits);
            return limit is null ? end : end with { Reason = $"{end.Reason}: {limit}" };
        }
        catch (CannotStartException fault)
        {
            return RunEnd.Failed($"not started: {fault.Message}");
        }
    }

    private static AttemptCgroup? ConfineToCgroup(ChildProcess child, AttemptLimits limits)
    {
        try
        {
            return limits.Cgroups?.MoveToNewCgroup(child.Pid, limits);
        }
        catch (CannotStartException)
        {
            foreach (var unread in child.Output)
                unread.Dispose();
            throw;
        }
    }

    // A shell reports its command's fatal signal as exit code 128 + signal.
    private static string? DescribeExceededCpuTime(ChildExit exit, AttemptLimits limits) =>
        limits.MaxCpuSeconds > 0 && exit is { Signal: LibC.SigXCpu } or { Code: 128 + LibC.SigXCpu }
            ? $"it used up the {limits.MaxCpuSeconds} s of {AttemptLimits.ConfigSection}.cpu-time"
            : null;

    private async Task<RunEnd> SuperviseAsync(ChildProcess child, CancellationToken stop, CancellationToken kill)
    {
        var launch = command.Launch;
        using var ended = new CancellationTokenSource();
        var pipes = StartReadingOutput(child, launch);
        OutputClosed = pipes is [var only] ? only.Closed : Task.WhenAll(pipes.Select(pipe => pipe.Closed));
        var watching = WatchMemoryAsync(child, ended.Token);
        var feeding = child.Input is { } input
            ? WriteInputAsync(input, launch.Stdin!, ended.Token)
            : Task.CompletedTask;

        var stopped = await WaitForExitAsync(child, stop, kill);
        var exit = await child.Exited;
        if (exit.Usage is { } usage)
            OnResourceUsage?.Invoke(usage);
        await FinishReadingOutputAsync(pipes);
        await ended.CancelAsync();
        await feeding;
        // A command that succeeded just before the memory kill still counts as successful.
        return await watching is { } overuse && exit.Code is not 0
            ? RunEnd.Failed(overuse, exit.Code)
            : ToResult(exit, stopped, launch);
    }

    private List<OutputPipe> StartReadingOutput(ChildProcess child, Launch launch)
    {
        var backlog = child.Output.Count > 1 && !OperatingSystem.IsWindows() ? new PipeBacklog(child.Output[0]) : null;
        var stdout = CreateStreamOutput(launch, isStderr: false);
        List<OutputPipe> pipes = [new(child.Output[0], stdout, output.Files, clock, own: backlog)];
        if (child.Output is [_, var stderr])
            pipes.Add(new(stderr, CreateStreamOutput(launch, isStderr: true), output.Files, clock, ahead: backlog));
        return pipes;
    }

    private TranscodingOutputWriter CreateStreamOutput(Launch launch, bool isStderr) =>
        new(launch.OutputEncoding, launch.MarkStderr ? [] : [output])
        {
            PrefixedLineWriter = launch.MarkStderr
                ? new PrefixedLineWriter(output, isStderr ? ShellWork.StderrLinePrefix : "")
                : null,
            Mask = output.CreateMask(),
            ConsoleDecoder = launch.CodePage is { } codePage ? new ConsoleOutputDecoder(codePage) : null,
        };

    /// <summary>Kills the process tree if it exceeds the memory limit. Returns the reason, or null if it stayed within
    /// the limit.</summary>
    private async Task<string?> WatchMemoryAsync(ChildProcess child, CancellationToken ended)
    {
        if (command.Launch.MemoryLimit is not { } most)
            return null;
        using var timer = new PeriodicTimer(MemorySampleInterval, clock);
        try
        {
            while (await timer.WaitForNextTickAsync(ended))
            {
                if (child.MemoryBytes is not { } held || held <= most)
                    continue;
                child.Kill();
                return $"killed: it held {held / (1 << 20)} MiB of memory, and its limit is {ByteSizeText.Format(most)}";
            }
        }
        catch (OperationCanceledException)
        {
            // The command ended within its limit.
        }

        return null;
    }

    /// <summary>Waits for the main process or, after a stop request, for the whole tree. Returns how it was stopped, or
    /// null if it exited on its own.</summary>
    private async Task<string?> WaitForExitAsync(ChildProcess child, CancellationToken stop, CancellationToken kill)
    {
        await Task.WhenAny(child.Exited, WhenCanceled(stop, out var registration));
        await registration.DisposeAsync();
        if (child.Exited.IsCompleted || !child.Terminate())
            return null;

        var grace = command.KillGrace < MaxKillGrace ? command.KillGrace : MaxKillGrace;
        try
        {
            await child.WaitForTreeExitAsync().WaitAsync(grace, clock, kill);
        }
        catch (Exception late) when (late is TimeoutException or OperationCanceledException)
        {
            var isMainLeft = !child.Exited.IsCompleted;
            child.Kill();
            await child.Exited;
            if (isMainLeft)
                return late is TimeoutException
                    ? $"{grace.TotalSeconds:0.###} s after it was told to stop"
                    : "since its node could not wait any longer";
        }

        return "when it was stopped";
    }

    private static Task WhenCanceled(CancellationToken stop, out CancellationTokenRegistration registration)
    {
        var asked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        registration = stop.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetResult(), asked);
        return asked.Task;
    }

    private async Task FinishReadingOutputAsync(List<OutputPipe> pipes)
    {
        output.Files?.PrepareForFinalOutput();
        // Wait only briefly for the output to close. A background process may keep the pipe open although the attempt
        // has ended.
        await OutputClosed.WaitWithPauseTolerantTimeoutAsync(OutputGracePeriod, clock);
        foreach (var pipe in pipes)
            pipe.StopCapturing();
    }

    private static async Task WriteInputAsync(Stream to, string text, CancellationToken ended)
    {
        try
        {
            await to.WriteAsync(Encoding.UTF8.GetBytes(text), ended);
        }
        catch (Exception fault) when (fault is OperationCanceledException or IOException or ObjectDisposedException)
        {
            // A command need not read all of its input, as with `head -1`.
        }
        finally
        {
            await to.DisposeAsync();
        }
    }

    private RunEnd ToResult(ChildExit exit, string? stopped, Launch launch)
    {
        if (exit.StartFailure is { } why)
            return RunEnd.Failed($"not started: {why}");
        if (stopped is not null)
            return RunEnd.Failed($"{(exit.Code is 0 ? "ended" : exit.Reason)} {stopped}", exit.Code);
        if (exit.Code is 0)
            return RunEnd.Succeeded(0);
        // A wrapper that fails before the command starts may exit with a code that the job lists as a success.
        var isListed = exit.Code is { } code && launch.SuccessExitCodes.Contains(code);
        if (isListed && RunAs.FindLaunchError(exit, output) is null)
            return RunEnd.Succeeded(exit.Code!.Value);
        return launch.RunAsUser is { } user && RunAs.FindLaunchError(exit, output) is { } failure
            ? RunEnd.Failed($"not started as '{user}': {failure}")
            : RunEnd.Failed(exit.Reason, exit.Code);
    }
}
