namespace Dcron.Node.Spool;

/// <summary><c>dcrond</c> invoked as <c>crontab</c>. Its messages and exit codes match Debian's cron, because tools
/// parse them.</summary>
[SupportedOSPlatform("linux")]
internal sealed class CrontabProgram(
    CrontabArguments arguments,
    Account caller,
    Account owner,
    CronFlavor flavor,
    SpoolAccess sendSpoolRequest
)
{
    private static ReadOnlySpan<byte> NewCrontabTemplate =>
        """
        # One job per line. For example, every day at 03:30:
        # 30 3 * * * /usr/local/bin/backup
        #
        # minute hour day-of-month month day-of-week command

        """u8;

    /// <summary>Reads the process name from the kernel, because the runtime resolves the symbolic link.</summary>
    public static bool IsInvokedAsCrontab() =>
        LibC.ReadProcFile("/proc/self/comm", stackalloc byte[16]).SequenceEqual("crontab\n"u8);

    public static async Task<int> RunAsync(string[] args)
    {
        try
        {
            var caller = Account.FindNodeUser()
                ?? throw new CrontabException("crontab: your UID isn't in the passwd file.\nbailing out.");
            var cron = SystemCron.Detect();
            var arguments = CrontabArguments.Parse(args, cron.Flavor, Console.IsInputRedirected);
            var owner = arguments.User is not { } user
                ? caller
                : Account.Find(user) ?? throw new CrontabException($"crontab:  user `{user}' unknown");
            // Compare names, not UIDs. The node identifies a caller by UID only, so for a second account name with the
            // same UID it would change the wrong crontab.
            if (caller.Uid != 0 && owner.Name != caller.Name)
                throw new CrontabException("must be privileged to use -u");
            SpoolAccess spool =
                caller.Uid == 0
                    ? request => Task.FromResult(OpenSpool(cron).HandleRequest(owner, request))
                    : new SpoolClient(SpoolServer.SocketPath, TimeProvider.System).SendAsync;
            await new CrontabProgram(arguments, caller, owner, cron.Flavor, spool).RunOperationAsync();
            return 0;
        }
        catch (Exception e) when (e is CrontabException or IOException or UnauthorizedAccessException)
        {
            Terminal.WriteErrorLine(e.Message);
            return (e as CrontabException)?.ExitCode ?? 1;
        }
    }

    private static SpoolFolder OpenSpool(SystemCron cron) =>
        new(TimeProvider.System, cron.SpoolDirectory) { Flavor = cron.Flavor };

    private Task RunOperationAsync() =>
        arguments.OperationLetter switch
        {
            'l' => ListAsync(),
            'e' => EditAsync(),
            'r' => RemoveAsync(),
            _ => ReplaceAsync(),
        };

    private async Task ListAsync()
    {
        var file = GetContentOrThrow(await sendSpoolRequest(new(SpoolCode.Read)));
        if (Environment.GetEnvironmentVariable("CRONTAB_NOHEADER") is not ['n' or 'N', ..])
            file = CrontabContent.WithoutHeader(file);

        // Backspace and CR could hide a job on a terminal. Latin-1 preserves all other bytes.
        var shown = new StringBuilder(Encoding.Latin1.GetString(file)).Replace("\b", @"\b").Replace("\r", @"\r");
        CrontabLibC.Write(Terminal.StdoutDescriptor, Encoding.Latin1.GetBytes(shown.ToString()));
    }

    private async Task RemoveAsync()
    {
        if (arguments.AsksBeforeRemoving)
        {
            GetContentOrThrow(await sendSpoolRequest(new(SpoolCode.Read)));
            var answer = Terminal.AskYesNo($"crontab: really delete {owner.Name}'s crontab? (y/n) ");
            while (answer is null)
                answer = Terminal.AskYesNo("Please enter Y or N: ", Terminal.StderrDescriptor);
            if (answer == false)
                return;
        }

        GetContentOrThrow(await sendSpoolRequest(new(SpoolCode.Remove)));
    }

    private async Task ReplaceAsync()
    {
        // Contact the node before reading the input. In "(crontab -l; echo ...) | crontab -", the input is incomplete
        // if the node was down when the pipeline started.
        var access = await sendSpoolRequest(new(SpoolCode.CheckAccess));
        if (access.Code == SpoolCode.NotAllowed)
            throw CreateException(access);

        var file = arguments.InputFile;
        var content = file == "-" ? CrontabContent.Read(Terminal.StdinDescriptor) : ReadFile(file);
        if (CrontabContent.WhyInvalid(content, file, owner, flavor, Terminal.WriteErrorLine) is { } problem)
            throw new CrontabException(problem);
        var reply = access.Code == SpoolCode.Ok || arguments.IsDryRun ? await InstallAsync(content) : access;
        if (reply.Code == SpoolCode.Ok)
            return;
        var failure = CreateException(reply);
        if (file != "-")
            throw failure;
        Terminal.WriteErrorLine(failure.Message);
        throw new CrontabException(new CrontabDraft(content).SavedEditsMessage, failure.ExitCode);
    }

    private static byte[] ReadFile(string file) =>
        Directory.Exists(file)
            ? throw new CrontabException($"{file}: Not a regular file.")
            : CrontabContent.Read(file) ?? throw new CrontabException($"{file}: No such file or directory");

    private async Task EditAsync()
    {
        var current = await sendSpoolRequest(new(SpoolCode.Read));
        if (current.Code == SpoolCode.NoCrontab)
            Terminal.WriteErrorLine($"no crontab for {owner.Name} - using an empty one");
        var original =
            current.Code == SpoolCode.NoCrontab
                ? NewCrontabTemplate.ToArray()
                : CrontabContent.WithoutHeader(GetContentOrThrow(current));
        var draft = new CrontabDraft(original);
        do
        {
            var editorFailure = draft.RunEditor();
            var edited = draft.Read();
            if (edited.AsSpan().SequenceEqual(original))
            {
                draft.Delete();
                if (editorFailure is not null)
                    throw new CrontabException(editorFailure);
                Terminal.WriteErrorLine("No modification made");
                return;
            }

            if (editorFailure is not null)
                throw new CrontabException($"{editorFailure}\n{draft.SavedEditsMessage}");
            Terminal.WriteErrorLine("crontab: installing new crontab");
            if (
                CrontabContent.WhyInvalid(edited, draft.Path, owner, flavor, Terminal.WriteErrorLine) is not { } problem
            )
            {
                var reply = await InstallAsync(edited);
                if (reply.Code != SpoolCode.Ok && CreateException(reply) is var failure)
                    throw new CrontabException($"{failure.Message}\n{draft.SavedEditsMessage}", failure.ExitCode);
                draft.Delete();
                return;
            }

            Terminal.WriteErrorLine(problem);
        } while (AskWhetherToRetry());

        Terminal.WriteErrorLine(draft.SavedEditsMessage);
    }

    private static bool AskWhetherToRetry()
    {
        while (true)
        {
            if (Terminal.AskYesNo("Do you want to retry the same edit? (y/n) ") is { } answer)
                return answer;
            Terminal.WriteErrorLine("Enter Y or N");
        }
    }

    private async Task<SpoolMessage> InstallAsync(byte[] content)
    {
        if (!arguments.IsDryRun)
            return await sendSpoolRequest(new(SpoolCode.Replace, content));
        Terminal.WriteErrorLine("The syntax of the crontab file was successfully checked.");
        return new(SpoolCode.Ok);
    }

    private byte[] GetContentOrThrow(SpoolMessage reply) =>
        reply.Code == SpoolCode.Ok ? reply.Content : throw CreateException(reply);

    private CrontabException CreateException(SpoolMessage reply) =>
        reply.Code switch
        {
            SpoolCode.NoCrontab => new($"no crontab for {owner.Name}"),
            SpoolCode.NotAllowed when caller.Uid == 0 => new(
                $"The user {owner.Name} cannot use this program (crontab)"
            ),
            SpoolCode.NotAllowed => new(
                $"You ({owner.Name}) are not allowed to use this program (crontab)\nSee crontab(1) for more information"
            ),
            SpoolCode.Failed => new($"crontab: {reply.Text}"),
            // Do not use exit code 1, because Ansible interprets it as an empty crontab.
            _ => new($"crontab: {reply.Text}", (int)NodeExitCode.Unreachable),
        };
}
