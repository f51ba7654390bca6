using System.Net;
using System.Runtime.Versioning;
using Dcron.Core.Work;
using Dcron.Runners.Attempts;
using Dcron.Runners.Platform;
using Dcron.Runners.Shell.Cron;
using Microsoft.Extensions.Time.Testing;

namespace Dcron.Runners.Tests.Shell;

[UnsupportedOSPlatform("windows")]
public sealed class CronMailSpec : IDisposable
{
    private const UnixFileMode AllPermissions = (UnixFileMode)0b111_111_111;

    private readonly ConfiguredNode node = new();
    private readonly FakeTimeProvider clock = new();
    private CronLaunch cronLaunch;
    private string user = Environment.UserName;

    public CronMailSpec() =>
        cronLaunch = new CronLaunch
        {
            SendmailProgram = WriteFakeSendmail("{ echo \"$@\"; cat; } >mail"),
            MayUseSecrets = true,
        };

    private string? Mail =>
        Path.Combine(node.Data, "mail") is var file && File.Exists(file) ? File.ReadAllText(file) : null;

    public void Dispose() => node.Dispose();

    [Fact]
    public async Task Mails_the_output_of_a_successful_run_to_the_crontab_owner()
    {
        Assert.Equal(("", "disk is full\n"), await RunAsync("echo disk is full", "HOME=/"));
        Assert.Equal(
            $"""
            -FCronDaemon -i -B8BITMIME -oem {user}
            From: root (Cron Daemon)
            To: {user}
            Subject: Cron <{user}@{Dns.GetHostName().Split('.')[0]}> echo disk is full
            MIME-Version: 1.0
            Content-Type: text/plain; charset=UTF-8
            Content-Transfer-Encoding: 8bit
            X-Cron-Env: <SHELL=/bin/sh>
            X-Cron-Env: <HOME=/>
            X-Cron-Env: <PATH=/usr/bin:/bin>
            X-Cron-Env: <LOGNAME={user}>

            disk is full

            """,
            Mail
        );
    }

