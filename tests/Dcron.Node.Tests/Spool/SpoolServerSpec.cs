using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text;
using Dcron.Core.Crontabs;
using Dcron.Core.Work;
using Dcron.Node.Spool;
using Dcron.Runners.Platform;
using Microsoft.Extensions.Time.Testing;
using Serilog.Core;

namespace Dcron.Node.Tests.Spool;

[SupportedOSPlatform("linux")]
public sealed class SpoolServerSpec : IDisposable
{
    private const string Line = "0 3 * * * true\n";

    private readonly FakeTimeProvider clock = new();
    private readonly string folder;
    private readonly Account currentUser;

    public SpoolServerSpec()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "The crontab command exists only on Linux.");
        folder = Directory.CreateTempSubdirectory().FullName;
        currentUser = Account.FindNodeUser()!;
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string SocketPath => Path.Combine(folder, ".sock");

    private SpoolFolder Folder => new(clock, folder, accessRulesDirectory: folder);

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Like_cronie_saves_an_empty_value_and_accepts_its_options()
    {
        var spool = new SpoolFolder(clock, folder, accessRulesDirectory: folder) { Flavor = CronFlavor.Cronie };
        File.WriteAllText(Path.Combine(folder, "cron.deny"), "");

        Assert.Equal(
            SpoolCode.Ok,
            spool.HandleRequest(currentUser, new(SpoolCode.Replace, "MAILTO=\n"u8.ToArray())).Code
        );
        Assert.True(Parse("-u app", CronFlavor.Cronie) is { InputFile: "-", IsDryRun: false });
        Assert.True(Parse("-T file", CronFlavor.Cronie) is { InputFile: "file", IsDryRun: true });
        Assert.Throws<CrontabException>(() => Parse("-T -r", CronFlavor.Cronie));
        Assert.Throws<CrontabException>(() => Parse("-u app", CronFlavor.Cronie, isPiped: false));
        Assert.Throws<CrontabException>(() => Parse("-u app", CronFlavor.Debian));

        static CrontabArguments Parse(string line, CronFlavor flavor, bool isPiped = true) =>
            CrontabArguments.Parse(line.Split(' '), flavor, isPiped);
    }

    [Fact]
    public void Like_cronie_allows_only_root_if_neither_cron_allow_nor_cron_deny_exists()
    {
        var spool = new SpoolFolder(clock, folder, accessRulesDirectory: folder) { Flavor = CronFlavor.Cronie };
        var user = currentUser with { Name = "ada" };
        Assert.Equal(SpoolCode.NotAllowed, spool.HandleRequest(user, new(SpoolCode.CheckAccess)).Code);

        File.WriteAllText(Path.Combine(folder, "cron.deny"), "");

        Assert.Equal(SpoolCode.Ok, spool.HandleRequest(user, new(SpoolCode.CheckAccess)).Code);
    }

    [Fact]
    public async Task Installs_reads_and_removes_the_callers_crontab_byte_for_byte()
    {
        await using var server = Start();
        var content = Encoding.Latin1.GetBytes("# caf\u00e9\n" + Line);

        Assert.Equal(SpoolCode.Ok, (await SendAsync(new(SpoolCode.Replace, content))).Code);

        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite,
            File.GetUnixFileMode(Path.Combine(folder, currentUser.Name))
        );
        Assert.Equal(content, CrontabContent.WithoutHeader((await SendAsync(new(SpoolCode.Read))).Content));
        Assert.Equal(SpoolCode.Ok, (await SendAsync(new(SpoolCode.Remove))).Code);
        Assert.Equal(SpoolCode.NoCrontab, (await SendAsync(new(SpoolCode.Read))).Code);
        Assert.Equal([SocketPath], Directory.GetFileSystemEntries(folder));
    }

    [Theory]
    [InlineData("0 25 * * * true\n", 1, "bad hour")]
    [InlineData("0 4 * * * true", 1, "missing newline")]
    [InlineData("#\n", 10_001, "maximum number of lines")]
    [InlineData("#", CrontabContent.MaxFileBytes, "maximum number of bytes")]
    public async Task Rejects_invalid_content_and_keeps_the_old_crontab(string text, int times, string message)
    {
        await using var server = Start();
        await SendAsync(new(SpoolCode.Replace, Line));

        var reply = await SendAsync(new(SpoolCode.Replace, string.Concat(Enumerable.Repeat(text, times))));

        Assert.Contains(message, reply.Text, StringComparison.Ordinal);
        Assert.EndsWith(Line, (await SendAsync(new(SpoolCode.Read))).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, true)]
    [InlineData(255, false)]
    public async Task Drops_a_truncated_or_oversized_request(byte length, bool isTruncated)
    {
        await using var server = Start();
        await using var client = await ConnectAsync(SpoolCode.Ok);

        await client.WriteAsync(new byte[] { (byte)SpoolCode.Replace, 0, length, 0, 0 }, Cancel);
        if (isTruncated)
            client.Socket.Shutdown(SocketShutdown.Send);

        Assert.Equal(0, await client.ReadAsync(new byte[1], Cancel));
        Assert.Equal(SpoolCode.NoCrontab, (await SendAsync(new(SpoolCode.Read))).Code);
    }

    [Fact]
    public async Task Limits_connections_per_user_and_drops_idle_ones()
    {
        await using var server = Start();
        await using var first = await ConnectAsync(SpoolCode.Ok);
        await using var second = await ConnectAsync(SpoolCode.Ok);
        await using var third = await ConnectAsync(SpoolCode.Busy);
        var waiting = SendAsync(new(SpoolCode.Replace, Line));

        clock.Advance(SpoolServer.ConnectionTimeout);

        Assert.Equal(0, await first.ReadAsync(new byte[1], Cancel));
        Assert.Equal(SpoolCode.Ok, (await waiting).Code);
    }

    [Fact]
    public async Task Replaces_a_stale_socket_but_not_that_of_a_running_node()
    {
        await File.WriteAllTextAsync(SocketPath, "", Cancel);
        await using (Start())
        {
            Assert.Null(Start());
            Assert.Equal(SpoolCode.Ok, (await SendAsync(new(SpoolCode.CheckAccess))).Code);
        }

        Assert.Equal(SpoolCode.Unavailable, (await SendAsync(new(SpoolCode.CheckAccess))).Code);
    }

    [Fact]
    public void Does_not_start_for_a_custom_spool_or_a_missing_socket_directory()
    {
        Assert.Null(SpoolServer.Start(new CrontabSettings { SpoolDirectory = folder }, Logger.None, clock));
        Assert.Null(SpoolServer.Start(Path.Combine(folder, "missing", "sock"), Folder, Logger.None, clock));
    }

    [Theory]
    [InlineData("ann", null, null, true)]
    [InlineData("ann", null, "bob\nann\n", false)]
    [InlineData("ann", "anna\n", null, false)]
    [InlineData("ann", "ann", "ann\n", true)]
    [InlineData("root", "", "root\n", true)]
    public void Applies_cron_allow_before_cron_deny(string user, string? allow, string? deny, bool isAllowed)
    {
        if (allow is not null)
            File.WriteAllText(Path.Combine(folder, "cron.allow"), allow);
        if (deny is not null)
            File.WriteAllText(Path.Combine(folder, "cron.deny"), deny);

        Assert.Equal(
            isAllowed ? SpoolCode.Ok : SpoolCode.NotAllowed,
            Folder.HandleRequest(currentUser with { Name = user }, new(SpoolCode.Replace, Line)).Code
        );
        Assert.Equal(isAllowed, File.Exists(Path.Combine(folder, user)));
    }

    [Fact]
    public void Header_removal_keeps_the_leading_comments_of_a_crontab_that_has_no_header()
    {
        var content = Encoding.UTF8.GetBytes("# dcron: once\n" + Line);

        Assert.Equal(content, CrontabContent.WithoutHeader(content));
    }

    private SpoolServer? Start() => SpoolServer.Start(SocketPath, Folder, Logger.None, clock);

    private Task<SpoolMessage> SendAsync(SpoolMessage request) =>
        new SpoolClient(SocketPath, TimeProvider.System).SendAsync(request);

    private async Task<NetworkStream> ConnectAsync(SpoolCode greeting)
    {
        var socket = SpoolServer.CreateSocket();
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketPath), Cancel);
        var stream = new NetworkStream(socket, ownsSocket: true);
        Assert.Equal(greeting, (await SpoolMessage.ReadAsync(stream, Cancel)).Code);
        return stream;
    }
}
