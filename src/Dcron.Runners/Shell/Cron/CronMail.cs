using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;

namespace Dcron.Runners.Shell.Cron;

/// <summary>
/// The email that carries a watched line's output, with the headers and sendmail options of Debian's cron.
/// </summary>
/// <param name="MaxOutputBytes">Maximum bytes of output, or 0 for no limit.</param>
internal sealed record CronMail(bool MailsOnlyFailures, long MaxOutputBytes)
{
    /// <summary>Null if <see cref="UndeliverableReason"/> prevents sending.</summary>
    public Launch? SendmailLaunch { get; init; }

    /// <summary>The unmasked headers, including the terminating empty line.</summary>
    public string Headers { get; init; } = "";

    /// <summary>Why the mail cannot be sent. It appears in the output only if the run has something to mail.</summary>
    public string UndeliverableReason { get; init; } = "";

    /// <summary>Blocks on the file system and the account database.</summary>
    /// <returns>Null if the run sends no mail.</returns>
    public static CronMail? ForRun(ShellWork work, Run run)
    {
        if (run.CronLaunch is not { SendmailProgram: { Length: > 0 } program } cron || OperatingSystem.IsWindows())
            return null;
        var to = work.Environment.TryGetValue("MAILTO", out var written)
            ? MailVariables.Expand(written, cron.Flavor)
            : null;
        if (to?.Trim() is "")
            return null;

        var mail = new CronMail(cron.MailsOnlyFailures, run.Rules.Policy.MaxOutputFileBytes);
        try
        {
            var account = CronEnvironment.ApplyCrontabVariables(work, cron).User is { } user
                ? Launch.FindAccount(user, Unix.Current, run.NodeName)
                : CronEnvironment.GetNodeAccount();
            const StringSplitOptions trimmed = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
            var recipients = (to ?? account.Name).Split(',', trimmed);
            if (recipients.Length == 0 || !recipients.All(CrontabLineEnvironment.IsMailAddress))
                return WithProblem("a recipient is invalid; set MAILTO to plain addresses, separated by commas");
            if (!File.Exists(program))
                return WithProblem($"{program} does not exist; install a mail transfer agent, or set MAILTO=\"\"");
            to = string.Join(',', recipients);
            // Headers use the unresolved secret references, because a short secret cannot be masked.
            var headers = FormatHeaders(run.UnresolvedWork as ShellWork ?? work, to, account, cron.Flavor);
            var sendmail = CreateSendmailLaunch(program, to, account, run.NodeName);
            return mail with { SendmailLaunch = sendmail, Headers = headers };
        }
        catch (CannotStartException fault)
        {
            return WithProblem(fault.Message);
        }

        CronMail WithProblem(string problem) => mail with { UndeliverableReason = problem };
    }

    // Omits the crontab's variables, because setpriv starts as root and sendmail is often setuid.
    private static Launch CreateSendmailLaunch(string program, string to, Account account, string node)
    {
        var variables = new Dictionary<string, string>
        {
            ["PATH"] = CronFlavor.Debian.DefaultPathVariable,
            ["HOME"] = account.Home,
            ["LOGNAME"] = account.Name,
        };
        ImmutableArray<string> arguments = ["-FCronDaemon", "-i", "-B8BITMIME", "-oem", to];
        var launch = new Launch(program, arguments, null, "/", variables, Stdin: "");
        return account.IsNodeUser ? launch : RunAs.Wrap(launch, account, [], node);
    }

    private static string FormatHeaders(ShellWork work, string to, Account account, CronFlavor flavor)
    {
        var from = MailVariables.Expand(Variable("MAILFROM") ?? "", flavor);
        string[] headers =
        [
            $"From: {(CrontabLineEnvironment.IsMailAddress(from) ? from : "root (Cron Daemon)")}",
            $"To: {to}",
            $"Subject: Cron <{account.Name}@{Dns.GetHostName().Split('.')[0]}> {work.Command}",
            "MIME-Version: 1.0",
            $"Content-Type: {Variable("CONTENT_TYPE") ?? "text/plain; charset=UTF-8"}",
            $"Content-Transfer-Encoding: {Variable("CONTENT_TRANSFER_ENCODING") ?? "8bit"}",
            .. CronEnvironment
                .Build(work, account, flavor, nodeVariables: [])
                .AbovePam.Select(variable => $"X-Cron-Env: <{variable.Key}={variable.Value}>"),
        ];
        return string.Concat(headers.Select(header => header.ReplaceLineEndings(" ") + "\n")) + "\n";

        string? Variable(string name) =>
            work.Environment.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;
    }
}