    [Theory]
    [InlineData("MAILTO=ops, dev@example.org", "-oem ops,dev@example.org\n")]
    [InlineData("MAILFROM=cron@example.org", "\nFrom: cron@example.org\n")]
    [InlineData("MAILFROM=a\rBcc: b", "\nFrom: root (Cron Daemon)\n")]
    [InlineData("CONTENT_TYPE=text/html\rBcc: b", "\nContent-Type: text/html Bcc: b\n")]
    public async Task Applies_the_mail_variables_of_the_crontab(string variable, string expected)
    {
        await RunAsync("echo report", variable);
        Assert.Contains(expected, Mail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("MAILTO=$USER@example.org", "To")]
    [InlineData("MAILFROM=${USER}$PATH@example.org", "From")]
    public async Task Like_cronie_expands_variables_in_addresses(string variable, string header)
    {
        cronLaunch = cronLaunch with { Flavor = CronFlavor.Cronie };
        await RunAsync("echo report", variable);
        Assert.Contains($"\n{header}: root@example.org\n", Mail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("false", "MAILTO=ops", false, false)]
    [InlineData("echo report", "MAILTO=", false, false)]
    [InlineData("echo report", "MAILTO=ops", true, false)]
    [InlineData("echo report; false", "MAILTO=ops", true, true)]
    public async Task Mails_only_non_empty_output_as_MAILTO_and_the_failure_filter_allow(
        string command,
        string variable,
        bool onlyFailures,
        bool isMailed
    )
    {
        cronLaunch = cronLaunch with { MailsOnlyFailures = onlyFailures };
        Assert.DoesNotContain("mailed", (await RunAsync(command, variable)).Output, StringComparison.Ordinal);
        Assert.Equal(isMailed, Mail is not null);
    }

    [Fact]
    public void Sends_no_mail_for_a_job_that_is_not_a_crontab_line()
    {
        var work = new ShellWork { Command = "echo report", Environment = ConfiguredNode.ParsePairs("MAILTO=ops") };
        Assert.Null(CronMail.ForRun(work, Runs.Create(work)));
    }

    [Theory]
    [InlineData("-oQ/tmp")]
    [InlineData("ops,|cat")]
    [InlineData("/tmp/file")]
    [InlineData("ops\rBcc: b")]
    [InlineData(",")]
    public async Task Rejects_an_invalid_recipient(string to)
    {
        Assert.Contains(
            "not mailed: a recipient is invalid",
            (await RunAsync("echo report", $"MAILTO={to}")).Output,
            StringComparison.Ordinal
        );
        Assert.Null(Mail);
    }

    [Fact]
    public async Task Mails_more_output_than_the_history_keeps_up_to_the_mail_size_limit()
    {
        await RunAsync("seq 100000");
        Assert.EndsWith($"\n\n{string.Join('\n', Enumerable.Range(1, 100_000))}\n", Mail, StringComparison.Ordinal);

        await node.RunAsync(node.CreateRules("output-file-limit = 1MiB"), CreateRun("seq 200000"));
        Assert.EndsWith("by dcron.executor.output-file-limit ...]\n", Mail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Masks_secrets_in_headers_and_body()
    {
        node.Write("secrets/db", "correct-horse");
        await RunAsync("echo $DB $PASSWORD", "DB=${secret:db}", "PASSWORD=battery-staple");

        Assert.Contains("<DB=${secret:db}>", Mail, StringComparison.Ordinal);
        Assert.DoesNotMatch("horse|staple", Mail!);
    }

    [Fact]
    public async Task Runs_sendmail_as_the_crontab_user_without_the_variables_of_the_crontab()
    {
        Assert.SkipUnless(Account.NodeIsRoot, "needs root on Linux");
        File.SetUnixFileMode(node.Data, AllPermissions);
        WriteFakeSendmail("cat >/dev/null; echo $(id -un) ${A-none} >mail");
        user = "daemon";

        await RunAsync("echo report", "A=1");

        Assert.Equal("daemon none\n", Mail);
    }

    [Fact]
    public async Task Notes_a_failing_or_missing_sendmail_without_failing_the_job()
    {
        WriteFakeSendmail("echo queue is full >&2; exit 75");
        Assert.Equal(
            ("", "report\n\n[the output was not mailed: sendmail failed (exit code 75) queue is full]\n"),
            await RunAsync("echo report")
        );

        File.Delete(cronLaunch.SendmailProgram!);
        var (reason, output) = await RunAsync("echo report");
        Assert.Equal("", reason);
        Assert.Contains("sendmail does not exist; install a mail transfer agent", output, StringComparison.Ordinal);
        Assert.Equal(("", ""), await RunAsync("true"));
    }

    [Fact]
    public async Task Reports_the_result_while_sendmail_hangs_and_kills_it_later()
    {
        WriteFakeSendmail("echo $$ >mail; exec sleep 600");
        var running = RunAsync("seq 30000");
        await Runs.Until(() => Mail is { Length: > 0 }, "sendmail runs");
        await Runs.Until(
            () =>
            {
                clock.Advance(MailDelivery.MaxAttemptResultDelay / 10);
                return running.IsCompleted;
            },
            "the attempt ends"
        );

        Assert.Equal("", (await running).Reason);
        Assert.EndsWith(
            "sendmail is still running; check the mail log]\n",
            (await running).Output,
            StringComparison.Ordinal
        );
        clock.Advance(MailDelivery.SendmailTimeout);
        await Runs.Until(() => ProcessIdentity.Find(int.Parse(Mail!)) is null, "sendmail is killed");
    }

    private string WriteFakeSendmail(string script)
    {
        var file = node.Write("sendmail", $"#!/bin/sh\ncd {node.Data}\n{script}\n");
        File.SetUnixFileMode(file, AllPermissions);
        return file;
    }

    private Run CreateRun(string command, params string[] variables) =>
        Runs.Create(
            new ShellWork
            {
                Command = command,
                User = user,
                Environment = ConfiguredNode.ParsePairs(variables),
            }
        ) with
        {
            CronLaunch = cronLaunch,
            Clock = clock,
        };

    private Task<(string Reason, string Output)> RunAsync(string command, params string[] variables) =>
        node.RunAsync(node.CreateRules(""), CreateRun(command, variables));
}
